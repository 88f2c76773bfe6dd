package procedure

import (
	"slices"

	"github.com/motcua/motcua/engine/sla"
)

// checkMoves runs checkMove on each move as the file has it, and checkOpening on the opening. It also checks the uses
// of except, and that no state has its own move for an event that everywhere gives it (C12).
func (c *compiler) checkMoves() {
	def := c.def
	if def.Open != nil { // checkHeader reports a missing opening
		c.checkMove("open", def.Open)
		c.checkOpening(def.Open)
	}

	for i := range def.Everywhere {
		move := &def.Everywhere[i]
		path := "everywhere." + move.Event
		c.checkMove(path, move)
		c.checkSet(path+".except", move.Except, c.checkStateName)
	}

	for _, state := range def.States {
		for i := range state.Moves {
			move := &state.Moves[i]
			path := "states." + state.Name + ".moves." + move.Event
			c.checkMove(path, move)
			if len(move.Except) > 0 { // the key exists only in everywhere
				c.fault("C01", path+".except", "except")
			}

			clashes := func(shared MoveDef) bool {
				return shared.Event == move.Event && !slices.Contains(shared.Except, state.Name)
			}
			if slices.ContainsFunc(def.Everywhere, clashes) {
				c.fault("C12", path)
			}
		}
	}
}

// checkMove runs the checks of a move that do not depend on its state.
func (c *compiler) checkMove(path string, move *MoveDef) {
	// A stay names no destination, and a move with choose names them in its branches.
	if move.To != "" {
		c.checkStateName(path+".to", move.To)
	}
	c.checkSet(path+".by", move.By, func(at, by string) {
		isKeyword := by == ByHolder || by == ByApplicant || by == ByParent || by == ByProgram
		if !isKeyword {
			c.checkRoleName(at, by)
		}
	})
	c.checkSet(path+".not_by", move.NotBy, c.checkEventName)
	c.checkNeedsAndIssues(path, move.Needs, move.Issues)
	// Zero stands for an absent at_most, which sets no bound.
	if move.AtMost < 0 {
		c.fault("C04", path+".at_most", "at_most", wantCount)
	}

	c.checkChoose(path, move)
	c.checkTrigger(path, move)
	c.checkExtendsKey(path, move.Extends)
	c.checkSuspension(path, move)
}

// checkExtendsKey checks that each extension names a timer, only once, and adds an amount of time. Whether it suits
// the limit that it extends can depend on the state, so checkExtensions checks that, and also reports an until.
func (c *compiler) checkExtendsKey(path string, extensions []Extension) {
	for i, extension := range extensions {
		at := path + ".extends." + extension.Timer
		if extension.Timer != sla.Step {
			c.checkTimerName(at, extension.Timer)
		}
		if extension.Limit.Until == "" && !isAmount(extension.Limit) {
			c.fault("C04", at, "extends", wantKind)
		}

		hasSameTimer := func(earlier Extension) bool { return earlier.Timer == extension.Timer }
		if slices.ContainsFunc(extensions[:i], hasSameTimer) {
			c.fault("C10", at)
		}
	}
}

// checkSuspension checks that a suspension has either a limit or a reason (C04), and that its move is not
// automatic and stays in its state (C27).
func (c *compiler) checkSuspension(path string, move *MoveDef) {
	suspension := move.Suspends
	if suspension == nil {
		return
	}

	hasLimit := suspension.Limit != sla.Limit{}
	hasReason := !suspension.Reason.IsZero()
	switch {
	case hasLimit == hasReason:
		c.fault("C04", path+".suspends", "suspends", wantLimit)
	case hasLimit:
		c.checkLimit(path+".suspends", suspension.Limit)
	}

	if len(move.destinations()) > 0 || move.After != nil {
		c.fault("C27", path)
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
			c.fault("C04", indexPath(path+".needs", i), need.Name, need.Name+"? (by: parent)")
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
func (c *compiler) checkChoose(path string, move *MoveDef) {
	count := len(move.Choose)
	if count == 0 {
		return
	}

	isMisordered := false
	for i, branch := range move.Choose {
		isUnguarded := branch.When == ""
		isLast := i == count-1
		if isUnguarded != isLast {
			isMisordered = true
		}

		at := indexPath(path+".choose", i)
		// A branch that refuses rejects the command, so nothing else in it could take effect.
		hasEffect := branch.To != "" || branch.SendsBack || len(branch.Needs) > 0 || len(branch.Issues) > 0
		if !branch.Refuse.IsZero() && hasEffect {
			c.fault("C13 refuse", at)
		}
		if branch.To != "" {
			c.checkStateName(at+".to", branch.To)
		}
		c.checkNeedsAndIssues(at, branch.Needs, branch.Issues)
	}

	// These faults share a path and a code, so only the most basic one is reported.
	switch {
	case move.To != "":
		c.fault("C13 to", path+".choose")
	case count == 1:
		c.fault("C13 few", path+".choose")
	case isMisordered:
		c.fault("C13", path+".choose")
	}

	// A return must lead to another state. buildBranches passes sends_back on only to branches with a destination, so
	// checkMoveInState would miss a move that has none.
	if move.SendsBack && len(move.destinations()) == 0 {
		c.fault("C29 stays", path)
	}
}

// checkTrigger checks after, and that an automatic move has no keys that only apply to a
// person (C14).
func (c *compiler) checkTrigger(path string, move *MoveDef) {
	trigger := move.After
	if trigger == nil {
		return
	}

	switch trigger.Kind {
	case TriggerLimit:
		c.checkLimit(path+".after", trigger.Limit)
	case TriggerExpiryOf:
		c.checkTimerName(path+".after", trigger.Timer)
	}

	hasKeysOfPerson := len(move.By)+len(move.NotBy)+len(move.Needs)+len(move.Extends)+move.AtMost > 0
	needsPerson := func(b BranchDef) bool { return len(b.Needs) > 0 || !b.Refuse.IsZero() }
	if hasKeysOfPerson || move.sendsBack() || slices.ContainsFunc(move.Choose, needsPerson) {
		c.fault("C14", path)
	}
}

// checkOpening checks that the opening leads to a state, and has no key that refers to an existing case (C14).
// Neither the holder nor the program of a task can make it, since the case has none yet.
func (c *compiler) checkOpening(open *MoveDef) {
	if len(open.By) == 0 { // other moves default to the holder
		c.fault("C04", "open.by", "by", wantOpener)
	}
	for _, by := range []string{ByHolder, ByProgram} {
		if i := slices.Index(open.By, by); i >= 0 {
			c.fault("C04", itemPath("open.by", i, len(open.By)), by, wantOpener)
		}
	}

	if open.To == "" && len(open.Choose) == 0 {
		c.fault("C04", "open.to", "to", wantMove)
	}
	for i, branch := range open.Choose {
		if branch.To == "" && branch.Refuse.IsZero() { // there is no state to stay in
			c.fault("C04", indexPath("open.choose", i), "to", wantMove)
		}
	}

	hasKeysOfLaterMove := len(open.NotBy)+len(open.Extends)+open.AtMost > 0
	if hasKeysOfLaterMove || open.After != nil || open.sendsBack() || open.Suspends != nil {
		c.fault("C14 open", "open")
	}
}

// checkMoveInState runs the checks of a move that depend on its state. Their results can
// differ between the copies of a move of everywhere.
func (c *compiler) checkMoveInState(def *StateDef, state *State, move *Move) {
	for i := range move.Branches {
		branch := &move.Branches[i]
		if branch.To == state.Name {
			c.fault("C11", branch.path+".to")
		}
		if branch.SendsBack && branch.Stays() {
			c.fault("C29 stays", branch.path)
		}
	}

	if move.triggeredBy(TriggerExpiry) && len(state.Within.Limits) == 0 {
		c.fault("C16", move.path)
	}
	c.checkExtensions(def, move)
	c.checkGrounds(move)
}

// checkGrounds checks that a move needs what the law requires on the slips it issues (C33). A
// refusal, a supplement request and an apology need grounds. A supplement request also needs
// the list of missing documents, and an apology exactly one new date.
func (c *compiler) checkGrounds(move *Move) {
	// The engine makes a move for the parent case, even if a person may make the same move too.
	isMadeByEngine := move.Automatic() || slices.Contains(move.By, ByParent)

	for i := range move.Branches {
		branch := &move.Branches[i]
		if !branch.Refuse.IsZero() {
			continue // the command is rejected, so nothing is issued
		}
		issues := slices.Concat(move.Issues, branch.Issues)

		// An attachment is the file that the case has for a declared document. If the engine had to issue one, nobody
		// could be told that the file is missing.
		attachment := slices.IndexFunc(issues, IssuedDocument.IsAttachment)
		if attachment >= 0 && isMadeByEngine {
			c.fault("C04", branch.path, string(issues[attachment]), wantPerson)
		}

		refuses := slices.Contains(issues, Refusal)
		asksForMore := slices.Contains(issues, SupplementRequest)
		apologises := slices.Contains(issues, Apology)
		content := c.slipContentOf(slices.Concat(move.Needs, branch.Needs))
		switch {
		case (refuses || asksForMore || apologises) && !content.hasGrounds:
			c.fault("C33", branch.path)
		case asksForMore && !content.hasMissingDocuments:
			c.fault("C33 lacks", branch.path)
		case apologises && !content.hasOneDate:
			c.fault("C33 date", branch.path)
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

// checkParentMoves checks that the move made when the parent case ends is unique and cannot be
// refused (C32).
func (c *compiler) checkParentMoves(state *State) {
	parentMoves := 0
	for _, move := range state.Moves {
		if !slices.Contains(move.By, ByParent) {
			continue
		}
		parentMoves++

		to := c.def.State(move.Branches[0].To)
		alwaysEnds := len(move.Branches) == 1 && to != nil && to.Outcome != ""
		canBeRefused := len(move.Needs)+len(move.NotBy)+move.AtMost > 0 || move.When != nil
		if parentMoves > 1 || !alwaysEnds || canBeRefused {
			c.fault("C32", move.path)
		}
	}
}
