package decider

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// maxFired bounds the entries that one decision fires. Compile proves that automatic
// moves form no cycle (C17), so only a bug can reach it.
const maxFired = 100_000

// fireTimers fires the alarms at or before now, one entry at a time, and sets Wake to the
// next one.
func (d *decider) fireTimers(now time.Time) error {
	for range maxFired {
		// If the case has acted on the answer of a child that was then reopened, a head is asked whether the case
		// returns to its wait for that child. A case has one request for a correction at a time, so this question may
		// have to wait for an earlier request to be answered.
		if child := d.c.ChildPendingRollback(); child != nil {
			if err := d.askToReturn(child); err != nil {
				return err
			}
		}

		// followFacts asks for the opinions that have become required. It comes before the alarms, so that a move after
		// all children waits for those opinions too.
		if err := d.followFacts(); err != nil {
			return err
		}

		d.setFacts(nil, "", d.c.At)
		next, err := d.nextAlarm(true)
		if err != nil {
			return err
		}
		if next.rank == rankNone || next.at.After(now) {
			d.out.Wake = next.at
			return nil
		}

		if err := d.fire(&next); err != nil {
			return err
		}
	}
	return fmt.Errorf("decider: case %q never finishes firing timers in state %q", d.c.ID, d.c.State)
}

// draftAlarm drafts the entry of an alarm at the alarm's instant. If that is before the
// last entry, the draft gets the last entry's instant and is effective from the alarm's.
func (d *decider) draftAlarm(a *alarm, kind journal.Kind) *journal.Entry {
	if !a.at.Before(d.c.At) {
		return d.draft(a.at, kind)
	}
	e := d.draft(d.c.At, kind)
	e.Effective = a.at
	return e
}

// fire writes the entry of an alarm.
func (d *decider) fire(a *alarm) error {
	switch a.rank {
	case rankSupplied:
		return d.endWait(d.draftAlarm(a, journal.Supplied))
	case rankResume:
		return d.resume(d.draftAlarm(a, journal.Resumed))
	case rankTransition:
		return d.takeAutomatic(a)
	}
	return d.recordDeadline(a)
}

// recordDeadline records that a due date, a promised date, a target or a warning has passed.
func (d *decider) recordDeadline(a *alarm) error {
	e := d.draftAlarm(a, journal.Expired)
	e.Deadline = journal.DeadlineEvent{Timer: a.timer.Name, Run: a.timer.Run, Due: a.timer.Due}

	switch {
	case a.isPromise:
		e.Deadline.Due = a.timer.Promised
		e.Deadline.Class = journal.PromiseBroken
		if a.rank == rankWarning {
			e.Kind = journal.Warned
			e.Deadline.WarningIndex = a.warningIndex
			e.Deadline.Class = journal.PromiseAhead
		}
	case a.rank == rankTarget:
		e.Kind = journal.TargetMissed
		e.Deadline.Due = a.timer.Target
	case a.rank == rankWarning:
		e.Kind = journal.Warned
		e.Deadline.WarningIndex = a.warningIndex
		e.Deadline.Class = journal.AdvanceWarning
		if a.isReminder {
			e.Deadline.Class = journal.Reminder
		}
	case a.timer.Name == sla.StepTimer && d.c.Wait != "":
		// The case was waiting for somebody else or for a date, so its holder is not late. This applies only to the
		// limit of the visit: a deadline that runs out during a wait is overdue.
		e.Deadline.Class = journal.WaitOver
	case d.m.IsPeriod(a.timer.Name):
		e.Deadline.Class = journal.WaitOver
	default:
		e.Deadline.Class = journal.Overdue
	}

	return d.emit(e)
}

// takeAutomatic takes a move that fell due. If the move is refused or must not be taken, a NotTaken entry uses it up,
// or its alarm would fire again at once.
func (d *decider) takeAutomatic(trigger *alarm) error {
	d.setView(calendar.Later(trigger.at, d.c.At)) // the time of the move's entry; see draftAlarm

	input := d.inputOf(trigger)
	way, err := d.chooseRoute(trigger.transition, input, trigger.at)
	if err != nil {
		return d.skipIfRefused(trigger, err)
	}
	// The desk holds this opinion because the office's district did not take it. The office may never have learnt of
	// the question, so its silence is no answer.
	if d.c.AtDesk == journal.OfficeDeclined && d.endsInSilence(trigger, way.to) {
		return d.skipTransition(trigger, journal.Unasked)
	}
	if d.endsUnanswerable(trigger, way.to) {
		return d.skipTransition(trigger, journal.Vacant)
	}

	next, err := d.automaticTransition(way)
	if err != nil {
		return d.skipIfRefused(trigger, err)
	}
	if way.to != nil { // a move that stays in its visit has no deadlines to lift
		if err := d.retractAfter(trigger.at); err != nil {
			return d.skipIfRefused(trigger, err)
		}
	}

	e := d.draftAlarm(trigger, journal.Moved)
	d.describeTrigger(e, trigger)
	e.IsSilence = d.endsInSilence(trigger, way.to)
	// The silence tells how many of the parent's suspensions, resumptions and extensions had arrived. From that the
	// parent can tell whether the time ran out while one was still on its way; see isCrossed.
	if e.IsSilence {
		e.Child.Followed = d.c.Fold.Followed.Count
	}
	if input != nil { // another office has chosen the move, and this is what it gave with its answer
		e.Reason = input.Reason
		e.Data = append(e.Data, input.Data...)
		e.Documents = append(e.Documents, input.Documents...)
		d.markUnchanged(e, input.Unchanged)
	}
	if err := d.takeTransition(e, next); err != nil {
		d.drop()
		return d.skipIfRefused(trigger, err)
	}
	return nil
}

// endsInSilence reports whether the automatic move is a timeout that ends a child case. The end of a wait for a date
// is not such a timeout.
func (d *env) endsInSilence(a *alarm, to *procedure.State) bool {
	isTimeout := a.transition.Automatic() && (a.transition.After.Kind == procedure.TriggerLimit || d.triggerTimer(a.transition) != nil)
	isChild := d.c.Parent.Case != ""
	endsCase := to != nil && to.Final()
	return isTimeout && isChild && endsCase && d.c.Wait != procedure.WaitsForDate
}

// endsUnanswerable reports whether a timeout would end a child case that no officer could work on, or
// that was closed by its parent when the time ran out. Silence counts as an answer only if somebody
// could have answered.
func (d *decider) endsUnanswerable(a *alarm, to *procedure.State) bool {
	if !d.endsInSilence(a, to) {
		return false
	}

	// If this very decision has reopened the case, it was closed when the time ran out.
	isReopeningByParent := func(e journal.Entry) bool { return e.Kind == journal.Reopened && e.Actor == journal.Parent }
	if slices.ContainsFunc(d.out.Entries, isReopeningByParent) {
		return true
	}

	// An applicant can answer although the unit has no officer.
	return d.c.Wait != procedure.WaitsForApplicant && len(d.c.EligibleOfficers(d.view)) == 0
}

// skipIfRefused uses the move up if err is a refusal, and otherwise returns err.
func (d *decider) skipIfRefused(a *alarm, err error) error {
	refusal, ok := errors.AsType[*casefile.Refusal](err)
	if !ok {
		return err
	}

	switch refusal.Code {
	case casefile.CodeGuardError:
		return d.skipTransition(a, journal.GuardFailed)
	case casefile.CodeNameTheUnit:
		return d.skipTransition(a, journal.Unbound)
	default:
		return d.skipTransition(a, journal.GuardFalse)
	}
}

// retractAfter lifts the deadlines that passed after a late move took effect, because the
// case was in another state by then. fireTimers records again those that still apply.
func (d *decider) retractAfter(from time.Time) error {
	for i := 0; i < len(d.c.Fold.Deadlines); {
		passed := &d.c.Fold.Deadlines[i]
		if !passed.At.After(from) {
			i++
			continue
		}

		// Lifting removes the deadline from the list, so i is then the index of the next one.
		if err := d.retractDeadline(passed); err != nil {
			return err
		}
	}
	return nil
}

func (d *decider) retractDeadline(passed *casefile.PassedDeadline) error {
	e := d.draft(d.c.At, journal.Retracted)
	e.Deadline = passed.DeadlineEvent
	e.Deadline.Retracts = passed.Seq
	return d.emit(e)
}

// skipTransition uses up an automatic move with a NotTaken entry.
func (d *decider) skipTransition(a *alarm, reason journal.NotTakenReason) error {
	e := d.draftAlarm(a, journal.NotTaken)
	d.describeTrigger(e, a)
	e.Deadline.Reason = reason
	return d.emit(e)
}

// describeTrigger records in the draft of an automatic move what triggered it.
func (d *env) describeTrigger(e *journal.Entry, a *alarm) {
	e.Event = a.transition.Event
	if a.byParent {
		e.Actor = journal.Parent
	}
	if a.child != nil {
		e.Child.ID = a.child.ID
	}
	if t := d.triggerTimer(a.transition); t != nil {
		e.Deadline.Timer = t.Name
		e.Deadline.Run = t.Run
		e.Deadline.Due = t.Due
	}
}
