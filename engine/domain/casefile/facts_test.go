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
		edition   int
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

func TestOpinionWithoutAConditionIsRequiredOnceItsStateIsEntered(t *testing.T) {
	opinion := procedure.Child{Name: "fire", Procedure: "permit--fire"}
	for to, want := range map[string]bool{"consult": true, "check": false} {
		facts := casefile.Facts{Case: new(casefile.Case), To: to}
		if got := facts.IsRequiredBy(&procedure.State{Name: "consult"}, &opinion); got != want {
			t.Errorf("on the way to %s: IsRequiredBy(consult) = %v, want %v", to, got, want)
		}
	}
}

// Guards count agreements and objections, for example to find a quorum. An extra opinion counts only if it objects, or
// else an officer could reach the quorum by asking friendly offices.
func TestGuardCountsOneOutcomeForEachRequestInOrderOfName(t *testing.T) {
	const done, refused = procedure.Done, procedure.Refused
	const required, extra = "permit--opinion", "permit--" + procedure.AdvisoryRequest
	objectsThenTimesOut := func(request string) []casefile.Child {
		return []casefile.Child{
			{ID: "1", Name: "fire", Procedure: request, Outcome: refused},
			{ID: "2", Name: "fire", Procedure: request, Outcome: done, IsSilent: true},
		}
	}
	objects := objectsThenTimesOut(extra)[:1]
	askedTwice := []casefile.Child{
		{ID: "1", Name: "water", Outcome: done},
		{ID: "2", Name: "fire", Outcome: refused},
		{ID: "3", Name: "water", Outcome: done},
	}

	for _, tt := range []struct {
		name        string
		children    []casefile.Child
		onlyCurrent bool
		want        []procedure.Outcome
	}{
		{"an office is asked twice", askedTwice, false, []procedure.Outcome{refused, done}},
		{"an objection outlasts silence", objectsThenTimesOut(required), false, []procedure.Outcome{refused}},
		{"only the latest request is read", objectsThenTimesOut(required), true, []procedure.Outcome{done}},
		{"an extra opinion objects", objects, true, []procedure.Outcome{refused}},
		{"an extra opinion has objected", objectsThenTimesOut(extra), false, []procedure.Outcome{refused}},
		{"only the latest extra opinion is read", objectsThenTimesOut(extra), true, nil},
	} {
		facts := casefile.Facts{Case: &casefile.Case{Children: tt.children}, ReadsOnlyCurrent: tt.onlyCurrent}
		if got := facts.Outcomes(); !slices.Equal(got, tt.want) {
			t.Errorf("%s: Outcomes() = %q, want %q", tt.name, got, tt.want)
		}
	}
}
