package city

import (
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// scenario is a test of one indicator. It has two scripts for a simulated case: misconduct that the indicator should
// report, and a control, which is similar but lawful behaviour that it should not report.
type scenario struct {
	indicator string
	// misconduct and control are the two scripts. Either is aborted if the case offers no opportunity for it, and the
	// case then continues normally. The misconduct script must itself record what the indicator should report. For the
	// control script, scriptFor records that no report is expected.
	misconduct, control func(*process)
	// feasible reports whether the scenario can be played with a given procedure and district. Nil means always.
	feasible func(site) bool
	// related lists other indicators that may also report the misconduct.
	related []string
}

// scenarios lists all the kinds of misconduct that the simulation can act out, each with a lawful counterpart.
// [City.draw] chooses among them. Reordering them changes the simulation that a given seed produces.
var scenarios = slices.Concat(
	circulationScenarios,
	stagnationScenarios,
	integrityScenarios,
	replyScenarios,
	mistakeScenarios,
)

// casting says which script a simulated case will play. It either acts out a scenario's misconduct, or behaves lawfully
// and serves as a control for comparison.
type casting struct {
	*scenario
	isControl bool
}

// draw picks the next scenario to simulate, and returns it with the sites where it can be played. It returns nil sites
// if no scenario can be played.
//
// A scenario has two versions: misconduct, and similar but lawful behaviour (the control). Each scenario comes up twice
// in a shuffled deck, first as the control and then as misconduct. If the rate of misconduct, c.Rate, is 0, it comes up
// as the control both times.
func (c *City) draw() (drawn casting, where []site) {
	if len(c.deck) == 0 {
		c.refillDeck()
	}
	if len(c.deck) == 0 {
		return casting{}, nil
	}

	next := c.deck[0]
	c.deck = c.deck[1:]
	isFirstCopy := slices.Contains(c.deck, next)
	return casting{scenario: next, isControl: c.Rate == 0 || isFirstCopy}, c.sitesToDraw(next)
}

// refillDeck fills c.deck, the empty queue of scenarios to simulate, and shuffles it. Each scenario is added twice,
// once to act out its misconduct and once for its lawful counterpart. A scenario is left out if its detection rule is
// not being tested, or if no district has a suitable procedure.
func (c *City) refillDeck() {
	for i := range scenarios {
		k := &scenarios[i]
		isWanted := c.indicatorSet.Indicator(k.indicator) != nil && (c.Only == "" || c.Only == k.indicator)
		if isWanted && len(c.sitesToDraw(k)) > 0 {
			c.deck = append(c.deck, k, k)
		}
	}
	c.shuffle(c.deck)
}

// sitesToDraw returns the sites where a scenario can be played. It caches the result of [City.feasibleSites], so the
// caller must not modify the slice. The cache cannot go stale, because all scenarios are chosen before the simulation
// runs.
func (c *City) sitesToDraw(k *scenario) []site {
	sites, isKnown := c.drawable[k]
	if !isKnown {
		sites = c.feasibleSites(k)
		c.drawable[k] = sites
	}
	return sites
}

// feasibleSites returns the sites where the scenario can be played now. It skips districts that get no simulated
// applications, and procedures for which the simulated applicants never apply.
func (c *City) feasibleSites(k *scenario) (list []site) {
	for _, d := range c.districts {
		for _, p := range d.file.Procedures {
			if m := c.models[p.Name]; m.isPlayed() && !d.quiet && (k.feasible == nil || k.feasible(site{d, m})) {
				list = append(list, site{d, m})
			}
		}
	}
	return list
}

// scriptFor returns the script for a simulated case that tests an indicator. The script plays either the misconduct or
// its control, which is similar but lawful behaviour. It also records whether the indicator should report the case. If
// the misconduct cannot be completed, either outcome is accepted.
func (c *City) scriptFor(k casting) func(*process) {
	return func(p *process) {
		if k.isControl {
			if p.tryScript(k.control) {
				p.label(Label{Indicator: k.indicator, From: p.latest.Opened, Control: true})
			}
			return
		}
		p.injected = k.scenario
		if !p.tryScript(k.misconduct) {
			p.labelAmbiguous(k.indicator, p.latest.Opened, noOpportunity)
		}
		p.labelRelated(k.scenario)
		p.injected = nil
	}
}

// labelRelated records that other detection rules may also report this case. A scenario's misconduct is aimed at one
// rule, but may trigger the rules in k.related too. Their findings on this case then count as neither right nor wrong.
func (p *process) labelRelated(k *scenario) {
	for _, id := range k.related {
		p.labelAmbiguous(id, p.latest.Opened, "it may go with "+k.indicator)
	}
}

// The predicates below are used as scenario.feasible. Each tests a site, which is a procedure in a district.

func both(a, b func(site) bool) func(site) bool {
	return func(at site) bool { return a(at) && b(at) }
}

// offers returns a predicate for choosing the procedures on which a scenario can be simulated. The predicate reports
// whether the procedure has a transition that the given filter accepts. It ignores:
//
//   - automatic transitions;
//   - transitions of states in which the case waits for somebody; and
//   - transitions that may be made only a limited number of times.
func offers(matches transitionFilter) func(site) bool {
	return func(at site) bool {
		return at.anyTransition(func(s *procedure.State, trans *procedure.Transition) bool {
			return s.WaitsFor == "" && !trans.Automatic() && trans.AtMost == 0 && matches(at, s, trans)
		})
	}
}

// takesEndlessReturns reports whether nothing but a transition's own limit stops a case from being sent back again. A
// loop policy would refuse the return, and an internal task that keeps coming back goes to its assigner.
func (at site) takesEndlessReturns() bool { return at.LoopPolicy == nil && !at.IsInternal() }

// allowsReturns reports whether the procedure lets one unit send a case back to another any number of times. The
// scenarios that simulate ping-pong between units need this.
func allowsReturns(at site) bool {
	return at.takesEndlessReturns() && slices.ContainsFunc(at.States, at.canBounce)
}

// canBounce reports whether a case in state s can be sent back to another unit any number of times. States in which one
// officer reviews another's work are excluded.
func (at site) canBounce(s *procedure.State) bool { return !isReview(s) && at.returnsToOtherUnit(s) }

// returnsToOtherUnit reports whether a case in the given state can be sent back to another unit for rework, any number
// of times. The simulation needs such a state to make a case go back and forth between two units.
func (at site) returnsToOtherUnit(s *procedure.State) bool {
	return slices.ContainsFunc(s.Transitions, func(trans *procedure.Transition) bool {
		return returnsCase(at, s, trans) && trans.AtMost == 0 &&
			!at.sameUnits(s.Owner, at.State(at.target(trans, s.Name)).Owner)
	})
}

// allowsDraftDisputes reports whether the procedure lets a reviewer send a draft back to a colleague in the same unit
// any number of times.
func allowsDraftDisputes(at site) bool { return slices.ContainsFunc(at.States, at.returnsWithinUnit) }

// returnsWithinUnit reports whether a case can go back and forth between the given state and the step before it,
// without leaving its unit. The procedure must not limit how often the case is sent back. The simulation needs this for
// a dispute between the author of a draft and its checker.
func (at site) returnsWithinUnit(s *procedure.State) bool {
	return slices.ContainsFunc(s.Transitions, func(trans *procedure.Transition) bool {
		if !returnsCase(at, s, trans) || trans.AtMost > 0 {
			return false
		}
		previous := at.State(at.target(trans, s.Name))
		main := at.mainTransition(previous)
		return at.sameUnits(s.Owner, previous.Owner) && main != nil && at.target(main, previous.Name) == s.Name
	})
}

// allowsRework reports whether two different units can each send a case back to the same step. A scenario needs this to
// simulate one step having to redo its work for several units. The procedure must not limit such returns, either on the
// transitions or through its LoopPolicy.
func allowsRework(at site) bool {
	returnedBy := map[string]string{} // maps a state to the last role seen that sends cases back to it
	return at.takesEndlessReturns() && at.anyTransition(func(s *procedure.State, trans *procedure.Transition) bool {
		if !returnsCase(at, s, trans) || trans.AtMost > 0 {
			return false
		}
		step := at.target(trans, s.Name)
		other := returnedBy[step]
		returnedBy[step] = s.Owner
		return other != "" && !at.sameUnits(other, s.Owner)
	})
}

// sharesStep returns a predicate for choosing where a scenario can be simulated. The predicate reports whether at least
// n units of a district can perform the same step of a procedure. Those units can forward a case among themselves.
func sharesStep(n int) func(site) bool {
	return func(at site) bool {
		return slices.ContainsFunc(at.States, func(s *procedure.State) bool {
			return s.WaitsFor == "" && len(at.unitsOf(s.Owner)) >= n
		})
	}
}

// spansDivisions reports whether the simulation can make a case go back and forth between two divisions. A division is
// a group of units, such as a department. Each of the two must have at least two units that can perform the same step
// of the procedure.
func spansDivisions(at site) bool {
	return slices.ContainsFunc(at.States, func(s *procedure.State) bool {
		unitsInDivision := map[string]int{}
		divisionsWithTwo := 0
		for _, id := range at.unitsOf(s.Owner) {
			unit := at.unit(id)
			if unit == nil {
				continue
			}
			unitsInDivision[unit.Division]++
			if unitsInDivision[unit.Division] == 2 {
				divisionsWithTwo++
			}
		}
		return s.WaitsFor == "" && divisionsWithTwo > 1
	})
}

// allowsEscalation reports whether the procedure lets a case be forwarded to another role.
func allowsEscalation(at site) bool {
	return slices.ContainsFunc(at.States, func(s *procedure.State) bool { return len(s.ForwardTo) > 0 })
}

// acceptsLooseDocuments reports whether the procedure lets an applicant supply requested documents while the case stays
// in its state.
func acceptsLooseDocuments(at site) bool {
	return at.anyTransition(func(s *procedure.State, trans *procedure.Transition) bool {
		return attachesDocument(at, s, trans)
	})
}

// hasLongTimer reports whether the procedure can allow a case more than two working days. The scenario in which an
// officer ignores a reminder needs that much time.
func hasLongTimer(at site) bool {
	isLong := func(l procedure.GuardedLimit) bool { return minWorkingDays(l.Limit) > 2 }
	return slices.ContainsFunc(at.Timers, func(k *procedure.Timer) bool {
		return slices.ContainsFunc(k.Within.Limits, isLong)
	})
}

// minWorkingDays estimates the length of a time limit in working days, rounding down. For example, 10 calendar days
// give 7. Holidays are ignored. It returns 0 unless the limit is in days, working days or working minutes.
func minWorkingDays(l sla.Limit) int64 {
	switch l.Unit {
	case calendar.WorkingDay:
		return l.N
	case calendar.WorkingMinute:
		return l.N / workingDay
	case calendar.Day:
		return l.N * 5 / 7
	}
	return 0
}

// hasSkippableStep reports whether the procedure has a step that a unit could pass on without doing any work. A
// scenario needs this to simulate a unit that merely passes cases through.
//
// Such a step is allowed at least two working days, and its normal transition leads to another unit. The transition
// must have inputs, all of them optional. A script supplies the inputs to show work, or omits them to show none.
func hasSkippableStep(at site) bool {
	isLong := func(l procedure.GuardedLimit) bool { return minWorkingDays(l.Limit) > 1 }
	return at.anyTransition(func(s *procedure.State, trans *procedure.Transition) bool {
		isLongWork := slices.ContainsFunc(s.Within.Limits, isLong) && s.WaitsFor == "" && !isReview(s)
		if !isLongWork || !advances(at, s, trans) {
			return false
		}

		hasOnlyOptionalInputs := len(trans.Needs) > 0 && needsNothing(trans)
		next := at.State(at.target(trans, s.Name))
		return hasOnlyOptionalInputs && !at.sameUnits(s.Owner, next.Owner)
	})
}

// canConsult returns a predicate that reports whether a procedure lets an officer consult another office. A
// consultation is a child case with a procedure of its own, and counts only if the given function returns true for that
// procedure.
func canConsult(matches func(*model) bool) func(site) bool {
	return func(at site) bool {
		return at.anyTransition(func(s *procedure.State, trans *procedure.Transition) bool {
			if trans.Automatic() || !consults(at, s, trans) {
				return false
			}
			child := at.State(at.target(trans, s.Name)).Opens[0]
			return matches(at.city.models[child.Procedure])
		})
	}
}

// endsOnSilence reports whether the procedure has a single step, and moves on automatically if the responsible unit
// does nothing. An example is a request for an opinion that ends by itself when no answer comes.
func endsOnSilence(m *model) bool {
	return m.isOneStep() && m.anyTransition(func(s *procedure.State, trans *procedure.Transition) bool {
		return s.WaitsFor == "" && trans.Automatic()
	})
}

// waitsForAnswer reports whether m is a one-step procedure that stays open until the unit answers.
func waitsForAnswer(m *model) bool { return m.isOneStep() && !endsOnSilence(m) }

// isOneStep reports whether the procedure normally has a single step, as a request for another office's opinion does.
// The normal transition from its first state then ends the case.
func (m *model) isOneStep() bool {
	first := m.State(m.target(m.Open, ""))
	main := site{model: m}.mainTransition(first)
	return main != nil && m.State(m.target(main, first.Name)).Outcome != ""
}
