package procedure

import "slices"

// HasNeed reports whether a list of inputs contains one with the given name. A cell counts as its list.
func HasNeed(needs []Need, name string) bool {
	name = FieldOf(name)
	return slices.ContainsFunc(needs, func(n Need) bool { return n.Name == name })
}

// AcceptsInput reports whether a command that makes this transition may include the named input, such as a field or a
// document.
func (m *Transition) AcceptsInput(name string) bool {
	return m.listsInput(name) || m.IsReasonForNumber(name)
}

// listsInput reports whether the transition or any of its branches declares the named input.
func (m *Transition) listsInput(name string) bool {
	return HasNeed(m.Needs, name) || HasNeed(m.Contact, name) ||
		slices.ContainsFunc(m.Branches, func(b Branch) bool { return HasNeed(b.Needs, name) })
}

// IsReasonForNumber reports whether the transition accepts the named input as the reason for reusing a number. An
// officer must give such a reason to reuse the reference number of another case's signed decision.
//
// The result is true if the input is named "reason" and the transition asks for that number ([ResultNumber]).
func (m *Transition) IsReasonForNumber(name string) bool {
	return name == NeedReason && m.listsInput(ResultNumber)
}

// IsOfficesOwn reports whether the named document is one that only the office adds to a case, such as a draft decision.
// It returns false if no transition accepts the document, or if the applicant can hand it in:
//
//   - when the case is opened or its receipt is issued;
//   - in a transition that the applicant makes;
//   - while the case waits for the applicant to supply documents.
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

			// Officers also enter documents on the applicant's behalf, at reception or while the case waits for the
			// applicant. During such a wait, count both the transition that ends the wait and those that do not change
			// the state.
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
