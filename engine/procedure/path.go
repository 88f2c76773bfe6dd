package procedure

import "slices"

// LeadsTo reports whether a case can get from its opening to a state by making only the moves that
// mayMake accepts. Guards are ignored.
func (m *Machine) LeadsTo(state string, mayMake func(from *State, move *Move) bool) bool {
	g := newGraph(m)
	reached := g.reach(g.starts(), func(e edge) bool { return mayMake(g.states[e.from], e.move) })
	i := slices.Index(m.States, m.State(state))
	return i >= 0 && reached[i]
}

// Ahead returns the states that a case can reach from the given state, including that state, by
// making only the moves that mayMake accepts and without being sent back. Guards are ignored.
func (m *Machine) Ahead(state string, mayMake func(from *State, move *Move) bool) (ahead []*State) {
	i := slices.Index(m.States, m.State(state))
	if i < 0 {
		return nil
	}
	g := newGraph(m)
	for s, isReached := range g.reach([]int{i}, func(e edge) bool { return !e.branch.SendsBack && mayMake(g.states[e.from], e.move) }) {
		if isReached {
			ahead = append(ahead, g.states[s])
		}
	}
	return ahead
}

// Assumes returns the fields and documents that every path to a state provides, and that a
// condition, a limit or a child case relies on. They are sorted.
func (m *Machine) Assumes(state string) []string {
	i := slices.Index(m.States, m.State(state))
	if i < 0 {
		return nil
	}
	names := slices.DeleteFunc(slices.Sorted(slices.Values(newGraph(m).knownNames()[i])), func(name string) bool {
		isPassed := func(c Child) bool { return slices.ContainsFunc(c.With, func(p Pair) bool { return p.From == name }) }
		return !m.Reads(name) && !slices.ContainsFunc(m.States, func(s *State) bool { return slices.ContainsFunc(s.Opens, isPassed) })
	})
	return slices.Compact(names)
}

// Separates reports whether whoever made an event is barred from some move (not_by).
func (m *Machine) Separates(event string) bool {
	return slices.ContainsFunc(m.transitions(), func(t transition) bool { return slices.Contains(t.move.NotBy, event) })
}

// Equal reports whether two allowances have the same limits under the same conditions.
func (a Allowance) Equal(o Allowance) bool {
	return slices.EqualFunc(a.Limits, o.Limits, func(x, y GuardedLimit) bool { return x.Limit == y.Limit && x.When.source() == y.When.source() })
}
