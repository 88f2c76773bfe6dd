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

func TestGuardSeesATimerAsOverdueFromTheTimeOfItsExpiry(t *testing.T) {
	due := time.Date(2026, 3, 4, 17, 0, 0, 0, time.UTC)
	c := casefile.Case{Timers: []sla.Timer{{Name: "legal", Active: true, Due: due, Expired: true}}}
	c.Fold.Deadlines = []casefile.PassedDeadline{
		{At: due, Kind: journal.Expired, DeadlineEvent: journal.DeadlineEvent{Timer: "legal", Class: journal.Overdue}},
	}
	for _, tt := range []struct {
		timer string
		now   time.Time
		want  bool
	}{
		{"legal", due, true},
		{"legal", due.Add(-time.Hour), false},
		{"never_started", due, false},
	} {
		facts := casefile.Facts{Case: &c, Instant: tt.now}
		if got := facts.Overdue(tt.timer); got != tt.want {
			t.Errorf("Overdue(%q) at %v = %v, want %v", tt.timer, tt.now, got, tt.want)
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
