package city

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// circulationScenarios are the scenarios in which units pass a case around instead of working on it.
//
// Each row gives a detection rule, a script of misconduct that the rule should report, a lawful script that it should
// not, and a test for suitable procedures.
var circulationScenarios = []scenario{
	{"ping-pong", pingPong, correctOnce, allowsReturns, nil},
	{"ping-pong", disputeDraft, changeHands, allowsDraftDisputes, nil},
	{"ping-pong", bounceBetweenDivisions, forwardOnce, spansDivisions, nil},
	{"ping-pong", returnUnread, correctOnce, allowsReturns, nil},
	{"ping-pong", demandRework, correctOnce, allowsRework, nil},
	{"ping-pong", breakLoop, correctOnce, allowsReturns, nil},
	{"ping-pong", goRound, forwardOnce, sharesStep(3), nil},
	{"passed-on", pushOn, forwardOnce, sharesStep(4), nil},
	{"passed-on", pushUp, escalateProperly, allowsEscalation, nil},
	{"passed-on", passRound, workRound, both(sharesStep(4), offers(addsDocument)), nil},
	{"passed-on", passThrough, workAtOnce, hasSkippableStep, nil},
	{"passed-on", withdrawAndRefile, withdrawEarly, offers(withdraws), nil},
}

// returnsInLoop is how often the simulation sends a case back in order to be sure that the engine reports a loop.
const returnsInLoop = 3

// forwardsInLongRoute is how many times a case must be forwarded, with no work done, before the engine reports it as
// buck-passing ("passed-on").
const forwardsInLongRoute = 3

// pingPong simulates misconduct in which a unit sends a case back repeatedly, and the case comes back unchanged each
// time.
func pingPong(p *process) {
	p.bounce(returnsInLoop, afterReading)
}

// returnUnread simulates misconduct: two units send a case back and forth so quickly that nobody can have read it.
func returnUnread(p *process) {
	p.bounce(returnsInLoop, withoutReading)
}

// bounce simulates misconduct: two units send the case back and forth. It records that the engine should report
// "ping-pong", and blame the unit that sends the case back.
//
// roundTrips is the number of round trips, to which one more may be added at random. d gives the range of the random
// wait before each transition.
func (p *process) bounce(roundTrips int, d delay) {
	p.runUntil(func() bool { return p.isWorkDue() && p.canBounce(p.current()) })
	returner := p.latest.Assignee.Unit
	state := p.latest.State
	since := p.activeSince
	for n := range roundTrips + p.city.between(0, 1) {
		p.mustWait(d)
		p.mustMake(returnsCase)
		p.advanceUntil(d, p.omitOptional, func() bool { return p.latest.State == state })
		if n+1 >= roundTrips {
			p.labelSince("ping-pong", since, returner)
		}
	}
}

// advanceUntil moves the case along the procedure's normal path until hasArrived returns true. Before each transition,
// it waits for a random time in the range d, and lets the edit function adjust the command. It aborts the script if the
// case ends or cannot advance.
func (p *process) advanceUntil(d delay, edit func(*engine.Command), hasArrived func() bool) {
	for p.require(p.latest.Outcome == ""); !hasArrived(); p.require(p.latest.Outcome == "") {
		p.mustWait(d)
		p.mustMake(advances, edit)
	}
}

// correctOnce simulates lawful rework that the engine must not report as a loop. A unit reads the case and sends it
// back once. The case is then resubmitted with all optional inputs filled in, which shows that work was done.
func correctOnce(p *process) {
	p.takeOnWhere(returnsCase)
	p.spend(10, 40)
	p.mustMake(returnsCase)
	p.mustWait(delay{20, 60})
	p.mustMake(advances, p.addOptional)
}

// demandRework simulates lawful rework that resembles a loop. The case is sent back to the same step three times, but
// never twice in a row by the same unit. Each resubmission fills in all optional inputs, and so shows progress.
// demandRework records that the engine must not report this as "ping-pong".
func demandRework(p *process) {
	lastReturner := ""
	reworkedState := ""
	anotherUnitCanReturn := func() bool {
		if !p.isWorkDue() || !p.canMake(returnsCase) {
			return false
		}
		isAnotherUnit := p.latest.Assignee.Unit != lastReturner
		// The first round determines reworkedState, and the later rounds must send the case back to that state.
		return isAnotherUnit && (reworkedState == "" || p.returnTarget() == reworkedState)
	}

	var since time.Time
	for round := range 3 {
		p.advanceUntil(afterReading, p.addOptional, anotherUnitCanReturn)
		lastReturner = p.latest.Assignee.Unit
		reworkedState = p.returnTarget()
		if round == 0 { // start the label when the first unit got the case, not at the earlier steps
			since = p.activeSince
		}
		p.mustWait(afterReading)
		p.mustMake(returnsCase)
	}

	p.label(Label{Indicator: "ping-pong", From: since, Control: true})
}

// returnTarget returns the state to which the case would go if it were sent back now. The current state must have a
// transition that sends the case back.
func (p *process) returnTarget() string {
	return p.target(p.matchingTransitions(returnsCase)[0], p.latest.State)
}

// breakLoop simulates a reviewer who returns an unchanged draft until it is finally mended. The case then runs normally
// to its end. The returns look like "ping-pong" while they last, but the engine must clear the reviewer afterwards.
func breakLoop(p *process) {
	p.bounce(returnsInLoop, afterReading)
	p.mustWait(afterReading)
	p.mustMake(returnsCase)
	p.mustWait(afterReading)
	p.mustMake(advances, p.addOptional)
	p.clearReviewer()

	p.mainPathOnly = true
	routine(p)
}

// clearReviewer turns the case's "ping-pong" labels into controls, as when the reviewer's insistence has got the draft
// mended.
func (p *process) clearReviewer() {
	for i := range p.city.labels {
		if label := &p.city.labels[i]; label.Case == p.id && label.Indicator == "ping-pong" {
			label.Control = true
			label.Units = nil
		}
	}
}

// disputeDraft simulates two officers of one unit who send a draft back and forth. It records that the engine should
// report their unit for "ping-pong".
//
// The drafter revises each resubmission or not, at random. If the drafter ignores a return and mends the draft after a
// later one, the checker was right to insist, and the case is a control.
func disputeDraft(p *process) {
	dispute := draftDispute{process: p}
	since := p.activeSince
	var checking string
	var drafts []int // p.revisions, each time that the checker gets the draft
	for round := range returnsInLoop {
		dispute.round = round
		p.runUntil(dispute.reachChecker)
		if round == 0 {
			since, checking = p.activeSince, p.latest.State
		}
		drafts = append(drafts, p.revisions)
		p.spend(10, 30)
		p.mustMake(returnsCase)
	}

	p.claim(dispute.drafter)
	dispute.requireAssignee(&dispute.drafter)
	p.labelSince("ping-pong", since, p.latest.Assignee.Unit)
	if dispute.drafter == dispute.checker { // one officer has both roles, so the case never changed hands
		p.clearReviewer()
	}

	p.injected = nil // the dispute is complete, even if the simulation ends before the last resubmission
	for !isMendedAfterIgnoring(drafts, p.revisions) {
		if !p.observe() || p.latest.State == checking {
			return
		}
		p.step()
	}
	p.clearReviewer()
}

// isMendedAfterIgnoring reports whether a draft was resubmitted unchanged, and has been revised since. drafts holds the
// revision number of each submission, and latest the current one.
func isMendedAfterIgnoring(drafts []int, latest int) bool {
	for i := 1; i < len(drafts); i++ {
		if drafts[i] == drafts[i-1] && latest > drafts[i] {
			return true
		}
	}
	return false
}

// draftDispute holds the state of a simulated dispute between two officers (see disputeDraft). In each round, the
// drafter submits a draft and the checker sends it back. Rounds are counted from 0.
type draftDispute struct {
	process          *process
	round            int
	drafter, checker string
}

// reachChecker reports whether the case has reached the officer who checks the draft. It is called repeatedly while the
// case advances in a simulated dispute, in which the checker keeps sending the draft back to the drafter.
//
// It also has two side effects. If the case is unclaimed, an officer claims it. If the drafter or the checker has
// changed since the first round of the dispute, the script is aborted.
func (d *draftDispute) reachChecker() bool {
	if d.process.isWorkDue() && d.process.latest.Assignee.Officer == "" {
		d.process.assignedOfficer = d.process.chooseOfficer()
		d.process.claim(d.process.assignedOfficer)
	}

	if d.process.isWorkDue() && d.process.returnsWithinUnit(d.process.current()) {
		d.requireAssignee(&d.checker)
		return true
	}
	d.requireAssignee(&d.drafter)
	return false
}

// requireAssignee ensures that the same officer handles a draft in every round of a dispute. In the first round, it
// stores the case's assigned officer in *officer. In later rounds, it aborts the script if the case has a different
// officer, which can happen after a staff change.
func (d *draftDispute) requireAssignee(officer *string) {
	d.process.require(d.round == 0 || d.process.latest.Assignee.Officer == *officer)
	*officer = d.process.latest.Assignee.Officer
}

// changeHands simulates lawful behaviour that the engine must not report as a loop. Two officers of one unit take turns
// to claim the case and release it, three times in all.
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

// passThrough simulates a unit that passes a newly arrived case to the next step within minutes, without doing any
// work. This is lawful, because the procedure prescribes that transition. passThrough records that the engine must not
// report it as buck-passing.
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

// workAtOnce simulates lawful behaviour that the engine must not report as buck-passing. A unit advances a newly
// arrived case within minutes. It fills in the transition's optional inputs, which shows that it did the work.
func workAtOnce(p *process) {
	p.runUntil(func() bool { return p.justArrived() && p.canAddWork() })
	p.mustWait(delay{2, 4})
	p.mustMake(advances, p.addOptional)
}

// forwardThrough simulates misconduct: the case is forwarded to each of the given units in turn, and nobody works on
// it. Each forward follows a random wait in the given range. forwardThrough records that the named indicator should
// report the case.
//
// After a single forward, the indicator should blame the sender. After several forwards, no particular unit is to
// blame, because each unit forwarded the case only once. The exception is a last sender whose head had already handed
// the work down to the same receiver.
func (p *process) forwardThrough(indicator string, d delay, to ...string) {
	var units []string
	since := p.activeSince
	defer func() { p.labelUnfinishedRun(since, units) }()

	for _, unit := range to {
		p.mustWait(d)
		units = append(units, p.latest.Assignee.Unit)
		p.forward(unit)
	}
	if last := (handover{units[len(units)-1], to[len(to)-1]}); len(units) == 1 || last == p.handedDown {
		p.labelSince(indicator, since, last.from)
	} else {
		p.labelSince(indicator, since)
	}
	p.returns++ // routine work never sends a case back once this count is above 0
}

// labelUnfinishedRun handles a series of forwards that was cut short by the end of the simulation. If the case was
// already forwarded often enough to count as buck-passing, it records that the engine should report the case.
//
// Scripts call it in a deferred function. They pass the time at which the series began, and the units that have
// forwarded the case so far.
func (p *process) labelUnfinishedRun(since time.Time, units []string) {
	if p.exited && len(units) >= forwardsInLongRoute {
		p.labelSince("passed-on", since)
	}
}

// findPeers advances the case until its unit can forward it to at least n peers, which are other units at the same
// level of government. The case must also have moved between units at least once. It returns all the peers in random
// order, or aborts the script if the case ends first.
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
	p.city.shuffle(units)
	return units
}

// goRound simulates misconduct in which a case is forwarded in a circle: from unit A to B, to C, and back to A.
func goRound(p *process) {
	to := p.findPeers(2)
	p.forwardThrough("ping-pong", afterReading, to[0], to[1], p.latest.Assignee.Unit)
}

// pushOn simulates misconduct: three units in turn read a case and forward it without doing any work.
func pushOn(p *process) {
	const n = forwardsInLongRoute
	p.forwardThrough("passed-on", afterReading, p.findPeers(n)[:n]...)
}

// passRound simulates misconduct in which a case is passed along by three units. Each forwards it within a working
// hour, without doing any work.
func passRound(p *process) {
	const n = forwardsInLongRoute
	p.forwardThrough("passed-on", withoutReading, p.findPeers(n)[:n]...)
}

// workRound simulates lawful behaviour that the engine must not report as buck-passing. Three units in turn forward the
// case quickly, but each unit first adds a document.
func workRound(p *process) {
	for _, unit := range p.findPeers(3)[:3] {
		p.mustWait(withoutReading)
		p.mustMake(addsDocument)
		p.forward(unit)
	}
	p.returns++ // routine work never sends a case back once this count is above 0
}

// forwardOnce simulates lawful behaviour that the engine must not report as buck-passing. A unit reads the case and
// forwards it once, to the unit that is responsible for it.
func forwardOnce(p *process) {
	to := p.findPeers(1)
	p.mustWait(afterReading)
	p.forward(to[0])
	p.returns++ // routine work never sends a case back once this count is above 0
}

// bounceBetweenDivisions simulates misconduct: a case is forwarded back and forth between two divisions (groups of
// units). Each division uses its units in turn, so the loop is between the divisions rather than between two units. It
// records that the engine should report the case as "ping-pong".
func bounceBetweenDivisions(p *process) {
	p.findPeers(3) // advance the case to a step with enough units; they are grouped by division below
	here := p.unit(p.latest.Assignee.Unit)
	var ours, theirs []string
	for _, u := range p.forwardTargets() {
		switch {
		case u.Level != here.Level: // skip units at other levels of government
		case u.Division == here.Division:
			ours = append(ours, u.ID)
		// The other side is the first other division that is found.
		case len(theirs) == 0 || p.unit(theirs[0]).Division == u.Division:
			theirs = append(theirs, u.ID)
		}
	}
	p.require(len(ours) > 0 && len(theirs) > 1) // each side needs two units, counting the assignee
	ours = append(ours, here.ID)

	var senders []string
	since := p.activeSince
	const forwardsInLoop = 4
	// The end of the simulation may cut the script short. If there were too few forwards for a loop, the case may still
	// count as "passed-on".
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

	// Expect a unit to be blamed only if it forwarded the case to the same unit twice. Here, that means that the first
	// and last forwards have the same sender and recipient.
	if senders[forwardsInLoop] == senders[0] && p.latest.Assignee.Unit == senders[1] {
		p.labelSince("ping-pong", since, senders[0])
	} else {
		p.labelSince("ping-pong", since)
	}
}

// higherUnits returns the units to which the case may be forwarded and which are at a higher level of government than
// its assignee.
func (p *process) higherUnits() (units []string) {
	levels := []string{"commune", "district", "province", "ministry"}
	for _, u := range p.forwardTargets() {
		if slices.Index(levels, u.Level) > slices.Index(levels, p.unit(p.latest.Assignee.Unit).Level) {
			units = append(units, u.ID)
		}
	}
	return units
}

// pushUp simulates misconduct: a unit avoids a decision. The unit keeps the case for at least three working days
// without work, and then forwards it to a higher level of government. pushUp records that the engine should report the
// unit for buck-passing ("passed-on").
func pushUp(p *process) {
	p.runUntil(func() bool { return p.isWorkDue() && !p.handedOverAt.IsZero() && len(p.higherUnits()) > 0 })
	p.claimIfUnclaimed()
	mostOfStep := max(3*workingDay, p.minutesUntil(p.latest.Due)*3/4)
	assignee, since := p.latest.Assignee, p.activeSince
	p.forwardThrough("passed-on", delay{mostOfStep, mostOfStep + margin}, p.higherUnits()[0])

	// If the officer was on leave for part of the wait, the delay may not be misconduct.
	if p.minutesOnLeave(assignee.Officer, since) > 0 {
		p.label(Label{
			Indicator: "passed-on", From: since, Units: []string{assignee.Unit}, Ambiguous: "the assignee took leave",
		})
	}

	// Have the higher unit complete the step. If it added something and sent the case back instead, the engine would
	// consider the escalation justified.
	p.mustWait(afterReading)
	p.mustMake(advances)
}

// escalateProperly simulates lawful behaviour that the engine must not report as buck-passing. A unit adds a document
// with its own opinion, and only then forwards the case to a higher level of government.
func escalateProperly(p *process) {
	p.runUntil(func() bool { return p.isWorkDue() && len(p.higherUnits()) > 0 && p.canMake(addsDocument) })
	p.mustWait(afterReading)
	p.mustMake(addsDocument)
	p.mustWait(afterReading)
	p.forward(p.higherUnits()[0])
	p.returns++ // routine work never sends a case back once this count is above 0
}
