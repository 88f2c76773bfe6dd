package city

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/procedure"
)

// integrityScenarios make needless requests, or fail to apologise properly. A late request also passes the buck if the
// applicant happens to bring nothing.
var integrityScenarios = []scenario{
	{"improper-supplement", askLate, askOnce, offers(requestsSupplement), []string{"passed-on"}},
	{"improper-supplement", askAtDeadline, askOnce, offers(requestsSupplement), []string{"passed-on"}},
	{"improper-supplement", askForSame, askOnce, offers(requestsSupplement), nil},
	{"improper-supplement", askBitByBit, askOnce, offers(requestsSupplement), nil},
	{"missing-apology", apologiseLate, apologiseOnce, offers(apologises), nil},
	{"missing-apology", apologiseAgain, apologiseOnce, offers(apologises), nil},
	{"missing-apology", keepSilent, apologiseThenLate, offers(apologises), nil},
}

// runUntilCanAsk runs the case until its unit may request papers for the first time.
func (p *process) runUntilCanAsk() {
	p.runUntil(func() bool {
		canAsk := p.isWorkDue() && !p.askedForDocuments && p.hasDays() && p.canMake(requestsSupplement)
		return canAsk && p.takeOn()
	})
}

// askOnce requests missing papers early, and once.
func askOnce(p *process) {
	p.runUntilCanAsk()
	p.require(p.workingMinutes(p.latest.Opened, p.city.now) < workingDay && p.wait(p.shareOfTimeLeft(5, 30)))
	p.mustMake(requestsSupplement)
}

// askLate requests missing papers after the limit for such requests.
func askLate(p *process) {
	p.runUntilCanAsk()
	limitEnd, ok := p.limitEnd("improper-supplement", "within", p.latest.Opened)
	p.require(ok)
	p.idlePast(func() time.Time { return limitEnd }, 9, 16)
	p.mustMake(requestsSupplement)
}

// askAtDeadline requests papers just before the timer expires, which pauses it.
func askAtDeadline(p *process) {
	p.runUntilCanAsk()
	p.idleUntilDeadline()
	p.mustMake(requestsSupplement)
}

// askFor requests one paper, which the applicant supplies. The case returns to a unit that may ask again.
func (p *process) askFor(document string) {
	p.mustMake(requestsSupplement, func(cmd *engine.Command) { cmd.Input[engine.KeyLacks] = []string{document} })
	p.mustWait(delay{200, 900})
	p.mustMake(answersRequest, p.omitOptional, p.attach(document))

	p.mainPathOnly = true
	p.takeOnWhere(requestsSupplement)
	p.mustWait(afterReading)
}

// attach returns an edit that uploads a document and adds it to a command.
func (p *process) attach(document string) func(*engine.Command) {
	return func(cmd *engine.Command) { cmd.Input[document] = p.city.newAttachment(document) }
}

// requestableDocuments returns the documents that the applicant may supply on request, in random order. It needs two.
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
	shuffle(p.city, documents)
	return documents
}

// askForSame requests a paper that the applicant has already supplied.
func askForSame(p *process) {
	p.runUntilCanAsk()
	document := p.requestableDocuments()[0]
	p.askFor(document)
	p.askAgain(document)
}

// askAgain makes one request more than the law allows.
func (p *process) askAgain(document string) {
	since := p.activeSince
	p.mustMake(requestsSupplement, func(cmd *engine.Command) { cmd.Input[engine.KeyLacks] = []string{document} })
	p.labelSince("improper-supplement", since, p.actorUnit)
}

// askBitByBit requests a second paper that was missing from the start.
func askBitByBit(p *process) {
	p.runUntilCanAsk()
	documents := p.requestableDocuments()
	unit := p.latest.Assignee.Unit
	since := p.activeSince
	p.askFor(documents[0])
	p.askAgain(documents[1])
	p.labelSince("improper-supplement", since, unit)
}

// runUntilCanApologise runs the case until its unit may apologise and days are left.
func (p *process) runUntilCanApologise() {
	p.runUntil(func() bool {
		return p.isWorkDue() && p.canMake(apologises) && p.hasDays() && p.takeOn()
	})
}

// apologiseOnce announces a delay in time.
func apologiseOnce(p *process) {
	p.runUntilCanApologise()
	p.spend(5, 30)
	p.mustMake(apologises)
}

// apologiseLate announces a delay on the last day.
func apologiseLate(p *process) {
	p.runUntilCanApologise()
	unit, since := p.latest.Assignee.Unit, p.activeSince
	p.idleUntilDeadline()
	p.mustMake(apologises)
	p.labelSince("missing-apology", since, unit)
}

// apologiseAgain promises a new date twice.
func apologiseAgain(p *process) {
	apologiseOnce(p)
	since := p.activeSince
	p.mustWait(afterReading)
	p.mustMake(apologises)
	p.labelSince("missing-apology", since, p.actorUnit)
}

// keepSilent lets the timer expire without an apology.
func keepSilent(p *process) {
	p.runUntilCanApologise()
	p.idlePast(p.firstTimerDue(), 1, 16)
}

// apologiseThenLate lets the timer expire after a timely apology, unless the city has no misconduct at all.
func apologiseThenLate(p *process) {
	apologiseOnce(p)
	if p.city.Rate > 0 {
		p.idlePast(p.firstTimerDue(), 1, 16)
	}
}

// replyScenarios concern the unit that answers a child case.
var replyScenarios = []scenario{
	{"overdue", withConsultation(answerLate), withConsultation(answerInTime), canConsult(waitsForAnswer), nil},
	{"overdue", withConsultation(staySilent), withConsultation(answerInTime), canConsult(endsOnSilence), nil},
}

// withConsultation returns a script that opens a child case, which runs the script answer.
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

// answerInTime answers late within the limit.
func answerInTime(p *process) {
	p.require(p.isWorkDue() && p.takeOn())
	p.require(p.wait(p.shareOfStep(60, 90)))
	p.mustMake(advances, p.addOptional)
}

// answerLate answers after the limit.
func answerLate(p *process) {
	p.require(p.isWorkDue() && p.takeOn())
	unit, since := p.latest.Assignee.Unit, p.activeSince
	p.idlePast(p.stepDue, 1, 16)
	p.mustMake(advances, p.addOptional)
	p.labelSince("overdue", since, unit)
}

// staySilent never answers, so that the child case ends by a timer.
func staySilent(p *process) {
	p.require(p.isWorkDue())
	unit, since := p.latest.Assignee.Unit, p.activeSince
	p.idlePast(p.stepDue, 1, 2)
	p.require(p.latest.Outcome != "" && p.latest.Outcome != procedure.Cancelled)
	p.labelSince("overdue", since, unit)
}
