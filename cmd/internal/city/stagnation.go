package city

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// stagnationScenarios leave a case idle or make it late. Most of their labels come from labelIdlePeriod.
var stagnationScenarios = []scenario{
	{"idle", forget, finishJustInTime, nil, nil},
	{"idle", ignoreDocuments, checkDocumentsSoon, acceptsLooseDocuments, nil},
	{"idle", leaveInPool, takeLate, nil, nil},
	{"idle", ignoreWarning, heedWarning, hasLongTimer, nil},
	{"overdue", overrunTimer, finishJustInTime, nil, nil},
	{"overdue", overrunTimer, overrunStep, isUndisrupted, nil},
	{"overdue", shelve, passOnInTime, nil, nil},
	{"ping-pong", returnAgain, correctOnce, allowsReturns, nil},
}

// forget takes a case on and leaves it on the desk.
func forget(p *process) {
	p.takeOnSomewhere(nil)
	p.idlePast(p.thresholdFrom("after", p.city.now), 4, 40)
}

// finishJustInTime gets to the case near the end of the step's limit.
func finishJustInTime(p *process) {
	p.takeOnSomewhere(nil)
	p.require(p.wait(p.shareOfStep(80, 95)))
}

// ignoreDocuments does not look at the papers that the applicant supplied.
func ignoreDocuments(p *process) {
	p.bringDocuments()
	p.idlePast(p.thresholdFrom("urgent", p.city.now), 2, 30)
}

// checkDocumentsSoon checks the supplied papers within a day and a half.
func checkDocumentsSoon(p *process) {
	p.bringDocuments()
	p.mustWait(delay{30, 700})
	p.require(p.tryMakeAs(isOfficial, answersRequest))
}

// bringDocuments requests a paper, which the applicant supplies without moving the case.
func (p *process) bringDocuments() {
	p.runUntilCanAsk()
	document := p.requestableDocuments()[0]
	p.mustWait(afterReading)
	p.mustMake(requestsSupplement, func(cmd *engine.Command) { cmd.Input[engine.KeyLacks] = []string{document} })

	p.mustWait(delay{200, 900})
	p.mustMake(attachesDocument, p.omitOptional, p.attach(document))
	p.require(p.hasSupplement(&p.latest))
}

// leaveInPool leaves a case unclaimed in its unit until the step is late and the case counts as idle.
func leaveInPool(p *process) {
	p.runUntil(func() bool {
		return p.isWorkDue() && p.latest.Assignee.Officer == "" && len(p.actorsIn(procedure.ByAssignee)) > 1 && p.city.chance(50)
	})
	p.idlePast(p.thresholdFrom("after", p.city.now), 4, 30)
}

// takeLate claims a case late, but within the threshold.
func takeLate(p *process) {
	p.runUntil(func() bool { return p.isWorkDue() && p.latest.Assignee.Officer == "" })
	p.require(p.wait(min(p.minutesUntil(p.latest.Due)/2, 12*60)))
	p.claim(p.chooseOfficer())
}

// overrunTimer leaves a case idle until a timer has expired.
func overrunTimer(p *process) {
	p.takeOnSomewhere(func() bool { return p.firstTimerDue() != nil })
	p.idlePast(p.firstTimerDue(), 1, 30)
}

// overrunStep takes longer than the step's limit. It is a control only if the case stays in time.
func overrunStep(p *process) {
	p.takeOnSomewhere(p.hasDayToSpare)
	p.idlePast(p.stepDue, 1, 3) // the rest of the spare day is for the work itself, and for the later steps
	p.require(!slices.ContainsFunc(p.latest.Timers, func(k sla.Timer) bool { return k.Expired }))
}

// isUndisrupted reports whether the site's district is spared a disruption. One could make a case late after all, and
// a step that overran its limit would then have a share in that.
func isUndisrupted(at site) bool { return at.disruptedAt.IsZero() }

// hasDayToSpare reports whether the case could lie untouched for a working day beyond the step's limit, before it is
// late or counts as idle.
func (p *process) hasDayToSpare() bool {
	isTooSoon := func(at time.Time) bool { return p.workingMinutes(p.latest.Due, at) < workingDay }
	if timer := p.firstTimer(); timer != nil && isTooSoon(timer.Due) {
		return false
	}

	idleAt, hasThreshold := p.limitEnd("idle", "after", p.touchedAt)
	return !hasThreshold || !isTooSoon(idleAt)
}

// ignoreWarning does nothing after a leader's reminder.
func ignoreWarning(p *process) {
	p.takeOnSomewhere(p.hasDays)
	p.remindAfter(p.shareOfStep(50, 110))
	p.idlePast(p.thresholdFrom("urgent", p.city.now), 2, 16)
}

// remindAfter leaves the case alone for some working minutes. Then the nearest head who does not hold it sends a
// reminder, which does not count as touching it.
func (p *process) remindAfter(minutes int) {
	p.require(p.wait(minutes))
	touched, isSent := p.touchedAt, false
	for u := p.unit(p.latest.Assignee.Unit); u != nil && !isSent; u = p.unit(u.Parent) {
		isSent = u.Head != "" && u.Head != p.latest.Assignee.Officer && p.do(p.command(engine.Remind, u.Head))
	}
	p.touchedAt = touched
	p.require(isSent)
}

// heedWarning does the step after a reminder, perhaps days later, but within its limit.
func heedWarning(p *process) {
	p.takeOnSomewhere(p.hasDays)
	p.remindAfter(p.shareOfStep(10, 50))
	p.require(p.wait(p.shareOfStep(10, 80)))
}

// shelve lets nearly all of a timer run out and then hands the case on without work.
func shelve(p *process) {
	p.takeOnSomewhere(func() bool { return p.hasDays() && p.handsOver() && !p.hasWorked })
	p.idleUntilDeadline()
	p.require(p.isShelved()) // otherwise the unit kept its own limit, or got the case late
	p.mustMake(advances, p.omitOptional)
}

// passOnInTime uses most of the step's limit and hands the case on.
func passOnInTime(p *process) {
	finishJustInTime(p)
	p.mustMake(advances)
}

// returnAgain returns a case repeatedly instead of deciding.
func returnAgain(p *process) {
	p.bounce(4, afterReading)
}
