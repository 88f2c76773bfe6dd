package decider

import (
	"fmt"
	"sort"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/sla"
)

// This file keeps the timers of a request (a child case that asks another office for work) in step with its parent.
// When the parent is suspended or resumed, or extends the request, the parent's entry carries a notice for the request.
// The notice is delivered later, and perhaps more than once. The request records the change with effect from the time
// of the parent's entry.
//
// The request may time out while a notice is still on its way. To detect this race, the parent counts the changes that
// it has sent, and a request that times out reports how many changes it had received. If the request's count is lower,
// the timeout has "crossed" a notice and does not count as an answer; see isCrossed.

// suspendRequests adds a notice to e, the draft entry that suspends the case, for each child case whose answer is still
// awaited. Each child is suspended too when its notice is delivered.
func (d *env) suspendRequests(e *journal.Entry) {
	for i := range d.c.Children {
		if child := &d.c.Children[i]; d.c.IsOpenRequest(child) {
			e.Notices = append(e.Notices, journal.ChildNotice{
				ID: child.ID, District: child.District, Change: journal.NoticeSuspends,
			})
		}
	}
}

// resumeRequests tells the case's children to resume, by adding notices to e, the draft entry that ends the case's
// suspension. A notice goes to each child whose answer is still awaited, and to each child that was told to suspend.
//
// A child that was told to suspend gets the notice even if it has ended since. It could be reopened before the notice
// to suspend reaches it, and would otherwise stay suspended.
func (d *decider) resumeRequests(e *journal.Entry) (err error) {
	for i := range d.c.Children {
		child := &d.c.Children[i]
		if !d.c.IsOpenRequest(child) && !child.AwaitsResumption {
			continue
		}

		due := child.Due
		if child.Open() {
			due, err = d.dueAfterPause(child, d.c.SuspensionUntil(e))
			if err != nil {
				return err
			}
		}
		notice := journal.ChildNotice{ID: child.ID, District: child.District, Change: journal.NoticeResumes, Due: due}
		e.Notices = append(e.Notices, notice)
	}
	return nil
}

// dueAfterPause returns when a child case's answer is due once the given pause is added to the child's earlier pauses,
// or zero if the child has no due date. The result is only an estimate, because it uses the parent's calendar and the
// child's district may have another.
func (d *decider) dueAfterPause(child *casefile.Child, pause calendar.Pause) (due time.Time, err error) {
	if child.Due.IsZero() {
		return time.Time{}, nil
	}

	limit := child.Limit
	if child.WasExtended() {
		limit, err = d.limitEndingAt(child.Due, child.RequestedAt, child.Pauses)
		if err != nil {
			return time.Time{}, err
		}
	}
	return d.counter().LimitDue(limit, child.RequestedAt, child.PausesWith(pause))
}

// isCrossed reports whether a child case timed out unfairly, so that its parent must disregard the timeout. It applies
// only to a child that asks another office to agree or object, and is false if end is not a timeout.
//
// The parent notifies the child of each suspension, resumption and extension. A timeout is unfair if one of those
// notices was still on its way, like letters crossing in the post. It is also unfair if the parent has been suspended
// at any time since the timeout, because a reopened child may never have been sent a notice.
func (d *env) isCrossed(child *casefile.Child, end *ChildEnd) bool {
	if !end.IsSilent || !declaration(d.m, child).IsOpinion() {
		return false
	}
	return end.Followed < child.Changes || d.c.Suspended() || end.At.Before(child.SuspendedUntil)
}

// followParent handles the notice, in d.cmd, that this case's parent has been suspended or resumed, or has extended
// this case's due date. It ignores a repeated or outdated notice, and returns [ErrNotRelated] if the case has no
// parent.
func (d *decider) followParent(now time.Time) error {
	if d.c.Parent.Case == "" {
		return fmt.Errorf("%w: %s", ErrNotRelated, d.cmd.Event)
	}

	lastArrived := d.c.Fold.Followed.Suspension
	if d.cmd.Event == journal.EventParentExtended {
		lastArrived = d.c.Fold.Followed.Extension
	}
	// Ignore a notice that was recorded already, or that a later notice of its kind has overtaken.
	if d.cmd.Sender.Seq <= lastArrived {
		return nil
	}
	return d.followChange(d.cmd, now)
}

// followMissedExtension is called after a child case is reopened. If the parent extended the child's due date and the
// notice arrived while the child was ended, followMissedExtension applies that extension now.
func (d *decider) followMissedExtension(now time.Time) error {
	followed := d.c.Fold.Followed
	if followed.MissedDue == 0 {
		return nil
	}

	missed := Command{Event: journal.EventParentExtended, SentAt: followed.MissedFrom}
	missed.Sender.Seq = followed.Extension
	missed.Request.Due = followed.MissedDue
	return d.followChange(&missed, now)
}

// followChange records in a child case that its parent has been suspended or resumed, or has extended the child's due
// date. The change parameter is the parent's notice. The new entry pauses, resumes or extends the child's timers
// accordingly, and is written even if no timer changes.
func (d *decider) followChange(change *Command, now time.Time) error {
	// The kind stays RequestChanged unless the notice pauses or resumes the timers. Even a notice that changes no timer
	// is recorded, so that older notices are ignored afterwards, and because it may decide whether the case can end a
	// suspension of its own; see [casefile.Case.IsSuspensionProlonged].
	e := d.draft(now, journal.RequestChanged)
	e.Event = change.Event
	e.Actor = journal.Parent
	e.Child = journal.RelativeEvent{ID: d.c.Parent.Case, Seq: change.Sender.Seq}
	if e.Event == journal.EventParentExtended {
		e.Request.Due = change.Request.Due
	}
	// Backdate the entry to when the parent made the change, as far as this case's timers allow. A zero Effective means
	// the time of the entry.
	if from := calendar.Later(change.SentAt, d.c.EarliestEffect(e.Event)); from.Before(now) {
		e.Effective = from
	}
	d.setFacts(nil, "", e.At)

	switch {
	case d.c.Ended(): // no timer runs, but record the notice so that a repeat has no effect after a reopening
		return d.emit(e)
	case e.Event == journal.EventParentExtended:
		return d.followExtension(e)
	case e.Event == journal.EventParentSuspended && !d.c.Suspended():
		return d.followSuspension(e)
	case e.Event == journal.EventParentResumed && d.c.IsSuspendedByParent():
		e.Kind = journal.Resumed
		return d.resume(e)
	}
	// No timer changes: the case was already suspended, or there is no suspension by the parent to end.
	return d.emit(e)
}

// followSuspension suspends a child case because its parent was suspended. It completes and emits the draft entry e,
// which pauses the child's timers from the time at which e takes effect. Deadlines recorded as missed after that time
// are retracted.
func (d *decider) followSuspension(e *journal.Entry) error {
	from := e.EffectiveAt()
	e.Kind = journal.Suspended
	e.Suspension.Event = journal.EventParentSuspended
	e.Suspension.Since = from
	if err := d.pauseAll(e); err != nil {
		return err
	}

	if err := d.emit(e); err != nil {
		return err
	}
	return d.retractAfter(from) // these deadlines would not have passed if the notice had arrived at once
}

// followExtension extends a child case to the date that its parent has granted (draft.Request.Due), and emits draft. If
// the current step has a due date, the step gains as much working time as the case. If the new date is not later than
// the old date in this district's calendar, draft is emitted without any change to the timers.
func (d *decider) followExtension(draft *journal.Entry) error {
	from := draft.EffectiveAt()
	due, err := sla.Counter{Calendar: d.cal}.DateDue(draft.Request.Due, calendar.Ending{})
	if err != nil {
		return err
	}

	timer := d.c.ResultTimer()
	if timer == nil { // no active timer gives the case a due date, as when it has no case timer and is waiting
		return d.emit(draft)
	}
	oldDue, err := d.counter().UnpausedDue(timer)
	if err != nil {
		return err
	}
	// oldDue is zero if the timer has no limit or ends beyond the calendar, and then there is nothing to extend. The
	// new date is zero too if it lies beyond the calendar, and is then ignored.
	if oldDue.IsZero() || !due.After(oldDue) {
		return d.emit(draft)
	}

	stepDue, err := d.stepDueAfter(oldDue, due)
	if err != nil {
		return err
	}
	if err := d.moveDue(draft, timer.Name, due); err != nil {
		return err
	}
	// If the case has no case timer, timer is the step timer, which has just been extended.
	if !stepDue.IsZero() && timer.Name != sla.StepTimer {
		if err := d.moveDue(draft, sla.StepTimer, stepDue); err != nil {
			return err
		}
	}

	if err := d.emit(draft); err != nil {
		return err
	}
	// Retract deadlines that passed while the notice was on its way. Lateness from before the extension stays on
	// record.
	return d.retractAfter(from)
}

// stepDueAfter returns the new due date of the current step when the case's due date is extended from oldDue to newDue.
// The step gains the same working time: if the case gains 16 working hours, so does the step. A step that was due at
// oldDue becomes due at newDue. The zero time means that the step's due date does not change.
func (d *decider) stepDueAfter(oldDue, newDue time.Time) (time.Time, error) {
	stepDue, err := d.counter().UnpausedDue(&d.c.StepTimer)
	if err != nil {
		return time.Time{}, err
	}

	gained := calendar.Limit{N: d.counter().WorkingMinutes(oldDue, newDue), Unit: calendar.WorkingMinute}
	switch {
	case stepDue.Equal(oldDue):
		return newDue, nil
	case stepDue.IsZero() || gained.N == 0:
		return time.Time{}, nil
	}
	return d.counter().LimitDue(sla.Limit{Limit: gained}, stepDue, nil)
}

// moveDue extends the named timer to a new due date, by adding a timer change to the draft entry e. The timer gets a
// new limit that ends on that date; see limitEndingAt.
func (d *decider) moveDue(e *journal.Entry, name string, due time.Time) error {
	timer := d.draftTimer(e, name)
	// Leave out a pause that is still in progress, because its length is unknown. It postpones the due date when it
	// ends.
	ended := timer.Pauses
	if timer.Paused() {
		ended = ended[:len(ended)-1]
	}
	limit, err := d.limitEndingAt(due, timer.Started, ended)
	if err != nil {
		return err
	}
	oldDue, err := d.counter().UnpausedDue(timer)
	if err != nil {
		return err
	}

	// BaseLimit is the limit without extensions. The new limit may be in a different unit from the old one, so it
	// replaces BaseLimit instead of being added to it. Added records the working time that the timer gains.
	added := calendar.Limit{N: d.counter().WorkingMinutes(oldDue, due), Unit: calendar.WorkingMinute}
	change := sla.Change{Kind: sla.Follow, Added: added, BaseLimit: limit, FirstLimit: d.firstLimit(timer)}
	timer.Limit = limit
	return d.addExtension(e, timer, change)
}

// followCommand is the part of [CommandOf] for an entry in which a child case recorded that its parent was suspended or
// resumed, or extended the child's due date. It rebuilds the command that delivered that notice.
func followCommand(e *journal.Entry) *Command {
	return &Command{
		Event:   string(e.Change()),
		Actor:   journal.Parent,
		Sender:  Sender{Case: e.Child.ID, Seq: e.Child.Seq},
		SentAt:  e.EffectiveAt(),
		Request: e.Request,
	}
}

// limitEndingAt converts a due date into a time limit: it returns the limit that, counted from start and not during
// pauses, ends at due. All pauses must have ended.
//
// The limit is in working days if a whole number of them ends exactly at due. Otherwise it is in working minutes,
// rounded down but at least 1. For example, with a five-day week, Monday to closing time on the next Monday is 5
// working days, while 09:00 to 11:00 on one working morning is 120 working minutes.
func (d *decider) limitEndingAt(due, start time.Time, pauses []calendar.Pause) (sla.Limit, error) {
	inDays := func(n int) sla.Limit {
		return sla.Limit{Limit: calendar.Limit{N: int64(max(n, 1)), Unit: calendar.WorkingDay}}
	}

	// The number of calendar days is an upper bound for the search. A count that fails or goes beyond the calendar is
	// treated as too long.
	calendarDays := int(d.cal.DateOf(due) - d.cal.DateOf(start))
	days := sort.Search(max(calendarDays, 0), func(n int) bool {
		end, _ := d.counter().LimitDue(inDays(n), start, pauses)
		return !calendar.IsLater(due, end)
	})
	end, err := d.counter().LimitDue(inDays(days), start, pauses)
	if err != nil {
		return sla.Limit{}, err
	}
	if end.Equal(due) {
		return inDays(days), nil
	}

	// No whole number of days ends at due, so use the working time until due, minus the pauses.
	allowed := d.cal.Between(start, calendar.Later(start, due))
	for _, pause := range pauses {
		allowed -= d.cal.Between(calendar.Earliest(pause.From, due), calendar.Earliest(pause.To, due))
	}
	minutes := max(int64(allowed/time.Minute), 1) // the calendar accepts no limit of 0 minutes
	return sla.Limit{Limit: calendar.Limit{N: minutes, Unit: calendar.WorkingMinute}}, nil
}
