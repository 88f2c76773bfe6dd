package lists

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/domain/source"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view/auditview"
	"github.com/motcua/motcua/procedures"
)

func TestOnlyNewAndChangedItemsAreAskedAbout(t *testing.T) {
	w := newTown(t).open(highSt, millLane).consult()
	w.pass("visit.1")
	w.amend(input{"premises.1.area": 500, "premises.3.address": "3 Dock Road", "premises.3.area": 5}) // no inspector sees the area
	w.amend(input{"premises.2.address": "22 Mill Lane"})
	w.wantRequests("inspect", "visit.1 standards done, visit.2 standards cancelled, visit.3 standards, visit.2 standards")

	w.amend(nil, "premises.3")
	w.pass("visit.2")
	asked := "visit.1 standards done, visit.2 standards cancelled, visit.3 standards cancelled, visit.2 standards done"
	w.wantRequests("decide", asked)

	w.do("", "cleo", "check_again", because(input{}))
	w.consult()
	w.wantRequests("inspect", asked+", visit.1 standards") // its own area has changed since it was asked about
	w.pass("visit.1")
	w.do("", "cleo", "grant", nil)
}

func TestItemThatACorrectionAddsIsAskedAboutBeforeTheResult(t *testing.T) {
	w := newTown(t).open(highSt).consult()
	w.pass("visit.1")
	w.do("", "cleo", engine.Correct, because(input{"premises": []input{highSt, millLane}}))
	w.wantRequests("decide", "visit.1 standards done")
	w.do("", "mia", engine.Confirm, nil)
	w.wantRequests("inspect", "visit.1 standards done, visit.2 standards")
	w.wantValue("fee_due", "150")
	w.wantNoLicence()
}

func TestItemCannotBeAddedWithTheResult(t *testing.T) {
	w := newTown(t, "Grant, when", `Grant, needs: ["premises?"], when`).open(highSt).consult()
	w.pass("visit.1")
	err := w.try("", engine.Command{Actor: "cleo", Event: "grant", Input: input{"premises": []input{highSt, millLane}}})
	wantRefusal(t, err, "Inspector (Premises, no. 2)")
}

func TestItemCannotBeAddedAfterTheResult(t *testing.T) {
	for _, paper := range []string{"issues: result, ", ""} {
		w := newTown(t, "issues: result, ", paper).open(highSt).consult()
		w.pass("visit.1")
		w.do("", "cleo", "grant", nil)
		added := because(input{"premises": []input{highSt, millLane}})
		err := w.try("", engine.Command{Actor: "cleo", Event: engine.Correct, Input: added})
		wantRefusal(t, err, "was not asked about this item")

		w.do("", "cleo", engine.Correct, because(input{"premises.1.address": "1 High Street"}))
		w.do("", "mia", engine.Confirm, nil)
	}
}

func TestCorrectionIsRefusedInTheWordsOfTheBranchThatItFails(t *testing.T) {
	w := newTown(t, "issues: receipt, to: check}",
		`issues: receipt, choose: [{when: "data.fee_due > 200", refuse: Too large for this licence}, {to: check}]}`).open(highSt)
	err := w.try("", engine.Command{Actor: "cleo", Event: engine.Correct, Input: because(input{"premises.1.area": 1200})})
	wantRefusal(t, err, "Too large for this licence")
}

func TestObjectorIsRemindedAndIsNotTakenForAnotherOffice(t *testing.T) {
	w := newTown(t, "at: inspector, ", "").open(highSt).consult()
	w.fail("visit.1")
	if got := w.CaseOf("ward", w.id).Children[0].ObjectionReason; got != "No fire exit" {
		t.Errorf("the reason of the objection is %q", got)
	}
	w.amend(input{"premises.1.address": "5 High St"})
	w.wantReminder("This office objected")
	w.pass("visit.1")
	w.do("", "cleo", "grant", nil)
	if w.auditLists(auditview.CheckRebinding) {
		t.Error("the audit lists an honest clerk")
	}
}

func TestAuditListsAnObjectionThatAnotherUnitOverruled(t *testing.T) {
	w := newTown(t, "at: inspector, ", "").open(highSt).consult()
	w.fail("visit.1")
	w.Load(strings.NewReplacer("inspector: standards", "inspector: fire", "[fire]", "[fire, inspector]").Replace(fmt.Sprintf(townFile, "ward")))
	w.amend(input{"premises.1.address": "5 High St"})
	w.do("visit.1", "fred", "pass", input{"found": 0})
	w.do("", "cleo", "grant", nil)
	if !w.auditLists(auditview.CheckRebinding) {
		t.Error("the audit does not list that the fire service has overruled the inspectors")
	}
}

func TestAuditListsAnAddressThatIsPutBackAfterADecoyHasPassed(t *testing.T) {
	for cell, isListed := range map[string]bool{"premises.1.address": true, "premises.2.address": false, "premises.1.keeper": false} {
		w := newTown(t).open(highSt, millLane).consult()
		w.fail("visit.1")
		w.amend(input{"premises.1.address": "5 High St", "premises.2.address": "3 Mill Lane"})
		w.pass("visit.1")
		w.pass("visit.2")
		w.do("", "cleo", "grant", nil)
		w.do("", "cleo", engine.Correct, because(input{cell: "1 High St."}))
		w.do("", "mia", engine.Confirm, nil)
		if got := w.auditLists(auditview.CheckCorrection); got != isListed {
			t.Errorf("the audit lists the correction of %s: %t, want %t", cell, got, isListed)
		}
	}
}

func TestAuditListsAnAreaThatATransitionPutsBackOnlyAfterTheAgreement(t *testing.T) {
	for _, hasAgreed := range []bool{true, false} {
		w := newTown(t).open(highSt).consult("fire")
		w.pass("visit.1")
		w.do("opinion.1", "fred", "object", because(input{}))
		w.do("", "cleo", "check_again", because(input{}))
		w.amend(input{"premises.1.area": 40})
		w.consult("fire")
		if hasAgreed {
			w.do("opinion.1", "fred", "agree", nil)
		}
		w.amend(input{"premises.1.area": 120})
		if got := w.auditLists(auditview.CheckCorrection); got != hasAgreed {
			t.Errorf("the audit lists the change: %t, want %t", got, hasAgreed)
		}
	}
}

func (w *town) auditLists(check auditview.Check) bool {
	w.T.Helper()
	verdict, err := audit.Replay(w.T.Context(), w.Store, audit.Options{Calendars: procedures.Calendar})
	Must(w.T, err)
	return slices.ContainsFunc(verdict.Findings, func(f auditview.AuditFinding) bool { return f.Check == check })
}

func TestObjectorLearnsWhatBecameOfItsItem(t *testing.T) {
	w := newTown(t, "      hazards:", "      office: {type: enum, values: [fire, health], title: Office}\n      hazards:",
		"for_each: offices, at: item,", "for_each: premises, at: item.office,")
	w.open(input{"address": "1 High St", "area": 80, "office": "fire"}, input{"address": "2 Quay", "area": 80, "office": "health"})
	w.consult().do("opinion.1", "fred", "object", because(input{}))
	w.amend(input{"premises.1.office": "health"})
	w.wantReminder("The item is still in the application, but goes to another office if you agree.")
	w.amend(nil, "premises.1")
	w.wantReminder("The item has been removed from the application.")
}

func TestUntickedOfficeIsNotToldThatItsConcernIsGone(t *testing.T) {
	w := newTown(t, "needs: [premises]}", `needs: ["premises?", "offices?"]}`).open(highSt).consult("fire")
	w.do("opinion.1", "fred", "object", because(input{}))
	w.amend(nil, "offices.1")
	w.wantReminder("“Fire service” has been taken off the list “Offices to ask”, but the application goes on.")
}

func TestTransitionAfterTheResultAddsNoItemAndCorrectionSwapsNoOffice(t *testing.T) {
	w := newTown(t, "issues: result, to: granted}", "issues: result, to: ready}", "  granted: {",
		"  ready: {owner: clerk, duty: Hand over, within: 1 working day, transitions: {give: {title: Give, to: granted}}}\n  granted: {")
	w.open(highSt).consult("fire").pass("visit.1")
	w.do("opinion.1", "fred", "agree", nil)
	w.do("", "cleo", "grant", nil)

	err := w.try("", engine.Command{Actor: "cleo", Event: "amend", Input: input{"premises": []input{highSt, millLane}}})
	wantRefusal(t, err, "was not asked about this item")
	err = w.try("", engine.Command{Actor: "cleo", Event: engine.Correct, Input: because(input{"offices.1": "police"})})
	wantRefusal(t, err, "“Police” was not asked")
	w.do("", "cleo", "give", nil)
}

// wantReminder checks what the office of the latest request is told about its earlier objection.
func (w *town) wantReminder(start string) {
	w.T.Helper()
	requests := w.Row("ward", w.id).Children
	got := w.CaseOf("ward", requests[len(requests)-1].ID).EarlierObjections
	if len(got) != 1 || got[0].ObjectionReason == "" || !strings.HasPrefix(got[0].Objection, start) {
		w.T.Errorf("the office is told %+v, want a reminder that starts with %q", got, start)
	}
}

func TestOverwritingAReturnedValueRepeatsTheRequest(t *testing.T) {
	w := newTown(t).open(millLane).consult()
	w.do("visit.1", "ivan", "pass", input{"found": 2})
	w.wantValue("premises", "[map[address:2 Mill Lane area:80 hazards:2 n:1]]")
	w.wantRequests("decide", "visit.1 standards done")
	w.amend(nil, "premises.1.hazards")
	w.wantRequests("inspect", "visit.1 standards done, visit.1 standards")
}

func TestObjectionOutlivesItsItem(t *testing.T) {
	for name, change := range map[string]func(w *town){
		"unticked": func(w *town) { w.consult("health") },
		"overwritten": func(w *town) {
			w.do("", "cleo", "consult", input{"offices.1": "health"})
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newTown(t, "within: 5 working days}", "within: 5 working days, silence: agrees}").open(highSt).consult("fire")
			w.pass("visit.1")
			w.do("opinion.1", "fred", "object", because(input{}))
			w.do("", "cleo", "check_again", because(input{}))
			change(w)

			Must(t, w.Advance(t.Context(), Monday.AddDate(0, 1, 0)))
			w.wantNoLicence()
			if err := w.try("opinion.1", engine.Command{Actor: "hana", Event: "agree"}); err == nil {
				t.Error("the health service has lifted the objection of the fire service")
			}

			w.do("opinion.1", "fred", "agree", nil)
			if name == "overwritten" {
				w.wantRequests("inspect", "opinion.1 fire refused, visit.1 standards done, opinion.1 fire done, opinion.1 health")
				w.do("opinion.1", "hana", "agree", nil)
			}
			w.do("", "cleo", "grant", nil)
		})
	}
}

func TestFollowUpGoesToTheUnitThatObjectedAndNamesTheItem(t *testing.T) {
	for _, at := range []string{"at: inspector, ", ""} {
		w := newTown(t, "at: inspector, ", at, "  inspector: Cán bộ kiểm tra | Inspector\n  fire", "  inspector: Inspector\n  fire")
		w.open(millLane, highSt).consult()
		w.pass("visit.1")
		w.fail("visit.2")
		w.amend(nil, "premises.2")

		followUp := w.CaseOf("ward", w.Row("ward", w.id).Children[2].ID)
		if followUp.Assignee == nil {
			t.Fatalf("%q: the follow-up has ended", at)
		}
		if got := followUp.Values.Text("premises"); got != "[map[address:1 High St n:2]]" || followUp.Assignee.Unit != "standards" {
			t.Errorf("%s is asked about %s", followUp.Assignee.Unit, got)
		}
		w.do("visit.2", "ivan", "object", because(input{}))
		w.wantNoLicence()

		w.do("", "cleo", engine.AskRequest, because(input{engine.KeyRequest: "visit.2"}))
		w.do("visit.2", "ivan", "agree", nil)
		w.do("", "cleo", "grant", nil)
	}
}

func TestAgreementToARemovedItemIsNotCounted(t *testing.T) {
	w := newTown(t, "outcomes.all(o, o == 'done')", "size(outcomes) >= 2").open(highSt, millLane).consult()
	w.pass("visit.1")
	w.pass("visit.2")
	w.amend(nil, "premises.2")
	w.wantNoLicence()
}

func TestObjectionToARemovedItemFollowsATransfer(t *testing.T) {
	w := newTown(t).open(highSt, millLane).consult("police", "fire")
	w.fail("visit.2")
	w.do("opinion.2", "fred", "object", because(input{}))
	w.do("", "cleo", engine.Transfer, because(input{engine.KeyDistrict: "borough"}))
	w.id = w.show().TransferredTo.Number

	w.amend(input{"premises": []input{highSt, dockRoad}})
	w.consult()
	w.wantRequests("inspect", "opinion.2 fire, visit.1 standards, visit.2 standards, visit.3 standards")
	w.pass("visit.1")
	w.pass("visit.3")
	w.do("visit.2", "ivan", "agree", nil)
	w.do("opinion.2", "fred", "object", because(input{}))
	w.wantNoLicence()
}

func TestUndoingARemovalBringsTheItemBack(t *testing.T) {
	w := newTown(t).open(highSt, millLane)
	before := w.show().Values.Text("premises")
	w.do("", "cleo", "consult", input{"offices": []string{}})
	w.pass("visit.1")
	w.pass("visit.2")
	w.amend(nil, "premises.1")
	w.wantValue("fee_due", "50")

	w.do("", "cleo", engine.TakeBack, because(input{}))
	w.wantValue("premises", strings.ReplaceAll(strings.Replace(before, "keeper", "hazards:0 keeper", 1), "n:2", "hazards:0 n:2"))
	w.wantValue("fee_due", "150")
	w.wantRequests("decide", "visit.1 standards done, visit.2 standards done")
}

func TestMigrationKeepsItemsAndTheirRequests(t *testing.T) {
	w := newTown(t).open(highSt, millLane).consult("fire")
	w.pass("visit.1")
	migrate := func(version int, changes ...string) string {
		text := strings.NewReplacer(changes...).Replace(w.texts["trade-licence"])
		adoption := admin.Adoption{Files: []source.File{{Name: "trade-licence.yaml", Text: []byte(text)}}}
		Must(t, ErrOf(admin.For(w.Client).Adopt(t.Context(), adoption)))
		Must(t, w.Advance(t.Context(), Monday.AddDate(0, 0, version)))
		result, err := w.Migrate(t.Context(), engine.Migration{Procedure: "trade-licence", From: 1, To: version, Reason: "New law"})
		Must(t, err)
		return Deref(result.Cases[0].Reason)
	}

	why := migrate(2, "version: 1", "version: 2", "* 50", "* p.floors", "      keeper:", "      floors: {type: integer, title: Floors}\n      keeper:")
	if !strings.Contains(why, "Premises, no. 1: Floors") {
		t.Errorf("a version that needs another column is refused with %q", why)
	}
	if why := migrate(3, "version: 1", "version: 3", "* 50", "* 60"); why != "" {
		t.Fatal(why)
	}
	w.wantValue("fee_due", "180")
	w.pass("visit.2")
	w.do("opinion.1", "fred", "agree", nil)
	w.wantRequests("decide", "opinion.1 fire done, visit.1 standards done, visit.2 standards done")
}
