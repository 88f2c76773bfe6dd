package replay

import (
	"bytes"
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// auditPrivate checks each private value against the commitment of the same name in the
// journal. It collects the absent values, because their erasure may be recorded in a related case.
func (ca *caseAudit) auditPrivate() error {
	values := ca.stored.Private
	if ca.isAuditCopy && len(values) > 0 { // otherwise the mark of an audit copy would excuse any missing value
		return ca.discrepancy(values[0].Seq, i18n.T("an audit copy has no personal values, but this one has some"))
	}
	present := map[casefile.Commitment]bool{}
	for _, p := range values {
		if isForSearch(p) {
			continue
		}
		commitment, ok := ca.commitments[p.Seq][p.Name]
		erased := len(p.Salt) == 0 || len(p.Value) == 0
		if !ok || !erased && (record.Commitment(p.Salt, p.Value) != commitment || len(p.Salt) != len(record.Salt(nil))) {
			return ca.discrepancy(p.Seq, i18n.T("the private value %q does not match what the entry recorded", p.Name))
		}
		if erased {
			continue
		}
		present[commitment] = true
		if err := ca.auditAttachment(p, commitment); err != nil {
			return err
		}
	}
	for _, seq := range slices.Sorted(maps.Keys(ca.commitments)) {
		for _, name := range slices.Sorted(maps.Keys(ca.commitments[seq])) {
			ofParent := name == record.ApplicantName && ca.c.Parent.Case != "" // stored with the parent
			if commitment := ca.commitments[seq][name]; !present[commitment] && !ofParent {
				ca.absent = append(ca.absent, absentValue{seq, name, commitment})
			}
		}
	}
	if !ca.isAuditCopy && slices.ContainsFunc(ca.absent, func(v absentValue) bool { return !ca.recordsErasure(v.commitment) }) {
		return nil // the missing value is the discrepancy, not the search values that it has left behind
	}
	return ca.auditSearchValues(values)
}

// recordsErasure reports whether the case's own journal records the erasure of a value.
func (ca *caseAudit) recordsErasure(value casefile.Commitment) bool {
	return slices.ContainsFunc(ca.entries, func(e casefile.Entry) bool {
		return e.Kind == casefile.Erased && slices.ContainsFunc(e.Documents, func(d casefile.Document) bool { return d.Commitment == value })
	})
}

// absentValue is a private value, or the file of a document, that an entry commits to but that is not stored.
type absentValue struct {
	seq        int64
	name       string
	commitment casefile.Commitment
}

// notePrivate notes the erasures that the case records, and counts the values that it lacks. It keeps for
// auditMissingValues those that no case so far has erased.
func (ca *caseAudit) notePrivate() {
	for i := range ca.entries {
		if e := &ca.entries[i]; e.Kind == casefile.Erased {
			for _, d := range e.Documents {
				ca.erased[d.Commitment] = true
			}
		}
	}
	for _, v := range ca.absent {
		switch {
		case !ca.erased[v.commitment] && !ca.isAuditCopy:
			ca.missing = append(ca.missing, missingValue{v.commitment, ca.discrepancy(v.seq,
				i18n.T("the private value %q is missing, and no entry records its erasure", v.name)), ca.isHidden()})
		case ca.isHidden():
		case ca.erased[v.commitment]:
			ca.verdict.Erased++
		default:
			ca.verdict.Withheld++
		}
	}
}

// auditAttachment compares the files of a document, if available, with the digests that were handed
// in. A document that a child got from its parent is checked again.
func (ca *caseAudit) auditAttachment(p store.PrivateValue, to casefile.Commitment) error {
	listed, isAttachment := ca.attachments[to]
	if !isAttachment {
		return nil
	}
	files, public, isList := record.DecodeFiles(p.Value)
	matches, isMissing := isList && public == listed, false
	for _, file := range files {
		digest, err := ca.AttachmentDigest(file.Commitment())
		if err != nil {
			return err
		}
		isMissing = isMissing || digest == nil
		matches = matches && (digest == nil || bytes.Equal(digest, file.Digest))
	}
	switch {
	case !matches:
		return ca.discrepancy(p.Seq, i18n.T("the file of the document %q is not the one that was submitted", p.Name))
	case isMissing:
		ca.goneFiles = append(ca.goneFiles, absentValue{p.Seq, p.Name, to})
	case len(files) > 0:
		ca.intactFiles++
	}
	return nil
}

// isForSearch reports whether a private value is derived from others, so that a search finds its case.
func isForSearch(p store.PrivateValue) bool {
	return p.Name == store.HandleName || strings.HasPrefix(p.Name, store.SearchPrefix)
}

// auditSearchValues derives the handle and the search values from the entries and the other private values, and
// compares them with the stored ones. A missing one would hide the case from a search, and from the check for a
// repeated application.
func (ca *caseAudit) auditSearchValues(values []store.PrivateValue) error {
	var want []store.PrivateValue
	if !ca.isAuditCopy {
		want = ca.fieldValues
	}
	m := ca.m
	rest := slices.DeleteFunc(slices.Clone(values), isForSearch) // sorted by seq, and each has its entry
	for i := range ca.entries {
		e := &ca.entries[i]
		if e.Pins() != "" {
			m = ca.machines[e.Pins()]
		}
		n := 0
		for n < len(rest) && rest[n].Seq == e.Seq {
			n++
		}
		want = append(want, record.SearchValuesOf(m, e, rest[:n])...)
		rest = rest[n:]
	}
	for _, p := range values {
		if p.Name == record.ApplicantName && len(p.Value) > 0 && ca.c.Parent.Case == "" {
			want = append(want, store.PrivateValue{Seq: p.Seq, Name: store.HandleName, Value: record.Handle(ca.secret, m.Name, string(p.Value))})
		}
	}
	for _, p := range values {
		if !isForSearch(p) || len(p.Value) == 0 {
			continue
		}
		i := slices.IndexFunc(want, func(w store.PrivateValue) bool {
			return w.Seq == p.Seq && w.Name == p.Name && bytes.Equal(w.Value, p.Value)
		})
		if i < 0 || len(p.Salt) > 0 {
			return ca.wrongSearchValue(p)
		}
		want = slices.Delete(want, i, i+1)
	}
	if len(want) > 0 {
		return ca.discrepancy(want[0].Seq, i18n.T("the search key %q is missing, so the case cannot be found by it", want[0].Name))
	}
	return nil
}

// wrongSearchValue reports a value that would make a search find the wrong case.
func (ca *caseAudit) wrongSearchValue(p store.PrivateValue) error {
	return ca.discrepancy(p.Seq, i18n.T("the search key %q does not match the case's data", p.Name))
}

// noteMissing counts the files of the case, and the case if it has lost a file or its texts.
func (ca *caseAudit) noteMissing() {
	ca.verdict.Attachments += ca.intactFiles
	var lost int64
	for _, v := range ca.goneFiles {
		if ca.HasAttachments() && !ca.erased[v.commitment] {
			lost++
		}
		if ca.verdict.MissingAttachments++; ca.verdict.FirstMissingAttachment == nil {
			ca.verdict.FirstMissingAttachment = ca.discrepancy(v.seq, i18n.Verbatim(v.name))
		}
	}
	ca.withoutFiles.add(ca, lost, maxCases)
	if ca.lacksTexts {
		ca.reworded.add(ca, 1, maxCases)
	}
}

// reportMissing reports the files and texts that are gone. They remove evidence, but a move or a restore can
// lose them too.
func (a *audit) reportMissing() {
	if t := &a.withoutFiles; t.count > 0 {
		a.report(view.AuditFinding{Check: view.CheckAttachments, Count: t.count, Cases: t.cases, Message: i18n.T("documents whose file is gone, although no entry records an erasure: %d%s", t.count, t.list(maxCases))})
	}
	if t := &a.reworded; t.count > 0 {
		a.report(view.AuditFinding{Check: view.CheckTexts, Count: t.count, Cases: t.cases, Message: i18n.T("cases that are shown with different texts than they were opened with, because their wording is missing from this database: %d%s", t.count, t.list(maxCases))})
	}
}

// missingValue is a private value that an entry commits to but that is not stored.
type missingValue struct {
	commitment  casefile.Commitment
	discrepancy error
	isHidden    bool // the verdict must not count it
}

// auditMissingValues checks that each missing private value was erased in a case that was audited
// after its own.
func (a *audit) auditMissingValues() error {
	for _, v := range a.missing {
		if !a.erased[v.commitment] {
			return v.discrepancy
		}
		if !v.isHidden {
			a.verdict.Erased++
		}
	}
	return nil
}
