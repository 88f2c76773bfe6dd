package casefile

import (
	"fmt"
	"slices"
	"sort"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// An open request is suspended, resumed and extended by its case. The case's entry has a notice for it, which is
// delivered later, and perhaps more than once. The request records the change with effect from the time of that entry.
//
// Meanwhile its limit may run out. So the case counts the changes that it has sent, the request counts those that it
// has followed, and its silence reports that number. If it is too low, the two have crossed.

// The deliveries by which a request follows its case. Their names cannot be those of moves.
const (
	EventParentSuspended = "parent.suspended"
	EventParentResumed   = "parent.resumed"
	EventParentExtended  = "parent.extended"
)

// NoticeChange is a change to the time of a request. Its value is the event by which it is delivered.
type NoticeChange string

// The changes.
const (
	NoticeSuspends NoticeChange = EventParentSuspended
	NoticeResumes  NoticeChange = EventParentResumed
	NoticeExtends  NoticeChange = EventParentExtended
)

// parentChanges is what a request remembers of its parent's changes.
type parentChanges struct {
	count      int   // the changes that it has followed
	suspension int64 // the last entry of the parent whose suspension or resumption has arrived
	extension  int64 // the last entry of the parent whose extension has arrived
	// prolongs means that the parent's suspension found the request suspended already, and is still in force.
	prolongs bool

	// missedDue is the date of an extension that found the request ended, until a reopening lets it follow that.
	// missedFrom is when that extension takes effect.
	missedDue  calendar.Date
	missedFrom time.Time

	reopened time.Time // when its own office last reopened it, or zero
}

// suspendRequests adds to the draft of a suspension a notice for each open request.
func (d *env) suspendRequests(e *Entry) {
	for i := range d.c.Children {
		if child := &d.c.Children[i]; d.c.isOpenRequest(child) {
			e.Notices = append(e.Notices, ChildNotice{ID: child.ID, District: child.District, Change: NoticeSuspends})
		}
	}
}

// resumeRequests adds a notice to a draft that ends the case's suspension, for each request that is open or was sent
// that suspension. One that has ended may yet be reopened, and only then receive the suspension.
func (d *decider) resumeRequests(e *Entry) (err error) {
	for i := range d.c.Children {
		child := &d.c.Children[i]
		if !d.c.isOpenRequest(child) && !child.awaitsResumption {
			continue
		}

		due := child.Due
		if child.Open() {
			due, err = d.dueAfterPause(child, d.c.suspensionUntil(e))
			if err != nil {
				return err
			}
		}
		notice := ChildNotice{ID: child.ID, District: child.District, Change: NoticeResumes, Due: due}
		e.Notices = append(e.Notices, notice)
	}
	return nil
}

// suspensionUntil returns the period of the case's suspension, given the entry that ends it.
func (c *Case) suspensionUntil(e *Entry) calendar.Pause {
	return calendar.Pause{From: c.Suspension.Since, To: e.EffectiveAt()}
}

// dueAfterPause returns when a request is due after one more pause, as far as the case's own calendar tells.
func (d *decider) dueAfterPause(child *Child, pause calendar.Pause) (due time.Time, err error) {
	if child.Due.IsZero() {
		return time.Time{}, nil
	}

	limit := child.limit
	if child.wasExtended() {
		limit, err = d.limitEndingAt(child.Due, child.RequestedAt, child.pauses)
		if err != nil {
			return time.Time{}, err
		}
	}
	return d.counter().LimitDue(limit, child.RequestedAt, child.pausesWith(pause))
}

// wasExtended reports whether an extension has replaced the limit of a request by a date.
func (ch *Child) wasExtended() bool { return ch.limit.Unit == 0 && !ch.Due.IsZero() }

// pausesWith returns the pauses of a request with the part of another that comes after the request was made.
func (ch *Child) pausesWith(pause calendar.Pause) []calendar.Pause {
	pause.From = calendar.Later(pause.From, ch.RequestedAt)
	if !pause.To.After(pause.From) {
		return ch.pauses
	}
	return append(slices.Clip(ch.pauses), pause) // clipped, because copies of the case share the list
}

// recordChanges notes in the children the changes that an entry sends them, and how long a suspension has lasted. The
// case must not reflect the entry yet.
func (c *Case) recordChanges(e *Entry) {
	// A silence from the time of the suspension may be delivered after the case has resumed. isCrossed needs this time
	// to recognise it.
	if c.Suspended() {
		for i := range c.Children {
			c.Children[i].suspendedUntil = e.EffectiveAt()
		}
	}

	for _, notice := range e.Notices {
		child := c.Child(notice.ID)
		// A notice without a change recalls or reopens the child. The test for nil is a safeguard, because the case
		// sends notices only to its children.
		if child == nil || notice.Change == "" {
			continue
		}

		child.changes++
		switch notice.Change {
		case NoticeSuspends:
			child.awaitsResumption = true
		case NoticeResumes:
			child.awaitsResumption = false
			if child.Open() { // as in resumeRequests, the due date of a request that has ended does not move
				child.pauses = child.pausesWith(c.suspensionUntil(e))
			}
			child.Due = notice.Due
		case NoticeExtends:
			child.limit = sla.Limit{} // the date replaces it; see wasExtended
			child.Due = notice.Due
		}
	}
}

// isCrossed reports whether an opinion ended in a silence that does not count: it had not followed every change that
// the case has sent it, or the case has been suspended at any time since. The count alone would miss a request whose
// reopening was still on its way, because the case sends nothing to one that it takes to have ended.
func (d *env) isCrossed(child *Child, end *ChildEnd) bool {
	if !end.IsSilent || !declaration(d.m, child).IsOpinion() {
		return false
	}
	return end.Followed < child.changes || d.c.Suspended() || end.At.Before(child.suspendedUntil)
}

// followParent records a change that the parent has made to the time of this request.
func (d *decider) followParent(now time.Time) error {
	if d.c.Parent.Case == "" {
		return fmt.Errorf("%w: %s", ErrNotRelated, d.cmd.Event)
	}

	lastArrived := d.c.fold.followed.suspension
	if d.cmd.Event == EventParentExtended {
		lastArrived = d.c.fold.followed.extension
	}
	// The delivery may be repeated, or a later one of its kind may have overtaken it.
	if d.cmd.Sender.Seq <= lastArrived {
		return nil
	}
	return d.followChange(d.cmd, now)
}

// followMissedExtension gives a request that has just been reopened any extension that had found it ended.
func (d *decider) followMissedExtension(now time.Time) error {
	followed := d.c.fold.followed
	if followed.missedDue == 0 {
		return nil
	}

	missed := Command{Event: EventParentExtended, SentAt: followed.missedFrom}
	missed.Sender.Seq = followed.extension
	missed.Request.Due = followed.missedDue
	return d.followChange(&missed, now)
}

// followChange emits the entry that records a delivery of the parent's change.
func (d *decider) followChange(change *Command, now time.Time) error {
	// The entry keeps this kind for an extension, and for a delivery that pauses or resumes no timer. That must still
	// outdate older ones, and may begin or end a prolonged suspension; see isSuspensionProlonged.
	e := d.draft(now, RequestChanged)
	e.Event = change.Event
	e.Actor = Parent
	e.Child = RelativeEvent{ID: d.c.Parent.Case, Seq: change.Sender.Seq}
	if e.Event == EventParentExtended {
		e.Request.Due = change.Request.Due
	}
	// A late delivery takes effect when the parent made the change, as far as the request's timers allow. Effective
	// stays zero if that is the time of the entry.
	if from := calendar.Later(change.SentAt, d.c.earliestEffect(e.Event)); from.Before(now) {
		e.Effective = from
	}
	d.setFacts(nil, "", e.At)

	switch {
	case d.c.Ended(): // no timer runs, but the record keeps a repeated delivery from acting after a reopening
		return d.emit(e)
	case e.Event == EventParentExtended:
		return d.followExtension(e)
	case e.Event == EventParentSuspended && !d.c.Suspended():
		return d.followSuspension(e)
	case e.Event == EventParentResumed && d.c.isSuspendedByParent():
		e.Kind = Resumed
		return d.resume(e)
	}
	// A suspension has found the request suspended already, or a resumption has found no suspension by the parent to
	// end.
	return d.emit(e)
}

// earliestEffect returns the instant before which a late delivery cannot take effect, so that the pauses of each timer
// stay in order. That is when its office last reopened it, or a timer last started, paused or resumed. An extension adds
// no pause, and so may precede a reopening or the current step.
func (c *Case) earliestEffect(event string) time.Time {
	last := calendar.Later(c.Opened, c.Suspension.Since)
	if event != EventParentExtended {
		last = calendar.Later(last, c.fold.followed.reopened)
	}

	for _, timer := range append([]sla.Timer{c.Visit}, c.Timers...) {
		if event != EventParentExtended {
			last = calendar.Later(last, timer.Started)
		}
		for _, pause := range timer.Pauses {
			last = calendar.Later(last, calendar.Later(pause.From, pause.To))
		}
	}
	return last
}

// followSuspension completes and emits the draft that suspends a request with its case.
func (d *decider) followSuspension(e *Entry) error {
	from := e.EffectiveAt()
	e.Kind = Suspended
	e.Suspension.Event = EventParentSuspended
	e.Suspension.Since = from
	if err := d.pauseAll(e); err != nil {
		return err
	}

	if err := d.emit(e); err != nil {
		return err
	}
	return d.liftAfter(from) // nothing would have run out if the notice had arrived at once
}

// followExtension completes and emits the draft that moves the due date of a request. A step with a due date gains as
// much working time as the request does. A date that is not later by this district's calendar changes no timer.
func (d *decider) followExtension(draft *Entry) error {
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
	if !stepDue.IsZero() && timer.Name != sla.Step {
		if err := d.moveDue(draft, sla.Step, stepDue); err != nil {
			return err
		}
	}

	if err := d.emit(draft); err != nil {
		return err
	}
	// A deadline that passed while the extension was on its way is lifted. Lateness from before the extension stays.
	return d.liftAfter(from)
}

// stepDueAfter returns when the current step is due once the due date of the request has moved, or zero if it stays.
func (d *decider) stepDueAfter(oldDue, newDue time.Time) (time.Time, error) {
	stepDue, err := d.counter().UnpausedDue(&d.c.Visit)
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
func (d *decider) moveDue(e *Entry, name string, due time.Time) error {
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

// IsFromParent reports whether the entry records that the parent has suspended, resumed or extended the case.
func (e *Entry) IsFromParent() bool {
	isOfKind := e.Kind == Suspended || e.Kind == Resumed || e.Kind == RequestChanged
	return isOfKind && e.Actor == Parent && e.Child.ID != ""
}

// Change returns the change that an entry records, if [Entry.IsFromParent].
func (e *Entry) Change() NoticeChange {
	if e.Kind == Resumed { // its event is that of every resumption
		return NoticeResumes
	}
	return NoticeChange(e.Event)
}

// record notes a change of the parent that has arrived. A request that has ended does not follow it.
func (f *parentChanges) record(e *Entry, hasEnded bool) {
	if !hasEnded {
		f.count++
	}
	if e.Change() != NoticeExtends {
		f.suspension = e.Child.Seq
		f.prolongs = e.Kind == RequestChanged && e.Change() == NoticeSuspends
		return
	}

	f.extension = e.Child.Seq
	f.missedDue, f.missedFrom = 0, time.Time{}
	if hasEnded {
		f.missedDue, f.missedFrom = e.Request.Due, e.EffectiveAt()
	}
}

// followCommand rebuilds the delivery behind an entry that [Entry.IsFromParent].
func followCommand(e *Entry) *Command {
	return &Command{
		Event:   string(e.Change()),
		Actor:   Parent,
		Sender:  Sender{Case: e.Child.ID, Seq: e.Child.Seq},
		SentAt:  e.EffectiveAt(),
		Request: e.Request,
	}
}

// isSuspendedByParent reports whether the case is a request that is suspended with its case.
func (c *Case) isSuspendedByParent() bool { return c.Suspension.Event == EventParentSuspended }

// isSuspensionProlonged reports whether a suspended case has suspended itself, and cannot resume before its parent
// does. A parent that no longer needs the case will not resume it, and so does not hold it back.
func (c *Case) isSuspensionProlonged() bool {
	return c.fold.followed.prolongs && !c.isSuspendedByParent() && !c.Notified
}

var textParentSuspended = i18n.T("the case that made this request is suspended")

// parentsSuspension stands for the move by which a parent suspends its request, which no procedure declares.
var parentsSuspension = &procedure.Move{
	By:       []string{procedure.ByParent},
	Suspends: &procedure.Suspension{Reason: textParentSuspended},
}

// suspendingMove returns the move that has suspended a case in a state, or nil if the state lacks it.
func (c *Case) suspendingMove(state *procedure.State) *procedure.Move {
	if c.isSuspendedByParent() {
		return parentsSuspension
	}
	return state.Move(c.Suspension.Event)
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
		return !isLater(due, end)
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
		allowed -= d.cal.Between(calendar.Sooner(pause.From, due), calendar.Sooner(pause.To, due))
	}
	minutes := max(int64(allowed/time.Minute), 1) // the calendar accepts no limit of 0 minutes
	return sla.Limit{Limit: calendar.Limit{N: minutes, Unit: calendar.WorkingMinute}}, nil
}
