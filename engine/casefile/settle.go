package casefile

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
)

// rank orders what happens at one instant (time rule 5); ties go by name.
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

// alarm is something that happens by itself at an instant. Nothing is written
// before the last entry, so what comes to light late (a child's end delivered
// later, a date moved into the past) is written then and bears its own instant
// as the effective one.
type alarm struct {
	at    time.Time
	rank  rank
	name  string // clock, visit or event
	timer *Timer
	// Of a warning: its place in the list and whether it comes after due.
	warning  int
	reminder bool
	// Of a move: what it is, the child it is offered, whether it is the one the
	// parent's end asks for.
	move   *procedure.Move
	child  *Child
	bidden bool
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
	return a.warning < b.warning
}

// tooMany bounds what one decision settles. Compile proves that automatic moves
// do not go round (C17), so only a fault of ours gets there.
const tooMany = 100_000

// settle lets happen what falls due at or before now, one entry at a time, and
// leaves the next instant in Wake.
func (d *decider) settle(now time.Time) error {
	for n := 0; n < tooMany; n++ {
		d.see(nil, "", d.c.At)
		next, err := d.next(true)
		if err != nil {
			return err
		}
		if next.rank == rankNone || next.at.After(now) {
			d.out.Wake = next.at
			return nil
		}
		if err := d.happen(&next); err != nil {
			return err
		}
	}
	return fmt.Errorf("casefile: case %q settles without end in state %q", d.c.ID, d.c.State)
}

// next finds what happens first by itself, with warnings or without; rankNone if nothing
// ever does.
func (d *decider) next(warnings bool) (alarm, error) {
	first := alarm{}
	if !d.c.Started() || d.c.Ended() {
		return first, nil
	}
	state := d.m.State(d.c.State)
	timer := func(t *Timer, list []procedure.Warning) error {
		if !warnings {
			list = nil
		}
		return d.timerAlarms(&first, t, list)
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
	if m := &d.c.memory; m.asked && !d.c.Supplied && len(d.c.Lacks) == 0 && d.m.SupplementMove(state) != nil {
		d.offer(&first, alarm{at: m.floor, rank: rankSupplied})
	}
	return first, d.moveAlarms(&first, state)
}

// offer keeps the earlier of two alarms. None takes effect before the last
// entry by a person or move.
func (d *decider) offer(first *alarm, a alarm) {
	if a.at.Before(d.c.memory.floor) {
		a.at = d.c.memory.floor
	}
	if first.rank == rankNone || a.before(first) {
		*first = a
	}
}

// draftOf begins the entry of an alarm: at its instant or, if that lies before
// the last entry, there and effective from its instant.
func (d *decider) draftOf(a *alarm, kind Kind) *Entry {
	if !a.at.Before(d.c.At) {
		return d.draft(a.at, kind)
	}
	e := d.draft(d.c.At, kind)
	e.Effective = a.at
	return e
}

// happen makes the entry of an alarm.
func (d *decider) happen(a *alarm) error {
	switch a.rank {
	case rankSupplied:
		return d.supplied(d.draftOf(a, Supplied))
	case rankResume:
		return d.resume(d.draftOf(a, Resumed))
	case rankMove:
		return d.automatic(a)
	}
	return d.pass(a)
}

// pass records that a due, a target or a warning has passed.
func (d *decider) pass(a *alarm) error {
	e := d.draftOf(a, Expired)
	e.Deadline = DeadlineEvent{Timer: a.timer.Name, Run: a.timer.Run, Due: a.timer.Due, Class: Overdue}
	switch {
	case a.rank == rankTarget:
		e.Kind, e.Deadline.Due, e.Deadline.Class = TargetMissed, a.timer.Target, ""
	case a.rank == rankWarning && a.reminder:
		e.Kind, e.Deadline.Class, e.Deadline.WarningIndex = Warned, Reminder, a.warning
	case a.rank == rankWarning:
		e.Kind, e.Deadline.Class, e.Deadline.WarningIndex = Warned, AdvanceWarning, a.warning
	case a.timer.Name == procedure.VisitClock && d.c.Wait != "":
		e.Deadline.Class = WaitOver
	}
	return d.commit(e)
}

// timerAlarms offers what a timer that is on brings: its expiry, the missed
// target, and its warnings.
func (d *decider) timerAlarms(first *alarm, t *Timer, warnings []procedure.Warning) error {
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
			d.offer(first, alarm{at: at, rank: rankWarning, name: t.Name, timer: t, warning: i, reminder: warnings[i].After})
		}
	}
	return nil
}

// warningAt is the instant of a warning still to be given; zero when there is
// none. Each is given once for every due in force (time rule 3): before it and
// not after expiry, a reminder while still late. It falls into office hours: a
// warning back to the last close, a reminder on to the next opening. One whose
// instant had passed when the due was set comes then, unless the run has had it.
func (d *decider) warningAt(t *Timer, w *procedure.Warning, place int) (time.Time, error) {
	forDue, inRun := d.c.memory.warned(t, place)
	if forDue || t.Expired != w.After || w.After && t.Due.IsZero() {
		return time.Time{}, nil
	}
	var at time.Time
	var err error
	if w.After {
		if at, err = d.ignoreRange(d.cal.AfterDue(w.Limit, t.Due, pausesAfter(t))); !at.IsZero() {
			at = d.cal.NextOpen(at)
		}
	} else if at, err = d.beforeDue(t, w); !at.IsZero() {
		at = d.cal.LastOpen(at)
	}
	if err != nil || inRun && at.Before(d.c.memory.floor) {
		return time.Time{}, err
	}
	return at, nil
}

// beforeDue is where the procedure puts a warning before due.
func (d *decider) beforeDue(t *Timer, w *procedure.Warning) (time.Time, error) {
	switch {
	case t.Limit.Until != "":
		if t.Due.IsZero() {
			return time.Time{}, nil
		}
		return d.ignoreRange(d.cal.BeforeDue(w.Limit, t.Due))
	case t.Limit.N == 0:
		return time.Time{}, nil
	case w.Percent > 0:
		return d.ignoreRange(d.cal.AtPercent(t.Limit.Limit, w.Percent, t.Started, t.Pauses))
	}
	base, n := counted(t.Limit.Limit)
	return d.ignoreRange(d.cal.AtCount(base, n-w.Limit.N, t.Started, t.Pauses))
}

// warned reports whether a warning of a timer was given for the due in force, and
// whether it ever was in the present run.
func (m *memory) warned(t *Timer, place int) (forDue, inRun bool) {
	for i := range m.marks {
		k := &m.marks[i]
		if k.kind == Warned && k.Timer == t.Name && k.Run == t.Run && k.WarningIndex == place {
			inRun = true
			forDue = forDue || k.Due.Equal(t.Due)
		}
	}
	return forDue, inRun
}

// pausesAfter are a timer's pauses that end after its due.
func pausesAfter(t *Timer) []calendar.Pause {
	p := t.Pauses
	for len(p) > 0 && !p[0].To.IsZero() && !p[0].To.After(t.Due) {
		p = p[1:]
	}
	return p
}

// moveAlarms offers the automatic moves of the present state, and the one that
// the parent's end asks for.
func (d *decider) moveAlarms(first *alarm, state *procedure.State) error {
	if bidden := d.c.memory.bidden; bidden != "" {
		d.offer(first, alarm{at: d.c.memory.floor, rank: rankMove, name: bidden, move: state.Move(bidden), bidden: true})
	}
	for _, m := range state.Moves {
		if !m.Automatic() {
			continue
		}
		a := alarm{rank: rankMove, name: m.Event, move: m}
		var err error
		switch m.After.Kind {
		case procedure.TriggerAnyChild:
			a.at, a.child = d.anyChild(m.Event)
		case procedure.TriggerAllChildren:
			a.at = d.allChildren(m.Event)
		case procedure.TriggerSupplied:
			if d.c.Supplied && !d.used(m.Event, "", time.Time{}) {
				a.at = d.c.memory.floor
			}
		case procedure.TriggerLimit:
			a.at, err = d.afterLimit(m)
		default:
			a.at = d.afterExpiry(m)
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

// used reports whether an automatic move was used up in this visit: for this
// child, if it is offered children, or for this due.
func (d *decider) used(event, child string, due time.Time) bool {
	for _, f := range d.c.memory.fired {
		if f.event == event && f.child == child && f.due.Equal(due) {
			return true
		}
	}
	return false
}

// anyChild finds the first child whose end reached this visit and that a move
// was not yet offered, and when it ended.
func (d *decider) anyChild(event string) (time.Time, *Child) {
	for i := range d.c.Children {
		ch := &d.c.Children[i]
		if ch.EndedSeq > d.c.memory.visit && !d.used(event, ch.ID, time.Time{}) {
			return ch.EndedAt, ch
		}
	}
	return time.Time{}, nil
}

// allChildren is when the last child ended, once none is open.
func (d *decider) allChildren(event string) time.Time {
	last := d.c.memory.floor
	for i := range d.c.Children {
		ch := &d.c.Children[i]
		if ch.Open() {
			return time.Time{}
		}
		if ch.EndedAt.After(last) {
			last = ch.EndedAt
		}
	}
	if d.used(event, "", time.Time{}) {
		return time.Time{}
	}
	return last
}

// afterExpiry is 1 microsecond after the due in force of the visit or of a
// clock that is on; once for each due.
func (d *decider) afterExpiry(m *procedure.Move) time.Time {
	t := &d.c.Visit
	if m.After.Kind == procedure.TriggerExpiryOf {
		t = d.c.Clock(m.After.Clock)
	}
	if t == nil || !t.Active || t.Due.IsZero() || d.used(m.Event, "", t.Due) {
		return time.Time{}
	}
	return t.Due.Add(calendar.Tick)
}

// afterLimit is 1 microsecond after a limit counted like the visit's is full.
func (d *decider) afterLimit(m *procedure.Move) (time.Time, error) {
	if d.used(m.Event, "", time.Time{}) {
		return time.Time{}, nil
	}
	due, err := d.fullAt(m.After.Limit, d.c.Visit.Started, d.c.Visit.Pauses)
	if err != nil || due.IsZero() {
		return time.Time{}, err
	}
	return due.Add(calendar.Tick), nil
}

// automatic takes a move that fell due, or uses it up when it cannot be taken.
func (d *decider) automatic(a *alarm) error {
	d.look(later(a.at, d.c.At))
	if d.waive&WaiveTimed != 0 {
		return d.notTaken(a, Unobserved)
	}
	err := d.choose(a.move, nil, a.at)
	if err == nil && d.unheard(a) {
		return d.notTaken(a, Vacant)
	}
	if d.plan.auto = true; err == nil && d.plan.to != nil {
		if err = d.assignHolder(""); err == nil {
			err = d.undo(a.at)
		}
	}
	if err != nil {
		return d.untaken(a, err)
	}
	e := d.draftOf(a, Moved)
	d.name(e, a)
	if err = d.take(e); err != nil {
		d.drop()
		return d.untaken(a, err)
	}
	return nil
}

// unheard reports whether time alone would end a child case at a vacant desk. Silence
// counts as an answer only where somebody could have spoken.
func (d *decider) unheard(a *alarm) bool {
	timed := !a.bidden && (a.move.After.Kind == procedure.TriggerLimit || d.expiring(a.move) != nil)
	return timed && d.c.Parent.Case != "" && d.c.Wait != procedure.WaitsForApplicant && d.c.Wait != procedure.WaitsForDate && d.plan.to != nil && d.plan.to.Final() &&
		len(d.view.OfficersInRole(d.c.Holder.Unit, d.c.Holder.Role)) == 0
}

// untaken uses a move up where a person would have been refused.
func (d *decider) untaken(a *alarm, err error) error {
	var r *Refusal
	if !errors.As(err, &r) {
		return err
	}
	why := GuardFalse
	switch r.Code {
	case CodeGuardError:
		why = GuardFailed
	case CodeNameTheUnit:
		why = Unbound
	}
	return d.notTaken(a, why)
}

// undo lifts what was said between the instant from which a move holds and its
// entry: the case stood elsewhere by then. What is still true is said again.
func (d *decider) undo(from time.Time) error {
	for i := 0; i < len(d.c.memory.marks); {
		k := &d.c.memory.marks[i]
		if !k.at.After(from) {
			i++
			continue
		}
		if err := d.lift(k); err != nil {
			return err
		}
	}
	return nil
}

// lift takes back a mark.
func (d *decider) lift(k *mark) error {
	e := d.draft(d.c.At, Lifted)
	e.Deadline = k.DeadlineEvent
	e.Deadline.Lifts = k.seq
	return d.commit(e)
}

// notTaken uses an automatic move up.
func (d *decider) notTaken(a *alarm, why NotTakenReason) error {
	e := d.draftOf(a, NotTaken)
	d.name(e, a)
	e.Deadline.Reason = why
	return d.commit(e)
}

// name says in the draft of an automatic move what it answers.
func (d *decider) name(e *Entry, a *alarm) {
	e.Event = a.move.Event
	if a.bidden {
		e.Actor = Parent
	}
	if a.child != nil {
		e.Child.ID = a.child.ID
	}
	if t := d.expiring(a.move); t != nil {
		e.Deadline.Timer, e.Deadline.Run, e.Deadline.Due = t.Name, t.Run, t.Due
	}
}

// expiring is the timer whose expiry an automatic move waits for, or nil.
func (d *decider) expiring(mv *procedure.Move) *Timer {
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

// later is the later of two instants.
func later(a, b time.Time) time.Time {
	if a.Before(b) {
		return b
	}
	return a
}
