package decider

import (
	"math/bits"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/sla"
)

// limitOfShare returns the limit, in working minutes (at least 1), of a step that gets a share of the case's total
// time. Shares come from a published table that divides the total among the steps; see [sla.Limit]. limit is the share,
// total is the timer for the whole case, and start is when the step starts.
//
// If the case has less working time than the shares add up to, each share shrinks in proportion, rounded down. For
// example, if the shares add up to 40 hours and the case has 32, a share of 10 hours becomes 8.
//
// A step without its own share (limit.IsRest) gets the time that the case has left. If none is left, it gets the case's
// whole limit, so that it is not overdue at once.
func (d *env) limitOfShare(limit sla.Limit, total *sla.Timer, start time.Time) sla.Limit {
	minutes := limit.PublishedMinutes(total.Limit)
	switch {
	case !total.Active || total.Due.IsZero():
		// The case's overall timer has not started, has stopped, or has no due date, as in a pause. There is no date to
		// meet, so use the published time.
	case limit.IsRest:
		// If earlier steps have used up the total, keep the published time. Otherwise this step's assignee would be
		// overdue at once because of other people's delays.
		left := d.cal.Between(start, calendar.Later(start, total.Due))
		if left >= time.Minute {
			minutes = int64(left / time.Minute)
		}
	default:
		// limit.Of is the sum of all the shares. Shrink this share only if the total has less time than that.
		if available := d.officeMinutesOfTotal(total); available < limit.Of {
			hi, lo := bits.Mul64(uint64(limit.N), uint64(available))
			scaled, _ := bits.Div64(hi, lo, uint64(limit.Of)) // cannot overflow, because available < limit.Of
			minutes = int64(scaled)
		}
	}

	return sla.Limit{Limit: calendar.Limit{N: max(minutes, 1), Unit: calendar.WorkingMinute}}
}

// shareOfNewTotal recalculates the limit of the current step, which the procedure declares as a share of the case's
// total time. It is needed when a correction or a migration changes that total. Its inputs are:
//
//   - share: the declared share
//   - base: the step's limit before the change
//   - oldTotal and total: the timer for the whole case, before and after the change
//
// Neither the old limit nor the result includes the step's extensions.
func (d *decider) shareOfNewTotal(share, base sla.Limit, oldTotal, total *sla.Timer) sla.Limit {
	step := &d.c.StepTimer

	// A step that gets the rest of the total gains or loses as much as the total does. Calculating it from scratch
	// would count the step's pauses and extensions twice, because the total's due date includes them too.
	oldRest := d.counter().WorkingMinutes(step.Started, oldTotal.Due)
	newRest := d.counter().WorkingMinutes(step.Started, total.Due)
	if share.IsRest && oldRest > 0 && newRest > 0 {
		base.N = max(base.N+newRest-oldRest, 1)
		return base
	}
	return d.counter().LeftOf(d.limitOfShare(share, total, step.Started), step.Balance)
}

// officeMinutesOfTotal returns how many working minutes the office has for the whole case. It counts from the start of
// the case's overall timer to its due date, excluding pauses.
func (d *env) officeMinutesOfTotal(total *sla.Timer) int64 {
	officeTime := d.cal.Between(total.Started, total.Due)
	for _, pause := range total.Pauses {
		if !pause.Open() && pause.To.Before(total.Due) {
			officeTime -= d.cal.Between(pause.From, pause.To)
		}
	}
	return int64(officeTime / time.Minute)
}
