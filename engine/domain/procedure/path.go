package procedure

import "slices"

// LeadsTo reports whether a new case can reach the named state using only the transitions for which mayMake returns
// true. The transition that opens the case is always allowed. The transitions' conditions are ignored.
func (m *Machine) LeadsTo(state string, mayMake func(from *State, transition *Transition) bool) bool {
	g := newGraph(m)
	isAllowed := func(e edge) bool { return mayMake(g.states[e.from], e.transition) }
	reached := g.reach(g.starts(), isAllowed)

	target := slices.Index(m.States, m.State(state))
	return target >= 0 && reached[target]
}

// Ahead returns the named state and all states that a case can reach from there without being sent back. It follows
// only the transitions for which mayMake returns true, and ignores their conditions. The result is sorted by name, and
// is nil if there is no such state.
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

// IsOnward reports whether the given branch of a transition moves a case forward from the given state. Pass a nil state
// if the case is being opened. The branch's condition is ignored.
//
// Normally, forward means towards granting the application; see [Machine.LeadsToResult]. Once the application can no
// longer be granted, a branch moves forward if it leads to a final refusal or to any non-final state.
//
// A branch never moves forward if it stays in the state, sends the case back or asks for missing documents.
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

// asksForDocuments reports whether taking branch b of the transition asks the applicant for missing documents. That is
// so if it takes a list of missing documents as input, or issues a [SupplementRequest].
func asksForDocuments(transition *Transition, b *Branch) bool {
	isLacks := func(n Need) bool { return n.Name == NeedLacks }
	return slices.ContainsFunc(transition.Needs, isLacks) || slices.ContainsFunc(b.Needs, isLacks) ||
		slices.Contains(transition.Issues, SupplementRequest) || slices.Contains(b.Issues, SupplementRequest)
}

// LeadsToResult reports whether a case in the named state can reach the outcome [Done] without being sent back. The
// transitions' conditions are ignored.
func (m *Machine) LeadsToResult(state string) bool {
	return m.leadsToResult(m.State(state), map[string]bool{})
}

// leadsToResult reports whether a case in the given state can reach the outcome Done without being sent back. It
// searches depth first, and records the visited states in seen.
//
// Unlike [Machine.Ahead], it avoids building a graph, because it runs whenever the available actions of a case are
// listed.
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

// Assumes returns the sorted names of the fields and documents that a case in the named state is expected to have. A
// name is included if every path to the state provides it, and a condition, a time limit or a child case uses it.
//
// Before a case is migrated to this version of the procedure, the engine checks that the case has all of them.
func (m *Machine) Assumes(state string) []string {
	s := slices.Index(m.States, m.State(state))
	if s < 0 {
		return nil
	}

	known := newGraph(m).knownNames()[s]
	// The next transition computes any other formula from its inputs.
	for _, formula := range m.Formulas {
		if formula.IsPersonal() && slices.Contains(m.withComputed(known), formula.Field.Name) {
			known = known.with(formula.Field.Name)
		}
	}
	names := slices.Sorted(slices.Values(known))
	names = slices.DeleteFunc(names, func(name string) bool { return !m.Reads(name) && !m.passesToChild(name) })
	return slices.Compact(names)
}

// passesToChild reports whether any state explicitly passes the named field or document to a child case.
func (m *Machine) passesToChild(name string) bool {
	for _, state := range m.States {
		if slices.ContainsFunc(state.Opens, func(child Child) bool { return child.isGiven(name) }) {
			return true
		}
	}
	return false
}

// Separates reports whether the event is subject to separation of duties, as when the officer who drafts a decision may
// not also sign it. That is so if any transition lists the event in [Transition.NotBy].
func (m *Machine) Separates(event string) bool {
	return slices.ContainsFunc(m.arcs(), func(t arc) bool { return slices.Contains(t.transition.NotBy, event) })
}

// Approves reports whether transition, which leaves the state from, approves the work on a case, as a review or a
// signature does. It must lead onward, and one of these must hold:
//
//   - It separates duties; see [Transition.NotBy].
//   - A signer makes it.
//   - A head makes it, and passes the case to a registry clerk for the stamp.
func (m *Machine) Approves(from *State, transition *Transition) bool {
	rank, _ := SplitRole(from.Owner)
	return slices.ContainsFunc(transition.Branches, func(b Branch) bool {
		if !m.IsOnward(from, transition, &b) {
			return false
		}
		next, _ := SplitRole(m.State(b.To).Owner)
		return len(transition.NotBy) > 0 || rank == RankSigner || (rank == RankHead && next == RankClerk)
	})
}

// AwaitsApproval reports whether a case in the named state has an approval ahead of it; see [Machine.Approves]. A case
// that has passed its last approval is signed.
func (m *Machine) AwaitsApproval(state string) bool {
	leadsOnward := func(from *State, transition *Transition) bool {
		isOnward := func(b Branch) bool { return m.IsOnward(from, transition, &b) }
		return transition.Event != ReissueEvent && slices.ContainsFunc(transition.Branches, isOnward)
	}
	return slices.ContainsFunc(m.Ahead(state, leadsOnward), func(from *State) bool {
		return slices.ContainsFunc(from.Transitions, func(t *Transition) bool { return m.Approves(from, t) })
	})
}

// Equal reports whether two time budgets have the same limits under the same conditions. It ignores Reason.
func (a Budget) Equal(o Budget) bool {
	return slices.EqualFunc(a.Limits, o.Limits, func(x, y GuardedLimit) bool {
		return x.Limit == y.Limit && x.When.source() == y.When.source()
	})
}
