package casefile

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// This file keeps a corrected value from leaving a case on a branch that it would not have chosen.
//
// A past move is a wrong turn if its guards choose otherwise with the corrected values, and the case does not have that
// choice ahead of it again. Before the result, a correction that causes a wrong turn is refused. Some corrections cannot
// be refused: those that a relative passes on, and those of an ended case, which may be reopened later. The wrong turn
// then holds the result back.

// pastMove is the opening or a move of a case.
type pastMove struct {
	seq      int64
	at       time.Time
	event    string
	from, to string // from is "" for the opening, and to for a move that stayed
	// seen are the values that its guards saw, and right are those values after all corrections.
	seen, right *values
}

// values are the facts that a correction can change. They are never modified, so moves and copies of a case share them.
type values struct {
	data    []Datum
	classes []string
}

// recordMove remembers the move of an entry whose values are applied, but not yet its destination.
func (c *Case) recordMove(e *Entry) {
	if e.Kind != Opened && e.Kind != Moved && e.Kind != Stayed && e.Kind != Suspended {
		return
	}

	var seen *values
	if n := len(c.fold.moves); n > 0 {
		seen = c.fold.moves[n-1].right
	}
	if seen == nil || !slices.Equal(seen.data, c.Data) || !slices.Equal(seen.classes, c.Classes) {
		seen = &values{slices.Clone(c.Data), c.Classes}
	}
	move := pastMove{seq: e.Seq, at: e.EffectiveAt(), event: e.Event, from: c.State, to: e.To, seen: seen, right: seen}
	c.fold.moves = append(c.fold.moves, move)
}

// correctMoves gives the values of a correction to those moves that saw the values which it is about to replace in c.
func (c *Case) correctMoves(moves []pastMove, e *Entry) {
	for i := range moves {
		move := &moves[i]
		right := &values{slices.Clone(move.right.data), move.right.classes}
		for _, datum := range e.Data {
			if !isSameDatum(findDatum(right.data, datum.Name), findDatum(c.Data, datum.Name)) {
				continue
			}
			right.data = upsert(right.data, datum.Name, datum, nameOfDatum)
			if datum.Name == procedure.Place && e.setsClasses() {
				right.classes = e.Classes
			}
		}

		move.right = right
		if e.Rules == FirstRulesEdition { // that edition let past moves stand
			move.seen = right
		}
	}
}

func isSameDatum(a, b *Datum) bool {
	if a == nil || b == nil {
		return a == b
	}
	return a.Input() == b.Input()
}

// checkNoNewWrongTurn refuses a correction of values that causes a wrong turn. after has the corrected case.
func (d *env) checkNoNewWrongTurn(after *env) error {
	known := d.wrongTurns()
	for _, turn := range after.wrongTurns() {
		if !slices.ContainsFunc(known, func(other pastMove) bool { return other.seq == turn.seq }) {
			return d.refuseWrongTurn(turn)
		}
	}
	return nil
}

// checkMayGoOn keeps a case within reach of its remedy if it has taken a wrong turn, or if a correction that waits for a
// head would show one.
func (d *env) checkMayGoOn(draft *Entry, way route) error {
	if !d.c.Started() || d.c.fold.hasResult { // a case that is being reissued can no longer be voided
		return nil
	}
	if turns := d.wrongTurns(); len(turns) > 0 && d.goesBeyondRemedy(draft, way) {
		return d.refuseWrongTurn(turns[0])
	}
	if isOfficer(draft.Actor) && d.hasPendingWrongTurn() && d.goesBeyondRemedy(draft, way) {
		return d.refuse(CodeGuard, i18n.T("a correction that waits for a head would have taken the case another way; send the case back so that it can be confirmed, or have it declined"))
	}
	return nil
}

// goesBeyondRemedy reports whether a move gives the result, or an officer passes the case on from a step that could send
// it back.
func (d *env) goesBeyondRemedy(draft *Entry, way route) bool {
	canSendBack := slices.ContainsFunc(d.m.State(d.c.State).Moves, func(mv *procedure.Move) bool {
		return slices.ContainsFunc(mv.Branches, func(b procedure.Branch) bool { return b.SendsBack })
	})
	passesOn := isOfficer(draft.Actor) && way.hasNextStep() && !way.sendsBack()
	return d.givesResult(way) || (passesOn && canSendBack)
}

// hasPendingWrongTurn reports whether the case would have taken a wrong turn with the values that wait for a head.
func (d *env) hasPendingWrongTurn() bool {
	if d.c.Pending == nil || len(d.c.Pending.Data) == 0 {
		return false
	}

	confirmed := d.fork()
	correction := &Entry{Data: d.c.Pending.Data}
	confirmed.c.correctMoves(confirmed.c.fold.moves, correction)
	confirmed.c.applyData(correction)
	return len(confirmed.wrongTurns()) > 0
}

func (d *env) refuseWrongTurn(turn pastMove) error {
	if turn.from == "" {
		return d.refuse(CodeGuard, i18n.T("with the corrected value, the case would not have been opened as it was; void it and enter it again"))
	}
	return d.refuse(CodeGuard, i18n.T("with the corrected value, «%s» would not have taken the case this way; first send the case back to «%s» or, if that is no longer possible, void it and enter it again",
		d.declaredMove(turn).Title, d.m.State(turn.from).Title))
}

// wrongTurns returns the wrong turns of a case that is yet to be decided, the earliest first.
func (d *env) wrongTurns() []pastMove {
	isCorrected := func(move pastMove) bool { return move.seen != move.right }
	if d.isEdition4() || !slices.ContainsFunc(d.c.fold.moves, isCorrected) || d.c.Ended() || d.isDecided() {
		return nil
	}
	return slices.DeleteFunc(d.standingMoves(), func(move pastMove) bool {
		return !isCorrected(move) || !d.choosesOtherwise(move) || d.mustPass(move.from)
	})
}

// standingMoves returns the moves on which the position of the case rests. A state that is entered again chooses anew.
// If the case was sent back there, so do the states that had followed it.
func (d *env) standingMoves() (standing []pastMove) {
	for _, move := range d.c.fold.moves {
		standing = append(standing, move)
		isFromDestination := func(earlier pastMove) bool { return earlier.from == move.to }
		first := slices.IndexFunc(standing, isFromDestination)
		if move.to == "" || first < 0 {
			continue
		}

		sendsBack := func(b procedure.Branch) bool { return b.SendsBack && b.To == move.to }
		if declared := d.declaredMove(move); declared != nil && slices.ContainsFunc(declared.Branches, sendsBack) {
			standing = standing[:first]
		} else {
			standing = slices.DeleteFunc(standing, isFromDestination)
		}
	}
	return standing
}

// declaredMove returns the declaration of a past move, or nil if it is built in or a migration has removed it.
func (d *env) declaredMove(move pastMove) *procedure.Move {
	if move.from == "" {
		return d.m.Open
	}
	if state := d.m.State(move.from); state != nil {
		return state.Move(move.event)
	}
	return nil
}

// choosesOtherwise reports whether the right values would have refused a move, given it a branch with other effects,
// or made it open another child case.
func (d *env) choosesOtherwise(move pastMove) bool {
	declared := d.declaredMove(move)
	if declared == nil || staysInState(declared) {
		return false
	}

	wrong := d.asAt(move, move.seen)
	taken, err := wrong.chooseRoute(declared, nil, move.at)
	if err != nil { // the move was made under the guards of another version
		return false
	}
	right := d.asAt(move, move.right)
	way, err := right.chooseRoute(declared, nil, move.at)
	if err != nil {
		return true
	}

	if way.to != taken.to {
		return !d.makesUpWait(way.to, move)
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
func (d *env) asAt(move pastMove, given *values) *decider {
	then := d.fork()
	then.cmd = &Command{Event: move.event}

	c := then.c
	c.State = move.from
	c.Data = given.data
	c.Classes = given.classes
	c.StateCounts = nil
	c.EventCounts = nil
	for _, earlier := range c.fold.moves {
		if earlier.seq < move.seq {
			c.StateCounts = increment(c.StateCounts, earlier.to)
			c.EventCounts = increment(c.EventCounts, earlier.event)
		}
	}
	c.Children = slices.DeleteFunc(c.Children, func(ch Child) bool { return ch.Open() || ch.EndedSeq > move.seq })
	return then
}

// makesUpWait reports whether a state that a move has bypassed only waits for opinions, of which one has become required
// since. followFacts takes the case there.
func (d *env) makesUpWait(bypassed *procedure.State, move pastMove) bool {
	if bypassed == nil || !awaitsRequests(bypassed) || len(bypassed.Opens) > 0 {
		return false
	}

	now := d.fork()
	now.setFacts(nil, "", d.c.At)
	isAskedSince := func(ch Child) bool { return ch.isAskedWithoutMove && ch.requested > move.seq }
	return slices.ContainsFunc(d.c.Children, isAskedSince) || len(now.missingOpinions(nil)) > 0
}

// mustPass reports whether the case is in a state, or has it ahead and cannot go round it to the result.
func (d *env) mustPass(name string) bool {
	state := d.m.State(name)
	ahead := d.m.Ahead(d.c.State, func(from *procedure.State, _ *procedure.Move) bool { return from != state })
	givesResult := func(other *procedure.State) bool {
		return other != state && (other.Outcome == procedure.Done || mayIssueResult(other))
	}
	return slices.Contains(ahead, state) && !slices.ContainsFunc(ahead, givesResult)
}
