package city

import (
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// scenario is a misconduct that an indicator should find, with a control: lawful behaviour that resembles it.
type scenario struct {
	indicator string
	// misconduct and control are scripts. They abort if there is no opportunity, and the case continues as routine. A
	// misconduct writes its own labels; scriptFor labels a control.
	misconduct, control func(*process)
	// feasible reports whether a site may offer an opportunity. Nil means that every site does.
	feasible func(site) bool
	// related lists other indicators that may also fire on the misconduct.
	related []string
}

// scenarios lists all of them. The order is part of what a seed produces.
var scenarios = slices.Concat(
	circulationScenarios,
	stagnationScenarios,
	integrityScenarios,
	replyScenarios,
	mistakeScenarios,
)

// casting is a scenario and the choice between its misconduct and its control.
type casting struct {
	*scenario
	isControl bool
}

// draw takes the next scenario from a shuffled deck that holds each feasible one twice. The first copy is the control,
// so there are never fewer controls than misconducts.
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

// refillDeck fills the empty deck with two copies of each scenario that is wanted and feasible, and shuffles it.
func (c *City) refillDeck() {
	for i := range scenarios {
		k := &scenarios[i]
		isWanted := c.indicatorSet.Indicator(k.indicator) != nil && (c.Only == "" || c.Only == k.indicator)
		if isWanted && len(c.sitesToDraw(k)) > 0 {
			c.deck = append(c.deck, k, k)
		}
	}
	shuffle(c, c.deck)
}

// sitesToDraw is feasibleSites, computed once for each scenario. All scenarios are drawn before the run, so the sites
// do not change in between. The caller must not change the list.
func (c *City) sitesToDraw(k *scenario) []site {
	sites, isKnown := c.drawable[k]
	if !isKnown {
		sites = c.feasibleSites(k)
		c.drawable[k] = sites
	}
	return sites
}

// feasibleSites returns the sites at which a scenario is feasible now.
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

// scriptFor returns the script that plays and labels a casting.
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

// labelRelated labels the indicators that may also fire on a scenario as ambiguous.
func (p *process) labelRelated(k *scenario) {
	for _, id := range k.related {
		p.labelAmbiguous(id, p.latest.Opened, "it may go with "+k.indicator)
	}
}

// The conditions below tell whether a scenario is feasible at a site.

// both matches sites that satisfy two conditions.
func both(a, b func(site) bool) func(site) bool {
	return func(at site) bool { return a(at) && b(at) }
}

// offers matches sites where a working state has a matching move that may be made any number of times.
func offers(matches transitionFilter) func(site) bool {
	return func(at site) bool {
		return at.anyTransition(func(s *procedure.State, trans *procedure.Transition) bool {
			return s.WaitsFor == "" && !trans.Automatic() && trans.AtMost == 0 && matches(at, s, trans)
		})
	}
}

// allowsReturns reports whether a working unit may return a case any number of times.
func allowsReturns(at site) bool {
	return at.LoopPolicy == nil && slices.ContainsFunc(at.States, at.canBounce)
}

// canBounce reports whether a state that is not a review may return a case to another unit without limit.
func (at site) canBounce(s *procedure.State) bool { return !isReview(s) && at.returnsToOtherUnit(s) }

// returnsToOtherUnit reports whether a state may return a case to another unit without limit.
func (at site) returnsToOtherUnit(s *procedure.State) bool {
	return slices.ContainsFunc(s.Transitions, func(trans *procedure.Transition) bool {
		return returnsCase(at, s, trans) && trans.AtMost == 0 && !at.sameUnits(s.Owner, at.State(at.target(trans, s.Name)).Owner)
	})
}

// allowsDraftDisputes reports whether a draft may be returned within a unit any number of times.
func allowsDraftDisputes(at site) bool { return slices.ContainsFunc(at.States, at.returnsWithinUnit) }

// returnsWithinUnit reports whether a state may return a case, without limit, to the previous step in the same unit.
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

// allowsRework reports whether two units may return a case to the same step.
func allowsRework(at site) bool {
	returnedBy := map[string]string{} // role, by the state that it returns cases to
	return at.LoopPolicy == nil && at.anyTransition(func(s *procedure.State, trans *procedure.Transition) bool {
		if !returnsCase(at, s, trans) || trans.AtMost > 0 {
			return false
		}
		step := at.target(trans, s.Name)
		other := returnedBy[step]
		returnedBy[step] = s.Owner
		return other != "" && !at.sameUnits(other, s.Owner)
	})
}

// limitsLoops reports whether the procedure refuses one return too many.
func limitsLoops(at site) bool { return at.LoopPolicy != nil }

// sharesStep matches sites where at least n units may hold the same step.
func sharesStep(n int) func(site) bool {
	return func(at site) bool {
		return slices.ContainsFunc(at.States, func(s *procedure.State) bool {
			return s.WaitsFor == "" && len(at.unitsOf(s.Owner)) >= n
		})
	}
}

// spansDivisions reports whether two divisions each have two units that may hold the same step.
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

// allowsEscalation reports whether a case may be forwarded to another role.
func allowsEscalation(at site) bool {
	return slices.ContainsFunc(at.States, func(s *procedure.State) bool { return len(s.ForwardTo) > 0 })
}

// acceptsLooseDocuments reports whether requested papers may arrive without moving the case.
func acceptsLooseDocuments(at site) bool {
	return at.anyTransition(func(s *procedure.State, trans *procedure.Transition) bool { return attachesDocument(at, s, trans) })
}

// hasLongTimer reports whether a timer runs for more than two working days.
func hasLongTimer(at site) bool {
	isLong := func(l procedure.GuardedLimit) bool { return minWorkingDays(l.Limit) > 2 }
	return slices.ContainsFunc(at.Timers, func(k *procedure.Timer) bool {
		return slices.ContainsFunc(k.Within.Limits, isLong)
	})
}

// minWorkingDays estimates a lower bound for the working days of a limit.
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

// hasSkippableStep reports whether a step of several days may pass to another unit either with or without inputs.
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

// canConsult matches sites that can open a child case whose procedure matches.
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

// endsOnSilence reports whether a one-step procedure moves on by itself if the unit does not answer.
func endsOnSilence(m *model) bool {
	return m.isOneStep() && m.anyTransition(func(s *procedure.State, trans *procedure.Transition) bool {
		return s.WaitsFor == "" && trans.Automatic()
	})
}

func waitsForAnswer(m *model) bool { return m.isOneStep() && !endsOnSilence(m) }

// isOneStep reports whether the main move of the first state ends the case.
func (m *model) isOneStep() bool {
	first := m.State(m.target(m.Open, ""))
	main := site{model: m}.mainTransition(first)
	return main != nil && m.State(m.target(main, first.Name)).Outcome != ""
}
