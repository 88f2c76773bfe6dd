package replay

import (
	"errors"
	"testing"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view/auditview"
)

// The case is opened at 10:00.
func TestLostWordingIsExcusedOnlyIfTheDistrictHasSinceBeenCopiedIntoThisDatabase(t *testing.T) {
	const lost = `the wording of procedure "permit" that this entry refers to is no longer stored, ` +
		"so the case is shown with different wording"
	for name, x := range map[string]struct {
		hour  int
		cause configlog.Cause
		want  string
	}{
		"a later relocation":         {11, configlog.Joined, ""},
		"a restore at the same time": {10, configlog.Restored, ""},
		"an earlier restore":         {9, configlog.Restored, lost},
		"a later failover":           {11, configlog.FailedOver, lost},
	} {
		a, _ := handmadeAudit(t, epochAt(x.hour, x.cause, 0))
		ca := handmadeCase(a, 1)
		ca.entries = []journal.Entry{{Seq: 1, At: clockAt(10, 0), Opening: &journal.Opening{RulesHash: "1"}}}
		wantDiscrepancy(t, name, ca.auditTexts(), auditview.CheckTexts, x.want)
		if !ca.lacksTexts {
			t.Errorf("%s: the case is not noted as lacking its wording", name)
		}
	}
}

func TestOnlyARequestFromAnotherDistrictMayBringAVersionThatWasNeverInForce(t *testing.T) {
	for district, want := range map[string]string{
		"town": "",
		"ward": "the case was opened under version 0 of its procedure, which the district had never put in force",
	} {
		a, _ := handmadeAudit(t)
		ca := handmadeCase(a, 1)
		ca.m.Name = "permit--fire"
		parent := journal.CaseRef{Case: handmadeID("parent"), District: district}
		opening := &journal.Opening{District: "ward", Parent: parent}
		err := ca.auditAdoption(&journal.Entry{Seq: 1, At: clockAt(10, 0), Opening: opening})
		wantDiscrepancy(t, "a request from "+district, err, auditview.CheckRules, want)
	}
}

func TestHiddenCaseConcealsItsDiscrepancyButNotAnOutage(t *testing.T) {
	a, source := handmadeAudit(t)
	ca := handmadeCase(a, 1)
	ca.m.Confidential, source.hides = true, true

	inParent := a.discrepancy(handmadeID("parent"), 2, i18n.Verbatim("a bad page"))
	wantDiscrepancy(t, "damage to the parent", ca.conceal(inParent), auditview.CheckRules,
		"the audit found a discrepancy whose details only an auditor may see; tell an auditor")
	for _, err := range []error{nil, errors.New("the database is down")} {
		if got := ca.conceal(err); !errors.Is(got, err) {
			t.Errorf("the result %v becomes %v", err, got)
		}
	}
}

func TestDamageIsAttributedToTheCaseThatWasBeingReadOrElseToTheOneThatTheStoreNames(t *testing.T) {
	a, _ := handmadeAudit(t)
	damage := &store.CorruptError{Case: record.ParseID("named")}
	for read, want := range map[string]string{"": handmadeID("named"), handmadeID("read"): handmadeID("read")} {
		if d, _ := errors.AsType[*auditview.Discrepancy](a.attribute(damage, read, 1)); d == nil || d.Case != want {
			t.Errorf("while %q was read, the discrepancy is %+v, want one in %s", read, d, want)
		}
	}
}

func TestRequestsAndAdvisoryOpinionsAreReplayedUnderTheDefinitionOfTheirProcedure(t *testing.T) {
	a, _ := handmadeAudit(t)
	m := handmadeSurvey(t)
	stored := store.Definition{Procedure: "survey", Version: "1", RulesHash: m.RulesHash, TextsHash: m.TextsHash}
	wantDiscrepancy(t, "an honest definition", a.auditDefinition(0, &stored, m, nil), "", "")
	for _, name := range []string{"books", procedure.AdvisoryRequest} {
		if request := m.Request(name); a.machines[request.RulesHash] != request {
			t.Errorf("the audit does not know the rules of the request %q", name)
		}
	}
}
