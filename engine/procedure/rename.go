package procedure

import (
	"regexp"
	"slices"
	"strings"
)

// visitsOfState matches the count of a state's visits in the source of a guard.
var visitsOfState = regexp.MustCompile(`\bvisits\.\w+`)

// WithStatesRenamed returns a copy of m in which each state has the name that rename gives it. No two states may get
// the same name. The copy is for comparing m with another version: it keeps the rules hash of m, and cannot run a case.
// The guards of moves use the new names too, because a migration compares them with those of the other version. It
// does not compare the guards of limits and of children, which keep the old names.
func (m *Machine) WithStatesRenamed(rename func(string) string) *Machine {
	renamed := *m
	renamed.fsms = nil // they know only the old names
	renamed.Open = m.Open.withStatesRenamed(rename)

	renamed.states = map[string]*State{}
	renamed.States = mapSlice(m.States, func(old *State) *State {
		state := *old
		state.Name = rename(old.Name)
		state.Transitions = mapSlice(old.Transitions, func(transition *Transition) *Transition { return transition.withStatesRenamed(rename) })
		state.Opens = mapSlice(old.Opens, func(child Child) Child {
			if child.IsSteps() { // a run of steps is named after its state; any other child has a name of its own
				child.Name = state.Name
			}
			return child
		})
		renamed.states[state.Name] = &state
		return &state
	})

	// A migration compares these sets in order, and the new names may sort differently.
	renameSet := func(states []string) []string { return slices.Sorted(slices.Values(mapSlice(states, rename))) }
	renamed.Timers = mapSlice(m.Timers, func(old *Timer) *Timer {
		timer := *old
		timer.Starts = renameSet(old.Starts)
		timer.Stops = renameSet(old.Stops)
		timer.PausedIn = renameSet(old.PausedIn)
		return &timer
	})
	return &renamed
}

// withStatesRenamed returns a copy of the move whose destinations and guards use the new names.
func (m *Transition) withStatesRenamed(rename func(string) string) *Transition {
	renamed := *m
	renamed.When = m.When.withStatesRenamed(rename)
	renamed.Branches = mapSlice(m.Branches, func(branch Branch) Branch {
		branch.When = branch.When.withStatesRenamed(rename)
		branch.To = rename(branch.To)
		return branch
	})
	return &renamed
}

// withStatesRenamed returns a guard whose source uses the new names, or nil for a nil guard. The result is not
// compiled, so it cannot be evaluated.
func (g *Guard) withStatesRenamed(rename func(string) string) *Guard {
	if g == nil {
		return nil
	}

	source := visitsOfState.ReplaceAllStringFunc(g.Source, func(match string) string {
		return "visits." + rename(strings.TrimPrefix(match, "visits."))
	})
	return &Guard{Source: source}
}
