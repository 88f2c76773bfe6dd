package procedure

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/sla"
)

// checkTransitions validates every transition as it is written in the file. That covers the transition that opens a
// case, each state's own transitions, and the transitions under "everywhere", which all open states share.
//
// A state must not declare an event that it already gets from "everywhere" (error C12). The shared transition can
// exclude the state with its "except" key.
func (c *compiler) checkTransitions() {
	def := c.def
	if def.Open != nil { // checkHeader reports a missing opening transition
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
			if len(transition.Except) > 0 { // "except" is valid only under "everywhere"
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

// checkTransition validates the keys of one transition, such as its target, its inputs and who may make it. The path
// parameter locates the transition in the file. Checks that depend on the transition's state are in
// checkTransitionInState.
func (c *compiler) checkTransition(path string, transition *TransitionDef) {
	// To is empty if the transition keeps the state, or if its branches name the targets.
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
	// Zero is valid: it means that "at_most" is absent and there is no maximum.
	if transition.AtMost < 0 {
		c.addError("C04", path+".at_most", "at_most", wantCount)
	}

	c.checkChoose(path, transition)
	c.checkTrigger(path, transition)
	c.checkExtendsKey(path, transition.Extends)
	c.checkSuspension(path, transition)
}

// checkExtendsKey validates a transition's "extends" key, which lets the transition add time to timers. Each item must
// name a declared timer or the state's own time limit, and give an amount such as "2 working days". No name may appear
// twice.
//
// The rules that depend on the transition's state are in checkExtensions.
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

// checkSuspension validates the "suspends" key of a transition that puts a case on hold. The key must either give a
// maximum duration or say in words what the case waits for, but not both (error C04). The transition must not be
// automatic or change the case's state (error C27).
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

// checkNeedsAndIssues validates the inputs (needs) of a transition or branch, and the documents that it gives to the
// applicant (issues). Each name must be declared or built in, and must appear only once in its list.
func (c *compiler) checkNeedsAndIssues(path string, needs []Need, issues []IssuedDocument) {
	needed := mapSlice(needs, func(n Need) string { return n.Name })
	c.checkSet(path+".needs", needed, func(at, name string) {
		switch {
		case name != FieldOf(name):
			c.addError("C105 cell", at, name)
		case name != NeedReason && name != NeedLacks: // these two are built in, and need no declaration
			c.checkNeed(at, name)
		}
	})

	// A field that only a parent case can set must be optional, because otherwise nobody else could make the
	// transition.
	for i, need := range needs {
		field := c.def.field(need.Name)
		if field != nil && field.By == ByParent && !need.Optional {
			c.addError("C04", indexPath(path+".needs", i), need.Name, need.Name+"? (by: parent)")
		}
	}

	// Each item is either a declared document or a built-in form, such as a receipt.
	c.checkSet(path+".issues", toStrings(issues), func(at, name string) {
		if document, _ := IssuedDocument(name).Document(); !hasDocument(c.def.Documents, document) {
			c.checkOneOf(at, IssuedDocument(name), issuedDocuments)
		}
	})
}

// checkChoose validates the branches listed under a transition's "choose" key. A case takes the first branch whose
// condition is true.
//
// There must be at least two branches. The last is the default and must have no condition, and every other branch must
// have one. Violations of these rules are error C13.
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
		// If Refuse is set, the command is rejected, so nothing else in the branch could take effect.
		hasEffect := branch.To != "" || branch.SendsBack || len(branch.Needs) > 0 || len(branch.Issues) > 0
		if !branch.Refuse.IsZero() && hasEffect {
			c.addError("C13 refuse", at)
		}
		if branch.To != "" {
			c.checkStateName(at+".to", branch.To)
		}
		c.checkNeedsAndIssues(at, branch.Needs, branch.Issues)
	}

	// These errors have the same path and code, so report only the most basic one.
	switch {
	case transition.To != "":
		c.addError("C13 to", path+".choose")
	case count == 1:
		c.addError("C13 few", path+".choose")
	case isMisordered:
		c.addError("C13", path+".choose")
	}

	// A transition marked "sends_back" must lead to another state. Check here that some branch does. Otherwise no
	// compiled branch would inherit the mark, and checkTransitionInState would miss the mistake.
	if transition.SendsBack && len(transition.destinations()) == 0 {
		c.addError("C29 stays", path)
	}
}

// checkTrigger validates the "after" key, which makes a transition happen automatically. Such a transition must not
// have keys that only make sense for a person, such as who may make it ("by") or what they must enter ("needs"). That
// is error C14.
func (c *compiler) checkTrigger(path string, transition *TransitionDef) {
	trigger := transition.After
	if trigger == nil {
		return
	}

	atMost := transition.AtMost
	switch trigger.Kind {
	case TriggerEvery:
		atMost = 0 // the key is allowed here, and ends the repeats
		if !isAmount(trigger.Limit) {
			c.addError("C04", path+".after", "after", wantAmount)
		}
	case TriggerLimit:
		c.checkLimit(path+".after", trigger.Limit)
	case TriggerExpiryOf:
		c.checkTimerName(path+".after", trigger.Timer)
	}

	hasKeysOfPerson := len(transition.By)+len(transition.NotBy)+len(transition.Needs)+
		len(transition.Extends)+atMost > 0
	needsPerson := func(b BranchDef) bool { return len(b.Needs) > 0 || !b.Refuse.IsZero() }
	if hasKeysOfPerson || transition.sendsBack() || slices.ContainsFunc(transition.Choose, needsPerson) {
		c.addError("C14", path)
	}
}

// checkOpening validates the transition that opens a new case. It must say who may open the case, and must lead to a
// state. It cannot be made by the case's assignee or by a task's program, because a new case has neither. It also must
// not have keys that presuppose an existing case, such as "sends_back" (error C14).
func (c *compiler) checkOpening(open *TransitionDef) {
	if len(open.By) == 0 { // "by" is required here, whereas other transitions default to the assignee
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

// checkTransitionInState runs the checks of a transition that depend on its state. For example, a transition that fires
// when the state's time limit expires needs a state that has a limit. The def parameter is the same state as written in
// the file.
//
// A transition that several states share is checked once for each state, and may be valid in only some of them.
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
	if transition.Repeats() && !c.m.OnlyReminds(transition) {
		c.addError("C90", transition.path)
	}
	c.checkExtensions(def, transition)
	c.checkGrounds(transition)
}

// checkGrounds checks that a transition collects the details that the law requires on the forms that it issues to the
// applicant. It reports error C33 if one of these inputs is absent or optional:
//
//   - A refusal, a request for missing documents and an apology for a delay all need grounds: a reason or a document.
//   - A request for missing documents also needs the list of those documents.
//   - An apology also needs exactly one new due date.
func (c *compiler) checkGrounds(transition *Transition) {
	// The engine also makes a transition marked "by: parent", when the parent case ends.
	isMadeByEngine := transition.Automatic() || slices.Contains(transition.By, ByParent)

	for i := range transition.Branches {
		branch := &transition.Branches[i]
		if !branch.Refuse.IsZero() {
			continue // the command is rejected, so nothing is issued
		}
		issues := slices.Concat(transition.Issues, branch.Issues)

		// Only a person may send the applicant an uploaded file (an attachment). If the engine did so and the file were
		// missing, nobody would see the error.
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

// slipContent says which details are sure to be available for printing on a slip. A slip is a form that a transition
// issues to the applicant, such as a refusal. The details come from the transition's required inputs.
type slipContent struct {
	hasGrounds          bool // a reason or a document
	hasMissingDocuments bool
	hasOneDate          bool
}

// slipContentOf works out which details a transition can print on a slip, given the transition's inputs. It looks for
// grounds (a reason or a document), a list of missing documents, and exactly one date. Optional inputs do not count,
// because they may be left empty.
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
		case need.Optional:
		case need.Name == NeedLacks:
			content.hasMissingDocuments = true
		case need.Name == NeedReason, hasDocument(c.def.Documents, need.Name):
			content.hasGrounds = true
		}
	}

	// An apology for a delay prints its date input as the new due date. A second date input, even an optional one,
	// would make that ambiguous.
	content.hasOneDate = requiredDates == 1 && !hasOptionalDate
	return content
}

// checkParentTransitions validates a state's transitions that are marked "by: parent". The engine makes such a
// transition in a child case when the parent case ends, so it must never fail. A state may have at most one. It must
// lead directly to a final state, with no inputs or conditions. Violations are error C32.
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
