package decider

import (
	"cmp"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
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
// d holds the case before the correction, and corrected holds the case after it.
func (d *env) checkNoNewWrongTurn(corrected *env) error {
	known := d.wrongTurns()
	for _, turn := range corrected.wrongTurns() {
		if !slices.ContainsFunc(known, func(other casefile.PastTransition) bool { return other.Seq == turn.Seq }) {
			return cmp.Or(corrected.declaredRefusal(turn), d.refuseWrongTurn(turn))
		}
	}
	return nil
}

// declaredRefusal returns a refusal in the procedure's own words, if a branch with "refuse" would have stopped turn with
// the corrected values. Otherwise it returns nil.
func (d *env) declaredRefusal(turn casefile.PastTransition) error {
	declared := d.declaredTransition(turn)
	_, err := d.beforeTransition(turn, turn.Right).chooseRoute(declared, nil, turn.At)
	refusal, ok := errors.AsType[*casefile.Refusal](err)
	if !ok || !slices.ContainsFunc(declared.Branches, func(b procedure.Branch) bool { return b.Refuse == refusal.Reason }) {
		return nil
	}
	return d.refuse(casefile.CodeGuard, i18n.T("with the corrected value, the action “%s” would have been refused with “%s”; check the value and, if it is right, send the case back, refuse it or void it",
		declared.Title, refusal.Reason))
}

// checkMayGoOn stops a case from going further after a corrected value has shown that it took the wrong branch of its
// procedure. In such a case, it refuses the given transition if that would:
//
//   - give the applicant the result; or
//   - let an officer pass the case on when they could send it back.
//
// For an officer's transition, a correction counts even while it is awaiting approval.
func (d *env) checkMayGoOn(draft *journal.Entry, way route) error {
	// Once the office has issued the result or any other file, it is too late to change course.
	if d.c.Fold.HasResult {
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

// goesBeyondRemedy is called when a correction to a case's data shows that the case took the wrong path through its
// procedure. It reports whether the transition about to be made would give up a chance to repair that mistake.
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

// hasPendingWrongTurn examines a correction of the case's data that is awaiting approval. It reports whether the case
// would have taken a different branch earlier, had it had the corrected values. It tries the values on a copy of the
// case; see wrongTurns.
func (d *env) hasPendingWrongTurn() bool {
	if d.c.Pending == nil || len(d.c.Pending.Data) == 0 {
		return false
	}

	confirmed := d.fork()
	correction := &journal.Entry{Data: d.c.Pending.Data, Rules: d.rules()}
	confirmed.c.CorrectTransitions(&confirmed.c.Fold.Transitions, correction)
	confirmed.c.ApplyData(correction)
	return len(confirmed.wrongTurns()) > 0
}

func (d *env) refuseWrongTurn(turn casefile.PastTransition) error {
	if turn.From == "" {
		return d.refuse(casefile.CodeGuard, i18n.T("with the corrected value, the case would have started on a different route; void the case and enter it again"))
	}
	return d.refuse(casefile.CodeGuard, i18n.T("with the corrected value, the action “%s” would have sent the case along a different route; first send the case back to “%s” or, if that is no longer possible, void the case and enter it again",
		d.declaredTransition(turn).Title, d.m.State(turn.From).Title))
}

// wrongTurns returns the past transitions that took the wrong branch because of values that have since been corrected,
// earliest first. It omits a transition whose branch will be chosen again before the case gets its result. In each
// transition, Seen holds the original values and Right holds the corrected ones.
//
// The result is nil once it is too late to change course: the case has ended, or the office has made its decision.
func (d *env) wrongTurns() []casefile.PastTransition {
	isCorrected := func(transition *casefile.PastTransition) bool { return transition.Seen != transition.Right }
	if !casefile.ListContains(&d.c.Fold.Transitions, isCorrected) || d.c.Ended() || d.isDecided() {
		return nil
	}
	return slices.DeleteFunc(d.effectiveTransitions(), func(transition casefile.PastTransition) bool {
		return !isCorrected(&transition) || !d.choosesOtherwise(transition) || d.mustPass(transition.From)
	})
}

// effectiveTransitions returns the past transitions that led to the case's current state, leaving out those that a loop
// has superseded. Only these transitions matter when a correction shows that a wrong branch was taken.
//
// Entering a state again supersedes the earlier transitions from that state. Being sent back to a state also supersedes
// every transition since. For example, after A to B, B to C, and a return from C to B, only A to B remains.
func (d *env) effectiveTransitions() (effective []casefile.PastTransition) {
	for transition := range d.c.Fold.Transitions.All {
		// A transition without values cannot be wrong, and matters only as the first from its state.
		if n := len(effective); transition.Seen == nil && n > 0 && effective[n-1].From == transition.From {
			continue
		}
		effective = append(effective, *transition)
		if transition.To == "" {
			continue
		}
		isFromDestination := func(earlier casefile.PastTransition) bool { return earlier.From == transition.To }
		first := slices.IndexFunc(effective, isFromDestination)
		if first < 0 {
			continue
		}

		if d.sentBack(*transition) {
			effective = effective[:first]
		} else {
			effective = slices.DeleteFunc(effective, isFromDestination)
		}
	}
	return effective
}

// sentBack reports whether the procedure declares that a transition which the case made earlier is a return.
func (d *env) sentBack(transition casefile.PastTransition) bool {
	sendsBack := func(b procedure.Branch) bool { return b.SendsBack && b.To == transition.To }
	declared := d.declaredTransition(transition)
	return declared != nil && slices.ContainsFunc(declared.Branches, sendsBack)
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

// choosesOtherwise reports whether correcting a case's data would change the outcome of a past transition. It evaluates
// the transition's conditions twice: with the original values (transition.Seen) and with the corrected values
// (transition.Right).
//
// The outcome changes if the transition would have:
//
//   - been refused, or led to another state;
//   - needed other inputs, or issued other documents;
//   - opened an additional child case.
//
// A missed request for another office's opinion does not count, because the engine can still send it. Nor does skipping
// a state that only waits for such opinions, if the engine can still take the case there; see makesUpWait.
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
		return isNeeded && !wasNeeded && !child.IsOpinion() && child.ForEach == ""
	})
}

// beforeTransition returns a decider for re-evaluating the conditions of a past transition with the given field values.
// The decider works on a copy of the case, in which these are rewound to just before the transition:
//
//   - the current state;
//   - how often each state and event has occurred;
//   - which child cases have ended.
func (d *env) beforeTransition(transition casefile.PastTransition, given *casefile.Values) *decider {
	then := d.fork()
	then.cmd = &Command{Event: transition.Event}

	c := then.c
	c.State = transition.From
	c.Data = given.Data
	c.Classes = given.Classes
	c.StateCounts = nil
	c.EventCounts = nil
	for earlier := range c.Fold.Transitions.All {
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

// makesUpWait is used when a wrong value made the given transition skip a state, and that value is now being corrected.
// It reports whether the engine will take the case back to the skipped state automatically. If so, the skipped state is
// no reason to refuse the correction.
//
// The engine does this only for a state that just waits for other offices' opinions; see followFacts. There must also
// be an opinion to wait for: one that the engine has requested since the transition, or has yet to request.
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
