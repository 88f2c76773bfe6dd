package decider

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/sla"
)

// For the notation of times and commands, see world_test.go.

// plot has a time limit that depends on the area. The applicant brings the plan, and the office writes the draft.
const plot = `
language: 1
procedure: plot
version: 1
title: Plot
legal: {basis: [Law]}
roles: {desk: Desk}
data:
  area: {type: integer, title: Area}
  street: {type: string, title: Street}
  pay_by: {type: date, title: Last day to pay}
documents: {plan: Plan, draft: Draft}
timers:
  legal:
    title: Limit
    basis: [Law]
    within: [{when: data.area > 100, within: 10 working days}, 5 working days]
    stops: [pay]
open: {title: File, by: desk, needs: [area, plan, "street?"], to: study}
states:
  study:
    owner: desk
    duty: Study
    within: 3 working days
    transitions:
      extend: {title: Extend, at_most: 1, extends: {legal: 3 working days}}
      submit: {title: Submit, needs: [draft], to: sign}
  sign:
    owner: desk
    duty: Sign
    within: 2 working days
    transitions: {sign: {title: Sign, needs: [pay_by], issues: result, to: pay}}
  pay:
    owner: desk
    duty: Wait for the fee
    waits_for: applicant
    within: 60 days
    transitions:
      paid: {title: Paid, to: done}
      unpaid: {title: Unpaid, after: until pay_by, to: lapsed}
  done: {title: Done, outcome: done}
  lapsed: {title: Lapsed, outcome: lapsed}
`

func TestCorrectionNeedsAHeadOnlyIfItCouldChangeADeadlineOrTheDecision(t *testing.T) {
	ownDraft, colleaguesDraft := []string{"02 10:00 duc submit draft"}, []string{"02 10:00 dao submit draft"}
	signed := []string{"02 10:00 duc submit draft", "02 11:00 dao sign pay_by=2026-03-20"}
	for _, tt := range []struct {
		name      string
		before    []string
		corrects  string
		needsHead bool
	}{
		{"a value that no rule reads", nil, "street=Elm", false},
		{"a value that a time limit reads", nil, "area=60", true},
		{"the applicant's document", nil, "plan", false},
		{"the author's own draft", ownDraft, "draft", false},
		{"a colleague's draft", colleaguesDraft, "draft", true},
		{"any value after the result", signed, "street=Elm", true},
	} {
		w := newWorld(t, plot)
		w.do(t, "2026-03-02 09:00", "dao open area=50 plan")
		w.doAll(t, tt.before...)
		w.do(t, "2026-03-03 09:00", "duc correction.replace reason=x "+tt.corrects)
		if got := w.c.Pending != nil; got != tt.needsHead {
			t.Errorf("correcting %s needs a head = %v, want %v", tt.name, got, tt.needsHead)
		}
	}
}

// The case is received on Monday 2 March with 5 working days, so it is due on the 9th. The right area gives it 10.
func TestCorrectedValueSelectsALimitThatCountsFromTheStartUnlessTheOldOneHasExpired(t *testing.T) {
	for _, tt := range []struct {
		name               string
		before             []string
		corrected, wantDue string
	}{
		{"corrected in time", nil, "04 09:00", "2026-03-16 17:00"},
		{"an extension of 3 days is kept", []string{"03 09:00 duc extend"}, "04 09:00", "2026-03-19 17:00"},
		{"corrected after the due date", nil, "10 09:00", "2026-03-09 17:00"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			w := newWorld(t, plot)
			w.do(t, "2026-03-02 09:00", "duc open area=50 plan")
			w.doAll(t, tt.before...)
			if err := w.sendConfirmed(t, tt.corrected, w.cmd("duc correction.replace reason=x area=500")); err != nil {
				t.Fatal(err)
			}
			w.due(t, "legal", tt.wantDue)
		})
	}
}

// The case is received on Monday 2 March. Version 2 gives a small plot 6 working days, and a large plot still 10.
func TestEachCorrectionOfAMigratedCaseSelectsTheLimitOfTheNewVersion(t *testing.T) {
	w := newWorld(t, plot)
	w.do(t, "2026-03-02 09:00", "duc open area=50 plan")
	next := edited(t, plot, "5 working days]", "6 working days]")
	if got := w.migrate(t, "02 10:00", next, MigrationInput{}); got != "" {
		t.Fatalf("the obstacle is %q, want none", got)
	}

	w.doAll(t, "03 09:00 duc correction.replace reason=x area=500", "03 09:00 dao correction.confirm")
	w.due(t, "legal", "2026-03-16 17:00")
	w.doAll(t, "04 09:00 duc correction.replace reason=x area=50", "04 09:00 dao correction.confirm")
	w.due(t, "legal", "2026-03-10 17:00")
}

// A limit is chosen once, when it starts. The step starts on Monday at 09:00 with the 8 working hours of a small plot,
// and keeps them although the plot is then measured as large.
func TestCorrectingAnUnrelatedValueDoesNotChooseAStepsShareAgain(t *testing.T) {
	const shares = "[{when: data.area > 100, within: 16 of 40 working hours}, 8 of 40 working hours]"
	w := newWorld(t, edited(t, plot, "within: 3 working days", "within: "+shares,
		"      submit:", "      measure: {title: Measure, needs: [area]}\n      submit:"))
	w.doAll(t, "02 09:00 duc open area=50 plan", "02 10:00 duc measure area=500")
	w.do(t, "2026-03-02 11:00", "duc correction.replace reason=x street=Elm")
	w.due(t, sla.StepTimer, "2026-03-03 09:00")
}

func TestCorrectionMayPostponeTheApplicantsLastDayButNotBringItForward(t *testing.T) {
	w := newWorld(t, plot)
	w.doAll(t, "02 09:00 duc open area=50 plan", "02 10:00 duc submit draft", "02 11:00 dao sign pay_by=2026-03-10")
	w.refused(t, "2026-03-03 09:00", "duc correction.replace reason=x pay_by=2026-03-09", casefile.CodeTimer)
	w.do(t, "2026-03-03 09:00", "duc correction.replace reason=x pay_by=2026-03-11")
}
