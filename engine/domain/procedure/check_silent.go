package procedure

import (
	"maps"
	"regexp"
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/sla"
)

// checkSilentFaults looks for mistakes with which a procedure runs, but does something else than its author meant, and
// gives no sign of that. They are warnings, because versions that have them may be published already.
func (c *compiler) checkSilentFaults(g *graph) {
	// The checks evaluate conditions and read the children's procedures, so those must be valid.
	if c.isDerived || hasErrors(c.diagnostics) || hasErrors(c.readDiagnostics) {
		return
	}

	for s, state := range g.states {
		for i := range state.Opens {
			if child := &state.Opens[i]; !child.IsRequest() && len(child.Returns) > 0 {
				c.checkRivalWriters(g, s, child)
				c.checkReturnedValues(g, s, child)
			}
		}
		c.checkRivalTransitions(state)
		c.checkRetriesFit(state)
	}
	c.checkIdleWarnings()
}

// checkRivalTransitions compares the automatic transitions of state. It reports warning C94 for one that another
// always forestalls, and C95 for two that can leave the state at the same moment.
func (c *compiler) checkRivalTransitions(state *State) {
	for i, transition := range state.Transitions {
		for j, rival := range state.Transitions {
			if i == j || !transition.Automatic() || !rival.Automatic() {
				continue
			}

			bothLeave := transition.mayLeave() && rival.mayLeave()
			switch {
			case rival.alwaysLeaves() && !transition.everywhere && comesTooLate(state, transition, rival):
				c.warn("C94", transition.path+".after", rival.Event)
			case j < i && bothLeave && *transition.After == *rival.After && c.mayBothHold(transition.When, rival.When):
				c.warn("C95", transition.path+".after", rival.Event, transition.Event)
			}
		}
	}
}

func (m *Transition) mayLeave() bool {
	return slices.ContainsFunc(m.Branches, func(b Branch) bool { return b.To != "" })
}

// alwaysLeaves reports whether an automatic transition takes every case out of its state.
func (m *Transition) alwaysLeaves() bool { return m.When == nil && !m.canStay() }

// comesTooLate reports whether rival is triggered before the timed transition in every case that is in state. It
// returns false if that depends on the calendar or on an extension.
func comesTooLate(state *State, timed, rival *Transition) bool {
	if !timed.triggeredBy(TriggerLimit, TriggerEvery) {
		return false
	}

	outlasts := func(l GuardedLimit) bool { return !isLonger(timed.After.Limit, l.Limit) }
	switch rival.After.Kind {
	case TriggerLimit:
		return isLonger(timed.After.Limit, rival.After.Limit)
	case TriggerExpiry:
		extends := func(t *Transition) bool { return len(t.Extends) > 0 }
		return !slices.ContainsFunc(state.Within.Limits, outlasts) && !slices.ContainsFunc(state.Transitions, extends)
	}
	return false
}

// isLonger reports whether a and b are amounts that count the same units, and a is the greater.
func isLonger(a, b sla.Limit) bool {
	return isAmount(a) && isAmount(b) && a.Unit == b.Unit && a.NotCounting == b.NotCounting && a.N > b.N
}

// checkIdleWarnings reports warning C94 for each item under warn_at that can never be given.
func (c *compiler) checkIdleWarnings() {
	for _, timer := range c.def.Timers {
		c.checkWarningsAreGiven("timers."+timer.Name, timer.WarnAt, timer.Within, false)
	}

	leavesAtExpiry := func(t *Transition) bool { return t.triggeredBy(TriggerExpiry) && t.alwaysLeaves() }
	for _, state := range c.def.States {
		path := "states." + state.Name
		endsAtExpiry := slices.ContainsFunc(c.m.State(state.Name).Transitions, leavesAtExpiry)
		c.checkWarningsAreGiven(path, state.WarnAt, state.Within, endsAtExpiry)
		for _, child := range state.Opens {
			c.checkWarningsAreGiven(path+".opens."+child.Name, child.WarnAt, child.Within, child.Silence != "")
		}
	}
}

// checkWarningsAreGiven checks the warnings of the timer, state or opinion at path, whose limits are within.
// endsAtExpiry says that the case never outlasts those limits.
func (c *compiler) checkWarningsAreGiven(path string, warnings []sla.Warning, within BudgetDef, endsAtExpiry bool) {
	for i, warning := range warnings {
		leavesTime := func(l LimitDef) bool {
			return !isAmount(l.Limit) || l.Limit.Unit != warning.Limit.Unit || l.Limit.N > warning.Limit.N
		}

		diag := Diagnostic{Code: "C94", Path: itemPath(path+".warn_at", i, len(warnings)), Warning: true}
		switch {
		case warning.After && endsAtExpiry:
			diag.Cause = "after"
		case !warning.After && warning.Limit != calendar.Limit{} && !slices.ContainsFunc(within.Limits, leavesTime):
			diag.Cause = "before"
		default:
			continue
		}
		c.add(diag)
	}
}

// maxSamples is the most combinations of values that mayBothHold tries.
const maxSamples = 4096

// mayBothHold reports whether some case meets both conditions, either of which may be nil. It looks for such a case
// among the values that the conditions mention, and returns false if it finds none.
func (c *compiler) mayBothHold(a, b *Guard) bool {
	if a == nil || b == nil || a.Source == b.Source {
		return true
	}

	samples := []sampleFacts{{values: map[string]Value{}}}
	for _, name := range sortedSet(slices.Concat(a.fields, b.fields)) {
		without := samples
		for _, value := range likelyValues(c.m.Field(name), a.Source+" "+b.Source) {
			for _, sample := range without[:min(len(without), maxSamples-len(samples))] {
				sample.values = maps.Clone(sample.values)
				sample.values[name] = value
				samples = append(samples, sample)
			}
		}
	}

	return slices.ContainsFunc(samples, func(sample sampleFacts) bool {
		holdsA, _ := a.Eval(sample) // false if the sample lacks a value that the condition needs
		holdsB, _ := b.Eval(sample)
		return holdsA && holdsB
	})
}

var literal = regexp.MustCompile(`'([^']*)'|"([^"]*)"|([0-9]+)`)

// likelyValues returns the values of field that could decide a condition with the given source: those of an enum or a
// boolean, the literals of the condition, and the neighbours of its numbers.
func likelyValues(field *Field, source string) (values []Value) {
	texts := slices.Concat(field.Values, []string{"true", "false"})
	for _, match := range literal.FindAllStringSubmatch(source, -1) {
		texts = append(texts, match[1]+match[2]+match[3])
		if n, err := strconv.Atoi(match[3]); err == nil {
			texts = append(texts, strconv.Itoa(n-1), strconv.Itoa(n+1))
		}
	}

	for _, text := range sortedSet(texts) {
		if value, ok := field.Parse(text); ok {
			values = append(values, value)
		}
	}
	return values
}

// sampleFacts describes an imaginary case that has some values, and no past.
type sampleFacts struct {
	noFacts
	values map[string]Value
}

func (f sampleFacts) Has(field string) bool    { return f.values[field].Type != "" }
func (f sampleFacts) Value(field string) Value { return f.values[field] }
