package decider

import (
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
)

// For the notation of times and commands, see world_test.go.

// timedWorld runs the procedure "timed". Its role boss is bound to the leaders, or to
// the given units.
func timedWorld(tb testing.TB, more string, boss ...string) *world {
	f := district
	if boss == nil {
		boss = []string{"leaders"}
	}
	f.Roles = append(slices.Clone(f.Roles), organisation.Binding{Role: "boss", Units: boss})
	w := newWorld(tb, "timed")
	w.org = timeline(tb, f)
	w.do(tb, "2026-03-02 09:00", "dao open question "+more)
	return w
}

func TestOneTransitionStopsTimerAndStartsAnother(t *testing.T) {
	w := timedWorld(t, "remote=false parts=2")
	e := w.do(t, "2026-03-03 10:00", "dao take unit=north")
	first, reply := w.c.DeclaredTimer("first"), w.c.DeclaredTimer("reply")
	if first.Active || !reply.Active || !first.Stopped.Equal(reply.Started) || len(e.TimerChanges) != 3 {
		t.Errorf("timer changes of take = %+v; want 3, with first stopping as reply starts", e.TimerChanges)
	}
	w.due(t, "reply", "2026-03-09 17:00")
}

func TestConditionalTimeLimitIsChosenFromFieldValuesAtTimerStart(t *testing.T) {
	w := timedWorld(t, "remote=false parts=2")
	w.do(t, "2026-03-02 10:00", "dao take unit=north remote=true") // what the command brings counts
	w.due(t, "reply", "2026-03-10 17:00")
	if w.c.DeclaredTimer("reply").LimitIndex != 0 {
		t.Errorf("reply timer = %+v; want limit index 0", w.c.DeclaredTimer("reply"))
	}
}

func TestTimerStoppedByDocumentRequestRestartsWhenDocumentsAreSupplied(t *testing.T) {
	w := timedWorld(t, "remote=false parts=2")
	w.do(t, "2026-03-02 10:00", "dao take unit=north")
	w.due(t, "reply", "2026-03-06 17:00")
	w.do(t, "2026-03-03 10:00", "han ask")
	if reply := w.c.DeclaredTimer("reply"); reply.Active {
		t.Errorf("reply timer after ask = %+v; want it inactive", reply)
	}
	w.do(t, "2026-03-05 10:00", "dao supplied")
	w.due(t, "reply", "2026-03-11 17:00")
	reply := w.c.DeclaredTimer("reply")
	if reply.Run != 2 || !reply.FirstDue.Equal(at("2026-03-06 17:00")) || !reply.FirstStarted.Equal(at("2026-03-02 10:00")) {
		t.Errorf("reply timer after supplied = %+v; want run 2, first started 2026-03-02 10:00, first due 2026-03-06 17:00", reply)
	}
}

func TestExpiryIsRecordedAgainstOldAssigneeBeforeCaseEscalates(t *testing.T) {
	w := timedWorld(t, "remote=false parts=2")
	w.do(t, "2026-03-02 10:00", "dao take unit=north")
	w.sweep(t, "2026-03-20 10:00")
	i := slices.IndexFunc(w.journal, func(e journal.Entry) bool { return e.Event == "escalate" })
	late, up := w.journal[i-1], w.journal[i]
	if late.Kind != journal.Expired || late.Assignee.Unit != "north" || up.Assignee.Unit != "leaders" || !late.At.Equal(up.At) {
		t.Errorf("%+v then %+v", late, up)
	}
}

func TestTimerExpiryTriggersTransitionOnce(t *testing.T) {
	w := timedWorld(t, "remote=false parts=2")
	w.do(t, "2026-03-02 10:00", "dao take unit=north")
	w.c.StepTimer.Due = time.Time{} // as if the visit had no end, to stay past the timer's
	w.sweep(t, "2026-03-10 10:00")
	if n := casefile.CountOf(w.c.EventCounts, "late"); n != 1 {
		t.Errorf("%d times", n)
	}
}

func TestWaitForChildrenEndsImmediatelyWhenNoneIsNeeded(t *testing.T) {
	w := timedWorld(t, "remote=false parts=2")
	w.do(t, "2026-03-02 10:00", "dao take unit=north")
	w.do(t, "2026-03-02 11:00", "han consult unit=south")
	if w.kinds(2) != "moved moved" || w.c.State != "above" || !w.c.At.Equal(at("2026-03-02 11:00")) || w.c.Visits != 4 {
		t.Errorf("%s in %s", w.kinds(3), w.c.State)
	}
}

func TestTimedTransitionIsSkippedWhenGuardFailsOrIsFalse(t *testing.T) {
	w := timedWorld(t, "remote=false parts=0")
	w.do(t, "2026-03-02 10:00", "dao take unit=north")
	w.sweep(t, "2026-03-04 08:00")
	e := w.journal[len(w.journal)-1]
	if e.Kind != journal.NotTaken || e.Event != "divide" || e.Deadline.Reason != journal.GuardFailed {
		t.Errorf("last entry with parts=0 = %+v; want divide not taken because its guard failed", e)
	}
	w = timedWorld(t, "remote=false parts=3")
	w.do(t, "2026-03-02 10:00", "dao take unit=north")
	w.sweep(t, "2026-03-04 08:00")
	if e := w.journal[len(w.journal)-1]; e.Kind != journal.NotTaken || e.Deadline.Reason != journal.GuardFalse {
		t.Errorf("last entry with parts=3 = %+v; want a move not taken because its guard is false", e)
	}
	w = timedWorld(t, "remote=false parts=2")
	w.do(t, "2026-03-02 10:00", "dao take unit=north")
	w.sweep(t, "2026-03-04 08:00")
	if e := w.journal[len(w.journal)-1]; e.Kind != journal.Stayed || !e.At.Equal(at("2026-03-03 17:00:00.000001")) {
		t.Errorf("last entry with parts=2 = %+v; want stayed, just after 2026-03-03 17:00", e)
	}
}

func TestTimedTransitionIsSkippedIfNoUnitHasRoleOfTargetState(t *testing.T) {
	w := timedWorld(t, "remote=false parts=2")
	w.org = timeline(t, district) // no unit for boss
	w.do(t, "2026-03-02 10:00", "dao take unit=north")
	w.sweep(t, "2026-03-20 10:00")
	i := slices.IndexFunc(w.journal, func(e journal.Entry) bool { return e.Event == "escalate" })
	if e := w.journal[i]; e.Kind != journal.NotTaken || e.Deadline.Reason != journal.Unbound || w.c.Assignee.Unit != "north" {
		t.Errorf("entry of escalate = %+v, holder %s; want not taken for an unbound role, holder north", e, w.c.Assignee.Unit)
	}
}

func TestTimedTransitionPicksAssigneeFromOrganisationAsOfFiringTimeNotSweepTime(t *testing.T) {
	w := timedWorld(t, "remote=false parts=2")
	f := district
	f.Roles = append(slices.Clone(f.Roles), organisation.Binding{Role: "boss", Units: []string{"board"}})
	changes := organisation.Diff(w.org.Facts(), f.Facts())
	var err error
	if w.org, err = w.org.With(9, at("2026-03-04 17:00:00.000001"), calendar.Vietnam.Zone(), changes); err != nil {
		t.Fatal(err)
	}
	w.do(t, "2026-03-02 10:00", "dao take unit=north")
	w.sweep(t, "2026-03-20 10:00")
	i := slices.IndexFunc(w.journal, func(e journal.Entry) bool { return e.Event == "escalate" })
	// The change was recorded at the very instant of the escalation, so it is not yet in force.
	if e := w.journal[i]; e.Assignee.Unit != "leaders" || e.ConfigLog != 7 {
		t.Errorf("entry of escalate = %+v; want holder leaders, at register 7", e)
	}
	if e := w.journal[i+1]; e.ConfigLog != 9 {
		t.Errorf("entry after escalate = %+v; want register 9", e)
	}
}

func TestChildCaseCanBeRequestedFromUnitInAnotherDistrict(t *testing.T) {
	w := timedWorld(t, "remote=false parts=101", "leaders", "d2:works")
	w.do(t, "2026-03-02 10:00", "dao take unit=north")
	w.refused(t, "2026-03-02 11:00", "han consult", casefile.CodeNameTheUnit)
	w.refused(t, "2026-03-02 11:00", "han consult unit.opinion=works", casefile.CodeNameTheUnit)
	w.refused(t, "2026-03-02 11:00", "han consult unit.nobody=leaders", casefile.CodeNeeds) // the opinion lacks its unit too
	e := w.do(t, "2026-03-02 11:00", "han consult unit.opinion=d2:works")
	if o := e.ChildRequests[0]; o.District != "d2" || o.Unit != "works" || !o.InOtherDistrict {
		t.Errorf("child request = %+v; want unit works in the other district d2", o)
	}
	if cmd := CommandOf(w.m, w.c, e); len(cmd.Units) != 1 || cmd.Units[0].Unit != "d2:works" {
		t.Errorf("CommandOf = %+v; want the one unit d2:works", cmd)
	}
}
