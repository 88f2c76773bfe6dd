package behaviour

import (
	"errors"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
)

// eventLicence is inspected only if the event has stages. Its fee can be sent back as unproven.
const eventLicence = `
language: 1
procedure: licence
version: 1
title: Street event
legal: {basis: [Act]}
roles: {desk: Desk, boss: Boss}
documents: {report: Report, proof: Proof of payment}
data:
  name: {type: string, personal: true, title: Name}
  contact: {type: string, personal: true, title: Contact}
  restriction: {type: string, search: true, title: Restriction}
  stages: {type: integer, title: Stages}
  due: {type: date, title: Due date}
  fee_paid: {type: money, title: Fee paid}
timers:
  legal: {title: Limit, basis: [Act], within: until due}
open: {title: Receive, by: desk, needs: [name, due, "contact?"], to: check}
states:
  check:
    owner: desk
    duty: Check
    within: 3 working days
    transitions:
      submit:
        title: Submit
        needs: [report, "name?", "restriction?", "stages?", "fee_paid?"]
        choose: [{when: has(data.stages), to: inspect}, {to: sign}]
  inspect:
    owner: boss
    duty: Inspect
    within: 3 working days
    transitions:
      seen: {title: Seen, to: sign}
      back: {title: Send back, needs: [reason], sends_back: true, to: check}
  sign:
    owner: boss
    duty: Sign
    within: 3 working days
    transitions:
      charge: {title: Charge, to: pay}
      back: {needs: [reason], sends_back: true, to: check}
  pay:
    owner: desk
    duty: Await the fee
    waits_for: applicant
    within: 5 days
    transitions:
      paid: {title: Paid, needs: [proof], to: verify}
      unpaid: {title: Not paid, after: expiry, to: lapsed}
  verify:
    owner: boss
    duty: Verify
    within: 1 working day
    transitions:
      grant: {title: Grant, issues: result, to: done}
      reject: {title: Reject the proof, needs: [reason], sends_back: true, to: pay}
  done: {title: Done, outcome: done}
  lapsed: {title: Lapsed, outcome: lapsed}
`

// streetEvent is a case of eventLicence. Bình is at the desk, whose head is An, and Chi is the boss.
type streetEvent struct {
	*City
	id string
}

func openEvent(c *City, due string) (engine.Result, error) {
	input := map[string]any{"name": "Hoa", "contact": "Lan", "due": due}
	return c.OpenCase(c.T.Context(), engine.Opening{
		Procedure: "licence", Command: engine.Command{Actor: "binh", Input: input, At: Monday},
	})
}

func newStreetEvent(t *testing.T) streetEvent {
	c := cityWithLicence(t, eventLicence)
	opened, err := openEvent(c, Monday.AddDate(0, 1, 0).Format("2006-01-02"))
	Must(t, err)
	return streetEvent{c, opened.Case}
}

// returnedStreetEvent has been submitted with a restriction, two stages and a fee of 50, and sent back.
func returnedStreetEvent(t *testing.T) streetEvent {
	e := newStreetEvent(t)
	input := map[string]any{"report": engine.OnPaper, "restriction": "No music", "stages": 2, "fee_paid": 50}
	Must(t, e.send("binh", "submit", input))
	Must(t, e.send("chi", "back", becauseOfMistake()))
	return e
}

func becauseOfMistake() map[string]any { return map[string]any{engine.KeyReason: "A mistake"} }

func (e streetEvent) send(actor, event string, input map[string]any, cleared ...string) error {
	return ErrOf(e.Do(e.T.Context(), e.id, engine.Command{Actor: actor, Event: event, Input: input, Clear: cleared}))
}

func (e streetEvent) want(state string, values map[string]string) {
	e.T.Helper()
	got := e.CaseOf("ward", e.id)
	if got.State != state {
		e.T.Errorf("the case is in %s, want %s", got.State, state)
	}
	for name, want := range values {
		if got.Values.Text(name) != want {
			e.T.Errorf("%s is %q, want %q", name, got.Values.Text(name), want)
		}
	}
}

func TestClearRemovesValuesWhereasEmptyInputKeepsThem(t *testing.T) {
	e := returnedStreetEvent(t)
	Must(t, e.send("binh", "submit", map[string]any{"restriction": "", "stages": nil}))
	e.want("inspect", map[string]string{"restriction": "No music", "stages": "2"})

	Must(t, e.send("chi", "back", becauseOfMistake()))
	Must(t, e.send("binh", "submit", nil, "restriction", "stages"))
	e.want("sign", map[string]string{"restriction": "", "stages": ""})

	Must(t, e.send("binh", engine.TakeBack, nil))
	e.want("check", map[string]string{"restriction": "No music", "stages": "2"})
	e.CheckAudit()
}

func TestClearIsRefusedForWhatTheCaseNeeds(t *testing.T) {
	e := returnedStreetEvent(t)
	for cleared, want := range map[string]string{
		"name":     "the action “Receive” requires it",
		"fee_paid": "only by a correction that a head confirms",
		"contact":  "Contact",
		"report":   "only the value of a field",
		"stage":    "stages",
	} {
		if err := e.send("binh", "submit", nil, cleared); !errors.Is(err, errs.ErrRefused) || !strings.Contains(err.Error(), want) {
			t.Errorf("clearing %s: got %v, want a refusal with %q", cleared, err, want)
		}
	}
	if err := e.send("binh", "submit", map[string]any{"stages": 1}, "stages"); !errors.Is(err, errs.ErrRefused) {
		t.Errorf("setting and clearing one field: %v", err)
	}
	if err := e.send("binh", engine.Correct, becauseOfMistake(), "due"); !errors.Is(err, errs.ErrRefused) {
		t.Errorf("clearing the date of a running timer: %v", err)
	}
	e.want("check", map[string]string{"name": "Hoa", "fee_paid": "50", "stages": "2"})
}

func TestCorrectionRemovesValueAndPaymentOnlyOnceConfirmed(t *testing.T) {
	e := returnedStreetEvent(t)
	Must(t, e.send("binh", engine.Correct, becauseOfMistake(), "restriction"))
	Must(t, e.send("binh", engine.Correct, becauseOfMistake(), "fee_paid", "contact"))
	e.want("check", map[string]string{"restriction": "", "fee_paid": "50", "contact": "Lan"})

	Must(t, e.send("an", engine.Confirm, nil))
	e.want("check", map[string]string{"fee_paid": "", "contact": ""})

	// The removed name is still in the history, so it must stay erasable.
	Must(t, e.send("an", engine.Erase, map[string]any{engine.KeyField: "contact", engine.KeyReason: "Asked for"}))
	e.CheckAudit()
}

func TestOfficesDocumentStandsAfterReturnButApplicantsDoesNot(t *testing.T) {
	e := newStreetEvent(t)
	if err := e.send("binh", "submit", nil); RefusalCode(err) != "needs" {
		t.Fatalf("a first submission without the report: %v", err)
	}
	Must(t, e.send("binh", "submit", map[string]any{"report": engine.OnPaper}))
	first := e.Row("ward", e.id).Documents[0]

	Must(t, e.send("chi", "back", becauseOfMistake()))
	Must(t, e.send("binh", "submit", nil))
	if got := e.Row("ward", e.id).Documents[0]; got != first {
		t.Errorf("the report has changed to %v", got)
	}

	Must(t, e.send("chi", "charge", nil))
	Must(t, e.send("binh", "paid", map[string]any{"proof": engine.OnPaper}))
	Must(t, e.send("chi", "reject", becauseOfMistake()))
	if err := e.send("binh", "paid", nil); RefusalCode(err) != "needs" {
		t.Errorf("a payment whose proof was rejected: %v", err)
	}
	e.CheckAudit()
}

func TestDueDateOfLastYearIsRefusedAndOtherDoubtfulDatesAreQuoted(t *testing.T) {
	c := cityWithLicence(t, eventLicence)
	_, err := openEvent(c, Monday.AddDate(-1, 0, 18).Format("2006-01-02"))
	if RefusalCode(err) != "needs" || !strings.Contains(err.Error(), "check the year") {
		t.Errorf("last year's date: %v", err)
	}

	for days, isDoubted := range map[int]bool{-1: true, 18: false, 383: true} {
		due := Monday.AddDate(0, 0, days)
		opened, err := openEvent(c, due.Format("2006-01-02"))
		Must(t, err)
		result, err := c.Describe(t.Context(), opened)
		Must(t, err)
		if got := result.Warning != nil && strings.Contains(*result.Warning, due.Format("02/01/2006")); got != isDoubted {
			t.Errorf("a date %d days ahead is quoted in a warning: %t, want %t", days, got, isDoubted)
		}
	}
}

func TestOldDateIsAcceptedIfItIsUnchangedOrNotTheCasesDueDate(t *testing.T) {
	c := cityWithLicence(t, Replaced(eventLicence, `"name?", `, `"due?", `))
	due := Monday.AddDate(0, 0, 7).Format("2006-01-02")
	opened, err := openEvent(c, due)
	Must(t, err)
	Must(t, c.Advance(t.Context(), Monday.AddDate(0, 6, 0)))
	Must(t, streetEvent{c, opened.Case}.send("binh", "submit", map[string]any{"report": engine.OnPaper, "due": due}))

	for _, limit := range []string{"within: 10 days before due}", "within: until due, deadline: false}"} {
		c = cityWithLicence(t, Replaced(eventLicence, "within: until due}", limit))
		if _, err := openEvent(c, "2025-06-30"); err != nil {
			t.Errorf("%s: %v", limit, err)
		}
	}
}

func TestRemovalReachesChildCaseUnlessThatRequiresTheValue(t *testing.T) {
	f := newCaseTree(t,
		"\ndata:", "\ndata:\n  lane: {type: string, title: Ngõ | Lane}\n  plot: {type: string, title: Thửa | Plot}",
		"by: [desk], issues: receipt", `by: [desk], needs: ["lane?", "plot?"], issues: receipt`,
		"by: parent, to: asked", `by: parent, needs: ["lane?", plot], to: asked`,
		"at: police", "at: police, when: has(data.plot), with: {lane: lane, plot: plot}")
	input := map[string]any{"lane": "7", "plot": "12"}
	f.id = mustOpen(f.City, engine.Opening{Procedure: "works", Command: engine.Command{Actor: "binh", Input: input}})
	Must(t, f.RunOnce(t.Context()))

	removal := because(engine.Correct, "binh", march(2, 10))
	removal.Clear = []string{"lane", "plot"}
	f.do("", removal)
	f.do("", engine.Command{Event: engine.Confirm, Actor: "chi"})
	if len(f.parent().Data) != 0 || f.child(0).Value("lane").Text != "" || f.child(0).Value("plot").Text != "12" {
		t.Errorf("the parent has %v, and the child %v, which must keep only the plot", f.parent().Data, f.child(0).Data)
	}
	f.CheckAudit()
}

func TestOfficeThatDoesAStepRemovesOnlyWhatTheCaseCanDoWithout(t *testing.T) {
	c := emptyCity(t)
	c.Load(officeFile("survey", "province"))
	c.Load(officeFile("ward", "commune", `survey: ["survey:field"]`))
	adoptIn(c, "ward", `language: 1
procedure: parcel
version: 1
title: Parcel
legal: {basis: [Act]}
roles: {one_stop: Desk, survey: Survey office}
data:
  lane: {type: string, title: Lane}
  plot: {type: string, title: Plot}
open: {title: Receive, by: one_stop, needs: ["lane?", plot], to: measure}
states:
  measure:
    at: survey
    owner: one_stop
    duty: Measure
    within: 2 working days
    transitions: {measured: {title: Measured, needs: ["lane?", "plot?"], to: done}}
  done: {title: Done, outcome: done}
`)
	opening := engine.Command{Actor: "mai", Input: map[string]any{"lane": "7", "plot": "12"}}
	opened, err := c.InDistrict("ward").OpenCase(t.Context(), engine.Opening{Procedure: "parcel", Command: opening})
	Must(t, err)
	Must(t, c.RunOnce(t.Context()))

	answer := engine.Command{Event: "measured", Actor: "tam", Clear: []string{"lane", "plot"}}
	Must(t, ErrOf(c.InDistrict("survey").Do(t.Context(), c.Row("ward", opened.Case).OpenStepsRequest().ID, answer)))
	Must(t, c.RunOnce(t.Context()))
	streetEvent{c, opened.Case}.want("done", map[string]string{"lane": "", "plot": "12"})
	c.CheckAudit()
}
