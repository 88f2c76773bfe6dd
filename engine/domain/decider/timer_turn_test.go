package decider

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

func TestEntryShowsOneNewDateForAStepThatFollowsTheTotal(t *testing.T) {
	type changes = []sla.Change
	const step = sla.StepTimer
	now, old, due := inMarch("04 09:00"), inMarch("05 17:00"), inMarch("06 17:00")
	past := inMarch("03 17:00")
	limit := sla.Limit{Limit: calendar.Limit{N: 1440, Unit: calendar.WorkingMinute}}
	others := changes{
		{Timer: "total", Kind: sla.Extend}, {Timer: step, Kind: sla.Recalculate}, {Timer: step, Kind: sla.Promise},
	}
	correction := func(from, to time.Time, isLater, isAhead bool) sla.Change {
		return sla.Change{
			Timer: step, Kind: sla.Correct, LimitIndex: 1, Limit: limit, BaseLimit: limit,
			OldDue: from, Due: to, Later: isLater, DueAhead: isAhead,
		}
	}

	for _, tt := range []struct {
		name       string
		timer      sla.Timer
		due        time.Time
		have, want changes
	}{
		{
			"a start gets the date as its first", sla.Timer{Due: old}, due,
			changes{{Timer: step, Kind: sla.Start, FirstDue: old, Due: old}},
			changes{{Timer: step, Kind: sla.Start, Limit: limit, FirstDue: due, Due: due}},
		},
		{
			"a resumption replaces the base limit", sla.Timer{Due: due}, due,
			changes{{Timer: step, Kind: sla.Resume, Due: due}},
			changes{{Timer: step, Kind: sla.Resume, Limit: limit, BaseLimit: limit, Due: due}},
		},
		{
			"an extension keeps the base limit", sla.Timer{Limit: limit, Due: old}, due,
			changes{{Timer: step, Kind: sla.Extend, DueAhead: true}},
			changes{{Timer: step, Kind: sla.Extend, Limit: limit, Due: due, DueAhead: true}},
		},
		{
			"following the parent keeps the base limit", sla.Timer{Due: old}, now,
			changes{{Timer: step, Kind: sla.Follow, DueAhead: true}},
			changes{{Timer: step, Kind: sla.Follow, Limit: limit, Due: now}},
		},
		{
			"a change that is already right is left alone", sla.Timer{Limit: limit, Due: due}, due,
			changes{{Timer: step, Kind: sla.Resume}}, changes{{Timer: step, Kind: sla.Resume}},
		},
		{"the same date needs no correction", sla.Timer{Due: due}, due, nil, nil},
		{
			"changes that do not set the step's dates are left alone", sla.Timer{LimitIndex: 1, Due: due}, old,
			others, changes{others[0], others[1], others[2], correction(due, old, false, false)},
		},
		{
			"an expired step runs again", sla.Timer{LimitIndex: 1, Due: now, Expired: true}, due,
			nil, changes{correction(now, due, true, true)},
		},
		{
			"a step that was late once is already running", sla.Timer{LimitIndex: 1, Due: old, Expired: true}, due,
			nil, changes{correction(old, due, true, false)},
		},
		{
			"a step whose expiry is not recorded is still running", sla.Timer{LimitIndex: 1, Due: past}, due,
			nil, changes{correction(past, due, true, false)},
		},
	} {
		e := journal.Entry{At: now, TimerChanges: tt.have}
		setStepDue(&e, &tt.timer, limit, tt.due)
		if !reflect.DeepEqual(e.TimerChanges, tt.want) {
			t.Errorf("%s:\ngot  %+v\nwant %+v", tt.name, e.TimerChanges, tt.want)
		}
	}
}

func TestOnlyAnOfficersStepWithItsOwnLengthOfTimeHasTurns(t *testing.T) {
	for _, tt := range []struct {
		name string
		edit func(*casefile.Case)
		want bool
	}{
		{"an ordinary step", func(*casefile.Case) {}, true},
		{"a wait that is over", func(c *casefile.Case) { c.State = "wait" }, false},
		{"a step in which the case waits", func(c *casefile.Case) { c.Wait = procedure.WaitsForAgency }, false},
		{"a step due on a date", func(c *casefile.Case) { c.StepTimer.Limit = timerLimit("until heard_on") }, false},
		{"a request's only timer", func(c *casefile.Case) { c.Parent.Case, c.Timers = "parent", nil }, false},
	} {
		d := timerDecider(t, timerProcedure, "work")
		tt.edit(d.c)
		if got := d.hasTurns(); got != tt.want {
			t.Errorf("%s has turns: %t, want %t", tt.name, got, tt.want)
		}
	}
}

func TestStepTimerRestartsWithACaseTimerAndPausesForAnOpinion(t *testing.T) {
	restart := []sla.Change{{Timer: "legal", Kind: sla.Start, Run: 2}}
	restarts := journal.Entry{Kind: journal.Stayed, TimerChanges: restart}
	asks := journal.Entry{Kind: journal.RequestChanged, ChildRequests: []journal.ChildRequest{{IsBinding: true}}}
	asIs := func(*casefile.Case) {}
	migrated := func(c *casefile.Case) { c.StepTimer.LimitIndex = 1 }
	awaiting := func(c *casefile.Case) { c.Children = []casefile.Child{{ID: "fire", IsBinding: true, Requested: 4}} }

	for _, tt := range []struct {
		name  string
		entry journal.Entry
		edit  func(*casefile.Case)
		want  string
	}{
		{"a restart", restarts, asIs, "start"},
		{"a restart that suspends", journal.Entry{Kind: journal.Suspended, TimerChanges: restart}, asIs, "start pause"},
		{"a restart while an opinion is owed", restarts, awaiting, "start pause"},
		{"a restart after a migration removed its limit", restarts, migrated, "start"},
		{"a restart in a wait", restarts, func(c *casefile.Case) { c.State = "wait" }, ""},
		{"a request for an opinion", asks, asIs, "pause"},
		{"a request of a case that has ended", asks, func(c *casefile.Case) { c.Outcome = procedure.Refused }, ""},
	} {
		d, e := timerDecider(t, timerProcedure, "work"), tt.entry
		tt.edit(d.c)
		e.At, e.Rules, e.Assignee = inMarch("03 09:00"), journal.RulesEdition, d.c.Assignee
		err := d.followTurn(&e)

		var kinds []string
		for _, change := range e.TimerChanges[len(tt.entry.TimerChanges):] {
			kinds = append(kinds, string(change.Kind))
		}
		if got := strings.Join(kinds, " "); err != nil || got != tt.want {
			t.Errorf("%s: the step's changes are %q with error %v, want %q", tt.name, got, err, tt.want)
		}
	}
}

func TestRestartOfACaseTimerForgetsTheTimeThatTheHolderHasUsed(t *testing.T) {
	for run, want := range map[int]int64{1: 60, 2: 0} {
		d := timerDecider(t, timerProcedure, "work")
		start := sla.Change{Timer: "reply", Kind: sla.Start, Run: run}
		e := &journal.Entry{At: inMarch("02 09:00"), Assignee: d.c.Assignee, TimerChanges: []sla.Change{start}}
		if got := d.usedOfTurn(e, "work", true); got != want {
			t.Errorf("when run %d of a case timer starts, the holder has used %d minutes, want %d", run, got, want)
		}
	}
}

func TestPromptClaimStartsATurnOnlyForAnOfficerWhoHasHadOneInTheStep(t *testing.T) {
	queue, han := sla.Holder{Unit: "north"}, sla.Holder{Unit: "north", Officer: "han"}
	for _, tt := range []struct {
		name, stopped string
		visit         sla.StateVisit
		want          bool
	}{
		{"a turn in another step", "02 08:30", sla.StateVisit{Step: "rest", Holder: han}, false},
		{"a turn that took no time", "02 08:00", sla.StateVisit{Step: "work", Holder: han}, true},
		{"an act from the queue", "02 08:30", sla.StateVisit{Step: "work", Holder: queue, TakenBy: "han"}, true},
	} {
		d, visit := timerDecider(t, timerProcedure, "work"), tt.visit
		visit.Limit, visit.Started, visit.Stopped = d.c.StepTimer.Limit.Limit, d.c.At, inMarch(tt.stopped)
		d.c.Fold.Turn.Holder, d.c.Fold.Visits = queue, []sla.StateVisit{visit}
		d.c.StepTimer.Started = inMarch("02 09:00")
		claim := &journal.Entry{Kind: journal.Claimed, At: inMarch("02 09:10"), Assignee: d.c.Assignee}
		if got := d.changesHolder(claim); got != tt.want {
			t.Errorf("after %s, the claim starts a turn: %t, want %t", tt.name, got, tt.want)
		}
	}
}

func TestHolderAwaitsAnOpinionOfAnotherUnitUntilItEndsOrIsRecalled(t *testing.T) {
	asking := func(request journal.ChildRequest) journal.Entry {
		request.IsBinding = true
		return journal.Entry{ChildRequests: []journal.ChildRequest{request}}
	}
	about := func(child string, kind journal.Kind, event string) journal.Entry {
		return journal.Entry{Kind: kind, Event: event, Child: journal.RelativeEvent{ID: child}}
	}
	fire := []casefile.Child{{ID: "fire", Unit: "fire", IsBinding: true, Requested: 4}}

	for _, tt := range []struct {
		name     string
		children []casefile.Child
		entry    journal.Entry
		want     bool
	}{
		{"another unit is asked", nil, asking(journal.ChildRequest{Unit: "fire"}), true},
		{"the holder's unit is asked", nil, asking(journal.ChildRequest{Unit: "north"}), false},
		{"another district's north", nil, asking(journal.ChildRequest{Unit: "north", InOtherDistrict: true}), true},
		{"the desk must fetch the opinion", nil, asking(journal.ChildRequest{AtDesk: journal.OfficeDeclined}), false},
		{"the opinion arrives", fire, about("fire", journal.ChildEnded, ""), false},
		{"another opinion arrives", fire, about("water", journal.ChildEnded, ""), true},
		{"the request is recalled", fire, about("fire", journal.RequestChanged, journal.EventRequestRecall), false},
		{"the request is only changed", fire, about("fire", journal.RequestChanged, ""), true},
	} {
		d := timerDecider(t, timerProcedure, "work")
		d.c.Children, tt.entry.Assignee = tt.children, d.c.Assignee
		if got := d.awaitsOpinionAfter(&tt.entry); got != tt.want {
			t.Errorf("%s: awaits an opinion: %t, want %t", tt.name, got, tt.want)
		}
	}
}

// The step started on 4 March at 8:00, and is due on the 13th. The total started on the 2nd, and gets a new due date.
func TestStepThatGetsTheRestOfTheTotalFollowsItsDueDate(t *testing.T) {
	type edit func(*casefile.Case, *journal.Entry)
	asIs := func(*casefile.Case, *journal.Entry) {}
	oldTurn := func(c *casefile.Case, _ *journal.Entry) { c.Fold.Turn.Rules = journal.Edition7 }
	newTurn := func(c *casefile.Case, e *journal.Entry) {
		oldTurn(c, e)
		e.TimerChanges = append(e.TimerChanges, sla.Change{Timer: sla.StepTimer, Kind: sla.Start, Run: 2})
	}
	paused := func(c *casefile.Case, _ *journal.Entry) { c.StepTimer.Pauses = timerPauses("04 08:30") }
	stopped := func(c *casefile.Case, _ *journal.Entry) { c.StepTimer.Active = false }
	unchanged := func(_ *casefile.Case, e *journal.Entry) { e.TimerChanges = nil }
	usedUp := func(c *casefile.Case, _ *journal.Entry) {
		visit := sla.StateVisit{Step: "rest", Holder: c.Fold.Turn.Holder, Started: c.At, Stopped: inMarch("03 17:00")}
		c.Fold.Visits = []sla.StateVisit{visit}
	}
	restart := func(_ *casefile.Case, e *journal.Entry) { e.TimerChanges[0].Kind, e.TimerChanges[0].Run = sla.Start, 2 }
	renamed := func(_ *casefile.Case, e *journal.Entry) {
		e.Migration = &journal.Migration{States: journal.StateMap{{From: "decide", To: "rest"}}}
	}
	migration := func(c *casefile.Case, e *journal.Entry) {
		restart(c, e)
		e.Migration = &journal.Migration{}
	}

	for _, tt := range []struct {
		name, state, total string
		edit               edit
		want               string
		starts             bool
	}{
		{"a running step", "rest", "17 17:00", asIs, "17 17:00", false},
		{"a step that a migration renames", "decide", "17 17:00", renamed, "17 17:00", false},
		{"a step that a migration leaves behind", "other", "17 17:00", renamed, "13 17:00", false},
		{"a turn that began under edition 7", "rest", "17 17:00", oldTurn, "13 17:00", false},
		{"a new turn after one of edition 7", "rest", "17 17:00", newTurn, "17 17:00", true},
		{"a paused step", "rest", "17 17:00", paused, "13 17:00", false},
		{"a stopped step", "rest", "17 17:00", stopped, "13 17:00", false},
		{"an entry that changes no timer", "rest", "17 17:00", unchanged, "13 17:00", false},
		{"a holder who has had the minimum", "rest", "03 17:00", usedUp, "04 08:01", false},
		{"a wait with a minute left", "rest_wait", "04 08:01", asIs, "04 08:01", false},
		{"a wait with no time left", "rest_wait", "03 17:00", asIs, "13 17:00", false},
		{"a restart of the total", "rest", "18 17:00", restart, "18 17:00", true},
		{"a restart during a wait", "rest_wait", "18 17:00", restart, "18 17:00", false},
		{"a restart by a migration", "rest", "18 17:00", migration, "18 17:00", false},
	} {
		d := timerDecider(t, timerProcedure, tt.state)
		d.c.StepTimer = timerSince(sla.StepTimer, "64 working hours", "04 08:00", "13 17:00")
		e := &journal.Entry{At: inMarch("04 09:00"), Rules: journal.RulesEdition, Assignee: d.c.Assignee}
		e.TimerChanges = []sla.Change{{Timer: "legal", Kind: sla.Recompute, Due: inMarch(tt.total)}}
		tt.edit(d.c, e)

		err := d.followTotal(e)
		got, starts := d.draftTimer(e, sla.StepTimer).Due, e.Starts(sla.StepTimer)
		if err != nil || !got.Equal(inMarch(tt.want)) || starts != tt.starts {
			t.Errorf("%s: due %v, starts: %t, error %v; want %s, %t",
				tt.name, got.In(local), starts, err, tt.want, tt.starts)
		}
	}
}

func TestStepThatEndsByItselfDoesNotOutlastTheTotal(t *testing.T) {
	timeout := &procedure.Transition{After: &procedure.Trigger{Kind: procedure.TriggerExpiry}}
	if hasQuarter(&procedure.State{Transitions: []*procedure.Transition{timeout}}) {
		t.Error("a step with a timeout gets a quarter of the total as its minimum")
	}
}

func TestTotalCountsOnlyWhileItRunsTowardsADueDate(t *testing.T) {
	for name, total := range map[string]sla.Timer{
		"stopped":                 {Due: inMarch("16 17:00")},
		"paused after its expiry": timerSince("legal", "10 working days", "02 08:00", "16 17:00", "17 09:00"),
		"without a limit":         timerSince("legal", "", "02 08:00", ""),
	} {
		if isCounting(&total) {
			t.Errorf("a total that is %s counts", name)
		}
	}
}
