package city

import (
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/procedure"
)

// circulationScenarios: who hands a case to whom. What was thrown about and then kept by
// somebody may be praised for it.
var circulationScenarios = []scenario{
	{"ping-pong", pingPong, correctOnce, allowsReturns, []string{"loop-broken"}},
	{"ping-pong-officers", disputeDraft, changeHands, allowsDraftDisputes, []string{"rework"}},
	{"ping-pong-divisions", bounceBetweenDivisions, transfer, spansDivisions, []string{"cycle", "push-across", "loop-broken"}},
	{"return-to-sender", returnUnread, correctOnce, allowsReturns, []string{"ping-pong", "loop-broken"}},
	{"rework", demandRework, correctOnce, allowsRework, []string{"ping-pong", "ping-pong-divisions", "loop-broken"}},
	{"loop-refused", returnUntilRefused, correctOnce, limitsLoops, []string{"ping-pong", "rework", "loop-broken"}},
	{"loop-broken", breakLoop, correctOnce, allowsReturns, []string{"ping-pong"}},
	{"cycle", goRound, transfer, sharesStep(3), []string{"push-across", "loop-broken"}},
	{"push-across", pushOn, transfer, sharesStep(3), []string{"loop-broken"}},
	{"push-up", pushUp, escalateProperly, allowsEscalation, []string{"loop-broken"}},
	{"hot-potato", passRound, workRound, both(sharesStep(4), offers(addsPaper)), []string{"push-across", "loop-broken"}},
	{"pass-through", passThrough, workAtOnce, hasSkippableStep, []string{"empty-step"}},
}

// delay is how many working minutes pass until a case is handed on without work.
type delay struct{ low, high int }

var (
	afterReading   = delay{80, 200} // after it was looked at
	withoutReading = delay{3, 40}
)

// pingPong: a unit returns a case as it came, gets it again as it went, and
// returns it.
func pingPong(p *process) {
	p.bounce("ping-pong", p.city.intParameter("ping-pong", "returns", 2), afterReading)
}

// returnUnread: likewise, and nobody can have read it.
func returnUnread(p *process) {
	p.bounce("return-to-sender", p.city.intParameter("return-to-sender", "times", 2), withoutReading)
}

// bounce has two units throw a case to and fro so many times, or once more.
func (p *process) bounce(indicator string, times int, d delay) {
	p.runUntil(func() bool { return p.isWorkDue() && p.canBounce(p.current()) })
	returner, state, since := p.state.Holder.Unit, p.state.State, p.activeSince
	for n := range times + p.city.between(0, 1) {
		p.mustWait(d)
		p.mustMake(returnsCase)
		sender := p.state.Holder.Unit
		p.advanceUntil(d, p.omitOptional, func() bool { return p.state.State == state })
		if n+1 >= times {
			p.labelSince(indicator, since, returner, sender)
		}
	}
}

// advanceUntil brings a case on by the usual way until it is where it should be.
func (p *process) advanceUntil(d delay, edit func(*engine.Command), there func() bool) {
	for p.require(p.state.Outcome == ""); !there(); p.require(p.state.Outcome == "") {
		p.mustWait(d)
		p.mustMake(advances, edit)
	}
}

// correctOnce: what was sent back once, after it was read, comes again better.
func correctOnce(p *process) {
	p.takeOnWhere(returnsCase)
	p.spend(10, 40)
	p.mustMake(returnsCase)
	p.mustWait(delay{20, 60})
	p.mustMake(advances, p.addOptional)
}

// demandRework: now one unit, now another has the same step done again, each time for
// something else.
func demandRework(p *process) {
	last, step, since := "", "", p.activeSince
	for n := range p.city.intParameter("rework", "times", 3) {
		p.advanceUntil(afterReading, p.addOptional, func() bool {
			return p.isWorkDue() && p.canMake(returnsCase) && p.state.Holder.Unit != last && (step == "" || p.returnTarget() == step)
		})
		if last, step = p.state.Holder.Unit, p.returnTarget(); n == 0 {
			since = p.activeSince
		}
		p.mustWait(afterReading)
		p.mustMake(returnsCase)
	}
	p.labelSince("rework", since, last)
}

// returnTarget is the state to which a case can be sent back from here.
func (p *process) returnTarget() string {
	return p.target(p.matchingMoves(returnsCase)[0], p.state.State)
}

// returnUntilRefused: a unit returns a case until the procedure refuses.
func returnUntilRefused(p *process) {
	for {
		p.advanceUntil(afterReading, p.addOptional, func() bool { return p.isWorkDue() && p.canMake(returnsCase) })
		returner, since := p.state.Holder.Unit, p.activeSince
		if p.mustWait(afterReading); !p.tryMake(returnsCase) {
			p.labelSince("loop-refused", since, returner)
			return
		}
	}
}

// breakLoop: others have only thrown a case about; then a unit does the work.
func breakLoop(p *process) {
	p.bounce("ping-pong", p.city.intParameter("loop-broken", "returns", 2), afterReading)
	p.mustWait(afterReading)
	p.mustMake(returnsCase)
	breaker, since := p.state.Holder.Unit, p.activeSince
	p.mustWait(afterReading)
	p.mustMake(advances, p.addOptional)
	p.mainPathOnly = true
	routine(p)
	p.labelSince("loop-broken", since, breaker)
}

// disputeDraft: two officers of a unit cannot agree on a draft.
func disputeDraft(p *process) {
	n, drafter, checker, since := 0, "", "", p.activeSince
	same := func(who *string) { // people come and go
		p.require(n == 0 || p.state.Holder.Officer == *who)
		*who = p.state.Holder.Officer
	}
	for n = range p.city.intParameter("ping-pong-officers", "worked", 3) {
		p.runUntil(func() bool {
			if p.isWorkDue() && p.state.Holder.Officer == "" {
				p.assignee = p.chooseOfficer()
				p.claim(p.assignee)
			}
			if p.isWorkDue() && p.returnsWithinUnit(p.current()) {
				same(&checker)
				return true
			}
			same(&drafter)
			return false
		})
		if n == 0 {
			since = p.activeSince
		}
		p.spend(10, 30)
		p.mustMake(returnsCase)
	}
	p.claim(drafter)
	same(&drafter)
	p.labelSince("ping-pong-officers", since, p.state.Holder.Unit)
}

// changeHands: a case changes hands within a unit, as people come and go.
func changeHands(p *process) {
	p.runUntil(func() bool {
		return p.isWorkDue() && p.state.Holder.Officer == "" && len(p.actorsIn(procedure.ByHolder)) > 1
	})
	officers := p.actorsIn(procedure.ByHolder)
	for i := range 3 {
		p.claim(officers[i%2])
		p.spend(2, 8)
		p.do(p.command(engine.Release, officers[i%2]))
	}
}

// advanceWithoutWork: an officer clicks a case on that just came, and did nothing.
func passThrough(p *process) {
	p.runUntil(func() bool { return p.justArrived() && p.canSkipWork() })
	p.advanceWithoutWork()
}

func (p *process) advanceWithoutWork() {
	unit, since := p.state.Holder.Unit, p.activeSince
	p.mustWait(delay{1, 3})
	p.mustMake(advances, p.omitOptional)
	p.labelSince("pass-through", since, unit)
}

// workAtOnce: an officer has the work done in minutes, and it shows.
func workAtOnce(p *process) {
	p.runUntil(func() bool { return p.justArrived() && p.canAddWork() })
	p.mustWait(delay{2, 4})
	p.mustMake(advances, p.addOptional)
}

// forwardThrough hands the case to other units, one after the other, none of which does
// anything with it, and names those who got rid of it.
func (p *process) forwardThrough(indicator string, d delay, to ...string) {
	var units []string
	since := p.activeSince
	for _, unit := range to {
		p.mustWait(d)
		units = append(units, p.state.Holder.Unit)
		p.forward(unit)
	}
	p.labelSince(indicator, since, units...)
	p.returns++ // whoever has it now keeps it
}

// findPeers are other units of the holder's level that may have the case, in any
// order; the script is given up where there are not so many.
func (p *process) findPeers(many int) (units []string) {
	p.runUntil(func() bool {
		if !p.isWorkDue() || p.handedOverAt.IsZero() {
			return false
		}
		units = nil
		for _, u := range p.forwardTargets() {
			if u.Level == p.unit(p.state.Holder.Unit).Level {
				units = append(units, u.ID)
			}
		}
		return len(units) >= many
	})
	shuffle(p.city, units)
	return units
}

// goRound: each unit passes a case on to the next, until it is back.
func goRound(p *process) {
	to := p.findPeers(2)
	p.forwardThrough("cycle", afterReading, to[0], to[1], p.state.Holder.Unit)
}

// pushOn: a unit passes on a case that nobody else wants either.
func pushOn(p *process) {
	n := p.city.intParameter("push-across", "passes", 2)
	p.forwardThrough("push-across", afterReading, p.findPeers(n)[:n]...)
}

// passRound: nobody keeps a case for an hour.
func passRound(p *process) {
	n := p.city.intParameter("hot-potato", "units", 3)
	p.forwardThrough("hot-potato", withoutReading, p.findPeers(n)[:n]...)
}

// workRound: several units have their part in a case, each does it at once, and it
// shows.
func workRound(p *process) {
	for _, unit := range p.findPeers(3)[:3] {
		p.mustWait(withoutReading)
		p.mustMake(addsPaper)
		p.forward(unit)
	}
	p.returns++ // the last one keeps it
}

// transfer: a unit that is not competent hands the case to the one that is, which
// does the work.
func transfer(p *process) {
	to := p.findPeers(1)
	p.mustWait(afterReading)
	p.forward(to[0])
	p.returns++ // they keep it
}

// bounceBetweenDivisions: two divisions throw a case to and fro, each time through other
// units.
func bounceBetweenDivisions(p *process) {
	p.findPeers(3)
	here := p.unit(p.state.Holder.Unit)
	var ours, theirs []string
	for _, u := range p.forwardTargets() {
		switch {
		case u.Level != here.Level:
		case u.Division == here.Division:
			ours = append(ours, u.ID)
		case len(theirs) == 0 || p.unit(theirs[0]).Division == u.Division:
			theirs = append(theirs, u.ID)
		}
	}
	p.require(len(ours) > 0 && len(theirs) > 1)
	ours = append(ours, here.ID)
	since := p.activeSince
	for i := range 2*p.city.intParameter("ping-pong-divisions", "returns", 2) + 1 {
		p.mustWait(afterReading)
		if i%2 == 0 {
			p.forward(theirs[i/2%len(theirs)])
		} else {
			p.forward(ours[i/2%len(ours)])
		}
	}
	p.labelSince("ping-pong-divisions", since, here.Division, p.unit(theirs[0]).Division)
}

// higherUnits are the units of a higher level to which the case may go.
func (p *process) higherUnits() (units []string) {
	levels := p.city.framework.Data().Levels
	for _, u := range p.forwardTargets() {
		if slices.Index(levels, u.Level) > slices.Index(levels, p.unit(p.state.Holder.Unit).Level) {
			units = append(units, u.ID)
		}
	}
	return units
}

// pushUp: a unit sends a case that is its own to a higher one.
func pushUp(p *process) {
	p.runUntil(func() bool { return p.isWorkDue() && !p.handedOverAt.IsZero() && len(p.higherUnits()) > 0 })
	p.forwardThrough("push-up", afterReading, p.higherUnits()[0])
}

// escalateProperly: a unit sends its findings up, once, as it does not agree with others.
func escalateProperly(p *process) {
	p.runUntil(func() bool { return p.isWorkDue() && len(p.higherUnits()) > 0 && p.canMake(addsPaper) })
	p.mustWait(afterReading)
	p.mustMake(addsPaper)
	p.mustWait(afterReading)
	p.forward(p.higherUnits()[0])
	p.returns++ // they keep it
}

// refilingScenarios: a case ends, and the same begins anew.
var refilingScenarios = []scenario{
	{"refiled", withdrawAndRefile, withdrawEarly, offers(withdraws), []string{"late-withdrawal"}},
	{"reopened", reopen, applyAgain, nil, nil},
	{"mutual-refusal", sendElsewhere, refuseTwice, sharesRefusal, nil},
}

// scheduleFollowUp files another case of the same applicant some working minutes on, as one
// that follows this, and has it begin with a script.
func (p *process) scheduleFollowUp(d delay, follows string, script func(*process)) {
	c := p.city
	at, err := p.addWorkingMinutes(c.now, c.between(d.low, d.high))
	p.require(err == nil)
	actor := engine.Applicant
	if !p.online {
		actor = pick(c, p.receptionists())
	}
	c.schedule(at, func() {
		c.openCase(p.site, actor, application{applicant: p.applicant, follows: follows}, func(p *process) { p.tryScript(script) })
	})
}

// daysLater: some days later.
var daysLater = delay{workingDay, 4 * workingDay}

// withdrawAndRefile: a case that is nearly late is withdrawn, and filed again.
func withdrawAndRefile(p *process) {
	p.takeOnSomewhere(func() bool { return p.hasDays() && p.canMake(withdraws) })
	p.idleUntilDeadline()
	unit, since := p.state.Holder.Unit, p.state.Opened
	p.require(p.tryMakeAs(isOfficial, withdraws))
	p.scheduleFollowUp(daysLater, p.id, func(p *process) { p.labelSince("refiled", since, unit) })
}

// withdrawEarly: an applicant withdraws at once, as something is wrong, and comes
// again.
func withdrawEarly(p *process) {
	p.runUntil(func() bool { return p.isWorkDue() && p.canMake(withdraws) && p.ifEarly(1) > 0 })
	p.spend(2, 15)
	p.mustMake(withdraws)
	p.scheduleFollowUp(daysLater, p.id, routine)
}

// sendElsewhere: an office refuses a matter as another's, and so does the other.
func sendElsewhere(p *process) {
	first := p.refuseAt(func(string) bool { return true })
	since := p.state.Opened
	p.scheduleFollowUp(delay{60, workingDay}, p.id, func(p *process) {
		p.labelSince("mutual-refusal", since, first, p.refuseAt(func(unit string) bool { return unit != first }))
	})
}

// refuseTwice: an applicant brings again to an office what it cannot grant.
func refuseTwice(p *process) {
	first := p.refuseAt(func(string) bool { return true })
	p.scheduleFollowUp(delay{60, workingDay}, p.id, func(p *process) { p.refuseAt(func(unit string) bool { return unit == first }) })
}

// refuseAt brings the case to a unit that suits, which soon refuses it and is named.
func (p *process) refuseAt(matches func(unit string) bool) string {
	for p.handedOverAt.IsZero() || !p.canMake(refuses) {
		p.mustWait(withoutReading)
		p.mustMake(advances, func(cmd *engine.Command) {
			units := p.unitsOf(p.State(p.target(p.matchingMoves(advances)[0], p.state.State)).Owner)
			if i := slices.IndexFunc(units, matches); len(units) > 1 && i >= 0 {
				cmd.Unit = units[i]
			}
		})
	}
	unit := p.state.Holder.Unit
	p.mustWait(afterReading)
	p.mustMake(refuses)
	return unit
}

// reopen: a case is closed, and has to be gone on with.
func reopen(p *process) {
	unit := ""
	for p.observe() {
		if p.isWorkDue() {
			unit = p.state.Holder.Unit
		}
		p.step()
	}
	p.require(p.state.Outcome == string(procedure.Done))
	since := p.state.At
	p.scheduleFollowUp(daysLater, p.id, func(p *process) { p.labelSince("reopened", since, unit) })
}

// applyAgain: somebody whose case is done has another matter.
func applyAgain(p *process) {
	routine(p)
	p.require(p.state.Outcome == string(procedure.Done))
	p.scheduleFollowUp(daysLater, "", routine)
}
