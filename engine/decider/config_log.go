package decider

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/sla"
)

// followConfigLog takes the case through the records that the district's register has gained from the case's last
// entry until before now. Timers fire in between, so that the journal is the same whenever this is done.
func (d *decider) followConfigLog(now time.Time) error {
	// Only DecideIn and its like supply the calendars. A case that is not opened has no entry to catch up from.
	if d.calendars == nil || !d.c.Started() {
		return nil
	}

	isWakeValid := false // while true, firing timers before Wake would find nothing
	for recorded := d.org.NextChange(d.c.At); !recorded.IsZero(); recorded = d.configLogRecordAfter(recorded) {
		if !recorded.Before(now) || !d.followsConfigLog() {
			break
		}
		at := recorded.Add(calendar.Tick) // a record applies only after its own instant

		// The timers that fall due up to the record fire first. Many records leave the case as it is, so the search is
		// repeated only if the previous record has changed the case, or Wake has come. A zero Wake means no alarm.
		isTimerDue := !d.out.Wake.IsZero() && !d.out.Wake.After(at)
		if !isWakeValid || isTimerDue {
			if err := d.fireTimers(at); err != nil {
				return err
			}
			isWakeValid = true
		}

		// An ended case has no holder and no running timer, but a corrected calendar may excuse its late work.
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

// configLogRecordAfter returns the time of the first record of the register after the given time, or zero.
func (d *env) configLogRecordAfter(recorded time.Time) time.Time {
	return d.org.NextChange(recorded.Add(calendar.Tick))
}

// followsConfigLog reports whether a record of the register can still affect the case.
func (d *env) followsConfigLog() bool {
	return !d.c.Ended() || d.c.HasLateWork()
}

// applyConfigLogChange writes an entry if the register at the given instant gives the case another calendar or another
// holder. With another calendar, the decider switches to it, and further entries lift the deadlines that it refutes.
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

	// The case was counted under the decider's calendar, unless a reopening has restored an earlier one. The former
	// calendar only tells which days have changed for late work, so the decider's stands in if it cannot be found.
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

	e.Kind = journal.Recomputed // this entry also records a new holder, so no Reorganised entry is needed
	if err := d.recomputeTimers(e, former); err != nil {
		return false, err
	}
	return true, d.retractCorrected()
}

// IsBehindConfigLog reports whether the register, as of now, has a change that the case has yet to record: another
// calendar or holder of an open case, or a later due date for the late work of an ended one.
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

// reorganisedAssignee returns the holder under the current view of the organisation. A
// successor takes over from a dissolved unit, and a case returns to its unit's pool if
// its officer lost the role.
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

// pickSuccessor chooses which successor of a dissolved unit gets the case: the one where
// its officer now has the role, else the first that is bound to the role, else the
// first.
func (d *env) pickSuccessor(successors []string) string {
	assignee := d.c.Assignee
	for _, unit := range successors {
		if assignee.Officer != "" && d.view.HasRole(assignee.Officer, unit, assignee.Role) {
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

// recomputeTimers recounts the running limits and the late work under the calendar that has replaced
// former, and emits the draft.
func (d *decider) recomputeTimers(e *journal.Entry, former *calendar.Calendar) error {
	e.Event = journal.EventRecompute
	d.setFacts(nil, "", e.At)
	for _, name := range d.activeTimers() {
		if err := d.recomputeTimer(e, d.draftTimer(e, name)); err != nil {
			return err
		}
	}

	// A suspension may have a limit, at which the case resumes by itself. That is no timer, so the loop missed it.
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

// recomputeTimer adds the change of an active timer under the corrected calendar.
func (d *decider) recomputeTimer(draft *journal.Entry, timer *sla.Timer) error {
	dates, err := d.recalculate(timer, d.c.State)
	if err != nil {
		return err
	}

	// The field of an "until" limit may hold a date that is not in effect: a correction does not postpone a limit that
	// has expired, and a date that is set during a suspension waits for the resumption. recount has read that date, but
	// a change of the calendar must not put it into effect.
	if timer.Limit.Until != "" && (timer.Expired || timer.Paused()) {
		dates.Due, err = d.passedDateDue(timer)
		if err != nil {
			return err
		}
	}

	change := sla.Change{
		Timer:     timer.Name,
		Kind:      sla.Recompute,
		OldDue:    timer.Due,
		OldTarget: timer.Target,
		FirstDue:  timer.FirstDue,
		Due:       dates.Due,
		Target:    dates.Target,
	}
	// The first due date of a declared timer belongs to its first run, whereas each visit has one of its own.
	// Timer.Apply takes the new date over only in run 1, which is enough, because lateness is not judged by a visit's
	// first due date.
	// A later visit must record it all the same, because it is part of the hashed entry that an audit compares.
	if timer.Run == 1 || timer.Name == sla.StepTimer {
		change.FirstDue = dates.First
	}

	// A timer stays expired after an extension whose own due date had passed too. If the corrected calendar puts that
	// date in the future, the timer runs again. An expiry of the present limit is left to retractCorrected instead.
	change.DueAhead = timer.Expired && calendar.IsLater(dates.Due, draft.At) && !d.c.Fold.HasOwnExpiry(timer)
	draft.TimerChanges = append(draft.TimerChanges, change)
	return nil
}

// retractCorrected lifts the expiries and missed targets that a corrected calendar or time of receipt refutes.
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

		// Lifting removes the deadline from the list, so the next one moves up to i.
		if err := d.retractDeadline(passed); err != nil {
			return err
		}
	}
	return nil
}

// isRefuted reports whether a deadline that was recorded as passed no longer holds. For a running limit it is enough
// that the due date has moved later: if the new one has passed too, its timer records it again.
func (d *decider) isRefuted(passed *casefile.PassedDeadline) (bool, error) {
	timer := d.c.Timer(passed.Timer)

	// Work that has ended late has been recounted already, so its due date tells whether it still is late. That work is
	// a past limit, which a new run, an extension or a new date has replaced, or else the latest run if it has stopped.
	// The test for nil is a safeguard, because Apply accepts a deadline only for a timer that the case has.
	if timer != nil && passed.IsOverdue() {
		if past := timer.PastLimitOf(passed.Run, passed.Seq); past != nil {
			return !past.EndedLate(), nil
		}
		if !timer.Active && timer.Run == passed.Run {
			return !timer.EndedLate(), nil
		}
	}
	// Any other deadline of a run that is over, such as a missed target, is not counted again and stands.
	if !timer.IsInRun(passed.Run) {
		return false, nil
	}

	due, err := d.correctedDeadline(passed, timer)
	if err != nil {
		return false, err
	}
	// A deadline that is left without a date has not passed. For example, the recounted limit had time left when
	// it was paused, or it ends beyond the calendar.
	if due.IsZero() {
		return true, nil
	}
	return due.After(passed.Due), nil
}

// correctedDeadline returns when a passed deadline of a running timer falls under the corrected calendar.
func (d *decider) correctedDeadline(passed *casefile.PassedDeadline, t *sla.Timer) (time.Time, error) {
	switch {
	case passed.Kind == journal.TargetMissed:
		return t.Target, nil
	case passed.Kind != journal.Expired: // a warning
		return passed.Due, nil
	case passed.IsOverdue() && t.Name == sla.StepTimer && t.Due.After(passed.Due) && !d.isBeforeEdition6():
		return t.Due, nil // a later receipt may have raised the very limit that expired; see refitRest
	case passed.Limit.Until == "":
		// Count the limit that expired, because the timer may have been extended since.
		return d.counter().LimitDue(passed.Limit, t.Started, t.Pauses)
	case t.PastLimitOf(passed.Run, passed.Seq) == nil:
		return t.Due, nil
	default: // the date that passed has been replaced since
		return passed.Due, nil
	}
}
