package sla

import (
	"cmp"
	"errors"
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// Counter computes the due dates of timers, using an office's calendar.
//
// The methods Start, Pause, Resume and Extend modify a timer and return a [Change] for the caller to store.
// [Timer.Apply] can later replay that change without a calendar.
type Counter struct {
	Calendar *calendar.Calendar // the office hours and closures
	Fields   Fields             // needed only for limits that end on a date; see Limit.Until
	// WarnsAtClose makes a warning that is whole days before a due date come at closing time instead of in the morning,
	// as older editions of the rules did.
	WarnsAtClose bool
	// PostponesPassedDate makes a limit whose date has passed when it starts due at that start, as older editions of the
	// rules did.
	PostponesPassedDate bool
}

// Fields looks up the dates that are stored in a case's fields. A [Counter] needs them for a time limit that lasts
// until such a date, as in "until hearing_date".
type Fields interface {
	// FieldDue returns the last moment that is on time for a limit that ends on or before the date in a field, or before
	// another timer's due date. It returns the zero time if that date is not known.
	FieldDue(limit Limit) (time.Time, error)
}

// Terms holds what a [Counter] needs, in addition to a [Timer], to compute the timer's original due date.
type Terms struct {
	First Limit // the limit that the timer had when it first started; ignored if zero
}

// Dates holds the due dates that [Counter.Dates] computes for a timer. A date is zero if it does not apply or is not
// known yet.
type Dates struct {
	First time.Time // when Terms.First ends, counted from the timer's first start and ignoring pauses
	Due   time.Time // when the timer's current limit ends
}

// Start starts or restarts t at the given time, and computes its due dates. It returns the given Change with the
// timer's name, the kind and the due dates filled in, for the caller to store.
//
// The caller must set change.Limit to the time limit. Each start of a timer has a number; leave change.Run at 0 to get
// the next one. The [Terms] supply the limit for the original due date.
func (c Counter) Start(t *Timer, change Change, terms Terms, at time.Time) (Change, error) {
	change.Timer = t.Name
	change.Kind = Start
	change.Run = cmp.Or(change.Run, t.Run+1)
	t.start(&change, at)

	dates, err := c.Dates(t, terms)
	if err != nil {
		return Change{}, err
	}

	change.Due = dates.Due
	t.setDue(&change)
	if change.startsFirstRun() {
		change.FirstDue = cmp.Or(dates.First, dates.Due)
		t.FirstDue = change.FirstDue
	}
	return change, nil
}

// Pause pauses t at the given time, and returns the change to store. Time does not count against the limit until
// [Counter.Resume] is called. The timer must be active and not already paused.
//
// If the limit ends on a fixed date (Limit.Until), a pause normally does not move that date. If the date passes during
// the pause, however, t is due when the pause ends.
func (c Counter) Pause(t *Timer, at time.Time) (Change, error) {
	t.pause(at)
	return c.updateDates(t, Pause, at)
}

// Resume ends the current pause of t at the given time, recomputes the due dates of t, and returns the change to store.
func (c Counter) Resume(t *Timer, at time.Time) (Change, error) {
	t.resume(at)
	return c.updateDates(t, Resume, at)
}

// updateDates recomputes the due dates of t after t was paused or resumed. It stores the dates in t, and returns them
// in a change of the given kind.
func (c Counter) updateDates(t *Timer, kind Kind, at time.Time) (Change, error) {
	change, err := c.WithDates(t, Change{Kind: kind}, at)
	if err != nil {
		return Change{}, err
	}
	t.setDue(&change)
	return change, nil
}

// Extend grants t an extra amount of time, and returns the change to store. The due date is recomputed from the same
// start. For example, adding 3 days to a limit of 10 days makes t due 13 days after its start.
//
// The amount must have the same unit as the limit, except that any unit can be added to a limit in working minutes.
// grantedAt is when the extension is granted.
func (c Counter) Extend(t *Timer, added calendar.Limit, grantedAt time.Time) (Change, error) {
	if err := c.RaiseLimit(t, added); err != nil {
		return Change{}, err
	}
	change, err := c.WithDates(t, Change{Kind: Extend, Limit: t.Limit, Added: added, OldDue: t.Due}, grantedAt)
	if err != nil {
		return Change{}, err
	}

	change.DueAhead = change.Due.After(grantedAt)
	t.setDue(&change)
	return change, nil
}

// WithDates recomputes the due date of t, and returns a copy of change with that date and the timer's name filled in.
// Call it after updating the timer's limit or pauses, and pass the time of that update. WithDates does not modify t.
func (c Counter) WithDates(t *Timer, change Change, at time.Time) (Change, error) {
	due, err := c.Due(t)
	if err != nil {
		return Change{}, err
	}
	if t.Limit.Until != "" {
		due, err = c.untilDue(t, at)
		if err != nil {
			return Change{}, err
		}
	}

	change.Timer = t.Name
	change.Due = due
	return change, nil
}

// Dates computes the current and the first due date of t. The given [Terms] supply the limit for the first due date.
// Dates does not modify t.
//
// If t's limit is a fixed date ([Limit.Until]), there is nothing to count. The timer's pauses and the Terms are then
// ignored: the result's First is t.FirstDue. That does not apply to a day of the year, which depends on the start.
func (c Counter) Dates(t *Timer, terms Terms) (Dates, error) {
	due, err := c.Due(t)
	if err != nil {
		return Dates{}, err
	}
	dates := Dates{First: t.FirstDue, Due: due}
	if t.Limit.IgnoresStart() {
		return dates, nil
	}

	if terms.First != (Limit{}) {
		dates.First, err = c.LimitDue(terms.First, t.FirstStarted, nil)
		if err != nil {
			return Dates{}, err
		}
	}
	return dates, nil
}

// Due computes the due date of t from its start, limit and pauses. It returns the zero time in the same situations as
// [Counter.LimitDue].
func (c Counter) Due(t *Timer) (time.Time, error) {
	return c.LimitDue(t.Limit, t.Started, t.CountedPauses())
}

// LimitDue returns the last moment at which the given time limit is still met. It counts from the start time and skips
// the pauses. If limit.Until is set, it says where to find the due date instead.
//
// The result is the zero time if the limit is zero or if the due date is not known yet. The date is unknown if a pause
// has not ended, if the named field has no value, or if the date is beyond the end of the calendar.
func (c Counter) LimitDue(limit Limit, start time.Time, pauses []calendar.Pause) (time.Time, error) {
	if day := limit.NextDay(); day != 0 { // as in other limits, the start day does not count
		return c.DateDue(day.OnOrAfter(c.Calendar.DateOf(start)+1), limit.Ending)
	}
	if limit.Until != "" {
		due, err := c.Fields.FieldDue(limit)
		if c.PostponesPassedDate && !due.IsZero() && due.Before(start) {
			due = start
		}
		return due, err
	}
	if hasNoLimit := limit.N == 0 && limit.Unit == 0; hasNoLimit {
		return time.Time{}, nil
	}

	if limit.Unit == calendar.SameDay { // Due would reject the N that an extension has raised
		base, count := splitLimit(limit.Limit)
		return ignoreRange(c.Calendar.AtCount(base, count, start, pauses))
	}

	due, _, err := c.Calendar.Due(limit.Limit, start, pauses)
	return ignoreRange(due, err)
}

// DateDue returns the last moment that is on time for a deadline on the given date. It is like
// [calendar.Calendar.EndOf], but returns the zero time instead of an error if the calendar does not cover the date.
func (c Counter) DateDue(date calendar.Date, ending calendar.Ending) (time.Time, error) {
	return ignoreRange(c.Calendar.EndOf(date, ending))
}

// DueBefore returns the due date of a limit that has a Lead, counted back from anchor. The result is zero if anchor is,
// or if the calendar does not cover the working time to be counted.
func (c Counter) DueBefore(limit Limit, anchor time.Time) (time.Time, error) {
	if anchor.IsZero() {
		return time.Time{}, nil
	}
	return ignoreRange(c.Calendar.DueBefore(limit.LeadLimit(), anchor))
}

// untilDue returns the due date of a timer whose limit ends on a fixed date (Limit.Until), after a change such as
// pausing or resuming at the given time.
//
//   - A due date that has already passed is kept.
//   - Otherwise, a paused timer has no due date, and the result is zero.
//   - A running timer is due on the fixed date. If that date passed during a pause, the timer is due as soon as it
//     resumes.
func (c Counter) untilDue(t *Timer, at time.Time) (time.Time, error) {
	switch {
	case !t.Due.IsZero() && !t.Due.After(at):
		return t.Due, nil
	case t.Paused():
		return time.Time{}, nil
	}

	due, err := c.LimitDue(t.Limit, t.Started, nil)
	if !due.IsZero() && due.Before(at) {
		due = at
	}
	return due, err
}

// splitLimit converts l to the two arguments of [calendar.Calendar.AtCount]: a valid limit, and a count of its units,
// which is at least 1. For example, "5 days" gives "5 days" and 5.
//
// Only a "same day" limit is altered. Extensions can raise its N, say to 3, which is not valid for that unit. The
// result is then a plain "same day" and 3.
func splitLimit(l calendar.Limit) (calendar.Limit, int64) {
	n := max(l.N, 1)
	if l.Unit == calendar.SameDay {
		l.N = 1
	}
	return l, n
}

// RaiseLimit lengthens t.Limit by the given amount, without recomputing the due dates.
//
// The amount must have the same unit as the limit. The exception is a limit in working minutes (see
// [Counter.ConvertToMinutes]), to which any unit can be added. For example, adding 3 calendar days raises such a limit
// by the working minutes in the 3 days after the current due date.
func (c Counter) RaiseLimit(t *Timer, added calendar.Limit) error {
	units := max(added.N, 1)
	if t.Limit.Unit == calendar.WorkingMinute && added.Unit != calendar.WorkingMinute {
		oldDue, err := c.UnpausedDue(t)
		if err != nil {
			return err
		}
		newDue, err := c.LimitDue(Limit{Limit: added}, oldDue, nil)
		if err != nil {
			return err
		}
		units = c.WorkingMinutes(oldDue, newDue)
	}

	t.Limit.N = max(t.Limit.N, 1) + units
	return nil
}

// ConvertToMinutes replaces t.Limit with the equivalent number of working minutes, rounded up, and sets t.BaseLimit to
// the same value. Use it before adding amounts of different units, such as calendar days and working days.
//
// It leaves t unchanged if the limit is already in working minutes or has no due date.
func (c Counter) ConvertToMinutes(t *Timer) error {
	due, err := c.UnpausedDue(t)
	if err != nil {
		return err
	}
	if due.IsZero() || t.Limit.Unit == calendar.WorkingMinute {
		return nil
	}

	// Subtract the pauses, because t keeps them and they would otherwise postpone the due date twice. UnpausedDue has
	// already left out a pause that is still open.
	allowed := c.Calendar.Between(t.Started, due)
	for _, pause := range t.Pauses {
		if !pause.Open() {
			allowed -= c.Calendar.Between(pause.From, calendar.Earliest(pause.To, due))
		}
	}

	// A limit in elapsed hours may cover no working time, but the calendar accepts no limit of 0 minutes.
	minutes := int64((allowed + time.Minute - 1) / time.Minute)
	t.Limit = Limit{Limit: calendar.Limit{N: max(minutes, 1), Unit: calendar.WorkingMinute}}
	t.BaseLimit = t.Limit
	return nil
}

// UnpausedDue is like [Counter.Due], but ignores the current pause if t is paused. It gives callers a date to work with
// while a paused timer has no due date. Earlier pauses still count.
func (c Counter) UnpausedDue(t *Timer) (time.Time, error) {
	running := *t
	if t.Paused() {
		running.Pauses = t.Pauses[:len(t.Pauses)-1]
	}
	return c.Due(&running)
}

// WorkingMinutes returns the working time between two instants, in minutes, rounded down. It returns 0 if either is
// zero, or if the second is before the first.
func (c Counter) WorkingMinutes(from, to time.Time) int64 {
	if from.IsZero() {
		return 0
	}
	return int64(c.Calendar.Between(from, calendar.Later(from, to)) / time.Minute)
}

// ignoreRange wraps a call that computes a date in the calendar. It turns a *calendar.RangeError into the zero time and
// no error, because a limit that ends beyond the calendar's last year simply has no due date yet. Other errors are
// returned.
func ignoreRange(at time.Time, err error) (time.Time, error) {
	if err == nil {
		return at, nil
	}
	if _, ok := errors.AsType[*calendar.RangeError](err); ok {
		return time.Time{}, nil
	}
	return time.Time{}, err
}
