package decider

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// maxFired limits the number of alarms that one call of fireTimers fires, as a guard against an endless loop. The
// procedure compiler rejects cycles of automatic transitions (diagnostic C17), so only a bug can reach the limit.
const maxFired = 100_000

// fireTimers brings the case up to date with everything that happens automatically at or before now, such as expiries,
// warnings and automatic transitions. It adds their entries to the decision one at a time. It then sets Decision.Wake
// to the time of the next such event, or to zero if there is none.
func (d *decider) fireTimers(now time.Time) error {
	for range maxFired {
		// A child case may have been reopened after this case acted on its answer. Ask a unit head whether this case
		// should go back and wait for a new answer. Going back is a correction, and only one correction can be pending
		// at a time, so the question may be delayed until an earlier one is decided.
		if child := d.c.ChildPendingRollback(); child != nil {
			if err := d.requestRollback(child); err != nil {
				return err
			}
		}

		// The case's field values may now require it to consult other offices, each in a child case. Open those
		// children first, so that a transition which waits for all child cases waits for them too.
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

// draftAlarm starts the journal entry for an alarm, such as an expiry. The entry is normally dated at the alarm's time.
// If the case already has a later entry, the new one gets that entry's time, to keep the journal in order. Its
// Effective field then holds the alarm's time.
func (d *decider) draftAlarm(a *alarm, kind journal.Kind) *journal.Entry {
	if !a.at.Before(d.c.At) {
		return d.draft(a.at, kind)
	}
	e := d.draft(d.c.At, kind)
	e.Effective = a.at
	return e
}

// fire carries out a scheduled event, such as an expiry or an automatic transition, and adds its entry to the decision.
func (d *decider) fire(a *alarm) error {
	switch a.rank {
	case rankSupplied:
		return d.endWait(d.draftAlarm(a, journal.Supplied))
	case rankResume:
		return d.resume(d.draftAlarm(a, journal.Resumed))
	case rankPaidUp, rankTransition, rankReminder:
		return d.takeAutomatic(a)
	}
	return d.recordDeadline(a)
}

// recordDeadline adds an entry to the decision when a timer reaches one of its dates. That may be a warning time, the
// due date, or the date promised in an apology for a delay.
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
	case a.rank == rankWarning:
		e.Kind = journal.Warned
		e.Deadline.WarningIndex = a.warningIndex
		e.Deadline.Class = d.classOfWarning(a)
	case a.timer.Name == sla.StepTimer && d.c.Wait != "":
		// The step was a wait for somebody else or for a date, so the assignee is not late. This applies only to the
		// step timer: a declared deadline that expires during a wait still makes the case overdue.
		e.Deadline.Class = journal.WaitOver
	case d.m.IsPeriod(a.timer.Name):
		e.Deadline.Class = journal.WaitOver
	default:
		e.Deadline.Class = journal.Overdue
	}

	return d.emit(e)
}

// takeAutomatic makes an automatic transition that has become due, such as a timeout. If the transition is refused or
// has to be skipped, it records a NotTaken entry instead. Without that entry, the same alarm would fire again at once.
func (d *decider) takeAutomatic(trigger *alarm) error {
	d.setView(calendar.Later(trigger.at, d.c.At)) // the time that draftAlarm gives the entry

	input := cmp.Or(d.inputOf(trigger), &journal.Entry{})
	input.Event = trigger.transition.Event
	if trigger.rank == rankPaidUp {
		input.Data = d.inputOfPaidUp(trigger.transition)
	}
	if err := d.compute(input, atAutomaticTransition, trigger.at); err != nil {
		return d.skipIfRefused(trigger, err)
	}
	way, err := d.chooseRoute(trigger.transition, input, trigger.at)
	if err != nil {
		return d.skipIfRefused(trigger, err)
	}
	// The case may be a request for another office's opinion. If that office's district did not accept the request, the
	// office may never have seen it, so a timeout must not count as its answer.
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
	if way.to != nil { // the case leaves its state as of trigger.at, so withdraw any later expiries and warnings
		if err := d.retractAfter(trigger.at); err != nil {
			return d.skipIfRefused(trigger, err)
		}
	}

	e := d.draftAlarm(trigger, journal.Moved)
	d.describeTrigger(e, trigger)
	if way.to == nil {
		d.recordAnchor(e, trigger.transition)
	}
	e.IsSilence = d.endsInSilence(trigger, way.to)
	// If the case is a request that times out unanswered, record how many suspensions, resumptions and extensions it
	// has received from its parent case. The parent can then tell whether one arrived too late; see
	// [casefile.ChildCrossed].
	if e.IsSilence {
		e.Child.Followed = d.c.Fold.Followed.Count
	}
	// input holds the computed values and, if another office chose the transition, the data from its answer.
	e.Reason = input.Reason
	e.Data = append(e.Data, input.Data...)
	e.Documents = append(e.Documents, input.Documents...)
	d.markUnchanged(e, input.Unchanged)
	if err := d.takeTransition(e, next); err != nil {
		d.drop()
		return d.skipIfRefused(trigger, err)
	}
	return nil
}

// endsInSilence reports whether an automatic transition ends a child case because nobody answered in time. The parent
// case may treat such silence as an answer. destination is the state that the transition leads to, or nil.
//
// A state that only waits for a date expects no answer, so its timeout does not count.
func (d *env) endsInSilence(a *alarm, destination *procedure.State) bool {
	isTimeout := a.transition.Automatic() &&
		(a.transition.After.Kind == procedure.TriggerLimit || d.triggerTimer(a.transition) != nil)
	isChild := d.c.Parent.Case != ""
	endsCase := destination != nil && destination.Final()
	return isTimeout && isChild && endsCase && d.c.Wait != procedure.WaitsForDate
}

// endsUnanswerable reports whether a timeout would end this child case as unanswered, although nobody could have
// answered. The caller then skips the timeout, so that the parent does not take the silence for an answer.
//
// Nobody could have answered if no officer is eligible to work on the child case. The same is true if the parent had
// ended the child case, and reopened it only after its time ran out.
func (d *decider) endsUnanswerable(a *alarm, to *procedure.State) bool {
	if !d.endsInSilence(a, to) {
		return false
	}

	// If the parent reopened this child case in the current decision, the child was still ended when its time ran out.
	isReopeningByParent := func(e journal.Entry) bool { return e.Kind == journal.Reopened && e.Actor == journal.Parent }
	if slices.ContainsFunc(d.out.Entries, isReopeningByParent) {
		return true
	}

	// If the case waits for the applicant, the applicant can answer even when the unit has no officer.
	return d.c.Wait != procedure.WaitsForApplicant && len(d.c.EligibleOfficers(d.view)) == 0
}

// skipIfRefused handles an error from an automatic transition, such as one triggered by a timeout. If err is a
// [casefile.Refusal], it records in the journal that the transition was skipped and why, so that the alarm does not
// fire again. Any other error is returned unchanged.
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

// retractAfter withdraws each expiry and warning that took effect after the given time, by adding Retracted entries.
//
// It is needed when an event is recorded late. For example, news of an extension may reach a child case only after its
// old due date has passed. fireTimers then records again the deadlines that still apply.
func (d *decider) retractAfter(from time.Time) error {
	for i := 0; i < len(d.c.Fold.Deadlines); {
		passed := &d.c.Fold.Deadlines[i]
		if !passed.At.After(from) {
			i++
			continue
		}

		// Do not advance i, because retracting removes the deadline from the list.
		if err := d.retractDeadline(passed); err != nil {
			return err
		}
	}
	return nil
}

// retractDeadline withdraws an expiry or warning that was recorded earlier and no longer applies. It adds a Retracted
// entry to the decision.
func (d *decider) retractDeadline(passed *casefile.PassedDeadline) error {
	e := d.draft(d.c.At, journal.Retracted)
	e.Deadline = passed.DeadlineEvent
	e.Deadline.Retracts = passed.Seq
	return d.emit(e)
}

// skipTransition records why an automatic transition was not made when it became due. It adds a NotTaken entry to the
// decision, which keeps the alarm from firing again.
func (d *decider) skipTransition(a *alarm, reason journal.NotTakenReason) error {
	e := d.draftAlarm(a, journal.NotTaken)
	d.describeTrigger(e, a)
	d.recordAnchor(e, a.transition)
	e.Deadline.Reason = reason
	return d.emit(e)
}

// describeTrigger fills in e, the new journal entry for an automatic transition. It records the transition's event and
// what triggered it: the parent case, a child case, or a timer's expiry.
func (d *env) describeTrigger(e *journal.Entry, a *alarm) {
	e.Event = a.transition.Event
	if a.rank == rankReminder {
		e.Deadline.Class = journal.Reminder
	}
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

// recordAnchor records in e the date for which trans was tried, if its limit depends on one; see afterLimit. e is the
// new entry of that attempt, which leaves the case in its state.
func (d *env) recordAnchor(e *journal.Entry, trans *procedure.Transition) {
	if trans.Automatic() && trans.After.Kind == procedure.TriggerLimit && d.rules().FollowsMovedDates() {
		e.Deadline.Due = d.anchorOf(trans.After.Limit)
	}
}
