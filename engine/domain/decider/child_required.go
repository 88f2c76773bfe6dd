package decider

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// This file makes sure that a case asks for every opinion that it needs, even if its values change after the state that
// normally asks. An opinion is a child case in which another office agrees or objects.
//
// An opinion is required if the case has entered a state that opens it, and either its condition is true now or the
// office's objection stands; see [casefile.Case.Requires].
//
//   - After any entry, the engine asks for each required opinion that has no current request, or only a recalled
//     request. It writes a Stayed entry with [journal.EventRequestAsk].
//   - If the case could then reach its result without waiting for that opinion, a Moved entry with the same event takes
//     the case back to the last state in which it waited for requests, or else to a waiting state that it bypassed.
//     This does not count as a return. A wait for the applicant's documents is allowed to end first, unless the
//     transition that ends the wait could give the result.
//   - A transition that gives the result is refused with [casefile.CodeRequired] if a required opinion has not been
//     asked for.
//   - Nothing is asked after the result or a refusal has been issued, unless the case is on its way to another result.

// missingOpinions returns the opinions of other offices that the case still has to ask for. An opinion is missing if
// the case's values require it, and it was never requested or its request was recalled. It is also missing if its
// request timed out unfairly, for example while this case was suspended; see isCrossed and wasCutShort. The
// request for an item counts as an opinion here, and is also missing if the item has changed.
//
// entering is the state that the case is about to enter, or nil. Opinions that will be requested on entry to that state
// are left out.
func (d *decider) missingOpinions(entering *procedure.State) (missing []*procedure.Child) {
	for _, state := range d.m.States {
		for declared := range d.facts.MayNeedAsking(state) {
			current := casefile.CurrentAmong(d.c.Children, declared.Name)
			hasRequest := current != nil && !current.IsRecalled() && !d.wasCutShort(current, declared) &&
				!d.facts.IsOutdated(current, declared)
			isAskedOnEntry := entering != nil && entering.Child(declared.Key()) != nil
			// Several states may declare one opinion.
			isListed := slices.ContainsFunc(missing, func(other *procedure.Child) bool { return other.Name == declared.Name })
			if hasRequest || isAskedOnEntry || isListed {
				continue
			}

			// This case still wants the answer to a request that timed out unfairly. So ask again, even if the values
			// do not require the opinion.
			wasCrossed := current != nil && current.Progress == casefile.ChildCrossed
			if wasCrossed || d.facts.IsRequiredBy(state, declared) {
				missing = append(missing, declared)
			}
		}
	}
	return missing
}

// checkNothingRequired refuses a planned transition if it would give the case its result before a required opinion of
// another office has been asked for. The check includes the transition's own input, which may be what makes the opinion
// required.
func (d *decider) checkNothingRequired(way route) error {
	if !d.givesResult(way) {
		return nil
	}

	missing := d.missingOpinions(way.to)
	if len(missing) == 0 {
		return nil
	}
	office := d.officeTitle(missing[0])
	reason := i18n.T("the result needs an opinion from “%s”, but that office has not been asked; ask it first, or correct the case's details if they are wrong", office)
	return d.refuse(casefile.CodeRequired, reason, missing[0].Name)
}

// givesResult reports whether the given transition grants the application. It does if it issues the result, such as a
// permit. Some procedures issue no document, so ending the case as done counts too, unless a decision was issued
// earlier.
func (d *env) givesResult(way route) bool {
	endsAsDone := way.to != nil && way.to.Outcome == procedure.Done
	return way.issues(procedure.Result) || (endsAsDone && !d.c.Fold.HasDecision)
}

// followFacts updates the case's requests to other offices after the case's data has changed, for example through a
// correction. It always runs before timers are fired. Any entries that it writes get the same time as the case's last
// entry.
//
// It redirects requests whose destination district has changed, and asks for opinions that have become required. If the
// case could now reach its result without those opinions, followFacts moves it back to a state that waits for them. A
// suspended case is left alone until it resumes.
func (d *decider) followFacts() error {
	isActive := d.c.Started() && !d.c.Ended() && !d.c.Suspended()
	if !isActive {
		return nil
	}

	d.setFacts(nil, "", d.c.At)
	d.setView(d.c.At)
	if err := d.recallRemoved(); err != nil {
		return err
	}
	if err := d.redirectRequests(); err != nil {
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

// isDecided reports whether the office has made its final decision: it has issued a result (such as a permit) or a
// refusal, and no later step can issue a result. If the office withdraws an incorrect result, the case is undecided
// until the replacement is issued.
func (d *env) isDecided() bool {
	if !d.c.Fold.HasDecision {
		return false
	}

	isNoReissue := func(_ *procedure.State, trans *procedure.Transition) bool {
		return trans.Event != procedure.ReissueEvent
	}
	return !slices.ContainsFunc(d.m.Ahead(d.c.State, isNoReissue), mayIssueResult)
}

func mayIssueResult(state *procedure.State) bool {
	return slices.ContainsFunc(state.Transitions, func(trans *procedure.Transition) bool {
		return trans.MayIssue(procedure.Result)
	})
}

// askRequired asks other offices for the given opinions, which the case requires but does not have. It records the
// requests in one journal entry.
//
// It skips any request that cannot be made, and writes no entry if none can. A skipped opinion stays missing, so
// checkNothingRequired keeps the case from getting its result.
func (d *decider) askRequired(missing []*procedure.Child) error {
	e := d.draft(d.c.At, journal.Stayed)
	e.Event = journal.EventRequestAsk

	for _, declared := range missing {
		choice := unitChoice{children: d.unitAskedBefore(declared), isAutomatic: true}
		req, err := d.newChildRequest(e, declared, choice)
		if isRefusal(err) { // such as a guard of its limit that cannot be evaluated; there is no user to report this to
			continue
		}
		if err != nil {
			return err
		}
		e.ChildRequests = append(e.ChildRequests, req)
		d.recallReplaced(e, declared.Name) // the request for a changed item may still be open
	}

	if len(e.ChildRequests) == 0 {
		d.drop()
		return nil
	}
	return d.emit(e)
}

// unitAskedBefore returns the unit that was last asked for the given opinion, so that an automatic repeat of the
// request goes to the same unit. The result has one element. It is nil if there is no previous request, or if that unit
// can no longer be asked.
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

// awaitsRequests reports whether the given state waits for answers from child cases. It does if the procedure says so,
// or if the state has an automatic transition that fires once all children have ended.
func awaitsRequests(state *procedure.State) bool {
	followsAll := func(trans *procedure.Transition) bool {
		return trans.Automatic() && trans.After.Kind == procedure.TriggerAllChildren
	}
	return state.WaitsFor == procedure.WaitsForChild || slices.ContainsFunc(state.Transitions, followsAll)
}

// waitToRepeat returns the state to which the case must go back to wait for another office's opinion, or nil if the
// case can stay where it is.
//
// For example, a case has passed the state that waits for opinions, and a correction then makes one more opinion
// necessary. The engine requests that opinion at once, without a transition. The case must go back if it could
// otherwise get its result without ever waiting for that opinion.
//
// The answer depends on the case's current state, so call waitToRepeat again after each move.
func (d *env) waitToRepeat() *procedure.State {
	if !slices.ContainsFunc(d.c.Children, func(ch casefile.Child) bool { return ch.IsAskedWithoutTransition }) {
		return nil // the common case, which needs no search of the procedure
	}

	// Do not interrupt a wait for the applicant's documents, because the office may be unable to ask for them again. Go
	// back later, unless the very next transition could give the result.
	if d.c.Fold.AwaitsDocuments && !d.mayGiveResultAtOnce() {
		return nil
	}

	lastWait, enteredSeq := d.lastWait()
	isUnawaited := func(ch casefile.Child) bool {
		askedIn := d.m.State(ch.State) // nil if a migration has removed the state
		// The case has waited for the request if it entered a waiting state afterwards, or was in such a state when it
		// asked.
		wasAwaited := enteredSeq > ch.Requested || (askedIn != nil && awaitsRequests(askedIn))
		return ch.IsAskedWithoutTransition && !wasAwaited && d.c.IsCurrent(&ch) && d.requires(ch.Name)
	}
	if !slices.ContainsFunc(d.c.Children, isUnawaited) || d.isDecided() || !d.canSkipWait() {
		return nil
	}

	if lastWait == nil {
		return d.bypassedWait()
	}
	return lastWait
}

// mayGiveResultAtOnce reports whether the case is one transition away from issuing its result or ending as done. The
// transitions' conditions are ignored.
func (d *env) mayGiveResultAtOnce() bool {
	state := d.m.State(d.c.State)
	isFirstTransition := func(from *procedure.State, _ *procedure.Transition) bool { return from == state }
	isDone := func(next *procedure.State) bool { return next.Outcome == procedure.Done }
	return mayIssueResult(state) || slices.ContainsFunc(d.m.Ahead(state.Name, isFirstTransition), isDone)
}

// lastWait returns the state in which the case most recently waited for answers from its child cases, and the sequence
// number of the entry by which the case entered that state. It returns nil and 0 if the case has never been in such a
// state.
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

// bypassedWait returns a state that waits for child cases and comes before the case's current state, or nil.
//
// A case may skip such a state if it needs no other office's opinion. If an opinion becomes required later, the case
// goes back to this state to wait for it.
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

// canSkipWait reports whether the case can reach its result without passing through a state that waits for child cases.
// If so, an opinion that is requested now might never be waited for. Guards are ignored, and so are transitions that
// send the case back.
func (d *env) canSkipWait() bool {
	leavesNoWait := func(from *procedure.State, _ *procedure.Transition) bool { return !awaitsRequests(from) }
	givesResult := func(state *procedure.State) bool {
		return state.Outcome == procedure.Done || (mayIssueResult(state) && !awaitsRequests(state))
	}
	return slices.ContainsFunc(d.m.Ahead(d.c.State, leavesNoWait), givesResult)
}

// repeatWait writes an entry that moves the case back to the given state, to wait for other offices' answers. It is
// called when an opinion was requested after the case had passed that state. No declared transition is used, so nobody
// is counted as having sent the case back.
//
// If the case cannot enter the state, for example because no unit has the necessary role, repeatWait writes nothing and
// returns nil.
func (d *decider) repeatWait(wait *procedure.State) error {
	e := d.draft(d.c.At, journal.Moved)
	e.Event = journal.EventRequestAsk
	d.setFacts(nil, wait.Name, e.At)

	next, err := d.automaticTransition(route{to: wait})
	if err == nil {
		next.choice.isRepeatedWait = true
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
