package decider

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// This file schedules the reminders of a step that are not under warn_at: the timed transitions that only remind, and
// the default reminder of an applicant. Like warnings, they never stand in the way of a correction or a migration.

// sendsReminders reports whether the current step began under [journal.Edition.SendsReminders]. A step that was under
// way at an upgrade keeps its alarms, because the time of the next one has been stored for the scheduler.
func (d *env) sendsReminders() bool { return d.c.Fold.Turn.Rules.SendsReminders() }

// onlyReminds reports whether offerReminders schedules trans, instead of offerTransitionAlarms.
func (d *env) onlyReminds(trans *procedure.Transition) bool {
	return trans.Repeats() || (d.sendsReminders() && d.m.OnlyReminds(trans))
}

// offerReminders stores the next reminder of the current state in *first, unless *first holds an earlier alarm.
func (d *decider) offerReminders(first *alarm, state *procedure.State) error {
	for _, trans := range state.Transitions {
		if !d.onlyReminds(trans) {
			continue
		}

		at, err := d.nextReminder(trans)
		if err != nil {
			return err
		}
		if !at.IsZero() { // reminders that fell due while the case was closed become one
			at = calendar.Later(at, d.c.Fold.Reopened)
			d.offer(first, alarm{at: at, rank: rankReminder, name: trans.Event, transition: trans})
		}
	}

	if d.c.Wait != procedure.WaitsForApplicant || !d.sendsReminders() || remindsInTime(state) {
		return nil
	}
	return d.offerLastCall(first, len(state.WarnAt))
}

// nextReminder returns when trans, a transition that only reminds, is next due, or zero if it is not pending. Repeats
// are counted from the start of the step, so that passing the case on does not put them off.
func (d *decider) nextReminder(trans *procedure.Transition) (time.Time, error) {
	if !trans.Repeats() {
		return d.afterLimit(trans)
	}
	if trans.AtMost > 0 && casefile.CountOf(d.c.EventCounts, trans.Event) >= int64(trans.AtMost) {
		return time.Time{}, nil
	}

	period := trans.After.Limit
	arrival := journal.Entry{Kind: journal.Moved, At: d.c.StepBegan(), Rules: d.rules()}
	start := arrival.StartOf(period.Limit, d.cal)
	return d.counter().NextRepeat(period, start, d.c.StepPauses(), d.c.Fold.LastTry(trans.Event).At)
}

// remindsInTime reports whether the procedure itself reminds the applicant in state, by a warning before the due date
// or by a timed notice.
func remindsInTime(state *procedure.State) bool {
	isAhead := func(w sla.Warning) bool { return !w.After }
	sendsNotice := func(t *procedure.Transition) bool { return t.IsTimedStay() && t.MayIssue(procedure.Notice) }
	return slices.ContainsFunc(state.WarnAt, isAhead) || slices.ContainsFunc(state.Transitions, sendsNotice)
}

// offerLastCall offers the default reminder of an applicant, as a warning of the step timer with the given index. Like
// any warning, it is given again for a new due date, unless its time for that date has passed too.
func (d *decider) offerLastCall(first *alarm, index int) error {
	timer := &d.c.StepTimer
	at, err := d.counter().LastCall(timer)
	if err != nil {
		return err
	}

	givenForDue, last := d.c.Fold.HasWarned(timer, index)
	isStale := !last.IsZero() && at.Before(d.c.Fold.NotBefore)
	if !at.IsZero() && !givenForDue && !isStale {
		d.offer(first, alarm{at: at, rank: rankWarning, name: timer.Name, timer: timer, warningIndex: index})
	}
	return nil
}

// classOfWarning returns what the warning a means. In a wait, the step's limit is not the assignee's to meet.
func (d *env) classOfWarning(a *alarm) journal.DeadlineClass {
	isOfWait := a.timer.Name == sla.StepTimer && d.c.Wait != "" && d.rules().SendsReminders()
	switch {
	case isOfWait && d.c.Wait == procedure.WaitsForApplicant:
		return journal.ApplicantReminder
	case isOfWait && a.isReminder:
		return journal.WaitOver
	case a.isReminder:
		return journal.Reminder
	}
	return journal.AdvanceWarning
}
