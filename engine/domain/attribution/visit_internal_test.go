package attribution

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
)

func TestTimersFirstRunIsNoRestart(t *testing.T) {
	if got := restarts(&casefile.Case{Timers: []sla.Timer{{Run: 0}, {Run: 1}, {Run: 3}}}); got != 2 {
		t.Errorf("restarts() = %d, want 2", got)
	}
}

func TestCaseDueDateIncludesLaterChangesOnlyWithinSameRun(t *testing.T) {
	timer := func(run int, due time.Time) *casefile.Case {
		return &casefile.Case{Timers: []sla.Timer{{Name: "legal", Active: true, Run: run, Due: due}}}
	}
	var none time.Time

	for _, c := range []struct {
		name        string
		then, final *casefile.Case
		want        time.Time
	}{
		{"an extension", timer(1, atHour(5)), timer(1, atHour(9)), atHour(9)},
		{"a restart", timer(1, atHour(5)), timer(2, atHour(9)), atHour(5)},
		{"a later pause", timer(1, atHour(5)), timer(1, none), atHour(5)},
		{"a pause throughout", timer(1, none), timer(1, none), none},
		{
			"a request with only a step timer", &casefile.Case{
				Parent: journal.CaseRef{Case: "parent"}, StepTimer: sla.Timer{Name: sla.StepTimer, Due: atHour(5)},
			}, &casefile.Case{}, none,
		},
	} {
		got := totalOf(&history.History{Case: c.final}, c.then)
		if (got == nil) != c.want.IsZero() || (got != nil && !got.Due.Equal(c.want)) {
			t.Errorf("%s: the case's timer is %+v, want one that is due at %v", c.name, got, c.want)
		}
	}
}

func TestResumedVisitSharesBudgetOnlyWithOrdinaryVisitOfSameRound(t *testing.T) {
	whole := sla.Limit{Limit: calendar.Limit{N: 90, Unit: calendar.WorkingMinute}}
	resumed := &casefile.Case{State: "examine", StepTimer: sla.Timer{
		Limit: whole, Balance: sla.Balance{Since: atHour(1), Whole: whole, Allowed: 90},
	}}
	for _, c := range []struct {
		name    string
		earlier StateVisit
		want    bool
	}{
		{"an ordinary visit", StateVisit{}, true},
		{"one in another round", StateVisit{round: 1}, false},
		{"one with a fixed date", StateVisit{isDated: true}, false},
		{"one after a late extension", StateVisit{splitAt: atHour(1)}, false},
	} {
		c.earlier.Step, c.earlier.first = "examine", &c.earlier
		visit := &StateVisit{}
		r := recorder{visits: []*StateVisit{&c.earlier}}
		r.followTimer(visit, resumed)

		want := visit
		if c.want {
			want = &c.earlier
		}
		if visit.first != want {
			t.Errorf("%s: the budget is shared: %t, want %t", c.name, visit.first == &c.earlier, c.want)
		}
	}
}

func TestVisitNotesFixedDateAndPausedTotalOnlyIfStepTimerIsItsOwn(t *testing.T) {
	dated := sla.Timer{Limit: sla.Limit{Until: "hearing"}}
	running := []sla.Timer{{Active: true}}
	paused := []sla.Timer{{Active: true, Pauses: []calendar.Pause{{From: atHour(1)}}}}

	for _, c := range []struct {
		name                string
		file                casefile.Case
		isDated, isOffTimer bool
	}{
		{"a running total", casefile.Case{StepTimer: dated, Timers: running}, true, false},
		{"a paused total", casefile.Case{StepTimer: dated, Timers: paused}, true, true},
		{"no total", casefile.Case{StepTimer: dated}, true, true},
		{"the timer is the applicant's", casefile.Case{StepTimer: dated, Supplied: true}, false, false},
		{"the step has no limit", casefile.Case{}, false, false},
	} {
		var visit StateVisit
		new(recorder).followTimer(&visit, &c.file)
		if visit.isDated != c.isDated || visit.isOffTimer != c.isOffTimer {
			t.Errorf("%s: the visit is dated: %t, and off the timer: %t; want %t and %t",
				c.name, visit.isDated, visit.isOffTimer, c.isDated, c.isOffTimer)
		}
	}
}

func TestResumedTaskDoesNotReachBackBeforeRestartOrReissue(t *testing.T) {
	resumed := &casefile.Case{State: "examine"}
	resumed.Fold.Turn.IsSameTask = true
	earlier := &StateVisit{Step: "examine"}
	earlier.task = earlier
	r := recorder{visits: []*StateVisit{earlier}}

	for round, want := range []bool{true, false} {
		if got := r.taskOf(&StateVisit{round: round}, resumed) == earlier; got != want {
			t.Errorf("a visit in round %d continues the task of round 0: %t, want %t", round, got, want)
		}
	}
}

// The request's total was due at hour 5 when the parent extended it to hour 9.
func TestVisitThatLateExtensionEndsKeepsCaseDueDateOfThatTime(t *testing.T) {
	before := &casefile.Case{Visits: 2, Timers: []sla.Timer{{Name: "total", Due: atHour(5)}}}
	extended := &sla.Timer{Name: "total", Due: atHour(9)}
	overdue := &StateVisit{number: 2, total: extended}
	r := recorder{ownVisits: map[visitKey]*StateVisit{visitKeyOf(before): overdue}}

	r.splitVisit(&history.Entry{Before: before}, atHour(6))
	if !overdue.total.Due.Equal(atHour(5)) || !extended.Due.Equal(atHour(9)) {
		t.Errorf("the total is due at %v for the visit, and at %v for the case", overdue.total.Due, extended.Due)
	}
	if rest := r.visits[0]; rest.task != rest || rest.number != 2 {
		t.Errorf("the rest of the step is %+v, want a new task with the same number", rest)
	}
}
