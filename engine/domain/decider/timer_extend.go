package decider

import (
	"cmp"
	"sort"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// extendTimers grants the extensions of time limits that a transition declares, and appends the changes to the journal
// entry being built. It may also extend the current step; see extendStep.
//
// An extension raises the limit, which is still counted from the timer's start and with the same pauses. For example,
// adding 3 days to a 10-day limit gives 13 days from the start, no matter when the extension is granted.
func (d *decider) extendTimers(draft *journal.Entry, way route) error {
	// A case that replaces a voided case may have to repeat transitions to reach the same step. Do not extend the
	// timers again, because the inherited timers already include that time. A transition that stays in its state never
	// needs repeating, so it is a new extension.
	transition := way.transition
	isRepeated := !staysInState(transition) &&
		casefile.CountOf(d.c.EventCounts, transition.Event) < d.c.InheritedExtensions(transition.Event)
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

		change, err := d.counter().Extend(timer, added, draft.At)
		if err != nil {
			return err
		}
		draft.TimerChanges = append(draft.TimerChanges, change)
	}

	return d.extendStep(draft, way)
}

// grantedAmount returns the amount of time by which the command extends a timer. The command may give an amount, or a
// new due date, which is converted to an amount. If it gives neither, the result is the amount that the procedure
// declares.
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

// amountUntil converts a requested due date into an amount by which to extend the timer. For example, if the timer
// counts working days and is due on a Monday, a request for that Thursday gives 3 working days. If several amounts give
// the date, it returns the largest that the extension allows.
//
// If no amount gives that date, it returns a refusal, which suggests a possible date if there is one.
func (d *decider) amountUntil(
	t *sla.Timer, extension *procedure.Extension, until calendar.Date,
) (calendar.Limit, error) {
	allowed := extension.Limit

	// dueDateWith returns the date on which t would be due if it were extended by n units. It returns 0 if there is no
	// due date, because t is paused or the calendar ends. sort.Search cannot return an error, so the first error is
	// saved.
	var firstErr error
	dueDateWith := func(n int) calendar.Date {
		extended := *t
		extendErr := d.counter().RaiseLimit(&extended, calendar.Limit{N: int64(n), Unit: allowed.Unit})
		due, dueErr := d.counter().Due(&extended)
		firstErr = cmp.Or(firstErr, extendErr, dueErr)
		if due.IsZero() {
			return 0
		}
		return d.cal.DateOf(due.Add(-calendar.Tick)) // a due time of midnight belongs to the day before
	}

	// Find the largest amount that does not go past the requested date. Several amounts can end on the same date, and
	// the largest gives the office the most time. If no amount fits, calculate the date for the smallest extension, one
	// unit, so that the refusal can suggest it.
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
		return calendar.Limit{}, withFieldError(refusal, casefile.ExtendPrefix+timer, casefile.Invalid)
	}
	return calendar.Limit{N: int64(units), Unit: allowed.Unit}, nil
}

// addExtension records an extension of timer t in the journal entry e. It fills in the new limit and due dates of the
// given sla.Change, and appends it to e. The caller must already have raised t.Limit, and must leave the old due date
// in t.Due.
func (d *decider) addExtension(e *journal.Entry, t *sla.Timer, change sla.Change) error {
	change, err := d.counter().WithDates(t, change, e.At)
	if err != nil {
		return err
	}

	change.Limit = t.Limit
	change.OldDue = t.Due
	change.DueAhead = change.Due.After(e.At)
	e.TimerChanges = append(e.TimerChanges, change)
	return nil
}

// withExtensions returns limit plus the extensions already granted to t, so that extensions are not lost when a timer's
// limit is replaced. For example, if t was extended from 10 days to 13 and the new limit is 15 days, the result is 18
// days. If the extensions cannot be added, as when either limit is a fixed date, limit is returned unchanged.
func (d *decider) withExtensions(limit sla.Limit, t *sla.Timer) (sla.Limit, error) {
	base := d.baseLimit(t)
	if base.Until != "" || limit.Until != "" { // a fixed date, not a duration
		return limit, nil
	}

	added := calendar.Limit{N: t.Limit.N - base.N, Unit: base.Unit}
	if added.N == 0 || base.Unit.Kind() == limit.Unit.Kind() {
		limit.N += added.N
		return limit, nil
	}

	// The units differ in kind, such as calendar days and working days, so convert to working minutes before adding.
	converted := *t
	converted.Limit = limit
	if err := d.counter().ConvertToMinutes(&converted); err != nil {
		return sla.Limit{}, err
	}
	if converted.Limit.Unit != calendar.WorkingMinute { // not converted, because the timer has no due date
		return limit, nil
	}

	if err := d.counter().RaiseLimit(&converted, added); err != nil {
		return sla.Limit{}, err
	}
	return converted.Limit, nil
}

// extendStep extends the current step's timer when a transition extends a timer that spans several steps. Otherwise the
// assignee would be late in the step although the case was given more time. If several timers are extended, the step
// gets the extension that postpones it most.
//
// It does nothing if the transition leaves the state, or extends the step explicitly.
func (d *decider) extendStep(draft *journal.Entry, way route) error {
	// A transition that leaves the state starts a new step with its own limit; see stepLimit.
	transition := way.transition
	extendsOnlyDeclared := len(transition.Extends) > 0 && transition.Extension(sla.StepTimer) == nil
	if !extendsOnlyDeclared || way.to != nil {
		return nil
	}
	// Do not extend a wait, in which the office has no work to do. A step that has no limit, or is due on a fixed date,
	// has no duration to extend.
	isTimedWork := d.m.State(d.c.State).Works() && d.c.StepTimer.Limit.IsLength()
	if !isTimedWork {
		return nil
	}

	step := d.c.StepTimer
	var added calendar.Limit
	for i := range draft.TimerChanges {
		change := &draft.TimerChanges[i]
		if change.Kind != sla.Extend { // the transition may also have moved a limit that is a date
			continue
		}
		if d.m.IsPeriod(change.Timer) { // this timer sets no deadline, so extending it gives the office no time
			continue
		}

		extended, amount, err := d.stepAfter(change)
		if err != nil {
			return err
		}
		// Take the first extension found, and then any that gives the step a later due date.
		if added.N == 0 || calendar.IsLater(extended.Due, step.Due) {
			step = extended
			added = amount
		}
	}
	if added.N == 0 { // no extension gives the step more time; see stepAfter
		return nil
	}

	step.Due = d.c.StepTimer.Due // addExtension records this as the old due date, and computes the new one
	change := sla.Change{Kind: sla.Follow, Added: added, BaseLimit: step.BaseLimit, FirstLimit: step.FirstLimit}
	return d.addExtension(draft, &step, change)
}

// stepAfter works out how much time the current step gains when an overall timer, which spans several steps, is
// extended. It returns an extended copy of the step's timer, and the time added, which may be zero.
//
// Normally the step gains the same amount as the overall timer. If their units differ in kind, such as calendar days
// and working days, the step's limit is converted to working minutes. The step then gains the working minutes between
// the overall timer's old and new due dates.
func (d *decider) stepAfter(extension *sla.Change) (step sla.Timer, added calendar.Limit, err error) {
	// Before raising the limit, save the two values that extendStep records: the current limit without extensions
	// (BaseLimit), and the limit with which the step started (FirstLimit). ConvertToMinutes may replace BaseLimit, but
	// not FirstLimit.
	step = d.c.StepTimer
	step.BaseLimit = d.baseLimit(&step)
	step.FirstLimit = d.firstLimit(&step)
	added = extension.Added
	added.N = max(added.N, 1) // an N of 0, as in "same day", means 1

	if added.Unit.Kind() != step.Limit.Unit.Kind() {
		added, err = d.minutesGained(*d.c.DeclaredTimer(extension.Timer), extension.Limit)
		if err != nil {
			return sla.Timer{}, calendar.Limit{}, err
		}
		// The extension contains no working time, or the extended timer has no due date to measure it by. Leave the
		// step unconverted.
		if added.N == 0 {
			return step, calendar.Limit{}, nil
		}

		if err := d.counter().ConvertToMinutes(&step); err != nil {
			return sla.Timer{}, calendar.Limit{}, err
		}
		if step.Limit.Unit != calendar.WorkingMinute { // not converted, because the step has no due date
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

// minutesGained returns how many working minutes a timer would gain if it had the extended limit in place of its
// current limit. If the timer is paused, the current pause is ignored.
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

// stepLimit returns the time limit for a step that the case is entering with the journal entry e. Usually that is the
// limit that the procedure declares. There are two exceptions:
//
//   - A limit declared as a share of the case's total time is converted to working minutes.
//   - If one of the case's timers was declared with the same limit as the step and has been extended, the step is
//     extended too. For example, both had 10 working days and the timer now has 15. A step that begins 2 working days
//     after the timer gets 13, so that both are due together. It never gets more than the timer's 15.
func (d *decider) stepLimit(
	e *journal.Entry, declared sla.Limit, to *procedure.State, start time.Time,
) (sla.Limit, error) {
	if declared.IsShare() {
		total := d.draftTimer(e, d.m.TotalName())
		return d.limitOfShare(declared, total, start), nil
	}
	// An extension gives the office time to work, so it does not lengthen a wait. A step that has no limit, or is due
	// on a fixed date, has no duration to lengthen.
	if !to.Works() || !declared.IsLength() {
		return declared, nil
	}

	limit := declared
	var firstErr error // sort.Search cannot return an error, so the first error is saved
	for _, timer := range d.m.Timers {
		if timer.IsPeriod { // this timer sets no deadline, so extending it gives the office no time
			continue
		}

		// Consider only a timer that was declared with the same limit as the step, and has been extended since. Skip a
		// timer without a due date, such as a paused timer, because there is no date for the step to reach.
		t := d.draftTimer(e, timer.Name)
		isLonger := t.Active && t.Limit.N > limit.N && !t.Due.IsZero()
		asTimer := declared
		asTimer.Ending = timer.Ending // a step cannot declare an Ending, so ignore it in the comparison
		if !isLonger || d.baseLimit(t) != asTimer {
			continue
		}

		// The step may start later than the timer did, so part of the extension may be enough.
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
