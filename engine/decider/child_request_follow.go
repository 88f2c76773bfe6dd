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

// An open request is suspended, resumed and extended by its case. The case's entry has a notice for it, which is
// delivered later, and perhaps more than once. The request records the change with effect from the time of that entry.
//
// Meanwhile its limit may run out. So the case counts the changes that it has sent, the request counts those that it
// has followed, and its silence reports that number. If it is too low, the two have crossed.

// suspendRequests adds to the draft of a suspension a notice for each open request.
func (d *env) suspendRequests(e *journal.Entry) {
	for i := range d.c.Children {
		if child := &d.c.Children[i]; d.c.IsOpenRequest(child) {
			e.Notices = append(e.Notices, journal.ChildNotice{ID: child.ID, District: child.District, Change: journal.NoticeSuspends})
		}
	}
}

// resumeRequests adds a notice to a draft that ends the case's suspension, for each request that is open or was sent
// that suspension. One that has ended may yet be reopened, and only then receive the suspension.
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

// dueAfterPause returns when a request is due after one more pause, as far as the case's own calendar tells.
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

// isCrossed reports whether an opinion ended in a silence that does not count: it had not followed every change that
// the case has sent it, or the case has been suspended at any time since. The count alone would miss a request whose
// reopening was still on its way, because the case sends nothing to one that it takes to have ended.
func (d *env) isCrossed(child *casefile.Child, end *ChildEnd) bool {
	if !end.IsSilent || !declaration(d.m, child).IsOpinion() {
		return false
	}
	return end.Followed < child.Changes || d.c.Suspended() || end.At.Before(child.SuspendedUntil)
}

// followParent records a change that the parent has made to the time of this request.
func (d *decider) followParent(now time.Time) error {
	if d.c.Parent.Case == "" {
		return fmt.Errorf("%w: %s", ErrNotRelated, d.cmd.Event)
	}

	lastArrived := d.c.Fold.Followed.Suspension
	if d.cmd.Event == journal.EventParentExtended {
		lastArrived = d.c.Fold.Followed.Extension
	}
	// The delivery may be repeated, or a later one of its kind may have overtaken it.
	if d.cmd.Sender.Seq <= lastArrived {
		return nil
	}
	return d.followChange(d.cmd, now)
}

// followMissedExtension gives a request that has just been reopened any extension that had found it ended.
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

// followChange emits the entry that records a delivery of the parent's change.
func (d *decider) followChange(change *Command, now time.Time) error {
	// The entry keeps this kind for an extension, and for a delivery that pauses or resumes no timer. That must still
	// outdate older ones, and may begin or end a prolonged suspension; see IsSuspensionProlonged.
	e := d.draft(now, journal.RequestChanged)
	e.Event = change.Event
	e.Actor = journal.Parent
	e.Child = journal.RelativeEvent{ID: d.c.Parent.Case, Seq: change.Sender.Seq}
	if e.Event == journal.EventParentExtended {
		e.Request.Due = change.Request.Due
	}
	// A late delivery takes effect when the parent made the change, as far as the request's timers allow. Effective
	// stays zero if that is the time of the entry.
	if from := calendar.Later(change.SentAt, d.c.EarliestEffect(e.Event)); from.Before(now) {
		e.Effective = from
	}
	d.setFacts(nil, "", e.At)

	switch {
	case d.c.Ended(): // no timer runs, but the record keeps a repeated delivery from acting after a reopening
		return d.emit(e)
	case e.Event == journal.EventParentExtended:
		return d.followExtension(e)
	case e.Event == journal.EventParentSuspended && !d.c.Suspended():
		return d.followSuspension(e)
	case e.Event == journal.EventParentResumed && d.c.IsSuspendedByParent():
		e.Kind = journal.Resumed
		return d.resume(e)
	}
	// A suspension has found the request suspended already, or a resumption has found no suspension by the parent to
	// end.
	return d.emit(e)
}

// followSuspension completes and emits the draft that suspends a request with its case.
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
	return d.retractAfter(from) // nothing would have run out if the notice had arrived at once
}

// followExtension completes and emits the draft that moves the due date of a request. A step with a due date gains as
// much working time as the request does. A date that is not later by this district's calendar changes no timer.
func (d *decider) followExtension(draft *journal.Entry) error {
	from := draft.EffectiveAt()
	due, err := sla.Counter{Calendar: d.cal}.DateDue(draft.Request.Due, calendar.Ending{})
	if err != nil {
		return err
	}

	timer := d.c.ResultTimer()
	if timer == nil { // no active timer sets the request's due date, as when it declares none and waits for somebody
		return d.emit(draft)
	}
	oldDue, err := d.counter().UnpausedDue(timer)
	if err != nil {
		return err
	}
	// Without a limit, or beyond the calendar, oldDue is zero and there is no date to move. due is zero beyond the
	// calendar too, and then counts as not later.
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
	// In a request without a declared timer, the step's timer is the one that has just been moved.
	if !stepDue.IsZero() && timer.Name != sla.StepTimer {
		if err := d.moveDue(draft, sla.StepTimer, stepDue); err != nil {
			return err
		}
	}

	if err := d.emit(draft); err != nil {
		return err
	}
	// A deadline that passed while the extension was on its way is lifted. Lateness from before the extension stays.
	return d.retractAfter(from)
}

// stepDueAfter returns when the current step is due once the due date of the request has moved, or zero if it stays.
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

// moveDue adds to the draft the change that gives a timer the limit with which it is due at an instant.
func (d *decider) moveDue(e *journal.Entry, name string, due time.Time) error {
	timer := d.draftTimer(e, name)
	// A pause that has not ended has no length yet, so it is left out. It postpones the due date when it ends.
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

	// The new limit may have another unit, so it replaces the base instead of adding to it.
	added := calendar.Limit{N: d.counter().WorkingMinutes(oldDue, due), Unit: calendar.WorkingMinute}
	change := sla.Change{Kind: sla.Follow, Added: added, BaseLimit: limit, FirstLimit: d.firstLimit(timer)}
	timer.Limit = limit
	return d.addExtension(e, timer, change)
}

// followCommand rebuilds the delivery behind an entry that [journal.Entry.IsFromParent].
func followCommand(e *journal.Entry) *Command {
	return &Command{
		Event:   string(e.Change()),
		Actor:   journal.Parent,
		Sender:  Sender{Case: e.Child.ID, Seq: e.Child.Seq},
		SentAt:  e.EffectiveAt(),
		Request: e.Request,
	}
}

// limitEndingAt returns a limit that is due at an instant, or near it, if it is counted from start, with pauses that
// have all ended. It is in working days if some number of them ends exactly then, and otherwise in working minutes,
// rounded down but at least one.
func (d *decider) limitEndingAt(due, start time.Time, pauses []calendar.Pause) (sla.Limit, error) {
	inDays := func(n int) sla.Limit {
		return sla.Limit{Limit: calendar.Limit{N: int64(max(n, 1)), Unit: calendar.WorkingDay}}
	}

	// There are no more working days than days. A count that fails or leaves the calendar is taken to be too long.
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

	// No number of days ends at that instant, so take the working time until then, less what was paused of it.
	allowed := d.cal.Between(start, calendar.Later(start, due))
	for _, pause := range pauses {
		allowed -= d.cal.Between(calendar.Earliest(pause.From, due), calendar.Earliest(pause.To, due))
	}
	minutes := max(int64(allowed/time.Minute), 1) // the calendar accepts no limit of 0 minutes
	return sla.Limit{Limit: calendar.Limit{N: minutes, Unit: calendar.WorkingMinute}}, nil
}
