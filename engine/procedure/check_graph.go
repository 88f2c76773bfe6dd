package procedure

import (
	"slices"
)

// checkGraph runs the checks that consider every path, ignoring guards. They work on the
// compiled form and assume that all names are declared.
func (c *compiler) checkGraph() {
	g := newGraph(c.m)
	c.checkReachable(g)
	c.checkEnds(g)
	c.checkCycles(g)
	c.checkReturns(g)
	c.checkNotBy(g)
	c.checkJoins(g)
	c.checkSupplements(g)
	spans := c.checkClockSpans(g)
	c.checkKnown(g)
	c.checkLateFacts(g, spans)
	c.checkTimedWaits(g)
	c.checkDesignedPaths(g, spans)
	c.checkUsed()
	c.checkDependencies()
	c.checkLaw()
}

// checkReachable reports unreachable states (C08).
func (c *compiler) checkReachable(g *graph) {
	for i, s := range g.states {
		if !g.reached[i] {
			c.fault("C08", "states."+s.Name)
		}
	}
}

// checkEnds reports states in which a case can get stuck (C09): no moves that are always
// possible lead from there to an outcome other than withdrawn or cancelled.
func (c *compiler) checkEnds(g *graph) {
	ends := make([]bool, len(g.states))
	for i, s := range g.states {
		ends[i] = s.Final() && s.Outcome != Withdrawn && s.Outcome != Cancelled
	}
	canEnd := g.reachBack(ends, c.isAlwaysPossible)
	for i, s := range g.states {
		if g.reached[i] && !s.Final() && !canEnd[i] {
			c.fault("C09", "states."+s.Name)
		}
	}
}

// isAlwaysPossible reports whether e can still be taken when every bound is used up. Every
// branch of a choose counts as possible.
func (c *compiler) isAlwaysPossible(e edge) bool {
	m := e.move
	if m.AtMost > 0 || m.When != nil || slices.Equal(m.By, []string{ByParent}) {
		return false
	}
	if m.triggeredBy(TriggerAnyChild, TriggerExpiryOf, TriggerSupplied) {
		return false
	}
	return !e.branch.SendsBack || c.m.LoopPolicy == nil
}

// checkSupplements checks that a state that waits for a supplement has exactly one move
// onward, and that only states entered by a supplement request use after: supplied (C45). That
// move becomes the holder's duty once the papers arrive.
func (c *compiler) checkSupplements(g *graph) {
	requested := make([]bool, len(g.states))
	for i := range g.states {
		for _, e := range g.out[i] {
			if slices.Contains(e.move.Issues, SupplementRequest) || slices.Contains(e.branch.Issues, SupplementRequest) {
				requested[e.to] = g.reached[i]
			}
		}
	}
	for i, s := range g.states {
		triggered := slices.ContainsFunc(s.Moves, func(m *Move) bool { return m.triggeredBy(TriggerSupplied) })
		if (triggered || requested[i] && s.WaitsFor == WaitsForApplicant) && (!requested[i] || c.m.SupplementMove(s) == nil) {
			c.fault("C45", "states."+s.Name+".moves", s.Name)
		}
	}
}

// checkCycles reports cycles of automatic moves (C17), and cycles without a return, a bound or
// a wait (C28).
func (c *compiler) checkCycles(g *graph) {
	for _, x := range g.cycles(func(e edge) bool { return e.move.Automatic() }) {
		c.fault("C17", x.closing.move.path, g.format(x.states))
	}
	progress := func(e edge) bool {
		return !e.branch.SendsBack && e.move.AtMost == 0 && g.states[e.from].WaitsFor == ""
	}
	for _, x := range g.cycles(progress) {
		c.fault("C28", x.closing.move.path, g.format(x.states))
	}
}

// checkReturns reports moves that are marked sends_back but cannot be returns (C29): the case
// cannot come back from their target, or they are the only path to it.
func (c *compiler) checkReturns(g *graph) {
	for i := range g.states {
		for _, e := range g.out[i] {
			if !e.branch.SendsBack || !g.reached[i] {
				continue
			}
			back := g.reach([]int{e.to}, nil)[e.from]
			other := func(o edge) bool { return o.move != e.move || o.to != e.to }
			if !back {
				c.fault("C29", e.branch.path)
			} else if !g.reach(g.starts(), other)[e.to] {
				c.fault("C29 only", e.branch.path)
			}
		}
	}
}

// checkNotBy reports events in not_by that cannot have happened earlier (C23). For a move of
// everywhere, it is enough that the event can precede one of its states.
func (c *compiler) checkNotBy(g *graph) {
	possible := map[string]bool{}
	for i, s := range g.states {
		for _, m := range s.Moves {
			for _, e := range m.NotBy {
				if g.canPrecede(i, e) {
					possible[m.path+" "+e] = true
				}
			}
		}
	}
	for _, s := range g.states {
		for _, m := range s.Moves {
			for _, e := range m.NotBy {
				if !possible[m.path+" "+e] {
					c.fault("C23", m.path+".not_by", e)
				}
			}
		}
	}
}

// canPrecede reports whether a person can have made the event before the case is in state s.
func (g *graph) canPrecede(s int, event string) bool {
	if event == OpenEvent {
		return g.reached[s]
	}
	for t, from := range g.states {
		m := from.Move(event)
		if m == nil || m.Automatic() || !g.reached[t] {
			continue
		}
		var after []int
		for _, e := range g.out[t] {
			if e.move == m {
				after = append(after, e.to)
			}
		}
		if slices.ContainsFunc(m.Branches, func(b Branch) bool { return b.Stays() }) {
			after = append(after, t)
		}
		if g.reach(after, nil)[s] {
			return true
		}
	}
	return false
}

// checkJoins reports moves that wait for children when none was opened (C16), and children
// that no later move waits for (C31).
func (c *compiler) checkJoins(g *graph) {
	joins := func(m *Move) bool { return m.triggeredBy(TriggerAllChildren, TriggerAnyChild) }
	opened := make([]bool, len(g.states))
	for i, s := range g.states {
		if len(s.Opens) == 0 {
			continue
		}
		later := g.reach([]int{i}, nil)
		joined := false
		for t, on := range later {
			opened[t] = opened[t] || on && g.reached[i]
			joined = joined || on && slices.ContainsFunc(g.states[t].Moves, joins)
		}
		if !joined {
			c.fault("C31", "states."+s.Name+".opens")
		}
	}
	for i, s := range g.states {
		for _, m := range s.Moves {
			if joins(m) && !opened[i] && g.reached[i] {
				c.fault("C16 children", m.path)
			}
		}
	}
}

// checkUsed warns about unused roles, documents and fields (C36). A clock is unused only if it
// never starts, which is C24.
func (c *compiler) checkUsed() {
	var roles, facts []string
	guard := func(g *Guard) {
		if g != nil {
			facts = append(facts, g.fields...)
		}
	}
	limits := func(list []GuardedLimit) {
		for _, l := range list {
			guard(l.When)
			facts = append(facts, l.Limit.Until)
		}
	}
	needs := func(list []Need) {
		for _, n := range list {
			facts = append(facts, n.Name)
		}
	}
	move := func(m *Move) {
		roles = append(roles, m.By...)
		guard(m.When)
		needs(m.Needs)
		if m.After != nil {
			facts = append(facts, m.After.Limit.Until)
		}
		if m.Suspends != nil {
			facts = append(facts, m.Suspends.Limit.Until)
		}
		for _, b := range m.Branches {
			guard(b.When)
			needs(b.Needs)
		}
	}
	for _, k := range c.m.Clocks {
		limits(k.Within.Limits)
	}
	if c.m.Open != nil {
		move(c.m.Open)
	}
	for _, s := range c.m.States {
		roles = append(append(roles, s.Owner), s.ForwardTo...)
		limits(s.Within.Limits)
		for _, o := range s.Opens {
			roles = append(roles, o.At)
			guard(o.When)
			for _, p := range o.With {
				facts = append(facts, p.From)
			}
			for _, p := range o.Returns {
				facts = append(facts, p.To)
			}
		}
		for _, m := range s.Moves {
			move(m)
		}
	}
	unused := func(kind, name string, used []string) {
		if !slices.Contains(used, name) {
			c.warn("C36", kind+name)
		}
	}
	for _, r := range c.m.Roles {
		unused("roles.", r.Name, roles)
	}
	for _, d := range c.m.Documents {
		unused("documents.", d.Name, facts)
	}
	for _, f := range c.m.Fields {
		unused("data.", f.Name, facts)
	}
}

// checkTimedWaits warns about a state that only an automatic move carries forward, but that
// does not say what it waits for (C47). Its owner would answer for the wait in every case.
func (c *compiler) checkTimedWaits(g *graph) {
	for i, s := range g.states {
		automatic, byHand := false, false
		for _, e := range g.out[i] {
			switch to := g.states[e.to]; {
			case e.move.everywhere || e.branch.SendsBack || to.Final() && to.Outcome != Done && e.move.After == nil:
			case e.move.After != nil:
				automatic = true
			case !e.move.canIssue(SupplementRequest):
				byHand = byHand || slices.ContainsFunc(e.move.By, func(by string) bool { return by != ByApplicant && by != ByParent })
			}
		}
		if s.Works() && automatic && !byHand {
			c.warn("C47", "states."+s.Name, s.Name)
		}
	}
}
