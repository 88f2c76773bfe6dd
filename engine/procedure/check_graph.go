package procedure

import (
	"slices"
)

// checkGraph proves what holds on every path, guards ignored. It runs on the
// compiled form, with all names known.
func (c *compiler) checkGraph() {
	p := newGraph(c.m)
	c.checkReachable(p)
	c.checkEnds(p)
	c.checkCycles(p)
	c.checkReturns(p)
	c.checkNotBy(p)
	c.checkJoins(p)
	c.checkSupplements(p)
	runs := c.checkClockSpans(p)
	c.checkKnown(p)
	c.checkDesignedPaths(p, runs)
	c.checkUsed()
	c.checkDependencies()
	c.checkLaw()
}

// checkReachable finds states to which nothing leads (C08).
func (c *compiler) checkReachable(p *graph) {
	for i, s := range p.states {
		if !p.reached[i] {
			c.fault("C08", "states."+s.Name)
		}
	}
}

// checkEnds finds states from which no sure way leads to an end other than
// withdrawn or cancelled (C09).
func (c *compiler) checkEnds(p *graph) {
	ends := make([]bool, len(p.states))
	for i, s := range p.states {
		ends[i] = s.Final() && s.Outcome != Withdrawn && s.Outcome != Cancelled
	}
	sure := p.reachBack(ends, c.isAlwaysPossible)
	for i, s := range p.states {
		if p.reached[i] && !s.Final() && !sure[i] {
			c.fault("C09", "states."+s.Name)
		}
	}
}

// isAlwaysPossible reports whether the move can still be made when every bound is used up.
// Whichever branch of a choose it takes counts.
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

// checkSupplements wants exactly one way on, once they are there, where papers are
// waited for (C45): it is what the holder owes from then on.
func (c *compiler) checkSupplements(p *graph) {
	asked := make([]bool, len(p.states))
	for i := range p.states {
		for _, e := range p.out[i] {
			if slices.Contains(e.move.Issues, SupplementRequest) || slices.Contains(e.branch.Issues, SupplementRequest) {
				asked[e.to] = p.reached[i]
			}
		}
	}
	for i, s := range p.states {
		triggered := slices.ContainsFunc(s.Moves, func(m *Move) bool { return m.triggeredBy(TriggerSupplied) })
		if (triggered || asked[i] && s.WaitsFor == WaitsForApplicant) && (!asked[i] || c.m.SupplementMove(s) == nil) {
			c.fault("C45", "states."+s.Name+".moves", s.Name)
		}
	}
}

// checkCycles finds circles in which nobody moves (C17), and circles in which
// nothing is marked, bounded or waited for (C28).
func (c *compiler) checkCycles(p *graph) {
	for _, o := range p.cycles(func(e edge) bool { return e.move.Automatic() }) {
		c.fault("C17", o.closing.move.path, p.format(o.states))
	}
	progress := func(e edge) bool {
		return !e.branch.SendsBack && e.move.AtMost == 0 && p.states[e.from].WaitsFor == ""
	}
	for _, o := range p.cycles(progress) {
		c.fault("C28", o.closing.move.path, p.format(o.states))
	}
}

// checkReturns finds moves marked as returns that cannot be one: the case
// cannot come back, or nothing else leads to where they return (C29).
func (c *compiler) checkReturns(p *graph) {
	for i := range p.states {
		for _, e := range p.out[i] {
			if !e.branch.SendsBack || !p.reached[i] {
				continue
			}
			back := p.reach([]int{e.to}, nil)[e.from]
			other := func(o edge) bool { return o.move != e.move || o.to != e.to }
			if !back {
				c.fault("C29", e.branch.path)
			} else if !p.reach(p.starts(), other)[e.to] {
				c.fault("C29 only", e.branch.path)
			}
		}
	}
}

// checkNotBy finds events in not_by that nobody can have made before (C23). A
// move of everywhere is right when it is so in one of its states.
func (c *compiler) checkNotBy(p *graph) {
	possible := map[string]bool{}
	for i, s := range p.states {
		for _, m := range s.Moves {
			for _, e := range m.NotBy {
				if p.canPrecede(i, e) {
					possible[m.path+" "+e] = true
				}
			}
		}
	}
	for _, s := range p.states {
		for _, m := range s.Moves {
			for _, e := range m.NotBy {
				if !possible[m.path+" "+e] {
					c.fault("C23", m.path+".not_by", e)
				}
			}
		}
	}
}

// canPrecede reports whether a person can have made the event by the time the case
// is in state s.
func (p *graph) canPrecede(s int, event string) bool {
	if event == OpenEvent {
		return p.reached[s]
	}
	for t, from := range p.states {
		m := from.Move(event)
		if m == nil || m.Automatic() || !p.reached[t] {
			continue
		}
		var after []int
		for _, e := range p.out[t] {
			if e.move == m {
				after = append(after, e.to)
			}
		}
		if slices.ContainsFunc(m.Branches, func(b Branch) bool { return b.Stays() }) {
			after = append(after, t)
		}
		if p.reach(after, nil)[s] {
			return true
		}
	}
	return false
}

// checkJoins holds children and the moves that wait for them together: no join
// without a child before it (C16), no child without a join after it (C31).
func (c *compiler) checkJoins(p *graph) {
	joins := func(m *Move) bool { return m.triggeredBy(TriggerAllChildren, TriggerAnyChild) }
	opened := make([]bool, len(p.states))
	for i, s := range p.states {
		if len(s.Opens) == 0 {
			continue
		}
		later := p.reach([]int{i}, nil)
		joined := false
		for t, on := range later {
			opened[t] = opened[t] || on && p.reached[i]
			joined = joined || on && slices.ContainsFunc(p.states[t].Moves, joins)
		}
		if !joined {
			c.fault("C31", "states."+s.Name+".opens")
		}
	}
	for i, s := range p.states {
		for _, m := range s.Moves {
			if joins(m) && !opened[i] && p.reached[i] {
				c.fault("C16 children", m.path)
			}
		}
	}
}

// checkUsed warns of roles, documents and fields that nothing mentions (C36).
// A clock is used by running; one that cannot is C24.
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
