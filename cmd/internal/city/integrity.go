package city

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/procedure"
)

// integrityScenarios: clocks that are stopped, started again or moved so that the figures
// look well, and what else is asked for in vain.
var integrityScenarios = []scenario{
	{"late-supplement", askLate, askOnce, offers(requestsSupplement), nil},
	{"supplement-at-deadline", askAtDeadline, askOnce, offers(requestsSupplement), nil},
	{"repeated-supplement", askForSame, askOnce, offers(requestsSupplement), nil},
	{"piecemeal-supplement", askBitByBit, askForSame, offers(requestsSupplement), nil},
	{"late-apology", apologiseLate, apologiseOnce, offers(apologises), nil},
	{"second-apology", apologiseAgain, apologiseOnce, offers(apologises), nil},
	{"missing-apology", keepSilent, apologiseThenLate, offers(apologises), nil},
	{"due-moved", extendUnduly, extendOnce, offers(extends), nil},
	{"empty-step", skipStep, workAtOnce, hasSkippableStep, nil},
	{"repeated-consultation", consultAgain, consultOthers, offers(consults), nil},
}

// runUntilCanAsk lives the case until its unit may ask the applicant for papers, which it
// has not done yet.
func (p *process) runUntilCanAsk() {
	p.runUntil(func() bool {
		return p.isWorkDue() && !p.askedForPapers && p.hasDays() && p.canMake(requestsSupplement) && p.takeOn()
	})
}

// askOnce: what is missing is said soon, and once.
func askOnce(p *process) {
	p.runUntilCanAsk()
	p.require(p.workingMinutes(p.state.Opened, p.city.now) < workingDay && p.wait(p.shareOfTimeLeft(5, 30)))
	p.mustMake(requestsSupplement)
}

// askLate: what is missing is said only when it was to be said long ago.
func askLate(p *process) {
	p.runUntilCanAsk()
	full, ok := p.limitEnd("late-supplement", "within", p.state.Opened)
	p.require(ok)
	p.idlePast(func() time.Time { return full }, 9, 16)
	p.mustMake(requestsSupplement)
}

// askAtDeadline: papers are asked for when the time is nearly out, which stops the
// clock.
func askAtDeadline(p *process) {
	p.runUntilCanAsk()
	p.idleUntilDeadline()
	p.mustMake(requestsSupplement)
}

// askFor asks for a paper that the applicant brings, and nothing else; the case
// comes back to who may ask again.
func (p *process) askFor(paper string) {
	p.mustMake(requestsSupplement, func(cmd *engine.Command) { cmd.Lacks = []string{paper} })
	p.mustWait(delay{200, 900})
	p.mustMake(answersRequest, p.omitOptional, func(cmd *engine.Command) { cmd.Documents[paper] = p.city.newPaper(paper) })
	p.mainPathOnly = true
	p.takeOnWhere(requestsSupplement)
	p.mustWait(afterReading)
}

// requestablePapers are the papers that the applicant may bring when asked, in any order.
func (p *process) requestablePapers() (papers []string) {
	for _, mv := range p.matchingMoves(requestsSupplement) {
		for _, answer := range p.State(p.target(mv, p.state.State)).Moves {
			for _, n := range answer.Needs {
				if p.Document(n.Name) != nil && !slices.Contains(papers, n.Name) {
					papers = append(papers, n.Name)
				}
			}
		}
	}
	p.require(len(papers) > 1)
	shuffle(p.city, papers)
	return papers
}

// askForSame: the applicant has brought a paper, and is to bring it again.
func askForSame(p *process) {
	p.runUntilCanAsk()
	paper := p.requestablePapers()[0]
	p.askFor(paper)
	p.askAgain(paper)
}

// askAgain asks for a paper once more than the law allows.
func (p *process) askAgain(paper string) {
	unit, since := p.state.Holder.Unit, p.activeSince
	p.mustMake(requestsSupplement, func(cmd *engine.Command) { cmd.Lacks = []string{paper} })
	p.labelSince("repeated-supplement", since, unit)
}

// askBitByBit: another paper was missing from the beginning.
func askBitByBit(p *process) {
	p.runUntilCanAsk()
	papers, unit, since := p.requestablePapers(), p.state.Holder.Unit, p.activeSince
	p.askFor(papers[0])
	p.askAgain(papers[1])
	p.labelSince("piecemeal-supplement", since, unit)
}

// runUntilCanApologise lives the case until its unit may apologise, with days to go.
func (p *process) runUntilCanApologise() {
	p.runUntil(func() bool {
		return p.isWorkDue() && p.canMake(apologises) && p.hasDays() && p.takeOn()
	})
}

// apologiseOnce: the office will be late, and says so in time.
func apologiseOnce(p *process) {
	p.runUntilCanApologise()
	p.spend(5, 30)
	p.mustMake(apologises)
}

// apologiseLate: it says so on the last day.
func apologiseLate(p *process) {
	p.runUntilCanApologise()
	unit, since := p.state.Holder.Unit, p.activeSince
	p.idleUntilDeadline()
	p.mustMake(apologises)
	p.labelSince("late-apology", since, unit)
}

// apologiseAgain: a new date was promised, and now another.
func apologiseAgain(p *process) {
	apologiseOnce(p)
	unit, since := p.state.Holder.Unit, p.activeSince
	p.mustWait(afterReading)
	p.mustMake(apologises)
	p.labelSince("second-apology", since, unit)
}

// keepSilent: the time runs out, and nobody says a word.
func keepSilent(p *process) {
	p.runUntilCanApologise()
	p.idlePast(p.firstClockDue(), 1, 16)
}

// apologiseThenLate: the time runs out, as was said before.
func apologiseThenLate(p *process) {
	apologiseOnce(p)
	p.idlePast(p.firstClockDue(), 1, 16)
}

func (p *process) runUntilCanExtend() {
	p.runUntil(func() bool { return p.isWorkDue() && p.canMake(extends) && p.firstClockDue() != nil && p.takeOn() })
}

// extendOnce: more time is taken once, with a reason, before it is over.
func extendOnce(p *process) {
	p.runUntilCanExtend()
	p.spend(5, 30)
	p.mustMake(extends, p.addOptional)
}

// extendUnduly: more time is taken without a reason, when it is over, or again.
func extendUnduly(p *process) {
	edit, over := p.addOptional, func() time.Time { return p.city.now }
	switch p.city.between(0, 2) {
	case 0:
		p.runUntilCanExtend()
		edit = p.omitOptional
	case 1:
		p.runUntilCanExtend()
		over = p.firstClockDue()
		p.idlePast(over, 1, 8)
	default:
		extendOnce(p)
	}
	unit, since := p.state.Holder.Unit, p.activeSince
	p.mustWait(afterReading)
	p.require(!over().After(p.city.now)) // a corrected calendar may give time again
	p.mustMake(extends, edit)
	p.labelSince("due-moved", since, unit)
}

// skipStep: a step is clicked on so that it looks done; when it comes back, there
// is no time for it.
func skipStep(p *process) {
	p.runUntil(func() bool { return p.justArrived() && p.canSkipWork() })
	unit, since := p.state.Holder.Unit, p.activeSince
	p.advanceWithoutWork()
	p.advanceUntil(afterReading, p.omitOptional, func() bool { return p.isWorkDue() && p.canMake(returnsCase) })
	p.mustWait(afterReading)
	p.mustMake(returnsCase)
	p.require(p.state.Holder.Unit == unit && p.takeOn())
	p.idlePast(p.stepDue, 1, 8)
	p.labelSince("empty-step", since, unit)
}

// consultAgain: who has answered is asked again, though nothing has changed.
func consultAgain(p *process) {
	p.takeOnWhere(consults)
	unit, since := p.state.Holder.Unit, p.activeSince
	p.consult(0)
	p.consult(0)
	p.labelSince("repeated-consultation", since, unit)
}

// consultOthers: two bodies are asked, one after the other.
func consultOthers(p *process) {
	p.takeOnWhere(consults)
	p.consult(0)
	p.consult(1)
}

// consult asks the nth of the units that may be asked, and waits for the answer.
func (p *process) consult(n int) {
	p.spend(10, 40)
	p.mustMake(consults, func(cmd *engine.Command) {
		for _, child := range p.State(p.target(p.current().Move(cmd.Event), p.state.State)).Opens {
			units := p.unitsOf(child.At)
			cmd.ChildUnits[child.Name] = units[min(n, len(units)-1)]
		}
	})
	p.mainPathOnly = true
	p.runUntil(func() bool { return p.state.WaitsFor != procedure.WaitsForChild })
	p.mainPathOnly = false
}
