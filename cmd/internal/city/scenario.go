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
	feasible func(*district, *model) bool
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
			if c.Indicators != nil && c.Indicators.Indicator(k.indicator) != nil && (c.Only == "" || c.Only == k.indicator) && len(c.feasibleSites(k)) > 0 {
				c.deck = append(c.deck, k, k)
			}
		}
		c.rng.Shuffle(len(c.deck), func(i, j int) { c.deck[i], c.deck[j] = c.deck[j], c.deck[i] })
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
			if m := c.models[p.Name]; m.isTopLevel() && !d.quiet && (k.feasible == nil || k.feasible(d, m)) {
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
			p.labelAmbiguous(k.indicator, p.state.Opened, "there was no full occasion")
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

// both: two things must be so.
func both(one, other func(*district, *model) bool) func(*district, *model) bool {
	return func(d *district, m *model) bool { return one(d, m) && other(d, m) }
}

// allowsReturns: a unit that is to work on a case may return it as often as it likes.
func allowsReturns(d *district, m *model) bool {
	return m.LoopPolicy == nil && slices.ContainsFunc(m.States, func(s *procedure.State) bool { return d.canBounce(m, s) })
}

// canBounce reports whether a state's unit, which does not only look at the work of
// others, may return a case to another unit.
func (d *district) canBounce(m *model, s *procedure.State) bool {
	return !isReview(s) && slices.ContainsFunc(s.Moves, func(mv *procedure.Move) bool {
		return returnsCase(site{d, m}, s, mv) && mv.AtMost == 0 && !d.sameUnits(m, s.Owner, m.State(m.target(mv, s.Name)).Owner)
	})
}

// isReview reports whether a state is there for one person to look at the work of
// another.
func isReview(s *procedure.State) bool {
	return slices.ContainsFunc(s.Moves, func(mv *procedure.Move) bool { return len(mv.NotBy) > 0 })
}

// sameUnits reports whether two roles are in the hands of the same units.
func (d *district) sameUnits(m *model, one, other string) bool {
	return slices.Equal(d.bound[m.Name][one], d.bound[m.Name][other])
}

// allowsDraftDisputes: within a unit a draft may be sent back as often as somebody likes.
func allowsDraftDisputes(d *district, m *model) bool {
	return slices.ContainsFunc(m.States, func(s *procedure.State) bool { return d.returnsWithinUnit(m, s) })
}

// returnsWithinUnit reports whether a state sends back, in the same unit, to the step from
// which the case came.
func (d *district) returnsWithinUnit(m *model, s *procedure.State) bool {
	at := site{d, m}
	return slices.ContainsFunc(s.Moves, func(mv *procedure.Move) bool {
		if !returnsCase(at, s, mv) || mv.AtMost > 0 {
			return false
		}
		from := m.State(m.target(mv, s.Name))
		return d.sameUnits(m, s.Owner, from.Owner) && slices.ContainsFunc(from.Moves, func(mv *procedure.Move) bool {
			return advances(at, from, mv) && m.target(mv, from.Name) == s.Name
		})
	})
}

// allowsRework: two units may send a case back to the same step.
func allowsRework(d *district, m *model) bool {
	if m.LoopPolicy != nil {
		return false
	}
	to := map[string]string{} // state to the role that sends back to it
	for _, s := range m.States {
		for _, mv := range s.Moves {
			if !returnsCase(site{d, m}, s, mv) || mv.AtMost > 0 {
				continue
			}
			step := m.target(mv, s.Name)
			if first := to[step]; first != "" && !d.sameUnits(m, first, s.Owner) {
				return true
			}
			to[step] = s.Owner
		}
	}
	return false
}

// limitsLoops: the procedure refuses a return too many.
func limitsLoops(_ *district, m *model) bool { return m.LoopPolicy != nil }

// sharesRefusal: several units may have the step in which a case is refused.
func sharesRefusal(d *district, m *model) bool {
	return slices.ContainsFunc(m.States, func(s *procedure.State) bool {
		return s.WaitsFor == "" && len(d.bound[m.Name][s.Owner]) > 1 && slices.ContainsFunc(s.Moves, func(mv *procedure.Move) bool {
			return !mv.Automatic() && refuses(site{d, m}, s, mv)
		})
	})
}

// sharesStep: so many units may have the same step.
func sharesStep(many int) func(*district, *model) bool {
	return func(d *district, m *model) bool {
		return slices.ContainsFunc(m.States, func(s *procedure.State) bool { return s.WaitsFor == "" && len(d.bound[m.Name][s.Owner]) >= many })
	}
}

// spansDivisions: units of several divisions may have the same step, two of each.
func spansDivisions(d *district, m *model) bool {
	return slices.ContainsFunc(m.States, func(s *procedure.State) bool {
		units := map[string]int{}
		for _, id := range d.bound[m.Name][s.Owner] {
			if u := d.unit(id); u != nil {
				units[u.Division]++
			}
		}
		several := 0
		for _, n := range units {
			if n > 1 {
				several++
			}
		}
		return s.WaitsFor == "" && several > 1
	})
}

// allowsEscalation: a case may be forwarded to another kind of unit.
func allowsEscalation(_ *district, m *model) bool {
	return slices.ContainsFunc(m.States, func(s *procedure.State) bool { return len(s.ForwardTo) > 0 })
}

// offers: a working state offers a move that suits, as often as somebody likes.
func offers(matches moveFilter) func(*district, *model) bool {
	return func(d *district, m *model) bool {
		return slices.ContainsFunc(m.States, func(s *procedure.State) bool {
			return s.WaitsFor == "" && slices.ContainsFunc(s.Moves, func(mv *procedure.Move) bool {
				return !mv.Automatic() && mv.AtMost == 0 && matches(site{d, m}, s, mv)
			})
		})
	}
}

// acceptsLoosePapers: what the applicant is asked for may come without the case going on.
func acceptsLoosePapers(d *district, m *model) bool {
	return slices.ContainsFunc(m.States, func(s *procedure.State) bool {
		return slices.ContainsFunc(s.Moves, func(mv *procedure.Move) bool { return attachesPaper(site{d, m}, s, mv) })
	})
}

// hasSupplement reports whether a case has all papers that its state waits for: the limit of
// the step stands still, and somebody is to look.
func (at site) hasSupplement(v *engine.Case) bool {
	return v.Outcome == "" && v.WaitsFor == "" && !v.Suspended && at.State(v.State).WaitsFor == procedure.WaitsForApplicant
}

// hasWarning: a clock warns some time before it is over.
func hasWarning(_ *district, m *model) bool {
	return slices.ContainsFunc(m.Clocks, func(k *procedure.Clock) bool {
		return slices.ContainsFunc(k.WarnAt, func(w procedure.Warning) bool { return w.Percent == 0 && !w.After })
	})
}

// hasLongClock: a clock takes days.
func hasLongClock(_ *district, m *model) bool {
	return slices.ContainsFunc(m.Clocks, func(k *procedure.Clock) bool {
		return slices.ContainsFunc(k.Within.Limits, func(l procedure.GuardedLimit) bool { return minWorkingDays(l.Limit) > 2 })
	})
}

// minWorkingDays is how many working days a limit takes at least.
func minWorkingDays(l procedure.Limit) int64 {
	switch l.Unit {
	case calendar.WorkingDay:
		return l.N
	case calendar.WorkingMinute:
		return l.N / 480
	case calendar.Day:
		return l.N * 5 / 7
	}
	return 0
}

// hasSkippableStep: a step that takes days may be brought to another unit with papers, or
// with none.
func hasSkippableStep(d *district, m *model) bool {
	at := site{d, m}
	return slices.ContainsFunc(m.States, func(s *procedure.State) bool {
		long := slices.ContainsFunc(s.Within.Limits, func(l procedure.GuardedLimit) bool { return minWorkingDays(l.Limit) > 1 })
		return long && s.WaitsFor == "" && !isReview(s) && slices.ContainsFunc(s.Moves, func(mv *procedure.Move) bool {
			return !mv.Automatic() && advances(at, s, mv) && len(mv.Needs) > 0 && !d.sameUnits(m, s.Owner, m.State(m.target(mv, s.Name)).Owner) &&
				!slices.ContainsFunc(mv.Needs, func(n procedure.Need) bool { return !n.Optional })
		})
	})
}

// isWorkDue reports whether an office owes work now, within a limit.
func (p *process) isWorkDue() bool {
	v := &p.state
	return v.Outcome == "" && v.WaitsFor == "" && !v.Suspended && !v.Due.IsZero()
}

// justArrived reports whether a case has just come, from others, to a unit that is to
// work on it for long.
func (p *process) justArrived() bool {
	return p.isWorkDue() && p.handedOverAt.Equal(p.state.At) && !isReview(p.State(p.state.State)) && p.workingMinutes(p.city.now, p.state.Due) > 9*60
}

// handsOver reports whether the usual way leads to another unit.
func (p *process) handsOver() bool {
	way := p.mainMove(p.State(p.state.State))
	if way == nil {
		return false
	}
	next := p.State(p.target(way, p.state.State))
	return next.Outcome == "" && !p.sameUnits(p.model, p.state.Holder.Role, next.Owner)
}

// canAddWork reports whether who brings the case on may add to it.
func (p *process) canAddWork() bool {
	way := p.mainMove(p.State(p.state.State))
	return way != nil && len(way.Needs) > 0
}

// canSkipWork reports whether they may as well add nothing, and others get it.
func (p *process) canSkipWork() bool {
	way := p.mainMove(p.State(p.state.State))
	return p.handsOver() && len(way.Issues) == 0 && !slices.ContainsFunc(way.Needs, func(n procedure.Need) bool { return !n.Optional })
}
