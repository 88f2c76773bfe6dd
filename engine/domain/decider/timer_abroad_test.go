package decider

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/calendar"
)

// For the notation of times and commands, see world_test.go.

// enquiry is a procedure whose timer reply gets its rules in place of RULES.
const enquiry = `language: 1
procedure: enquiry
version: 1
title: Enquiry
legal: {basis: [Act]}
roles: {desk: Desk}
data: {day: {type: date, title: Agreed day}}
timers:
  reply: {title: Reply, basis: [Act], stops: [post], RULES}
open: {title: File, by: desk, needs: [day], to: work}
everywhere:
  complain: {title: Complain}
states:
  work:
    owner: desk
    duty: Answer
    within: 1 year
    transitions:
      charge: {title: Charge, to: fee}
      hold: {title: Hold, suspends: 30 days}
      answer: {title: Answer, to: post}
  fee: {owner: desk, duty: Wait, waits_for: applicant, within: 1 year, transitions: {paid: {title: Paid, to: work}}}
  post: {owner: desk, duty: Post, within: 1 year, transitions: {send: {title: Send, to: done}}}
  done: {title: Done, outcome: done}
`

// openEnquiry opens a case on Wednesday 4 March 2026, in a calendar that rolls no date forward. The agreed day is
// Saturday the 7th.
func openEnquiry(t *testing.T, rules string) *world {
	t.Helper()
	w := newWorld(t, strings.Replace(enquiry, "RULES", rules, 1))
	data := w.cal.Data()
	data.NoRollForward = true

	var err error
	if w.cal, err = calendar.New(data); err != nil {
		t.Fatal(err)
	}
	w.do(t, "2026-03-04 09:00", "dao open day=2026-03-07")
	return w
}

func TestDueAtOptionMovesDueTimeToMidnightAndRollForwardMovesItPastWeekend(t *testing.T) {
	for rules, want := range map[string]string{
		"within: 2 working days":                                  "2026-03-06 17:00",
		"within: 2 working days, due_at: midnight":                "2026-03-07 00:00",
		"within: same day, due_at: midnight":                      "2026-03-05 00:00",
		"within: 1 month":                                         "2026-04-05 00:00", // the end of Saturday
		"within: 1 month, roll_forward: true":                     "2026-04-07 00:00",
		"within: until day":                                       "2026-03-08 00:00",
		"within: until day, roll_forward: true":                   "2026-03-09 17:00",
		"within: until day, roll_forward: true, due_at: midnight": "2026-03-10 00:00",
	} {
		t.Run(rules, func(t *testing.T) { openEnquiry(t, rules).due(t, "reply", want) })
	}
}

func TestTimerDueAtMidnightTreatsEveningAsPartOfWorkingDay(t *testing.T) {
	w := openEnquiry(t, "within: 2 working days, due_at: midnight, paused_in: [fee]")
	w.do(t, "2026-03-06 18:30", "dao charge") // on day 2, which therefore does not count
	w.do(t, "2026-03-10 18:00", "dao paid")
	w.due(t, "reply", "2026-03-11 00:00")

	timer := w.c.DeclaredTimer("reply")
	proof, err := w.cal.Proof(calendar.Question{Limit: timer.Limit.Limit, Start: timer.Started, Pauses: timer.Pauses})
	if err != nil {
		t.Fatal(err)
	}
	steps := proof.Runs[0].Steps
	if steps[len(steps)-1].SoFar != 2 || proof.Pauses[0].Uncounted != 2 || !strings.Contains(proof.Rule.EN, "24:00") {
		t.Errorf("Proof() = %+v, want day 2 last, two paused days and a rule that names 24:00", proof)
	}

	w.do(t, "2026-03-10 23:00", "dao answer")
	if w.c.HasMissedLimit() {
		t.Error("HasMissedLimit() = true after an answer at 23:00 on the last day, want false")
	}
}

func TestTransitionThatStaysInSameStateStartsTimerOnceWithoutRestartingIt(t *testing.T) {
	const rules = "within: 2 weeks, starts: [complain, hold], paused_in: [fee]"

	t.Run("once", func(t *testing.T) {
		w := openEnquiry(t, rules)
		w.do(t, "2026-03-10 09:00", "dao complain")
		w.do(t, "2026-03-12 09:00", "dao complain")
		w.due(t, "reply", "2026-03-25 00:00")
	})
	t.Run("paused in a wait", func(t *testing.T) {
		w := openEnquiry(t, rules)
		w.do(t, "2026-03-05 09:00", "dao charge")
		w.do(t, "2026-03-10 09:00", "dao complain")
		w.do(t, "2026-03-13 09:00", "dao paid") // day 1
		w.due(t, "reply", "2026-03-27 00:00")
	})
	t.Run("paused by its own suspension", func(t *testing.T) {
		w := openEnquiry(t, rules)
		w.do(t, "2026-03-10 09:00", "dao hold")
		w.do(t, "2026-03-13 09:00", "dao resume")
		w.due(t, "reply", "2026-03-27 00:00")
	})
	t.Run("not where it stops", func(t *testing.T) {
		w := openEnquiry(t, rules)
		w.do(t, "2026-03-05 09:00", "dao answer")
		w.do(t, "2026-03-10 09:00", "dao complain")
		if timer := w.c.DeclaredTimer("reply"); timer != nil {
			t.Errorf("DeclaredTimer(reply) = %+v, want nil", timer)
		}
	})
}
