package decider

import (
	"reflect"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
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
