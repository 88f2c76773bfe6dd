package decider

import (
	"cmp"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// counter counts timers in the calendar of the decision.
func (d *decider) counter() sla.Counter { return sla.Counter{Calendar: d.cal, Fields: d} }

// FieldDue implements [sla.Fields].
func (d *decider) FieldDue(field string, ending calendar.Ending) (time.Time, error) {
	return d.valueDue(d.facts.Value(field), ending)
}

// terms returns what the procedure and the district say about a timer. state is the state of a visit.
func (d *decider) terms(t *sla.Timer, state string) sla.Terms {
	if t.Limit.Until != "" { // a district cannot tighten a date
		return sla.Terms{}
	}
	return sla.Terms{
		First:  declaredLimit(d.budgetIn(state, t.Name), t, t.FirstLimit, t.FirstLimitIndex),
		Target: d.tightenedLimit(t, state),
	}
}

// recalculate computes the dates of a timer from its start, limit and pauses. A caller that changes these facts edits them
// in t first.
func (d *decider) recalculate(t *sla.Timer, state string) (sla.Dates, error) {
	return d.counter().Dates(t, d.terms(t, state))
}

// valueDue returns when a date or instant value is due, or zero for any other value.
func (d *env) valueDue(v procedure.Value, ending calendar.Ending) (time.Time, error) {
	switch v.Type {
	case procedure.Instant:
		return v.Time, nil
	case procedure.Date:
		date, _ := calendar.ParseDate(v.Text)
		return sla.Counter{Calendar: d.cal}.DateDue(date, ending)
	}
	return time.Time{}, nil
}

// tightenedLimit returns the district's tighter limit for a timer, or zero if it has none. It gives
// the target, which pauses with its timer and is never extended.
func (d *decider) tightenedLimit(t *sla.Timer, state string) sla.Limit {
	name := t.Name
	if name == sla.StepTimer {
		name = state
	}

	// While an opening or a migration is drafted, the case does not have the limits that apply yet.
	tightened := d.c.Tightened
	if d.draftLimits != nil {
		tightened = *d.draftLimits
	}

	for i := range tightened {
		if tight := &tightened[i]; tight.Name == name && tight.LimitIndex == t.LimitIndex {
			return sla.Limit{Limit: tight.Limit}
		}
	}
	return sla.Limit{}
}

// budget returns the declared allowance of the current visit or of a timer.
func (d *env) budget(timer string) *procedure.Budget {
	return d.budgetIn(d.c.State, timer)
}

// budgetIn is allowance for a visit to the given state.
func (d *env) budgetIn(state, timer string) *procedure.Budget {
	if timer == sla.StepTimer {
		return d.c.BudgetFor(&d.m.State(state).Within)
	}
	return d.c.BudgetFor(&d.m.Timer(timer).Within)
}

// baseLimit returns the limit of a timer without its extensions, or zero if it has none.
func (d *env) baseLimit(t *sla.Timer) sla.Limit {
	return declaredLimit(d.budget(t.Name), t, t.BaseLimit, t.LimitIndex)
}

// firstLimit returns the limit that gave a timer its first due, or zero if it has none.
func (d *env) firstLimit(t *sla.Timer) sla.Limit {
	return declaredLimit(d.budget(t.Name), t, t.FirstLimit, t.FirstLimitIndex)
}

// declaredLimit returns the limit that the timer has kept, or else the one of the allowance with that index.
// A share of the total is kept once it is extended; until then the timer has what the share gave.
func declaredLimit(budget *procedure.Budget, t *sla.Timer, kept sla.Limit, index int) sla.Limit {
	if index >= len(budget.Limits) || t.Limit == (sla.Limit{}) {
		return kept
	}

	declared := budget.Limits[index].Limit
	if declared.IsShare() {
		return cmp.Or(kept, t.Limit)
	}
	return cmp.Or(kept, declared)
}

// tightenedLimits returns the limits that the district has shortened: timers first, then
// states, each sorted by name.
func (d *env) tightenedLimits() []journal.TightenedLimit {
	var list []journal.TightenedLimit
	add := func(name string, ending calendar.Ending) {
		for i, item := range d.view.Tightened(d.m.Name, name) {
			item.Limit.Ending = ending
			list = append(list, journal.TightenedLimit{Name: name, LimitIndex: i, Limit: item.Limit})
		}
	}

	for _, timer := range d.m.Timers {
		add(timer.Name, timer.Ending)
	}
	for _, state := range d.m.States {
		add(state.Name, calendar.Ending{})
	}
	return list
}

// chooseLimit returns the first limit of an allowance whose guard is true, and its
// index.
func (d *decider) chooseLimit(a *procedure.Budget) (int, sla.Limit, error) {
	for i := range a.Limits {
		ok, err := d.evalGuard(a.Limits[i].When)
		if err != nil {
			return 0, sla.Limit{}, d.refuseFailedGuard(err)
		}
		if ok {
			return i, a.Limits[i].Limit, nil
		}
	}
	return 0, sla.Limit{}, nil
}

// LimitText formats a limit as procedure files do, or returns "" for none. An extended
// "same day" is followed by the days added.
func LimitText(l sla.Limit) string {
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
