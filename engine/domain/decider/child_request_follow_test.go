package decider

import (
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

func TestOnlyTimeoutOfAnOpinionThatShouldHaveHadMoreTimeIsDisregarded(t *testing.T) {
	asking, _ := askingSafety(t)
	delegating := atOffice(t, boundary, "hill")
	timeout := inMarch("09 17:00")
	silent := ChildEnd{IsSilent: true, Followed: 1, At: timeout}
	missedNotice := ChildEnd{IsSilent: true, At: timeout}

	for _, tt := range []struct {
		name           string
		parent         *world
		end            ChildEnd
		isSuspended    bool
		suspendedUntil string
		want           bool
	}{
		{"a timeout after the notice arrived", asking, silent, false, "03 09:00", false},
		{"a timeout before the notice arrived", asking, missedNotice, false, "03 09:00", true},
		{"an answer before the notice arrived", asking, ChildEnd{At: timeout}, false, "03 09:00", false},
		{"a timeout while the parent is still suspended", asking, silent, true, "03 09:00", true},
		{"a timeout during a suspension that has ended", asking, silent, false, "09 17:01", true},
		{"a timeout at the end of a suspension", asking, silent, false, "09 17:00", false},
		{"a timeout of delegated steps before the notice arrived", delegating, missedNotice, false, "03 09:00", false},
	} {
		d := env{m: tt.parent.m, c: tt.parent.c.Clone()}
		if tt.isSuspended {
			d.c.Suspension.Event = "suspend"
		}
		child := &d.c.Children[0]
		child.Changes, child.SuspendedUntil = 1, inMarch(tt.suspendedUntil)
		if got := d.isCrossed(child, &tt.end); got != tt.want {
			t.Errorf("%s: disregarded = %v, want %v", tt.name, got, tt.want)
		}
	}
}

func TestEarliestDateForAnAnswerIsTheFirstThatClosesAfterTheGivenTime(t *testing.T) {
	d := env{cal: weekdays(t), c: new(casefile.Case), cmd: new(Command)}
	for after, want := range map[string]string{
		"02 16:59": "2026-03-02",
		"02 17:00": "2026-03-03", // an extension must go beyond the old due date, which is a closing time
		"02 23:00": "2026-03-03",
	} {
		if got := d.requestDueField(inMarch(after)).Min; got != want {
			t.Errorf("after %s, the earliest date is %s, want %s", after, got, want)
		}
	}
}

func TestResumptionPostponesAnExtendedRequestAndSkipsOneAnsweredBeforeTheSuspension(t *testing.T) {
	w, _ := askingSafety(t)
	w.manage(t, "2026-03-02 10:00", "duc request.ask power", "")
	w.answer(t, "2026-03-02 11:00", "power", procedure.Done)
	w.manage(t, "2026-03-02 12:00", "duc request.extend safety 2026-03-10", "")
	w.do(t, "2026-03-03 08:00", "duc halt reason=x")
	got := w.do(t, "2026-03-05 08:00", "duc resume").Notices
	if len(got) != 1 || got[0].ID != w.c.Children[0].ID || !got[0].Due.Equal(inMarch("12 17:00")) {
		t.Errorf("the notices are %+v, want one that moves safety by two days, to 12 March", got)
	}
}

func TestLimitThatEndsAtAnInstantIsInWorkingDaysIfPossibleAndLeavesOutPauses(t *testing.T) {
	d := opened(t, "floors=3").commandDecider("02 09:00", "han note")
	lunchToClosing := []calendar.Pause{{From: inMarch("02 13:00"), To: inMarch("02 17:00")}}
	for _, tt := range []struct {
		due    string
		pauses []calendar.Pause
		want   calendar.Limit
	}{
		{"04 17:00", nil, calendar.Limit{N: 2, Unit: calendar.WorkingDay}},
		{"03 10:00", lunchToClosing, calendar.Limit{N: 3*60 + 2*60, Unit: calendar.WorkingMinute}},
	} {
		if got, err := d.limitEndingAt(inMarch(tt.due), d.c.At, tt.pauses); err != nil || got.Limit != tt.want {
			t.Errorf("due %s: the limit is %v (%v), want %v", tt.due, got.Limit, err, tt.want)
		}
	}
}

func TestExtensionFromTheParentNeverShortensARequestAndCountsDuringItsSuspension(t *testing.T) {
	for day, want := range map[int]int{5: 0, 6: 0, 9: 1} { // the request is due on the 6th
		_, safety := askingSafety(t)
		d := safety.commandDecider("03 09:00", "parent "+journal.EventParentExtended)
		d.cmd.Sender.Seq, d.cmd.SentAt, d.cmd.Request.Due = 2, inMarch("03 09:00"), calendar.DateOf(2026, 3, day)
		if err := d.followParent(d.cmd.SentAt); err != nil {
			t.Fatal(err)
		}
		if got := d.out.Entries[0].TimerChanges; min(len(got), 1) != want {
			t.Errorf("extended to %d March: the timers change by %+v", day, got)
		}
	}

	w, safety := askingSafety(t)
	w.manage(t, "2026-03-02 12:00", "duc request.extend safety 2026-03-10", "")
	w.do(t, "2026-03-03 08:00", "duc halt reason=x")
	w.do(t, "2026-03-05 08:00", "duc resume")
	for _, nth := range []int{2, 1, 3} { // the suspension overtakes the extension
		w.deliver(t, "2026-03-05 08:00", nth, safety)
	}
	safety.due(t, "answer", "2026-03-12 17:00")
}

func TestStepGainsNoTimeFromAnExtensionIfItHasNoDueDateOrNoWorkingTimeIsAdded(t *testing.T) {
	d := opened(t, "floors=3").commandDecider("02 10:00", "han note")
	if got, err := d.stepDueAfter(inMarch("06 17:00"), inMarch("07 17:00")); err != nil || !got.IsZero() {
		t.Errorf("from Friday to Saturday: the step is due at %v (%v), want no change", got, err)
	}
	d.c.StepTimer = sla.Timer{}
	if got, err := d.stepDueAfter(inMarch("06 17:00"), inMarch("09 17:00")); err != nil || !got.IsZero() {
		t.Errorf("a step without a limit is due at %v (%v), want no change", got, err)
	}
}

func TestRequestMadeDuringASuspensionIsToldOfTheResumption(t *testing.T) {
	w, _ := askingSafety(t)
	d := w.commandDecider("03 09:00", "duc resume")
	d.c.Suspension = journal.Suspension{Event: "halt", Since: d.c.At}
	e := d.draft(inMarch("03 09:00"), journal.Resumed)
	if err := d.resumeRequests(e); err != nil || len(e.Notices) != 1 {
		t.Errorf("the notices are %+v (%v), want one", e.Notices, err)
	}
}

func TestSecondSuspensionThatOvertakesAResumptionKeepsTheRequestSuspended(t *testing.T) {
	w, safety := askingSafety(t)
	w.do(t, "2026-03-03 08:00", "duc halt reason=x")
	w.do(t, "2026-03-04 08:00", "duc resume")
	w.do(t, "2026-03-04 09:00", "duc halt reason=x")
	w.deliver(t, "2026-03-03 08:00", 1, safety)
	w.deliver(t, "2026-03-04 09:00", 3, safety)
	if !safety.c.IsSuspendedByParent() {
		t.Error("the request runs, although its parent is suspended")
	}
}

func TestExtensionMovesAStepTimerOnceIfItIsTheOnlyTimer(t *testing.T) {
	d := opened(t, "floors=3").commandDecider("02 10:00", "parent "+journal.EventParentExtended)
	d.c.Parent.Case, d.c.Timers = "parent", nil
	d.cmd.Sender.Seq, d.cmd.SentAt, d.cmd.Request.Due = 2, d.c.At, calendar.DateOf(2026, 3, 9)
	if err := d.followParent(d.c.At); err != nil {
		t.Fatal(err)
	}
	if got := d.out.Entries[0].TimerChanges; len(got) != 1 || !d.c.StepTimer.Due.Equal(inMarch("09 17:00")) {
		t.Errorf("the timers change by %+v, want the step to end on 9 March", got)
	}
}

func TestExtensionLeavesAStepWithoutALimitAlone(t *testing.T) {
	d := opened(t, "floors=3").commandDecider("02 10:00", "parent "+journal.EventParentExtended)
	d.c.Parent.Case, d.c.StepTimer = "parent", sla.Timer{}
	d.cmd.Sender.Seq, d.cmd.SentAt, d.cmd.Request.Due = 2, d.c.At, calendar.DateOf(2026, 6, 1)
	if err := d.followParent(d.c.At); err != nil {
		t.Fatal(err)
	}
	if got := d.out.Entries[0].TimerChanges; len(got) != 1 || got[0].Timer == sla.StepTimer {
		t.Errorf("the timers change by %+v, want only the case's timer to move", got)
	}
}
