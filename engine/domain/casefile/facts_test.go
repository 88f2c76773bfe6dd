package casefile_test

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
)

func TestGuardSeesATimerAsExpiredUnlessTheNewEntryMovesItsDateAhead(t *testing.T) {
	due := time.Date(2026, 3, 4, 17, 0, 0, 0, time.UTC)
	before, after := due.Add(-time.Hour), due.Add(time.Hour)
	expired := sla.Timer{Name: "legal", Active: true, Due: due, Expired: true}
	draft := func(rules int, timer string, kind sla.Kind, isAhead bool) *journal.Entry {
		return &journal.Entry{Rules: rules, TimerChanges: []sla.Change{{Timer: timer, Kind: kind, DueAhead: isAhead}}}
	}

	for _, tt := range []struct {
		name  string
		timer sla.Timer
		draft *journal.Entry
		now   time.Time
		want  bool
	}{
		{"never started", sla.Timer{Name: "other", Active: true, Due: due, Expired: true}, nil, after, false},
		{"no expiry is recorded yet", sla.Timer{Name: "legal", Active: true, Due: due}, nil, after, false},
		{"expired", expired, nil, after, true},
		{"expired, seen from its due time", expired, nil, due, true},
		{"expired, seen from an earlier time", expired, nil, before, false},
		{"stopped in time", sla.Timer{Name: "legal", Due: due, Stopped: due}, nil, after, false},
		{"stopped late", sla.Timer{Name: "legal", Due: due, Stopped: after}, nil, after, true},

		{"moved ahead", expired, draft(journal.Edition8, "legal", sla.Move, true), after, false},
		{"moved ahead under edition 7", expired, draft(journal.Edition7, "legal", sla.Move, true), after, true},
		{"moved to another past date", expired, draft(journal.Edition8, "legal", sla.Move, false), after, true},
		{"another timer is moved", expired, draft(journal.Edition8, "other", sla.Move, true), after, true},
		{"extended", expired, draft(journal.Edition8, "legal", sla.Extend, true), after, true},
	} {
		facts := casefile.Facts{Case: &casefile.Case{Timers: []sla.Timer{tt.timer}}, Draft: tt.draft, Instant: tt.now}
		if got := facts.Expired("legal"); got != tt.want {
			t.Errorf("%s: Expired() = %v, want %v", tt.name, got, tt.want)
		}
	}
}
