package procedure

import "slices"

// This file checks the values that child cases return; see checkSilentFaults. Each check takes a child that has its own
// procedure, and the index s of the state that opens it.

// checkRivalWriters reports warning C91 if another child case or a transition can fill in a field that child returns,
// while child is open. The field then keeps whichever value happens to come last.
func (c *compiler) checkRivalWriters(g *graph, s int, child *Child) {
	isAlone := len(g.states[s].Opens) == 1
	isOpenIn := g.reach([]int{s}, func(e edge) bool {
		endsWithChild := isAlone && e.from == s && e.transition.triggeredBy(TriggerAnyChild)
		return !endsWithChild && !e.transition.triggeredBy(TriggerAllChildren)
	})

	for _, pair := range child.Returns {
		path := child.path(g.states[s]) + ".returns." + pair.To
		for later, state := range g.states {
			if !isOpenIn[later] {
				continue
			}

			for _, rival := range state.Opens {
				// A request of the same name replaces the earlier one. Report two children of one state only once.
				isOther := rival.Key() != child.Key() && (later != s || rival.Name < child.Name)
				if isOther && fillsName(rival.Returns, pair.To) && c.mayBothHold(child.When, rival.When) {
					c.warn("C91", path, rival.Name, child.Name, pair.To)
				}
			}
			// Look only at the state that opens child. A case that has left it may have given up on the answer. A cell
			// is safe too, because changing it repeats its item's request.
			for _, transition := range state.Transitions {
				if later == s && child.ForEach == "" && transition.canStay() && transition.accepts(pair.To) {
					args := []string{child.Name, transition.Event, pair.To}
					c.add(Diagnostic{Code: "C91", Cause: "typed", Path: path, Args: args, Warning: true})
				}
			}
		}
	}
}

// checkReturnedValues reports warning C93 if child returns a field that its procedure never fills in. It reports C92 if
// a condition could take the value of an earlier request for that of a later one, which ended without a value.
func (c *compiler) checkReturnedValues(g *graph, s int, child *Child) {
	builder := &compiler{def: c.children(child.Procedure)}
	builder.build()
	flow := newGraph(builder.m)
	isAskedAgain := g.reach(mapSlice(g.out[s], func(e edge) int { return e.to }), nil)[s]

	for _, pair := range child.Returns {
		path := child.path(g.states[s]) + ".returns." + pair.To
		if builder.def.field(pair.From).Computed != "" { // no transition supplies such a field
			continue
		}
		if !builder.m.mayFill(pair.From) {
			c.warn("C93", path, child.Procedure, pair.From)
			continue
		}
		if !isAskedAgain || fillsName(child.With, pair.From) {
			continue
		}

		isStale := func(end *State) bool { return c.trustsReturned(pair.To, end.Outcome) }
		if end := find(flow.endingsWithout(pair.From), isStale); end != nil {
			c.warn("C92", path, child.Name, (*end).Name, pair.From)
		}
	}
}

// mayFill reports whether a transition or a child case can give the named field a value.
func (m *Machine) mayFill(field string) bool {
	accepts := func(t *Transition) bool { return t.accepts(field) }
	returns := func(child Child) bool { return fillsName(child.Returns, field) }
	return accepts(m.Open) || slices.ContainsFunc(m.States, func(s *State) bool {
		return slices.ContainsFunc(s.Transitions, accepts) || slices.ContainsFunc(s.Opens, returns)
	})
}

// endingsWithout returns the final states in which a child case can answer without having been given the named field.
// A recall by the parent is no answer.
func (g *graph) endingsWithout(field string) (ends []*State) {
	omits := func(e edge) bool {
		isRecall := e.from != noState && slices.Contains(e.transition.By, ByParent)
		return !isRecall && !slices.Contains(e.provides(), field)
	}
	for s, state := range g.states {
		if state.Final() && g.shortestPath(s, omits) != nil {
			ends = append(ends, state)
		}
	}
	return ends
}

// trustsReturned reports whether some transition's conditions read the named field, without testing how the child cases
// have ended. Testing their outcomes is enough only if the child that returned nothing has an outcome other than Done.
func (c *compiler) trustsReturned(field string, outcome Outcome) bool {
	reads := func(g *Guard) bool { return g.Reads(field) }
	testsEnding := func(g *Guard) bool { return g.mentions("children") || (outcome != Done && g.mentions("outcomes")) }

	return slices.ContainsFunc(c.m.States, func(state *State) bool {
		return slices.ContainsFunc(state.Transitions, func(t *Transition) bool {
			guards := append(mapSlice(t.Branches, func(b Branch) *Guard { return b.When }), t.When)
			return slices.ContainsFunc(guards, reads) && !slices.ContainsFunc(guards, testsEnding)
		})
	})
}
