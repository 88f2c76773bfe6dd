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
	// The copy and its pauses reuse the decider's memory, so that a decision does not allocate for them.
	timer := &d.scratch
	pauses := timer.Pauses[:0]
	*timer = Timer{}
	if current := d.c.Timer(name); current != nil {
		*timer = *current
		pauses = append(pauses, current.Pauses...)
	}
	timer.Name = name
	timer.Pauses = pauses

	for i := range e.TimerChanges {
		if e.TimerChanges[i].Timer == name {
			d.c.changeTimer(timer, &e.TimerChanges[i], e)
		}
	}
	return timer
}

// activeTimers returns the names of the visit's timer and of the active clocks and periods.
func (d *decider) activeTimers() []string {
	names := []string{procedure.VisitClock}
	for clock := range d.c.clocksAndPeriods {
		if clock.Active {
			names = append(names, clock.Name)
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

// updateClock adds the effect of entering a state on one clock. Stopping takes precedence over pausing and starting,
// and a clock that is active does not start again.
func (d *decider) updateClock(e *Entry, clock *procedure.Clock, to *procedure.State) error {
	timer := d.draftTimer(e, clock.Name)
	if to.Final() || slices.Contains(clock.Stops, to.Name) {
		if timer.Active {
			e.TimerChanges = append(e.TimerChanges, TimerChange{Timer: clock.Name, Kind: TimerStop})
		}
		return nil
	}

	if timer.Active {
		if slices.Contains(clock.PausedIn, to.Name) {
			return d.pauseTimer(e, timer, to.Name)
		}
		return d.resumeTimer(e, timer, to.Name)
	}

	// A clock that names no state in which it starts does so at the opening. A new run needs no test for a pause,
	// because the compiler rejects a clock that starts in a state in which it is paused (C24).
	startsAtOpening := len(clock.Starts) == 0 && !d.c.Started()
	if startsAtOpening || slices.Contains(clock.Starts, to.Name) {
		return d.startTimer(e, clock.Name, timer.Run+1, &clock.Within, to)
	}
	return nil
}

// startTimer adds the start of a run of a clock or a visit, with the limit that rule chooses. For a visit, stepLimit
// may adjust that limit.
func (d *decider) startTimer(draft *Entry, name string, run int, rule *procedure.Allowance, to *procedure.State) error {
	index, limit, err := d.chooseLimit(d.c.allowanceFor(rule))
	if err != nil {
		return err
	}

	change := TimerChange{Timer: name, Kind: TimerStart, Run: run, Limit: limit, LimitIndex: index}
	isVisit := name == procedure.VisitClock
	if isVisit {
		change.Limit, err = d.stepLimit(draft, limit, to, draft.EffectiveAt())
		if err != nil {
			return err
		}
	} else {
		change.KeptStart = d.keptStart(draft, run) // a clock may count from an earlier receipt, but a step does not
		change.IsPeriod = d.m.IsPeriod(name)
	}

	// Start a copy of the timer, to find the due dates that the change must carry.
	timer := d.draftTimer(draft, name)
	d.c.changeTimer(timer, &change, draft)
	dates, err := d.recount(timer, to.Name)
	if err != nil {
		return err
	}
	change.Due = dates.due
	change.Target = dates.target
	// A later run of a clock keeps the first due date of run 1, so that a restart does not improve the figures that count
	// by it. recount gives none for a new "until" limit, whose due date is therefore its first.
	if run == 1 || isVisit {
		change.FirstDue = cmp.Or(dates.first, dates.due)
	}

	draft.TimerChanges = append(draft.TimerChanges, change)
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

// resumeTimer ends the timer's pause, if it has one: when the draft takes effect, or when it states that the applicant
// came. t comes from draftTimer.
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

	// For an "until" limit, recount gives the date in its field and ignores pauses. Such a limit must not expire while
	// it is paused, and one that has passed already must keep its due date.
	if t.Limit.Until != "" {
		dates.due, err = d.untilDue(t, at)
		if err != nil {
			return err
		}
	}

	change.Timer = t.Name
	change.Due = dates.due
	change.Target = dates.target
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
	for clock := range d.c.clocksAndPeriods {
		if err := d.moveUntilDate(e, clock); err != nil {
			return err
		}
	}
	return nil
}

// moveUntilDate moves the limit of one timer, if it lasts until a date that the draft sets. In a suspended case that is
// left to the resumption; see untilDue.
func (d *decider) moveUntilDate(e *Entry, t *Timer) error {
	if !t.Active || t.Limit.Until == "" || d.c.Suspended() {
		return nil
	}
	if findDatum(e.Data, t.Limit.Until) == nil {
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

// suspend turns the draft into a suspension, which pauses every active timer and every open request.
func (d *decider) suspend(e *Entry) error {
	mv := d.plan.move
	e.Kind = Suspended
	e.Suspension.Event = mv.Event
	e.Suspension.Limit = mv.Suspends.Limit
	e.Suspension.Since = e.At
	e.Suspension.By = append(e.Suspension.By, mv.By...)

	// The case resumes by itself after this due date. It is zero for a suspension without a limit.
	due, err := d.limitDue(mv.Suspends.Limit, e.At, nil)
	if err != nil {
		return err
	}
	e.Suspension.Due = due

	d.suspendRequests(e)
	return d.pauseAll(e)
}

// pauseAll adds to the draft a pause of every active timer.
func (d *decider) pauseAll(e *Entry) error {
	for _, name := range d.activeTimers() {
		if err := d.pauseTimer(e, d.draftTimer(e, name), d.c.State); err != nil {
			return err
		}
	}
	return nil
}

// resume completes and emits the draft of a resumption. The open requests are sent a notice, and every timer resumes
// except those that the state itself or a finished wait keeps paused.
func (d *decider) resume(e *Entry) error {
	e.Event = EventResume
	e.Suspension = d.c.Suspension // the journal records which suspension ends
	d.setFacts(nil, "", e.At)     // a resumption sets no values, so "until" limits read their dates from the case

	if err := d.resumeRequests(e); err != nil {
		return err
	}

	state := d.c.State
	if d.c.Supplied { // the clocks already behave as in the next state; see endWait
		state = d.stateAfterWait(e).Name
	}

	for _, name := range d.activeTimers() {
		if d.staysPausedIn(state, name) {
			continue
		}
		// recount uses the state only for the visit's timer, and that visit is still to the current state.
		if err := d.resumeTimer(e, d.draftTimer(e, name), d.c.State); err != nil {
			return err
		}
	}
	return d.emit(e)
}

// staysPausedIn reports whether a timer is paused even without a suspension: a clock by the state, or the visit's timer
// because its wait is over.
func (d *decider) staysPausedIn(state, timer string) bool {
	if clock := d.m.Clock(timer); clock != nil {
		return slices.Contains(clock.PausedIn, state)
	}
	return d.c.Supplied
}

// endWait completes and emits a Supplied entry when the last requested document has arrived, without waiting for an
// officer to notice. The visit's timer pauses, and every clock behaves as it will in the next state, so entering that
// state later restarts nothing.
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

// resumeWait makes the draft hand a document back. The wait continues with its remaining time, and the clocks behave
// as in the waiting state again.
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
	if err := d.chooseBranch(mv, nil, e.EffectiveAt()); err != nil {
		return d.m.NextOpenState(mv)
	}

	// chooseBranch has left its result in the plan.
	if to := d.plan.to; to != nil && !to.Final() {
		return to
	}
	return d.m.NextOpenState(mv)
}
