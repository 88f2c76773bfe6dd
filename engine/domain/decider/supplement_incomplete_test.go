package decider

import (
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/i18n"
)

// For the notation of times and commands, see world_test.go.

// kiosk is a procedure that is received by the desk, and examined in one of two units. Its transition "supplied" does
// not list the lease.
const kiosk = `
language: 1
procedure: kiosk
version: 1
title: Kiosk
legal: {basis: [Law]}
roles: {desk: Desk, expert: Expert, signer: Signer}
documents: {form: Form, plan: Plan, lease: Lease, photo: Photo, draft: Draft}
data:
  area: {type: integer, title: Area}
  opens_on: {type: date, title: Opening day}
  promised: {type: date, title: New date}
timers:
  legal: {title: Limit, basis: [Law], within: 5 working days, paused_in: [supplement]}
open: {title: File, by: [desk, applicant], needs: [form, plan, lease, "photo?", area], issues: receipt, to: check}
everywhere:
  withdraw: {title: Withdraw, by: [applicant, desk], needs: ["plan?"], to: withdrawn}
states:
  check:
    owner: expert
    duty: Check
    within: 2 working days
    transitions:
      ask: {title: Ask, needs: [reason, lacks], issues: supplement_request, to: supplement}
      later: {title: Later, needs: [reason, promised], issues: apology, extends: {legal: 2 working days}}
      pass:
        title: Pass
        needs: [area, "draft?"]
        choose: [{when: data.area > 10, needs: [opens_on], to: sign}, {to: sign}]
  supplement:
    owner: desk
    duty: Wait
    waits_for: applicant
    within: 10 days
    transitions:
      bring: {title: Bring, by: [applicant, desk], needs: ["plan?"]}
      supplied: {title: Supplied, by: [applicant, desk], needs: ["form?", "plan?", "photo?"], to: check}
      lapse: {title: Lapse, after: expiry, to: lapsed}
  sign:
    owner: signer
    duty: Sign
    within: 1 working day
    transitions:
      sign: {title: Sign, issues: result, to: done}
  done: {title: Done, outcome: done}
  lapsed: {title: Lapsed, outcome: lapsed}
  withdrawn: {title: Withdrawn, outcome: withdrawn}
`

const (
	kioskMorning = "2026-03-02 09:00"
	kioskOpening = "dao open form plan lease area=4 unit=north"
)

// badInputs sends a command that must be refused with a code, and compares its bad inputs with want. For example,
// "area:invalid plan:missing" means that the area is invalid and the plan is missing.
func (w *world) badInputs(t *testing.T, line string, code casefile.Code, want string) {
	t.Helper()
	if got := listBadInputs(w.refused(t, kioskMorning, line, code)); got != want {
		t.Errorf("%s: got %q, want %q", line, got, want)
	}
}

func listBadInputs(refusal *casefile.Refusal) string {
	var all []string
	for _, bad := range refusal.Fields {
		all = append(all, bad.Key+":"+string(bad.Problem))
	}
	return strings.Join(all, " ")
}

func TestRefusedCommandListsAllMissingInvalidAndUnexpectedInputsTogether(t *testing.T) {
	w := newWorld(t, kiosk)
	w.badInputs(t, "dao open form draft area=many colour=red", casefile.CodeNeeds,
		"area:invalid colour:not_accepted draft:not_accepted lease:missing plan:missing unit:missing")
	w.badInputs(t, "dao open form plan lease area=4 unit=desk", casefile.CodeNameTheUnit, "unit:invalid")
	w.do(t, kioskMorning, kioskOpening)

	// Rights come first.
	w.badInputs(t, "dao pass area=many", casefile.CodeNotYours, "")

	w.badInputs(t, "han later promised=2026-03-01 add.legal=3_working_days unit=south", casefile.CodeNeeds,
		"extend-legal:invalid promised:invalid reason:missing unit:not_accepted")
	w.badInputs(t, "han ask lacks=nothing area=many", casefile.CodeNeeds, "area:not_accepted lacks:invalid reason:missing")

	// What a branch needs is known once the values that choose it are good.
	w.badInputs(t, "han pass area=many photo", casefile.CodeNeeds, "area:invalid photo:not_accepted")
	w.badInputs(t, "han pass area=11 photo", casefile.CodeNeeds, "opens_on:missing photo:not_accepted")

	// Built-in commands and corrections list theirs too.
	w.badInputs(t, "han forward unit=desk area=5", casefile.CodeNeeds, "area:not_accepted reason:missing unit:invalid")
	w.badInputs(t, "han request.ask", casefile.CodeNeeds, "reason:missing request:missing")
	w.badInputs(t, "dao correction.replace area=many draft", casefile.CodeNeeds, "area:invalid draft:not_accepted reason:missing")
}

func TestRefusalMergesCallerSuppliedFieldErrorsWithThoseDeciderFinds(t *testing.T) {
	w := newWorld(t, kiosk)
	cmd := w.cmd("dao open form area=4 unit=north")
	expired := i18n.Verbatim("expired")
	cmd.FieldErrors = []casefile.FieldError{{Key: "draft", Problem: casefile.Invalid, Reason: expired}, {Key: "plan", Problem: casefile.Invalid, Reason: expired}}

	refusal := asRefusal(w.send(t, cmd, at(kioskMorning)))
	if got := listBadInputs(refusal); got != "draft:not_accepted lease:missing plan:invalid" {
		t.Fatalf("got %q", got)
	}
	if got := refusal.Fields[2].Reason.EN; got != "“Plan”: expired" {
		t.Errorf("got %q", got)
	}
}

func TestApplicantsReplyToDocumentRequestIsRefusedUnlessItHasEveryDocument(t *testing.T) {
	w := newWorld(t, kiosk)
	w.do(t, kioskMorning, kioskOpening)
	w.do(t, kioskMorning, "han ask reason=x lacks=plan,lease")

	w.badInputs(t, "applicant supplied", casefile.CodeNeeds, "lease:missing plan:missing")
	w.badInputs(t, "applicant supplied plan", casefile.CodeNeeds, "lease:missing")
	w.badInputs(t, "applicant supplied plan lease unit=south", casefile.CodeNeeds, "unit:not_accepted")
	w.badInputs(t, "applicant bring plan", casefile.CodeNeeds, "lease:missing")

	var form []string
	for _, field := range w.forms(t, &Command{Actor: journal.Applicant, Event: "supplied"}, at(kioskMorning))[0].Fields {
		form = append(form, field.Name+":"+string(field.Need))
	}
	if got := strings.Join(form, " "); got != "plan:required lease:required" {
		t.Errorf("the form has %q", got)
	}

	w.do(t, kioskMorning, "applicant supplied plan lease")

	// The desk may judge that what it has is enough, and the applicant may withdraw without anything.
	w.do(t, kioskMorning, "han ask reason=x lacks=plan")
	w.do(t, kioskMorning, "dao supplied")
	w.do(t, kioskMorning, "han ask reason=x lacks=plan")
	w.do(t, kioskMorning, "applicant withdraw")
	w.expectSameAgain(t)
}

func TestCaseOpenedWithMissingDocumentsCannotAdvanceUntilTheyAreSupplied(t *testing.T) {
	w := newWorld(t, kiosk)
	const opening = " open form area=4 unit=north "
	w.badInputs(t, "dao"+opening+"lacks=plan", casefile.CodeNeeds, "lease:missing reason:missing")
	w.badInputs(t, "dao"+opening+"plan lease lacks=plan reason=x", casefile.CodeNeeds, "lacks:invalid")
	w.badInputs(t, "dao"+opening+"plan lease lacks=draft reason=x", casefile.CodeNeeds, "lacks:invalid")
	w.badInputs(t, "applicant"+opening+"lease lacks=plan", casefile.CodeNeeds, "lacks:not_accepted plan:missing")
	w.do(t, kioskMorning, "dao"+opening+"lacks=plan,lease reason=x")

	// Until the request is made, the assignee cannot pass the case on. At the desk, only the officer who opened the
	// case can make the request, and only once.
	w.badInputs(t, "han pass area=4", casefile.CodeNeeds, "lease:missing plan:missing")
	w.refused(t, kioskMorning, "duc ask reason=x lacks=plan,lease", casefile.CodeNotYours)
	w.do(t, kioskMorning, "dao ask reason=x lacks=plan,lease")

	w.badInputs(t, "duc supplied", casefile.CodeNeeds, "lease:missing plan:missing")
	w.do(t, kioskMorning, "duc bring plan")
	w.badInputs(t, "duc supplied", casefile.CodeNeeds, "lease:missing")
	w.do(t, kioskMorning, "duc supplied lease")

	w.refused(t, kioskMorning, "dao ask reason=x lacks=plan", casefile.CodeNotYours)
	w.do(t, kioskMorning, "han pass area=4")
	w.expectSameAgain(t)
}

func TestMissingDocumentStaysRequiredWhenLaterRequestOmitsIt(t *testing.T) {
	w := newWorld(t, kiosk)
	w.do(t, kioskMorning, "dao open form area=4 unit=north lacks=plan,lease reason=x")
	w.do(t, kioskMorning, "dao ask reason=x lacks=plan")

	w.badInputs(t, "duc supplied plan", casefile.CodeNeeds, "lease:missing")
	w.badInputs(t, "applicant supplied plan", casefile.CodeNeeds, "lease:missing")
	w.do(t, kioskMorning, "applicant supplied plan lease")
	w.expectSameAgain(t)
}

func TestDocumentIsNoLongerLackedOnceAMigrationDropsIt(t *testing.T) {
	w := newWorld(t, kiosk)
	w.do(t, kioskMorning, "dao open form area=4 unit=north lacks=plan,lease reason=x")

	withoutLease := edited(t, edited(t, kiosk, " lease: Lease,", ""), " lease,", "")
	if obstacle := w.migrate(t, "02 10:00", withoutLease, MigrationInput{}); obstacle != "" {
		t.Fatalf("the migration is refused: %s", obstacle)
	}
	if got := w.c.StillLacked(w.m); !slices.Equal(got, []string{"plan"}) {
		t.Errorf("StillLacked() = %q, want only the plan", got)
	}
}

func TestOnlyOfficersOpeningFormOffersMissingDocumentsField(t *testing.T) {
	w := newWorld(t, strings.Replace(kiosk, "draft: Draft}", "draft: Draft, spare: Spare}", 1))
	for actor, want := range map[string]string{"dao": "optional form lease photo plan", journal.Applicant: ""} {
		var got []string
		for _, field := range w.forms(t, &Command{Actor: actor}, at(kioskMorning))[0].Fields {
			if field.Name != "lacks" {
				continue
			}
			for _, choice := range field.Choices {
				got = append(got, choice.Value)
			}
			slices.Sort(got)
			got = slices.Insert(got, 0, string(field.Need))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %q, want %q", actor, got, want)
		}
	}
}
