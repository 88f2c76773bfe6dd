package decider

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// draftTimer returns a copy of the named timer with the draft's changes so far applied.
// The copy is valid until the next call.
func (d *decider) draftTimer(e *journal.Entry, name string) *sla.Timer {
	// The copy and its pauses reuse the decider's memory, so that a decision does not allocate for them.
	timer := &d.scratch
	pauses := timer.Pauses[:0]
	*timer = sla.Timer{}
	if current := d.c.Timer(name); current != nil {
		*timer = *current
		pauses = append(pauses, current.Pauses...)
	}
	timer.Name = name
	timer.Pauses = pauses

	for i := range e.TimerChanges {
		if e.TimerChanges[i].Timer == name {
			d.c.ChangeTimer(timer, &e.TimerChanges[i], e)
		}
	}
	return timer
}

// activeTimers returns the names of the step's timer and of the active declared timers, periods included.
func (d *env) activeTimers() []string {
	names := []string{sla.StepTimer}
	for timer := range d.c.TimersAndPeriods {
		if timer.Active {
			names = append(names, timer.Name)
		}
	}
	return names
}

// updateDeclaredTimers adds to the draft the effect of entering a state on every timer.
func (d *decider) updateDeclaredTimers(e *journal.Entry, to *procedure.State) error {
	d.setFacts(e, to.Name, e.EffectiveAt())
	for _, timer := range d.m.Timers {
		update := d.updateDeclaredTimer
		switch {
		case d.c.Predecessor.InheritedTimer(timer.Name) != nil:
			update = d.updateInheritedTimer
		case d.countsFromArrival(e) && !timer.IsPeriod && !d.hasPassedStartOf(timer):
			update = d.updateArrivalTimer
		}
		if err := update(e, timer, to); err != nil {
			return err
		}
	}
	return nil
}

// updateDeclaredTimer adds the effect of entering a state on one timer. Stopping takes precedence over pausing and
// starting, and a timer that is active does not start again.
func (d *decider) updateDeclaredTimer(e *journal.Entry, declared *procedure.Timer, to *procedure.State) error {
	timer := d.draftTimer(e, declared.Name)
	if to.Final() || slices.Contains(declared.Stops, to.Name) {
		if timer.Active {
			e.TimerChanges = append(e.TimerChanges, sla.Change{Timer: declared.Name, Kind: sla.Stop})
		}
		return nil
	}

	if timer.Active {
		if slices.Contains(declared.PausedIn, to.Name) {
			return d.pauseTimer(e, timer, to.Name)
		}
		return d.resumeTimer(e, timer, to.Name)
	}

	// A new run needs no test for a pause, because the compiler rejects a timer that starts in a state in which it
	// is paused (C24).
	startsAtOpening := declared.StartsAtOpening() && !d.c.Started()
	if startsAtOpening || slices.Contains(declared.Starts, to.Name) {
		return d.startTimer(e, declared.Name, timer.Run+1, &declared.Within, to)
	}
	return nil
}

// startTimersOfTransition starts the timers that name the draft's move, which stays in its state. A timer does not start if
// it is active or the state stops it. It starts paused if the state or the move pauses it.
func (d *decider) startTimersOfTransition(draft *journal.Entry) error {
	for _, declared := range d.m.Timers {
		if !slices.Contains(declared.StartTransitions, draft.Event) {
			continue
		}

		state := d.m.State(d.c.State)
		if d.c.Supplied { // the timers already behave as in the next state; see endWait
			state = d.stateAfterWait(draft)
		}
		timer := d.draftTimer(draft, declared.Name)
		if timer.Active || slices.Contains(declared.Stops, state.Name) {
			continue
		}

		d.setFacts(draft, "", draft.EffectiveAt())
		if err := d.startTimer(draft, declared.Name, timer.Run+1, &declared.Within, state); err != nil {
			return err
		}
		if draft.Kind == journal.Suspended || slices.Contains(declared.PausedIn, state.Name) {
			if err := d.pauseTimer(draft, d.draftTimer(draft, declared.Name), state.Name); err != nil {
				return err
			}
		}
	}
	return nil
}

// startTimer adds the start of a run of a declared timer or a visit, with the limit that rule chooses. For a visit,
// visitLimit may adjust that limit.
func (d *decider) startTimer(
	draft *journal.Entry, name string, run int, rule *procedure.Budget, to *procedure.State,
) error {
	index, limit, err := d.chooseLimit(d.c.BudgetFor(rule))
	if err != nil {
		return err
	}

	change := sla.Change{Timer: name, Kind: sla.Start, Run: run, Limit: limit, LimitIndex: index}
	isVisit := name == sla.StepTimer
	if isVisit {
		change.Limit, change.Balance, err = d.visitLimit(draft, limit, to)
		if err != nil {
			return err
		}
	} else {
		// A declared timer may count from an earlier receipt, but a step does not.
		change.KeptStart = d.keptStart(draft, name, run)
		change.IsPeriod = d.m.IsPeriod(name)
	}

	// The terms depend on the limit that was chosen, so they are read from a copy that has it.
	timer := d.draftTimer(draft, name)
	d.c.ChangeTimer(timer, &change, draft)
	change, err = d.counter().Start(timer, change, d.terms(timer, to.Name), timer.Started)
	if err != nil {
		return err
	}
	draft.TimerChanges = append(draft.TimerChanges, change)
	return nil
}

// pauseTimer adds a pause unless the timer is paused. t comes from draftTimer.
func (d *decider) pauseTimer(e *journal.Entry, t *sla.Timer, state string) error {
	if t.Paused() {
		return nil
	}

	change, err := d.counter().Pause(t, d.terms(t, state), e.EffectiveAt())
	if err != nil {
		return err
	}
	e.TimerChanges = append(e.TimerChanges, change)
	return nil
}

// resumeTimer ends the timer's pause, if it has one: when the draft takes effect, or when it states that the applicant
// came. t comes from draftTimer.
func (d *decider) resumeTimer(e *journal.Entry, t *sla.Timer, state string) error {
	if !t.Paused() {
		return nil
	}

	// A move may have started the timer, paused, after the applicant came. A pause cannot end before it began.
	kept := e.StatedSupply()
	pausedAt := t.Pauses[len(t.Pauses)-1].From
	if pausedAt.After(cmp.Or(kept, e.EffectiveAt())) && !d.isEdition4() {
		kept = pausedAt
	}

	change, err := d.counter().Resume(t, d.terms(t, state), cmp.Or(kept, e.EffectiveAt()))
	if err != nil {
		return err
	}
	change.KeptStart = kept

	// An extension during the pause gave the timer no due date, so only now can it cease to be overdue.
	if t.Expired && change.Due.After(e.At) && !d.isBeforeEdition6() {
		change.DueAhead = true
		t.Expired = false
	}
	e.TimerChanges = append(e.TimerChanges, change)
	return nil
}

// moveUntilDates moves every active "until" limit whose field the draft sets.
func (d *decider) moveUntilDates(e *journal.Entry) error {
	d.setFacts(e, "", e.EffectiveAt())
	if err := d.moveUntilDate(e, &d.c.StepTimer); err != nil {
		return err
	}
	for timer := range d.c.TimersAndPeriods {
		if err := d.moveUntilDate(e, timer); err != nil {
			return err
		}
	}
	return nil
}

// moveUntilDate moves the limit of one timer, if it lasts until a date that the draft sets. In a suspended case that is
// left to the resumption.
func (d *decider) moveUntilDate(e *journal.Entry, t *sla.Timer) error {
	if !t.Active || t.Limit.Until == "" || d.c.Suspended() {
		return nil
	}
	if journal.FindFieldValue(e.Data, t.Limit.Until) == nil {
		return nil
	}

	due, err := d.counter().LimitDue(t.Limit, e.At, nil)
	if err != nil {
		return err
	}

	change := sla.Change{Timer: t.Name, Kind: sla.Move, OldDue: t.Due, Due: due, DueAhead: due.After(e.At)}
	e.TimerChanges = append(e.TimerChanges, change)
	return nil
}

// suspend turns the draft into a suspension, which pauses every active timer and every open request.
func (d *decider) suspend(e *journal.Entry, trans *procedure.Transition) error {
	e.Kind = journal.Suspended
	e.Suspension.Event = trans.Event
	e.Suspension.Limit = trans.Suspends.Limit
	e.Suspension.Since = e.At
	e.Suspension.By = append(e.Suspension.By, trans.By...)

	// The case resumes by itself after this due date. It is zero for a suspension without a limit.
	due, err := d.counter().LimitDue(trans.Suspends.Limit, e.At, nil)
	if err != nil {
		return err
	}
	e.Suspension.Due = due

	if err := d.startTimersOfTransition(e); err != nil {
		return err
	}
	d.suspendRequests(e)
	return d.pauseAll(e)
}

// pauseAll adds to the draft a pause of every active timer.
func (d *decider) pauseAll(e *journal.Entry) error {
	for _, name := range d.activeTimers() {
		if err := d.pauseTimer(e, d.draftTimer(e, name), d.c.State); err != nil {
			return err
		}
	}
	return nil
}

// resume completes and emits the draft of a resumption. The open requests are sent a notice, and every timer resumes
// except those that the state itself or a finished wait keeps paused.
func (d *decider) resume(e *journal.Entry) error {
	e.Event = journal.EventResume
	e.Suspension = d.c.Suspension // the journal records which suspension ends
	d.setFacts(nil, "", e.At)     // a resumption sets no values, so "until" limits read their dates from the case

	if err := d.resumeRequests(e); err != nil {
		return err
	}

	state := d.c.State
	if d.c.Supplied { // the timers already behave as in the next state; see endWait
		state = d.stateAfterWait(e).Name
	}

	for _, name := range d.activeTimers() {
		if d.staysPausedIn(state, name) {
			continue
		}
		// recount uses the state only for the step's timer, and that visit is still to the current state.
		if err := d.resumeTimer(e, d.draftTimer(e, name), d.c.State); err != nil {
			return err
		}
	}
	return d.emit(e)
}

// staysPausedIn reports whether a timer is paused even without a suspension: a declared one by the state, or the step's
// timer because its wait is over.
func (d *env) staysPausedIn(state, timer string) bool {
	if declared := d.m.Timer(timer); declared != nil {
		return slices.Contains(declared.PausedIn, state)
	}
	return d.c.Supplied
}

// endWait completes and emits a Supplied entry when the last requested document has arrived, without waiting for an
// officer to notice. The step's timer pauses, and every declared timer behaves as it will in the next state, so
// entering that state later restarts nothing.
func (d *decider) endWait(e *journal.Entry) error {
	e.Event = d.m.SupplementTransition(d.m.State(d.c.State)).Event

	if err := d.pauseTimer(e, d.draftTimer(e, sla.StepTimer), d.c.State); err != nil {
		return err
	}
	if err := d.updateDeclaredTimers(e, d.stateAfterWait(e)); err != nil {
		return err
	}
	return d.emit(e)
}

// resumeWait makes the draft hand a document back. The wait continues with its remaining time, and the timers behave
// as in the waiting state again.
func (d *decider) resumeWait(e *journal.Entry) error {
	state := d.m.State(d.c.State)
	e.Wait = state.WaitsFor

	if err := d.resumeTimer(e, d.draftTimer(e, sla.StepTimer), state.Name); err != nil {
		return err
	}
	return d.updateDeclaredTimers(e, state)
}

// stateAfterWait returns the state that follows a finished wait: where its one onward
// move would lead now or, if that move is not possible yet, where it may lead.
func (d *decider) stateAfterWait(e *journal.Entry) *procedure.State {
	trans := d.m.SupplementTransition(d.m.State(d.c.State))
	way, err := d.chooseRoute(trans, nil, e.EffectiveAt())
	if err != nil {
		return d.m.NextOpenState(trans)
	}
	if !way.hasNextStep() {
		return d.m.NextOpenState(trans)
	}
	return way.to
}
