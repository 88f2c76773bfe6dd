package city

import (
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/procedure"
)

// refilingScenarios end a case and start the same matter again.
var refilingScenarios = []scenario{
	{"refiled", withdrawAndRefile, withdrawEarly, offers(withdraws), []string{"clock-stopped"}},
	{"refiled", reopen, applyAgain, nil, nil},
	{"passed-on", sendElsewhere, refuseTwice, sharesRefusal, nil},
}

// scheduleFollowUp schedules another application by the same applicant. It follows the case with the given id, if that
// is not empty.
func (p *process) scheduleFollowUp(d delay, follows string, script func(*process)) {
	p.scheduleApplication(p.site, d, application{applicant: p.applicant, follows: follows}, script)
}

// scheduleApplication schedules an application at a site, online if this one was and the procedure allows it.
func (p *process) scheduleApplication(at site, d delay, f application, script func(*process)) {
	c := p.city
	when, err := p.addWorkingMinutes(c.now, c.between(d.low, d.high))
	p.require(err == nil)
	actor := engine.Applicant
	if !p.online || !slices.Contains(at.Open.By, procedure.ByApplicant) {
		actor = pick(c, at.receptionists())
	}
	c.schedule(when, func() { c.openCase(at, actor, f, func(p *process) { p.tryScript(script) }) })
}

// withdrawAndRefile has the office withdraw a case that is nearly late. The applicant applies again.
func withdrawAndRefile(p *process) {
	p.takeOnSomewhere(func() bool { return p.hasDays() && p.canMake(withdraws) })
	p.idleUntilDeadline()
	p.require(p.tryMakeAs(isOfficial, withdraws))
	unit, since := p.actorUnit, p.latest.Opened
	p.scheduleFollowUp(daysLater, p.id, func(p *process) { p.labelSince("refiled", since, unit) })
}

// withdrawEarly withdraws a case soon after it was opened. The applicant applies again.
func withdrawEarly(p *process) {
	p.runUntil(func() bool { return p.isWorkDue() && p.canMake(withdraws) && p.ifEarly(1) > 0 })
	p.spend(2, 15)
	p.mustMake(withdraws)
	p.scheduleFollowUp(daysLater, p.id, routine)
}

// sendElsewhere has two offices refuse the same matter, each as the other's business.
func sendElsewhere(p *process) {
	first := p.refuseAt(func(string) bool { return true })
	since := p.latest.Opened
	p.scheduleFollowUp(delay{60, workingDay}, p.id, func(p *process) {
		p.labelSince("passed-on", since, first, p.refuseAt(func(unit string) bool { return unit != first }))
	})
}

// refuseTwice has the same office refuse the same matter twice.
func refuseTwice(p *process) {
	first := p.refuseAt(func(string) bool { return true })
	p.scheduleFollowUp(delay{60, workingDay}, p.id, func(p *process) {
		p.refuseAt(func(unit string) bool { return unit == first })
	})
}

// refuseAt routes the case to a matching unit, which refuses it. It returns that unit.
func (p *process) refuseAt(matches func(unit string) bool) string {
	for p.handedOverAt.IsZero() || !p.canMake(refuses) {
		p.mustWait(withoutReading)
		p.mustMake(advances, func(cmd *engine.Command) {
			units := p.unitsOf(p.State(p.target(p.matchingMoves(advances)[0], p.latest.State)).Owner)
			if i := slices.IndexFunc(units, matches); len(units) > 1 && i >= 0 {
				cmd.Input[engine.Unit] = units[i]
			}
		})
	}
	unit := p.latest.Holder.Unit
	p.mustWait(afterReading)
	p.mustMake(refuses)
	return unit
}

// reopen completes a case and then continues it in a new one.
func reopen(p *process) {
	unit := ""
	for p.observe() {
		if p.isWorkDue() {
			unit = p.latest.Holder.Unit
		}
		p.step()
	}
	p.require(p.latest.Outcome == procedure.Done)
	since := p.latest.At
	p.scheduleFollowUp(daysLater, p.id, func(p *process) { p.labelSince("refiled", since, unit) })
}

// applyAgain completes a case. The applicant returns with an unrelated matter.
func applyAgain(p *process) {
	routine(p)
	p.require(p.latest.Outcome == procedure.Done)
	p.scheduleFollowUp(daysLater, "", routine)
}
