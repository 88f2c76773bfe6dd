package sla

import (
	"cmp"
	"sort"
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// MaxRepeats is the number of periods after which a repeating reminder ends, so that a forgotten case stops growing.
const MaxRepeats = 100

// NextRepeat returns when a reminder that comes after every period is next due, given when it last came. The periods
// are counted from start, without the pauses. last is zero if the reminder has not come yet.
//
// The nth reminder comes one tick after a limit of n periods would end, so a late reminder does not delay the others.
// For example, a period of 7 days from Monday 2 March gives the ends of 9, 16 and 23 March. Reminders that would fall
// together, as after a weekend, are one.
//
// The result is zero after [MaxRepeats] periods, and whenever [Counter.LimitDue] gives no date.
func (c Counter) NextRepeat(period Limit, start time.Time, pauses []calendar.Pause, last time.Time) (time.Time, error) {
	return nextRepeat(period.Limit, last, func(multiple calendar.Limit) (time.Time, error) {
		period.Limit = multiple
		due, err := c.LimitDue(period, start, pauses)
		if due.IsZero() {
			return time.Time{}, err
		}
		return due.Add(calendar.Tick), err
	})
}

// nextRepeat returns the first time after last that timeOf gives for a multiple of period, or zero if there is none.
// The times must not decrease as the multiple grows, and zero counts as later than any other time.
func nextRepeat(
	period calendar.Limit, last time.Time, timeOf func(multiple calendar.Limit) (time.Time, error),
) (next time.Time, err error) {
	sort.Search(MaxRepeats, func(i int) bool {
		multiple := period
		multiple.N = min(period.N, 1<<40) * int64(i+1) // capped, so that the product fits in 64 bits
		at, failure := timeOf(multiple)
		err = cmp.Or(err, failure)

		isAhead := at.IsZero() || at.After(last)
		if isAhead {
			next = at
		}
		return isAhead
	})
	return next, err
}

// LastCall returns when to remind somebody who must act by the due date of t, if no [Warning] says when. That is on the
// morning of the third working day before the due date, but not before half of the time has passed. For example, 30
// days from Monday 2 March end on Wednesday 1 April, and give the morning of Friday 27 March.
//
// The result is zero if t has no due date, has expired, or lasts no more than 24 hours.
func (c Counter) LastCall(t *Timer) (time.Time, error) {
	length := t.Due.Sub(t.Started)
	if t.Due.IsZero() || t.Expired || length <= 24*time.Hour {
		return time.Time{}, nil
	}

	halfway := calendar.Truncate(t.Started.Add(length / 2))
	if open := c.Calendar.NextOpen(halfway); open.Before(t.Due) {
		halfway = open
	}

	closing, err := c.beforeDue(calendar.Limit{N: 3, Unit: calendar.WorkingDay}, t.Due)
	if closing.IsZero() {
		return halfway, err
	}
	return calendar.Later(c.openingBefore(closing), halfway), nil
}
