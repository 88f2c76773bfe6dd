package sla

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// Balance is what earlier visits to a step leave of its allowance. It is zero for a visit that gets new time.
type Balance struct {
	Since         time.Time // the start of the first visit
	Whole         Limit     // the limit that this visit would have had as the first
	Allowed, Used int64     // in working minutes; Allowed includes the extensions of the earlier visits
}

// IsZero reports whether there are no earlier visits.
func (b Balance) IsZero() bool { return b.Since.IsZero() }

// IsOverdrawn reports whether the earlier visits took more than the allowance.
func (b Balance) IsOverdrawn() bool { return b.Used > b.Allowed }

// Left returns the limit of the next visit. It is at least one minute, because the calendar cannot count less.
func (b Balance) Left() Limit {
	return Limit{Limit: calendar.Limit{N: max(b.Allowed-b.Used, 1), Unit: calendar.WorkingMinute}}
}

// Spent returns the minutes that add up to the allowance with the limit of the next visit. The minute that an
// overdrawn step still gets does not raise its allowance.
func (b Balance) Spent() int64 {
	if b.IsOverdrawn() {
		return b.Allowed - 1
	}
	return b.Used
}

// StateVisit is a run of the [Step] timer that has ended.
type StateVisit struct {
	Step             string           // the caller's name for the step
	Limit            calendar.Limit   // with its extensions
	Spent            int64            // of the Balance with which it began
	Started, Stopped time.Time        // when the step was entered and left
	Pauses           []calendar.Pause // all have ended; the list is never modified
	ExtendedTo       time.Time        // the date granted to another office that did the step, or zero
}

// AsVisit returns the run of t as a visit to a step that ends at an instant.
func (t *Timer) AsVisit(step string, end time.Time) StateVisit {
	ended := Timer{Pauses: append([]calendar.Pause(nil), t.Pauses...)}
	if t.Paused() {
		ended.resume(calendar.Later(end, t.Pauses[len(t.Pauses)-1].From))
	}
	return StateVisit{
		Step: step, Limit: t.Limit.Limit, Spent: t.Balance.Spent(),
		Started: t.Started, Stopped: end, Pauses: ended.Pauses,
	}
}

// Balance adds up the visits to the step of visits[0]. Its allowance is the most that any of them had, or what the
// limit whole would have given the first. The result is zero if whole has no due date.
func (c Counter) Balance(visits []StateVisit, whole Limit) Balance {
	first := &visits[0]
	balance := Balance{Since: first.Started, Whole: whole}
	balance.Allowed = c.minutesOf(whole.Limit, first.Started, first.Pauses)
	if balance.Allowed == 0 {
		return Balance{}
	}

	for _, visit := range visits {
		if visit.Step != first.Step {
			continue
		}
		given := max(c.minutesOf(visit.Limit, visit.Started, visit.Pauses), c.minutesUntil(&visit, visit.ExtendedTo))
		used := c.minutesUntil(&visit, visit.Stopped)

		// Rounding must not overdraw a visit that ended in time.
		due, _ := c.LimitDue(Limit{Limit: visit.Limit}, visit.Started, visit.Pauses) // zero after an error
		if !visit.Stopped.After(due) {
			given = max(given, used)
		}

		balance.Allowed = max(balance.Allowed, visit.Spent+given)
		balance.Used += used
	}
	return balance
}

// LeftOf returns what the earlier visits leave of another limit for their step, such as a corrected one or a target.
// It returns the limit itself if there are no such visits, or if it is no amount of time.
func (c Counter) LeftOf(limit Limit, b Balance) Limit {
	if b.IsZero() {
		return limit
	}
	minutes := c.minutesOf(limit.Limit, b.Since, nil)
	if minutes == 0 {
		return limit
	}

	b.Allowed += minutes - c.minutesOf(b.Whole.Limit, b.Since, nil)
	return b.Left()
}

// minutesOf returns the working minutes that a limit allows, or 0 if it cannot be counted.
func (c Counter) minutesOf(limit calendar.Limit, start time.Time, pauses []calendar.Pause) int64 {
	timer := Timer{Active: true, Limit: Limit{Limit: limit}, Started: start, Pauses: pauses}
	if err := c.ConvertToMinutes(&timer); err != nil {
		return 0
	}
	if timer.Limit.Unit != calendar.WorkingMinute {
		return 0
	}
	return timer.Limit.N
}

// minutesUntil returns the working minutes of a visit until an instant, rounded up. Fractions of a second are dropped
// first, so that the tick after a due date costs no minute.
func (c Counter) minutesUntil(visit *StateVisit, end time.Time) int64 {
	between := func(from, to time.Time) time.Duration {
		return c.Calendar.Between(from.Truncate(time.Second), to.Truncate(time.Second))
	}

	end = calendar.Later(visit.Started, end)
	used := between(visit.Started, end)
	for _, pause := range visit.Pauses {
		used -= between(pause.From, calendar.Earliest(pause.To, end))
	}
	return int64((used + time.Minute - 1) / time.Minute)
}
