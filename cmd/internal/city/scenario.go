package city

import (
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
)

// scenario is something that people do wrong and that an indicator looks for,
// with its honest twin, which looks like it and is right.
type scenario struct {
	indicator string
	// misconduct and twin tell the case until it is done; the rest of its life is usual.
	// They give up where there is no occasion. A deed notes what it did itself.
	misconduct, control func(*process)
	// feasible reports whether a procedure may offer the occasion in a district; nil:
	// any does.
	feasible func(site) bool
	// related are the indicators that may see something in the deed as well, by how
	// it goes.
	related []string
}

// scenarios are all of them.
var scenarios = slices.Concat(circulationScenarios, stagnationScenarios, integrityScenarios, replyScenarios, refilingScenarios, closureScenarios, praiseScenarios)

// casting is a conduct to be played, or its twin.
type casting struct {
	*scenario
	isControl bool
}

// draw takes the next card that has its occasion somewhere. Each twin comes before
// its deed: there are never fewer twins.
func (c *City) draw() (k casting, where []site) {
	if len(c.deck) == 0 {
		for i := range scenarios {
			k := &scenarios[i]
			if c.Rate == 0 && slices.Contains(guiltyControls, k.indicator) {
				continue
			}
			if c.framework.Indicator(k.indicator) != nil && (c.Only == "" || c.Only == k.indicator) && len(c.feasibleSites(k)) > 0 {
				c.deck = append(c.deck, k, k)
			}
		}
		shuffle(c, c.deck)
	}
	if len(c.deck) == 0 {
		return casting{}, nil
	}
	next := c.deck[0]
	c.deck = c.deck[1:]
	return casting{next, c.Rate == 0 || slices.Contains(c.deck, next)}, c.feasibleSites(next)
}

// guiltyControls are conducts whose twin is no deed of theirs, but one of another kind.
var guiltyControls = []string{"missing-apology", "piecemeal-supplement"}

// feasibleSites are where a conduct may have its occasion.
func (c *City) feasibleSites(k *scenario) (list []site) {
	for _, d := range c.districts {
		for _, p := range d.file.Procedures {
			if m := c.models[p.Name]; m.isTopLevel() && !d.quiet && (k.feasible == nil || k.feasible(site{d, m})) {
				list = append(list, site{d, m})
			}
		}
	}
	return list
}

// scriptFor is the script of a card.
func (c *City) scriptFor(k casting) func(*process) {
	return func(p *process) {
		if k.isControl {
			if p.tryScript(k.control) {
				p.label(Label{Indicator: k.indicator, From: p.state.Opened, Control: true})
			}
			return
		}
		p.injected = k.scenario
		if !p.tryScript(k.misconduct) {
			p.labelAmbiguous(k.indicator, p.state.Opened, noOpportunity)
		}
		p.labelRelated(k.scenario)
		p.injected = nil
	}
}

// labelRelated notes what else a deed may have been.
func (p *process) labelRelated(k *scenario) {
	for _, id := range k.related {
		p.labelAmbiguous(id, p.state.Opened, "it may go with "+k.indicator)
	}
}

// tryScript plays a script and reports whether it came to its end.
func (p *process) tryScript(script func(*process)) (done bool) {
	p.aborted = false
	defer func() {
		p.mainPathOnly = false
		if p.aborted {
			_ = recover()
		}
	}()
	script(p)
	return true
}

// require gives the script up unless something is so.
func (p *process) require(ok bool) {
	if !ok {
		p.aborted = true
		panic(p)
	}
}

// What a procedure must be like in a district for a conduct to be possible.

// both matches sites that satisfy two conditions.
func both(a, b func(site) bool) func(site) bool {
	return func(at site) bool { return a(at) && b(at) }
}

// allowsReturns reports whether a working unit may return a case any number of times.
func allowsReturns(at site) bool {
	return at.LoopPolicy == nil && slices.ContainsFunc(at.States, at.canBounce)
}

// canBounce reports whether a state that is not a review may return a case to another unit without limit.
func (at site) canBounce(s *procedure.State) bool {
	return !isReview(s) && slices.ContainsFunc(s.Moves, func(mv *procedure.Move) bool {
		return returnsCase(at, s, mv) && mv.AtMost == 0 && !at.sameUnits(s.Owner, at.State(at.target(mv, s.Name)).Owner)
	})
}

// isReview reports whether a state exists for one person to check the work of another.
func isReview(s *procedure.State) bool {
	return slices.ContainsFunc(s.Moves, func(mv *procedure.Move) bool { return len(mv.NotBy) > 0 })
}

// sameUnits reports whether two roles are bound to the same units.
func (at site) sameUnits(a, b string) bool { return slices.Equal(at.unitsOf(a), at.unitsOf(b)) }

// allowsDraftDisputes reports whether a draft may be returned within a unit any number of times.
func allowsDraftDisputes(at site) bool { return slices.ContainsFunc(at.States, at.returnsWithinUnit) }

// returnsWithinUnit reports whether a state may return a case, without limit, to the previous step in the same unit.
func (at site) returnsWithinUnit(s *procedure.State) bool {
	return slices.ContainsFunc(s.Moves, func(mv *procedure.Move) bool {
		if !returnsCase(at, s, mv) || mv.AtMost > 0 {
			return false
		}
		previous := at.State(at.target(mv, s.Name))
		main := at.mainMove(previous)
		return at.sameUnits(s.Owner, previous.Owner) && main != nil && at.target(main, previous.Name) == s.Name
	})
}

// allowsRework reports whether two units may return a case to the same step.
func allowsRework(at site) bool {
	returnedBy := map[string]string{} // role, by the state that it returns cases to
	return at.LoopPolicy == nil && at.anyMove(func(s *procedure.State, mv *procedure.Move) bool {
		if !returnsCase(at, s, mv) || mv.AtMost > 0 {
			return false
		}
		step := at.target(mv, s.Name)
		other := returnedBy[step]
		returnedBy[step] = s.Owner
		return other != "" && !at.sameUnits(other, s.Owner)
	})
}

// limitsLoops reports whether the procedure refuses one return too many.
func limitsLoops(at site) bool { return at.LoopPolicy != nil }

// sharesRefusal reports whether several units may hold a step in which the application can be refused.
func sharesRefusal(at site) bool {
	return at.anyMove(func(s *procedure.State, mv *procedure.Move) bool {
		return s.WaitsFor == "" && len(at.unitsOf(s.Owner)) > 1 && !mv.Automatic() && refuses(at, s, mv)
	})
}

// sharesStep matches sites where at least n units may hold the same step.
func sharesStep(n int) func(site) bool {
	return func(at site) bool {
		return slices.ContainsFunc(at.States, func(s *procedure.State) bool { return s.WaitsFor == "" && len(at.unitsOf(s.Owner)) >= n })
	}
}

// spansDivisions reports whether two divisions each have two units that may hold the same step.
func spansDivisions(at site) bool {
	return slices.ContainsFunc(at.States, func(s *procedure.State) bool {
		units, divisions := map[string]int{}, 0
		for _, id := range at.unitsOf(s.Owner) {
			if u := at.unit(id); u != nil {
				if units[u.Division]++; units[u.Division] == 2 {
					divisions++
				}
			}
		}
		return s.WaitsFor == "" && divisions > 1
	})
}

// allowsEscalation reports whether a case may be forwarded to another role.
func allowsEscalation(at site) bool {
	return slices.ContainsFunc(at.States, func(s *procedure.State) bool { return len(s.ForwardTo) > 0 })
}

// offers matches sites where a working state has a matching move that may be made any number of times.
func offers(matches moveFilter) func(site) bool {
	return func(at site) bool {
		return at.anyMove(func(s *procedure.State, mv *procedure.Move) bool {
			return s.WaitsFor == "" && !mv.Automatic() && mv.AtMost == 0 && matches(at, s, mv)
		})
	}
}

// acceptsLoosePapers reports whether requested papers may arrive without moving the case.
func acceptsLoosePapers(at site) bool {
	return at.anyMove(func(s *procedure.State, mv *procedure.Move) bool { return attachesPaper(at, s, mv) })
}

// hasSupplement reports whether a case has all papers that its state waits for: the limit of
// the step stands still, and somebody is to look.
func (at site) hasSupplement(v *engine.Case) bool {
	return v.Outcome == "" && v.WaitsFor == "" && !v.Suspended && at.State(v.State).WaitsFor == procedure.WaitsForApplicant
}

// hasWarning: a clock warns some time before it is over.
func hasWarning(at site) bool {
	return slices.ContainsFunc(at.Clocks, func(k *procedure.Clock) bool {
		return slices.ContainsFunc(k.WarnAt, func(w procedure.Warning) bool { return w.Percent == 0 && !w.After })
	})
}

// hasLongClock: a clock takes days.
func hasLongClock(at site) bool {
	return slices.ContainsFunc(at.Clocks, func(k *procedure.Clock) bool {
		return slices.ContainsFunc(k.Within.Limits, func(l procedure.GuardedLimit) bool { return minWorkingDays(l.Limit) > 2 })
	})
}

// minWorkingDays is how many working days a limit takes at least.
func minWorkingDays(l procedure.Limit) int64 {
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
	return at.anyMove(func(s *procedure.State, mv *procedure.Move) bool {
		isLong := slices.ContainsFunc(s.Within.Limits, func(l procedure.GuardedLimit) bool { return minWorkingDays(l.Limit) > 1 })
		return isLong && s.WaitsFor == "" && !isReview(s) && advances(at, s, mv) && len(mv.Needs) > 0 && needsNothing(mv) &&
			!at.sameUnits(s.Owner, at.State(at.target(mv, s.Name)).Owner)
	})
}

// needsNothing reports whether all inputs of a move are optional.
func needsNothing(mv *procedure.Move) bool {
	return !slices.ContainsFunc(mv.Needs, func(n procedure.Need) bool { return !n.Optional })
}

// isWorkDue reports whether an office owes work now, within a limit.
func (p *process) isWorkDue() bool {
	v := &p.state
	return v.Outcome == "" && v.WaitsFor == "" && !v.Suspended && !v.Due.IsZero()
}

// justArrived reports whether a case has just come, from others, to a unit that is to
// work on it for long.
func (p *process) justArrived() bool {
	return p.isWorkDue() && p.handedOverAt.Equal(p.state.At) && !isReview(p.current()) && p.minutesUntil(p.state.Due) > 9*60
}

// handsOver reports whether the usual way leads to another unit.
func (p *process) handsOver() bool {
	way := p.mainMove(p.current())
	if way == nil {
		return false
	}
	next := p.State(p.target(way, p.state.State))
	return next.Outcome == "" && !p.sameUnits(p.state.Holder.Role, next.Owner)
}

// canAddWork reports whether who brings the case on may add to it.
func (p *process) canAddWork() bool {
	way := p.mainMove(p.current())
	return way != nil && len(way.Needs) > 0
}

// canSkipWork reports whether they may as well add nothing, and others get it.
func (p *process) canSkipWork() bool {
	way := p.mainMove(p.current())
	return p.handsOver() && len(way.Issues) == 0 && needsNothing(way)
}
