package procedure

import (
	"slices"

	"github.com/motcua/motcua/engine/i18n"
)

// checkGraph runs the checks that need the whole compiled state machine, such as whether every state is reachable. The
// checks assume that every name in the procedure is declared, so call checkGraph only after verifying that.
func (c *compiler) checkGraph() {
	g := newGraph(c.m)
	c.checkReachable(g)
	c.checkEnds(g)
	c.checkCycles(g)
	c.checkReturns(g)
	c.checkNotBy(g)
	c.checkJoins(g)
	c.checkSupplements(g)

	spans := c.checkTimerSpans(g)
	// checkKnown reports uses of fields that may have no value yet. Skip it for a generated child procedure, whose
	// initial inputs are all optional and so would all look unset. The child's conditions were already checked in the
	// parent procedure.
	if !c.isDerived {
		c.checkKnown(g)
	}
	c.checkLateFacts(g, spans) // must follow checkKnown, so that a condition is not reported by both
	c.checkTimedWaits(g)
	c.checkDesignedPaths(g, spans)

	c.checkApplicant()
	c.checkUsed()
	c.checkDependencies()
	c.checkLaw()
	c.checkSilentFaults(g)
}

// checkReachable reports error C08 for each state that no case can reach.
func (c *compiler) checkReachable(g *graph) {
	for i, s := range g.states {
		if !g.reached[i] {
			c.addError("C08", "states."+s.Name)
		}
	}
}

// checkEnds reports error C09 for each state in which a case could get stuck. From every reachable state, some path
// must lead to a final state using only transitions that are always available. Withdrawing or cancelling the case does
// not count as a way out.
func (c *compiler) checkEnds(g *graph) {
	ends := make([]bool, len(g.states))
	for s, state := range g.states {
		ends[s] = state.Final() && state.Outcome != Withdrawn && state.Outcome != Cancelled
	}

	canEnd := g.reachBack(ends, func(e edge) bool { return c.whyNotAlwaysPossible(e).IsZero() })
	for s, state := range g.states {
		if !g.reached[s] || state.Final() || canEnd[s] {
			continue
		}

		var reasons []i18n.Text
		for _, e := range g.out[s] {
			if reason := c.whyNoWayOut(e, g.states[e.to]); !slices.Contains(reasons, reason) {
				reasons = append(reasons, reason)
			}
		}
		c.add(Diagnostic{Code: "C09", Path: "states." + state.Name, Hint: i18n.Join(reasons, "; ")})
	}
}

// whyNoWayOut explains why e, which leads to the state to, does not count for a state in which a case can get stuck.
func (c *compiler) whyNoWayOut(e edge, to *State) i18n.Text {
	reason := c.whyNotAlwaysPossible(e)
	switch {
	case to.Outcome == Withdrawn || to.Outcome == Cancelled:
		reason = i18n.T("it only withdraws or cancels the case")
	case reason.IsZero():
		reason = i18n.T("a case can also get stuck in “%s”", to.Name)
	}
	return i18n.T("“%s” does not count, because %s", e.transition.Event, reason)
}

// whyNotAlwaysPossible returns why a case may be unable to make the transition of e. It returns the zero Text if the
// transition is possible whatever has happened before. A condition that merely chooses between the transition's
// branches is no obstacle.
func (c *compiler) whyNotAlwaysPossible(e edge) i18n.Text {
	transition := e.transition
	isOnlyByParent := slices.Equal(transition.By, []string{ByParent})

	switch {
	case transition.When != nil:
		return i18n.T("its condition under when may be false")
	case transition.AtMost > 0:
		return i18n.T("at_most limits how often it can be made")
	// The parent case may never end, nor a child case. A timer may never expire, and the applicant may never come.
	case isOnlyByParent, transition.triggeredBy(TriggerAnyChild, TriggerExpiryOf, TriggerSupplied, TriggerFailure):
		return i18n.T("it waits for something that may never happen")
	case e.branch.SendsBack && c.m.LoopPolicy != nil:
		return i18n.T("loop_policy may refuse it")
	}
	return i18n.Text{}
}

// checkSupplements validates the states that wait for a supplement, meaning missing documents that the applicant was
// asked to supply. It reports error C45 if either of these rules is broken:
//
//   - Such a state must have exactly one transition that continues the case, so that the next step is clear when the
//     documents arrive.
//   - A transition with "after: supplied" fires when the documents arrive. It is allowed only in a state that a case
//     enters by asking for them. A request made while opening the case does not count.
func (c *compiler) checkSupplements(g *graph) {
	requested := make([]bool, len(g.states))
	for s := range g.states {
		for _, e := range g.out[s] {
			if slices.Contains(e.transition.Issues, SupplementRequest) ||
				slices.Contains(e.branch.Issues, SupplementRequest) {
				// Mark the target as a state that is entered by asking for documents, unless the source is unreachable.
				// That can clear an earlier mark, but a procedure with an unreachable state is rejected anyway (C08).
				requested[e.to] = g.reached[s]
			}
		}
	}

	for s, state := range g.states {
		hasTrigger := slices.ContainsFunc(state.Transitions, func(m *Transition) bool {
			return m.triggeredBy(TriggerSupplied)
		})
		// A state waits for documents if it has an "after: supplied" transition, or if it both follows a request for
		// them and waits for the applicant. Skip any other state, such as one that waits for the result to be
		// collected.
		waitsForDocuments := requested[s] && state.WaitsFor == WaitsForApplicant
		if !hasTrigger && !waitsForDocuments {
			continue
		}

		if !requested[s] || c.m.SupplementTransition(state) == nil {
			c.addError("C45", "states."+state.Name+".transitions", state.Name)
		}
	}
}

// checkCycles reports two kinds of loop in the state machine.
//
// A loop that has only automatic transitions is error C17.
//
// A loop in which a case could circle for ever while seeming to make progress is error C28. To avoid that error, at
// least one transition in the loop must:
//
//   - be marked "sends_back"; or
//   - be limited by "at_most"; or
//   - end a wait, such as a wait for the applicant. A transition by which another office finishes delegated work does
//     not qualify.
func (c *compiler) checkCycles(g *graph) {
	isAutomatic := func(e edge) bool { return e.transition.Automatic() }
	for _, loop := range g.cycles(isAutomatic) {
		c.addError("C17", loop.closing.transition.path, g.format(loop.states))
	}

	looksLikeProgress := func(e edge) bool {
		from := g.states[e.from]
		isWork := from.WaitsFor == "" || from.IsOfficeTransition(e.transition)
		return !e.branch.SendsBack && e.transition.AtMost == 0 && isWork
	}
	for _, loop := range g.cycles(looksLikeProgress) {
		c.addError("C28", loop.closing.transition.path, g.format(loop.states))
	}
}

// checkReturns validates the transitions marked "sends_back", which return a case to an earlier step. It reports error
// C29 if no path leads from the target back to the source state, because the target is then not an earlier step.
func (c *compiler) checkReturns(g *graph) {
	for s := range g.states {
		if !g.reached[s] { // reported as C08
			continue
		}
		for _, e := range g.out[s] {
			if !e.branch.SendsBack {
				continue
			}

			canComeBack := g.reach([]int{e.to}, nil)[e.from]
			if !canComeBack {
				c.addError("C29", e.branch.path)
			}
		}
	}
}

// checkNotBy validates the "not_by" lists, which enforce separation of duties: whoever performed a listed event may not
// make the transition. It reports error C23 if a listed event cannot have happened before the transition.
//
// A transition declared under "everywhere" belongs to many states. It is valid if the event can precede at least one of
// those states.
func (c *compiler) checkNotBy(g *graph) {
	// Every state's copy of an "everywhere" transition has the same path, so the copies share one map key.
	type exclusion struct{ transitionPath, event string }
	possible := map[exclusion]bool{}
	for s, state := range g.states {
		for _, transition := range state.Transitions {
			for _, event := range transition.NotBy {
				if g.canPrecede(s, event) {
					possible[exclusion{transition.path, event}] = true
				}
			}
		}
	}

	// Each copy of an "everywhere" transition reports the same error. sortDiagnostics removes the duplicates.
	for _, state := range g.states {
		for _, transition := range state.Transitions {
			for _, event := range transition.NotBy {
				if !possible[exclusion{transition.path, event}] {
					c.addError("C23", transition.path+".not_by", event)
				}
			}
		}
	}
}

// canPrecede reports whether the given event can happen before a case reaches the target state, which is given by its
// index. The event may be OpenEvent, which opens the case.
//
// It is used for rules such as "whoever drafted may not sign". Automatic transitions are therefore ignored, because no
// person makes them.
func (g *graph) canPrecede(target int, event string) bool {
	if event == OpenEvent {
		return g.reached[target]
	}

	for s, state := range g.states {
		transition := state.Transition(event)
		if transition == nil || transition.Automatic() || !g.reached[s] {
			continue
		}

		var statesAfter []int
		for _, e := range g.out[s] {
			if e.transition == transition {
				statesAfter = append(statesAfter, e.to)
			}
		}
		if transition.canStay() { // the graph has no edge for a transition that keeps the state
			statesAfter = append(statesAfter, s)
		}

		if g.reach(statesAfter, nil)[target] {
			return true
		}
	}
	return false
}

// checkJoins checks that a procedure waits for the child cases that it opens. Otherwise a case could end before its
// child has answered (error C31).
//
// It also reports the opposite mistake: a transition waits for child cases, but none can have been opened (error C16).
func (c *compiler) checkJoins(flow *graph) {
	waitsForChildren := func(m *Transition) bool { return m.triggeredBy(TriggerAllChildren, TriggerAnyChild) }

	mayHaveChildren := make([]bool, len(flow.states))
	for opener, state := range flow.states {
		// A state that delegates its work to another office gets a generated child. Skip that child, because it
		// triggers the parent's next transition itself.
		if !slices.ContainsFunc(state.Opens, func(child Child) bool { return !child.IsSteps() }) {
			continue
		}

		isAwaited := false
		for later, isReachable := range flow.reach([]int{opener}, nil) {
			if !isReachable {
				continue
			}
			if flow.reached[opener] { // an unreachable state opens no children
				mayHaveChildren[later] = true
			}
			if slices.ContainsFunc(flow.states[later].Transitions, waitsForChildren) {
				isAwaited = true
			}
		}
		if !isAwaited {
			c.addError("C31", "states."+state.Name+".opens")
		}
	}

	for s, state := range flow.states {
		for _, transition := range state.Transitions {
			// The procedure may let officers ask another office for advice, which opens a child case that no state
			// declares. "after: all children" waits for such a child, but "after: any child" does not.
			mayAwaitChosen := transition.triggeredBy(TriggerAllChildren) && c.def.allowsAdvisoryOpinion()
			waitsInVain := waitsForChildren(transition) && !mayHaveChildren[s] && !mayAwaitChosen
			if waitsInVain && flow.reached[s] { // an unreachable state is reported as C08
				c.addError("C16 children", transition.path)
			}
		}
	}
}

// checkUsed reports warning C36 for each role, document or field that is declared but never used. Unused timers are not
// checked here: checkTimerSpans reports a timer that never starts.
func (c *compiler) checkUsed() {
	var used usedNames
	for _, formula := range c.m.Formulas {
		used.facts = append(used.facts, formula.Field.Name)
		used.addGuard(formula.expression)
	}
	for _, timer := range c.m.Timers {
		used.addBudget(timer.Within)
	}
	if c.m.TakesPayments() { // the built-in commands use it
		used.facts = append(used.facts, FeePaid)
	}
	// Open is nil only in an invalid definition.
	if c.m.Open != nil {
		used.addTransition(c.m.Open)
	}
	for _, state := range c.m.States {
		used.addState(state)
	}

	warnIfUnused := func(prefix, name string, mentioned []string) {
		if !slices.Contains(mentioned, name) {
			c.warn("C36", prefix+name)
		}
	}
	for _, role := range c.m.Roles {
		warnIfUnused("roles.", role.Name, used.roles)
	}
	for _, doc := range c.m.Documents {
		warnIfUnused("documents.", doc.Name, used.facts)
	}
	for _, field := range c.m.Fields {
		warnIfUnused("data.", field.Name, used.facts)
	}
}

// usedNames collects the names that a procedure's rules refer to, so that checkUsed can find unused declarations. The
// lists may contain duplicates and empty strings.
type usedNames struct {
	roles []string
	facts []string // documents and fields
}

// addState adds to u the roles, documents and fields that a state refers to, so that they are not reported as unused.
// It includes those in the state's time limits, steps, child cases and transitions.
//
// Sending a document to the applicant does not count as a use. Unless some transition also takes the document as input,
// there is never a file to send.
func (u *usedNames) addState(state *State) {
	u.roles = append(u.roles, state.Owner)
	u.roles = append(u.roles, state.ForwardTo...)
	u.addBudget(state.Within)

	for _, step := range state.Steps {
		u.roles = append(u.roles, step.Owner)
		u.addBudget(step.Within)
		u.addNeeds(step.Needs)
	}
	for i := range state.Opens {
		u.addChild(&state.Opens[i])
	}
	for _, transition := range state.Transitions {
		u.addTransition(transition)
	}
}

// addChild adds to u the roles, documents and fields that a child case's declaration refers to, so that they are not
// reported as unused. Examples are the role that handles the child, and the fields that are copied to it.
func (u *usedNames) addChild(child *Child) {
	u.facts = append(u.facts, child.ForEach)
	if child.IsAtField {
		u.facts = append(u.facts, child.At)
	} else {
		u.roles = append(u.roles, child.At)
	}
	// A state that delegates its work to another office gets a generated child. That child receives every document and
	// field, so counting those would hide unused names. addState already covers everything else that it uses.
	if child.IsSteps() {
		return
	}

	u.addGuard(child.When)
	u.addBudget(child.Within)

	// With and Returns map names in the parent's procedure to and from names in the child's. Record only the parent's
	// names.
	for _, pair := range child.With {
		u.facts = append(u.facts, pair.From)
	}
	for _, pair := range child.Returns {
		u.facts = append(u.facts, pair.To)
	}
}

func (u *usedNames) addTransition(transition *Transition) {
	u.roles = append(u.roles, transition.By...)
	u.addGuard(transition.When)
	u.addNeeds(transition.Needs)

	if transition.After != nil {
		u.facts = append(u.facts, transition.After.Limit.Field())
	}
	if transition.Suspends != nil {
		u.facts = append(u.facts, transition.Suspends.Limit.Field())
	}

	for _, branch := range transition.Branches {
		u.addGuard(branch.When)
		u.addNeeds(branch.Needs)
	}
}

func (u *usedNames) addBudget(budget Budget) {
	for _, guarded := range budget.Limits {
		u.addGuard(guarded.When)
		u.facts = append(u.facts, guarded.Limit.Field())
	}
}

func (u *usedNames) addGuard(guard *Guard) {
	if guard != nil {
		u.facts = append(u.facts, guard.fields...)
	}
}

func (u *usedNames) addNeeds(needs []Need) {
	for _, need := range needs {
		u.facts = append(u.facts, need.Name)
	}
}

// checkTimedWaits reports warning C47 for a state that is really a wait, but is not declared with "waits_for". In such
// a state no officer can take the case forward, and only an automatic transition does. Without "waits_for", the time
// spent there would count as the unit's working time.
//
// It reports warning C79 for a state in which an officer has a way forward, but only once a period has expired.
func (c *compiler) checkTimedWaits(g *graph) {
	isOffice := func(by string) bool { return by != ByApplicant && by != ByParent }

	for s, state := range g.states {
		if !state.Works() { // the state is final, or is already declared as a wait
			continue
		}

		advancesAutomatically := false
		officeCanAdvance := false
		for _, e := range g.out[s] {
			to := g.states[e.to]
			endsWithoutResult := to.Final() && to.Outcome != Done
			switch {
			case e.transition.everywhere || e.branch.SendsBack: // does not take the case forward
			case e.transition.Automatic():
				advancesAutomatically = true
			// Ending the case without a result, or asking the applicant for missing documents, does not take the case
			// forward either.
			case endsWithoutResult || e.transition.MayIssue(SupplementRequest):
			case slices.ContainsFunc(e.transition.By, isOffice):
				officeCanAdvance = true
			}
		}

		if advancesAutomatically && !officeCanAdvance {
			c.warn("C47", "states."+state.Name, state.Name)
			continue
		}
		if hasErrors(c.diagnostics) || hasErrors(c.readDiagnostics) { // a faulty condition cannot be evaluated
			continue
		}
		if period := c.m.barringPeriod(state); period != "" {
			c.warn("C79", "states."+state.Name, state.Name, period)
		}
	}
}
