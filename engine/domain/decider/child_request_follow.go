package decider

import (
	"fmt"
	"sort"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
)

// This file keeps the timers of a request in step with its parent. When the parent is suspended or resumed, or extends
// the request, the parent's entry carries a notice for the request. The notice is delivered later, and perhaps more
// than once. The request records the change with effect from the time of the parent's entry.
//
// The request may time out while a notice is still on its way. To detect this race, the parent counts the changes that
// it has sent, and a request that times out reports how many changes it had received. If the request's count is lower,
// the timeout has "crossed" a notice and does not count as an answer; see isCrossed.

// suspendRequests passes a case's suspension on to the child cases that have yet to answer it. e is the new journal
// entry that records the suspension. It gets a notice for each such child, and the child is suspended when its notice
// is delivered.
func (d *env) suspendRequests(e *journal.Entry) {
	for i := range d.c.Children {
		if child := &d.c.Children[i]; d.c.IsOpenRequest(child) {
			e.Notices = append(e.Notices, journal.ChildNotice{
				ID: child.ID, District: child.District, Change: journal.NoticeSuspends,
			})
		}
	}
}

// resumeRequests tells the case's children to resume, by adding notices to e, the journal entry that ends the case's
// suspension. A notice goes to each child whose answer is still awaited, and to each child that was told to suspend.
//
// A child that was told to suspend is notified even if it has ended. Otherwise it could be reopened, receive a delayed
// notice to suspend, and never resume.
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

// isCrossed reports whether a child case, which asks another office for its opinion, timed out unfairly. Its parent
// must disregard such a timeout. The result is false for any other child or ending.
//
// When the parent is suspended, or extends the child's due date, it sends the child a notice. The child gets more time
// only once that notice arrives. A timeout is unfair if:
//
//   - a notice was still on its way, like letters crossing in the post; or
//   - the parent was suspended at or after the timeout. This rule covers a reopened child, which may never have had a
//     notice.
func (d *env) isCrossed(child *casefile.Child, end *ChildEnd) bool {
	if !end.IsSilent || !child.Declaration(d.m).IsOpinion() {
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

// followChange handles a notice from a parent case to its child. The notice says that the parent has been suspended or
// resumed, or has extended the child's due date. followChange writes a journal entry that pauses, resumes or extends
// the child's timers accordingly. It writes the entry even if no timer changes.
func (d *decider) followChange(change *Command, now time.Time) error {
	// Record the notice even if it changes no timer, so that older notices are ignored afterwards.
	// [casefile.Case.IsSuspensionProlonged] depends on the record too. The entry's kind is replaced below if the case
	// is suspended or resumed.
	e := d.draft(now, journal.RequestChanged)
	e.Event = change.Event
	e.Actor = journal.Parent
	e.Child = journal.RelativeEvent{ID: d.c.Parent.Case, Seq: change.Sender.Seq}
	if e.Event == journal.EventParentExtended {
		e.Request.Due, e.Request.Limit = change.Request.Due, change.Request.Limit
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
	case e.Request.Limit != sla.Limit{}:
		return d.followLimit(e)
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

// followSuspension suspends a child case because its parent was suspended. It fills in and emits the journal entry e.
//
// The parent's notice may arrive late, so e may be backdated. The timers are paused from e.EffectiveAt(), and any
// deadline recorded as missed after that time is retracted.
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

// followExtension extends a child case to the date that its parent has granted (draft.Request.Due), and emits the given
// journal entry. If the current step has a due date, the step gains as much working time as the case. If the new date
// is not later than the old one, the entry changes no timer.
func (d *decider) followExtension(draft *journal.Entry) error {
	from := draft.EffectiveAt()
	due, err := sla.Counter{Calendar: d.cal}.DateDue(draft.Request.Due, calendar.Ending{})
	if err != nil {
		return err
	}

	timer := d.resultTimer()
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
	// Extend the step timer too, unless it is the timer that was just extended.
	if !stepDue.IsZero() && timer.Name != sla.StepTimer {
		if err := d.moveDue(draft, sla.StepTimer, stepDue); err != nil {
			return err
		}
	}

	if err := d.emit(draft); err != nil {
		return err
	}
	// A deadline may have passed after the parent granted the extension, but before this case heard of it. Retract any
	// record of missing such a deadline. Lateness from before the extension stays on record.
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

// moveDue extends the named timer to a new due date, by adding a timer change to e, the journal entry being built. The
// timer gets a new limit that ends on that date; see limitEndingAt.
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

	// BaseLimit normally excludes extensions. Replace it here instead of adding to it, because the new limit may use a
	// different unit of time. Record the working time that the timer gains in change.Added.
	added := calendar.Limit{N: d.counter().WorkingMinutes(oldDue, due), Unit: calendar.WorkingMinute}
	change := sla.Change{Kind: sla.Follow, Added: added, BaseLimit: limit, FirstLimit: d.firstLimit(timer)}
	timer.Limit = limit
	return d.addExtension(e, timer, change)
}

// followCommand rebuilds the command that produced entry e, for [CommandOf]. The entry must record a notice that a
// child case received from its parent, about a suspension, a resumption or an extension.
func followCommand(e *journal.Entry) *Command {
	return &Command{
		Event:   string(e.Change()),
		Actor:   journal.Parent,
		Sender:  Sender{Case: e.Child.ID, Seq: e.Child.Seq},
		SentAt:  e.EffectiveAt(),
		Request: e.Request,
	}
}

// limitEndingAt converts a due date into a time limit that counts from the given start and excludes the given pauses.
// All pauses must have ended.
//
// The limit is in working days if a whole number of them fits exactly. Otherwise it is in working minutes, rounded down
// but at least 1. For example, with a five-day week, Monday to closing time on the next Monday is 5 working days, while
// 09:00 to 11:00 on one working morning is 120 working minutes.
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

	// No whole number of days fits, so use the working time up to the due date, minus the pauses.
	allowed := d.cal.Between(start, calendar.Later(start, due))
	for _, pause := range pauses {
		allowed -= d.cal.Between(calendar.Earliest(pause.From, due), calendar.Earliest(pause.To, due))
	}
	minutes := max(int64(allowed/time.Minute), 1) // the calendar accepts no limit of 0 minutes
	return sla.Limit{Limit: calendar.Limit{N: minutes, Unit: calendar.WorkingMinute}}, nil
}
