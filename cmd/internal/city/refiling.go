package city

import (
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/procedure"
)

// scheduleFollowUp schedules another application by the same applicant. It is made at the desk, and brings no new file.
func (p *process) scheduleFollowUp(d delay, script func(*process)) {
	p.online = false
	onPaper := map[string]any{}
	for _, need := range p.Open.Needs {
		if p.Document(need.Name) != nil {
			onPaper[need.Name] = engine.OnPaper
		}
	}
	p.scheduleApplication(p.site, d, application{applicant: p.applicant, follows: p.id, values: onPaper}, script)
}

// scheduleApplication schedules an application at a site, online if this one was and the procedure allows it.
func (p *process) scheduleApplication(at site, d delay, f application, script func(*process)) {
	c := p.city
	when, err := p.addWorkingMinutes(c.now, c.between(d.low, d.high))
	p.require(err == nil)
	actor := engine.ActorApplicant
	if !p.online || !slices.Contains(at.Open.By, procedure.ByApplicant) {
		actor = pick(c, at.receptionists())
	}
	c.schedule(when, func() { c.openCase(at, actor, f, func(p *process) { p.tryScript(script) }) })
}

// withdrawAndRefile has the office withdraw a case that is nearly late. The applicant applies again.
func withdrawAndRefile(p *process) {
	p.takeOnSomewhere(func() bool { return p.hasDays() && p.canMake(withdraws) })
	tookOn, officer := p.city.now, p.latest.Assignee.Officer
	p.idleUntilDeadline()
	p.require(p.latest.Assignee.Officer == officer) // whoever takes over from a colleague has not sat on the case
	p.require(p.workingMinutes(tookOn, p.city.now) > 2*workingDay+margin)
	unit, since := p.latest.Assignee.Unit, p.latest.Opened
	p.require(p.tryMakeAs(isOfficial, withdraws))
	p.scheduleFollowUp(daysLater, func(p *process) { p.labelSince("passed-on", since, unit) })
}

// withdrawEarly withdraws a case soon after it was opened. The applicant applies again.
func withdrawEarly(p *process) {
	p.runUntil(func() bool { return p.isWorkDue() && p.canMake(withdraws) && p.ifEarly(1) > 0 })
	p.spend(2, 15)
	p.mustMake(withdraws)
	p.scheduleFollowUp(daysLater, routine)
}
