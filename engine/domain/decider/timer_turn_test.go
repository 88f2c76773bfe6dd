package decider

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// For the notation of times and commands, see world_test.go.

// record has 40 working hours in all. Its check has 8, and its signing gets the rest.
const record = `
language: 1
procedure: record
version: 1
title: Record
legal: {basis: [Law]}
roles: {desk: Desk, expert: Expert, signer: Signer}
data: {pages: {type: integer, title: Pages}}
documents: {plan: Plan}
timers:
  legal: {title: Limit, basis: [Law], within: 40 working hours, paused_in: [asked], restarts: [clarified]}
open: {title: File, by: desk, to: check}
everywhere:
  clarified: {title: Clarified}
  hold: {title: Hold, suspends: 30 days}
states:
  check:
    owner: expert
    duty: Check
    within: 8 working hours
    transitions:
      submit: {title: Submit, needs: ["pages?"], to: sign}
      ask: {title: Ask, needs: [reason, lacks], issues: supplement_request, to: asked}
  asked:
    owner: desk
    duty: Wait
    waits_for: applicant
    within: 30 days
    transitions: {supplied: {title: Supplied, needs: [plan], to: check}}
  sign:
    owner: signer
    duty: Sign
    within: rest of the total
    transitions:
      extend: {title: Extend, at_most: 1, extends: {legal: 8 working hours}}
      send_back: {title: Send back, sends_back: true, to: check}
      sign: {title: Sign, issues: result, to: done}
  done: {title: Done, outcome: done}
`

// newRecord returns a case that came to the unit north on Monday 2 March at 08:00. Its check is due at 17:00 that day,
// and its result on Friday at 17:00.
func newRecord(t *testing.T, commands ...string) *world {
	t.Helper()
	w := newWorld(t, record)
	w.do(t, "2026-03-02 08:00", "duc open unit=north")
	w.doAll(t, commands...)
	return w
}

func TestEachTurnInAStepHasItsOwnDueDate(t *testing.T) {
	const hoaBegins, hanTakesOver = "02 08:00 hoa claim", "02 11:00 han assign officer=han"
	for _, tt := range []struct {
		name     string
		commands []string
		wantDue  string
	}{
		{"a claim in the first quarter keeps the date", []string{"02 10:00 hoa claim"}, "02 17:00"},
		{"a later claim begins a turn", []string{"02 10:01 hoa claim"}, "03 10:01"},
		{"a release keeps the date", []string{hoaBegins, "02 11:00 hoa release"}, "02 17:00"},
		{"another officer gets a whole turn", []string{hoaBegins, hanTakesOver}, "03 11:00"},
		{
			"an officer who gets the case back has the 5 hours that were left",
			[]string{hoaBegins, hanTakesOver, "02 14:00 han assign officer=hoa"}, "03 10:00",
		},
		{
			"a wait only interrupts the turn",
			[]string{hoaBegins, "02 11:00 hoa ask reason=x lacks=plan", "03 08:00 duc supplied plan"}, "03 14:00",
		},
		{"a return begins a turn", []string{"02 09:00 hoa submit", "02 11:00 le send_back"}, "03 11:00"},
		{"a restart of the case timer begins a turn", []string{hoaBegins, "02 15:00 hoa clarified"}, "03 15:00"},
		{
			"the only expert of a unit gains nothing by a late claim",
			[]string{"02 08:00 han forward unit=south reason=x", "02 15:00 sinh claim"}, "02 17:00",
		},
	} {
		t.Run(tt.name, func(t *testing.T) {
			newRecord(t, tt.commands...).due(t, sla.StepTimer, "2026-03-"+tt.wantDue)
		})
	}
}

// The opinion arrives on Wednesday 4 March at 08:00.
func TestTurnIsPausedForAnotherUnitsOpinionUnlessItIsAlreadyLate(t *testing.T) {
	for _, tt := range []struct{ name, unit, asked, wantDue string }{
		{"5 hours were left", "fire", "02 11:00", "04 14:00"},
		{"the turn was late", "fire", "03 09:00", "02 17:00"},
		{"the assignee's own unit is asked", "north", "02 11:00", "02 17:00"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			w := newRecord(t, "02 08:00 hoa claim")
			w.manage(t, "2026-03-"+tt.asked, "hoa request.ask "+tt.unit, "")
			w.answer(t, "2026-03-04 08:00", tt.unit, procedure.Done)
			w.due(t, sla.StepTimer, "2026-03-"+tt.wantDue)
			w.due(t, "legal", "2026-03-06 17:00")
		})
	}
}

func TestStepWithTheRestOfTheTotalFollowsTheCaseTimerButGetsAQuarterOfIt(t *testing.T) {
	const submitted = "03 08:00 hoa submit"
	for _, tt := range []struct {
		name     string
		commands []string
		wantDue  string
	}{
		{"it is due with the case", []string{submitted}, "06 17:00"},
		{"it follows an extension", []string{submitted, "04 08:00 le extend"}, "09 17:00"},
		{"it follows a suspension", []string{submitted, "04 08:00 le hold", "06 08:00 le resume"}, "10 17:00"},
		{"it follows a restart", []string{submitted, "05 08:00 le clarified"}, "11 17:00"},
		{"it gets 10 hours although only 8 are left", []string{"06 08:00 hoa submit"}, "09 10:00"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			newRecord(t, tt.commands...).due(t, sla.StepTimer, "2026-03-"+tt.wantDue)
		})
	}
}

func TestShareOfAStepShrinksOnlyIfTheTotalIsShorterThanTheSumOfTheSteps(t *testing.T) {
	for share, wantDue := range map[string]string{ // the total is 40 working hours
		"8 of 20 working hours": "2026-03-02 17:00",
		"8 of 40 working hours": "2026-03-02 17:00",
		"8 of 80 working hours": "2026-03-02 12:00",
	} {
		w := newWorld(t, edited(t, record, "within: 8 working hours", "within: "+share))
		w.do(t, "2026-03-02 08:00", "duc open unit=north")
		w.due(t, sla.StepTimer, wantDue)
	}
}

func TestCaseKeepsComingBackAfterTwoLoopsThatBroughtNothingNew(t *testing.T) {
	for _, tt := range []struct {
		name, second string // the first submission has 2 pages
		want         bool
	}{
		{"the same value", "pages=2", true},
		{"a new value", "pages=3", false},
	} {
		w := newRecord(t, "02 09:00 hoa submit pages=2", "02 10:00 le send_back",
			"02 11:00 hoa submit "+tt.second, "02 14:00 le send_back")
		if got := w.c.KeepsComingBack(); got != tt.want || w.c.Path.Loops != 2 {
			t.Errorf("%s: KeepsComingBack() = %v after %d loops, want %v after 2",
				tt.name, got, w.c.Path.Loops, tt.want)
		}
	}
}
