package procedure

import "slices"

// This file checks what an applicant can give to a case (C70), and gets from it (C71).

// checkApplicant runs those checks on the opening and on the moves of every state.
func (c *compiler) checkApplicant() {
	c.checkApplicantsInput(c.m.Open)
	for _, state := range c.m.States {
		for _, transition := range state.Transitions {
			c.checkApplicantsInput(transition)
			c.checkIssuedBeforeWait(state, transition)
		}
	}

	for _, field := range c.m.Fields {
		c.checkReturnedLimit(&field)
	}
}

// checkApplicantsInput checks the fields of a move that an applicant can make (C70).
func (c *compiler) checkApplicantsInput(transition *Transition) {
	if !slices.Contains(transition.By, ByApplicant) {
		return
	}

	c.checkApplicantsNeeds(transition, transition.path, transition.Needs)
	for _, branch := range transition.Branches {
		c.checkApplicantsNeeds(transition, branch.path, branch.Needs)
	}
}

// checkApplicantsNeeds checks the needs of an applicant's move, or of its branch at path. A field must not move a time
// limit unless its author has said that it is the applicant's, and must not be required if they cannot give it.
func (c *compiler) checkApplicantsNeeds(transition *Transition, path string, needs []Need) {
	for _, need := range needs {
		field := c.m.Field(need.Name)
		if field == nil || field.By == ByParent { // checkNeedsAndIssues reports a parent's field that is required
			continue
		}

		mayFill := field.MayFill(ByApplicant)
		isSetByEngine := transition == c.m.Open && field.IsOnline()
		switch {
		case mayFill && field.By == "" && c.movesLimit(field):
			c.addError("C70", "data."+field.Name, field.Name)
		case !mayFill && !need.Optional && !isSetByEngine:
			c.addError("C70 office", path+".needs", field.Name)
		}
	}
}

// movesLimit reports whether a time limit reads a field, here or in a descendant that is given its value.
func (c *compiler) movesLimit(field *Field) bool {
	if field.Personal { // no limit can read it
		return false
	}
	return c.m.limitReads(field.Name) || c.inDescendant(field.Name, (*Child).passedAs, (*Machine).limitReads)
}

// checkReturnedLimit checks that a field which a time limit reads gets no value that an applicant has given to a
// descendant, unless an author has said that it is the applicant's (C70).
func (c *compiler) checkReturnedLimit(field *Field) {
	if field.By == ByApplicant || !c.m.limitReads(field.Name) {
		return
	}
	if c.inDescendant(field.Name, (*Child).returnedFrom, (*Machine).asksApplicantFor) {
		c.addError("C70 returned", "data."+field.Name, field.Name)
	}
}

// inDescendant reports whether test holds for a field of a descendant that is linked to a field of this procedure.
// link returns the names that a field of the parent has in a child. A field with by: applicant is not followed, because
// its author has accepted what an applicant does with it.
func (c *compiler) inDescendant(
	field string, link func(*Child, string) []string, test func(*Machine, string) bool,
) bool {
	seen := map[[2]string]bool{} // a faulty procedure may be its own descendant

	var search func(parent *Machine, field string) bool
	search = func(parent *Machine, field string) bool {
		for _, child := range parent.writtenChildren() {
			for _, name := range link(&child, field) {
				key := [2]string{child.Procedure, name}
				if seen[key] {
					continue
				}
				seen[key] = true

				// part is nil if the child's procedure is unknown or has no opening. It has no such field if the link
				// names a document, or something that the child does not declare.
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

// buildOther builds another procedure without checking it. It returns nil if there is none, which C34 reports.
func (c *compiler) buildOther(name string) *Machine {
	def := c.children(name)
	if def == nil || def.Open == nil {
		return nil
	}

	other := &compiler{def: def, children: c.children, guards: newGuardEnv(def, c.children)}
	other.build()
	return other.m
}

// writtenChildren returns the children of all states that have a procedure of their own, and are no requests.
func (m *Machine) writtenChildren() (children []Child) {
	for _, state := range m.States {
		children = append(children, state.Opens...)
	}
	return slices.DeleteFunc(children, func(child Child) bool { return child.IsRequest() })
}

// passedAs returns the fields of the child that get the value of a field of its parent.
func (c *Child) passedAs(field string) (names []string) {
	for _, pair := range c.With {
		if pair.From == field {
			names = append(names, pair.To)
		}
	}
	return names
}

// returnedFrom returns the fields of the child whose value goes to a field of its parent.
func (c *Child) returnedFrom(field string) (names []string) {
	for _, pair := range c.Returns {
		if pair.To == field {
			names = append(names, pair.From)
		}
	}
	return names
}

// asksApplicantFor reports whether an applicant can fill a declared field in some state. The opening does not count,
// because that of a child is made by its parent.
func (m *Machine) asksApplicantFor(field string) bool {
	asks := func(transition *Transition) bool {
		return slices.Contains(transition.By, ByApplicant) && transition.accepts(field)
	}
	return m.Field(field).MayFill(ByApplicant) &&
		slices.ContainsFunc(m.States, func(state *State) bool { return slices.ContainsFunc(state.Transitions, asks) })
}

// limitReads reports whether a field chooses or ends a time limit of the procedure: that of a declared timer, a state,
// a step at another office, a request, an automatic move or a suspension. Reading the classes of [Place] does not
// count.
func (m *Machine) limitReads(field string) bool {
	if slices.ContainsFunc(m.Timers, func(timer *Timer) bool { return timer.Within.reads(field) }) {
		return true
	}

	return slices.ContainsFunc(m.States, func(state *State) bool {
		return state.Within.reads(field) ||
			slices.ContainsFunc(state.Steps, func(step OfficeStep) bool { return step.Within.reads(field) }) ||
			slices.ContainsFunc(state.Opens, func(child Child) bool { return child.Within.reads(field) }) ||
			slices.ContainsFunc(state.Transitions, func(transition *Transition) bool { return transition.lastsUntil(field) })
	})
}

// checkIssuedBeforeWait warns about a document that the office brings with a move, and then keeps from the applicant
// who has to act next (C71).
func (c *compiler) checkIssuedBeforeWait(from *State, transition *Transition) {
	// The applicant already has the documents of a move that they can make, and of one by which the desk records what
	// they bring while the case waits for them.
	if from.WaitsFor == WaitsForApplicant || slices.Contains(transition.By, ByApplicant) {
		return
	}

	for _, branch := range transition.Branches {
		// to is nil if the branch stays or refuses, or names an unknown state. A state that only hands the answer over
		// asks nothing for which the applicant would need the document.
		to := c.m.State(branch.To)
		if to == nil || !c.m.asksApplicant(to) {
			continue
		}

		issued := slices.Concat(transition.Issues, branch.Issues)
		for _, need := range slices.Concat(transition.Needs, branch.Needs) {
			// A need may also be a field. A document that the opening takes belongs to the application.
			isOfOffice := c.m.Document(need.Name) != nil && !c.m.Open.accepts(need.Name)
			if isOfOffice && !issuesDocument(issued, need.Name) {
				c.warn("C71", transition.path, need.Name)
			}
		}
	}
}

// asksApplicant reports whether a state waits for the applicant to do more than collect the answer: to pay, to make a
// move of the state's own, or to do something after which the case goes on.
func (m *Machine) asksApplicant(state *State) bool {
	if state.WaitsFor != WaitsForApplicant {
		return false
	}

	return state.IsPayment() || slices.ContainsFunc(state.Transitions, func(transition *Transition) bool {
		isApplicants := !transition.everywhere && slices.Contains(transition.By, ByApplicant)
		return isApplicants || m.NextOpenState(transition) != nil
	})
}

// issuesDocument reports whether the applicant gets a document of a move with these issues. A result and a refusal
// come with every document of their move.
func issuesDocument(issues []IssuedDocument, document string) bool {
	return slices.ContainsFunc(issues, func(issued IssuedDocument) bool {
		name, _ := issued.Document()
		return issued == Result || issued == Refusal || name == document
	})
}
