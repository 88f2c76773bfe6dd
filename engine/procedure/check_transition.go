package procedure

import (
	"slices"

	"github.com/motcua/motcua/engine/sla"
)

// checkTransitions runs checkTransition on each move as the file has it, and checkOpening on the opening. It also checks the uses
// of except, and that no state has its own move for an event that everywhere gives it (C12).
func (c *compiler) checkTransitions() {
	def := c.def
	if def.Open != nil { // checkHeader reports a missing opening
		c.checkTransition("open", def.Open)
		c.checkOpening(def.Open)
	}

	for i := range def.Everywhere {
		transition := &def.Everywhere[i]
		path := "everywhere." + transition.Event
		c.checkTransition(path, transition)
		c.checkSet(path+".except", transition.Except, c.checkStateName)
	}

	for _, state := range def.States {
		for i := range state.Transitions {
			transition := &state.Transitions[i]
			path := "states." + state.Name + ".transitions." + transition.Event
			c.checkTransition(path, transition)
			if len(transition.Except) > 0 { // the key exists only in everywhere
				c.addError("C01", path+".except", "except")
			}

			clashes := func(shared TransitionDef) bool {
				return shared.Event == transition.Event && !slices.Contains(shared.Except, state.Name)
			}
			if slices.ContainsFunc(def.Everywhere, clashes) {
				c.addError("C12", path)
			}
		}
	}
}

// checkTransition runs the checks of a move that do not depend on its state.
func (c *compiler) checkTransition(path string, transition *TransitionDef) {
	// A stay names no destination, and a move with choose names them in its branches.
	if transition.To != "" {
		c.checkStateName(path+".to", transition.To)
	}
	c.checkSet(path+".by", transition.By, func(at, by string) {
		isKeyword := by == ByAssignee || by == ByApplicant || by == ByParent || by == ByProgram
		if !isKeyword {
			c.checkRoleName(at, by)
		}
	})
	c.checkSet(path+".not_by", transition.NotBy, c.checkEventName)
	c.checkNeedsAndIssues(path, transition.Needs, transition.Issues)
	// Zero stands for an absent at_most, which sets no bound.
	if transition.AtMost < 0 {
		c.addError("C04", path+".at_most", "at_most", wantCount)
	}

	c.checkChoose(path, transition)
	c.checkTrigger(path, transition)
	c.checkExtendsKey(path, transition.Extends)
	c.checkSuspension(path, transition)
}

// checkExtendsKey checks that each extension names a timer, only once, and adds an amount of time. Whether it suits
// the limit that it extends can depend on the state, so checkExtensions checks that, and also reports an until.
func (c *compiler) checkExtendsKey(path string, extensions []Extension) {
	for i, extension := range extensions {
		at := path + ".extends." + extension.Timer
		if extension.Timer != sla.StepTimer {
			c.checkTimerName(at, extension.Timer)
		}
		if extension.Limit.Until == "" && !isAmount(extension.Limit) {
			c.addError("C04", at, "extends", wantKind)
		}

		hasSameTimer := func(earlier Extension) bool { return earlier.Timer == extension.Timer }
		if slices.ContainsFunc(extensions[:i], hasSameTimer) {
			c.addError("C10", at)
		}
	}
}

// checkSuspension checks that a suspension has either a limit or a reason (C04), and that its move is not
// automatic and stays in its state (C27).
func (c *compiler) checkSuspension(path string, transition *TransitionDef) {
	suspension := transition.Suspends
	if suspension == nil {
		return
	}

	hasLimit := suspension.Limit != sla.Limit{}
	hasReason := !suspension.Reason.IsZero()
	switch {
	case hasLimit == hasReason:
		c.addError("C04", path+".suspends", "suspends", wantLimit)
	case hasLimit:
		c.checkLimit(path+".suspends", suspension.Limit)
	}

	if len(transition.destinations()) > 0 || transition.After != nil {
		c.addError("C27", path)
	}
}

// checkNeedsAndIssues checks the names that a move or a branch needs and issues.
func (c *compiler) checkNeedsAndIssues(path string, needs []Need, issues []IssuedDocument) {
	needed := mapSlice(needs, func(n Need) string { return n.Name })
	c.checkSet(path+".needs", needed, func(at, name string) {
		if name != NeedReason && name != NeedLacks { // these two are built in, and need no declaration
			c.checkNeed(at, name)
		}
	})

	// If a move required a field that only a parent case sets, nobody else could make the move.
	for i, need := range needs {
		field := c.def.field(need.Name)
		if field != nil && field.By == ByParent && !need.Optional {
			c.addError("C04", indexPath(path+".needs", i), need.Name, need.Name+"? (by: parent)")
		}
	}

	// A move issues a slip, such as a receipt, or the file that the case has for a declared document.
	c.checkSet(path+".issues", toStrings(issues), func(at, name string) {
		if document, _ := IssuedDocument(name).Document(); !hasDocument(c.def.Documents, document) {
			checkOneOf(c, at, IssuedDocument(name), issuedDocuments)
		}
	})
}

// checkChoose checks the branches of a move (C13). The last branch is the default, so it alone has no guard.
func (c *compiler) checkChoose(path string, transition *TransitionDef) {
	count := len(transition.Choose)
	if count == 0 {
		return
	}

	isMisordered := false
	for i, branch := range transition.Choose {
		isUnguarded := branch.When == ""
		isLast := i == count-1
		if isUnguarded != isLast {
			isMisordered = true
		}

		at := indexPath(path+".choose", i)
		// A branch that refuses rejects the command, so nothing else in it could take effect.
		hasEffect := branch.To != "" || branch.SendsBack || len(branch.Needs) > 0 || len(branch.Issues) > 0
		if !branch.Refuse.IsZero() && hasEffect {
			c.addError("C13 refuse", at)
		}
		if branch.To != "" {
			c.checkStateName(at+".to", branch.To)
		}
		c.checkNeedsAndIssues(at, branch.Needs, branch.Issues)
	}

	// These faults share a path and a code, so only the most basic one is reported.
	switch {
	case transition.To != "":
		c.addError("C13 to", path+".choose")
	case count == 1:
		c.addError("C13 few", path+".choose")
	case isMisordered:
		c.addError("C13", path+".choose")
	}

	// A return must lead to another state. buildBranches passes sends_back on only to branches with a destination, so
	// checkTransitionInState would miss a move that has none.
	if transition.SendsBack && len(transition.destinations()) == 0 {
		c.addError("C29 stays", path)
	}
}

// checkTrigger checks after, and that an automatic move has no keys that only apply to a
// person (C14).
func (c *compiler) checkTrigger(path string, transition *TransitionDef) {
	trigger := transition.After
	if trigger == nil {
		return
	}

	switch trigger.Kind {
	case TriggerLimit:
		c.checkLimit(path+".after", trigger.Limit)
	case TriggerExpiryOf:
		c.checkTimerName(path+".after", trigger.Timer)
	}

	hasKeysOfPerson := len(transition.By)+len(transition.NotBy)+len(transition.Needs)+len(transition.Extends)+transition.AtMost > 0
	needsPerson := func(b BranchDef) bool { return len(b.Needs) > 0 || !b.Refuse.IsZero() }
	if hasKeysOfPerson || transition.sendsBack() || slices.ContainsFunc(transition.Choose, needsPerson) {
		c.addError("C14", path)
	}
}

// checkOpening checks that the opening leads to a state, and has no key that refers to an existing case (C14).
// Neither the holder nor the program of a task can make it, since the case has none yet.
func (c *compiler) checkOpening(open *TransitionDef) {
	if len(open.By) == 0 { // other moves default to the holder
		c.addError("C04", "open.by", "by", wantOpener)
	}
	for _, by := range []string{ByAssignee, ByProgram} {
		if i := slices.Index(open.By, by); i >= 0 {
			c.addError("C04", itemPath("open.by", i, len(open.By)), by, wantOpener)
		}
	}

	if open.To == "" && len(open.Choose) == 0 {
		c.addError("C04", "open.to", "to", wantTransition)
	}
	for i, branch := range open.Choose {
		if branch.To == "" && branch.Refuse.IsZero() { // there is no state to stay in
			c.addError("C04", indexPath("open.choose", i), "to", wantTransition)
		}
	}

	hasKeysOfLaterTransition := len(open.NotBy)+len(open.Extends)+open.AtMost > 0
	if hasKeysOfLaterTransition || open.After != nil || open.sendsBack() || open.Suspends != nil {
		c.addError("C14 open", "open")
	}
}

// checkTransitionInState runs the checks of a move that depend on its state. Their results can
// differ between the copies of a move of everywhere.
func (c *compiler) checkTransitionInState(def *StateDef, state *State, transition *Transition) {
	for i := range transition.Branches {
		branch := &transition.Branches[i]
		if branch.To == state.Name {
			c.addError("C11", branch.path+".to")
		}
		if branch.SendsBack && branch.Stays() {
			c.addError("C29 stays", branch.path)
		}
	}

	if transition.triggeredBy(TriggerExpiry) && len(state.Within.Limits) == 0 {
		c.addError("C16", transition.path)
	}
	c.checkExtensions(def, transition)
	c.checkGrounds(transition)
}

// checkGrounds checks that a move needs what the law requires on the slips it issues (C33). A
// refusal, a supplement request and an apology need grounds. A supplement request also needs
// the list of missing documents, and an apology exactly one new date.
func (c *compiler) checkGrounds(transition *Transition) {
	// The engine makes a move for the parent case, even if a person may make the same move too.
	isMadeByEngine := transition.Automatic() || slices.Contains(transition.By, ByParent)

	for i := range transition.Branches {
		branch := &transition.Branches[i]
		if !branch.Refuse.IsZero() {
			continue // the command is rejected, so nothing is issued
		}
		issues := slices.Concat(transition.Issues, branch.Issues)

		// An attachment is the file that the case has for a declared document. If the engine had to issue one, nobody
		// could be told that the file is missing.
		attachment := slices.IndexFunc(issues, IssuedDocument.IsAttachment)
		if attachment >= 0 && isMadeByEngine {
			c.addError("C04", branch.path, string(issues[attachment]), wantPerson)
		}

		refuses := slices.Contains(issues, Refusal)
		asksForMore := slices.Contains(issues, SupplementRequest)
		apologises := slices.Contains(issues, Apology)
		content := c.slipContentOf(slices.Concat(transition.Needs, branch.Needs))
		switch {
		case (refuses || asksForMore || apologises) && !content.hasGrounds:
			c.addError("C33", branch.path)
		case asksForMore && !content.hasMissingDocuments:
			c.addError("C33 lacks", branch.path)
		case apologises && !content.hasOneDate:
			c.addError("C33 date", branch.path)
		}
	}
}

// slipContent is what every command for a branch must carry, and so can be printed on the slips that it issues.
type slipContent struct {
	hasGrounds          bool // a reason or a document
	hasMissingDocuments bool
	hasOneDate          bool
}

// slipContentOf returns what the needs of a branch guarantee.
func (c *compiler) slipContentOf(needs []Need) slipContent {
	var content slipContent
	requiredDates := 0
	hasOptionalDate := false

	for _, need := range needs {
		field := c.def.field(need.Name)
		isDate := field != nil && (field.Type == Date || field.Type == Instant)
		switch {
		case isDate && need.Optional:
			hasOptionalDate = true
		case isDate:
			requiredDates++
		case need.Optional: // guarantees nothing
		case need.Name == NeedLacks:
			content.hasMissingDocuments = true
		case need.Name == NeedReason, hasDocument(c.def.Documents, need.Name):
			content.hasGrounds = true
		}
	}

	// An optional date would make the promise ambiguous.
	content.hasOneDate = requiredDates == 1 && !hasOptionalDate
	return content
}

// checkParentTransitions checks that the move made when the parent case ends is unique and cannot be
// refused (C32).
func (c *compiler) checkParentTransitions(state *State) {
	parentTransitions := 0
	for _, transition := range state.Transitions {
		if !slices.Contains(transition.By, ByParent) {
			continue
		}
		parentTransitions++

		to := c.def.State(transition.Branches[0].To)
		alwaysEnds := len(transition.Branches) == 1 && to != nil && to.Outcome != ""
		canBeRefused := len(transition.Needs)+len(transition.NotBy)+transition.AtMost > 0 || transition.When != nil
		if parentTransitions > 1 || !alwaysEnds || canBeRefused {
			c.addError("C32", transition.path)
		}
	}
}
