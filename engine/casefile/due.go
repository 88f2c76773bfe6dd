package casefile

import (
	"errors"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
)

// limitDue returns when a limit counted from start is due. It returns zero if there is
// no limit, or if an open pause, a date not yet known or the end of the calendar holds
// it off.
func (d *decider) limitDue(l procedure.Limit, start time.Time, pauses []calendar.Pause) (time.Time, error) {
	switch {
	case l.Until != "":
		at, err := d.valueDue(d.facts.Value(l.Until))
		if !at.IsZero() && at.Before(start) {
			at = start
		}
		return at, err
	case l.N == 0 && l.Unit == 0:
		return time.Time{}, nil
	}
	base, n := splitLimit(l.Limit)
	if n != base.N && l.Unit == calendar.SameDay {
		return ignoreRange(d.cal.AtCount(base, n, start, pauses))
	}
	at, _, err := d.cal.Due(l.Limit, start, pauses)
	return ignoreRange(at, err)
}

// splitLimit returns a limit that the calendar accepts and how many of its units to
// count. They differ for an extended "same day", which counts several open days from the
// same base.
func splitLimit(l calendar.Limit) (calendar.Limit, int64) {
	n := max(l.N, 1)
	if l.Unit == calendar.SameDay {
		l.N = 1
	}
	return l, n
}

// ignoreRange turns a *calendar.RangeError into the zero instant: a limit that ends
// beyond the calendar has no due yet.
func ignoreRange(at time.Time, err error) (time.Time, error) {
	if err == nil {
		return at, nil
	}
	if _, ok := errors.AsType[*calendar.RangeError](err); ok {
		return time.Time{}, nil
	}
	return time.Time{}, err
}

// valueDue returns when a date or instant value is due. A date is due at its close or,
// if it is a closed day, at the close of the next open day.
func (d *decider) valueDue(v procedure.Value) (time.Time, error) {
	switch v.Type {
	case procedure.Instant:
		return v.Time, nil
	case procedure.Date:
		date, _ := calendar.ParseDate(v.Text)
		return ignoreRange(d.cal.CloseOf(date.Civil()))
	}
	return time.Time{}, nil
}

// timerDue computes a timer's due after a change at the given instant. An "until" limit
// that passed before a pause keeps its due, and one that would pass during the pause is
// due when the pause ends.
func (d *decider) timerDue(t *Timer, at time.Time) (time.Time, error) {
	if t.Limit.Until == "" {
		return d.limitDue(t.Limit, t.Started, t.Pauses)
	}
	if t.Paused() {
		if t.Due.After(at) {
			return time.Time{}, nil
		}
		return t.Due, nil
	}
	if !t.Due.IsZero() && !t.Due.After(at) {
		return t.Due, nil
	}
	return d.limitDue(t.Limit, at, nil)
}

// timerTarget computes the due of the district's tighter limit, or zero if it has none.
// A target pauses with its timer and is never extended.
func (d *decider) timerTarget(t *Timer, state string) (time.Time, error) {
	name := t.Name
	if name == procedure.VisitClock {
		name = state
	}
	tightened := d.c.Tightened
	if !d.c.Started() {
		tightened = d.openingLimits
	}
	for i := range tightened {
		tight := &tightened[i]
		if tight.Name == name && tight.LimitIndex == t.LimitIndex && t.Limit.Until == "" {
			return d.limitDue(procedure.Limit{Limit: tight.Limit}, t.Started, t.Pauses)
		}
	}
	return time.Time{}, nil
}

// tightenedLimits returns the limits that the district has shortened: clocks first, then
// states, each sorted by name.
func (d *decider) tightenedLimits() []TightenedLimit {
	var list []TightenedLimit
	add := func(name string) {
		for i, item := range d.view.Tightened(d.m.Name, name) {
			list = append(list, TightenedLimit{Name: name, LimitIndex: i, Limit: item.Limit})
		}
	}
	for _, clock := range d.m.Clocks {
		add(clock.Name)
	}
	for _, state := range d.m.States {
		add(state.Name)
	}
	return list
}

// chooseLimit returns the first limit of an allowance whose guard is true, and its
// index.
func (d *decider) chooseLimit(a *procedure.Allowance) (int, procedure.Limit, error) {
	for i := range a.Limits {
		ok, err := d.evalGuard(a.Limits[i].When)
		if err != nil {
			return 0, procedure.Limit{}, d.refuseGuard(d.plan.move, err)
		}
		if ok {
			return i, a.Limits[i].Limit, nil
		}
	}
	return 0, procedure.Limit{}, nil
}

// LimitText formats a limit as procedure files do, or returns "" for none. An extended
// "same day" is followed by the days added.
func LimitText(l procedure.Limit) string {
	switch {
	case l.Until != "":
		return "until " + l.Until
	case l.Unit == 0:
		return ""
	case l.Unit == calendar.SameDay && l.N > 1:
		return l.String() + " + " + strconv.FormatInt(l.N-1, 10) + " working days"
	}
	return l.String()
}
