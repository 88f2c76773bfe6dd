package casefile

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/procedure"
)

// draftTimer returns a copy of the named timer with the draft's changes so far applied.
// The copy is valid until the next call.
func (d *decider) draftTimer(e *Entry, name string) *Timer {
	t := &d.scratch
	pauses := t.Pauses[:0]
	*t = Timer{Name: name}
	if now := d.c.Timer(name); now != nil {
		*t = *now
		pauses = append(pauses, now.Pauses...)
	}
	t.Name, t.Pauses = name, pauses
	for i := range e.TimerChanges {
		if e.TimerChanges[i].Timer == name {
			d.c.changeTimer(t, &e.TimerChanges[i], e)
		}
	}
	return t
}

// activeTimers returns the names of the visit's timer and of the active clocks.
func (d *decider) activeTimers() []string {
	names := []string{procedure.VisitClock}
	for i := range d.c.Clocks {
		if d.c.Clocks[i].Active {
			names = append(names, d.c.Clocks[i].Name)
		}
	}
	return names
}

// updateClocks adds to the draft the effect of entering a state on every clock.
func (d *decider) updateClocks(e *Entry, to *procedure.State) error {
	d.setFacts(e, to.Name, e.EffectiveAt())
	for _, clock := range d.m.Clocks {
		update := d.updateClock
		if d.c.Predecessor.clock(clock.Name) != nil {
			update = d.updateInheritedClock
		}
		if err := update(e, clock, to); err != nil {
			return err
		}
	}
	return nil
}

// updateClock adds the effect of entering a state on one clock. Stop beats pause, and
// pause beats start.
func (d *decider) updateClock(e *Entry, clock *procedure.Clock, to *procedure.State) error {
	t := d.draftTimer(e, clock.Name)
	switch {
	case t.Active && (to.Final() || slices.Contains(clock.Stops, to.Name)):
		e.TimerChanges = append(e.TimerChanges, TimerChange{Timer: clock.Name, Kind: TimerStop})
		return nil
	case t.Active && slices.Contains(clock.PausedIn, to.Name):
		return d.pauseTimer(e, t, to.Name)
	case t.Active:
		return d.resumeTimer(e, t, to.Name)
	case to.Final() || slices.Contains(clock.Stops, to.Name):
		return nil
	case slices.Contains(clock.Starts, to.Name) || len(clock.Starts) == 0 && !d.c.Started():
		return d.startTimer(e, clock.Name, t.Run+1, &clock.Within, to)
	}
	return nil
}

// startTimer adds the start of a run of a clock or a visit, with its full allowance.
func (d *decider) startTimer(e *Entry, name string, run int, a *procedure.Allowance, to *procedure.State) error {
	index, limit, err := d.chooseLimit(a)
	if err != nil {
		return err
	}
	change := TimerChange{Timer: name, Kind: TimerStart, Run: run, Limit: limit, LimitIndex: index}
	if name != procedure.VisitClock {
		change.KeptStart = d.keptStart(e, run)
	} else if change.Limit, err = d.stepLimit(e, limit, to); err != nil {
		return err
	}
	t := d.draftTimer(e, name)
	d.c.changeTimer(t, &change, e)
	dates, err := d.recount(t, to.Name)
	if err != nil {
		return err
	}
	change.Due, change.Target = dates.due, dates.target
	if run == 1 || name == procedure.VisitClock {
		change.FirstDue = cmp.Or(dates.first, dates.due)
	}
	e.TimerChanges = append(e.TimerChanges, change)
	return nil
}

// pauseTimer adds a pause unless the timer is paused. t comes from draftTimer.
func (d *decider) pauseTimer(e *Entry, t *Timer, state string) error {
	if t.Paused() {
		return nil
	}
	at := e.EffectiveAt()
	t.pause(at)
	return d.addTimerChange(e, t, TimerChange{Kind: TimerPause}, state, at)
}

// resumeTimer ends the timer's pause, if it has one. t comes from draftTimer.
func (d *decider) resumeTimer(e *Entry, t *Timer, state string) error {
	if !t.Paused() {
		return nil
	}
	change := TimerChange{Kind: TimerResume, KeptStart: e.StatedSupply()}
	at := cmp.Or(change.KeptStart, e.EffectiveAt())
	t.resume(at)
	return d.addTimerChange(e, t, change, state, at)
}

// addTimerChange adds a change to the draft, with the due dates of t, which already reflects
// the change. at is when the change takes effect.
func (d *decider) addTimerChange(e *Entry, t *Timer, change TimerChange, state string, at time.Time) error {
	dates, err := d.recount(t, state)
	if err != nil {
		return err
	}
	if t.Limit.Until != "" {
		if dates.due, err = d.untilDue(t, at); err != nil {
			return err
		}
	}
	change.Timer = t.Name
	change.Due, change.Target = dates.due, dates.target
	e.TimerChanges = append(e.TimerChanges, change)
	return nil
}

func (tc *TimerChange) setDueAhead(e *Entry) { tc.DueAhead = tc.Due.After(e.At) }

// moveUntilDates moves every active "until" limit whose field the draft sets.
func (d *decider) moveUntilDates(e *Entry) error {
	d.setFacts(e, "", e.EffectiveAt())
	if err := d.moveUntilDate(e, &d.c.Visit); err != nil {
		return err
	}
	for i := range d.c.Clocks {
		if err := d.moveUntilDate(e, &d.c.Clocks[i]); err != nil {
			return err
		}
	}
	return nil
}

func (d *decider) moveUntilDate(e *Entry, t *Timer) error {
	if !t.Active || t.Limit.Until == "" || findDatum(e.Data, t.Limit.Until) == nil || d.c.Suspended() {
		return nil
	}
	due, err := d.limitDue(t.Limit, e.At, nil)
	if err != nil {
		return err
	}
	change := TimerChange{Timer: t.Name, Kind: TimerMove, OldDue: t.Due, Due: due}
	change.setDueAhead(e)
	e.TimerChanges = append(e.TimerChanges, change)
	return nil
}

// promiseDate sets the promised date of every active clock if the move issues an
// apology.
func (d *decider) promiseDate(e *Entry) error {
	if !d.plan.issues(procedure.Apology) {
		return nil
	}
	for i := range e.Data {
		datum := &e.Data[i]
		if !d.plan.needs(datum.Name) || datum.Value.Type != procedure.Date && datum.Value.Type != procedure.Instant {
			continue
		}
		promised, err := d.valueDue(datum.Value)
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
				Timely: t.Due.IsZero() || d.cal.DateOf(e.At) < d.cal.DueDate(t.Due),
			})
		}
		return nil
	}
	return nil
}

// suspend turns the draft into a suspension, which pauses every timer.
func (d *decider) suspend(e *Entry) (err error) {
	mv := d.plan.move
	e.Kind = Suspended
	e.Suspension.Event = mv.Event
	e.Suspension.Limit = mv.Suspends.Limit
	e.Suspension.Since = e.At
	e.Suspension.By = append(e.Suspension.By, mv.By...)
	if e.Suspension.Due, err = d.limitDue(mv.Suspends.Limit, e.At, nil); err != nil {
		return err
	}
	for _, name := range d.activeTimers() {
		if err := d.pauseTimer(e, d.draftTimer(e, name), d.c.State); err != nil {
			return err
		}
	}
	return nil
}

// resume completes and emits the draft of a resumption. Every timer resumes, except
// those that the state itself or a finished wait keeps paused.
func (d *decider) resume(e *Entry) error {
	e.Event = EventResume
	e.Suspension = d.c.Suspension
	d.setFacts(nil, "", e.At)
	state := d.c.State
	if d.c.Supplied { // the clocks already behave as in the next state
		state = d.stateAfterWait(e).Name
	}
	for _, name := range d.activeTimers() {
		if clock := d.m.Clock(name); clock == nil && d.c.Supplied || clock != nil && slices.Contains(clock.PausedIn, state) {
			continue
		}
		if err := d.resumeTimer(e, d.draftTimer(e, name), d.c.State); err != nil {
			return err
		}
	}
	return d.emit(e)
}

// endWait completes and emits a Supplied entry when the last requested paper has
// arrived, without waiting for an officer to notice. The visit's timer pauses, and every
// clock behaves as it will in the next state, so entering that state later restarts
// nothing.
func (d *decider) endWait(e *Entry) error {
	e.Event = d.m.SupplementMove(d.m.State(d.c.State)).Event
	if err := d.pauseTimer(e, d.draftTimer(e, procedure.VisitClock), d.c.State); err != nil {
		return err
	}
	if err := d.updateClocks(e, d.stateAfterWait(e)); err != nil {
		return err
	}
	return d.emit(e)
}

// resumeWait makes the draft hand a paper back. The wait continues with its remaining
// time, and the clocks behave as in the waiting state again.
func (d *decider) resumeWait(e *Entry) error {
	state := d.m.State(d.c.State)
	e.Wait = state.WaitsFor
	if err := d.resumeTimer(e, d.draftTimer(e, procedure.VisitClock), state.Name); err != nil {
		return err
	}
	return d.updateClocks(e, state)
}

// stateAfterWait returns the state that follows a finished wait: where its one onward
// move would lead now or, if that move is not possible yet, where it may lead.
func (d *decider) stateAfterWait(e *Entry) *procedure.State {
	mv := d.m.SupplementMove(d.m.State(d.c.State))
	if d.chooseBranch(mv, nil, e.EffectiveAt()) == nil && d.plan.to != nil && !d.plan.to.Final() {
		return d.plan.to
	}
	return d.m.NextOpenState(mv)
}
