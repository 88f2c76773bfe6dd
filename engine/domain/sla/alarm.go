package sla

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// Warning specifies when to warn about a timer's deadline. That is either when a percentage of the time limit has been
// used, or a fixed time before or after the due date.
type Warning struct {
	Percent int            // 1 to 100, or 0 to use Limit instead
	Limit   calendar.Limit // how long before or after the due date
	After   bool           // true for a reminder after the due date
	Repeats bool           // the reminder comes after each multiple of Limit, up to MaxRepeats times; needs After
}

// AlarmKind is the type of an [Alarm]. Alarms that fall at the same instant fire in the order of their kinds.
type AlarmKind uint8

// The kinds of alarm.
const (
	NoAlarm AlarmKind = iota // no alarm is pending
	Expiry                   // the due date has passed
	Warn                     // it is time for one of the timer's warnings
)

// Alarm is the next thing that will happen to a timer if nobody acts on the case: a deadline passes, or a warning falls
// due. See [Counter.NextAlarm].
type Alarm struct {
	Kind    AlarmKind
	At      time.Time
	Warning int // if Kind is Warn, the warning's index in the list given to NextAlarm
}

// Given is a callback that tells [Counter.NextAlarm] whether the warning with the given index has already been issued.
// forDue is true if it was issued for the timer's current due date. last is when it was last issued since the timer
// last started, even for a due date that has since changed, or zero if it was not.
type Given func(warning int) (forDue bool, last time.Time)

// NextAlarm returns the next thing that will happen to an active timer if nobody acts. That may be the passing of its
// due date, or one of the warnings. The result has the kind NoAlarm if nothing is pending.
//
// A warning that is whole days before the due date comes when the office opens. For example, if t is due on Friday, "1
// working day before" is Thursday morning. One that would fall on a day off comes on the working morning before.
//
// The callback says which warnings have already been issued. An alarm that would fall before notBefore is postponed to
// that time.
//
// NextAlarm does not modify t, so it returns the same alarm until the caller marks it as handled. To do that, set
// t.Expired, or make the callback report the warning as issued.
func (c Counter) NextAlarm(t *Timer, warnings []Warning, given Given, notBefore time.Time) (Alarm, error) {
	var first Alarm
	offer := func(a Alarm) {
		a.At = calendar.Later(a.At, notBefore)
		if first.Kind == NoAlarm || a.At.Before(first.At) {
			first = a
		}
	}

	// Work that is finished exactly at the deadline is on time, so these alarms fire one tick later.
	if !t.Due.IsZero() && !t.Expired {
		offer(Alarm{Kind: Expiry, At: t.Due.Add(calendar.Tick)})
	}

	for i := range warnings {
		givenForDue, last := given(i)
		if givenForDue && !warnings[i].Repeats {
			continue
		}
		at, err := c.warningAt(t, &warnings[i], last)
		if err != nil {
			return Alarm{}, err
		}

		// A change of the due date can put a warning's time in the past. Issue such a warning immediately, unless it
		// has already been issued since the timer started.
		isStale := !last.IsZero() && at.Before(notBefore) && !warnings[i].Repeats
		if at.IsZero() || isStale {
			continue
		}
		if warnings[i].isDaysBefore(t) && !c.WarnsAtClose {
			at = c.openingBefore(at)
		}
		offer(Alarm{Kind: Warn, At: at, Warning: i})
	}
	return first, nil
}

// isDaysBefore reports whether w is a whole number of days before the due date of t. A percentage is if the limit is in
// days, because it is then rounded down to whole days.
func (w *Warning) isDaysBefore(t *Timer) bool {
	unit := w.Limit.Unit
	if w.Percent > 0 {
		unit = t.Limit.Unit
	}
	return !w.After && w.Percent < 100 && unit != calendar.Minute && unit != calendar.WorkingMinute
}

// openingBefore returns the opening time of the working day that ends at closing. A warning at closing time could not
// be obeyed that day, although it may be the last on which to apologise for a delay.
func (c Counter) openingBefore(closing time.Time) time.Time {
	day := c.Calendar.DueDate(c.Calendar.LastOpen(closing.Add(-calendar.Tick)))
	return calendar.Earliest(closing, c.Calendar.NextOpen(c.Calendar.Midnight(day)))
}

// warningAt returns the time at which to issue warning w for timer t, or zero if w does not apply. A warning before the
// due date applies only until t has expired, and a reminder after the due date applies only from then on. last is as
// in [Given].
//
// The result is moved into office hours: a warning moves back to the previous closing time, and a reminder moves
// forward to the next opening time.
func (c Counter) warningAt(t *Timer, w *Warning, last time.Time) (time.Time, error) {
	switch {
	case w.After != t.Expired:
		return time.Time{}, nil
	case w.Repeats:
		return nextRepeat(w.Limit, last, func(delay calendar.Limit) (time.Time, error) { return c.reminderAt(t, delay) })
	case w.After:
		return c.reminderAt(t, w.Limit)
	}

	at, err := c.advanceWarningAt(t, w)
	if err != nil {
		return time.Time{}, err
	}
	if at.IsZero() {
		return time.Time{}, nil
	}
	return c.Calendar.LastOpen(at), nil
}

// reminderAt returns the time at which to send a reminder that a timer is overdue. The reminder falls delay after the
// due date, not counting pauses. If the office is closed then, it moves to the next opening time. The result is zero if
// the timer has no due date or the time cannot be calculated yet.
func (c Counter) reminderAt(t *Timer, delay calendar.Limit) (time.Time, error) {
	if t.Due.IsZero() {
		return time.Time{}, nil
	}

	at, err := ignoreRange(c.Calendar.AfterDue(delay, t.Due, PausesAfter(t.Pauses, t.Due)))
	if err != nil {
		return time.Time{}, err
	}
	if at.IsZero() {
		return time.Time{}, nil
	}
	return c.Calendar.NextOpen(at), nil
}

// advanceWarningAt returns the time at which to warn that a timer will soon be due. For example, suppose that the limit
// is 5 working days, and the warning is set for 1 working day before the end. The result is then the time at which 4
// working days have been used. It may be outside office hours, and is zero if it cannot be calculated.
func (c Counter) advanceWarningAt(t *Timer, w *Warning) (time.Time, error) {
	canSubtract := t.Limit.Until == "" && w.Limit.Unit.Kind() == t.Limit.Unit.Kind()
	switch {
	case w.Percent > 0:
		return c.atPercent(t, w.Percent)
	case !canSubtract: // t ends on a fixed date, or the units differ, as with "3 days" before the end of "1 month"
		return c.beforeDue(w.Limit, t.Due)
	case t.Limit.N == 0: // t has no limit, or the limit "same day"
		return time.Time{}, nil
	}

	// Count forwards from the start rather than back from the due date, so that the timer's pauses are taken into
	// account.
	base, units := splitLimit(t.Limit.Limit)
	return ignoreRange(c.Calendar.AtCount(base, units-w.Limit.N, t.Started, t.Pauses))
}

// atPercent returns the time at which t will have used the given percentage of its time limit, not counting pauses. It
// returns zero if the limit has no fixed length (a date, a number of months, or "same day"), or if the time cannot be
// calculated yet.
func (c Counter) atPercent(t *Timer, percent int) (time.Time, error) {
	isAmount := t.Limit.Until == "" && t.Limit.N != 0
	lengthVaries := t.Limit.Unit == calendar.Month || t.Limit.Unit == calendar.SameDay
	if !isAmount || lengthVaries {
		return time.Time{}, nil
	}
	return ignoreRange(c.Calendar.AtPercent(t.Limit.Limit, percent, t.Started, t.Pauses))
}

// beforeDue counts back from a deadline by the given amount, such as 2 working days. It returns zero if the deadline is
// zero, or if the result is outside the calendar's range.
func (c Counter) beforeDue(amount calendar.Limit, due time.Time) (time.Time, error) {
	if due.IsZero() {
		return time.Time{}, nil
	}

	// A deadline at 24:00 belongs to the day that is ending. Step back one tick, because otherwise a count of days
	// would start from the next date.
	countsMinutes := amount.Unit == calendar.Minute || amount.Unit == calendar.WorkingMinute
	if !countsMinutes {
		due = due.Add(-calendar.Tick)
	}
	return ignoreRange(c.Calendar.BeforeDue(amount, due))
}

// PausesAfter drops the pauses that are over by the given time, and returns the rest as a subslice. The pauses must be
// in chronological order.
func PausesAfter(pauses []calendar.Pause, at time.Time) []calendar.Pause {
	for len(pauses) > 0 && !pauses[0].Open() && !pauses[0].To.After(at) {
		pauses = pauses[1:]
	}
	return pauses
}
