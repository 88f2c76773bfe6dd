package casefile

import (
	"slices"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// This file lets a case's opinions follow its facts.
//
// An opinion is required if the case has entered a state that opens it, and its condition is true now or its objection
// stands; see [Case.Requires].
//
//   - After any entry, the engine asks for the required opinions that have no current request, or only a recalled
//     one. It writes a Stayed entry with [EventRequestAsk].
//   - Once the case could reach its result without waiting for such an opinion, a Moved entry with the same event takes
//     it to the last state in which it waited for requests, or else to the wait that it has bypassed. That is no
//     return. A wait for the applicant's documents ends first, unless the move that ends it could give the result.
//   - A move that gives the case its result is refused with [CodeRequired] if it leaves a required opinion unasked.
//   - Nothing is asked after the result or the refusal, unless the case is on its way to another result.

// EventRequestAsk asks an office for its opinion, without a move of the procedure. The engine also records under it
// that the case has gone back to wait for such an opinion.
const EventRequestAsk = "request.ask"

// Requires reports whether the case must have the opinion with a name: it has entered a state that opens that opinion,
// and the condition there is true now, or the office's objection stands. m is the case's version of its procedure.
func (c *Case) Requires(m *procedure.Machine, name string) bool {
	now := facts{c: c, instant: c.At}
	return slices.ContainsFunc(m.States, func(state *procedure.State) bool {
		declared := declarationIn(state, name)
		return declared != nil && now.isRequiredBy(state, declared)
	})
}

// isRequiredBy reports whether one of a state's declarations makes an opinion required.
func (f *facts) isRequiredBy(state *procedure.State, declared *procedure.Child) bool {
	if !declared.IsOpinion() || f.Visits(state.Name) == 0 {
		return false
	}
	if declared.When == nil || f.c.objection(declared.Name) != nil {
		return true
	}

	isTrue, err := declared.When.Eval(f)
	if err != nil {
		return true // a condition that cannot be evaluated does not show that the office may be left out
	}
	return isTrue
}

// missingOpinions returns the opinions that the facts require and that have no request, or only a recalled one, and
// those whose silence was crossed. It leaves out those that the state entering opens, which asks for them itself.
// entering may be nil.
func (d *decider) missingOpinions(entering *procedure.State) (missing []*procedure.Child) {
	for _, state := range d.m.States {
		for i := range state.Opens {
			declared := &state.Opens[i]
			current := currentAmong(d.c.Children, declared.Name)
			hasRequest := current != nil && !current.isRecalled
			isAskedOnEntry := entering != nil && declarationIn(entering, declared.Name) != nil
			// Several states may declare one opinion.
			isListed := slices.ContainsFunc(missing, func(other *procedure.Child) bool { return other.Name == declared.Name })
			if hasRequest || isAskedOnEntry || isListed {
				continue
			}

			// A silence is crossed if it came while the case was suspended, or before the office had followed a change
			// of its time. It counts as a recall, but the case had not given the request up, so the office is asked
			// again even if the facts do not require it.
			wasCrossed := current != nil && current.isCrossed
			if wasCrossed || d.facts.isRequiredBy(state, declared) {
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
	reason := i18n.T("the result needs the opinion of «%s», which has not been asked; record the facts by a correction or ask that office first", office)
	return d.refuse(CodeRequired, reason, missing[0].Name)
}

// givesResult reports whether a route gives the case its result. A procedure may end as done without issuing anything.
// If it has issued its decision, the ending only hands it over.
func (d *env) givesResult(way route) bool {
	endsAsDone := way.to != nil && way.to.Outcome == procedure.Done
	return way.issues(procedure.Result) || (endsAsDone && !d.c.fold.hasDecision)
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
	if !d.c.fold.hasDecision {
		return false
	}

	isNoReissue := func(_ *procedure.State, mv *procedure.Move) bool { return mv.Event != procedure.ReissueEvent }
	return !slices.ContainsFunc(d.m.Ahead(d.c.State, isNoReissue), mayIssueResult)
}

// mayIssueResult reports whether a move of the state can issue the result.
func mayIssueResult(state *procedure.State) bool {
	return slices.ContainsFunc(state.Moves, func(mv *procedure.Move) bool { return mayIssue(mv, procedure.Result) })
}

// askRequired writes the entry that asks for some opinions. One that cannot be asked for stays missing, so that
// checkNothingRequired holds the result back.
func (d *decider) askRequired(missing []*procedure.Child) error {
	e := d.draft(d.c.At, Stayed)
	e.Event = EventRequestAsk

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
	earlier := currentAmong(d.c.Children, declared.Name)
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
	followsAll := func(mv *procedure.Move) bool { return mv.Automatic() && mv.After.Kind == procedure.TriggerAllChildren }
	return state.WaitsFor == procedure.WaitsForChild || slices.ContainsFunc(state.Moves, followsAll)
}

// waitToRepeat returns the state to which the case must go back, or nil. It goes back only if a required opinion was
// asked for without a move, the case has not waited for it since, and it could reach its result without another wait.
//
// followFacts tests this each time, and not only when it asks for the opinion. A case on its way to a refusal has no
// result ahead, but may still be sent back to a step that follows the wait.
func (d *env) waitToRepeat() *procedure.State {
	if !slices.ContainsFunc(d.c.Children, func(ch Child) bool { return ch.isAskedWithoutMove }) {
		return nil // the usual answer, which needs no search of the procedure
	}

	// A wait for the applicant's documents ends first, so that they keep the time that they were given; the office may
	// be unable to ask for those documents again. If the next move could give the result, going back afterwards is too
	// late.
	if d.c.fold.awaitsDocuments && !d.mayGiveResultAtOnce() {
		return nil
	}

	lastWait, enteredSeq := d.lastWait()
	isUnawaited := func(ch Child) bool {
		askedIn := d.m.State(ch.State) // nil if a migration has removed the state
		// The case has waited for the request if it has entered a wait since, or was in one when it asked.
		wasAwaited := enteredSeq > ch.requested || (askedIn != nil && awaitsRequests(askedIn))
		return ch.isAskedWithoutMove && !wasAwaited && d.c.IsCurrent(&ch) && d.c.Requires(d.m, ch.Name)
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
	isFirstMove := func(from *procedure.State, _ *procedure.Move) bool { return from == state }
	isDone := func(next *procedure.State) bool { return next.Outcome == procedure.Done }
	return mayIssueResult(state) || slices.ContainsFunc(d.m.Ahead(state.Name, isFirstMove), isDone)
}

// lastWait returns the state in which the case last waited for requests, and the entry by which it entered that state.
// It returns nil and 0 if the case has never waited.
func (d *env) lastWait() (wait *procedure.State, enteredSeq int64) {
	for _, entered := range d.c.fold.entered {
		state := d.m.State(entered.state) // nil if a migration has removed the state
		if state != nil && awaitsRequests(state) && entered.seq > enteredSeq {
			wait = state
			enteredSeq = entered.seq
		}
	}
	return wait, enteredSeq
}

// bypassedWait returns a wait for requests that leads to the current state, or nil. A procedure may send a case round
// such a wait if there is nobody to ask.
func (d *env) bypassedWait() *procedure.State {
	current := d.m.State(d.c.State)
	anyMove := func(*procedure.State, *procedure.Move) bool { return true }
	for _, state := range d.m.States {
		if awaitsRequests(state) && slices.Contains(d.m.Ahead(state.Name, anyMove), current) {
			return state
		}
	}
	return nil
}

// canSkipWait reports whether the case can go on to its result without waiting for requests.
func (d *env) canSkipWait() bool {
	leavesNoWait := func(from *procedure.State, _ *procedure.Move) bool { return !awaitsRequests(from) }
	givesResult := func(state *procedure.State) bool {
		return state.Outcome == procedure.Done || (mayIssueResult(state) && !awaitsRequests(state))
	}
	return slices.ContainsFunc(d.m.Ahead(d.c.State, leavesNoWait), givesResult)
}

// repeatWait writes the entry by which the case enters a wait for requests. The route has no branch, so the handover is
// nobody's return. The case stays where it is if it cannot enter that state, as when no unit has the role of its owner.
func (d *decider) repeatWait(wait *procedure.State) error {
	e := d.draft(d.c.At, Moved)
	e.Event = EventRequestAsk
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

// followsFacts reports whether followFacts has written the entry.
func (e *Entry) followsFacts() bool { return e.Event == EventRequestAsk && e.Actor == Engine }

// stateEntry is the last entry by which a case entered a state.
type stateEntry struct {
	state string
	seq   int64
}

// recordEntry notes that the entry seq enters a state.
func (f *foldState) recordEntry(state string, seq int64) {
	for i := range f.entered {
		if f.entered[i].state == state {
			f.entered[i].seq = seq
			return
		}
	}
	f.entered = append(f.entered, stateEntry{state, seq})
}
