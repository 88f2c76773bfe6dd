package decider

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
)

// For the notation of times and commands, see world_test.go.

const surveyed = `
language: 1
procedure: surveyed
version: 1
title: Survey
legal: {basis: [Law]}
roles: {desk: Desk}
timers:
  legal: {title: Limit, basis: [Law], within: 4 working days}
open: {title: File, by: desk, issues: receipt, to: survey}
states:
  survey:
    owner: desk
    duty: Survey
    within: 4 working days
    transitions:
      more: {title: More, at_most: 1, extends: {legal: 10 working days}}
      again: {title: Again, at_most: 2, extends: {legal: 3 working days}}
      slower: {title: Slower, at_most: 1, extends: {visit: 2 working days}}
      pass: {title: Pass, to: sign}
  sign:
    owner: desk
    duty: Sign
    within: 4 working days
    transitions:
      end: {title: Finish, to: done}
  done: {title: Done, outcome: done}
`

// extended returns a case that was opened on Monday 2 March and due on Friday, and then extended to Friday the 20th.
func extended(t *testing.T, procedure string) *world {
	w := newWorld(t, procedure)
	w.do(t, "2026-03-02 09:00", "duc open")
	w.do(t, "2026-03-02 10:00", "duc more")
	w.due(t, "legal", "2026-03-20 17:00")
	return w
}

// replaceExtension has Duc correct the amount of an extension, and has his head confirm the correction.
func (w *world) replaceExtension(t *testing.T, when string, amount Amount) {
	t.Helper()
	cmd := w.cmd("duc correction.replace reason=mistake")
	cmd.Amounts = []Amount{amount}
	if err := w.send(t, cmd, at(when)); err != nil {
		t.Fatal(err)
	}
	w.do(t, when, "dao correction.confirm")
}

func workingDaysOf(timer string, n int64) Amount {
	return Amount{Timer: timer, Limit: calendar.Limit{N: n, Unit: calendar.WorkingDay}}
}

func TestCorrectedExtensionMovesDueDateOnlyAfterManagerConfirms(t *testing.T) {
	w := extended(t, surveyed)
	w.refused(t, "2026-03-03 09:00", "duc correction.replace reason=x add.legal=11_working_days", casefile.CodeTimer)
	w.refused(t, "2026-03-03 09:00", "duc correction.replace reason=x add.legal=10_working_days", casefile.CodeNeeds)
	w.refused(t, "2026-03-03 09:00", "duc correction.replace reason=x add.visit=1_working_day", casefile.CodeTimer)
	w.refused(t, "2026-03-03 09:00", "duc correction.void reason=x add.legal=1_working_day", casefile.CodeTimer)

	w.do(t, "2026-03-03 09:00", "duc correction.replace reason=x add.legal=1_working_day")
	w.due(t, "legal", "2026-03-20 17:00")
	w.do(t, "2026-03-03 09:05", "dao correction.confirm")
	w.due(t, "legal", "2026-03-09 17:00")
	w.due(t, "visit", "2026-03-09 17:00")
	w.refused(t, "2026-03-03 09:10", "duc more", casefile.CodeAtMost)

	w.replaceExtension(t, "2026-03-04 09:00", Amount{Timer: "legal", Until: calendar.DateOf(2026, 3, 12)})
	w.due(t, "legal", "2026-03-12 17:00")
	w.due(t, "visit", "2026-03-12 17:00")
	if got := w.c.DeclaredTimer("legal").UnextendedLimit().N; got != 4 {
		t.Errorf("a replacement would inherit a limit of %d days, want 4", got)
	}

	w.refused(t, "2026-03-13 09:00", "duc correction.replace reason=x add.legal=10_working_days", casefile.CodeTimer)
}

func TestRemovingTimeLimitExtensionRestoresDueDateAndAllowsExtendingAgain(t *testing.T) {
	w := extended(t, surveyed)
	w.replaceExtension(t, "2026-03-03 09:00", Amount{Timer: "legal"})
	w.due(t, "legal", "2026-03-06 17:00")
	w.due(t, "visit", "2026-03-06 17:00")
	w.refused(t, "2026-03-03 09:10", "duc correction.replace reason=x add.legal=1_working_day", casefile.CodeTimer)

	w.do(t, "2026-03-03 10:00", "duc more add.legal=2_working_days")
	w.due(t, "legal", "2026-03-10 17:00")

	w.replaceExtension(t, "2026-03-09 09:00", Amount{Timer: "legal"})
	w.sweep(t, "2026-03-09 09:01")
	if !w.c.DeclaredTimer("legal").Expired || !w.c.StepTimer.Expired {
		t.Error("the case was due on Friday, but is not late on Monday")
	}
}

func TestOnlyMostRecentTimeLimitExtensionCanBeCorrected(t *testing.T) {
	w := extended(t, surveyed)
	w.do(t, "2026-03-03 09:00", "duc correction.replace reason=x add.legal=1_working_day")
	w.do(t, "2026-03-03 10:00", "duc again")
	w.refused(t, "2026-03-03 11:00", "dao correction.confirm", casefile.CodeTimer)
	w.do(t, "2026-03-03 11:00", "dao correction.decline reason=outdated")

	w.refused(t, "2026-03-04 09:00", "duc correction.replace reason=x add.legal=4_working_days", casefile.CodeTimer)
	w.replaceExtension(t, "2026-03-04 09:00", workingDaysOf("legal", 1))
	w.due(t, "legal", "2026-03-23 17:00")

	w.do(t, "2026-03-04 10:00", "duc slower")
	w.due(t, "visit", "2026-03-25 17:00")
	w.replaceExtension(t, "2026-03-04 11:00", workingDaysOf("visit", 1))
	w.due(t, "visit", "2026-03-24 17:00")
	w.due(t, "legal", "2026-03-23 17:00")
}

func TestCorrectingExtensionAlsoRecomputesStepDueDate(t *testing.T) {
	// Six hours from Monday 09:00 end at 16:00. Each added day gives the step eight hours.
	inHours := strings.NewReplacer("4 working days\n", "6 working hours\n",
		"visit: 2 working days", "visit: 2 working hours")
	w := extended(t, inHours.Replace(surveyed))
	w.due(t, "visit", "2026-03-16 16:00")
	w.replaceExtension(t, "2026-03-02 11:00", workingDaysOf("legal", 2))
	w.due(t, "visit", "2026-03-04 16:00")
	w.replaceExtension(t, "2026-03-02 11:30", Amount{Timer: "legal"})
	w.due(t, "visit", "2026-03-02 16:00")

	// A later step was lengthened to the timer's due date. Its own four days from Tuesday would end on Monday the 9th.
	w = extended(t, surveyed)
	w.do(t, "2026-03-03 09:00", "duc pass")
	w.due(t, "visit", "2026-03-20 17:00")
	w.replaceExtension(t, "2026-03-04 09:00", workingDaysOf("legal", 3))
	w.due(t, "visit", "2026-03-11 17:00")
	w.replaceExtension(t, "2026-03-04 10:00", Amount{Timer: "legal"})
	w.due(t, "visit", "2026-03-09 17:00")
}

// The step is extended by 2 days, and a correction to 1 day is requested. The step may end before the confirmation.
func TestExtensionOfATimerThatHasStoppedCannotBeCorrected(t *testing.T) {
	requested := func() *world {
		w := newWorld(t, surveyed)
		w.do(t, "2026-03-02 09:00", "duc open")
		w.do(t, "2026-03-02 10:00", "duc slower")
		w.do(t, "2026-03-02 10:10", "duc correction.replace reason=x add.visit=1_working_day")
		return w
	}
	requested().do(t, "2026-03-02 10:30", "dao correction.confirm")

	w := requested()
	w.do(t, "2026-03-02 10:20", "duc pass")
	w.refused(t, "2026-03-02 10:30", "dao correction.confirm", casefile.CodeTimer)
}
