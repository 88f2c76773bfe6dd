package procedure

import (
	"regexp"
	"slices"
	"strings"
)

// visitsOfState matches an expression such as visits.review in a guard. That expression counts how often the case has
// entered the state.
var visitsOfState = regexp.MustCompile(`\bvisits\.\w+`)

// WithStatesRenamed returns a copy of the procedure with its states renamed. The rename function maps each old name to
// a new name, and must not give two states the same name.
//
// It is used when a case migrates to a new version of its procedure, so that the two versions can be compared even if
// state names have changed. The copy is only for that comparison: it keeps the original's rules hash, and cannot run a
// case.
//
// State names are also replaced in the guards of transitions. The guards of time limits and child cases keep the old
// names, because a migration does not compare them.
func (m *Machine) WithStatesRenamed(rename func(string) string) *Machine {
	renamed := *m
	renamed.fsms = nil // the compiled state machines still use the old names
	renamed.Open = m.Open.withStatesRenamed(rename)

	renamed.states = map[string]*State{}
	renamed.States = mapSlice(m.States, func(old *State) *State {
		state := *old
		state.Name = rename(old.Name)
		state.Transitions = mapSlice(old.Transitions, func(transition *Transition) *Transition {
			return transition.withStatesRenamed(rename)
		})
		state.Opens = mapSlice(old.Opens, func(child Child) Child {
			// If another office does this state's work, the child case for that work is named after the state, so
			// rename it too.
			if child.IsSteps() {
				child.Name = state.Name
			}
			return child
		})
		renamed.states[state.Name] = &state
		return &state
	})

	// Sort the renamed states again, because a migration compares these lists element by element.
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

// withStatesRenamed returns a copy of the transition in which the given function has renamed each state. This covers
// the transition's destinations and its guards.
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

// withStatesRenamed returns a copy of the guard expression with rename applied to its state names. For example,
// "visits.old > 1" becomes "visits.new > 1". The copy is not compiled, so it cannot be evaluated. A nil guard yields
// nil.
func (g *Guard) withStatesRenamed(rename func(string) string) *Guard {
	if g == nil {
		return nil
	}

	renameIn := func(source string) string {
		return visitsOfState.ReplaceAllStringFunc(source, func(match string) string {
			return "visits." + rename(strings.TrimPrefix(match, "visits."))
		})
	}
	return &Guard{
		Source: renameIn(g.Source), formulas: mapSlice(g.formulas, renameIn), formulasButFee: mapSlice(g.formulasButFee, renameIn),
	}
}
