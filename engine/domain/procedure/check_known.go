package procedure

import (
	"slices"
	"strings"
)

// nameSet is a set of names of documents and fields.
type nameSet []string

// with returns a copy of n to which the given names have been added.
func (n nameSet) with(more ...string) nameSet { return slices.Concat(n, more) }

// checkKnown reports error C21 wherever a procedure uses a field or document that may not have a value yet. It checks
// guards, time limits and the values passed to child cases.
//
// A field or document is "known" in a state if it gets a value on every path to that state. For example, an earlier
// transition may require it as input, or an earlier guard may test it with has(). A value that a child case returns is
// not known, because the child may still be open or may have ended without it.
func (c *compiler) checkKnown(flow *graph) {
	knownByState := flow.knownNames()
	for s, state := range flow.states {
		if !flow.reached[s] { // reported as C08; nothing is known there, so valid uses would be reported too
			continue
		}
		check := knownCheck{c: c, g: flow, state: s}
		known := knownByState[s]
		path := "states." + state.Name

		// Limits and children are evaluated when a case enters the state.
		check.checkBudget(path+".within", state.Within, known)
		if c.def.isAtField(state.At) { // the field's value chooses the district that does the work, so it must be known
			check.require(path+".at", known, state.At)
		}
		for _, step := range state.Steps {
			check.checkBudget(path+".steps."+step.Name+".within", step.Within, known)
		}
		for _, child := range state.Opens {
			childPath := child.path(state)
			check.checkGuard(childPath+".when", child.When, known)
			// The child opens only if its guard is true, so fields that the guard tests with has() are known.
			check.checkChild(childPath, child, known.with(ensuredBy(child.When)...))
		}
		for _, timer := range c.m.Timers {
			if timer.startsIn(flow, s) { // a timer chooses its limit when it starts
				check.checkBudget("timers."+timer.Name+".within", timer.Within, known)
			}
		}

		for _, transition := range state.Transitions {
			check.checkTransition(transition, known)
		}
	}

	// Check the transition that opens a case, before which nothing is known. It is nil only in an invalid definition.
	if c.m.Open != nil {
		check := knownCheck{c: c, g: flow, state: noState}
		check.checkTransition(c.m.Open, nil)
	}
}

// checkLateFacts looks for fields that are filled in too late to affect a time limit. Suppose that a timer allows 5
// days if a case is urgent, and 10 days otherwise. The choice is made once, when the timer starts, so marking the case
// urgent afterwards has no effect.
//
// The problem is reported as C46. It is an error if the field can never be filled in time, and otherwise a warning.
// spans gives, for each timer, the states in which it may be active.
func (c *compiler) checkLateFacts(g *graph, spans []timerSpan) {
	known := g.knownNames()

	for i, timer := range c.m.Timers {
		if len(timer.Restarts) > 0 { // a restart chooses the limit again, so a later value can still have an effect
			continue
		}
		c.checkLateFactsOf(g, known, runningLimit{
			path:     "timers." + timer.Name + ".within",
			budget:   timer.Within,
			startsIn: func(s int) bool { return timer.startsIn(g, s) },
			isDuring: func(s int, _ *Transition) bool { return spans[i].on[s] },
		})
	}

	// A state's limit keeps running only during transitions that stay in that state.
	for i, state := range g.states {
		c.checkLateFactsOf(g, known, runningLimit{
			path:     "states." + state.Name + ".within",
			budget:   state.Within,
			startsIn: func(s int) bool { return s == i },
			isDuring: func(s int, transition *Transition) bool { return s == i && transition.canStay() },
		})
	}
}

// runningLimit describes when the time limit of a timer or state starts, and what can happen while it runs. It lets
// checkLateFactsOf treat timers and states alike when it looks for fields that are filled in too late to affect the
// limit.
type runningLimit struct {
	path     string
	budget   Budget
	startsIn func(s int) bool                         // whether entering state s may start the limit
	isDuring func(s int, transition *Transition) bool // whether a transition of state s can happen while the limit runs
}

// checkLateFactsOf checks whether one time limit depends on a field that may be filled in too late. A limit with
// conditions is chosen once, when it starts. If a field in those conditions is filled in only afterwards, its value has
// no effect. That is reported as C46.
//
// known lists, for each state, the fields and documents that always have a value there.
func (c *compiler) checkLateFactsOf(flow *graph, known []nameSet, limit runningLimit) {
	limits := limit.budget.Limits
	for _, field := range c.m.Fields {
		firstReader := slices.IndexFunc(limits, func(l GuardedLimit) bool { return l.When.Reads(field.Name) })
		if firstReader < 0 {
			continue
		}

		mayBeUnknown := false
		lateEvent := "" // the first event that can supply the field while the limit runs
		for s, state := range flow.states {
			if flow.reached[s] && limit.startsIn(s) && !slices.Contains(known[s], field.Name) {
				mayBeUnknown = true
			}
			for _, transition := range state.Transitions {
				if lateEvent == "" && limit.isDuring(s, transition) && transition.accepts(field.Name) {
					lateEvent = transition.Event
				}
			}
		}
		if !mayBeUnknown || lateEvent == "" {
			continue
		}

		// Report each guard only once. If the guard reads the field without has(), checkKnown has already reported C21.
		path := itemPath(limit.path, firstReader, len(limits)) + ".when"
		if slices.ContainsFunc(c.diagnostics, func(f Diagnostic) bool { return f.Path == path }) {
			continue
		}
		c.add(Diagnostic{
			Code:    "C46",
			Path:    path,
			Args:    []string{field.Name, lateEvent},
			Warning: flow.mayKnowBefore(field.Name, limit.startsIn),
		})
	}
}

// mayKnowBefore reports whether a field can be filled in before a time limit first starts, on at least one path through
// the procedure. If not, the field is always empty at that first start. The callback takes the index of a state, and
// reports whether entering that state starts the limit.
func (g *graph) mayKnowBefore(field string, starts func(s int) bool) bool {
	acceptsField := func(transition *Transition) bool { return transition.accepts(field) }
	returnsField := func(child Child) bool {
		return slices.ContainsFunc(child.Returns, func(p Pair) bool { return p.To == field })
	}

	// Search depth first from edge e for something that can fill in the field. Stop at the states in which the limit
	// starts.
	seen := make([]bool, len(g.states))
	var supplies func(e edge) bool
	supplies = func(e edge) bool {
		// Test this first, because the transition that starts the limit can itself supply the value.
		if acceptsField(e.transition) {
			return true
		}
		if starts(e.to) || seen[e.to] {
			return false
		}
		seen[e.to] = true

		// Look at the state's transitions as well as its edges, because a transition that keeps the state has no edge.
		state := g.states[e.to]
		if slices.ContainsFunc(state.Opens, returnsField) || slices.ContainsFunc(state.Transitions, acceptsField) {
			return true
		}
		return slices.ContainsFunc(g.out[e.to], supplies)
	}

	return slices.ContainsFunc(g.openings, supplies)
}

// canStay reports whether the transition has a branch that succeeds without changing the case's state.
func (m *Transition) canStay() bool {
	return slices.ContainsFunc(m.Branches, func(b Branch) bool { return b.Stays() })
}

// accepts reports whether the named field or document is an input, required or optional, of the transition or of any of
// its branches.
func (m *Transition) accepts(name string) bool {
	return HasNeed(m.Needs, name) || slices.ContainsFunc(m.Branches, func(b Branch) bool { return HasNeed(b.Needs, name) })
}

// startsIn reports whether the timer can start when a case enters the state with index s.
func (k *Timer) startsIn(g *graph, s int) bool {
	if k.StartsAtOpening() {
		return slices.Contains(g.starts(), s)
	}
	return slices.Contains(k.Starts, g.states[s].Name)
}

// knownNames returns, for each state index, the fields and documents that are guaranteed to have a value in that state.
// A name is included only if every path to the state provides it. The set is empty for an unreachable state.
func (g *graph) knownNames() []nameSet {
	known := make([]nameSet, len(g.states))
	seen := make([]bool, len(g.states))

	// arrive records that some path enters state s with only the given names known. It reports whether known[s]
	// changed.
	arrive := func(s int, names nameSet) bool {
		if !seen[s] {
			seen[s] = true
			known[s] = names
			return true
		}

		isMissing := func(name string) bool { return !slices.Contains(names, name) }
		common := slices.DeleteFunc(slices.Clone(known[s]), isMissing)
		shrank := len(common) < len(known[s])
		known[s] = common
		return shrank
	}

	for _, e := range g.openings {
		arrive(e.to, e.provides())
	}

	// Iterate to a fixed point. This terminates because, once a state has been seen, its set can only shrink.
	for changed := true; changed; {
		changed = false
		for s := range g.states {
			if !seen[s] { // no path reaches s yet; propagating its empty set would wrongly empty the other sets
				continue
			}
			for _, e := range g.out[s] {
				if arrive(e.to, known[s].with(e.provides()...)) {
					changed = true
				}
			}
		}
	}
	return known
}

// provides returns the fields and documents that are guaranteed to have a value after a case follows edge e. These are
// the required inputs, and the fields that the edge's conditions test with has().
func (e edge) provides() nameSet {
	return slices.Concat(
		requiredNames(e.transition.Needs, e.branch.Needs), ensuredBy(e.transition.When), ensuredBy(e.branch.When),
	)
}

// requiredNames returns the names of the inputs that are not optional, from all the given lists.
func requiredNames(needs ...[]Need) nameSet {
	var names nameSet
	for _, need := range slices.Concat(needs...) {
		if !need.Optional {
			names = append(names, need.Name)
		}
	}
	return names
}

// knownCheck finds the places in one state that use a field or document which may not have a value yet. It reports them
// as error C21.
type knownCheck struct {
	c     *compiler
	g     *graph
	state int // index of the state, or noState for the transition that opens a case
}

// checkTransition reports error C21 if a transition uses a field that may not have a value yet. It checks the
// transition's conditions and dates, and the time limits of the timers that the transition starts. known lists the
// fields and documents that are sure to have a value beforehand.
func (kc knownCheck) checkTransition(transition *Transition, known nameSet) {
	if transition.After != nil && transition.After.Limit.Field() != "" {
		kc.require(transition.path+".after", known, transition.After.Limit.Field())
	}

	// The guard can also read the required inputs of the transition itself.
	known = known.with(requiredNames(transition.Needs)...)
	kc.checkGuard(transition.path+".when", transition.When, known)

	// The rest is evaluated only if the guard is true, so fields that the guard tests with has() are known.
	known = known.with(ensuredBy(transition.When)...)
	if transition.Suspends != nil && transition.Suspends.Limit.Field() != "" {
		kc.require(transition.path+".suspends", known, transition.Suspends.Limit.Field())
	}
	for _, timer := range kc.c.m.Timers {
		if timer.isStartedBy(transition) {
			kc.checkBudget("timers."+timer.Name+".within", timer.Within, known)
		}
	}
	for _, branch := range transition.Branches {
		kc.checkGuard(branch.path+".when", branch.When, known)
	}
}

// checkBudget reports error C21 if the time limits of a state or timer use a field that may not have a value yet. A
// limit can use a field in its condition, or as its end date. known lists the fields and documents that are sure to
// have a value.
func (kc knownCheck) checkBudget(path string, budget Budget, known nameSet) {
	for i, guarded := range budget.Limits {
		at := itemPath(path, i, len(budget.Limits))
		kc.checkGuard(at+".when", guarded.When, known)
		if guarded.Limit.Field() != "" {
			kc.require(at, known.with(ensuredBy(guarded.When)...), guarded.Limit.Field())
		}
	}
}

// checkChild reports error C21 if opening a child case needs a value that the parent may not have yet. known lists the
// parent's fields and documents that are sure to have a value.
//
// What is needed depends on the child:
//
//   - A child with its own procedure file needs a value for each required input.
//   - A child that asks another office for an opinion needs the fields that choose the office and the time limit.
func (kc knownCheck) checkChild(path string, child Child, known nameSet) {
	if child.AtColumn != "" { // every item needs an office, whatever the child's condition
		kc.require(path+".at", nil, child.AtColumn)
	}
	// A child can also delegate a state's work to another office. Its office and time limit are then declared on the
	// state, where checkKnown checks them.
	if child.IsOpinion() {
		kc.checkBudget(path+".within", child.Within, known)
		if child.IsAtField {
			kc.require(path+".at", known, child.At)
		}
	}
	if child.IsRequest() {
		return // the child's procedure is generated, and all its initial inputs are optional
	}

	childDef := kc.c.children(child.Procedure)
	if childDef == nil || childDef.Open == nil {
		return // reported as C34
	}

	required := requiredNames(childDef.Open.Needs)
	for _, pair := range child.With {
		// Skip optional inputs, because the child can open without them. Also skip PassesTrue, which is a constant and
		// not a field.
		if slices.Contains(required, pair.To) && pair.From != PassesTrue {
			kc.require(path+".with."+pair.To, known, pair.From)
		}
	}
}

func (kc knownCheck) checkGuard(path string, guard *Guard, known nameSet) {
	if celOf(guard) == nil {
		return
	}
	celOf(guard).visitReads(celOf(guard).expr, known, func(name string, there nameSet) { kc.require(path, there, name) })
}

// require reports error C21 if a procedure uses the named field or document where it may not have a value yet. path is
// the location in the procedure file. known holds the names that are sure to have a value there.
//
// To help the author, the message shows a shortest route through the states on which the value is never supplied.
func (kc knownCheck) require(path string, known nameSet, name string) {
	if kc.c.m.isKnown(kc.c.m.withComputed(known), name) {
		return
	}
	if name != FieldOf(name) {
		kc.c.addError("C21 column", path, name)
		return
	}

	// Report each problem once, although a timer or an "everywhere" transition is checked in several states.
	isSameDiagnostic := func(f Diagnostic) bool { return f.Code == "C21" && f.Path == path && f.Args[0] == name }
	if slices.ContainsFunc(kc.c.diagnostics, isSameDiagnostic) {
		return
	}

	example := []string{OpenEvent}
	if kc.state != noState {
		omitsName := func(e edge) bool { return !slices.Contains(e.provides(), name) }
		example = append(example, kc.g.format(kc.g.shortestPath(kc.state, omitsName)))
	}

	// The usual message suggests testing with has() whether the field is set. That is bad advice for a condition that
	// chooses a time limit: it would silence the error but leave the due date wrong.
	code := "C21"
	isGuardOfLimit := strings.Contains(path, ".within.") && strings.HasSuffix(path, ".when")
	if isGuardOfLimit {
		code = "C21 limit"
	}
	kc.c.addError(code, path, name, strings.Join(example, " → "))
}
