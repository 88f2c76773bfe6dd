package casefile

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
)

// maxFired bounds the entries that one decision fires. Compile proves that automatic
// moves form no cycle (C17), so only a bug can reach it.
const maxFired = 100_000

// fireTimers fires the alarms at or before now, one entry at a time, and sets Wake to the
// next one.
func (d *decider) fireTimers(now time.Time) error {
	for range maxFired {
		if ch := d.c.doubtedChild(); ch != nil {
			if err := d.askToReturn(ch); err != nil {
				return err
			}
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
	return fmt.Errorf("casefile: case %q never finishes firing timers in state %q", d.c.ID, d.c.State)
}

// draftAlarm drafts the entry of an alarm at the alarm's instant. If that is before the
// last entry, the draft gets the last entry's instant and is effective from the alarm's.
func (d *decider) draftAlarm(a *alarm, kind Kind) *Entry {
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
		return d.endWait(d.draftAlarm(a, Supplied))
	case rankResume:
		return d.resume(d.draftAlarm(a, Resumed))
	case rankMove:
		return d.takeAutomatic(a)
	}
	return d.recordDeadline(a)
}

// recordDeadline records that a due, a target or a warning has passed.
func (d *decider) recordDeadline(a *alarm) error {
	e := d.draftAlarm(a, Expired)
	e.Deadline = DeadlineEvent{Timer: a.timer.Name, Run: a.timer.Run, Due: a.timer.Due, Class: Overdue}
	switch {
	case a.rank == rankTarget:
		e.Kind = TargetMissed
		e.Deadline.Due = a.timer.Target
		e.Deadline.Class = ""
	case a.rank == rankWarning && a.isReminder:
		e.Kind = Warned
		e.Deadline.Class = Reminder
		e.Deadline.WarningIndex = a.warningIndex
	case a.rank == rankWarning:
		e.Kind = Warned
		e.Deadline.Class = AdvanceWarning
		e.Deadline.WarningIndex = a.warningIndex
	case a.timer.Name == procedure.VisitClock && d.c.Wait != "":
		e.Deadline.Class = WaitOver
	}
	return d.emit(e)
}

// takeAutomatic takes a move that fell due, or uses it up if it cannot be taken.
func (d *decider) takeAutomatic(a *alarm) error {
	d.setView(calendar.Later(a.at, d.c.At))
	if d.waive&WaiveTimed != 0 {
		return d.skipMove(a, Unobserved)
	}
	err := d.chooseBranch(a.move, nil, a.at)
	if err == nil && d.endsUnanswerable(a) {
		return d.skipMove(a, Vacant)
	}
	d.plan.isAutomatic = true
	if err != nil {
		return d.skipIfRefused(a, err)
	}
	if d.plan.to != nil {
		d.planDeparture(Engine, "", nil)
		if err = d.assignHolder(""); err == nil {
			err = d.liftAfter(a.at)
		}
	}
	if err != nil {
		return d.skipIfRefused(a, err)
	}
	e := d.draftAlarm(a, Moved)
	d.describeTrigger(e, a)
	e.IsSilence = d.endsInSilence(a)
	if err = d.takeMove(e); err != nil {
		d.drop()
		return d.skipIfRefused(a, err)
	}
	return nil
}

// endsInSilence reports whether the planned move is a timeout that ends a child case. The end of a wait for a date is none.
func (d *decider) endsInSilence(a *alarm) bool {
	isTimeout := !a.byParent && (a.move.After.Kind == procedure.TriggerLimit || d.triggerTimer(a.move) != nil)
	return isTimeout && d.c.Parent.Case != "" && d.c.Wait != procedure.WaitsForDate && d.plan.to != nil && d.plan.to.Final()
}

// endsUnanswerable reports whether a timeout would end a child case that no officer could work on, or
// that was closed by its parent when the time ran out. Silence counts as an answer only if somebody
// could have answered.
func (d *decider) endsUnanswerable(a *alarm) bool {
	if !d.endsInSilence(a) {
		return false
	}
	wasClosed := slices.ContainsFunc(d.out.Entries, func(e Entry) bool { return e.Kind == Reopened && e.Actor == Parent })
	return wasClosed || d.c.Wait != procedure.WaitsForApplicant && len(d.c.EligibleOfficers(d.view)) == 0
}

// skipIfRefused uses the move up if err is a refusal, and otherwise returns err.
func (d *decider) skipIfRefused(a *alarm, err error) error {
	r, ok := errors.AsType[*Refusal](err)
	if !ok {
		return err
	}
	reason := GuardFalse
	switch r.Code {
	case CodeGuardError:
		reason = GuardFailed
	case CodeNameTheUnit:
		reason = Unbound
	}
	return d.skipMove(a, reason)
}

// liftAfter lifts the deadlines that passed after a late move took effect, because the
// case was in another state by then. fireTimers records again those that still apply.
func (d *decider) liftAfter(from time.Time) error {
	for i := 0; i < len(d.c.fold.deadlines); {
		passed := &d.c.fold.deadlines[i]
		if !passed.at.After(from) {
			i++
			continue
		}
		if err := d.liftDeadline(passed); err != nil {
			return err
		}
	}
	return nil
}

func (d *decider) liftDeadline(passed *passedDeadline) error {
	e := d.draft(d.c.At, Lifted)
	e.Deadline = passed.DeadlineEvent
	e.Deadline.Lifts = passed.seq
	return d.emit(e)
}

// skipMove uses up an automatic move with a NotTaken entry.
func (d *decider) skipMove(a *alarm, reason NotTakenReason) error {
	e := d.draftAlarm(a, NotTaken)
	d.describeTrigger(e, a)
	e.Deadline.Reason = reason
	return d.emit(e)
}

// describeTrigger records in the draft of an automatic move what triggered it.
func (d *decider) describeTrigger(e *Entry, a *alarm) {
	e.Event = a.move.Event
	if a.byParent {
		e.Actor = Parent
	}
	if a.child != nil {
		e.Child.ID = a.child.ID
	}
	if t := d.triggerTimer(a.move); t != nil {
		e.Deadline.Timer = t.Name
		e.Deadline.Run = t.Run
		e.Deadline.Due = t.Due
	}
}

// rank orders the alarms of one instant. Ties are broken by name.
type rank uint8

const (
	rankNone rank = iota
	rankSupplied
	rankExpiry
	rankTarget
	rankResume
	rankMove
	rankWarning
)

// alarm is something that happens by itself at an instant. No entry can be dated before
// the previous one, so an alarm that is discovered late (a child's end delivered late, a
// date moved into the past) is written at the last entry's instant, with its own as
// Entry.Effective.
type alarm struct {
	at    time.Time
	rank  rank
	name  string // clock, visit or event
	timer *Timer
	// For a warning: its index in the procedure's list, and whether it comes after the due.
	warningIndex int
	isReminder   bool
	// For a move: the move, the child whose end triggers it, and whether the parent's end
	// does.
	move     *procedure.Move
	child    *Child
	byParent bool
}

// before reports whether a happens before b.
func (a *alarm) before(b *alarm) bool {
	if c := a.at.Compare(b.at); c != 0 {
		return c < 0
	}
	if a.rank != b.rank {
		return a.rank < b.rank
	}
	if c := strings.Compare(a.name, b.name); c != 0 {
		return c < 0
	}
	return a.warningIndex < b.warningIndex
}

// nextAlarm returns the earliest alarm, optionally ignoring warnings. Its rank is
// rankNone if there is none.
func (d *decider) nextAlarm(warnings bool) (alarm, error) {
	first := alarm{}
	if !d.c.Started() || d.c.Ended() {
		return first, nil
	}
	state := d.m.State(d.c.State)
	timer := func(t *Timer, list []procedure.Warning) error {
		if !warnings {
			list = nil
		}
		return d.offerTimerAlarms(&first, t, list)
	}
	if err := timer(&d.c.Visit, state.WarnAt); err != nil {
		return first, err
	}
	for i := range d.c.Clocks {
		t := &d.c.Clocks[i]
		if !t.Active {
			continue
		}
		if err := timer(t, d.m.Clock(t.Name).WarnAt); err != nil {
			return first, err
		}
	}
	if s := &d.c.Suspension; d.c.Suspended() {
		if !s.Due.IsZero() {
			d.offer(&first, alarm{at: s.Due.Add(calendar.Tick), rank: rankResume, name: EventResume})
		}
		return first, nil
	}
	if f := &d.c.fold; f.awaitsDocuments && !d.c.Supplied && len(d.c.Lacks) == 0 && d.m.SupplementMove(state) != nil {
		d.offer(&first, alarm{at: f.notBefore, rank: rankSupplied})
	}
	return first, d.offerMoveAlarms(&first, state)
}

// offer replaces first by a if a is earlier. No alarm takes effect before
// foldState.notBefore.
func (d *decider) offer(first *alarm, a alarm) {
	a.at = calendar.Later(a.at, d.c.fold.notBefore)
	if first.rank == rankNone || a.before(first) {
		*first = a
	}
}

// offerTimerAlarms offers the expiry, the missed target and the warnings of an active
// timer.
func (d *decider) offerTimerAlarms(first *alarm, t *Timer, warnings []procedure.Warning) error {
	if !t.Due.IsZero() && !t.Expired {
		d.offer(first, alarm{at: t.Due.Add(calendar.Tick), rank: rankExpiry, name: t.Name, timer: t})
	}
	if !t.Target.IsZero() && !t.TargetMissed {
		d.offer(first, alarm{at: t.Target.Add(calendar.Tick), rank: rankTarget, name: t.Name, timer: t})
	}
	for i := range warnings {
		at, err := d.warningAt(t, &warnings[i], i)
		if err != nil {
			return err
		}
		if !at.IsZero() {
			d.offer(first, alarm{at: at, rank: rankWarning, name: t.Name, timer: t, warningIndex: i, isReminder: warnings[i].After})
		}
	}
	return nil
}

// warningAt returns when a warning is to be given, or zero if it is not pending. Each
// warning is given once for each due in force: an advance warning only
// before expiry, a reminder only while late. Warnings are moved into office hours: an
// advance warning back to the last close, a reminder on to the next opening. A warning
// whose instant had already passed when the due was set is given then, unless this run
// has had it before.
func (d *decider) warningAt(t *Timer, w *procedure.Warning, index int) (time.Time, error) {
	forDue, inRun := d.c.fold.hasWarned(t, index)
	if forDue || t.Expired != w.After || w.After && t.Due.IsZero() {
		return time.Time{}, nil
	}
	var at time.Time
	var err error
	if w.After {
		if at, err = ignoreRange(d.cal.AfterDue(w.Limit, t.Due, pausesAfter(t))); !at.IsZero() {
			at = d.cal.NextOpen(at)
		}
	} else if at, err = d.advanceWarningAt(t, w); !at.IsZero() {
		at = d.cal.LastOpen(at)
	}
	if err != nil || inRun && at.Before(d.c.fold.notBefore) {
		return time.Time{}, err
	}
	return at, nil
}

// advanceWarningAt returns the instant of a warning before the due, not yet moved into
// office hours. A warning in another kind of unit than the limit counts back from the due.
func (d *decider) advanceWarningAt(t *Timer, w *procedure.Warning) (time.Time, error) {
	switch {
	case t.Limit.Until != "", w.Percent == 0 && w.Limit.Unit.Kind() != t.Limit.Unit.Kind():
		due := t.Due
		if due.IsZero() {
			return time.Time{}, nil
		}
		if t.Limit.Until == "" && w.Limit.Unit != calendar.Minute && w.Limit.Unit != calendar.WorkingMinute {
			due = due.Add(-calendar.Tick) // a due at 24:00 belongs to the date that it ends
		}
		return ignoreRange(d.cal.BeforeDue(w.Limit, due))
	case t.Limit.N == 0:
		return time.Time{}, nil
	case w.Percent > 0:
		return ignoreRange(d.cal.AtPercent(t.Limit.Limit, w.Percent, t.Started, t.Pauses))
	}
	base, n := splitLimit(t.Limit.Limit)
	return ignoreRange(d.cal.AtCount(base, n-w.Limit.N, t.Started, t.Pauses))
}

// hasWarned reports whether a warning was given for the due in force, and whether it was
// given at all in the current run.
func (f *foldState) hasWarned(t *Timer, index int) (forDue, inRun bool) {
	for i := range f.deadlines {
		passed := &f.deadlines[i]
		if passed.kind == Warned && passed.Timer == t.Name && passed.Run == t.Run && passed.WarningIndex == index {
			inRun = true
			forDue = forDue || passed.Due.Equal(t.Due)
		}
	}
	return forDue, inRun
}

// pausesAfter returns the timer's pauses that end after its due.
func pausesAfter(t *Timer) []calendar.Pause {
	p := t.Pauses
	for len(p) > 0 && !p[0].To.IsZero() && !p[0].To.After(t.Due) {
		p = p[1:]
	}
	return p
}

// offerMoveAlarms offers the automatic moves of the current state and the move that the
// parent's end calls for.
func (d *decider) offerMoveAlarms(first *alarm, state *procedure.State) error {
	if event := d.c.fold.parentMove; event != "" {
		d.offer(first, alarm{at: d.c.fold.notBefore, rank: rankMove, name: event, move: state.Move(event), byParent: true})
	}
	for _, mv := range state.Moves {
		if !mv.Automatic() {
			continue
		}
		a := alarm{rank: rankMove, name: mv.Event, move: mv}
		var err error
		switch mv.After.Kind {
		case procedure.TriggerAnyChild:
			a.at, a.child = d.nextEndedChild(mv.Event)
		case procedure.TriggerAllChildren:
			a.at, a.child = d.allChildrenEndedAt(state, mv)
		case procedure.TriggerSupplied:
			if d.c.Supplied && !d.isUsed(mv.Event, "", time.Time{}) {
				a.at = d.c.fold.notBefore
			}
		case procedure.TriggerLimit:
			a.at, err = d.afterLimit(mv)
			a.at = d.afterTimeToAnswer(a.at)
		default:
			a.at = d.afterTimeToAnswer(d.afterExpiry(mv))
		}
		if err != nil {
			return err
		}
		if !a.at.IsZero() {
			d.offer(first, a)
		}
	}
	return nil
}

// answerWithin is how long an office has to answer a request that it has reopened, before a timeout applies again.
var answerWithin = calendar.Limit{N: 1, Unit: calendar.WorkingDay}

// afterTimeToAnswer postpones a timeout, unless it is zero, until the office that has reopened a request could answer it.
// Its answer may have been lost in a restore, or cut off by a closure that was entered late.
func (d *decider) afterTimeToAnswer(timeout time.Time) time.Time {
	reopened := d.c.fold.requestReopened
	if timeout.IsZero() || reopened.IsZero() {
		return timeout
	}
	due, _, err := d.cal.Due(answerWithin, reopened, nil)
	if err != nil { // the calendar ends sooner
		return time.Time{}
	}
	return calendar.Later(timeout, due.Add(calendar.Tick))
}

// isUsed reports whether an automatic move was used up in this visit for the given child
// and due.
func (d *decider) isUsed(event, child string, due time.Time) bool {
	for _, f := range d.c.fold.usedMoves {
		if f.event == event && f.child == child && f.due.Equal(due) {
			return true
		}
	}
	return false
}

// nextEndedChild returns the first child whose end arrived during this visit and has not
// yet triggered the move, and when it ended.
func (d *decider) nextEndedChild(event string) (time.Time, *Child) {
	for i := range d.c.Children {
		ch := &d.c.Children[i]
		if ch.EndedSeq > d.c.fold.visitSeq && d.takesAnswerOf(ch) && !d.isUsed(event, ch.ID, time.Time{}) {
			return ch.EndedAt, ch
		}
	}
	return time.Time{}, nil
}

// allChildrenEndedAt returns when the last child ended. It returns zero if a child is open, the move relies on an
// answer that is in doubt, or the move is used up. If reopened children have ended again, the move is used up for
// the last of them, which is returned too.
func (d *decider) allChildrenEndedAt(state *procedure.State, mv *procedure.Move) (last time.Time, again *Child) {
	last, id := d.c.fold.notBefore, ""
	for i := range d.c.Children {
		ch := &d.c.Children[i]
		awaitsHead := ch.IsInDoubt() && reliesOn(state, mv, ch)
		if d.c.IsCurrent(ch) && (ch.Open() || awaitsHead) {
			return time.Time{}, nil
		}
		if !d.takesAnswerOf(ch) {
			continue
		}
		if last = calendar.Later(last, ch.EndedAt); ch.wasReopened && (again == nil || ch.EndedSeq > again.EndedSeq) {
			again, id = ch, ch.ID
		}
	}
	if d.isUsed(mv.Event, id, time.Time{}) {
		return time.Time{}, nil
	}
	return last, again
}

// afterExpiry returns the instant 1 microsecond after the due that triggers the move,
// once for each due, or zero.
func (d *decider) afterExpiry(mv *procedure.Move) time.Time {
	t := d.triggerTimer(mv)
	if t == nil || !t.Active || t.Due.IsZero() || d.isUsed(mv.Event, "", t.Due) {
		return time.Time{}
	}
	return t.Due.Add(calendar.Tick)
}

// afterLimit returns the instant 1 microsecond after the move's own limit is due, or
// zero. The limit is counted with the visit's start and pauses.
func (d *decider) afterLimit(mv *procedure.Move) (time.Time, error) {
	if d.isUsed(mv.Event, "", time.Time{}) {
		return time.Time{}, nil
	}
	due, err := d.limitDue(mv.After.Limit, d.c.Visit.Started, d.c.Visit.Pauses)
	if err != nil || due.IsZero() {
		return time.Time{}, err
	}
	return due.Add(calendar.Tick), nil
}

// triggerTimer returns the timer whose expiry triggers the move, or nil.
func (d *decider) triggerTimer(mv *procedure.Move) *Timer {
	switch {
	case !mv.Automatic():
		return nil
	case mv.After.Kind == procedure.TriggerExpiry:
		return &d.c.Visit
	case mv.After.Kind == procedure.TriggerExpiryOf:
		return d.c.Clock(mv.After.Clock)
	}
	return nil
}
