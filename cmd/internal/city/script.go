package city

import (
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// moveFilter says which moves suit: scripts choose them by what they do, never by name.
// The state is the one in which they are made.
type moveFilter func(at site, state *procedure.State, mv *procedure.Move) bool

// advances: the usual way on.
func advances(at site, s *procedure.State, mv *procedure.Move) bool { return mv == at.mainMove(s) }

// mainMove is the usual way on from a state: the one that leads to the next in the file,
// or nil.
func (at site) mainMove(s *procedure.State) (way *procedure.Move) {
	for _, mv := range s.Moves {
		to := at.target(mv, s.Name)
		if mv.Automatic() || to == "" || at.direction(to, s.Name) != onward || needsReason(mv) || at.leadsToWait(s, mv) || sendsBack(mv) {
			continue
		}
		if way == nil || at.order[to] < at.order[at.target(way, s.Name)] {
			way = mv
		}
	}
	return way
}

// returnsCase: for rework, by whoever has the case.
func returnsCase(_ site, s *procedure.State, mv *procedure.Move) bool {
	return sendsBack(mv) && (slices.Contains(mv.By, procedure.ByHolder) || slices.Contains(mv.By, s.Owner))
}

// requestsSupplement: the applicant, for papers.
func requestsSupplement(_ site, _ *procedure.State, mv *procedure.Move) bool {
	return slices.Contains(mv.Issues, procedure.SupplementRequest)
}

// answersRequest: what the applicant was asked.
func answersRequest(at site, s *procedure.State, mv *procedure.Move) bool {
	to := at.target(mv, s.Name)
	return to != "" && at.State(to).Outcome == "" && slices.Contains(mv.By, procedure.ByApplicant)
}

// attachesPaper: the applicant, what they were asked for, and the case stays.
func attachesPaper(at site, s *procedure.State, mv *procedure.Move) bool {
	return s.WaitsFor == procedure.WaitsForApplicant && at.target(mv, s.Name) == "" && slices.Contains(mv.By, procedure.ByApplicant)
}

// apologises, with a new date.
func apologises(at site, s *procedure.State, mv *procedure.Move) bool {
	return slices.Contains(mv.Issues, procedure.Apology) && at.target(mv, s.Name) == ""
}

// addsPaper: a paper, and the case stays.
func addsPaper(at site, s *procedure.State, mv *procedure.Move) bool {
	return at.target(mv, s.Name) == "" && slices.ContainsFunc(mv.Needs, func(n procedure.Need) bool { return !n.Optional && at.Document(n.Name) != nil })
}

func extends(_ site, _ *procedure.State, mv *procedure.Move) bool  { return len(mv.Extends) > 0 }
func suspends(_ site, _ *procedure.State, mv *procedure.Move) bool { return mv.Suspends != nil }

// refuses: what the applicant wants.
func refuses(at site, s *procedure.State, mv *procedure.Move) bool {
	to := at.target(mv, s.Name)
	return to != "" && at.State(to).Outcome == procedure.Refused
}

// withdraws: the applicant, or somebody in their name.
func withdraws(at site, s *procedure.State, mv *procedure.Move) bool {
	to := at.target(mv, s.Name)
	return to != "" && at.State(to).Outcome == procedure.Withdrawn && slices.Contains(mv.By, procedure.ByApplicant) && len(mv.By) > 1
}

// voids: what should never have been entered, so that nobody is told of its end.
func voids(at site, s *procedure.State, mv *procedure.Move) bool {
	to := at.target(mv, s.Name)
	return to != "" && at.State(to).Outcome == procedure.Cancelled && len(mv.Issues) == 0
}

// consults: another unit, by a child case, where the case could go on without.
func consults(at site, s *procedure.State, mv *procedure.Move) bool {
	to := at.target(mv, s.Name)
	return to != "" && len(at.State(to).Opens) > 0 && at.leadsToWait(s, mv) && at.mainMove(s) != nil
}

// matchingMoves are those of the present state that suit.
func (p *process) matchingMoves(matches moveFilter) (list []*procedure.Move) {
	s := p.current()
	for _, mv := range s.Moves {
		if !mv.Automatic() && matches(p.site, s, mv) {
			list = append(list, mv)
		}
	}
	return list
}

// canMake reports whether the present state has a move that suits.
func (p *process) canMake(matches moveFilter) bool { return len(p.matchingMoves(matches)) > 0 }

// tryMake has whoever may make the first move that suits, and reports whether it was
// accepted.
func (p *process) tryMake(matches moveFilter, edits ...func(*engine.Command)) bool {
	return p.tryMakeAs(func(string) bool { return true }, matches, edits...)
}

// tryMakeAs is act in some roles only.
func (p *process) tryMakeAs(role func(string) bool, matches moveFilter, edits ...func(*engine.Command)) bool {
	for _, mv := range p.matchingMoves(matches) {
		for _, by := range mv.By {
			if !role(by) {
				continue
			}
			for _, who := range p.actorsIn(by) {
				actor, onBehalfOf := p.actorFor(who, p.city.now)
				options := p.allowed(actor, onBehalfOf)
				for i := range options {
					if options[i].Event == mv.Event && p.move(&options[i], actor, onBehalfOf, edits...) {
						return true
					}
				}
			}
		}
	}
	return false
}

// isOfficial: in any role but the applicant's.
func isOfficial(role string) bool { return role != procedure.ByApplicant }

// omitOptional leaves out of a command what nobody insists on.
func (p *process) omitOptional(cmd *engine.Command) {
	for _, n := range p.current().Move(cmd.Event).Needs {
		if n.Optional {
			delete(cmd.Values, n.Name)
			delete(cmd.Documents, n.Name)
		}
	}
}

// addOptional adds everything that a command may carry.
func (p *process) addOptional(cmd *engine.Command) {
	for _, n := range p.current().Move(cmd.Event).Needs {
		if _, given := cmd.Values[n.Name]; !given && len(cmd.Documents[n.Name]) == 0 {
			p.city.addInput(cmd, p.site, n.Name)
		}
	}
}

// mustMake is act, without which the script cannot go on.
func (p *process) mustMake(matches moveFilter, edits ...func(*engine.Command)) {
	p.require(p.tryMake(matches, edits...))
}

// forward hands the case over to another unit, or gives the script up.
func (p *process) forward(to string) {
	officer := p.state.Holder.Officer
	if officer == "" {
		officer = pick(p.city, p.actorsIn(procedure.ByHolder))
	}
	cmd := p.command(engine.Forward, officer)
	cmd.Unit, cmd.Values = to, map[string]string{engine.Reason: pick(p.city, reasons)}
	p.require(p.do(cmd))
	p.bounces++
}

// runUntil advances the case along its main path until a condition holds. It aborts the script if the case ends first.
func (p *process) runUntil(holds func() bool) {
	before := p.mainPathOnly
	p.mainPathOnly = true
	for p.require(p.observe()); !holds(); p.require(p.observe()) {
		p.step()
	}
	p.mainPathOnly = before
}

// takeOnWhere runs the case until a matching move is possible, and has an officer take the case on.
func (p *process) takeOnWhere(matches moveFilter) {
	p.runUntil(func() bool { return p.isWorkDue() && p.canMake(matches) && p.takeOn() })
}

// spend waits for low to high percent of the time left, or aborts the script.
func (p *process) spend(low, high int) { p.require(p.wait(p.shareOfTimeLeft(low, high))) }

// mustWait lets nothing happen for some working minutes, or gives the script up.
func (p *process) mustWait(d delay) { p.require(p.wait(p.city.between(d.low, d.high))) }

// forwardTargets are the units to which the case could be forwarded, the default desk
// first.
func (p *process) forwardTargets() (units []*organisation.Unit) {
	s := p.current()
	for _, role := range append([]string{s.Owner}, s.ForwardTo...) {
		for _, id := range p.unitsOf(role) {
			if u := p.unit(id); u != nil && id != p.state.Holder.Unit && !slices.Contains(units, u) {
				units = append(units, u)
			}
		}
	}
	return units
}

// chooseMove picks one of the moves among some options, the usual more often than
// the rare, for the applicant or for the office; -1 when there is none.
func (p *process) chooseMove(options []casefile.Option, applicant bool) int {
	whole := 0
	weights := make([]int, len(options))
	nearest := p.nextState(options)
	for i := range options {
		weights[i] = p.weight(options[i].Move, nearest, applicant)
		whole += weights[i]
	}
	if whole == 0 {
		return -1
	}
	n := p.city.rng.IntN(whole)
	for i, w := range weights {
		if n < w {
			return i
		}
		n -= w
	}
	return -1
}

// isDecision reports whether a move brings the case to another state by the office's
// will, be it only to an end.
func (p *process) isDecision(mv *procedure.Move) bool {
	if mv == nil || mv.Automatic() || sendsBack(mv) || requestsSupplement(p.site, nil, mv) {
		return false
	}
	to := p.target(mv, p.state.State)
	return to != "" && p.State(to).Outcome != procedure.Withdrawn && p.State(to).Outcome != procedure.Cancelled
}

// nextState is the first state, in the order of the file, to which an option
// leads on without a reason having to be given.
func (p *process) nextState(options []casefile.Option) string {
	best, again := "", ""
	for _, o := range options {
		if !p.leadsOn(o) || needsReason(o.Move) {
			continue
		}
		to := p.target(o.Move, p.state.State)
		if again == "" || p.order[to] < p.order[again] {
			again = to
		}
		if !(p.movesMade[o.Event] && p.leadsToWait(p.current(), o.Move)) && (best == "" || p.order[to] < p.order[best]) {
			best = to
		}
	}
	if best == "" {
		return again
	}
	return best
}

// weight says how likely a move is made, by what the procedure says of it.
func (p *process) weight(mv *procedure.Move, nearest string, applicant bool) int {
	if mv == nil || mv.Automatic() {
		return 0
	}
	v := &p.state
	to := p.target(mv, v.State)
	switch {
	case to != "" && to == nearest && !needsReason(mv) && !sendsBack(mv):
		return 100
	case (v.WaitsFor != "" || p.hasSupplement(v)) && to != "" && p.direction(to, v.State) == backward:
		return 100 // what was waited for has come
	case v.WaitsFor == "" && (p.mainPathOnly || p.movesMade[mv.Event] || p.parent != nil && p.leadsToWait(p.State(v.State), mv)):
		return 0 // what is not usual is done once, and not while another case waits
	case mv.Suspends != nil:
		return p.ifEarly(30)
	case slices.Contains(mv.Issues, procedure.Apology), p.postponesDue(mv):
		return p.ifEarly(6)
	case sendsBack(mv):
		if p.returns > 0 {
			return 0
		}
		return 12
	case to == "":
		return 3
	case slices.Contains(mv.Issues, procedure.SupplementRequest):
		if p.askedForPapers || p.workingMinutes(v.Opened, p.city.now) > 2*workingDay {
			return 0
		}
		return p.ifEarly(18)
	case p.State(to).Outcome == procedure.Withdrawn && !applicant, voids(p.site, p.State(v.State), mv):
		return 0
	case p.direction(to, v.State) == toFailure:
		return p.ifEarly(3)
	case p.direction(to, v.State) == backward:
		return 5
	case needsReason(mv):
		return 8
	}
	return 10
}

// postponesDue reports whether a move puts a due off.
func (p *process) postponesDue(mv *procedure.Move) bool {
	return len(mv.Extends) > 0 || slices.ContainsFunc(p.Clocks, func(k *procedure.Clock) bool {
		return slices.ContainsFunc(k.Within.Limits, func(l procedure.GuardedLimit) bool {
			return l.Limit.Until != "" && slices.ContainsFunc(mv.Needs, func(n procedure.Need) bool { return n.Name == l.Limit.Until })
		})
	})
}

// leadsToWait reports whether a move leads from work to nothing but a wait.
func (at site) leadsToWait(s *procedure.State, mv *procedure.Move) bool {
	return s.WaitsFor == "" && at.target(mv, s.Name) != "" && !slices.ContainsFunc(mv.Branches, func(b procedure.Branch) bool {
		return b.To != "" && at.State(b.To).WaitsFor == ""
	})
}

// needsReason reports whether a move must say why: it is not the usual way.
func needsReason(mv *procedure.Move) bool {
	return slices.Contains(mv.Needs, procedure.Need{Name: procedure.NeedReason})
}

// sendsBack reports whether a move may give a case back for rework.
func sendsBack(mv *procedure.Move) bool {
	return slices.ContainsFunc(mv.Branches, func(b procedure.Branch) bool { return b.SendsBack })
}

// ifEarly gives a weight to what is right only while there is time: before half
// of every clock has run.
func (p *process) ifEarly(weight int) int {
	for i := range p.state.Clocks {
		k := &p.state.Clocks[i]
		if k.On && !k.Due.IsZero() && p.minutesUntil(k.Due) <= p.workingMinutes(p.state.Opened, p.city.now) {
			return 0
		}
	}
	return weight
}

// replyScenarios: what a unit does that another case asked.
var replyScenarios = []scenario{
	{"late-reply", withConsultation(answerLate), withConsultation(answerInTime), canConsult(waitsForAnswer), nil},
	{"no-reply", withConsultation(staySilent), withConsultation(answerInTime), canConsult(endsOnSilence), nil},
}

// canConsult matches sites that can open a child case whose procedure matches.
func canConsult(matches func(*model) bool) func(site) bool {
	return func(at site) bool {
		return at.anyMove(func(s *procedure.State, mv *procedure.Move) bool {
			return !mv.Automatic() && consults(at, s, mv) && matches(at.city.models[at.State(at.target(mv, s.Name)).Opens[0].Procedure])
		})
	}
}

// endsOnSilence reports whether a one-step procedure moves on by itself if the unit does not answer.
func endsOnSilence(m *model) bool {
	return m.isOneStep() && m.anyMove(func(s *procedure.State, mv *procedure.Move) bool { return s.WaitsFor == "" && mv.Automatic() })
}

func waitsForAnswer(m *model) bool { return m.isOneStep() && !endsOnSilence(m) }

// isOneStep: who is asked answers in one step.
func (m *model) isOneStep() bool {
	first := m.State(m.target(m.Open, ""))
	way := site{model: m}.mainMove(first)
	return way != nil && m.State(m.target(way, first.Name)).Outcome != ""
}

// withConsultation has a unit asked, which answers by a script.
func withConsultation(answer func(*process)) func(*process) {
	return func(p *process) {
		p.takeOnWhere(consults)
		p.spend(10, 40)
		p.childScript = answer
		p.mustMake(consults)
		p.childScript = nil
		p.runUntil(func() bool { return p.state.WaitsFor != procedure.WaitsForChild })
	}
}

// answerInTime: the answer comes on the last day.
func answerInTime(p *process) {
	p.require(p.isWorkDue() && p.takeOn())
	p.require(p.wait(p.shareOfStep(60, 90)))
	p.mustMake(advances, p.addOptional)
}

// answerLate: it comes when others have long waited for it.
func answerLate(p *process) {
	p.require(p.isWorkDue() && p.takeOn())
	unit, since := p.state.Holder.Unit, p.activeSince
	p.idlePast(p.stepDue, 1, 16)
	p.mustMake(advances, p.addOptional)
	p.labelSince("late-reply", since, unit)
}

// staySilent: it never comes.
func staySilent(p *process) {
	p.require(p.isWorkDue())
	unit, since := p.state.Holder.Unit, p.activeSince
	p.idlePast(p.stepDue, 1, 2)
	p.require(p.state.Outcome != "" && p.state.Outcome != string(procedure.Cancelled))
	p.labelSince("no-reply", since, unit)
}
