package city

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// integrityScenarios are the scenarios in which an office treats the applicant improperly. The office requests
// documents late or repeatedly, or fails to apologise properly for a delay. The columns are:
//
//   - the detection rule under test;
//   - a script of misconduct, which the rule should report;
//   - a lawful script, which the rule should not report;
//   - a function that selects the procedures in which the scripts can run;
//   - other rules that may also report the misconduct.
var integrityScenarios = []scenario{
	{"improper-supplement", askLate, askOnce, offers(requestsSupplement), []string{"passed-on"}},
	{"improper-supplement", askAtDeadline, askOnce, offers(requestsSupplement), []string{"passed-on"}},
	{"improper-supplement", askForSame, askOnce, offers(requestsSupplement), nil},
	{"improper-supplement", askBitByBit, askOnce, offers(requestsSupplement), nil},
	{"missing-apology", apologiseLate, apologiseOnce, offers(apologises), nil},
	{"missing-apology", apologiseAgain, apologiseOnce, offers(apologises), nil},
	{"missing-apology", keepSilent, apologiseThenLate, offers(apologises), nil},
}

// runUntilCanAsk advances the case until an officer can ask the applicant for missing documents, and has an officer
// take the case. It requires that no documents have been requested yet, and that more than two working days are left.
// It aborts the script if the case ends first.
func (p *process) runUntilCanAsk() {
	p.runUntil(func() bool {
		canAsk := p.isWorkDue() && !p.askedForDocuments && p.hasDaysLeft() && p.canMake(requestsSupplement)
		return canAsk && p.takeOn()
	})
}

// askOnce simulates a lawful request for missing documents: the office asks the applicant only once, soon after the
// case was opened.
func askOnce(p *process) {
	p.runUntilCanAsk()
	p.require(p.workingMinutes(p.latest.Opened, p.city.now) < workingDay && p.wait(p.shareOfTimeLeft(5, 30)))
	p.mustMake(requestsSupplement)
}

// askLate simulates misconduct: the office asks the applicant for missing documents after the time limit for such
// requests has passed.
func askLate(p *process) {
	p.runUntilCanAsk()
	limitEnd, ok := p.limitEnd("improper-supplement", "within", p.latest.Opened)
	p.require(ok)
	p.idlePast(func() time.Time { return limitEnd }, 9, 16)
	p.mustMake(requestsSupplement)
}

// askAtDeadline simulates misconduct: the office asks the applicant for documents just before the case is due. The
// request pauses the case's timer.
func askAtDeadline(p *process) {
	p.runUntilCanAsk()
	p.idleUntilDeadline()
	p.mustMake(requestsSupplement)
}

// askFor simulates one round of requesting a document: the office asks for it, and the applicant supplies it. askFor
// then advances the case until an officer can request documents again.
func (p *process) askFor(document string) {
	p.mustMake(requestsSupplement, func(cmd *engine.Command) { cmd.Input[engine.KeyLacks] = []string{document} })
	p.mustWait(delay{200, 900})
	p.mustMake(answersRequest, p.omitOptional, p.attach(document))

	p.mainPathOnly = true
	p.takeOnWhere(requestsSupplement)
	p.mustWait(afterReading)
}

// attach returns a function that uploads a dummy file, and adds it to a command as the named document.
func (p *process) attach(document string) func(*engine.Command) {
	return func(cmd *engine.Command) { cmd.Input[document] = p.city.newAttachment(document) }
}

// requestableDocuments returns the names of the documents that the office can ask the applicant to supply in the
// current state, in random order. It aborts the script if there are fewer than two.
func (p *process) requestableDocuments() (documents []string) {
	for _, trans := range p.matchingTransitions(requestsSupplement) {
		for _, answer := range p.State(p.target(trans, p.latest.State)).Transitions {
			for _, n := range answer.Needs {
				if p.Document(n.Name) != nil && !slices.Contains(documents, n.Name) {
					documents = append(documents, n.Name)
				}
			}
		}
	}
	p.require(len(documents) > 1)
	p.city.shuffle(documents)
	return documents
}

// askForSame simulates misconduct: the office asks for a document that the applicant has just supplied.
func askForSame(p *process) {
	p.runUntilCanAsk()
	document := p.requestableDocuments()[0]
	p.askFor(document)
	p.askAgain(document)
}

// askAgain simulates a second request for documents, although an office may lawfully ask only once. It records that the
// engine should report the request as "improper-supplement".
func (p *process) askAgain(document string) {
	since := p.activeSince
	p.mustMake(requestsSupplement, func(cmd *engine.Command) { cmd.Input[engine.KeyLacks] = []string{document} })
	p.labelSince("improper-supplement", since, p.actorUnit)
}

// askBitByBit simulates misconduct: the office asks for two missing documents one after the other, instead of in a
// single request.
func askBitByBit(p *process) {
	p.runUntilCanAsk()
	documents := p.requestableDocuments()
	unit := p.latest.Assignee.Unit
	since := p.activeSince
	p.askFor(documents[0])
	p.askAgain(documents[1])
	p.labelSince("improper-supplement", since, unit)
}

// runUntilCanApologise advances the case until the office can send the applicant an apology for a delay, and has an
// officer take the case. It requires that more than two working days are left. It aborts the script if the case ends
// first.
func (p *process) runUntilCanApologise() {
	p.runUntil(func() bool {
		return p.isWorkDue() && p.canMake(apologises) && p.hasDaysLeft() && p.takeOn()
	})
}

// apologiseOnce simulates a lawful apology: the office tells the applicant about a delay once, well before the case is
// due.
func apologiseOnce(p *process) {
	p.runUntilCanApologise()
	p.spend(5, 30)
	p.mustMake(apologises)
}

// apologiseLate simulates misconduct: the office apologises for a delay only minutes before the case is due.
func apologiseLate(p *process) {
	p.runUntilCanApologise()
	unit, since := p.latest.Assignee.Unit, p.activeSince
	p.idleUntilDeadline()
	p.mustMake(apologises)
	p.labelSince("missing-apology", since, unit)
}

// apologiseAgain simulates misconduct: the office apologises for a delay twice, and so postpones the promised date
// twice.
func apologiseAgain(p *process) {
	apologiseOnce(p)
	since := p.activeSince
	p.mustWait(afterReading)
	p.mustMake(apologises)
	p.labelSince("missing-apology", since, p.actorUnit)
}

// keepSilent simulates an office that misses the case's due date and fails to apologise to the applicant.
func keepSilent(p *process) {
	p.runUntilCanApologise()
	p.idlePast(p.firstTimerDue(), 1, 16)
}

// apologiseThenLate simulates an office that apologises in good time and then misses the due date. The engine must not
// report a missing apology. Missing the date is itself misconduct, so a simulation without misconduct (Config.Rate is
// 0) skips that part.
func apologiseThenLate(p *process) {
	apologiseOnce(p)
	if p.city.Rate > 0 {
		p.idlePast(p.firstTimerDue(), 1, 16)
	}
}

// replyScenarios are the scenarios in which one office consults another through a child case, and the consulted office
// answers late or never.
var replyScenarios = []scenario{
	{"overdue", withConsultation(answerLate), withConsultation(answerInTime), canConsult(waitsForAnswer), nil},
	{"overdue", withConsultation(staySilent), withConsultation(answerInTime), canConsult(endsOnSilence), nil},
}

// withConsultation returns a script in which an office consults another office, and waits for the reply. answer is the
// script of the consulted office, which receives the request as a child case.
func withConsultation(answer func(*process)) func(*process) {
	return func(p *process) {
		p.takeOnWhere(consults)
		p.spend(10, 40)
		p.childScript = answer
		p.mustMake(consults)
		p.childScript = nil
		p.runUntil(func() bool { return p.latest.WaitsFor != procedure.WaitsForChild })
	}
}

// answerInTime simulates an office that is asked for its opinion. The office uses most of its time limit, but still
// answers in time.
func answerInTime(p *process) {
	p.require(p.isWorkDue() && p.takeOn())
	p.require(p.wait(p.shareOfStep(60, 90)))
	p.mustMake(advances, p.addOptional)
}

// answerLate simulates an office that is asked for its opinion, and answers after its time limit. It records that the
// engine should report the office as "overdue".
func answerLate(p *process) {
	p.require(p.isWorkDue() && p.takeOn())
	assignee, since := p.latest.Assignee, p.activeSince
	p.idlePast(p.stepDue, 1, 16)
	p.mustMake(advances, p.addOptional)
	p.labelLateAnswer(assignee, since)
}

// labelLateAnswer records that the engine should report the assignee's unit as "overdue". It records nothing if the
// officer has been on leave since the given time. A short leave is charged to nobody, so [process.labelOverdue] must
// then work out whether the unit is to blame.
func (p *process) labelLateAnswer(assignee journal.Assignee, since time.Time) {
	isMeanwhile := func(leave calendar.Pause) bool { return leave.To.After(since) && leave.From.Before(p.city.now) }
	if !slices.ContainsFunc(p.absencesOf(assignee.Officer), isMeanwhile) {
		p.labelSince("overdue", since, assignee.Unit)
	}
}

// staySilent simulates an office that is asked for its opinion and never answers, so that the request times out. It
// records that the engine should report the office as "overdue".
func staySilent(p *process) {
	p.require(p.isWorkDue())
	unit, since := p.latest.Assignee.Unit, p.activeSince
	p.idlePast(p.stepDue, 1, 2)
	p.require(p.latest.Outcome != "" && p.latest.Outcome != procedure.Cancelled)
	p.labelSince("overdue", since, unit)
}
