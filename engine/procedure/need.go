package procedure

import "slices"

// HasNeed reports whether needs lists the name.
func HasNeed(needs []Need, name string) bool {
	return slices.ContainsFunc(needs, func(n Need) bool { return n.Name == name })
}

// AcceptsInput reports whether a command for the move may carry the name.
func (m *Transition) AcceptsInput(name string) bool {
	return m.listsInput(name) || m.IsReasonForNumber(name)
}

// listsInput reports whether the move or any of its branches lists the name.
func (m *Transition) listsInput(name string) bool {
	return HasNeed(m.Needs, name) || HasNeed(m.Contact, name) ||
		slices.ContainsFunc(m.Branches, func(b Branch) bool { return HasNeed(b.Needs, name) })
}

// IsReasonForNumber reports whether name is that of the reason, and the move takes the number of a result.
func (m *Transition) IsReasonForNumber(name string) bool {
	return name == NeedReason && m.listsInput(ResultNumber)
}

// IsOfficesOwn reports whether a document is one that only the office adds to a case, such as a draft decision: some
// move takes it, but not the opening, a move that issues the receipt, a move of the applicant, or, in a wait for the
// applicant, the supplement move or one whose first branch stays.
func (m *Machine) IsOfficesOwn(name string) (isOwn bool) {
	if m.Open.AcceptsInput(name) {
		return false
	}

	for _, state := range m.States {
		awaitsApplicant := state.WaitsFor == WaitsForApplicant
		for _, trans := range state.Transitions {
			if !trans.AcceptsInput(name) {
				continue
			}

			// The desk enters the applicant's documents too: at reception, and during a wait for them, either with the
			// move that ends the wait or with one that records what was brought and stays.
			isSupply := awaitsApplicant && (trans == m.SupplementTransition(state) || trans.Branches[0].To == "")
			isByApplicant := slices.Contains(trans.By, ByApplicant)
			isReception := slices.Contains(trans.Issues, Receipt)
			if isSupply || isByApplicant || isReception {
				return false
			}
			isOwn = true
		}
	}
	return isOwn
}
