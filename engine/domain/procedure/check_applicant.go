package procedure

import "slices"

// This file checks the values that an applicant can enter into a case (C70), and the documents that the applicant
// receives (C71).

// checkApplicant checks the parts of a procedure that involve the applicant:
//
//   - The applicant must not be able to change a time limit, unless the author allows it (error C70).
//   - The applicant must not be asked for a field that applicants may not fill in (error C70).
//   - When the case begins to wait for the applicant, they should receive the documents that the office has just added,
//     such as a fee notice (warning C71).
//   - An internal procedure must have no applicant, or applications could be kept out of the statistics (error C77).
func (c *compiler) checkApplicant() {
	if c.m.internal && c.m.HasApplicant() {
		c.addError("C77", "internal")
	}

	c.checkApplicantsInput(c.m.Open)
	for _, state := range c.m.States {
		for _, transition := range state.Transitions {
			c.checkApplicantsInput(transition)
			c.checkIssuedBeforeWait(state, transition)
		}
	}

	for _, field := range WithColumns(c.m.Fields) {
		c.checkReturnedLimit(&field)
	}
}

// checkApplicantsInput validates the inputs of a transition and of its branches, if an applicant can make the
// transition. The applicant must be allowed to fill in every required field, and must not be able to change a time
// limit by accident (error C70).
func (c *compiler) checkApplicantsInput(transition *Transition) {
	if !slices.Contains(transition.By, ByApplicant) {
		return
	}

	c.checkApplicantsNeeds(transition, transition.path, transition.Needs)
	for _, branch := range transition.Branches {
		c.checkApplicantsNeeds(transition, branch.path, branch.Needs)
	}
}

// checkApplicantsNeeds validates the inputs of a transition that an applicant can make. It reports error C70 in two
// situations:
//
//   - The applicant could change a time limit by filling in a field. The author must either prevent that, or allow it
//     by marking the field "by: applicant".
//   - A field is required, but applicants are not allowed to fill it in.
//
// needs lists the inputs to check, which belong to the transition or to one of its branches.
func (c *compiler) checkApplicantsNeeds(transition *Transition, path string, needs []Need) {
	for _, need := range needs {
		field := c.m.Field(need.Name)
		// Skip a field that only a parent case can set. If such a field is required, checkNeedsAndIssues reports it.
		if field == nil || field.By == ByParent {
			continue
		}

		mayFill := field.MayFill(ByApplicant)
		isSetByEngine := transition == c.m.Open && field.IsOnline()
		switch {
		case mayFill:
			for _, value := range WithColumns([]Field{*field}) {
				if value.By == "" && c.affectsLimit(&value) {
					c.addError("C70", DeclarationPath(value.Name), value.Name)
				}
			}
		case !need.Optional && !isSetByEngine:
			c.addError("C70 office", path+".needs", field.Name)
		}
	}
}

// affectsLimit reports whether a field's value can affect a time limit, such as a shorter limit for urgent cases. It
// also follows the value into any child cases that receive it.
func (c *compiler) affectsLimit(field *Field) bool {
	if field.Personal { // a time limit can read personal data only through a formula
		return c.m.feeds(field.Name, c.m.limitReadsItself)
	}
	return c.m.limitReads(field.Name) || c.inDescendant(field.Name, (*Child).passedAs, (*Machine).limitReads)
}

// checkReturnedLimit keeps an applicant from changing a time limit indirectly, through a child case.
//
// An applicant may enter a value in a child case, which later copies the value to a field of its parent. If one of the
// parent's time limits depends on that field, this is error C70. The author can allow it by marking the field "by:
// applicant".
func (c *compiler) checkReturnedLimit(field *Field) {
	if field.By == ByApplicant || !c.m.limitReads(field.Name) {
		return
	}
	if c.inDescendant(field.Name, (*Child).returnedFrom, (*Machine).asksApplicantFor) {
		c.addError("C70 returned", DeclarationPath(field.Name), field.Name)
	}
}

// inDescendant traces a field's value through child cases, to find out whether an applicant could influence a time
// limit. Parents and children copy field values to each other. inDescendant visits each linked field in the children,
// grandchildren and so on, and reports whether test returns true for any of them.
//
// The link function maps a parent's field to a child's fields. Pass [Child.passedAs] for values copied to the child, or
// [Child.returnedFrom] for values copied back. The search stops at a field marked "by: applicant", where the
// applicant's influence is intended.
func (c *compiler) inDescendant(
	field string, link func(*Child, string) []string, test func(*Machine, string) bool,
) bool {
	seen := map[[2]string]bool{} // guards against cycles, which an invalid procedure can have

	var search func(parent *Machine, field string) bool
	search = func(parent *Machine, field string) bool {
		for _, child := range parent.writtenChildren() {
			for _, name := range link(&child, field) {
				key := [2]string{child.Procedure, name}
				if seen[key] {
					continue
				}
				seen[key] = true

				// Compile the child's procedure. Skip this name if the procedure is unknown or cannot be opened, or if
				// the name is not one of its fields.
				part := c.buildOther(child.Procedure)
				isFollowed := part != nil && part.Field(name) != nil && part.Field(name).By != ByApplicant
				if isFollowed && (test(part, name) || search(part, name)) {
					return true
				}
			}
		}
		return false
	}
	return search(c.m, field)
}

// buildOther compiles another procedure by name, so that a check can look inside a child case. Any errors in that
// procedure are ignored. The result is nil if the procedure is unknown, or has no transition that opens a case.
func (c *compiler) buildOther(name string) *Machine {
	def := c.children(name)
	if def == nil || def.Open == nil {
		return nil
	}

	other := &compiler{def: def, children: c.children, guards: newGuardEnv(def, c.children)}
	other.build()
	return other.m
}

// writtenChildren returns the child cases, from all states, that run a procedure with its own file. It omits requests
// to other offices, whose procedures the compiler generates.
func (m *Machine) writtenChildren() (children []Child) {
	for _, state := range m.States {
		children = append(children, state.Opens...)
	}
	return slices.DeleteFunc(children, func(child Child) bool { return child.IsRequest() })
}

// passedAs returns the names of the child's fields that receive the value of the given parent field when the child case
// opens.
func (c *Child) passedAs(field string) (names []string) {
	for _, pair := range c.With {
		if name, isPassed := pair.Rename(field); isPassed {
			names = append(names, name)
		}
	}
	return names
}

// returnedFrom returns the names of the child's fields that are copied to the given parent field when the child case
// ends.
func (c *Child) returnedFrom(field string) (names []string) {
	for _, pair := range c.Returns {
		if pair.To == field {
			names = append(names, pair.From)
		}
	}
	return names
}

// asksApplicantFor reports whether an applicant can enter a value for the named field while a case is open. The field
// must be declared.
//
// It is called for the procedures of child cases. It ignores the transition that opens a case, because a child is
// opened by its parent and not by the applicant.
func (m *Machine) asksApplicantFor(field string) bool {
	asks := func(transition *Transition) bool {
		return slices.Contains(transition.By, ByApplicant) && transition.accepts(field)
	}
	return m.Field(field).MayFill(ByApplicant) &&
		slices.ContainsFunc(m.States, func(state *State) bool { return slices.ContainsFunc(state.Transitions, asks) })
}

// limitReads reports whether any time limit in the procedure reads the given field, either in a condition or as its end
// date. It covers the limits of timers, states, steps at other offices, child cases, automatic transitions and
// suspensions.
//
// Only direct reads count. For example, a field may name a district, and a limit may be longer if that district is
// remote. Such a limit does not count as reading the field.
func (m *Machine) limitReads(field string) bool {
	return m.limitReadsItself(field) || m.feeds(field, m.limitReadsItself)
}

// limitReadsItself is limitReads without the fields that are computed from field.
func (m *Machine) limitReadsItself(field string) bool {
	if slices.ContainsFunc(m.Timers, func(timer *Timer) bool { return timer.Within.reads(field) }) {
		return true
	}

	return slices.ContainsFunc(m.States, func(state *State) bool {
		return state.Within.reads(field) ||
			slices.ContainsFunc(state.Steps, func(step OfficeStep) bool { return step.Within.reads(field) }) ||
			slices.ContainsFunc(state.Opens, func(child Child) bool { return child.Within.reads(field) }) ||
			slices.ContainsFunc(state.Transitions, func(transition *Transition) bool {
				return transition.lastsUntil(field)
			})
	})
}

// checkIssuedBeforeWait reports warning C71 if the office adds a document to the case and then waits for the applicant
// to act, without issuing the document to the applicant. For example, the applicant might be asked to pay without
// seeing the fee notice. transition is one of the transitions of state.
func (c *compiler) checkIssuedBeforeWait(state *State, transition *Transition) {
	// Skip documents that come from the applicant. Either the applicant can make this transition, or the case was
	// waiting for the applicant and the office is recording what they brought.
	if state.WaitsFor == WaitsForApplicant || slices.Contains(transition.By, ByApplicant) {
		return
	}

	for _, branch := range transition.Branches {
		// Skip the branch unless it leads to a state in which the applicant must do something. Merely collecting the
		// result does not count, because that needs no document.
		to := c.m.State(branch.To)
		if to == nil || !c.m.asksApplicant(to) {
			continue
		}

		issued := slices.Concat(transition.Issues, branch.Issues)
		for _, need := range slices.Concat(transition.Needs, branch.Needs) {
			// Skip fields, and documents that are part of the original application.
			isOfOffice := c.m.Document(need.Name) != nil && !c.m.Open.accepts(need.Name)
			if isOfOffice && !issuesDocument(issued, need.Name) {
				c.warn("C71", transition.path, need.Name)
			}
		}
	}
}

// asksApplicant reports whether a state waits for the applicant to do something, such as pay or supply documents. It
// returns false if the applicant only has to collect the result.
//
// A state that waits for the applicant qualifies if any of these holds:
//
//   - It waits for a payment.
//   - It has a transition for the applicant, other than one that all states share, such as withdrawal.
//   - The case can continue from it to a state that is not final.
func (m *Machine) asksApplicant(state *State) bool {
	if state.WaitsFor != WaitsForApplicant {
		return false
	}

	return state.IsPayment() || slices.ContainsFunc(state.Transitions, func(transition *Transition) bool {
		isApplicants := !transition.everywhere && slices.Contains(transition.By, ByApplicant)
		return isApplicants || m.NextOpenState(transition) != nil
	})
}

// issuesDocument reports whether a transition sends the named document to the applicant. issues is the transition's
// list of what the applicant receives.
//
// The document is sent if the list names it. It is also sent if the list includes a result or a refusal, because those
// come with all of the transition's documents.
func issuesDocument(issues []IssuedDocument, document string) bool {
	return slices.ContainsFunc(issues, func(issued IssuedDocument) bool {
		name, _ := issued.Document()
		return issued == Result || issued == Refusal || name == document
	})
}
