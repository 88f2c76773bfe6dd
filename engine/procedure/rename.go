package procedure

import (
	"regexp"
	"slices"
	"strings"
)

// visitsOfState matches the count of a state's visits in the source of a guard.
var visitsOfState = regexp.MustCompile(`\bvisits\.\w+`)

// WithStatesRenamed returns a copy of m in which each state has the name that rename gives it. No two states may get the
// same name. The copy is for comparing m with another version: it keeps the rules hash of m, and cannot run a case.
func (m *Machine) WithStatesRenamed(rename func(string) string) *Machine {
	guard := func(g *Guard) *Guard {
		if g == nil {
			return nil
		}
		return &Guard{Source: visitsOfState.ReplaceAllStringFunc(g.Source, func(s string) string { return "visits." + rename(strings.TrimPrefix(s, "visits.")) })}
	}
	move := func(old *Move) *Move {
		mv := *old
		mv.When = guard(mv.When)
		mv.Branches = mapSlice(mv.Branches, func(b Branch) Branch {
			b.When, b.To = guard(b.When), rename(b.To)
			return b
		})
		return &mv
	}
	names := func(states []string) []string { return slices.Sorted(slices.Values(mapSlice(states, rename))) }

	renamed := *m
	renamed.Open = move(m.Open)
	renamed.states = map[string]*State{}
	renamed.fsms = nil
	renamed.States = mapSlice(m.States, func(old *State) *State {
		s := *old
		s.Name, s.Moves = rename(s.Name), mapSlice(s.Moves, move)
		renamed.states[s.Name] = &s
		return &s
	})
	renamed.Clocks = mapSlice(m.Clocks, func(old *Clock) *Clock {
		k := *old
		k.Starts = names(k.Starts)
		k.Stops = names(k.Stops)
		k.PausedIn = names(k.PausedIn)
		return &k
	})
	return &renamed
}
