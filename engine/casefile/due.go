package casefile

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
)

// dueDates are the dates that follow from a timer's facts. Each is zero if it does not apply.
type dueDates struct {
	first  time.Time // of the first limit, counted from the start of run 1 without pauses
	due    time.Time
	target time.Time
}

// recount computes the dates of a timer from its start, limit and pauses, under the decider's calendar. A caller that
// changes these facts edits them in t first. state is the state of a visit.
//
// An "until" limit is due on the date that its field holds, and keeps its first due date. How a pause
// affects such a limit depends on the change, and is left to the caller.
func (d *decider) recount(t *Timer, state string) (dates dueDates, err error) {
	dates.due, err = d.timerDue(t)
	if err != nil {
		return dueDates{}, err
	}

	dates.first = t.FirstDue
	if t.Limit.Until != "" { // it has no target either, because a district cannot tighten such a limit
		return dates, nil
	}
	firstLimit := declaredLimit(d.allowanceIn(state, t.Name), t, t.FirstLimit, t.FirstLimitIndex)
	// There is no first limit to count if the procedure states the allowance only in words.
	if firstLimit != (procedure.Limit{}) {
		dates.first, err = d.limitDue(firstLimit, t.FirstStarted, nil)
		if err != nil {
			return dueDates{}, err
		}
	}

	dates.target, err = d.limitDue(d.tightenedLimit(t, state), t.Started, t.countedPauses())
	if err != nil {
		return dueDates{}, err
	}
	return dates, nil
}

// timerDue is the part of recount that needs no procedure, and so also serves past limits.
func (d *decider) timerDue(t *Timer) (time.Time, error) {
	return d.limitDue(t.Limit, t.Started, t.countedPauses())
}

// countedPauses returns the pauses with which a timer is counted. One that stopped while it was paused
// and had time left never ran again, so its last pause counts as open.
func (t *Timer) countedPauses() []calendar.Pause {
	if t.Active || len(t.Pauses) == 0 {
		return t.Pauses
	}

	last := len(t.Pauses) - 1
	stoppedWhilePaused := t.Pauses[last].To.Equal(t.Stopped)
	hadTimeLeft := t.Due.IsZero() // a paused timer has a due date only if that passed before the pause
	if !stoppedWhilePaused || !hadTimeLeft {
		return t.Pauses
	}

	pauses := slices.Clone(t.Pauses)
	pauses[last].To = time.Time{}
	return pauses
}

// limitDue returns when a limit counted from start is due. It returns zero if there is no limit, or if the due
// time is not known because of an open pause, a date that is not set or the end of the calendar.
func (d *decider) limitDue(limit procedure.Limit, start time.Time, pauses []calendar.Pause) (time.Time, error) {
	if limit.Until != "" {
		due, err := d.valueDue(d.facts.Value(limit.Until))
		// A date that had passed by the start makes the limit due at the start.
		if !due.IsZero() && due.Before(start) {
			due = start
		}
		return due, err
	}
	// The zero limit means that there is none, as when an allowance is stated only in words. N alone would not show
	// that, because "same day" may have an N of 0.
	if limit.N == 0 && limit.Unit == 0 {
		return time.Time{}, nil
	}

	base, count := splitLimit(limit.Limit)
	// An extension raises the N of a "same day" limit above 1. splitLimit separates that count from the limit itself.
	if isExtendedSameDay := limit.Unit == calendar.SameDay && count != base.N; isExtendedSameDay {
		return ignoreRange(d.cal.AtCount(base, count, start, pauses))
	}

	due, _, err := d.cal.Due(limit.Limit, start, pauses)
	return ignoreRange(due, err)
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

// untilDue returns the due date of an "until" limit that is paused or resumed at the given instant. One
// that passed before a pause keeps its due date, and one that would pass during the pause is due when the pause ends.
func (d *decider) untilDue(t *Timer, at time.Time) (time.Time, error) {
	switch {
	case !t.Due.IsZero() && !t.Due.After(at):
		return t.Due, nil
	case t.Paused():
		return time.Time{}, nil
	}
	return d.limitDue(t.Limit, at, nil)
}

// tightenedLimit returns the district's tighter limit for a timer, or zero if it has none. It gives
// the target, which pauses with its timer and is never extended.
func (d *decider) tightenedLimit(t *Timer, state string) procedure.Limit {
	name := t.Name
	if name == procedure.VisitClock {
		name = state
	}

	// While an opening or a migration is drafted, the case does not have the limits that apply yet.
	tightened := d.c.Tightened
	if d.draftLimits != nil {
		tightened = *d.draftLimits
	}

	for i := range tightened {
		if tight := &tightened[i]; tight.Name == name && tight.LimitIndex == t.LimitIndex {
			return procedure.Limit{Limit: tight.Limit}
		}
	}
	return procedure.Limit{}
}

// allowance returns the declared allowance of the current visit or of a clock.
func (d *decider) allowance(timer string) *procedure.Allowance {
	return d.allowanceIn(d.c.State, timer)
}

// allowanceIn is allowance for a visit to the given state.
func (d *decider) allowanceIn(state, timer string) *procedure.Allowance {
	if timer == procedure.VisitClock {
		return d.c.allowanceFor(&d.m.State(state).Within)
	}
	return d.c.allowanceFor(&d.m.Clock(timer).Within)
}

// baseLimit returns the limit of a timer without its extensions, or zero if it has none.
func (d *decider) baseLimit(t *Timer) procedure.Limit {
	return declaredLimit(d.allowance(t.Name), t, t.BaseLimit, t.LimitIndex)
}

// firstLimit returns the limit that gave a timer its first due, or zero if it has none.
func (d *decider) firstLimit(t *Timer) procedure.Limit {
	return declaredLimit(d.allowance(t.Name), t, t.FirstLimit, t.FirstLimitIndex)
}

// declaredLimit returns the limit that the timer has kept, or else the one of the allowance with that index.
// A share of the total is kept once it is extended; until then the timer has what the share gave.
func declaredLimit(allowance *procedure.Allowance, t *Timer, kept procedure.Limit, index int) procedure.Limit {
	if index >= len(allowance.Limits) || t.Limit == (procedure.Limit{}) {
		return kept
	}

	declared := allowance.Limits[index].Limit
	if declared.IsShare() {
		return cmp.Or(kept, t.Limit)
	}
	return cmp.Or(kept, declared)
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
