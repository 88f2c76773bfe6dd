package journal

import (
	"maps"
	"slices"
)

// Migration describes how a [Migrated] entry moves an open case to another version of its procedure. The entry's
// TimerChanges also has one [sla.Migrate] change for every timer of the case.
type Migration struct {
	// From is the old version.
	From int
	// Version is the new version. It and the next three fields replace those of the [Opening].
	Version int
	// RulesHash is the hash of the new version's rules, which the case follows from now on.
	RulesHash string
	// TextsHash is the hash of the new version's titles and other texts at the time of the migration.
	TextsHash string

	// By is who migrated the case: an administrator's id, "district:id" for an administrator of another district, or ""
	// for the operator.
	By string
	// NewWarnings names the timers whose warnings differ in the new version. Their warnings are given again.
	NewWarnings []string
	// ForReceipt reports that the engine migrated the case automatically, to the version that was in force when the
	// application was received. That can happen when a command corrects the time of receipt, or declines such a
	// correction. The field By holds that command's actor.
	ForReceipt bool

	// States says how the old version's states correspond to the new version's, as given in the command.
	States StateMap
	// Waived lists, by their old names, the steps that were still ahead of the case and that the new version removes,
	// bypasses or gives to somebody else.
	Waived []string
	// WaivedConditions lists, by their old names, the steps that the case had yet to complete, and in which the new
	// version changes the condition of a transition.
	WaivedConditions []string
	// KeepsFee reports that the new version has another formula for the fee, and that the case keeps its amount. With
	// [Edition.MigratesFormulas], that is so only if an officer has typed the amount, or it is paid and would rise.
	KeepsFee bool
}

// StateMap says which states are renamed or dropped when a case migrates to another version of its procedure. It is
// sorted by From. A state that is not listed keeps its name.
type StateMap []StateMapping

// StateMapping says what becomes of one state when a case migrates to another version of its procedure. The state is
// either renamed or waived.
type StateMapping struct {
	// From is the name of the state in the old version.
	From string
	// To is the name of the state in the new version, or "" to waive the state.
	//
	// Normally a case cannot migrate if the new version removes, bypasses or reassigns a state that the case must still
	// go through. Waiving the state lifts this restriction, unless the case is in that state now.
	To string
}

// NewStateMap converts a map from old state names to new state names into a StateMap.
func NewStateMap(states map[string]string) (m StateMap) {
	for _, from := range slices.Sorted(maps.Keys(states)) {
		m = append(m, StateMapping{from, states[from]})
	}
	return m
}

// Rename returns the name that a state of the old procedure version has after a migration. A state that m does not
// rename keeps its name.
//
// If a state is waived (mapped to "") and another state takes its name, the result has the prefix "~", which no real
// state can have. For example, if m waives "review" and maps "check" to "review", then Rename("check") is "review" and
// Rename("review") is "~review".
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

// Former returns the name that a state of the new procedure version had before a migration. It is the inverse of
// [StateMap.Rename].
//
// If a new state reuses the name of an old state that was renamed, the result has the prefix "~", which no real state
// can have. For example, if m maps "check" to "review", then Former("review") is "check" and Former("check") is
// "~check".
func (m StateMap) Former(name string) string {
	if i := slices.IndexFunc(m, func(x StateMapping) bool { return x.To == name }); i >= 0 {
		return m[i].From
	}
	if m.Rename(name) != name {
		return "~" + name
	}
	return name
}

// Waived checks whether m lets a case skip a state when it migrates to a new procedure version. It takes the state's
// name after the migration, as returned by [StateMap.Rename]. It returns the state's old name if the state may be
// skipped, and "" otherwise.
func (m StateMap) Waived(name string) string {
	for _, x := range m {
		if x.To == "" && m.Rename(x.From) == name {
			return x.From
		}
	}
	return ""
}
