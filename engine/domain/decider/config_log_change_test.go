package decider

import (
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
)

func TestTimersAndReorganisationsAreRecordedInTheOrderInWhichTheyHappened(t *testing.T) {
	// The step's warning is due on Tuesday at 16:00, and the step on Wednesday at 09:00.
	w := opened(t, "floors=3")
	w.staff(t, "2026-03-02 10:00", theDesk, "north han:expert")
	w.staff(t, "2026-03-03 16:30", theDesk, "works<north han:expert")
	w.staff(t, "2026-03-04 10:00", theDesk, "land<works han:expert")
	w.follow(t, "2026-03-04 11:00", "")
	if got, want := w.kinds(4), "warned reorganised expired reorganised"; got != want {
		t.Errorf("the entries are %q, want %q", got, want)
	}
}

func TestSuccessorUnitBringsItsOwnDivisionAndLevel(t *testing.T) {
	w := opened(t, "floors=3")
	w.staff(t, "2026-03-02 10:00", theDesk, "works<north han:expert") // a division of its own, with no level
	want := journal.Assignee{Unit: "works", Division: "works", Role: "expert"}
	if got := w.commandDecider("02 11:00", "han note").reorganisedAssignee(); got != want {
		t.Errorf("the assignee is %+v, want %+v", got, want)
	}
}

func TestCorrectedCalendarKeepsTheLengthenedLimitOnlyOfAnOverdueStep(t *testing.T) {
	d := opened(t, "floors=3").commandDecider("05 09:00", "han note")
	twoHours := sla.Limit{Limit: calendar.Limit{N: 120, Unit: calendar.WorkingMinute}}
	for _, tt := range []struct {
		name, timer string
		isOverdue   bool
		due, want   string
	}{
		{"a lengthened step", sla.StepTimer, true, "02 15:00", "02 15:00"},
		{"a step with the same due date", sla.StepTimer, true, "02 10:00", "02 11:00"},
		{"a wait", sla.StepTimer, false, "02 15:00", "02 11:00"},
		{"a case timer", "legal", true, "02 15:00", "02 11:00"},
	} {
		passed := &casefile.PassedDeadline{Kind: journal.Expired, Limit: twoHours}
		passed.Due = inMarch("02 10:00")
		if tt.isOverdue {
			passed.Class = journal.Overdue
		}
		timer := &sla.Timer{Name: tt.timer, Started: inMarch("02 09:00"), Due: inMarch(tt.due)}
		if got, err := d.correctedDeadline(passed, timer); err != nil || !got.Equal(inMarch(tt.want)) {
			t.Errorf("%s: the corrected deadline is %v (%v), want %s", tt.name, got.In(local), err, tt.want)
		}
	}
}

func TestStoppedTimerRefutesOnlyTheExpiryOfTheRunThatEndedInTime(t *testing.T) {
	d := opened(t, "floors=3").commandDecider("05 09:00", "han note")
	d.c.Timers = []sla.Timer{{Name: "legal", Run: 2, Stopped: inMarch("03 09:00"), Due: inMarch("04 09:00")}}
	for _, tt := range []struct {
		kind  journal.Kind
		timer string
		run   int
		want  bool
	}{
		{journal.Expired, "legal", 2, true},
		{journal.Expired, "legal", 1, false},
		{journal.Expired, "removed", 2, false},
		{journal.Warned, "legal", 2, false},
	} {
		passed := &casefile.PassedDeadline{Kind: tt.kind}
		passed.Timer, passed.Run, passed.Class = tt.timer, tt.run, journal.Overdue
		if got, err := d.isRefuted(passed); err != nil || got != tt.want {
			t.Errorf("%+v: isRefuted() = %v, %v", tt, got, err)
		}
	}
}

func TestRecomputedTimerThatExpiredWithoutAnEntryRunsAgainOnlyIfItsDueDateIsAhead(t *testing.T) {
	for when, want := range map[string]bool{"03 09:00": true, "05 09:00": false} { // the step is due on the 4th
		d := opened(t, "floors=3").commandDecider(when, "han note")
		d.c.StepTimer.Expired = true
		e := d.draft(inMarch(when), journal.Recomputed)
		if err := d.recomputeTimer(e, &d.c.StepTimer); err != nil || e.TimerChanges[0].DueAhead != want {
			t.Errorf("at %s: the changes are %+v (%v), want DueAhead = %v", when, e.TimerChanges, err, want)
		}
	}
}

func TestNewDayOffPostponesALimitInWorkingDaysButNotALaterDate(t *testing.T) {
	w := opened(t, "floors=3")
	w.do(t, "2026-03-02 10:00", "han plan inspect_on=2026-03-10")
	w.buf = Decision{}
	w.correct(t, "2026-03-03 09:00", "2026-03-04")
	w.due(t, sla.StepTimer, "2026-03-10 17:00")
	w.due(t, "legal", "2026-03-17 17:00")
}

func TestWarningAtTheInstantOfAReorganisationIsRecordedFirst(t *testing.T) {
	w := opened(t, "floors=3") // the step's warning is due on Tuesday at 16:00
	w.staff(t, "2026-03-02 10:00", theDesk, "north han:expert")
	w.staff(t, "2026-03-03 16:00", theDesk, "works<north han:expert")
	w.follow(t, "2026-03-03 16:30", "")
	if got, want := w.kinds(2), "warned reorganised"; got != want {
		t.Errorf("the entries are %q, want %q", got, want)
	}
}

func TestRunningLimitFollowsTheDateInItsFieldWhenTheCalendarIsCorrected(t *testing.T) {
	w := opened(t, "floors=3")
	w.do(t, "2026-03-02 10:00", "han plan inspect_on=2026-03-10")
	for isExpired, want := range map[bool]string{false: "10 17:00", true: "11 17:00"} {
		d := w.commandDecider("03 09:00", "han note")
		d.c.StepTimer.Due, d.c.StepTimer.Expired = inMarch("11 17:00"), isExpired // the 10th used to be a day off
		e := d.draft(inMarch("03 09:00"), journal.Recomputed)
		if err := d.recomputeTimer(e, &d.c.StepTimer); err != nil || !e.TimerChanges[0].Due.Equal(inMarch(want)) {
			t.Errorf("expired = %v: the changes are %+v (%v), want the due date %s",
				isExpired, e.TimerChanges, err, want)
		}
	}
}
