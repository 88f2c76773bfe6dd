package replay

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view/auditview"
)

// The value reaches the audited case at 10:00.
func TestMissingValueIsExcusedOnlyByAnErasureInTheCaseOrInThoseThatSentIt(t *testing.T) {
	type entries = []journal.Entry
	value := journal.Commitment{1}
	documents := []journal.Document{{Name: "scan", Commitment: value}}
	submitted := journal.Entry{Kind: journal.Moved, At: clockAt(10, 0), Actor: "an", Documents: documents}
	erased := func(hour int) journal.Entry {
		return journal.Entry{Kind: journal.Erased, At: clockAt(hour, 0), Actor: "an", Documents: documents}
	}
	erasedAnother := journal.Entry{Kind: journal.Erased, Documents: []journal.Document{{Commitment: [32]byte{2}}}}
	from := func(parent string) journal.Entry {
		opening := &journal.Opening{Parent: journal.CaseRef{Case: handmadeID(parent), District: "ward"}}
		return journal.Entry{
			Kind: journal.Opened, At: clockAt(10, 0), Actor: journal.Parent, Opening: opening, Documents: documents,
		}
	}
	opened := from("relative")
	opened.Documents = nil
	asked := journal.Entry{Kind: journal.Moved, ChildRequests: []journal.ChildRequest{{ID: handmadeID("relative")}}}
	answered := submitted
	answered.Actor, answered.Child.ID = journal.Engine, handmadeID("relative")
	enteredAtDesk := answered
	enteredAtDesk.Actor = "an"

	for name, x := range map[string]struct {
		own, relative, third entries
		want                 absence
	}{
		"nobody erased it":   {entries{submitted, erasedAnother}, nil, nil, valueLost},
		"the case erased it": {entries{submitted, erased(11)}, nil, nil, valueErased},
		"the parent erased it afterwards": {
			entries{from("relative")}, entries{submitted, erased(11)}, nil, valueErased,
		},
		"the parent still has it":    {entries{from("relative")}, entries{submitted}, nil, valueLost},
		"the parent is elsewhere":    {entries{from("relative")}, nil, nil, valueUntraced},
		"the parent is damaged":      {entries{from("relative")}, entries{submitted, {}}, nil, valueUntraced},
		"the parent did not send it": {entries{opened, submitted}, entries{erased(9)}, nil, valueLost},
		"the grandparent erased it": {
			entries{from("relative")}, entries{from("third")}, entries{erased(9)}, valueErased,
		},
		"the senders form a cycle": {
			entries{from("relative")}, entries{from("third")}, entries{from("relative")}, valueLost,
		},
		"the child erased it in time":    {entries{asked, answered}, entries{erased(10)}, nil, valueErased},
		"the child erased it afterwards": {entries{asked, answered}, entries{erased(11)}, nil, valueLost},
		"the sender is not a child":      {entries{answered}, entries{erased(9)}, nil, valueLost},
		"an officer entered it":          {entries{asked, enteredAtDesk}, entries{erased(9)}, nil, valueLost},
	} {
		a, source := handmadeAudit(t)
		source.journals[handmadeID("relative")], source.journals[handmadeID("third")] = x.relative, x.third
		ca := handmadeCase(a, 1)
		ca.entries = x.own

		names := [numAbsences]string{"lost", "erased", "withheld", "untraced"}
		if got, err := ca.explainAbsence(value); err != nil || got != x.want {
			t.Errorf("%s: the value is %s, %v; want %s", name, names[got], err, names[x.want])
		}
	}
}

func TestOnlyAChildCaseMayLackItsApplicantAndTheFirstLossIsReported(t *testing.T) {
	const missing = " is missing, and no entry records its erasure"
	for parent, lost := range map[string]string{"": record.ApplicantName, handmadeID("parent"): "phone"} {
		a, _ := handmadeAudit(t)
		ca := handmadeCase(a, 1)
		ca.c.Parent.Case = parent
		ca.commitments = map[int64]map[string]journal.Commitment{1: {record.ApplicantName: {1}}, 2: {"phone": {2}}}

		wantDiscrepancy(t, "the case itself", ca.auditPrivate(), "", "")
		a.firstLostValue = ca.lostValue
		wantDiscrepancy(t, "the whole store", a.auditMissingValues(), auditview.CheckRules,
			`the personal data stored as "`+lost+`"`+missing)
	}
}

func TestConfidentialCaseMayKeepTheSearchKeysOfItsValuesOnlyFromBeforeEdition8(t *testing.T) {
	key := store.PrivateValue{Seq: 1, Name: store.SearchPrefix + ":plot", Value: []byte("12")}
	for edition, want := range map[int]string{
		journal.Edition7: "",
		journal.Edition8: `the search key "` + key.Name + `" does not match the case's data`,
	} {
		a, _ := handmadeAudit(t)
		ca := handmadeCase(a, 1)
		ca.m.Confidential = true
		ca.entries, ca.fieldValues = []journal.Entry{{Seq: 1, Rules: edition}}, []store.PrivateValue{key}
		wantDiscrepancy(t, "a key", ca.auditSearchValues([]store.PrivateValue{key}), auditview.CheckRules, want)
	}
}

func TestWhatTheCasesLackIsAddedUpAndListed(t *testing.T) {
	a, _ := handmadeAudit(t)
	first, second := handmadeCase(a, 1), handmadeCase(a, 2)
	first.absent = [numAbsences]int64{valueErased: 1, valueWithheld: 2, valueUntraced: 3}
	second.absent = [numAbsences]int64{valueErased: 10, valueWithheld: 20}
	first.intactFiles, second.intactFiles, second.lacksTexts = 4, 40, true
	for _, ca := range []*caseAudit{first, second} {
		ca.lostFiles = append(ca.lostFiles, ca.discrepancy(1, i18n.Verbatim("scan")))
		ca.noteMissing()
	}

	v := &a.verdict
	got := [...]int64{v.Erased, v.Withheld, v.Attachments, v.MissingAttachments}
	if want := [...]int64{11, 22, 44, 2}; got != want {
		t.Errorf("the erased and withheld values, and the intact and missing files, are %v, want %v", got, want)
	}
	if v.FirstMissingAttachment != first.lostFiles[0] {
		t.Errorf("the first missing file is %+v, want that of the first case", v.FirstMissingAttachment)
	}
	a.reportMissing()
	wantFindings(t, "two cases", a,
		"missing items of personal data that came from another office's cases, which this audit cannot read "+
			"(ask that office whether it erased the data before sending): 3 W-0001",
		"documents whose file is gone, although no entry records an erasure: 2 W-0001 W-0002",
		"cases that are not shown in their original wording, because that wording is missing from this "+
			"database: 1 W-0002")
}

func TestOnlyAnApplicationWithAnApplicantIsIndexedByAHandle(t *testing.T) {
	for name, x := range map[string]struct {
		parent, applicant string
		handles           int
	}{
		"an application":      {"", "Lê Hà", 1},
		"an erased applicant": {"", "", 0},
		"a child case":        {handmadeID("parent"), "Lê Hà", 0},
	} {
		a, _ := handmadeAudit(t)
		ca := handmadeCase(a, 1)
		ca.c.Parent.Case = x.parent
		applicant := store.PrivateValue{Seq: 1, Name: record.ApplicantName, Value: []byte(x.applicant)}
		keys := ca.deriveSearchValues([]store.PrivateValue{applicant})
		if len(keys) != x.handles {
			t.Errorf("%s has the search keys %+v, want %d", name, keys, x.handles)
		}
	}
}

func TestStoredListOfADocumentsFilesMustBeTheOneInTheEntry(t *testing.T) {
	const swapped = `the file of the document "scan" is not the one that was submitted`
	onPaper, noFiles := record.EncodeFiles(nil)
	_, oneFile := record.EncodeFiles([]record.File{{Digest: make([]byte, 32)}})

	for name, x := range map[string]struct {
		stored  []byte
		inEntry journal.Files
		want    string
	}{
		"a document on paper":        {onPaper, noFiles, ""},
		"a file passed off as paper": {onPaper, oneFile, swapped},
		"a list that cannot be read": {[]byte{0xff}, noFiles, swapped},
	} {
		a, _ := handmadeAudit(t)
		ca := handmadeCase(a, 1)
		ca.attachments[journal.Commitment{1}] = x.inEntry
		err := ca.auditAttachment(store.PrivateValue{Seq: 1, Name: "scan", Value: x.stored}, journal.Commitment{1})
		wantDiscrepancy(t, name, err, auditview.CheckRules, x.want)
	}
}
