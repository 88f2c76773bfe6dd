package casefile

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
)

// counted splits a limit into one that the calendar takes and how much of it to
// count: an extended "same day" counts several open days from the same base.
func counted(l calendar.Limit) (calendar.Limit, int64) {
	n := max(l.N, 1)
	if l.Unit == calendar.SameDay {
		l.N = 1
	}
	return l, n
}

// ignoreRange turns a calendar's RangeError into no instant: what lies past its
// validity has no due yet.
func (d *decider) ignoreRange(at time.Time, err error) (time.Time, error) {
	if err == nil {
		return at, nil
	}
	if outside := (*calendar.RangeError)(nil); errors.As(err, &outside) {
		return time.Time{}, nil
	}
	return time.Time{}, err
}

// fullAt is the instant at which a limit counted from start is full; zero: an
// open pause, a date not yet known, or the end of the calendar keeps it away.
func (d *decider) fullAt(l procedure.Limit, start time.Time, pauses []calendar.Pause) (time.Time, error) {
	switch {
	case l.Until != "":
		at, err := d.dateOf(d.facts.Value(l.Until))
		if !at.IsZero() && at.Before(start) {
			at = start
		}
		return at, err
	case l.N == 0 && l.Unit == 0:
		return time.Time{}, nil
	}
	base, n := counted(l.Limit)
	if n != base.N && l.Unit == calendar.SameDay {
		return d.ignoreRange(d.cal.AtCount(base, n, start, pauses))
	}
	at, _, err := d.cal.Due(l.Limit, start, pauses)
	return d.ignoreRange(at, err)
}

// dateOf is when a value of type date or instant is due: a date at its close,
// or that of the next open day.
func (d *decider) dateOf(v procedure.Value) (time.Time, error) {
	switch v.Type {
	case procedure.Instant:
		return v.Time, nil
	case procedure.Date:
		date, _ := calendar.ParseDate(v.Text)
		return d.ignoreRange(d.cal.CloseOf(date.Civil()))
	}
	return time.Time{}, nil
}

// due derives a timer's due from its facts. An until limit that had passed
// before a suspension stays due then; one that would pass in it is due at the
// resume, at.
func (d *decider) due(t *Timer, at time.Time) (time.Time, error) {
	if t.Limit.Until == "" {
		return d.fullAt(t.Limit, t.Started, t.Pauses)
	}
	if t.Paused() {
		if t.Due.After(at) {
			return time.Time{}, nil
		}
		return t.Due, nil
	}
	if !t.Due.IsZero() && !t.Due.After(at) {
		return t.Due, nil
	}
	return d.fullAt(t.Limit, at, nil)
}

// target derives the due of the district's tighter allowance; zero if the
// district has none. It pauses with its timer and is never extended.
func (d *decider) target(t *Timer, state string) (time.Time, error) {
	name := t.Name
	if name == procedure.VisitClock {
		name = state
	}
	tightened := d.c.Tightened
	if !d.c.Started() {
		tightened = d.tight
	}
	for i := range tightened {
		k := &tightened[i]
		if k.Name == name && k.LimitIndex == t.LimitIndex && t.Limit.Until == "" {
			return d.fullAt(procedure.Limit{Limit: k.Limit}, t.Started, t.Pauses)
		}
	}
	return time.Time{}, nil
}

// pending is a copy of a timer as it stands after the changes that the entry has
// so far, in the decider's own memory: valid until the next call.
func (d *decider) pending(e *Entry, name string) *Timer {
	t := &d.timer
	pauses := t.Pauses[:0]
	*t = Timer{Name: name}
	if now := d.c.Timer(name); now != nil {
		*t = *now
		pauses = append(pauses, now.Pauses...)
	}
	t.Name, t.Pauses = name, pauses
	for i := range e.TimerChanges {
		if e.TimerChanges[i].Timer == name {
			t.turn(&e.TimerChanges[i], e.EffectiveAt())
		}
	}
	return t
}

// tightened are the allowances that the district has tightened as of the
// opening, clocks before states, each in order of name.
func (d *decider) tightened() []TightenedLimit {
	var list []TightenedLimit
	for _, k := range d.m.Clocks {
		list = d.tightenedOf(list, k.Name)
	}
	for _, s := range d.m.States {
		list = d.tightenedOf(list, s.Name)
	}
	return list
}

func (d *decider) tightenedOf(list []TightenedLimit, name string) []TightenedLimit {
	for i, item := range d.view.Tightened(d.m.Name, name) {
		list = append(list, TightenedLimit{Name: name, LimitIndex: i, Limit: item.Limit})
	}
	return list
}

// amounts checks what the command adds: only to clocks in extends, that are
// on, of the declared kind and at most as declared.
func (d *decider) amounts(mv *procedure.Move) error {
	for _, a := range d.cmd.Amounts {
		x := extension(mv, a.Clock)
		if x == nil || a.Limit.Check() != nil || a.Limit.CutOff != 0 ||
			a.Limit.Unit.Kind() != x.Limit.Unit.Kind() || a.Limit.N > x.Limit.N {
			return d.refuse(CodeClock, wordsAmount(d.called(a.Clock), x), a.Clock)
		}
	}
	for i := range mv.Extends {
		if t := d.c.Timer(mv.Extends[i].Clock); t == nil || !t.Active {
			return d.refuse(CodeClock, wordsOff(d.called(mv.Extends[i].Clock)), mv.Extends[i].Clock)
		}
	}
	return nil
}

func extension(mv *procedure.Move, clock string) *procedure.Extension {
	for i := range mv.Extends {
		if mv.Extends[i].Clock == clock {
			return &mv.Extends[i]
		}
	}
	return nil
}

// extend raises the number counted of the clocks that the move extends, from
// the same start with the same pauses, whenever it is granted.
func (d *decider) extend(e *Entry) error {
	for i := range d.plan.move.Extends {
		x := &d.plan.move.Extends[i]
		added := x.Limit.Limit
		for _, a := range d.cmd.Amounts {
			if a.Clock == x.Clock {
				added = a.Limit
			}
		}
		t := d.pending(e, x.Clock)
		u := TimerChange{Kind: TimerExtend, Added: added, OldDue: t.Due}
		t.Limit.N = max(t.Limit.N, 1) + max(added.N, 1)
		u.Limit = t.Limit
		if err := d.turn(e, t, u, d.c.State, e.At); err != nil {
			return err
		}
		e.TimerChanges[len(e.TimerChanges)-1].arm(e)
	}
	return nil
}

// arm marks a new due that is still to come.
func (u *TimerChange) arm(e *Entry) { u.DueAhead = u.Due.After(e.At) }

// followDates moves every running until limit whose field the draft sets.
func (d *decider) followDates(e *Entry) error {
	d.see(e, "", e.EffectiveAt())
	if err := d.followDate(e, &d.c.Visit); err != nil {
		return err
	}
	for i := range d.c.Clocks {
		if err := d.followDate(e, &d.c.Clocks[i]); err != nil {
			return err
		}
	}
	return nil
}

func (d *decider) followDate(e *Entry, t *Timer) error {
	if !t.Active || t.Limit.Until == "" || datumOf(e.Data, t.Limit.Until) == nil || d.c.Suspended() {
		return nil
	}
	due, err := d.fullAt(t.Limit, e.At, nil)
	if err != nil {
		return err
	}
	u := TimerChange{Timer: t.Name, Kind: TimerMove, OldDue: t.Due, Due: due}
	u.arm(e)
	e.TimerChanges = append(e.TimerChanges, u)
	return nil
}

// promise sets the promised date of every clock that is on to the date that an
// apology names.
func (d *decider) promise(e *Entry) error {
	if !d.plan.issues(procedure.Apology) {
		return nil
	}
	for i := range e.Data {
		k := &e.Data[i]
		if !d.plan.needs(k.Name) || k.Value.Type != procedure.Date && k.Value.Type != procedure.Instant {
			continue
		}
		promised, err := d.dateOf(k.Value)
		if err != nil {
			return err
		}
		for j := range d.c.Clocks {
			t := &d.c.Clocks[j]
			if !t.Active {
				continue
			}
			e.TimerChanges = append(e.TimerChanges, TimerChange{
				Timer: t.Name, Kind: TimerPromise, Due: t.Due, Promised: promised,
				Timely: t.Due.IsZero() || d.cal.DateOf(e.At) < dueDate(d.cal, t),
			})
		}
		return nil
	}
	return nil
}

// dueDate is the local date of a due instant; 24:00 belongs to the date it ends.
func dueDate(cal *calendar.Calendar, t *Timer) calendar.Date {
	return cal.DateOf(t.Due.Add(-calendar.Tick))
}

// suspend makes the draft a suspension: it pauses every timer.
func (d *decider) suspend(e *Entry) (err error) {
	mv := d.plan.move
	e.Kind = Suspended
	e.Suspension.Event, e.Suspension.Limit, e.Suspension.Since = mv.Event, mv.Suspends.Limit, e.At
	e.Suspension.By = append(e.Suspension.By, mv.By...)
	if e.Suspension.Due, err = d.fullAt(mv.Suspends.Limit, e.At, nil); err != nil {
		return err
	}
	for _, name := range d.running() {
		if err := d.halt(e, d.pending(e, name), d.c.State); err != nil {
			return err
		}
	}
	return nil
}

// resume finishes the draft of a resumption: every timer runs on, but a clock
// that the state itself pauses.
func (d *decider) resume(e *Entry) error {
	e.Event = EventResume
	e.Suspension = d.c.Suspension
	d.see(nil, "", e.At)
	state := d.c.State
	if d.c.Supplied { // clocks stand as they will in the next state
		state = d.onward(e).Name
	}
	for _, name := range d.running() {
		if k := d.m.Clock(name); k == nil && d.c.Supplied || k != nil && slices.Contains(k.PausedIn, state) {
			continue
		}
		if err := d.proceed(e, d.pending(e, name), d.c.State); err != nil {
			return err
		}
	}
	return d.commit(e)
}

// running are the names of the timers that are on, the visit first.
func (d *decider) running() []string {
	names := []string{procedure.VisitClock}
	for i := range d.c.Clocks {
		if d.c.Clocks[i].Active {
			names = append(names, d.c.Clocks[i].Name)
		}
	}
	return names
}

// supplied ends a wait whose last paper has come, whoever brought it and however
// long nobody looks: the visit's limit stands still, and every clock does what it
// will do in the next state. Entering that state later starts nothing again.
func (d *decider) supplied(e *Entry) error {
	e.Event = d.m.SupplementMove(d.m.State(d.c.State)).Event
	if err := d.halt(e, d.pending(e, procedure.VisitClock), d.c.State); err != nil {
		return err
	}
	if err := d.tickAll(e, d.onward(e)); err != nil {
		return err
	}
	return d.commit(e)
}

// goBackToWaiting makes the draft hand a paper back: the wait goes on with what it had
// left, and the clocks do what they do in it.
func (d *decider) goBackToWaiting(e *Entry) error {
	state := d.m.State(d.c.State)
	e.Wait = state.WaitsFor
	if err := d.proceed(e, d.pending(e, procedure.VisitClock), state.Name); err != nil {
		return err
	}
	return d.tickAll(e, state)
}

// tickAll gives every clock what entering a state does to it.
func (d *decider) tickAll(e *Entry, to *procedure.State) error {
	d.see(e, to.Name, e.EffectiveAt())
	for _, k := range d.m.Clocks {
		if err := d.tick(e, k, to); err != nil {
			return err
		}
	}
	return nil
}

// onward is the state to which the case goes from a wait that is over: where its
// one move on would lead now, or may lead where it cannot be made yet.
func (d *decider) onward(e *Entry) *procedure.State {
	mv := d.m.SupplementMove(d.m.State(d.c.State))
	if d.choose(mv, nil, e.EffectiveAt()) == nil && d.plan.to != nil && !d.plan.to.Final() {
		return d.plan.to
	}
	return d.m.NextOpenState(mv)
}

// recompute counts every running timer again under a corrected calendar, and
// lifts what the correction undoes. It says nothing of runs that have ended:
// what was handed over in time never becomes late, nor the other way round.
func (d *decider) recompute(now time.Time) error {
	if d.c.Ended() || d.c.Calendar == d.cal.Version() {
		return nil
	}
	if d.unsettled(now) {
		return fmt.Errorf("%w: sweep with %s before it is corrected", ErrCalendar, d.c.Calendar)
	}
	if err := d.recountAll(d.draft(now, Recomputed)); err != nil {
		return err
	}
	return d.undone()
}

// recountAll makes the draft say every due anew, and commits it.
func (d *decider) recountAll(e *Entry) error {
	e.Event = EventRecompute
	d.see(nil, "", e.At)
	for _, name := range d.running() {
		if err := d.recount(e, d.pending(e, name)); err != nil {
			return err
		}
	}
	if s := &d.c.Suspension; d.c.Suspended() {
		e.Suspension = *s
		due, err := d.fullAt(s.Limit, s.Since, nil)
		if err != nil {
			return err
		}
		e.Suspension.Due = due
	}
	return d.commit(e)
}

// unsettled reports whether a due that the old calendar gave has passed and is
// not said: a correction may not hide it.
func (d *decider) unsettled(now time.Time) bool {
	for _, name := range d.running() {
		if t := d.c.Timer(name); !t.Due.IsZero() && !t.Expired && t.Due.Before(now) {
			return true
		}
	}
	return false
}

// recount adds the turn of one timer under the corrected calendar.
func (d *decider) recount(e *Entry, t *Timer) (err error) {
	u := TimerChange{Timer: t.Name, Kind: TimerRecompute, OldDue: t.Due, OldTarget: t.Target, FirstDue: t.FirstDue}
	if u.Due, err = d.recounted(t, t.Limit); err != nil {
		return err
	}
	if u.Target, err = d.target(t, d.c.State); err != nil {
		return err
	}
	if own := d.allowance(t.Name).Limits; len(own) > 0 && t.Limit.Until == "" && (t.Run == 1 || t.Name == procedure.VisitClock) {
		if u.FirstDue, err = d.fullAt(own[t.LimitIndex].Limit, t.Started, nil); err != nil {
			return err
		}
	}
	e.TimerChanges = append(e.TimerChanges, u)
	return nil
}

// allowance is what the procedure gives the present visit, or a clock.
func (d *decider) allowance(name string) *procedure.Allowance {
	if name == procedure.VisitClock {
		return &d.m.State(d.c.State).Within
	}
	return &d.m.Clock(name).Within
}

// recounted is the due of a timer under a limit. A date that has passed stays.
func (d *decider) recounted(t *Timer, l procedure.Limit) (time.Time, error) {
	if l.Until != "" && (t.Expired || t.Paused()) {
		return t.Due, nil
	}
	return d.fullAt(l, t.Started, t.Pauses)
}

// undone lifts the expiries and missed targets of the present runs whose
// instant the correction moves later. What is late all the same is said again.
func (d *decider) undone() error {
	for i := 0; i < len(d.c.memory.marks); {
		k := &d.c.memory.marks[i]
		t := d.c.Timer(k.Timer)
		due := k.Due
		if t.Active && t.Run == k.Run {
			switch k.kind {
			case Expired:
				if k.limit.Until != "" {
					break // the field may name another date by now
				}
				var err error
				if due, err = d.fullAt(k.limit, t.Started, t.Pauses); err != nil {
					return err
				}
			case TargetMissed:
				due = t.Target
			}
		}
		if !due.After(k.Due) {
			i++
			continue
		}
		if err := d.lift(k); err != nil {
			return err
		}
	}
	return nil
}
