package procedure

import (
	"slices"
	"strconv"
	"strings"
)

// checkStates validates the keys of each state on its own, without following transitions. A state with an outcome is
// checked as a final state, and any other state as an open state.
func (c *compiler) checkStates() {
	c.checkNationalStatus()

	for i := range c.def.States {
		state := &c.def.States[i]
		path := "states." + state.Name
		if state.Outcome != "" {
			c.checkFinalState(path, state)
		} else {
			c.checkOpenState(path, state)
		}
	}
}

// checkNationalStatus validates the status codes that states report to Viet Nam's national public service portal.
// Either every state has a code or none has (error C44), so that reporting cannot fail in a state that the author
// forgot.
func (c *compiler) checkNationalStatus() {
	anyHasStatus := slices.ContainsFunc(c.def.States, func(s StateDef) bool { return s.NationalStatus != 0 })

	for _, state := range c.def.States {
		path := "states." + state.Name
		status := state.NationalStatus
		switch {
		case anyHasStatus && c.isMissing(path+".national_status", status != 0):
			c.addError("C44", path, state.Name)
		case status != 0 && status.Text().IsZero(): // only a valid code has a text
			c.addError("C04", path+".national_status", strconv.Itoa(int(status)), wantStatus)
		}
	}
}

// checkFinalState validates a state in which a case ends. The state needs a valid outcome and a title. It must not have
// keys that apply only while a case is open, such as an owner or transitions (error C06).
func (c *compiler) checkFinalState(path string, state *StateDef) {
	c.checkOneOf(path+".outcome", state.Outcome, outcomes)

	hasWork := state.Owner != "" || !state.Duty.IsZero() || state.Within.isSet()
	hasTask := state.Task != "" || state.Attempts != 0 || state.RetryAfter.N != 0
	hasWait := state.waits() || hasTask || !state.Agency.IsZero()
	hasLists := len(state.ForwardTo)+len(state.WarnAt)+len(state.Steps)+len(state.Opens)+len(state.Transitions) > 0
	if hasWork || hasWait || hasLists {
		c.addError("C06 final", path)
	}

	c.checkTitle(path+".title", state.Title)
}

// checkOpenState validates a state that is not final. It checks that the required keys are present, and that the owner,
// time limit, warnings and other keys have valid values.
func (c *compiler) checkOpenState(path string, state *StateDef) {
	c.checkRequiredKeys(path, state)

	// An author may write "owner: applicant" to mean "waits_for: applicant". Suggest that fix, unless a role really has
	// this name.
	isWaitTarget := slices.Contains(waitTargets, WaitsFor(state.Owner))
	switch {
	case isWaitTarget && findNamed(c.def.Roles, state.Owner) == nil:
		c.addError("C03 owner", path+".owner", state.Owner)
	case state.Owner != "": // checkRequiredKeys deals with a missing owner
		c.checkRoleName(path+".owner", state.Owner)
	}

	if state.WaitsFor != "" {
		c.checkOneOf(path+".waits_for", state.WaitsFor, waitTargets)
	}
	// "agency" names the outside body that is charged for the waiting time, so it requires "waits_for: agency".
	if !state.Agency.IsZero() && state.WaitsFor != WaitsForAgency {
		c.addError("C04", path+".agency", "agency", "waits_for: agency")
	}

	c.checkBudget(path+".within", state.Within, c.checkLimitOrShare)
	if state.At != "" && state.Within.NotCounting != "" {
		c.addError("C80", path+".not_counting")
	}
	c.checkWarnings(path+".warn_at", state.WarnAt, state.Within)
	c.checkSet(path+".forward_to", state.ForwardTo, c.checkRoleName)
	c.checkOffice(path, state)
}

// checkRequiredKeys reports the keys that are missing from a state that is not final. Every such state needs an owner,
// a duty and transitions (error C06).
//
// It also needs a time limit, under the key "within" (error C07). A waiting state may instead explain there why it has
// no limit, unless:
//
//   - it has a task for an external program, such as confirming a payment; or
//   - it waits for another office's work, and the case has no overall deadline.
func (c *compiler) checkRequiredKeys(path string, state *StateDef) {
	// A "waits_for" or "at" key makes this a waiting state, even if the parser could not read the key's value.
	waits := state.waits() || c.isUnreadable(path+".waits_for") || c.isUnreadable(path+".at")
	var lacking []string
	require := func(key string, isSet bool) {
		if c.isMissing(path+"."+key, isSet) {
			lacking = append(lacking, key)
		}
	}
	require("owner", state.Owner != "")
	require("duty", !state.Duty.IsZero())
	require("transitions", len(state.Transitions) > 0)
	if waits || len(lacking) > 0 { // otherwise C07 explains the missing limit
		require("within", state.Within.isSet())
	}

	// An "outcome" key that the parser could not read was meant to make the state final. A final state needs none of
	// these keys, so do not report them as missing.
	isIncomplete := len(lacking) > 0 && !c.isUnreadable(path+".outcome")
	if isIncomplete {
		c.addError("C06", path, strings.Join(lacking, ", "))
	}

	// The rest applies to a state without a limit, which is valid only for a wait that gives a reason.
	if len(state.Within.Limits) > 0 {
		return
	}
	switch {
	case state.Within.As != "": // "within: as NAME" copied no limits, so NAME is unknown or has no limits of its own
		c.addError("C04", path+".within", state.Within.As, wantShared)
	case isIncomplete: // the message of C06 already asks for "within"
	case state.Task != "":
		c.addError("C07 task", path+".within")
	case !waits:
		c.addError("C07", path+".within")
	case state.At != "" && len(c.def.deadlines()) == 0: // the request to the other office would have no time limit
		c.addError("C07 office", path+".within")
	}
}

// checkChildren validates the child cases that each state opens. A child with a "procedure" key runs that procedure,
// which is written in its own file. A child without the key is an opinion: it asks another office to agree or object.
func (c *compiler) checkChildren() {
	for _, state := range c.def.States {
		for i := range state.Opens {
			child := &state.Opens[i]
			path := "states." + state.Name + ".opens." + child.Name

			if !c.checkForEach(path, child) {
				continue
			}

			isOpinion := c.isMissing(path+".procedure", child.Procedure != "")
			for _, expanded := range c.def.expand(*child) {
				if isOpinion {
					c.checkOpinion(path, &expanded, child)
				} else {
					c.checkWrittenChild(path, &expanded)
				}
			}
		}
	}
}

// checkWrittenChild validates the declaration of a child case that runs a hand-written procedure, as opposed to one
// that the compiler generates. Every role, field and document that the declaration takes from the parent must exist.
// checkChild then compares the declaration with the child's procedure.
func (c *compiler) checkWrittenChild(path string, child *ChildDef) {
	if child.At != "" { // At is optional, because the child's procedure can determine which unit gets the child
		c.checkRoleName(path+".at", child.At)
	}
	// Reject "within" (the time to answer), "warn_at" and "silence" (what happens without an answer). These keys are only
	// for a generated child that asks another office for an opinion.
	if child.Within.isSet() || len(child.WarnAt) > 0 || child.Silence != "" {
		c.addError("C34 written", path)
	}

	allDeclared := true
	for _, pair := range child.With {
		// PassesTrue is the constant true, and needs no declaration.
		if pair.From != PassesTrue && !c.checkNeed(path+".with."+pair.To, pair.From) {
			allDeclared = false
		}
	}
	for _, pair := range child.Returns {
		if c.resolveField(path+".returns."+pair.To, pair.To) == nil {
			allDeclared = false
		}
	}

	// Skip the comparison if a name is undeclared or the parser could not read "procedure". That is already reported,
	// and could otherwise be reported twice.
	if allDeclared && !c.isUnreadable(path+".procedure") {
		c.checkChild(path, child)
	}
}

// checkChild checks a parent's declaration of a child case against the child's procedure. It reports the first of these
// rules that is broken, as error C34:
//
//   - The child's procedure must exist, and must allow a parent to open it.
//   - It must not open the parent's procedure in turn.
//   - The values passed in each direction must match.
//   - The two procedures must be both confidential, or both not.
//   - The request for an item must be possible to recall, or its office would go on working after the item has changed.
func (c *compiler) checkChild(path string, child *ChildDef) {
	childDef := c.children(child.Procedure)
	switch {
	case child.Procedure == c.def.Name:
		c.addError("C34 itself", path, child.Procedure)
	case childDef == nil || childDef.Open == nil || strings.Contains(child.Procedure, requestSeparator):
		c.addError("C34 missing", path, child.Procedure)
	case !slices.Contains(childDef.Open.By, ByParent):
		c.addError("C34 parent", path, child.Procedure)
	case c.opensTransitively(childDef, c.def.Name, map[string]bool{}):
		c.addError("C34 itself", path, child.Procedure)
	case !c.coversOpening(child, childDef):
		c.addError("C34", path, child.Procedure)
	case !c.returnsMatch(child, childDef):
		c.addError("C34 returns", path, child.Procedure)
	// The procedure that is not confidential would reveal the other procedure's cases.
	case childDef.Confidential != c.def.Confidential:
		c.addError("C34 confidential", path, child.Procedure)
	case child.ForEach != "" && !childDef.hasRecall():
		c.addError("C34 recall", path, child.Procedure)
	}
}

func (d *Definition) hasRecall() bool {
	isRecall := func(transition TransitionDef) bool { return slices.Contains(transition.By, ByParent) }
	return slices.ContainsFunc(d.Everywhere, isRecall) ||
		slices.ContainsFunc(d.States, func(state StateDef) bool { return slices.ContainsFunc(state.Transitions, isRecall) })
}

// coversOpening reports whether a parent passes the right inputs to open a child case. child is the parent's
// declaration of the child, and childDef is the child's procedure.
//
// Every required input must be supplied. Each value must go to an input that the child accepts, and must have a
// compatible type. No input may be supplied twice.
func (c *compiler) coversOpening(child *ChildDef, childDef *Definition) bool {
	for _, name := range requiredNames(childDef.Open.Needs) {
		if !fillsName(child.With, name) {
			return false
		}
	}

	// Inputs of individual branches are accepted but not required, because the branch is chosen only when the case
	// opens.
	accepted := slices.Clone(childDef.Open.Needs)
	for _, branch := range childDef.Open.Choose {
		accepted = append(accepted, branch.Needs...)
	}

	for i, pair := range child.With {
		isRepeated := fillsName(child.With[:i], pair.To)
		isAccepted := slices.ContainsFunc(accepted, func(n Need) bool { return n.Name == pair.To })
		if isRepeated || !isAccepted || !compatible(c.def, pair.From, childDef, pair.To) {
			return false
		}
	}
	return true
}

// returnsMatch reports whether the values that a child case returns to its parent are declared correctly. Each pair in
// child.Returns must copy a field of childDef, the child's procedure, to a compatible field of the parent. No parent
// field may be filled twice.
func (c *compiler) returnsMatch(child *ChildDef, childDef *Definition) bool {
	for i, pair := range child.Returns {
		isRepeated := fillsName(child.Returns[:i], pair.To)
		isCell := pair.From != FieldOf(pair.From)
		if isRepeated || isCell || childDef.field(pair.From) == nil || !compatible(c.def, pair.To, childDef, pair.From) {
			return false
		}
	}
	return true
}

// fillsName reports whether the given name is the destination of any of the pairs.
func fillsName(pairs []Pair, name string) bool {
	return slices.ContainsFunc(pairs, func(p Pair) bool { return p.To == name })
}

// compatible reports whether a value can be copied between a parent case and its child. Each side is given as a
// procedure and the name of a field or document in it.
//
// A document is compatible with any other document. Two fields must have the same type, enum values and Personal flag.
// In place of a field, the parent may pass the literal "true", which counts as a boolean.
func compatible(parent *Definition, parentName string, child *Definition, childName string) bool {
	parentField := parent.field(parentName)
	if parentField == nil && parentName == PassesTrue {
		parentField = &Field{Type: Boolean}
	}
	childField := child.field(childName)
	if parentField == nil || childField == nil {
		return hasDocument(parent.Documents, parentName) && hasDocument(child.Documents, childName)
	}

	return holdsSameValues(parentField, childField) && hasSameColumns(parentField, childField)
}

func holdsSameValues(a, b *Field) bool {
	return a.Type == b.Type && a.Personal == b.Personal && slices.Equal(sortedSet(a.Values), sortedSet(b.Values))
}

// opensTransitively reports whether a procedure opens the named procedure as a child case, directly or through its
// descendants. It is used to detect cycles. Pass an empty map for seen, in which the search records the procedures that
// it has visited. Unknown procedures are skipped.
func (c *compiler) opensTransitively(def *Definition, name string, seen map[string]bool) bool {
	for _, state := range def.States {
		for _, child := range state.Opens {
			if child.Procedure == name {
				return true
			}
			// A child without a procedure asks for an opinion, and opens no children of its own.
			if child.Procedure == "" || seen[child.Procedure] {
				continue
			}

			seen[child.Procedure] = true
			childDef := c.children(child.Procedure)
			if childDef != nil && c.opensTransitively(childDef, name, seen) {
				return true
			}
		}
	}
	return false
}
