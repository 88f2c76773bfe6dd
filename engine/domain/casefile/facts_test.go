package casefile_test

import (
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

func TestGuardSeesATimerAsExpiredOnceItsExpiryIsRecordedOrItStopsLate(t *testing.T) {
	due := time.Date(2026, 3, 4, 17, 0, 0, 0, time.UTC)
	before, after := due.Add(-time.Hour), due.Add(time.Hour)
	expired := sla.Timer{Name: "legal", Active: true, Due: due, Expired: true}
	for _, tt := range []struct {
		name  string
		timer sla.Timer
		now   time.Time
		want  bool
	}{
		{"never started", sla.Timer{Name: "other", Active: true, Due: due, Expired: true}, after, false},
		{"no expiry is recorded yet", sla.Timer{Name: "legal", Active: true, Due: due}, after, false},
		{"expired", expired, after, true},
		{"expired, seen from its due time", expired, due, true},
		{"expired, seen from an earlier time", expired, before, false},
		{"stopped in time", sla.Timer{Name: "legal", Due: due, Stopped: due}, after, false},
		{"stopped late", sla.Timer{Name: "legal", Due: due, Stopped: after}, after, true},
	} {
		facts := casefile.Facts{Case: &casefile.Case{Timers: []sla.Timer{tt.timer}}, Instant: tt.now}
		if got := facts.Expired("legal"); got != tt.want {
			t.Errorf("%s: Expired() = %v, want %v", tt.name, got, tt.want)
		}
	}
}

// The timer "legal" has expired. A guard is evaluated for a new entry, which changes one timer.
func TestFromEdition8GuardIgnoresAnExpiryIfTheNewEntryMovesTheDateIntoTheFuture(t *testing.T) {
	due := time.Date(2026, 3, 4, 17, 0, 0, 0, time.UTC)
	c := &casefile.Case{Timers: []sla.Timer{{Name: "legal", Active: true, Due: due, Expired: true}}}
	movedAhead := sla.Change{Timer: "legal", Kind: sla.Move, DueAhead: true}
	for _, tt := range []struct {
		name      string
		edition   journal.Edition
		change    sla.Change
		isExpired bool
	}{
		{"moved ahead", journal.Edition8, movedAhead, false},
		{"moved ahead under edition 7", journal.Edition7, movedAhead, true},
		{"moved to another past date", journal.Edition8, sla.Change{Timer: "legal", Kind: sla.Move}, true},
		{"another timer is moved", journal.Edition8, sla.Change{Timer: "other", Kind: sla.Move, DueAhead: true}, true},
		{"extended", journal.Edition8, sla.Change{Timer: "legal", Kind: sla.Extend, DueAhead: true}, true},
	} {
		draft := &journal.Entry{Rules: tt.edition, TimerChanges: []sla.Change{tt.change}}
		facts := casefile.Facts{Case: c, Draft: draft, Instant: due.Add(time.Hour)}
		if got := facts.Expired("legal"); got != tt.isExpired {
			t.Errorf("%s: Expired() = %v, want %v", tt.name, got, tt.isExpired)
		}
	}
}

// Guards count agreements and objections, for example to find a quorum. An extra opinion counts only if it objects, or
// else an officer could reach the quorum by asking friendly offices.
func TestGuardCountsEachRequestOnceAndAnExtraOpinionOnlyIfItObjects(t *testing.T) {
	const done, refused = procedure.Done, procedure.Refused
	required := func(name string, outcome procedure.Outcome) casefile.Child {
		return casefile.Child{Name: name, Procedure: "permit--opinion", Outcome: outcome}
	}
	extra := func(outcome procedure.Outcome) casefile.Child {
		return casefile.Child{Name: "roads", Procedure: "permit--" + procedure.AdvisoryRequest, Outcome: outcome}
	}

	for _, tt := range []struct {
		name     string
		children []casefile.Child
		want     []procedure.Outcome // in order of the requests' names
	}{
		{
			"an office is asked twice",
			[]casefile.Child{required("water", done), required("fire", refused), required("water", done)},
			[]procedure.Outcome{refused, done},
		},
		{"no answer yet", []casefile.Child{required("fire", "")}, nil},
		{"an extra opinion objects", []casefile.Child{extra(refused)}, []procedure.Outcome{refused}},
		{"an extra opinion agrees", []casefile.Child{extra(done)}, nil},
	} {
		facts := casefile.Facts{Case: &casefile.Case{Children: tt.children}}
		if got := facts.Outcomes(); !slices.Equal(got, tt.want) {
			t.Errorf("%s: Outcomes() = %q, want %q", tt.name, got, tt.want)
		}
	}
}
