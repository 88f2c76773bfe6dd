package decider

import (
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// For the notation of times and commands, see world_test.go.

// revisited is a procedure with several ways from its first step into a wait, and several ways back.
const revisited = `
language: 1
procedure: revisited
version: 1
title: Permit
legal: {basis: [Law]}
roles: {desk: Desk}
documents: {deed: Deed, permit: Permit}
data: {result_number: {type: string, title: Number}}
timers:
  legal: {title: Limit, basis: [Law], within: 5 working days, restarts: [start_over]}
  display: {title: Display, basis: [Law], within: 30 days, deadline: false, restarts: [display_again]}
open: {title: File, by: desk, needs: [deed], to: check}
states:
  check:
    owner: desk
    duty: Check
    within: 8 working hours
    transitions:
      pass: {title: Pass, to: wait}
      grant: {title: Grant, needs: [permit, result_number], issues: result, to: wait}
      refuse: {title: Refuse, needs: [reason], issues: refusal, to: wait}
  wait:
    owner: desk
    duty: Wait
    waits_for: applicant
    within: 20 working days
    transitions:
      give: {title: Give, to: done}
      go_on: {title: Go on, needs: [reason], to: check}
      start_over: {title: Start over, needs: [reason], to: check}
      display_again: {title: Display again, needs: [reason], to: check}
      reissue: {title: Reissue, needs: [reason], to: check}
  done: {title: Done, outcome: done}
`

// The applicant brought the deed, and the office made the permit.
func TestReissueWithdrawsOnlyTheNumberAndTheOfficesOwnDocuments(t *testing.T) {
	w := newWorld(t, revisited)
	w.doAll(t, "02 08:00 duc open deed", "02 11:00 duc grant permit result_number=7", "03 08:00 duc reissue reason=x")

	for name, want := range map[string]bool{"deed": false, "permit": true, procedure.ResultNumber: true} {
		if got := w.c.IsWithdrawn(w.m, name); got != want {
			t.Errorf("IsWithdrawn(%s) = %v, want %v", name, got, want)
		}
	}
}

// Duc uses 3 of the step's 8 hours on Monday. The case comes back to him on Tuesday at 08:00.
func TestStepGetsItsFullTimeAgainAfterAReissueOrARestartOfADeadline(t *testing.T) {
	const after5Hours, after8Hours = "2026-03-03 14:00", "2026-03-03 17:00"
	for _, tt := range []struct{ name, out, back, due string }{
		{"the wait just ends", "pass", "go_on", after5Hours},
		{"a deadline restarts", "pass", "start_over", after8Hours},
		{"a mere period restarts", "pass", "display_again", after5Hours},
		{"a result is reissued", "grant permit result_number=7", "reissue", after8Hours},
		{"a refusal is reissued", "refuse reason=x", "reissue", after8Hours},
		{"nothing was issued", "pass", "reissue", after5Hours},
	} {
		t.Run(tt.name, func(t *testing.T) {
			w := newWorld(t, revisited)
			w.doAll(t, "02 08:00 duc open deed", "02 08:00 duc claim")
			w.doAll(t, "02 11:00 duc "+tt.out, "03 08:00 duc "+tt.back+" reason=x")
			w.due(t, sla.StepTimer, tt.due)
		})
	}
}

// The step is published with 8 hours. Duc has it from Monday at 08:00, and again after a wait.
func TestPublishedTimeOfAStepIsReducedByEarlierVisits(t *testing.T) {
	for passed, wantMinutes := range map[string]int64{
		"02 11:00": 5 * 60, // after 3 hours
		"03 10:00": 1,      // after 10 hours, which leaves the minimum
	} {
		w := newWorld(t, edited(t, revisited, "8 working hours", "8 of 40 working hours"))
		w.doAll(t, "02 08:00 duc open deed", "02 08:00 duc claim")
		w.doAll(t, passed+" duc pass", "03 11:00 duc go_on reason=x")

		want := calendar.Limit{N: wantMinutes, Unit: calendar.WorkingMinute}
		if got, _ := casefile.PublishedTime(w.m, w.c); got != want {
			t.Errorf("passed on %s: PublishedTime() = %v, want %v", passed, got, want)
		}
	}
}

// The case is due on Monday 9 March at 17:00, and its expiry is recorded the next morning.
func TestGuardSeesATimerAsOverdueFromTheTimeOfItsExpiry(t *testing.T) {
	w := newWorld(t, revisited)
	w.do(t, "2026-03-02 08:00", "duc open deed")
	w.sweep(t, "2026-03-10 09:00")

	for _, tt := range []struct {
		timer, now string
		want       bool
	}{
		{"legal", "09 16:59", false},
		{"legal", "09 17:00:00.000001", true},
		{"display", "10 09:00", false}, // the case's other timer has 30 days
	} {
		facts := casefile.Facts{Case: w.c, Instant: inMarch(tt.now)}
		if got := facts.Overdue(tt.timer); got != tt.want {
			t.Errorf("Overdue(%s) on %s = %v, want %v", tt.timer, tt.now, got, tt.want)
		}
	}
}
