package city

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/procedure"
)

// stagnationScenarios: a case lies still, or is late. What else a neglect amounts to is
// noted where it ends.
var stagnationScenarios = []scenario{
	{"idle", forget, finishJustInTime, nil, nil},
	{"answered-untouched", ignorePapers, checkPapersSoon, acceptsLoosePapers, nil},
	{"unclaimed", leaveInPool, takeLate, nil, nil},
	{"warning-ignored", ignoreWarning, heedWarning, both(hasWarning, hasLongClock), nil},
	{"overdue", overrunClock, finishJustInTime, nil, nil},
	{"overdue-step", overrunStep, finishJustInTime, nil, nil},
	{"late-pass", shelve, passOnInTime, nil, nil},
	{"parked-clock", parkClock, pauseProperly, offers(suspends), nil},
	{"late-withdrawal", withdrawForThem, withdrawThemselves, offers(withdraws), nil},
	{"repeated-return", returnAgain, correctOnce, allowsReturns, []string{"ping-pong", "rework", "loop-broken"}},
}

// takeOnSomewhere takes the case on in one of the visits that suit, not always the
// first.
func (p *process) takeOnSomewhere(matches func() bool) {
	p.runUntil(func() bool {
		return p.isWorkDue() && (matches == nil || matches()) && p.city.chance(50) && p.takeOn() && p.isWorkDue()
	})
}

// idlePast leaves the case alone until some working hours after an instant, which a
// corrected calendar may move meanwhile.
func (p *process) idlePast(instant func() time.Time, low, high int) {
	for first := true; first || !instant().Before(p.city.now); first = false {
		at, err := p.addWorkingMinutes(later(instant(), p.city.now), 60*p.city.between(low, high))
		p.require(err == nil)
		if !p.waitUntil(at) {
			return
		}
	}
}

// stepDue is when the present step is due.
func (p *process) stepDue() time.Time { return p.state.Due }

// firstClockDue finds when the clock is due that will run out first; nil when none runs.
func (p *process) firstClockDue() func() time.Time {
	var first *engine.Clock
	for i := range p.state.Clocks {
		k := &p.state.Clocks[i]
		if k.On && !k.Overdue && !k.Due.IsZero() && (first == nil || k.Due.Before(first.Due)) {
			first = k
		}
	}
	if first == nil {
		return nil
	}
	name := first.Name
	return func() time.Time {
		return p.state.Clocks[slices.IndexFunc(p.state.Clocks, func(k engine.Clock) bool { return k.Name == name })].Due
	}
}

// hasDays reports whether a clock runs, and all have days to go.
func (p *process) hasDays() bool {
	due := p.firstClockDue()
	return due != nil && p.minutesUntil(due()) > 2*workingDay
}

// thresholdFrom is when a limit of an indicator will have run from an instant, and the
// present step is over.
func (p *process) thresholdFrom(indicator string, since time.Time) func() time.Time {
	_, ok := p.limitEnd(indicator, "after", since)
	p.require(ok)
	return func() time.Time {
		at, _ := p.limitEnd(indicator, "after", since)
		return later(at, p.state.Due)
	}
}

// forget: somebody takes a case on, and it lies on the desk.
func forget(p *process) {
	p.takeOnSomewhere(nil)
	p.idlePast(p.thresholdFrom("idle", p.city.now), 4, 40)
}

// finishJustInTime: there is much to do, and the case has its turn at the end of its step.
func finishJustInTime(p *process) {
	p.takeOnSomewhere(nil)
	p.require(p.wait(p.shareOfStep(80, 95)))
}

// ignorePapers: the applicant has brought what they were asked for, and nobody looks.
func ignorePapers(p *process) {
	p.bringPapers()
	p.idlePast(p.thresholdFrom("answered-untouched", p.city.now), 2, 30)
}

// checkPapersSoon: likewise, and somebody does the next day.
func checkPapersSoon(p *process) {
	p.bringPapers()
	p.mustWait(delay{30, 700})
	p.require(p.tryMakeAs(isOfficial, answersRequest))
}

// bringPapers has the applicant asked for a paper that they bring without sending the
// case on, so that it lies with whoever waited for it.
func (p *process) bringPapers() {
	p.runUntilCanAsk()
	paper := p.requestablePapers()[0]
	p.mustWait(afterReading)
	p.mustMake(requestsSupplement, func(cmd *engine.Command) { cmd.Lacks = []string{paper} })
	p.mustWait(delay{200, 900})
	p.mustMake(attachesPaper, p.omitOptional, func(cmd *engine.Command) { cmd.Documents[paper] = p.city.newPaper(paper) })
	p.require(p.hasSupplement(&p.state))
}

// leaveInPool: a unit gets a case and nobody in it takes it.
func leaveInPool(p *process) {
	p.runUntil(func() bool {
		return p.isWorkDue() && p.state.Holder.Officer == "" && len(p.actorsIn(procedure.ByHolder)) > 1 && p.city.chance(50)
	})
	p.idlePast(p.thresholdFrom("unclaimed", p.city.now), 2, 30)
}

// takeLate: a unit is short of people, and takes a case on the next day.
func takeLate(p *process) {
	p.runUntil(func() bool { return p.isWorkDue() && p.state.Holder.Officer == "" })
	p.require(p.wait(min(p.minutesUntil(p.state.Due)/2, 12*60)))
	p.claim(p.chooseOfficer())
}

// overrunClock: a case lies until the limit of the whole is over.
func overrunClock(p *process) {
	p.takeOnSomewhere(func() bool { return p.firstClockDue() != nil })
	p.idlePast(p.firstClockDue(), 1, 30)
}

// overrunStep: a step takes longer than it may.
func overrunStep(p *process) {
	p.takeOnSomewhere(nil)
	p.idlePast(p.stepDue, 1, 6)
}

// ignoreWarning: a warning is given, and nothing happens.
func ignoreWarning(p *process) {
	p.takeOnSomewhere(func() bool { return !p.nextWarning().IsZero() })
	p.idlePast(p.thresholdFrom("warning-ignored", p.nextWarning()), 2, 16)
}

// heedWarning: a warning is given, and somebody acts on it.
func heedWarning(p *process) {
	for p.nextWarning().IsZero() || p.workingMinutes(p.nextWarning(), p.state.Due) < 2*margin {
		p.require(p.isWorkDue() && p.takeOn() && p.wait(p.shareOfStep(60, 85)))
		p.mustMake(advances)
	}
	warned := p.nextWarning()
	p.require(p.takeOn() && p.waitUntil(warned.Add(time.Minute)))
	p.mustWait(delay{10, margin})
	p.mustMake(advances)
}

// nextWarning is when the next warning of a clock will be given, as far as it is
// counted back from its due; zero for none.
func (p *process) nextWarning() (first time.Time) {
	for i := range p.state.Clocks {
		k := &p.state.Clocks[i]
		if !k.On || k.Due.IsZero() {
			continue
		}
		for _, w := range p.Clock(k.Name).WarnAt {
			if w.Percent > 0 || w.After {
				continue
			}
			if at, err := p.cal.BeforeDue(w.Limit, k.Due); err == nil && at.After(p.city.now) && (first.IsZero() || at.Before(first)) {
				first = at
			}
		}
	}
	return first
}

// idleUntilDeadline leaves the case alone until one of its clocks has run but for a last bit.
func (p *process) idleUntilDeadline() {
	p.require(p.hasDays())
	for due := p.firstClockDue(); p.minutesUntil(due()) > 40; {
		p.require(p.wait(p.minutesUntil(due()) - p.city.between(10, 39)))
	}
}

// shelve: a unit lets nearly all the time of a case pass, and then hands it on as
// it came.
func shelve(p *process) {
	p.takeOnSomewhere(func() bool { return p.hasDays() && p.handsOver() && !p.hasWorked })
	p.idleUntilDeadline()
	p.require(p.latePassLabel().Indicator != "") // else they kept to their own limit, or got it late
	p.mustMake(advances, p.omitOptional)
}

// passOnInTime: a unit uses all the time it has, and hands the case on.
func passOnInTime(p *process) {
	finishJustInTime(p)
	p.mustMake(advances)
}

// parkClock: the clock is stopped shortly before it runs out, or again and again, or
// for good.
func parkClock(p *process) {
	stop := func() (unit string, since time.Time) {
		p.runUntil(func() bool { return p.isWorkDue() && p.canMake(suspends) })
		unit = p.state.Holder.Unit
		p.mustMake(suspends)
		return unit, p.city.now
	}
	switch p.city.between(0, 2) {
	case 0:
		p.takeOnSomewhere(func() bool { return p.hasDays() && p.canMake(suspends) })
		p.idleUntilDeadline()
		unit, since := stop()
		p.labelSince("parked-clock", since, unit)
	case 1:
		for n := range p.city.intParameter("parked-clock", "times", 3) {
			unit, since := stop()
			if n > 1 {
				p.labelSince("parked-clock", since, unit)
			}
			p.mustWait(delay{100, 900})
			p.endSuspension()
		}
	default:
		unit, since := stop()
		full, ok := p.limitEnd("parked-clock", "longest", since)
		p.require(ok)
		p.idlePast(func() time.Time { return full }, 10, 40)
		p.labelSince("parked-clock", since, unit)
	}
}

// pauseProperly: the case is stopped once, early, and goes on in time.
func pauseProperly(p *process) {
	p.runUntil(func() bool { return p.isWorkDue() && p.canMake(suspends) && p.ifEarly(1) > 0 })
	p.mustMake(suspends)
	p.mustWait(delay{100, 5 * workingDay})
	p.endSuspension()
}

// withdrawForThem: the office writes that the applicant withdraws, just before
// the case is late.
func withdrawForThem(p *process) {
	p.takeOnSomewhere(func() bool { return p.hasDays() && p.canMake(withdraws) })
	p.idleUntilDeadline()
	unit, since := p.state.Holder.Unit, p.city.now
	p.require(p.tryMakeAs(isOfficial, withdraws))
	p.labelSince("late-withdrawal", since, unit)
}

// withdrawThemselves: the applicant withdraws by their own hand, be it on the last
// day.
func withdrawThemselves(p *process) {
	p.takeOnSomewhere(func() bool { return p.canMake(withdraws) })
	p.spend(50, 95)
	p.require(p.tryMakeAs(func(role string) bool { return role == procedure.ByApplicant }, withdraws))
}

// returnAgain: a unit sends a case back again and again instead of deciding.
func returnAgain(p *process) {
	p.bounce("", p.city.intParameter("repeated-return", "returns", 4), afterReading)
}
