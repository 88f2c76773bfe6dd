package city

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/procedure"
)

// circulationScenarios pass a case around.
var circulationScenarios = []scenario{
	{"ping-pong", pingPong, correctOnce, allowsReturns, nil},
	{"ping-pong", disputeDraft, changeHands, allowsDraftDisputes, nil},
	{"ping-pong", bounceBetweenDivisions, transfer, spansDivisions, nil},
	{"ping-pong", returnUnread, correctOnce, allowsReturns, nil},
	{"ping-pong", demandRework, correctOnce, allowsRework, nil},
	{"ping-pong", returnUntilRefused, correctOnce, limitsLoops, nil},
	{"ping-pong", breakLoop, correctOnce, allowsReturns, nil},
	{"ping-pong", goRound, transfer, sharesStep(3), nil},
	{"passed-on", pushOn, transfer, sharesStep(4), nil},
	{"passed-on", pushUp, escalateProperly, allowsEscalation, nil},
	{"passed-on", passRound, workRound, both(sharesStep(4), offers(addsDocument)), nil},
	{"passed-on", passThrough, workAtOnce, hasSkippableStep, nil},
	{"passed-on", withdrawAndRefile, withdrawEarly, offers(withdraws), nil},
}

// returnsInLoop is how many returns make a loop even if the drafts are on paper.
const returnsInLoop = 3

// forwardsInLongRoute is how many forwards without work make a long route.
const forwardsInLongRoute = 3

// pingPong returns a case repeatedly; it comes back unchanged each time.
func pingPong(p *process) {
	p.bounce(returnsInLoop, afterReading)
}

// returnUnread is pingPong so fast that nobody can have read the case.
func returnUnread(p *process) {
	p.bounce(returnsInLoop, withoutReading)
}

// bounce has two units send a case back and forth the given number of times, or once more.
func (p *process) bounce(times int, d delay) {
	p.runUntil(func() bool { return p.isWorkDue() && p.canBounce(p.current()) })
	returner := p.latest.Assignee.Unit
	state := p.latest.State
	since := p.activeSince
	for n := range times + p.city.between(0, 1) {
		p.mustWait(d)
		p.mustMake(returnsCase)
		p.advanceUntil(d, p.omitOptional, func() bool { return p.latest.State == state })
		if n+1 >= times {
			p.labelSince("ping-pong", since, returner)
		}
	}
}

// advanceUntil makes main moves, each after a delay, until a condition holds.
func (p *process) advanceUntil(d delay, edit func(*engine.Command), there func() bool) {
	for p.require(p.latest.Outcome == ""); !there(); p.require(p.latest.Outcome == "") {
		p.mustWait(d)
		p.mustMake(advances, edit)
	}
}

// correctOnce returns a case once, after reading it. It comes back complete.
func correctOnce(p *process) {
	p.takeOnWhere(returnsCase)
	p.spend(10, 40)
	p.mustMake(returnsCase)
	p.mustWait(delay{20, 60})
	p.mustMake(advances, p.addOptional)
}

// demandRework has the case returned to the same step three times, each time by another unit than the time before,
// although it comes back complete. Every round brings progress, so it is a control.
func demandRework(p *process) {
	lastReturner := ""
	reworkedState := ""
	anotherUnitCanReturn := func() bool {
		if !p.isWorkDue() || !p.canMake(returnsCase) {
			return false
		}
		isAnotherUnit := p.latest.Assignee.Unit != lastReturner
		// reworkedState is empty in the first round, whose return decides to which step the later ones must lead.
		return isAnotherUnit && (reworkedState == "" || p.returnTarget() == reworkedState)
	}

	var since time.Time
	for round := range 3 {
		p.advanceUntil(afterReading, p.addOptional, anotherUnitCanReturn)
		lastReturner = p.latest.Assignee.Unit
		reworkedState = p.returnTarget()
		if round == 0 { // the label begins with the first returner's visit, not with the steps that led there
			since = p.activeSince
		}
		p.mustWait(afterReading)
		p.mustMake(returnsCase)
	}

	p.label(Label{Indicator: "ping-pong", From: since, Control: true})
}

// returnTarget returns the state to which the case can be returned.
func (p *process) returnTarget() string {
	return p.target(p.matchingTransitions(returnsCase)[0], p.latest.State)
}

// returnUntilRefused returns a case until the loop policy refuses. The policy does not count returns within one unit,
// so those may make a loop without any refusal.
func returnUntilRefused(p *process) {
	visits := map[string][]time.Time{} // by unit, the start of each visit that ended in a return
	for {
		p.advanceUntil(afterReading, p.addOptional, func() bool { return p.isWorkDue() && p.canMake(returnsCase) })
		returner := p.latest.Assignee.Unit
		since := p.activeSince
		returnsBefore := p.returns

		p.mustWait(afterReading)
		isRefused := !p.tryMake(returnsCase)
		if p.returns > returnsBefore { // another branch of the move may lead to a ruling instead
			visits[returner] = append(visits[returner], since)
		}

		switch {
		case len(visits[returner]) >= returnsInLoop:
			p.labelSince("ping-pong", visits[returner][0], returner)
		case isRefused:
			p.labelSince("ping-pong", since, returner)
		}
		if isRefused {
			return
		}
	}
}

// breakLoop bounces a case, and then a unit does the work.
func breakLoop(p *process) {
	p.bounce(returnsInLoop, afterReading)
	p.mustWait(afterReading)
	p.mustMake(returnsCase)
	p.mustWait(afterReading)
	p.mustMake(advances, p.addOptional)
	p.mainPathOnly = true
	routine(p)
}

// disputeDraft has two officers of one unit send a draft back and forth.
func disputeDraft(p *process) {
	dispute := draftDispute{process: p}
	since := p.activeSince
	for round := range returnsInLoop {
		dispute.round = round
		p.runUntil(dispute.reachChecker)
		if round == 0 {
			since = p.activeSince
		}
		p.spend(10, 30)
		p.mustMake(returnsCase)
	}

	p.claim(dispute.drafter)
	dispute.requireAssignee(&dispute.drafter)
	p.labelSince("ping-pong", since, p.latest.Assignee.Unit)
}

// draftDispute is the state of disputeDraft. Its two officers are those who hold the case in the first round.
type draftDispute struct {
	*process
	round            int
	drafter, checker string
}

// reachChecker has an officer claim the case if nobody has, and reports whether the holder may now return the draft.
func (d *draftDispute) reachChecker() bool {
	if d.isWorkDue() && d.latest.Assignee.Officer == "" {
		d.assignedOfficer = d.chooseOfficer()
		d.claim(d.assignedOfficer)
	}

	if d.isWorkDue() && d.returnsWithinUnit(d.current()) {
		d.requireAssignee(&d.checker)
		return true
	}
	d.requireAssignee(&d.drafter)
	return false
}

// requireAssignee records the holder as one of the two officers in the first round. In later rounds it aborts the script
// if somebody else holds the case, because a staff change may replace an officer.
func (d *draftDispute) requireAssignee(officer *string) {
	d.require(d.round == 0 || d.latest.Assignee.Officer == *officer)
	*officer = d.latest.Assignee.Officer
}

// changeHands has two officers of a unit claim and release a case in turn.
func changeHands(p *process) {
	p.runUntil(func() bool {
		return p.isWorkDue() && p.latest.Assignee.Officer == "" && len(p.actorsIn(procedure.ByAssignee)) > 1
	})
	officers := p.actorsIn(procedure.ByAssignee)
	for i := range 3 {
		p.claim(officers[i%2])
		p.spend(2, 8)
		p.do(p.command(engine.Release, officers[i%2]))
	}
}

// passThrough advances a case that has just arrived, without any work. The procedure prescribes the move, so it is a
// control.
func passThrough(p *process) {
	p.runUntil(func() bool { return p.justArrived() && p.canSkipWork() })
	p.advanceWithoutWork()
}

func (p *process) advanceWithoutWork() {
	since := p.activeSince
	p.mustWait(delay{1, 3})
	p.mustMake(advances, p.omitOptional)
	p.label(Label{Indicator: "passed-on", From: since, Control: true})
}

// workAtOnce does the work within minutes, and the inputs prove it.
func workAtOnce(p *process) {
	p.runUntil(func() bool { return p.justArrived() && p.canAddWork() })
	p.mustWait(delay{2, 4})
	p.mustMake(advances, p.addOptional)
}

// forwardThrough forwards the case from unit to unit without work, and labels that. A single unit is to
// blame for its pass. Several that each pass once make a loop or a long route, for which nobody may be
// named.
func (p *process) forwardThrough(indicator string, d delay, to ...string) {
	var units []string
	since := p.activeSince
	defer func() { p.labelUnfinishedRun(since, units) }()

	for _, unit := range to {
		p.mustWait(d)
		units = append(units, p.latest.Assignee.Unit)
		p.forward(unit)
	}
	if len(units) == 1 {
		p.labelSince(indicator, since, units...)
	} else {
		p.labelSince(indicator, since)
	}
	p.returns++ // the new holder does not return it
}

// labelUnfinishedRun labels the units' forwards when the end of the simulation has cut their script off. What was to
// become a loop is until then a long route, if it has enough forwards.
func (p *process) labelUnfinishedRun(since time.Time, units []string) {
	if p.exited && len(units) >= forwardsInLongRoute {
		p.labelSince("passed-on", since)
	}
}

// findPeers runs the case until it has been handed over and at least n other units of the holder's level may hold it.
// It returns those units in random order.
func (p *process) findPeers(n int) (units []string) {
	p.runUntil(func() bool {
		if !p.isWorkDue() || p.handedOverAt.IsZero() {
			return false
		}
		units = nil
		for _, u := range p.forwardTargets() {
			if u.Level == p.unit(p.latest.Assignee.Unit).Level {
				units = append(units, u.ID)
			}
		}
		return len(units) >= n
	})
	shuffle(p.city, units)
	return units
}

// goRound forwards a case through two units and back to the first.
func goRound(p *process) {
	to := p.findPeers(2)
	p.forwardThrough("ping-pong", afterReading, to[0], to[1], p.latest.Assignee.Unit)
}

// pushOn forwards a case through units that do not want it.
func pushOn(p *process) {
	const n = forwardsInLongRoute
	p.forwardThrough("passed-on", afterReading, p.findPeers(n)[:n]...)
}

// passRound forwards a case through units, none of which keeps it for an hour.
func passRound(p *process) {
	const n = forwardsInLongRoute
	p.forwardThrough("passed-on", withoutReading, p.findPeers(n)[:n]...)
}

// workRound forwards a case quickly through units, each of which adds a paper.
func workRound(p *process) {
	for _, unit := range p.findPeers(3)[:3] {
		p.mustWait(withoutReading)
		p.mustMake(addsDocument)
		p.forward(unit)
	}
	p.returns++ // the new holder does not return it
}

// transfer forwards a case once, to the competent unit.
func transfer(p *process) {
	to := p.findPeers(1)
	p.mustWait(afterReading)
	p.forward(to[0])
	p.returns++ // the new holder does not return it
}

// bounceBetweenDivisions sends a case back and forth between two divisions, through the units of each in turn.
func bounceBetweenDivisions(p *process) {
	p.findPeers(3) // runs the case to a step with enough units, which are sorted by division below
	here := p.unit(p.latest.Assignee.Unit)
	var ours, theirs []string
	for _, u := range p.forwardTargets() {
		switch {
		case u.Level != here.Level: // the case stays at one level
		case u.Division == here.Division:
			ours = append(ours, u.ID)
		// All units of the other side must belong to one division: the first that is found.
		case len(theirs) == 0 || p.unit(theirs[0]).Division == u.Division:
			theirs = append(theirs, u.ID)
		}
	}
	p.require(len(ours) > 0 && len(theirs) > 1) // two units a side, with the holder, or just a pair of units would loop
	ours = append(ours, here.ID)

	var senders []string
	since := p.activeSince
	const forwardsInLoop = 4
	// The end of the simulation may cut the script off. With too few forwards for a loop, the case was only passed on.
	defer func() {
		if len(senders) < forwardsInLoop {
			p.labelUnfinishedRun(since, senders)
		}
	}()

	for i := range forwardsInLoop + 1 {
		p.mustWait(afterReading)
		senders = append(senders, p.latest.Assignee.Unit)
		if i%2 == 0 {
			p.forward(theirs[i/2%len(theirs)])
		} else {
			p.forward(ours[i/2%len(ours)])
		}
	}

	// Only the last forward can repeat an earlier one. Otherwise they make a loop that names nobody.
	if senders[forwardsInLoop] == senders[0] && p.latest.Assignee.Unit == senders[1] {
		p.labelSince("ping-pong", since, senders[0])
	} else {
		p.labelSince("ping-pong", since)
	}
}

// higherUnits returns the units of a higher level to which the case may be forwarded.
func (p *process) higherUnits() (units []string) {
	levels := []string{"commune", "district", "province", "ministry"}
	for _, u := range p.forwardTargets() {
		if slices.Index(levels, u.Level) > slices.Index(levels, p.unit(p.latest.Assignee.Unit).Level) {
			units = append(units, u.ID)
		}
	}
	return units
}

// pushUp sits on a case that the unit should decide, and then forwards it to a higher level.
func pushUp(p *process) {
	p.runUntil(func() bool { return p.isWorkDue() && !p.handedOverAt.IsZero() && len(p.higherUnits()) > 0 })
	p.claimIfUnclaimed()
	mostOfStep := max(3*workingDay, p.minutesUntil(p.latest.Due)*3/4)
	assignee, since := p.latest.Assignee, p.activeSince
	p.forwardThrough("passed-on", delay{mostOfStep, mostOfStep + margin}, p.higherUnits()[0])

	// Nobody sits on a case while on leave.
	if runningTime(p.cal, since, p.city.now, p.absencesOf(assignee.Officer)) < p.cal.Between(since, p.city.now) {
		p.label(Label{Indicator: "passed-on", From: since, Units: []string{assignee.Unit}, Ambiguous: "the assignee took leave"})
	}

	// The higher unit does the step. A detour could bring the case back with something new, which excuses the pass.
	p.mustWait(afterReading)
	p.mustMake(advances)
}

// escalateProperly adds the unit's opinion and then forwards the case to a higher level, once.
func escalateProperly(p *process) {
	p.runUntil(func() bool { return p.isWorkDue() && len(p.higherUnits()) > 0 && p.canMake(addsDocument) })
	p.mustWait(afterReading)
	p.mustMake(addsDocument)
	p.mustWait(afterReading)
	p.forward(p.higherUnits()[0])
	p.returns++ // the new holder does not return it
}
