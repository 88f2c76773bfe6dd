package journal

import (
	"maps"
	"slices"
)

// Migration holds the fields that only a Migrated entry has. The entry also has one sla.Migrate for
// every timer of the case.
type Migration struct {
	// From is the version that the case was on before.
	From int
	// Version is the new version. It and the next three fields replace those of the Opening.
	Version int
	// RulesHash is the hash of the new version's rules, to which the case is now pinned.
	RulesHash string
	// TextsHash is the hash of the new version's texts, as they read at the migration.
	TextsHash string
	// Tightened holds the district's shorter limits that apply to the case from now on.
	Tightened []TightenedLimit

	// By is as in MigrationInput.
	By string
	// NewWarnings names the timers whose warnings differ in the new version, and so are given afresh.
	NewWarnings []string
	// ForReceipt means that the previous entry determined the time of receipt, and that this
	// version was in force then. By is then the actor of that entry.
	ForReceipt bool

	// States is the map of the request.
	States StateMap
	// Waived names, as the old version does, the steps that were ahead of the case, and that the new version
	// removes, bypasses or gives to somebody else.
	Waived []string
}

// StateMap tells a migration which states of the new version stand for those of the old one. It is sorted by From.
// A state that it does not name keeps its name.
type StateMap []StateMapping

// StateMapping gives a state its new name.
type StateMapping struct {
	// From is the name of the state in the old version.
	From string
	// To is its name in the new version. An empty To waives the step: the case may migrate although the new
	// version removes the step, bypasses it, or gives it to somebody else.
	To string
}

// NewStateMap returns the StateMap for a map from old names to new ones.
func NewStateMap(states map[string]string) (m StateMap) {
	for _, from := range slices.Sorted(maps.Keys(states)) {
		m = append(m, StateMapping{from, states[from]})
	}
	return m
}

// Rename returns the name of an old state after the migration. A waived step whose name passes to another gets a name
// that no procedure can have.
func (m StateMap) Rename(name string) string {
	i := slices.IndexFunc(m, func(x StateMapping) bool { return x.From == name })
	if i < 0 {
		return name
	}
	if m[i].To != "" {
		return m[i].To
	}

	passesToAnother := slices.ContainsFunc(m, func(x StateMapping) bool { return x.To == name })
	if passesToAnother {
		return "~" + name
	}
	return name
}

// Former is the inverse of Rename. A new state that has taken the name of an old one gets a name that no procedure
// can have.
func (m StateMap) Former(name string) string {
	if i := slices.IndexFunc(m, func(x StateMapping) bool { return x.To == name }); i >= 0 {
		return m[i].From
	}
	if m.Rename(name) != name {
		return "~" + name
	}
	return name
}

// Waived returns the old name of the step with a new name if the map waives that step, and otherwise "".
func (m StateMap) Waived(name string) string {
	for _, x := range m {
		if x.To == "" && m.Rename(x.From) == name {
			return x.From
		}
	}
	return ""
}
