package casefile

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
)

// deadlineOfLegalTimer returns the record of entry seq, a warning or an expiry in a run of the timer "legal".
func deadlineOfLegalTimer(seq int64, run int, class journal.DeadlineClass) PassedDeadline {
	kind := journal.Expired
	if class == journal.AdvanceWarning || class == journal.PromiseAhead {
		kind = journal.Warned
	}
	event := journal.DeadlineEvent{Timer: "legal", Run: run, Class: class}
	return PassedDeadline{Seq: seq, Kind: kind, DeadlineEvent: event}
}

func TestBrokenPromiseDoesNotExpireItsTimer(t *testing.T) {
	for class, want := range map[journal.DeadlineClass]bool{journal.Overdue: true, journal.PromiseBroken: false} {
		c := Case{Timers: []sla.Timer{{Name: "legal"}}}
		passed := journal.DeadlineEvent{Timer: "legal", Class: class}
		c.applyDeadline(&journal.Entry{Kind: journal.Expired, Deadline: passed})
		if got := c.Timers[0].Expired; got != want {
			t.Errorf("%s: Expired = %v, want %v", class, got, want)
		}
	}
}

// Entry 2 warned of the first limit, and entry 3 recorded its expiry. Entry 4 extended the timer, and entry 5 recorded
// that the new limit had expired too.
func TestRetractionClearsOnlyTheLatenessOfItsOwnLimit(t *testing.T) {
	for _, tt := range []struct {
		name                     string
		retracts                 int64
		isExpired                bool
		wantWasLate, wantExpired bool
	}{
		{"the warning", 2, true, true, true},
		{"the first expiry", 3, true, false, true},
		{"the first expiry, after the date has moved ahead", 3, false, false, false},
		{"the second expiry", 5, true, true, false},
	} {
		c := Case{Timers: []sla.Timer{{
			Name: "legal", Active: true, Run: 1, Expired: tt.isExpired,
			Past: []sla.PastLimit{{Run: 1, Seq: 4, Due: march(4, 17), Stopped: march(5, 9)}},
		}}}
		c.Fold.Deadlines = []PassedDeadline{
			deadlineOfLegalTimer(2, 1, journal.AdvanceWarning),
			deadlineOfLegalTimer(3, 1, journal.Overdue),
			deadlineOfLegalTimer(5, 1, journal.Overdue),
		}
		c.retractDeadline(&journal.Entry{Deadline: journal.DeadlineEvent{Retracts: tt.retracts}})
		if timer := &c.Timers[0]; timer.WasLate() != tt.wantWasLate || timer.Expired != tt.wantExpired {
			t.Errorf("%s: WasLate() = %v and Expired = %v, want %v and %v",
				tt.name, timer.WasLate(), timer.Expired, tt.wantWasLate, tt.wantExpired)
		}
	}
}

func TestWarningsAndExpiriesCountOnlyInTheirOwnRun(t *testing.T) {
	fold := FoldState{Deadlines: []PassedDeadline{
		deadlineOfLegalTimer(2, 1, journal.AdvanceWarning),
		deadlineOfLegalTimer(3, 1, journal.Overdue),
		deadlineOfLegalTimer(5, 1, journal.PromiseAhead),
	}}
	for run, want := range map[int]bool{1: true, 2: false} {
		timer := sla.Timer{Name: "legal", Run: run}
		if _, got := fold.HasWarned(&timer, 0); got != want {
			t.Errorf("run %d: has warned = %v, want %v", run, got, want)
		}
		if got := fold.HasOwnExpiry(&timer); got != want {
			t.Errorf("run %d: HasOwnExpiry() = %v, want %v", run, got, want)
		}
	}
}
