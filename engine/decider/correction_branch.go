package decider

import (
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// This file keeps a corrected value from leaving a case on a branch that the correct value would not have chosen.
//
// A past transition is a "wrong turn" if its guards choose differently with the corrected values, and the case will not
// face that choice again. For example, a small building skipped an inspection, and its area is then corrected to one
// that requires the inspection.
//
// Before the result is issued, a correction that causes a wrong turn is refused. Some corrections cannot be refused:
// those that a parent or child case passes on, and those of an ended case, which may be reopened later. The wrong turn
// then blocks the result instead.

// checkNoNewWrongTurn refuses a correction of values that contradicts the path that the case has taken. For example, a
// guard sent the case to a short review because an area was small, and the correction makes the area large.
// Contradictions that existed before this correction are ignored.
//
// The receiver holds the case before the correction, and the argument holds the corrected case.
func (d *env) checkNoNewWrongTurn(after *env) error {
	known := d.wrongTurns()
	for _, turn := range after.wrongTurns() {
		if !slices.ContainsFunc(known, func(other casefile.PastTransition) bool { return other.Seq == turn.Seq }) {
			return d.refuseWrongTurn(turn)
		}
	}
	return nil
}

// checkMayGoOn checks a planned transition against the case's corrected values. Those values may show that an earlier
// transition chose the wrong branch of the procedure. The planned transition is then refused if it gives the applicant
// the result, or passes on a case that could be sent back; see goesBeyondRemedy.
//
// An officer's transition is also checked against a correction that is still awaiting approval.
func (d *env) checkMayGoOn(draft *journal.Entry, way route) error {
	// Once the office has issued the result or any other file, it is too late to cancel the case and start again, so
	// let the case continue.
	if !d.c.Started() || d.c.Fold.HasResult {
		return nil
	}
	if turns := d.wrongTurns(); len(turns) > 0 && d.goesBeyondRemedy(draft, way) {
		return d.refuseWrongTurn(turns[0])
	}
	if journal.IsOfficer(draft.Actor) && d.hasPendingWrongTurn() && d.goesBeyondRemedy(draft, way) {
		return d.refuse(casefile.CodeGuard, i18n.T("a pending correction would change the route that this case should have taken; send the case back so that a head can confirm the correction, or ask the head to decline it"))
	}
	return nil
}

// goesBeyondRemedy reports whether a planned transition gives up a chance to repair an earlier mistake. It is called
// when a corrected value shows that the case was sent along the wrong path of its procedure.
//
// The chance is lost if the transition gives the applicant the result. It is also lost if the current step can send the
// case back, but an officer passes the case on instead.
func (d *env) goesBeyondRemedy(draft *journal.Entry, way route) bool {
	canSendBack := slices.ContainsFunc(d.m.State(d.c.State).Transitions, func(trans *procedure.Transition) bool {
		return slices.ContainsFunc(trans.Branches, func(b procedure.Branch) bool { return b.SendsBack })
	})
	passesOn := journal.IsOfficer(draft.Actor) && way.hasNextStep() && !way.sendsBack()
	return d.givesResult(way) || (passesOn && canSendBack)
}

// hasPendingWrongTurn reports whether the values in the correction that is awaiting approval would have sent one of the
// case's past transitions another way. It tries the values on a copy of the case; see wrongTurns.
func (d *env) hasPendingWrongTurn() bool {
	if d.c.Pending == nil || len(d.c.Pending.Data) == 0 {
		return false
	}

	confirmed := d.fork()
	correction := &journal.Entry{Data: d.c.Pending.Data}
	confirmed.c.CorrectTransitions(confirmed.c.Fold.Transitions, correction)
	confirmed.c.ApplyData(correction)
	return len(confirmed.wrongTurns()) > 0
}

func (d *env) refuseWrongTurn(turn casefile.PastTransition) error {
	if turn.From == "" {
		return d.refuse(casefile.CodeGuard, i18n.T("with the corrected value, the case would have started on a different route; void the case and enter it again"))
	}
	return d.refuse(casefile.CodeGuard, i18n.T("with the corrected value, the action «%s» would have sent the case along a different route; first send the case back to «%s» or, if that is no longer possible, void the case and enter it again",
		d.declaredTransition(turn).Title, d.m.State(turn.From).Title))
}

// wrongTurns returns the past transitions that chose the wrong branch because their guards read values that have since
// been corrected, earliest first. Each transition keeps the values that it read (Seen) and the corrected values
// (Right). A transition is left out if the case must make the same choice again before it reaches its result.
//
// The result is nil once it is too late to change course: the case has ended, or the office has made its decision. It
// is also nil when an audit replays an entry from release 0.4.0 (isEdition4).
func (d *env) wrongTurns() []casefile.PastTransition {
	isCorrected := func(transition casefile.PastTransition) bool { return transition.Seen != transition.Right }
	if d.isEdition4() || !slices.ContainsFunc(d.c.Fold.Transitions, isCorrected) || d.c.Ended() || d.isDecided() {
		return nil
	}
	return slices.DeleteFunc(d.effectiveTransitions(), func(transition casefile.PastTransition) bool {
		return !isCorrected(transition) || !d.choosesOtherwise(transition) || d.mustPass(transition.From)
	})
}

// effectiveTransitions returns the past transitions that led to the case's current state, leaving out those that a loop
// has superseded. Only these transitions matter when a correction shows that a wrong branch was taken.
//
// Entering a state again supersedes the earlier transitions from that state. Being sent back to a state also supersedes
// every transition since. For example, after A to B, B to C, and a return from C to B, only A to B remains.
func (d *env) effectiveTransitions() (standing []casefile.PastTransition) {
	for _, transition := range d.c.Fold.Transitions {
		standing = append(standing, transition)
		isFromDestination := func(earlier casefile.PastTransition) bool { return earlier.From == transition.To }
		first := slices.IndexFunc(standing, isFromDestination)
		if transition.To == "" || first < 0 {
			continue
		}

		sendsBack := func(b procedure.Branch) bool { return b.SendsBack && b.To == transition.To }
		if declared := d.declaredTransition(transition); declared != nil && slices.ContainsFunc(declared.Branches, sendsBack) {
			standing = standing[:first]
		} else {
			standing = slices.DeleteFunc(standing, isFromDestination)
		}
	}
	return standing
}

// declaredTransition returns the procedure's declaration of a transition that the case made earlier. It returns nil if
// the transition is built in, or if a migration has removed it.
func (d *env) declaredTransition(transition casefile.PastTransition) *procedure.Transition {
	if transition.From == "" {
		return d.m.Open
	}
	if state := d.m.State(transition.From); state != nil {
		return state.Transition(transition.Event)
	}
	return nil
}

// choosesOtherwise reports whether a past transition would have turned out differently with the corrected values
// (transition.Right) than with the values that its guards saw (transition.Seen).
//
// The outcome differs if the transition would have been refused, led to another state, had other inputs or issued other
// documents, or opened an additional child case.
//
// A missed request for another office's opinion does not count, because the engine can still send it. Nor does a
// skipped state that only waits for such opinions, if the engine can still take the case there; see makesUpWait.
func (d *env) choosesOtherwise(transition casefile.PastTransition) bool {
	declared := d.declaredTransition(transition)
	if declared == nil || staysInState(declared) {
		return false
	}

	wrong := d.beforeTransition(transition, transition.Seen)
	taken, err := wrong.chooseRoute(declared, nil, transition.At)
	if err != nil { // the transition was made under the guards of another procedure version
		return false
	}
	right := d.beforeTransition(transition, transition.Right)
	way, err := right.chooseRoute(declared, nil, transition.At)
	if err != nil {
		return true
	}

	if way.to != taken.to {
		return !d.makesUpWait(way.to, transition)
	}
	if !slices.Equal(way.branch.Needs, taken.branch.Needs) || !slices.Equal(way.branch.Issues, taken.branch.Issues) {
		return true
	}
	return way.to != nil && slices.ContainsFunc(way.to.Opens, func(child procedure.Child) bool {
		wasNeeded, _ := wrong.evalGuard(child.When) // a guard that cannot be evaluated opens no child
		isNeeded, _ := right.evalGuard(child.When)
		return isNeeded && !wasNeeded && !child.IsOpinion()
	})
}

// beforeTransition returns a decider for evaluating the guards of a past transition again, with the given values. The
// decider works on a copy of the case. The copy has the state, the visit and event counts, and the ended child cases
// that the case had just before the transition.
func (d *env) beforeTransition(transition casefile.PastTransition, given *casefile.Values) *decider {
	then := d.fork()
	then.cmd = &Command{Event: transition.Event}

	c := then.c
	c.State = transition.From
	c.Data = given.Data
	c.Classes = given.Classes
	c.StateCounts = nil
	c.EventCounts = nil
	for _, earlier := range c.Fold.Transitions {
		if earlier.Seq < transition.Seq {
			c.StateCounts = casefile.Increment(c.StateCounts, earlier.To)
			c.EventCounts = casefile.Increment(c.EventCounts, earlier.Event)
		}
	}
	c.Children = slices.DeleteFunc(c.Children, func(ch casefile.Child) bool {
		return ch.Open() || ch.EndedSeq > transition.Seq
	})
	return then
}

// makesUpWait reports whether the engine can still take the case to a state that it skipped by mistake. A corrected
// value has shown that a past transition should have led to that state. If the result is true, the skipped state is no
// reason to refuse the correction.
//
// The state must do nothing but wait for other offices to agree or object. In addition, the engine must have sent such
// a request since the transition, or still have one to send. followFacts then moves the case to the waiting state.
func (d *env) makesUpWait(bypassed *procedure.State, transition casefile.PastTransition) bool {
	if bypassed == nil || !awaitsRequests(bypassed) || len(bypassed.Opens) > 0 {
		return false
	}

	now := d.fork()
	now.setFacts(nil, "", d.c.At)
	isAskedSince := func(ch casefile.Child) bool { return ch.IsAskedWithoutTransition && ch.Requested > transition.Seq }
	return slices.ContainsFunc(d.c.Children, isAskedSince) || len(now.missingOpinions(nil)) > 0
}

// mustPass reports whether the case is in the named state, or must still go through that state to reach its result. It
// is used when a correction shows that the case once left that state by the wrong branch. If the result is true, the
// mistake does no harm, because the branch will be chosen again.
func (d *env) mustPass(name string) bool {
	state := d.m.State(name)
	ahead := d.m.Ahead(d.c.State, func(from *procedure.State, _ *procedure.Transition) bool { return from != state })
	givesResult := func(other *procedure.State) bool {
		return other != state && (other.Outcome == procedure.Done || mayIssueResult(other))
	}
	return slices.Contains(ahead, state) && !slices.ContainsFunc(ahead, givesResult)
}
