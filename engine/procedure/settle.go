package procedure

import "slices"

// Settles reports whether no office owes work on a case that reaches a state: the state is final, or it waits for the
// applicant and no path from it leads to more work for an office, other than by a reissue.
func (m *Machine) Settles(state string) bool { return m.settles(state, nil) }

// settles is Settles for a path that has passed the states in seen.
func (m *Machine) settles(name string, seen []string) bool {
	state := m.State(name)
	if state == nil { // a state that the version lacks gives no ground to say that the work is done
		return false
	}
	if state.Final() || slices.Contains(seen, name) { // a cycle adds no work; the state's first visit checks its moves
		return true
	}
	if state.WaitsFor != WaitsForApplicant {
		return false
	}

	seen = append(seen, name)
	for _, transition := range state.Transitions {
		if transition.Event == ReissueEvent { // no work is owed unless somebody finds the result wrong
			continue
		}
		for i := range transition.Branches {
			// A branch without a target leaves the case in this state, where it goes on waiting for the applicant.
			if to := transition.Branches[i].To; to != "" && !m.settles(to, seen) {
				return false
			}
		}
	}
	return true
}
