package city

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// stagnationScenarios test the rules that detect idle, late and repeatedly returned cases. Each row has the rule's
// name, a script of misconduct that the rule should report, and a lawful script that it should not. The fourth column,
// if not nil, selects the procedures that the scripts can run on.
//
// Most of these scripts do not record which findings they expect, because [process.labelIdlePeriod] does so after every
// wait.
var stagnationScenarios = []scenario{
	{"idle", forget, finishJustInTime, nil, nil},
	{"idle", ignoreDocuments, checkDocumentsSoon, acceptsLooseDocuments, nil},
	{"idle", leaveInPool, takeLate, nil, nil},
	{"idle", ignoreReminder, heedReminder, hasLongTimer, nil},
	{"overdue", overrunTimer, finishJustInTime, nil, nil},
	{"overdue", overrunTimer, overrunStep, isUndisrupted, nil},
	{"overdue", shelve, passOnInTime, nil, nil},
	{"ping-pong", returnAgain, correctOnce, allowsReturns, nil},
}

// forget simulates an officer who picks up a case and then leaves it untouched until it counts as idle.
func forget(p *process) {
	p.takeOnSomewhere(nil)
	p.idlePast(p.thresholdFrom("after", p.city.now), 4, 40)
}

// finishJustInTime simulates an officer who uses 80 to 95% of the step's remaining time before acting. This is lawful,
// so it checks that the rules for detecting idle and overdue cases raise no false alarm.
func finishJustInTime(p *process) {
	p.takeOnSomewhere(nil)
	p.require(p.wait(p.shareOfStep(80, 95)))
}

// ignoreDocuments simulates an office that requests a document and, once it arrives, leaves it unchecked until the case
// counts as idle.
func ignoreDocuments(p *process) {
	p.bringDocuments()
	p.idlePast(p.thresholdFrom("urgent", p.city.now), 2, 30)
}

// checkDocumentsSoon simulates an office that requests a document and examines it within a day and a half of its
// arrival. This is lawful, so the rule that detects idle cases must not report it.
func checkDocumentsSoon(p *process) {
	p.bringDocuments()
	p.mustWait(delay{30, 700})
	p.require(p.tryMakeAs(isOfficial, answersRequest))
}

// bringDocuments simulates an officer requesting a missing document, and the applicant supplying it. Afterwards the
// case is still in its waiting state, and an officer must check the document. The script is aborted if the procedure
// does not allow this.
func (p *process) bringDocuments() {
	p.runUntilCanAsk()
	document := p.requestableDocuments()[0]
	p.mustWait(afterReading)
	p.mustMake(requestsSupplement, func(cmd *engine.Command) { cmd.Input[engine.KeyLacks] = []string{document} })

	p.mustWait(delay{200, 900})
	p.mustMake(attachesDocument, p.omitOptional, p.attach(document))
	p.require(p.hasSupplement(&p.latest))
}

// leaveInPool simulates a unit of several officers in which nobody claims a case. The case lies untouched for so long
// that its step becomes late and the engine should report the case as idle.
func leaveInPool(p *process) {
	p.runUntil(func() bool {
		return p.isWorkDue() && p.latest.Assignee.Officer == "" &&
			len(p.actorsIn(procedure.ByAssignee)) > 1 && p.city.chance(50)
	})
	p.idlePast(p.thresholdFrom("after", p.city.now), 4, 30)
}

// takeLate simulates an officer who is slow to claim a case. The officer waits for half of the step's remaining time,
// but for at most 12 working hours. Such a wait is lawful, so the rule that detects idle cases should not report it.
func takeLate(p *process) {
	p.runUntil(func() bool { return p.isWorkDue() && p.latest.Assignee.Officer == "" })
	p.require(p.wait(min(p.minutesUntil(p.latest.Due)/2, 12*60)))
	p.claim(p.chooseOfficer())
}

// overrunTimer simulates an officer who leaves a case untouched until a case timer has expired.
func overrunTimer(p *process) {
	p.takeOnSomewhere(func() bool { return p.firstTimerDue() != nil })
	p.idlePast(p.firstTimerDue(), 1, 30)
}

// overrunStep simulates an officer who misses the step's limit by a few hours while the case as a whole stays on time.
// The overdue indicator must not report this. The script is aborted if a case timer expires after all.
func overrunStep(p *process) {
	p.takeOnSomewhere(p.hasDayToSpare)
	p.idlePast(p.stepDue, 1, 3) // leaves the rest of the spare day for the work itself and for later steps
	p.require(!slices.ContainsFunc(p.latest.Timers, func(k sla.Timer) bool { return k.Expired }))
}

// isUndisrupted reports whether the site's district has no simulated disruption. A scenario that must finish on time
// needs this, because a disruption could make its case late.
func isUndisrupted(at site) bool { return at.disruptedAt.IsZero() }

// hasDayToSpare reports whether an officer could miss the current step's due date by one working day without further
// harm. The case as a whole must still be on time then, and must not have lain untouched for long enough to be reported
// as idle.
func (p *process) hasDayToSpare() bool {
	isTooSoon := func(at time.Time) bool { return p.workingMinutes(p.latest.Due, at) < workingDay }
	if timer := p.firstTimer(); timer != nil && isTooSoon(timer.Due) {
		return false
	}

	idleAt, hasThreshold := p.limitEnd("idle", "after", p.touchedAt)
	return !hasThreshold || !isTooSoon(idleAt)
}

// ignoreReminder simulates an officer who gets a reminder from a head, and still leaves the case untouched until it
// counts as idle.
func ignoreReminder(p *process) {
	p.takeOnSomewhere(p.hasDaysLeft)
	p.remindAfter(p.shareOfStep(50, 110))
	p.idlePast(p.thresholdFrom("urgent", p.city.now), 2, 16)
}

// remindAfter waits for the given number of working minutes, and then simulates a supervisor sending a reminder about
// the case. The supervisor is the head of the assigned unit or of a unit above it, and is never the case's own officer.
// The case still counts as untouched afterwards. The script is aborted if no reminder can be sent.
func (p *process) remindAfter(minutes int) {
	p.require(p.wait(minutes))
	touched, isSent := p.touchedAt, false
	for u := p.unit(p.latest.Assignee.Unit); u != nil && !isSent; u = p.unit(u.Parent) {
		isSent = u.Head != "" && u.Head != p.latest.Assignee.Officer && p.do(p.command(engine.Remind, u.Head))
	}
	p.touchedAt = touched
	p.require(isSent)
}

// heedReminder simulates an officer who gets a reminder, and then acts within the step's limit, although perhaps days
// later. This is lawful, so it checks that the rule for detecting idle cases raises no false alarm.
func heedReminder(p *process) {
	p.takeOnSomewhere(p.hasDaysLeft)
	p.remindAfter(p.shareOfStep(10, 50))
	p.require(p.wait(p.shareOfStep(10, 80)))
}

// shelve simulates a unit that keeps a case until just before its deadline, and then passes it to the next unit without
// having worked on it.
func shelve(p *process) {
	p.takeOnSomewhere(func() bool { return p.hasDaysLeft() && p.handsOver() && !p.hasWorked })
	p.idleUntilDeadline()
	p.require(p.isShelved()) // false if the unit met its own step's limit, or received the case late
	p.mustMake(advances, p.omitOptional)
}

// passOnInTime simulates a unit that uses most of its step's time, and passes the case on before the step is due. This
// is lawful, so it checks that the rule for detecting overdue cases raises no false alarm.
func passOnInTime(p *process) {
	finishJustInTime(p)
	p.mustMake(advances)
}

// returnAgain simulates a unit that sends a case back four or five times instead of deciding it.
func returnAgain(p *process) {
	p.bounce(4, afterReading)
}
