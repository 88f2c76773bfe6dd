package procedure

import "slices"

// Settles reports whether a case in the named state is resolved, which means that no office has work left to do. This
// is true of every final state. It is also true of a state that waits for the applicant and cannot lead to more office
// work, such as waiting for the result to be collected. The transition that withdraws an incorrect result
// ([ReissueEvent]) is ignored.
func (m *Machine) Settles(state string) bool { return m.settles(state, nil) }

// settles implements [Machine.Settles]. It reports whether the offices' work is finished once a case is in the named
// state. That is so if the state and every state reachable from it are final or wait for the applicant. seen lists the
// states on the current search path, so that a cycle ends the recursion.
func (m *Machine) settles(name string, seen []string) bool {
	state := m.State(name)
	if state == nil { // unknown in this version, so do not assume that the work is done
		return false
	}
	if state.Final() || slices.Contains(seen, name) { // an earlier call is already checking this state's transitions
		return true
	}
	if state.WaitsFor != WaitsForApplicant {
		return false
	}

	seen = append(seen, name)
	for _, transition := range state.Transitions {
		if transition.Event == ReissueEvent { // redoing an incorrect result is an exception, not work that is still due
			continue
		}
		for i := range transition.Branches {
			// A branch without a destination leaves the case in this state, still waiting for the applicant.
			if to := transition.Branches[i].To; to != "" && !m.settles(to, seen) {
				return false
			}
		}
	}
	return true
}

// CanFollowResult reports whether a case that has its result can still be in this kind of wait, as until the result is
// collected or the time to appeal has run out.
func (w WaitsFor) CanFollowResult() bool { return w == WaitsForApplicant || w == WaitsForDate }

// IsAppealWindow reports whether the named state is a wait from which a case can end as granted or refused without more
// work by an office. Unlike [Machine.Settles], it allows that somebody may cause such work, as by an appeal.
func (m *Machine) IsAppealWindow(name string) bool {
	if state := m.State(name); state == nil || !state.WaitsFor.CanFollowResult() {
		return false
	}
	needsNoWork := func(from *State, _ *Transition) bool { return from.WaitsFor.CanFollowResult() }
	isDecision := func(s *State) bool { return s.Outcome == Done || s.Outcome == Refused }
	return slices.ContainsFunc(m.Ahead(name, needsNoWork), isDecision)
}
