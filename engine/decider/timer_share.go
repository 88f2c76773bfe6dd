package decider

import (
	"math/bits"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/sla"
)

// allowedOf returns the working minutes that a share of the total gives a step which begins at start. limit must be a
// share, and total is the procedure's timer as it is at start. A share is a row of the published table
// that divides the total among the steps; see [sla.Limit].
//
// While the total runs towards a due date, the steps are fitted into it. If it holds fewer office hours than the rows
// add up to, each row with a time shrinks in that proportion, rounded down to a minute. A row without a time gets what
// is left of the total or, if not a minute is left, its published time, which is the whole limit of the total.
// A share gives at least one minute.
func (d *env) allowedOf(limit sla.Limit, total *sla.Timer, start time.Time) sla.Limit {
	minutes := limit.PublishedMinutes(total.Limit)
	switch {
	case !total.Active || total.Due.IsZero():
		// The total has not started, has stopped, or has no due date, as in a pause. There is then no date to keep, so
		// the published time applies.
	case limit.IsRest:
		// If earlier steps have used the total up, the published time stays. What is left would make this step's holder
		// overdue at once for the delay of others.
		left := d.cal.Between(start, calendar.Later(start, total.Due))
		if left >= time.Minute {
			minutes = int64(left / time.Minute)
		}
	default:
		// Of is the sum of the rows. If the total holds at least that much, the published time fits and stays.
		if available := d.officeMinutesOfTotal(total); available < limit.Of {
			hi, lo := bits.Mul64(uint64(limit.N), uint64(available))
			scaled, _ := bits.Div64(hi, lo, uint64(limit.Of)) // cannot overflow, because available is less than Of
			minutes = int64(scaled)
		}
	}

	return sla.Limit{Limit: calendar.Limit{N: max(minutes, 1), Unit: calendar.WorkingMinute}}
}

// shareOfNewTotal returns what the current step's share gives it once total replaces oldTotal. base is what the share
// has given so far. Neither includes the step's extensions.
func (d *decider) shareOfNewTotal(share, base sla.Limit, oldTotal, total *sla.Timer) sla.Limit {
	step := &d.c.StepTimer

	// The rest gains or loses what the total does. Working it out anew would count the step's pauses and extensions
	// twice, because the due date of the total has them too.
	oldRest := d.counter().WorkingMinutes(step.Started, oldTotal.Due)
	newRest := d.counter().WorkingMinutes(step.Started, total.Due)
	if share.IsRest && oldRest > 0 && newRest > 0 {
		base.N = max(base.N+newRest-oldRest, 1)
		return base
	}
	return d.counter().LeftOf(d.allowedOf(share, total, step.Started), step.Balance)
}

// officeMinutesOfTotal returns the office minutes from the start of a timer to its due date, without its pauses.
func (d *env) officeMinutesOfTotal(total *sla.Timer) int64 {
	officeTime := d.cal.Between(total.Started, total.Due)
	for _, pause := range total.Pauses {
		if !pause.Open() && pause.To.Before(total.Due) {
			officeTime -= d.cal.Between(pause.From, pause.To)
		}
	}
	return int64(officeTime / time.Minute)
}
