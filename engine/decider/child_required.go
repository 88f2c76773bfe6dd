package decider

import (
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// This file lets a case's opinions follow its facts.
//
// An opinion is required if the case has entered a state that opens it, and its condition is true now or its objection
// stands; see [casefile.Case.Requires].
//
//   - After any entry, the engine asks for the required opinions that have no current request, or only a recalled
//     one. It writes a Stayed entry with [journal.EventRequestAsk].
//   - Once the case could reach its result without waiting for such an opinion, a Moved entry with the same event takes
//     it to the last state in which it waited for requests, or else to the wait that it has bypassed. That is no
//     return. A wait for the applicant's documents ends first, unless the move that ends it could give the result.
//   - A move that gives the case its result is refused with [casefile.CodeRequired] if it leaves a required opinion unasked.
//   - Nothing is asked after the result or the refusal, unless the case is on its way to another result.

// missingOpinions returns the opinions that the facts require and that have no request, or only a recalled one, and
// those whose silence was crossed. It leaves out those that the state entering opens, which asks for them itself.
// entering may be nil.
func (d *decider) missingOpinions(entering *procedure.State) (missing []*procedure.Child) {
	for _, state := range d.m.States {
		for i := range state.Opens {
			declared := &state.Opens[i]
			current := casefile.CurrentAmong(d.c.Children, declared.Name)
			hasRequest := current != nil && !current.IsRecalled
			isAskedOnEntry := entering != nil && entering.Child(declared.Name) != nil
			// Several states may declare one opinion.
			isListed := slices.ContainsFunc(missing, func(other *procedure.Child) bool { return other.Name == declared.Name })
			if hasRequest || isAskedOnEntry || isListed {
				continue
			}

			// A silence is crossed if it came while the case was suspended, or before the office had followed a change
			// of its time. It counts as a recall, but the case had not given the request up, so the office is asked
			// again even if the facts do not require it.
			wasCrossed := current != nil && current.IsCrossed
			if wasCrossed || d.facts.IsRequiredBy(state, declared) {
				missing = append(missing, declared)
			}
		}
	}
	return missing
}

// checkNothingRequired refuses the move if it gives the case its result, although an opinion is missing. The
// facts include the move's input, which may be what requires the opinion.
func (d *decider) checkNothingRequired(way route) error {
	if !d.givesResult(way) {
		return nil
	}

	missing := d.missingOpinions(way.to)
	if len(missing) == 0 {
		return nil
	}
	office := d.m.OfficeTitle(missing[0].At)
	reason := i18n.T("the result needs an opinion from «%s», which has not been asked; first correct the case's details, or ask that office", office)
	return d.refuse(casefile.CodeRequired, reason, missing[0].Name)
}

// givesResult reports whether a route gives the case its result. A procedure may end as done without issuing anything.
// If it has issued its decision, the ending only hands it over.
func (d *env) givesResult(way route) bool {
	endsAsDone := way.to != nil && way.to.Outcome == procedure.Done
	return way.issues(procedure.Result) || (endsAsDone && !d.c.Fold.HasDecision)
}

// followFacts redirects the requests that went to a district which their field no longer names, and asks for the
// opinions that have become required. It then takes the case back to its wait if it could otherwise reach its result
// without them. All this happens at the time of the last entry. A suspended case catches up when it resumes.
func (d *decider) followFacts() error {
	isActive := d.c.Started() && !d.c.Ended() && !d.c.Suspended()
	if !isActive {
		return nil
	}

	d.setFacts(nil, "", d.c.At)
	d.setView(d.c.At)
	if err := d.followPlaces(); err != nil {
		return err
	}
	// Once the case is decided, an opinion could change nothing.
	if missing := d.missingOpinions(nil); len(missing) > 0 && !d.isDecided() {
		if err := d.askRequired(missing); err != nil {
			return err
		}
	}

	if wait := d.waitToRepeat(); wait != nil {
		return d.repeatWait(wait)
	}
	return nil
}

// isDecided reports whether the case has issued its result or its refusal, and is not on its way to another result, as
// it is after a reissue.
func (d *env) isDecided() bool {
	if !d.c.Fold.HasDecision {
		return false
	}

	isNoReissue := func(_ *procedure.State, trans *procedure.Transition) bool {
		return trans.Event != procedure.ReissueEvent
	}
	return !slices.ContainsFunc(d.m.Ahead(d.c.State, isNoReissue), mayIssueResult)
}

// mayIssueResult reports whether a move of the state can issue the result.
func mayIssueResult(state *procedure.State) bool {
	return slices.ContainsFunc(state.Transitions, func(trans *procedure.Transition) bool { return trans.MayIssue(procedure.Result) })
}

// askRequired writes the entry that asks for some opinions. One that cannot be asked for stays missing, so that
// checkNothingRequired holds the result back.
func (d *decider) askRequired(missing []*procedure.Child) error {
	e := d.draft(d.c.At, journal.Stayed)
	e.Event = journal.EventRequestAsk

	for _, declared := range missing {
		choice := unitChoice{children: d.unitAskedBefore(declared), isAutomatic: true}
		req, err := d.newChildRequest(e, declared, choice)
		if isRefusal(err) { // as when a guard of its limit cannot be evaluated; no person is there to be told
			continue
		}
		if err != nil {
			return err
		}
		e.ChildRequests = append(e.ChildRequests, req)
	}

	if len(e.ChildRequests) == 0 {
		d.drop()
		return nil
	}
	return d.emit(e)
}

// unitAskedBefore names the unit of the current request for an opinion, if there is one and it can be asked again.
func (d *env) unitAskedBefore(declared *procedure.Child) []ChildUnit {
	earlier := casefile.CurrentAmong(d.c.Children, declared.Name)
	if earlier == nil {
		return nil
	}

	unit := earlier.Unit
	if earlier.District != d.c.District {
		unit = earlier.District + ":" + unit
	}
	if !slices.Contains(d.unitsToAsk(declared), unit) {
		return nil
	}
	return []ChildUnit{{Child: declared.Name, Unit: unit}}
}

// awaitsRequests reports whether a case waits for its requests in a state.
func awaitsRequests(state *procedure.State) bool {
	followsAll := func(trans *procedure.Transition) bool {
		return trans.Automatic() && trans.After.Kind == procedure.TriggerAllChildren
	}
	return state.WaitsFor == procedure.WaitsForChild || slices.ContainsFunc(state.Transitions, followsAll)
}

// waitToRepeat returns the state to which the case must go back, or nil. It goes back only if a required opinion was
// asked for without a move, the case has not waited for it since, and it could reach its result without another wait.
//
// followFacts tests this each time, and not only when it asks for the opinion. A case on its way to a refusal has no
// result ahead, but may still be sent back to a step that follows the wait.
func (d *env) waitToRepeat() *procedure.State {
	if !slices.ContainsFunc(d.c.Children, func(ch casefile.Child) bool { return ch.IsAskedWithoutTransition }) {
		return nil // the usual answer, which needs no search of the procedure
	}

	// A wait for the applicant's documents ends first, so that they keep the time that they were given; the office may
	// be unable to ask for those documents again. If the next move could give the result, going back afterwards is too
	// late.
	if d.c.Fold.AwaitsDocuments && !d.mayGiveResultAtOnce() {
		return nil
	}

	lastWait, enteredSeq := d.lastWait()
	isUnawaited := func(ch casefile.Child) bool {
		askedIn := d.m.State(ch.State) // nil if a migration has removed the state
		// The case has waited for the request if it has entered a wait since, or was in one when it asked.
		wasAwaited := enteredSeq > ch.Requested || (askedIn != nil && awaitsRequests(askedIn))
		return ch.IsAskedWithoutTransition && !wasAwaited && d.c.IsCurrent(&ch) && d.c.Requires(d.m, ch.Name)
	}
	if !slices.ContainsFunc(d.c.Children, isUnawaited) || d.isDecided() || !d.canSkipWait() {
		return nil
	}

	if lastWait == nil {
		return d.bypassedWait()
	}
	return lastWait
}

// mayGiveResultAtOnce reports whether a single move can issue the result, or end the case as done.
func (d *env) mayGiveResultAtOnce() bool {
	state := d.m.State(d.c.State)
	isFirstTransition := func(from *procedure.State, _ *procedure.Transition) bool { return from == state }
	isDone := func(next *procedure.State) bool { return next.Outcome == procedure.Done }
	return mayIssueResult(state) || slices.ContainsFunc(d.m.Ahead(state.Name, isFirstTransition), isDone)
}

// lastWait returns the state in which the case last waited for requests, and the entry by which it entered that state.
// It returns nil and 0 if the case has never waited.
func (d *env) lastWait() (wait *procedure.State, enteredSeq int64) {
	for _, entered := range d.c.Fold.Entered {
		state := d.m.State(entered.State) // nil if a migration has removed the state
		if state != nil && awaitsRequests(state) && entered.Seq > enteredSeq {
			wait = state
			enteredSeq = entered.Seq
		}
	}
	return wait, enteredSeq
}

// bypassedWait returns a wait for requests that leads to the current state, or nil. A procedure may send a case round
// such a wait if there is nobody to ask.
func (d *env) bypassedWait() *procedure.State {
	current := d.m.State(d.c.State)
	anyTransition := func(*procedure.State, *procedure.Transition) bool { return true }
	for _, state := range d.m.States {
		if awaitsRequests(state) && slices.Contains(d.m.Ahead(state.Name, anyTransition), current) {
			return state
		}
	}
	return nil
}

// canSkipWait reports whether the case can go on to its result without waiting for requests.
func (d *env) canSkipWait() bool {
	leavesNoWait := func(from *procedure.State, _ *procedure.Transition) bool { return !awaitsRequests(from) }
	givesResult := func(state *procedure.State) bool {
		return state.Outcome == procedure.Done || (mayIssueResult(state) && !awaitsRequests(state))
	}
	return slices.ContainsFunc(d.m.Ahead(d.c.State, leavesNoWait), givesResult)
}

// repeatWait writes the entry by which the case enters a wait for requests. The route has no branch, so the handover is
// nobody's return. The case stays where it is if it cannot enter that state, as when no unit has the role of its owner.
func (d *decider) repeatWait(wait *procedure.State) error {
	e := d.draft(d.c.At, journal.Moved)
	e.Event = journal.EventRequestAsk
	d.setFacts(nil, wait.Name, e.At)

	next, err := d.automaticTransition(route{to: wait})
	if err == nil {
		err = d.arrive(e, next)
	}
	if isRefusal(err) {
		d.drop()
		return nil
	}
	if err != nil {
		return err
	}
	return d.emit(e)
}
