package decider

import (
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// This file keeps a corrected value from leaving a case on a branch that it would not have chosen.
//
// A past move is a wrong turn if its guards choose otherwise with the corrected values, and the case does not have that
// choice ahead of it again. Before the result, a correction that causes a wrong turn is refused. Some corrections cannot
// be refused: those that a relative passes on, and those of an ended case, which may be reopened later. The wrong turn
// then holds the result back.

// checkNoNewWrongTurn refuses a correction of values that causes a wrong turn. after has the corrected case.
func (d *env) checkNoNewWrongTurn(after *env) error {
	known := d.wrongTurns()
	for _, turn := range after.wrongTurns() {
		if !slices.ContainsFunc(known, func(other casefile.PastTransition) bool { return other.Seq == turn.Seq }) {
			return d.refuseWrongTurn(turn)
		}
	}
	return nil
}

// checkMayGoOn keeps a case within reach of its remedy if it has taken a wrong turn, or if a correction that waits for a
// head would show one.
func (d *env) checkMayGoOn(draft *journal.Entry, way route) error {
	if !d.c.Started() || d.c.Fold.HasResult { // a case that is being reissued can no longer be voided
		return nil
	}
	if turns := d.wrongTurns(); len(turns) > 0 && d.goesBeyondRemedy(draft, way) {
		return d.refuseWrongTurn(turns[0])
	}
	if journal.IsOfficer(draft.Actor) && d.hasPendingWrongTurn() && d.goesBeyondRemedy(draft, way) {
		return d.refuse(casefile.CodeGuard, i18n.T("a correction is waiting for a head to confirm it, and would have sent the case along a different route; send the case back so that the correction can be confirmed, or have the correction declined"))
	}
	return nil
}

// goesBeyondRemedy reports whether a move gives the result, or an officer passes the case on from a step that could send
// it back.
func (d *env) goesBeyondRemedy(draft *journal.Entry, way route) bool {
	canSendBack := slices.ContainsFunc(d.m.State(d.c.State).Transitions, func(trans *procedure.Transition) bool {
		return slices.ContainsFunc(trans.Branches, func(b procedure.Branch) bool { return b.SendsBack })
	})
	passesOn := journal.IsOfficer(draft.Actor) && way.hasNextStep() && !way.sendsBack()
	return d.givesResult(way) || (passesOn && canSendBack)
}

// hasPendingWrongTurn reports whether the case would have taken a wrong turn with the values that wait for a head.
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

// wrongTurns returns the wrong turns of a case that is yet to be decided, the earliest first.
func (d *env) wrongTurns() []casefile.PastTransition {
	isCorrected := func(transition casefile.PastTransition) bool { return transition.Seen != transition.Right }
	if d.isEdition4() || !slices.ContainsFunc(d.c.Fold.Transitions, isCorrected) || d.c.Ended() || d.isDecided() {
		return nil
	}
	return slices.DeleteFunc(d.effectiveTransitions(), func(transition casefile.PastTransition) bool {
		return !isCorrected(transition) || !d.choosesOtherwise(transition) || d.mustPass(transition.From)
	})
}

// effectiveTransitions returns the moves on which the position of the case rests. A state that is entered again chooses anew.
// If the case was sent back there, so do the states that had followed it.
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

// declaredTransition returns the declaration of a past move, or nil if it is built in or a migration has removed it.
func (d *env) declaredTransition(transition casefile.PastTransition) *procedure.Transition {
	if transition.From == "" {
		return d.m.Open
	}
	if state := d.m.State(transition.From); state != nil {
		return state.Transition(transition.Event)
	}
	return nil
}

// choosesOtherwise reports whether the right values would have refused a move, given it a branch with other effects,
// or made it open another child case.
func (d *env) choosesOtherwise(transition casefile.PastTransition) bool {
	declared := d.declaredTransition(transition)
	if declared == nil || staysInState(declared) {
		return false
	}

	wrong := d.asAt(transition, transition.Seen)
	taken, err := wrong.chooseRoute(declared, nil, transition.At)
	if err != nil { // the move was made under the guards of another version
		return false
	}
	right := d.asAt(transition, transition.Right)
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
		wasNeeded, _ := wrong.evalGuard(child.When) // a guard that fails opens nothing
		isNeeded, _ := right.evalGuard(child.When)
		return isNeeded && !wasNeeded && !child.IsOpinion()
	})
}

// asAt returns a decider whose guards see the case as it was before a past move, with the given values.
func (d *env) asAt(transition casefile.PastTransition, given *casefile.Values) *decider {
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
	c.Children = slices.DeleteFunc(c.Children, func(ch casefile.Child) bool { return ch.Open() || ch.EndedSeq > transition.Seq })
	return then
}

// makesUpWait reports whether a state that a move has bypassed only waits for opinions, of which one has become required
// since. followFacts takes the case there.
func (d *env) makesUpWait(bypassed *procedure.State, transition casefile.PastTransition) bool {
	if bypassed == nil || !awaitsRequests(bypassed) || len(bypassed.Opens) > 0 {
		return false
	}

	now := d.fork()
	now.setFacts(nil, "", d.c.At)
	isAskedSince := func(ch casefile.Child) bool { return ch.IsAskedWithoutTransition && ch.Requested > transition.Seq }
	return slices.ContainsFunc(d.c.Children, isAskedSince) || len(now.missingOpinions(nil)) > 0
}

// mustPass reports whether the case is in a state, or has it ahead and cannot go round it to the result.
func (d *env) mustPass(name string) bool {
	state := d.m.State(name)
	ahead := d.m.Ahead(d.c.State, func(from *procedure.State, _ *procedure.Transition) bool { return from != state })
	givesResult := func(other *procedure.State) bool {
		return other != state && (other.Outcome == procedure.Done || mayIssueResult(other))
	}
	return slices.Contains(ahead, state) && !slices.ContainsFunc(ahead, givesResult)
}
