package decider

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// followConfigLog brings the case up to date with the changes to the district's configuration, such as a corrected
// calendar or a dissolved unit, that were recorded between the case's last entry and now. It applies the changes in
// order, and fires the timers that fall due between them. The journal is therefore the same no matter when the case
// catches up.
func (d *decider) followConfigLog(now time.Time) error {
	// d.calendars is nil under Decide, which ignores configuration changes. A case that is not yet opened has nothing
	// to catch up with.
	if d.calendars == nil || !d.c.Started() {
		return nil
	}

	isWakeValid := false // true while d.out.Wake is known to be the time of the next alarm
	for recorded := d.org.NextChange(d.c.At); !recorded.IsZero(); recorded = d.configLogRecordAfter(recorded) {
		if !recorded.Before(now) || !d.followsConfigLog() {
			break
		}
		at := recorded.Add(calendar.Tick) // a configuration change applies only after its own timestamp

		// First fire the timers that are due by the time of the change. Skip the search if the time of the next alarm
		// (Wake) is known and has not been reached. A zero Wake means that there is no alarm.
		isTimerDue := !d.out.Wake.IsZero() && !d.out.Wake.After(at)
		if !isWakeValid || isTimerDue {
			if err := d.fireTimers(at); err != nil {
				return err
			}
			isWakeValid = true
		}

		// An ended case has no assignee and no running timer, but a corrected calendar may show that its late work was
		// on time.
		if d.c.Ended() {
			if err := d.correctEndedCase(recorded); err != nil {
				return err
			}
			continue
		}

		changed, err := d.applyConfigLogChange(at)
		if err != nil {
			return err
		}
		// The new entry may have moved the due dates, so Wake must be computed again.
		if changed {
			isWakeValid = false
		}
	}
	return nil
}

// configLogRecordAfter returns the time of the first change to the district's configuration strictly after the given
// time, or zero if there is none.
func (d *env) configLogRecordAfter(recorded time.Time) time.Time {
	return d.org.NextChange(recorded.Add(calendar.Tick))
}

// followsConfigLog reports whether a configuration change can still affect the case. An ended case is affected only if
// some of its work was late, which a corrected calendar might excuse.
func (d *env) followsConfigLog() bool {
	return !d.c.Ended() || d.c.HasLateWork()
}

// applyConfigLogChange updates an open case to the district's configuration as of the given time, and reports whether
// it wrote any entries.
//
// If a reorganisation has changed the assignee, it records the new assignee. If the calendar has changed, it updates
// d.cal and recomputes the due dates. It then retracts any record of a missed deadline that no longer holds.
func (d *decider) applyConfigLogChange(at time.Time) (changed bool, err error) {
	d.setView(at)
	cal := d.calendars.CalendarAt(at)
	if cal == nil { // a safeguard, because the case was opened under a calendar that was recorded earlier
		return false, errors.New("decider: the configuration log has no calendar at " + at.String())
	}

	hasNewCalendar := cal.Version() != d.c.Calendar
	assignee := d.reorganisedAssignee()
	if !hasNewCalendar && assignee == d.c.Assignee {
		return false, nil
	}

	// Find the old calendar, to check whether the changed days affect work that ended late. The old calendar is d.cal,
	// unless reopening the case has restored an earlier version. Fall back on d.cal if that version cannot be found.
	former := d.cal
	if former.Version() != d.c.Calendar {
		former = cmp.Or(d.calendars.Calendar(d.c.Calendar), former)
	}
	d.cal = cal

	e := d.draft(at, journal.Reorganised)
	e.Assignee = assignee
	if !hasNewCalendar {
		return true, d.emit(e)
	}

	e.Kind = journal.Recomputed // this entry also records the new assignee, so no Reorganised entry is needed
	if err := d.recomputeTimers(e, former); err != nil {
		return false, err
	}
	return true, d.retractCorrected()
}

// IsBehindConfigLog reports whether the district's configuration log, as of now, contains a change that case c has yet
// to record. For an open case, that is a new calendar or a reorganisation that changes the assignee. For an ended case,
// it is a calendar correction that postpones a due date which the case missed. [DecideIn] brings such a case up to
// date.
func IsBehindConfigLog(calendars casefile.Calendars, org *organisation.Timeline, c *casefile.Case, now time.Time) bool {
	d := env{calendars: calendars, org: org, c: c}
	if c.Ended() {
		return d.isLateWorkBehind(now)
	}

	d.setView(now)
	cal := calendars.CalendarAt(now)
	hasNewCalendar := cal != nil && cal.Version() != c.Calendar
	return hasNewCalendar || d.reorganisedAssignee() != c.Assignee
}

// reorganisedAssignee returns who should have the case after a reorganisation. It reads the new organisation from
// d.view. If the assigned unit was dissolved, a successor unit takes over. If the assigned officer no longer has the
// role, the case returns to the unit's queue. Otherwise the result is the current assignee.
func (d *env) reorganisedAssignee() journal.Assignee {
	assignee := d.c.Assignee
	if successors := d.view.Successors(assignee.Unit); len(successors) > 0 {
		assignee.Unit = d.pickSuccessor(successors)
		assignee = d.withUnitDetails(assignee)
	}

	if assignee.Officer != "" && !d.view.HasRole(assignee.Officer, assignee.Unit, assignee.Role) {
		assignee = assignee.WithOfficer("")
	}
	return assignee
}

// pickSuccessor chooses one of the given units to take over a case whose unit has been dissolved. In order of
// preference, it returns:
//
//   - a unit in which the assigned officer now has the step's role
//   - a unit that is configured to perform that role
//   - the first unit in the list
func (d *env) pickSuccessor(successors []string) string {
	assignee := d.c.Assignee
	for _, unit := range successors {
		if d.view.HasRole(assignee.Officer, unit, assignee.Role) {
			return unit
		}
	}

	for _, unit := range d.view.BoundUnits(d.c.Procedure, assignee.Role) {
		if slices.Contains(successors, unit) {
			return unit
		}
	}
	return successors[0]
}

// recomputeTimers recalculates the case's due dates after d.cal has replaced the given calendar. It covers the active
// timers, any suspension, and work that ended late. It records the new dates in the journal entry e, and emits e.
func (d *decider) recomputeTimers(e *journal.Entry, former *calendar.Calendar) error {
	e.Event = journal.EventRecompute
	if err := d.recomputeDates(e); err != nil {
		return err
	}
	for _, name := range d.activeTimers() {
		if err := d.recomputeTimer(e, d.draftTimer(e, name)); err != nil {
			return err
		}
	}

	// A suspension may have a time limit, after which the case resumes by itself. That limit is not a timer, so the
	// loop above did not cover it.
	if d.c.Suspended() {
		e.Suspension = d.c.Suspension
		due, err := d.counter().LimitDue(e.Suspension.Limit, e.Suspension.Since, nil)
		if err != nil {
			return err
		}
		e.Suspension.Due = due
	}

	recalculations, err := d.recalculateLateWork(former)
	if err != nil {
		return err
	}
	e.TimerChanges = append(e.TimerChanges, recalculations...)
	return d.emit(e)
}

// recomputeDates adds to e the computed values that the new calendar changes, and moves the timers whose date or choice
// of limit depends on them. It also prepares d.facts.
func (d *decider) recomputeDates(e *journal.Entry) error {
	if !slices.ContainsFunc(d.m.Formulas, (*procedure.Formula).ReadsCalendar) {
		d.setFacts(nil, "", e.At)
		return nil
	}
	d.setFacts(e, "", e.At)
	d.facts.Recompute(d.m, d.rules())
	if err := d.moveUntilDates(e); err != nil {
		return err
	}

	// If a timer has counted from the old date all along, its original due date was never right either.
	for i := range e.TimerChanges {
		change := &e.TimerChanges[i]
		timer := d.c.Timer(change.Timer)
		first := d.firstLimit(timer)
		isAsStarted := timer.Run == 1 && first.From == timer.Limit.From && timer.LimitIndex == timer.FirstLimitIndex
		if timer.Limit.Since != "" && isAsStarted {
			first.From = change.Limit.From
			change.Kind, change.LimitIndex = sla.Correct, timer.LimitIndex
			change.FirstLimit, change.FirstDue = first, timer.FirstDue // recomputeTimer then counts FirstDue again
		}
	}

	// A new calendar cannot be refused, so a timer whose limit cannot be chosen keeps the one that it has.
	if err := d.chooseLimitsAgain(e); err != nil && !isRefusal(err) {
		return err
	}
	return nil
}

// recomputeTimer recalculates the dates of an active timer after the district's calendar has changed, and records them
// in the given journal entry.
func (d *decider) recomputeTimer(draft *journal.Entry, timer *sla.Timer) error {
	dates, err := d.recalculate(timer, d.c.State)
	if err != nil {
		return err
	}

	// An "until" limit ends on the date in a field of the case. If the timer is expired or paused, the field may hold a
	// newer date that is not in effect. So keep the recorded due date, and postpone it only if the office is now closed
	// on that day.
	if timer.Limit.Until != "" && (timer.Expired || timer.Paused()) {
		dates.Due, err = d.passedDateDue(timer)
		if err != nil {
			return err
		}
	}

	change := sla.Change{
		Timer:    timer.Name,
		Kind:     sla.Recompute,
		OldDue:   timer.Due,
		FirstDue: timer.FirstDue,
		Due:      dates.Due,
	}
	// Update the timer's original due date, unless the timer has been restarted. For the step timer, set
	// change.FirstDue even after a restart. That value is then unused, but is part of the entry's hash, which an audit
	// must reproduce.
	if timer.Run == 1 || timer.Name == sla.StepTimer {
		change.FirstDue = dates.First
	}

	// Suppose that a timer expired and was then extended, but to a date that had passed too. If the new calendar puts
	// that date in the future, DueAhead makes the timer run again. An ordinary expiry (HasOwnExpiry) is undone by
	// retractCorrected instead.
	change.DueAhead = timer.Expired && calendar.IsLater(dates.Due, draft.At) && !d.c.Fold.HasOwnExpiry(timer)
	draft.TimerChanges = append(draft.TimerChanges, change)
	return nil
}

// retractCorrected is called after a correction of the calendar, or of the time of receipt or of the result. It writes
// an entry to retract each recorded expiry that no longer holds; see isRefuted.
func (d *decider) retractCorrected() error {
	for i := 0; i < len(d.c.Fold.Deadlines); {
		passed := &d.c.Fold.Deadlines[i]
		isRefuted, err := d.isRefuted(passed)
		if err != nil {
			return err
		}
		if !isRefuted {
			i++
			continue
		}

		// Retracting removes the deadline from the list, so i is then the index of the next deadline.
		if err := d.retractDeadline(passed); err != nil {
			return err
		}
	}
	return nil
}

// isRefuted reports whether the record of a missed deadline must be retracted, now that a corrected calendar or time of
// receipt has moved the due dates.
//
// A timer may since have stopped or been given a new limit. The record is then retracted only if the corrected due date
// had not yet passed at that moment. For a running timer, it is enough that the deadline has moved later. If the new
// date has passed too, the timer will expire again.
func (d *decider) isRefuted(passed *casefile.PassedDeadline) (bool, error) {
	timer := d.c.Timer(passed.Timer)

	// Each start of a timer begins a new run. If the missed limit has been replaced, or its run has stopped, its due
	// date has been recalculated already, so EndedLate gives the answer. The nil check is only a safeguard.
	if timer != nil && passed.IsOverdue() {
		if past := timer.PastLimitOf(passed.Run, passed.Seq); past != nil {
			return !past.EndedLate(), nil
		}
		if !timer.Active && timer.Run == passed.Run {
			return !timer.EndedLate(), nil
		}
	}
	// Any other deadline of a finished run, such as a warning, is not recalculated and stays on record.
	if !timer.IsInRun(passed.Run) {
		return false, nil
	}

	due, err := d.correctedDeadline(passed, timer)
	if err != nil {
		return false, err
	}
	// A deadline that no longer has a date has not passed. For example, the recalculated limit had time left when it
	// was paused, or it ends beyond the calendar.
	if due.IsZero() {
		return true, nil
	}
	return due.After(passed.Due), nil
}

// correctedDeadline recalculates a deadline that the running timer t has already reached. It is needed after a
// correction to the calendar, or to the time when the application was received. The result is zero if the deadline no
// longer has a date, as when t turns out to have been paused with time left. If the deadline was only an advance
// warning, its date does not change.
func (d *decider) correctedDeadline(passed *casefile.PassedDeadline, t *sla.Timer) (time.Time, error) {
	switch {
	case passed.Kind != journal.Expired: // a warning
		return passed.Due, nil
	case passed.IsOverdue() && t.Name == sla.StepTimer && t.Due.After(passed.Due):
		return t.Due, nil // a later time of receipt may have lengthened the limit that expired; see refitRest
	case passed.Limit.Until == "":
		// Recalculate the limit that expired, not t.Limit, because the timer may have been extended since.
		return d.counter().LimitDue(passed.Limit, t.Started, t.Pauses)
	case t.PastLimitOf(passed.Run, passed.Seq) == nil:
		return t.Due, nil
	default: // the date that passed has been replaced since
		return passed.Due, nil
	}
}
