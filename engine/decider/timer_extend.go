package decider

import (
	"cmp"
	"sort"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// extendTimers raises the limits that the move extends, and lets extendStep pass the time on to the current step. A
// raised limit is counted from the same start with the same pauses, no matter when the extension is granted.
func (d *decider) extendTimers(draft *journal.Entry, way route) error {
	// The replacement of a voided case may have to repeat a move on the way to its step. Its inherited timers already
	// have the time that this move gave the voided case. A move that stays in its state is on the way to no step, so it
	// is a new extension.
	transition := way.transition
	isRepeated := !staysInState(transition) && casefile.CountOf(d.c.EventCounts, transition.Event) < d.c.InheritedExtensions(transition.Event)
	if isRepeated {
		return nil
	}

	for i := range transition.Extends {
		extension := &transition.Extends[i]
		timer := d.draftTimer(draft, extension.Timer)
		added, err := d.grantedAmount(timer, extension)
		if err != nil {
			return err
		}

		change, err := d.counter().Extend(timer, added, d.terms(timer, d.c.State), draft.At)
		if err != nil {
			return err
		}
		draft.TimerChanges = append(draft.TimerChanges, change)
	}

	return d.extendStep(draft, way)
}

// grantedAmount returns what the command adds to a timer. That is the declared amount, unless the command names
// another amount or a date.
func (d *decider) grantedAmount(t *sla.Timer, extension *procedure.Extension) (added calendar.Limit, err error) {
	added = extension.Limit.Limit
	for _, amount := range d.cmd.Amounts {
		if amount.Timer != extension.Timer {
			continue
		}
		if amount.Until == 0 {
			added = amount.Limit
			continue
		}

		added, err = d.amountUntil(t, extension, amount.Until)
		if err != nil {
			return calendar.Limit{}, err
		}
	}
	return added, nil
}

// amountUntil returns the largest amount, within what an extension allows, with which a timer is due on a date. If
// there is none it refuses, and names a possible date instead if it has found one.
func (d *decider) amountUntil(
	t *sla.Timer, extension *procedure.Extension, until calendar.Date,
) (calendar.Limit, error) {
	allowed := extension.Limit

	// dueDateWith returns the date on which the timer is due with n more units. It is 0 if an open pause or the end of
	// the calendar leaves no due date. A search cannot return an error, so the first one is kept for later.
	var firstErr error
	dueDateWith := func(n int) calendar.Date {
		extended := *t
		extendErr := d.counter().RaiseLimit(&extended, calendar.Limit{N: int64(n), Unit: allowed.Unit})
		due, dueErr := d.counter().Due(&extended)
		firstErr = cmp.Or(firstErr, extendErr, dueErr)
		if due.IsZero() {
			return 0
		}
		return d.cal.DateOf(due.Add(-calendar.Tick)) // midnight belongs to the day it ends
	}

	// Find the first amount after which one more unit would pass the date. Several amounts can end on one date, and the
	// largest gives the office the most time. An extension adds at least one unit, so 0 is not tried for nearest. If
	// units is 0, even one unit passes the date or leaves no due date, and the command is refused below.
	units := sort.Search(int(max(allowed.N, 1)), func(n int) bool {
		next := dueDateWith(n + 1)
		return next == 0 || next > until
	})
	nearest := dueDateWith(max(units, 1))
	if firstErr != nil {
		return calendar.Limit{}, firstErr
	}

	timer := extension.Timer
	if nearest == 0 {
		return calendar.Limit{}, d.refuse(casefile.CodeTimer, textNoDueToExtend(d.titleOf(timer)), timer)
	}
	if nearest != until {
		refusal := d.refuse(casefile.CodeTimer, textBadDate(d.titleOf(timer), extension, until, nearest), timer)
		refusal = withArg(refusal, "limit", allowed.String())
		refusal = withArg(refusal, "nearest", nearest.String())
		return calendar.Limit{}, blame(refusal, casefile.ExtendPrefix+timer, casefile.Invalid)
	}
	return calendar.Limit{N: int64(units), Unit: allowed.Unit}, nil
}

// addExtension adds to the draft a change that has raised the limit of t.
func (d *decider) addExtension(e *journal.Entry, t *sla.Timer, change sla.Change) error {
	change, err := d.counter().WithDates(t, change, d.terms(t, d.c.State), e.At)
	if err != nil {
		return err
	}

	change.Limit = t.Limit
	change.OldDue = t.Due
	change.DueAhead = change.Due.After(e.At)
	e.TimerChanges = append(e.TimerChanges, change)
	return nil
}

// withExtensions returns another limit for a timer, raised by the extensions that the timer has had. The limit is
// returned as it is if they cannot be added to it.
func (d *decider) withExtensions(limit sla.Limit, t *sla.Timer) (sla.Limit, error) {
	base := d.baseLimit(t)
	if base.Until != "" || limit.Until != "" { // a date has no amount to add to
		return limit, nil
	}

	added := calendar.Limit{N: t.Limit.N - base.N, Unit: base.Unit}
	if added.N == 0 || base.Unit.Kind() == limit.Unit.Kind() {
		limit.N += added.N
		return limit, nil
	}

	// Amounts of different kinds, such as days and working days, are added up in working minutes.
	converted := *t
	converted.Limit = limit
	if err := d.counter().ConvertToMinutes(&converted); err != nil {
		return sla.Limit{}, err
	}
	if converted.Limit.Unit != calendar.WorkingMinute { // it has no due date to convert
		return limit, nil
	}

	if err := d.counter().RaiseLimit(&converted, added); err != nil {
		return sla.Limit{}, err
	}
	return converted.Limit, nil
}

// extendStep gives the current step the time that the draft adds to a declared timer, if the case stays in a working
// state whose limit is an amount, and the move does not extend the step itself. Of several declared timers, the one
// that gives most counts.
func (d *decider) extendStep(draft *journal.Entry, way route) error {
	// Without this, the holder would be late in the step although the case was given more time. A move that leaves the
	// state begins a new step instead; see stepLimit.
	transition := way.transition
	extendsOnlyDeclared := len(transition.Extends) > 0 && transition.Extension(sla.StepTimer) == nil
	if !extendsOnlyDeclared || way.to != nil {
		return nil
	}
	// In a wait the office owes no work, and a step that has no limit, or is due on a date, has no amount to raise.
	isTimedWork := d.m.State(d.c.State).Works() && d.c.StepTimer.Limit.Unit != 0
	if !isTimedWork {
		return nil
	}

	step := d.c.StepTimer
	var added calendar.Limit
	for i := range draft.TimerChanges {
		change := &draft.TimerChanges[i]
		if change.Kind != sla.Extend { // the same move may also have given an "until" limit a new date
			continue
		}
		if d.m.IsPeriod(change.Timer) { // a longer period gives the office no more time
			continue
		}

		extended, amount, err := d.stepAfter(change)
		if err != nil {
			return err
		}
		// While added is zero, no timer has given the step any time yet, so there is nothing to compare with.
		if added.N == 0 || calendar.IsLater(extended.Due, step.Due) {
			step = extended
			added = amount
		}
	}
	if added.N == 0 { // no extension could be turned into time for the step; see stepAfter
		return nil
	}

	step.Due = d.c.StepTimer.Due // addExtension records this as the old due date, and counts the new one
	change := sla.Change{Kind: sla.Follow, Added: added, BaseLimit: step.BaseLimit, FirstLimit: step.FirstLimit}
	return d.addExtension(draft, &step, change)
}

// stepAfter returns the current step as the extension of a declared timer leaves it, and the amount that it gains. If
// their units are of different kinds, the step is converted to working minutes, and gains those between the declared
// timer's old and new due dates.
func (d *decider) stepAfter(extension *sla.Change) (step sla.Timer, added calendar.Limit, err error) {
	// The sla.Follow change records the step's base limit and its first limit. ConvertToMinutes may replace the base,
	// but the first limit stays the declared one.
	step = d.c.StepTimer
	step.BaseLimit = d.baseLimit(&step)
	step.FirstLimit = d.firstLimit(&step)
	added = extension.Added
	added.N = max(added.N, 1) // a command may give "same day" with an N of 0, which means 1

	if added.Unit.Kind() != step.Limit.Unit.Kind() {
		added, err = d.minutesGained(*d.c.DeclaredTimer(extension.Timer), extension.Limit)
		if err != nil {
			return sla.Timer{}, calendar.Limit{}, err
		}
		// The extension covers no working minute, or the declared timer has no due date to measure it by. The step then
		// gains nothing, so it is not converted either.
		if added.N == 0 {
			return step, calendar.Limit{}, nil
		}

		if err := d.counter().ConvertToMinutes(&step); err != nil {
			return sla.Timer{}, calendar.Limit{}, err
		}
		if step.Limit.Unit != calendar.WorkingMinute { // it has no due date to convert
			return step, calendar.Limit{}, nil
		}
	}

	if err := d.counter().RaiseLimit(&step, added); err != nil {
		return sla.Timer{}, calendar.Limit{}, err
	}
	step.Due, err = d.counter().Due(&step)
	if err != nil {
		return sla.Timer{}, calendar.Limit{}, err
	}
	return step, added, nil
}

// minutesGained returns the working time between a timer's due dates under its own limit and an extended one.
func (d *decider) minutesGained(timer sla.Timer, extended sla.Limit) (calendar.Limit, error) {
	oldDue, err := d.counter().UnpausedDue(&timer)
	if err != nil {
		return calendar.Limit{}, err
	}

	timer.Limit = extended
	newDue, err := d.counter().UnpausedDue(&timer)
	if err != nil {
		return calendar.Limit{}, err
	}
	return calendar.Limit{N: d.counter().WorkingMinutes(oldDue, newDue), Unit: calendar.WorkingMinute}, nil
}

// stepLimit returns the limit of a step that begins at start, given the declared one and the timers as the draft leaves
// them. A share of the total becomes working minutes. A working step that has the whole limit of an extended timer that
// is running is lengthened so as not to be due before that timer, but by no more than the extension.
func (d *decider) stepLimit(
	e *journal.Entry, declared sla.Limit, to *procedure.State, start time.Time,
) (sla.Limit, error) {
	if declared.IsShare() {
		total := d.draftTimer(e, d.m.TotalName())
		return d.allowedOf(declared, total, start), nil
	}
	// A timer's extension is time for the office's work, so it does not lengthen a wait. Nor is there an amount to
	// raise in a step that has no limit or is due on a date.
	if !to.Works() || declared.Unit == 0 {
		return declared, nil
	}

	limit := declared
	var firstErr error // the search below cannot return an error, so the first one is kept for later
	for _, timer := range d.m.Timers {
		if timer.IsPeriod { // a longer period gives the office no more time
			continue
		}

		// The step follows only a timer that was declared with the same limit, and has been extended since. A timer
		// without a due date, such as a paused one, gives the search below no time to reach.
		t := d.draftTimer(e, timer.Name)
		isLonger := t.Active && t.Limit.N > limit.N && !t.Due.IsZero()
		asTimer := declared
		asTimer.Ending = timer.Ending // a step cannot declare one
		if !isLonger || d.baseLimit(t) != asTimer {
			continue
		}

		// The step may start later than the declared timer did, so a part of the extension can be enough.
		more := sort.Search(int(t.Limit.N-limit.N), func(n int) bool {
			longer := limit
			longer.N += int64(n)
			due, err := d.counter().LimitDue(longer, start, nil)
			firstErr = cmp.Or(firstErr, err)
			return !calendar.IsLater(t.Due, due)
		})
		limit.N += int64(more)
	}
	if firstErr != nil {
		return sla.Limit{}, firstErr
	}
	return limit, nil
}
