package procedure

import (
	"slices"
	"strings"
)

// nameSet is a set of names of documents and fields.
type nameSet []string

// with returns the union of n and more. It does not change n.
func (n nameSet) with(more ...string) nameSet { return slices.Concat(n, more) }

// checkKnown checks that every field or document has a value wherever it is read (C21).
//
// This is a forward must-analysis. A name is known in a state if every path from the opening
// passes a move that requires it or a guard that tests it with has(). Values that a child
// returns never count as known.
func (c *compiler) checkKnown(g *graph) {
	known := g.knownNames()
	for s, state := range g.states {
		if !g.reached[s] {
			continue
		}
		r := knownCheck{c, g, s}
		at := "states." + state.Name
		r.checkAllowance(at+".within", state.Within, known[s])
		for _, o := range state.Opens {
			r.checkGuard(at+".opens."+o.Name+".when", o.When, known[s])
			r.checkChild(at+".opens."+o.Name, o, known[s].with(ensuredBy(o.When)...))
		}
		for _, k := range c.m.Clocks {
			if k.startsIn(g, s) {
				r.checkAllowance("clocks."+k.Name+".within", k.Within, known[s])
			}
		}
		for _, m := range state.Moves {
			r.checkMove(m, known[s])
		}
	}
	if c.m.Open != nil {
		knownCheck{c, g, noState}.checkMove(c.m.Open, nil)
	}
}

// checkLateFacts reports a limit that is chosen by a fact which may come only while the limit
// runs (C46). A limit is chosen once, when it starts, so that fact would change nothing. It is
// an error if the fact can never be there at the first start.
func (c *compiler) checkLateFacts(g *graph, spans []clockSpan) {
	known := g.knownNames()
	check := func(path string, a Allowance, starts func(s int) bool, during func(s int, m *Move) bool) {
		for _, f := range c.m.Fields {
			i := slices.IndexFunc(a.Limits, func(l GuardedLimit) bool { return l.When.Reads(f.Name) })
			if i < 0 {
				continue
			}
			at := itemPath(path, i, len(a.Limits)) + ".when"
			unsure, event := false, ""
			for s, state := range g.states {
				unsure = unsure || g.reached[s] && starts(s) && !slices.Contains(known[s], f.Name)
				for _, m := range state.Moves {
					if event == "" && during(s, m) && m.accepts(f.Name) {
						event = m.Event
					}
				}
			}
			if unsure && event != "" && !slices.ContainsFunc(c.faults, func(x Fault) bool { return x.Path == at }) {
				c.add(Fault{Code: "C46", Path: at, Args: []string{f.Name, event}, Warning: g.mayKnowBefore(f.Name, starts)})
			}
		}
	}
	for i, k := range c.m.Clocks {
		check("clocks."+k.Name+".within", k.Within, func(s int) bool { return k.startsIn(g, s) }, func(s int, _ *Move) bool { return spans[i].on[s] })
	}
	for i, state := range g.states {
		here := func(s int) bool { return s == i }
		check("states."+state.Name+".within", state.Within, here, func(s int, m *Move) bool { return s == i && m.canStay() })
	}
}

// mayKnowBefore reports whether a field can have a value when a case first enters one of the
// states for which starts is true.
func (g *graph) mayKnowBefore(field string, starts func(s int) bool) bool {
	seen := make([]bool, len(g.states))
	var gives func(e edge) bool
	gives = func(e edge) bool {
		if e.move.accepts(field) {
			return true
		}
		if starts(e.to) || seen[e.to] {
			return false
		}
		seen[e.to] = true
		s := g.states[e.to]
		returned := func(c Child) bool { return slices.ContainsFunc(c.Returns, func(p Pair) bool { return p.To == field }) }
		return slices.ContainsFunc(s.Opens, returned) || slices.ContainsFunc(s.Moves, func(m *Move) bool { return m.accepts(field) }) ||
			slices.ContainsFunc(g.out[e.to], gives)
	}
	return slices.ContainsFunc(g.openings, gives)
}

// canStay reports whether the move can leave the case in its state.
func (m *Move) canStay() bool {
	return slices.ContainsFunc(m.Branches, func(b Branch) bool { return b.To == "" && b.Refuse.IsZero() })
}

// accepts reports whether the move or one of its branches takes a value for name.
func (m *Move) accepts(name string) bool {
	takes := func(needs []Need) bool {
		return slices.ContainsFunc(needs, func(n Need) bool { return n.Name == name })
	}
	return takes(m.Needs) || slices.ContainsFunc(m.Branches, func(b Branch) bool { return takes(b.Needs) })
}

// startsIn reports whether entering state s may start the clock.
func (k *Clock) startsIn(g *graph, s int) bool {
	if len(k.Starts) == 0 {
		return slices.Contains(g.starts(), s)
	}
	return slices.Contains(k.Starts, g.states[s].Name)
}

// knownNames returns, for each state, the names that every path to it provides. Nothing is
// known in an unreachable state.
func (g *graph) knownNames() []nameSet {
	known := make([]nameSet, len(g.states))
	seen := make([]bool, len(g.states))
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
	for _, e := range g.openings {
		meet(e.to, e.provides())
	}
	for changed := true; changed; {
		changed = false
		for s := range g.states {
			for _, e := range g.out[s] {
				if seen[s] && meet(e.to, known[s].with(e.provides()...)) {
					changed = true
				}
			}
		}
	}
	return known
}

// provides returns the names that are certain to be known after taking e.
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

// knownCheck reports the names that one state reads but may not know.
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

// checkChild checks the values that a child's opening requires from its parent.
func (r knownCheck) checkChild(path string, o Child, known nameSet) {
	if o.IsOpinion() {
		return // it requires none
	}
	d := r.c.children(o.Procedure)
	if d == nil || d.Open == nil {
		return // C34
	}
	for _, p := range o.With {
		if slices.Contains(requiredNames(d.Open.Needs), p.To) && p.From != PassesTrue {
			r.require(path+".with."+p.To, known, p.From)
		}
	}
}

func (r knownCheck) checkGuard(path string, g *Guard, known nameSet) {
	if g == nil || g.expr == nil {
		return
	}
	visitReads(g.expr, known, func(name string, known nameSet) { r.require(path, known, name) })
}

// require reports name unless it is known, citing a shortest path on which it is missing.
func (r knownCheck) require(path string, known nameSet, name string) {
	if slices.Contains(known, name) {
		return
	}
	example := []string{OpenEvent}
	if r.state != noState {
		lacks := func(e edge) bool { return !slices.Contains(e.provides(), name) }
		example = append(example, r.g.format(r.g.shortestPath(r.state, lacks)))
	}
	same := func(f Fault) bool { return f.Code == "C21" && f.Path == path && f.Args[0] == name }
	if slices.ContainsFunc(r.c.faults, same) {
		return // one example is enough
	}
	code := "C21"
	if strings.Contains(path, ".within.") && strings.HasSuffix(path, ".when") {
		code = "C21 limit" // has() would hide the fault, not mend it
	}
	r.c.fault(code, path, name, strings.Join(example, " → "))
}
