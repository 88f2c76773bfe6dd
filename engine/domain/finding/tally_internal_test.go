package finding

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/sla"
)

func TestCaseIsEarlyOrInTimeAsTimerThatRanLastIs(t *testing.T) {
	// All timers start together and have the same first due date, so none is an internal part of another.
	due := march(13, 17)
	stopped := func(name string, unit calendar.Unit, at time.Time) sla.Timer {
		limit := sla.Limit{Limit: calendar.Limit{N: 1, Unit: unit}}
		return sla.Timer{Name: name, Limit: limit, Started: march(2, 8), FirstDue: due, Due: due, Stopped: at}
	}
	days := func(at time.Time) sla.Timer { return stopped("days", calendar.WorkingDay, at) }
	hours := func(at time.Time) sla.Timer { return stopped("hours", calendar.WorkingMinute, at) }
	paused, open := days(march(9, 9)), sla.Timer{Name: "open", Started: march(13, 10), Stopped: march(16, 9)}
	paused.Due = time.Time{}
	type timers = []sla.Timer

	for _, c := range []struct {
		name   string
		timers timers
		want   verdict
	}{
		{"hours, with time left", timers{hours(march(13, 16))}, endedEarly},
		{"hours, with no time left", timers{hours(due)}, endedInTime},
		{"days, on the last day", timers{days(march(13, 9))}, endedInTime},
		{"days, on the day before", timers{days(march(12, 9))}, endedEarly},
		{"ended during a pause", timers{paused}, endedInTime},
		{"no limit", timers{open}, unlimited},
		{"the early one ran last", timers{days(march(13, 9)), hours(march(13, 16))}, endedEarly},
		{"the early one ran last, and is listed first", timers{hours(march(13, 16)), days(march(13, 9))}, endedEarly},
		{"a tie", timers{days(march(13, 9)), hours(march(13, 9))}, endedInTime},
		{"a tie, with the early one listed first", timers{hours(march(13, 9)), days(march(13, 9))}, endedInTime},
		{"one without a limit ran last", timers{days(march(13, 9)), open}, endedInTime},
	} {
		h := &History{Calendar: theWard().Hours, Case: &casefile.Case{Timers: c.timers}}
		wantEqual(t, c.name, judge(h, dueInForce, march(20, 17)), c.want)
	}
}
