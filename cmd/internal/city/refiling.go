package city

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// scheduleFollowUp makes this case's applicant apply again, after a random delay in the given range. The new case is
// linked to this one, and the given function simulates the work on it. The applicant brings paper documents to the
// front desk, so nothing new is uploaded.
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

// scheduleApplication schedules the opening of another case, after a random delay in the given range. The script then
// handles the new case. The applicant applies online if they did so for the current case and the procedure allows it.
// Otherwise an officer opens the case at the front desk.
func (p *process) scheduleApplication(at site, d delay, f application, script func(*process)) {
	c := p.city
	when, err := p.addWorkingMinutes(c.now, c.between(d.low, d.high))
	p.require(err == nil)
	actor := engine.ActorApplicant
	if !p.online || !slices.Contains(at.Open.By, procedure.ByApplicant) {
		actor = c.pick(at.receptionists())
	}
	c.schedule(when, func() { c.openCase(at, actor, f, func(p *process) { p.tryScript(script) }) })
}

// withdrawAndRefile simulates misconduct: an office gets rid of a case before it becomes late. An officer leaves the
// case untouched until it is nearly due, and the office then records a withdrawal. The applicant applies again a few
// days later.
//
// The script ends by recording what the engine should report on the new case: a "passed-on" (buck-passing) finding that
// blames the officer's unit. The case is a control instead if leave kept the officer from using most of the step's
// time.
func withdrawAndRefile(p *process) {
	p.takeOnSomewhere(func() bool { return p.hasDaysLeft() && p.canMake(withdraws) })
	tookOn, officer := p.city.now, p.latest.Assignee.Officer
	p.idleUntilDeadline()
	// Require the same officer, because an officer who took over from a colleague has not caused the delay.
	p.require(p.latest.Assignee.Officer == officer)
	p.require(p.workingMinutes(tookOn, p.city.now) > 2*workingDay+margin)

	label := Label{Indicator: "passed-on", From: p.latest.Opened, Units: []string{p.latest.Assignee.Unit}}
	if leave := p.minutesOnLeave(officer, tookOn); leave > 0 {
		began := p.file.StepBegan()
		atWork := p.workingMinutes(began, p.city.now) - leave
		switch excess := atWork - max(2*workingDay, p.workingMinutes(p.file.StepTimer.Started, p.latest.Due)/2); {
		case excess < -margin:
			label.Control, label.Units = true, nil
		case excess <= margin:
			label.Ambiguous = nearThreshold
		}
	}
	p.require(p.tryMakeAs(isOfficial, withdraws))
	p.scheduleFollowUp(daysLater, func(p *process) { p.label(label) })
}

// minutesOnLeave returns the working minutes between since and now for which officer was on leave.
func (p *process) minutesOnLeave(officer string, since time.Time) int {
	atWork := runningTime(p.cal, since, p.city.now, p.absencesOf(officer))
	return int((p.cal.Between(since, p.city.now) - atWork) / time.Minute)
}

// withdrawEarly simulates a lawful withdrawal that the engine must not report as buck-passing. The case is withdrawn
// well before its due date, and the applicant applies again a few days later.
func withdrawEarly(p *process) {
	p.runUntil(func() bool { return p.isWorkDue() && p.canMake(withdraws) && p.ifEarly(1) > 0 })
	p.spend(2, 15)
	p.mustMake(withdraws)
	p.scheduleFollowUp(daysLater, routine)
}
