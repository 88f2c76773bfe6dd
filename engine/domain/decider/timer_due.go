package decider

import (
	"cmp"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// counter returns a calculator of due dates that uses the decision's calendar and the case's field values.
func (d *decider) counter() sla.Counter {
	return sla.Counter{
		Calendar:            d.cal,
		Fields:              d,
		WarnsAtClose:        !d.c.Fold.Rules.WarnsInTheMorning(),
		PostponesPassedDate: !d.rules().KeepsPassedDates(),
	}
}

// terms returns the limit with which t started, which gives its original due date. The result is zero if t runs until
// a given date. The state's name is used only if t times a single step.
func (d *decider) terms(t *sla.Timer, state string) sla.Terms {
	if t.Limit.IgnoresStart() {
		return sla.Terms{}
	}
	return sla.Terms{First: declaredLimit(d.budgetIn(state, t.Name), t, t.FirstLimit, t.FirstLimitIndex)}
}

// recalculate computes the due dates of t from its start, limit and pauses. To see the effect of changing one of those,
// set it in t first. If t measures a single step of the procedure, state names that step.
func (d *decider) recalculate(t *sla.Timer, state string) (sla.Dates, error) {
	return d.counter().Dates(t, d.terms(t, state))
}

// valueDue converts a field's value to a deadline. An instant is returned as it is. A date gives the end of that day in
// the working calendar. ending says when a day ends, such as at closing time or at midnight. The result is zero for any
// other type of value, and for a date outside the calendar.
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

// budget returns the time limits that apply to the named timer in the case's current state. See budgetIn.
func (d *env) budget(timer string) *procedure.Budget {
	return d.budgetIn(d.c.State, timer)
}

// budgetIn returns the alternative time limits of the named timer, each with the condition under which it applies. For
// sla.StepTimer, it returns those of the named state. The limits come from the procedure, unless a parent case has
// given this case a limit.
func (d *env) budgetIn(state, timer string) *procedure.Budget {
	if timer == sla.StepTimer {
		return d.c.BudgetFor(&d.m.State(state).Within)
	}
	return d.c.BudgetFor(&d.m.Timer(timer).Within)
}

// baseLimit returns the current limit of t without its extensions, or the zero Limit if t has no limit.
func (d *env) baseLimit(t *sla.Timer) sla.Limit {
	base := declaredLimit(d.budget(t.Name), t, t.BaseLimit, t.LimitIndex)
	base.From = t.Limit.From
	return base
}

// firstLimit returns the limit with which t first started, before any correction or extension, or the zero Limit if t
// has no limit.
func (d *env) firstLimit(t *sla.Timer) sla.Limit {
	return declaredLimit(d.budget(t.Name), t, t.FirstLimit, t.FirstLimitIndex)
}

// declaredLimit returns a timer's limit without extensions. For the current limit, pass t.BaseLimit and t.LimitIndex as
// kept and index. For the original limit, pass t.FirstLimit and t.FirstLimitIndex.
//
// If kept is non-zero, as after an extension or a migration, it is the result. Otherwise the result is the procedure's
// limit at the given index. If that limit is a share of the case's total time, the result is t.Limit instead, which
// holds the share in minutes.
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

// chooseLimit returns the time limit that applies to the case, and its index in budget.Limits. That is the first limit
// whose condition is true, or else the last, which never has a condition. It returns a refusal if a condition cannot be
// evaluated.
//
// A wait may have no limits at all. The limit is then zero, and so is the index, as the journal records it.
func (d *decider) chooseLimit(budget *procedure.Budget) (index int, limit sla.Limit, err error) {
	if len(budget.Limits) == 0 {
		return 0, sla.Limit{}, nil
	}

	last := len(budget.Limits) - 1
	for i, guarded := range budget.Limits[:last] {
		applies, err := d.evalGuard(guarded.When)
		if err != nil {
			return 0, sla.Limit{}, d.refuseFailedGuard(err)
		}
		if applies {
			return i, d.withStartDate(guarded.Limit), nil
		}
	}
	return last, d.withStartDate(budget.Limits[last].Limit), nil
}

// LimitText formats l in the syntax of procedure files, such as "5 working days" or "until hearing_date". It returns ""
// if l is no limit. A "same day" limit that has been extended is followed by the days added, as in "same day + 2
// working days".
func LimitText(l sla.Limit) string {
	switch {
	case l.Unit == 0 && l.Until == "":
		return ""
	case l.Unit == calendar.SameDay && l.N > 1:
		return l.String() + " + " + strconv.FormatInt(l.N-1, 10) + " working days"
	}
	return l.String()
}
