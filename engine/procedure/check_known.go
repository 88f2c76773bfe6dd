package procedure

import (
	"slices"
	"strings"
)

// nameSet is a set of documents and fields.
type nameSet []string

// with returns the names of both sets.
func (n nameSet) with(more ...string) nameSet { return slices.Concat(n, more) }

// checkKnown proves that what is read is known by then (C21). It is a forward
// must-analysis: a name is known in a state when every path from the opening
// carries it in a required need or passes a guard that asks has() of it. What a
// child returns never counts as known.
func (c *compiler) checkKnown(p *graph) {
	known := p.knownNames()
	for s, state := range p.states {
		if !p.reached[s] {
			continue
		}
		r := knownCheck{c, p, s}
		at := "states." + state.Name
		r.checkAllowance(at+".within", state.Within, known[s])
		for _, o := range state.Opens {
			r.checkGuard(at+".opens."+o.Name+".when", o.When, known[s])
			r.checkChild(at+".opens."+o.Name, o, known[s].with(ensuredBy(o.When)...))
		}
		for _, k := range c.m.Clocks {
			if k.startsIn(p, s) {
				r.checkAllowance("clocks."+k.Name+".within", k.Within, known[s])
			}
		}
		for _, m := range state.Moves {
			r.checkMove(m, known[s])
		}
	}
	if c.m.Open != nil {
		knownCheck{c, p, noState}.checkMove(c.m.Open, nil)
	}
}

// startsIn reports whether entering the state may start the clock.
func (k *Clock) startsIn(p *graph, s int) bool {
	if len(k.Starts) == 0 {
		return slices.Contains(p.starts(), s)
	}
	return slices.Contains(k.Starts, p.states[s].Name)
}

// knownNames computes for each state what every path to it has carried. A state that
// no path reaches knows nothing.
func (p *graph) knownNames() []nameSet {
	known := make([]nameSet, len(p.states))
	seen := make([]bool, len(p.states))
	meet := func(to int, n nameSet) bool {
		if !seen[to] {
			seen[to], known[to] = true, n
			return true
		}
		both := slices.DeleteFunc(slices.Clone(known[to]), func(x string) bool { return !slices.Contains(n, x) })
		changed := len(both) < len(known[to])
		known[to] = both
		return changed
	}
	for _, e := range p.openings {
		meet(e.to, e.provides())
	}
	for again := true; again; {
		again = false
		for s := range p.states {
			for _, e := range p.out[s] {
				if seen[s] && meet(e.to, known[s].with(e.provides()...)) {
					again = true
				}
			}
		}
	}
	return known
}

// provides is what is known for certain once the edge was taken, beside what was
// before.
func (e edge) provides() nameSet {
	return slices.Concat(requiredNames(e.move.Needs, e.branch.Needs), ensuredBy(e.move.When), ensuredBy(e.branch.When))
}

func requiredNames(needs ...[]Need) nameSet {
	var n nameSet
	for _, need := range slices.Concat(needs...) {
		if !need.Optional {
			n = append(n, need.Name)
		}
	}
	return n
}

// knownCheck reports what is read in one state without being known there.
type knownCheck struct {
	c     *compiler
	g     *graph
	state int
}

func (r knownCheck) checkMove(m *Move, known nameSet) {
	if m.After != nil && m.After.Limit.Until != "" {
		r.require(m.path+".after", known, m.After.Limit.Until)
	}
	known = known.with(requiredNames(m.Needs)...)
	r.checkGuard(m.path+".when", m.When, known)
	known = known.with(ensuredBy(m.When)...)
	if m.Suspends != nil && m.Suspends.Limit.Until != "" {
		r.require(m.path+".suspends", known, m.Suspends.Limit.Until)
	}
	for i := range m.Branches {
		r.checkGuard(m.Branches[i].path+".when", m.Branches[i].When, known)
	}
}

func (r knownCheck) checkAllowance(path string, a Allowance, known nameSet) {
	for i, l := range a.Limits {
		at := itemPath(path, i, len(a.Limits))
		r.checkGuard(at+".when", l.When, known)
		if l.Limit.Until != "" {
			r.require(at, known.with(ensuredBy(l.When)...), l.Limit.Until)
		}
	}
}

// checkChild wants what the opening of a child needs to be known.
func (r knownCheck) checkChild(path string, o Child, known nameSet) {
	d := r.c.children(o.Procedure)
	if d == nil || d.Open == nil {
		return // C34
	}
	for _, p := range o.With {
		if slices.Contains(requiredNames(d.Open.Needs), p.To) {
			r.require(path+".with."+p.To, known, p.From)
		}
	}
}

// checkGuard wants everything that a guard reads to be known.
func (r knownCheck) checkGuard(path string, g *Guard, known nameSet) {
	if g == nil || g.expr == nil {
		return
	}
	visitReads(g.expr, known, func(name string, known nameSet) { r.require(path, known, name) })
}

func (r knownCheck) require(path string, known nameSet, name string) {
	if slices.Contains(known, name) {
		return
	}
	way := []string{OpenEvent}
	if r.state != noState {
		lacks := func(e edge) bool { return !slices.Contains(e.provides(), name) }
		way = append(way, r.g.format(r.g.shortestPath(r.state, lacks)))
	}
	same := func(f Fault) bool { return f.Code == "C21" && f.Path == path && f.Args[0] == name }
	if slices.ContainsFunc(r.c.faults, same) {
		return // one path is enough
	}
	r.c.fault("C21", path, name, strings.Join(way, " → "))
}
