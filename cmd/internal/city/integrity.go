package city

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/procedure"
)

// integrityScenarios stop, restart or move clocks to improve the figures, or make needless requests.
var integrityScenarios = []scenario{
	{"improper-supplement", askLate, askOnce, offers(requestsSupplement), nil},
	{"improper-supplement", askAtDeadline, askOnce, offers(requestsSupplement), nil},
	{"improper-supplement", askForSame, askOnce, offers(requestsSupplement), nil},
	{"improper-supplement", askBitByBit, askOnce, offers(requestsSupplement), nil},
	{"missing-apology", apologiseLate, apologiseOnce, offers(apologises), nil},
	{"missing-apology", apologiseAgain, apologiseOnce, offers(apologises), nil},
	{"missing-apology", keepSilent, apologiseThenLate, offers(apologises), nil},
	{"due-moved", extendUnduly, extendOnce, offers(extends), nil},
	{"waived-step", skipStep, workAtOnce, hasSkippableStep, nil},
	{"repeated-consultation", consultAgain, consultOthers, offers(consults), nil},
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

// askAtDeadline requests papers just before the clock expires, which pauses it.
func askAtDeadline(p *process) {
	p.runUntilCanAsk()
	p.idleUntilDeadline()
	p.mustMake(requestsSupplement)
}

// askFor requests one paper, which the applicant supplies. The case returns to a unit that may ask again.
func (p *process) askFor(document string) {
	p.mustMake(requestsSupplement, func(cmd *engine.Command) { cmd.Input[engine.Lacks] = []string{document} })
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
	for _, mv := range p.matchingMoves(requestsSupplement) {
		for _, answer := range p.State(p.target(mv, p.latest.State)).Moves {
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
	p.mustMake(requestsSupplement, func(cmd *engine.Command) { cmd.Input[engine.Lacks] = []string{document} })
	p.labelSince("improper-supplement", since, p.actorUnit)
}

// askBitByBit requests a second paper that was missing from the start.
func askBitByBit(p *process) {
	p.runUntilCanAsk()
	documents := p.requestableDocuments()
	unit := p.latest.Holder.Unit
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
	unit, since := p.latest.Holder.Unit, p.activeSince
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

// keepSilent lets the clock expire without an apology.
func keepSilent(p *process) {
	p.runUntilCanApologise()
	p.idlePast(p.firstClockDue(), 1, 16)
}

// apologiseThenLate lets the clock expire after a timely apology, unless the city has no misconduct at all.
func apologiseThenLate(p *process) {
	apologiseOnce(p)
	if p.city.Rate > 0 {
		p.idlePast(p.firstClockDue(), 1, 16)
	}
}

func (p *process) runUntilCanExtend() {
	p.runUntil(func() bool { return p.isWorkDue() && p.canMake(extends) && p.firstClockDue() != nil && p.takeOn() })
}

// extendOnce extends a limit once, with a reason, before it expires.
func extendOnce(p *process) {
	p.runUntilCanExtend()
	p.spend(5, 30)
	p.mustMake(extends, p.addOptional)
}

// extendUnduly extends a limit without a reason, or after it has expired, or twice. The indicator due-moved should find
// each of these. If the case gives no opportunity, the script aborts before it writes that label.
func extendUnduly(p *process) {
	edit := p.addOptional
	// The extension must not come before this instant. It matters only for the extension after the expiry.
	over := func() time.Time { return p.city.now }
	switch p.city.between(0, 2) {
	case 0: // without a reason
		p.runUntilCanExtend()
		edit = p.omitOptional
	case 1: // after the expiry
		p.runUntilCanExtend()
		over = p.firstClockDue()
		p.idlePast(over, 1, 8)
	default: // twice
		extendOnce(p)
	}
	since := p.activeSince
	p.mustWait(afterReading)
	p.require(!over().After(p.city.now)) // a corrected calendar may have moved the due instant
	p.mustMake(extends, edit)
	p.labelSince("due-moved", since, p.actorUnit)
}

// skipStep advances a step without work so that it looks done. When the case is returned, the step runs late.
// Only that delay is a finding.
func skipStep(p *process) {
	p.runUntil(func() bool { return p.justArrived() && p.canSkipWork() })
	unit, since := p.latest.Holder.Unit, p.activeSince
	p.advanceWithoutWork()
	p.advanceUntil(afterReading, p.omitOptional, func() bool { return p.isWorkDue() && p.canMake(returnsCase) })
	p.mustWait(afterReading)
	p.mustMake(returnsCase)
	p.require(p.latest.Holder.Unit == unit && p.takeOn())
	p.idlePast(p.stepDue, 1, 8)
	p.label(Label{Indicator: "waived-step", From: since, Control: true})
}

// consultAgain consults the same unit twice although nothing has changed.
func consultAgain(p *process) {
	p.takeOnWhere(consults)
	unit, since := p.latest.Holder.Unit, p.activeSince
	p.consult(0)
	p.consult(0)
	p.labelSince("repeated-consultation", since, unit)
}

// consultOthers consults two different units in turn.
func consultOthers(p *process) {
	p.takeOnWhere(consults)
	p.consult(0)
	p.consult(1)
}

// consult consults the nth of the bound units, or the last if there are too few, and waits for the answer.
func (p *process) consult(n int) {
	p.spend(10, 40)
	p.mustMake(consults, func(cmd *engine.Command) {
		for _, child := range p.State(p.target(p.current().Move(cmd.Event), p.latest.State)).Opens {
			units := p.unitsOf(child.At)
			cmd.Input[engine.UnitKey(child.Name)] = units[min(n, len(units)-1)]
		}
	})
	p.mainPathOnly = true
	p.runUntil(func() bool { return p.latest.WaitsFor != procedure.WaitsForChild })
	p.mainPathOnly = false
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
	unit, since := p.latest.Holder.Unit, p.activeSince
	p.idlePast(p.stepDue, 1, 16)
	p.mustMake(advances, p.addOptional)
	p.labelSince("overdue", since, unit)
}

// staySilent never answers, so that the child case ends by a timer.
func staySilent(p *process) {
	p.require(p.isWorkDue())
	unit, since := p.latest.Holder.Unit, p.activeSince
	p.idlePast(p.stepDue, 1, 2)
	p.require(p.latest.Outcome != "" && p.latest.Outcome != procedure.Cancelled)

	// A closure that was declared while the script slept may have lifted the expiry.
	if missed, _ := p.missedLimits(); len(missed) > 0 {
		p.labelSince("overdue", since, unit)
	}
}
