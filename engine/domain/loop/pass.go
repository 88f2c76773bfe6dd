package loop

import (
	"slices"
	"time"
)

// Pass is one act by which a unit or officer sent a case away, for example by forwarding it to another unit. [Judge]
// examines a case's passes for buck-passing.
type Pass struct {
	Kind Kind
	By   Party
	// To is the unit or office that received the case, or "" for the applicant.
	To string
	// IsEmpty reports that the pass achieved nothing: no value or document was added to the case while the sender had
	// it. If the case has come back, nothing was added while it was away either.
	IsEmpty bool
	// Insists reports that the pass returned an unchanged resubmission, which was later mended. Nobody is blamed for
	// it.
	Insists bool
	// CameBack reports that the case, or a later case for the same application, has since come back to the sender.
	CameBack bool
	// GoesBack reports that the pass transfers the case back to a district that had it before. A transfer opens a new
	// case in the receiving district, and the buck-passing is reported in that new case.
	GoesBack bool
	// IsEarlier reports that the pass was made and judged in an earlier case for the same application, such as before a
	// transfer. It still counts as evidence, but Judge blames a party only if the party also has an offending pass in
	// this case.
	IsEarlier bool

	// Step names the step in which the pass was made. The durations are in working time:
	//
	//   - Held is how long the sender's unit had the case before the pass.
	//   - HeldInPerson is how much of that time the sending officer had it.
	//   - Allowed is the step's time budget.
	Step                        string
	Held, HeldInPerson, Allowed time.Duration
}

// Party identifies who sent a case away: a unit as a whole if Officer is "", and otherwise one officer of that unit.
type Party struct{ Unit, Officer string }

// Kind is a way of sending a case away, such as forwarding it to another unit or asking the applicant for more
// documents.
type Kind string

// The ways in which a unit or officer can send a case away. The comments say where the case goes. Transfer, Withdrawal
// and Refusal end the case, but the application continues in another case.
const (
	Forward    Kind = "forward"    // to another unit
	Release    Kind = "release"    // to a colleague, or to the unit's queue
	Advice     Kind = "advice"     // to an office whose opinion the procedure does not require
	SendBack   Kind = "return"     // back to the party that sent it
	Blocked    Kind = "blocked"    // nowhere: sending it back was refused, as it had been sent back too often
	Supplement Kind = "supplement" // to the applicant, for more documents
	Transfer   Kind = "transfer"   // to another authority
	Withdrawal Kind = "withdrawal" // to the applicant, who withdraws it and applies again
	Refusal    Kind = "refusal"    // to the applicant, who is refused and files the same application again
)

// Verdict is the pattern of buck-passing that a [Judgement] reports.
type Verdict string

const (
	// PassedOn means that the case was sent away needlessly, in any way other than PingPong.
	PassedOn Verdict = "passed-on"
	// PingPong means that the case was sent away more than once, and came back to a party that had sent it away.
	PingPong Verdict = "ping-pong"
)

// Judgement is one instance of buck-passing that [Judge] found. Usually it blames one unit or officer. If the case was
// passed around but no single party is at fault, the judgement only describes the case's route.
type Judgement struct {
	// Party is the unit or officer that is blamed, or zero if nobody is. Without a Party, the Verdict PingPong means
	// that the case went round a loop, and PassedOn means that it went through a long series of units.
	Party   Party
	Verdict Verdict
	// Evidence lists the passes on which the judgement rests, in order.
	Evidence []Evidence
}

// Evidence identifies a [Pass] on which a [Judgement] is based. Index is the position of that pass in the slice given
// to [Judge].
type Evidence struct {
	Index int
	Held  time.Duration // how long the blamed party had the case before the pass; 0 if nobody is blamed
}

// Grace is the working time that any unit or officer may take to look at a case before sending it away. Holding a case
// for no longer than this never counts as a delay in [Judge], however short the step's time limit.
const Grace = 16 * time.Hour

// longRouteLength is the number of consecutive forwards and transfers, without any work on the case, that [Judge]
// reports as a long route.
const longRouteLength = 3

// Judge detects buck-passing in a case. Each pass is one act of sending the case away, and the passes must be ordered
// oldest first.
//
// Judge returns one judgement for each unit or officer that is to blame. A party is to blame if it sent the case away
// repeatedly, or held it for a long time and then sent it away with nothing added. Each party is judged only by its own
// conduct.
//
// A case may also go round a loop, or through many units without any work, although nobody is to blame for any of those
// passes. Judge then appends a judgement that lists the passes and has no Party.
func Judge(passes []Pass) []Judgement {
	if len(passes) == 0 {
		return nil
	}
	all := newChain(passes)
	judgements := all.judgeParties()

	route := all.route()
	isInRoute := func(e Evidence) bool {
		_, found := slices.BinarySearchFunc(route.Evidence, e.Index, func(r Evidence, i int) int { return r.Index - i })
		return found
	}
	sharesPass := func(named Judgement) bool { return slices.ContainsFunc(named.Evidence, isInRoute) }
	if len(route.Evidence) > 0 && !slices.ContainsFunc(judgements, sharesPass) {
		judgements = append(judgements, route)
	}
	return judgements
}

// judgeParties returns a judgement for each unit or officer that passed the buck. A party passes the buck by sending
// the case away repeatedly, or by holding it too long and then sending it away. The judgements are ordered by each
// party's first offence.
//
// An application can span several cases, as after a transfer. A party is omitted if all its offences were already
// judged in an earlier case.
func (m *chain) judgeParties() []Judgement {
	var judgements []Judgement
	for i, pass := range m.passes {
		party := m.partyToJudge(pass)
		repeats := m.repeats(party, pass)
		if !repeats && !m.heldTooLong(party, pass) {
			continue
		}

		at := slices.IndexFunc(judgements, func(j Judgement) bool { return j.Party == party })
		if at < 0 {
			at = len(judgements)
			judgements = append(judgements, Judgement{Party: party, Verdict: PassedOn})
		}
		judgement := &judgements[at]
		judgement.Evidence = append(judgement.Evidence, Evidence{Index: i, Held: pass.heldBy(party)})
		if m.isInLoop(pass) || (repeats && pass.CameBack) {
			judgement.Verdict = PingPong
		}
	}

	isOfThisCase := func(e Evidence) bool { return !m.passes[e.Index].IsEarlier }
	wasJudgedEarlier := func(j Judgement) bool { return !slices.ContainsFunc(j.Evidence, isOfThisCase) }
	return slices.DeleteFunc(judgements, wasJudgedEarlier)
}

// route looks for buck-passing in the path that the case took, without blaming any party. The verdict is:
//
//   - PingPong, if the case went round a loop between units.
//   - PassedOn, if it only went through a long series of units that did no work on it.
//
// Evidence lists the passes involved. If it is empty, nothing was found and the verdict must be ignored.
func (m *chain) route() Judgement {
	var loop []Evidence
	for i, pass := range m.passes {
		if m.isInLoop(pass) {
			loop = append(loop, Evidence{Index: i})
		}
	}
	if len(loop) > 0 {
		return Judgement{Verdict: PingPong, Evidence: loop}
	}
	return Judgement{Verdict: PassedOn, Evidence: m.longRoute()}
}

// longRoute detects a case that was handed on from unit to unit without anybody working on it. It looks for an unbroken
// series of at least longRouteLength forwards and transfers. It returns the latest such series, or nil if there is
// none.
//
// A series ends when:
//
//   - somebody adds something to the case;
//   - the case reaches another step after being forwarded; or
//   - the case comes back to a unit or district, which is left to isInLoop.
func (m *chain) longRoute() []Evidence {
	var route, run []Evidence
	var previous Pass
	for i, pass := range m.passes {
		if pass.Kind != Forward && pass.Kind != Transfer {
			continue
		}
		if previous.Kind == Forward && previous.Step != pass.Step {
			run = nil
		}
		previous = pass

		if !pass.IsEmpty || pass.CameBack || pass.GoesBack {
			run = nil
			continue
		}
		run = append(run, Evidence{Index: i})
		if len(run) >= longRouteLength {
			route = run
		}
	}
	return route
}

// partyToJudge decides whether a unit or an individual officer answers for a pass. It normally returns the unit that
// sent the case.
//
// If any officer of that unit has personally passed the buck, the unit is not judged as a whole. The result is then the
// officer who sent the case, or the zero Party if that officer is unknown.
func (m *chain) partyToJudge(pass Pass) Party {
	switch {
	case !slices.Contains(m.naming, pass.By.Unit):
		return Party{Unit: pass.By.Unit}
	case pass.By.Officer == "":
		return Party{}
	}
	return pass.By
}

// heldTooLong reports whether a unit or officer sat on the case before the given handover. That means that the party
// held the case for too long, and then sent it away with nothing added.
//
// If the party sent it away like this several times in the same step, the holding times are added up. The total is too
// long if it exceeds both half of the step's time budget and [Grace]. For example, if the step allows 64 hours, the
// total must exceed 32 hours.
func (m *chain) heldTooLong(party Party, pass Pass) bool {
	if !pass.IsEmpty || !pass.countsFor(party) {
		return false
	}

	held := m.held[partyInStep{party, pass.Step}]
	return held > pass.Allowed/2 && held > Grace
}

// repeats reports whether the given pass shows that a party keeps sending the case away. Each act of sending it away is
// one pass. The party must be responsible for this pass, and one of these must hold:
//
//   - This pass and another by the party have the same receiver and Kind, and neither added anything to the case.
//     Giving the case to a colleague (Release) is exempt.
//   - The party made at least three passes of this Kind, even if they added something. Otherwise adding a trivial
//     document each time would hide a loop.
//   - The procedure blocked the pass, because the case had been sent back too often.
//
// Asking for advice or documents never counts, because one answer may rightly lead to another question.
func (m *chain) repeats(party Party, pass Pass) bool {
	isQuestion := pass.Kind == Advice || pass.Kind == Supplement
	if isQuestion || !pass.countsFor(party) {
		return false
	}

	ofKind, same := m.made[habit{party, pass.Kind}], m.empty[habitTo{habit{party, pass.Kind}, pass.To}]
	twice := pass.IsEmpty && same >= 2 && pass.Kind != Release
	regardless := ofKind >= 3 || pass.Kind == Blocked
	return twice || regardless
}

// isInLoop reports whether a pass is part of a dispute in which two units each decline to handle the case. For example,
// unit A forwards the case to B, and B forwards it back. All of these must hold:
//
//   - The pass is a forward, a transfer or a refusal.
//   - Another unit made a pass of the same kind.
//   - Neither pass added anything to the case.
//   - The case came back to at least one of the two senders.
func (m *chain) isInLoop(pass Pass) bool {
	if !pass.disowns() {
		return false
	}

	units := m.disputes[disputeOf(pass)]
	isOther := func(unit string) bool { return unit != pass.By.Unit }
	return slices.ContainsFunc(units.cameBackTo, isOther) || (pass.CameBack && slices.ContainsFunc(units.all, isOther))
}

// disowns reports whether p declines to handle the case, and added nothing to it.
func (p Pass) disowns() bool {
	return p.IsEmpty && (p.Kind == Forward || p.Kind == Transfer || p.Kind == Refusal)
}

// countsFor reports whether the given unit or officer can be blamed for p, an act of sending a case away. An officer is
// responsible for their own passes. A unit is responsible for all passes made in it, except giving the case to a
// colleague (Release). Nobody is blamed for refusing an application, because the refusal may have been justified.
func (p Pass) countsFor(party Party) bool {
	switch {
	case p.Kind == Refusal || p.Insists:
		return false
	case party.Officer != "":
		return p.By == party
	}
	return p.By.Unit == party.Unit && p.Kind != Release // a release leaves the case in its unit
}

// heldBy returns how long a party had the case before sending it away, in working time. For an officer that is the
// officer's own time, and for a unit it is the whole unit's time.
func (p Pass) heldBy(party Party) time.Duration {
	if party.Officer != "" {
		return p.HeldInPerson
	}
	return p.Held
}
