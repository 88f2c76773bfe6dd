package procedure

import "slices"

// LeadsTo reports whether a case can get from its opening to a state by making only the moves that
// mayMake accepts. Guards are ignored.
func (m *Machine) LeadsTo(state string, mayMake func(from *State, transition *Transition) bool) bool {
	g := newGraph(m)
	isAllowed := func(e edge) bool { return mayMake(g.states[e.from], e.transition) }
	reached := g.reach(g.starts(), isAllowed)

	target := slices.Index(m.States, m.State(state))
	return target >= 0 && reached[target]
}

// Ahead returns the states that a case can reach from the given state, including that state, by
// making only the moves that mayMake accepts and without being sent back. Guards are ignored.
func (m *Machine) Ahead(state string, mayMake func(from *State, transition *Transition) bool) (ahead []*State) {
	start := slices.Index(m.States, m.State(state))
	if start < 0 {
		return nil
	}

	g := newGraph(m)
	isAllowed := func(e edge) bool { return !e.branch.SendsBack && mayMake(g.states[e.from], e.transition) }
	for s, isReached := range g.reach([]int{start}, isAllowed) {
		if isReached {
			ahead = append(ahead, g.states[s])
		}
	}
	return ahead
}

// IsOnward reports whether a branch of a move takes a case towards its result or, if the case is on the way to a
// refusal already, towards that. Staying, sending the case back and asking for documents are not onward. from is the
// state of the case, or nil for the opening. Guards are ignored.
func (m *Machine) IsOnward(from *State, transition *Transition, b *Branch) bool {
	to := m.State(b.To)
	if to == nil || b.SendsBack || asksForDocuments(transition, b) {
		return false
	}

	isBeingRefused := from != nil && !m.LeadsToResult(from.Name)
	if isBeingRefused {
		return !to.Final() || to.Outcome == Refused
	}
	return m.LeadsToResult(to.Name)
}

// asksForDocuments reports whether a branch of a move is a request for documents.
func asksForDocuments(transition *Transition, b *Branch) bool {
	isLacks := func(n Need) bool { return n.Name == NeedLacks }
	return slices.ContainsFunc(transition.Needs, isLacks) || slices.ContainsFunc(b.Needs, isLacks) ||
		slices.Contains(transition.Issues, SupplementRequest) || slices.Contains(b.Issues, SupplementRequest)
}

// LeadsToResult reports whether a case in a state can get its result without being sent back. Guards are ignored.
func (m *Machine) LeadsToResult(state string) bool {
	return m.leadsToResult(m.State(state), map[string]bool{})
}

// leadsToResult searches from state. seen holds the states that were tried. Every list of options needs the answer,
// so the search does not build the graph as Ahead does.
func (m *Machine) leadsToResult(state *State, seen map[string]bool) bool {
	if state == nil || seen[state.Name] {
		return false
	}
	seen[state.Name] = true
	if state.Outcome == Done {
		return true
	}

	for _, transition := range state.Transitions {
		for _, branch := range transition.Branches {
			if !branch.SendsBack && m.leadsToResult(m.State(branch.To), seen) {
				return true
			}
		}
	}
	return false
}

// Assumes returns the fields and documents that every path to a state provides, and that a
// condition, a limit or a child case relies on. They are sorted.
func (m *Machine) Assumes(state string) []string {
	s := slices.Index(m.States, m.State(state))
	if s < 0 {
		return nil
	}

	known := newGraph(m).knownNames()[s]
	names := slices.Sorted(slices.Values(known))
	names = slices.DeleteFunc(names, func(name string) bool { return !m.Reads(name) && !m.passesToChild(name) })
	return slices.Compact(names)
}

// passesToChild reports whether some state gives the field or document with this name to a child case.
func (m *Machine) passesToChild(name string) bool {
	for _, state := range m.States {
		if slices.ContainsFunc(state.Opens, func(child Child) bool { return child.isGiven(name) }) {
			return true
		}
	}
	return false
}

// Separates reports whether whoever made an event is barred from some move (not_by).
func (m *Machine) Separates(event string) bool {
	return slices.ContainsFunc(m.arcs(), func(t arc) bool { return slices.Contains(t.transition.NotBy, event) })
}

// Equal reports whether two allowances have the same limits under the same conditions.
func (a Budget) Equal(o Budget) bool {
	return slices.EqualFunc(a.Limits, o.Limits, func(x, y GuardedLimit) bool {
		return x.Limit == y.Limit && x.When.source() == y.When.source()
	})
}
