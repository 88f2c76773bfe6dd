package casefile

import (
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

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

// former is the inverse of Rename. A new state that has taken the name of an old one gets a name that no procedure
// can have.
func (m StateMap) former(name string) string {
	if i := slices.IndexFunc(m, func(x StateMapping) bool { return x.To == name }); i >= 0 {
		return m[i].From
	}
	if m.Rename(name) != name {
		return "~" + name
	}
	return name
}

// waived returns the old name of the step with a new name if the map waives that step, and otherwise "".
func (m StateMap) waived(name string) string {
	for _, x := range m {
		if x.To == "" && m.Rename(x.From) == name {
			return x.From
		}
	}
	return ""
}

// CheckStateMap returns why a map does not fit two versions, or the zero text. It must name states of these versions,
// one to one. A step maps to a step or is waived, and a final state maps to one with the same outcome.
func CheckStateMap(from, to *procedure.Machine, m StateMap) i18n.Text {
	for _, mapping := range m {
		was := from.State(mapping.From)
		is := to.State(mapping.To)
		isWaived := mapping.To == ""
		if was == nil {
			return textNoSuchState(from, mapping.From)
		}
		if is == nil && !isWaived {
			return textNoSuchState(to, mapping.To)
		}

		waivesEnding := is == nil && was.Final()
		changesOutcome := is != nil && is.Outcome != was.Outcome
		if waivesEnding || changesOutcome {
			return i18n.T("«%s» can only map to a state of its kind: a step to a step, and a final state to one with the same outcome", mapping.From)
		}

		// The other state may also be one that the map does not name, and that keeps its name.
		for _, other := range from.States {
			if !isWaived && other.Name != mapping.From && m.Rename(other.Name) == mapping.To {
				return i18n.T("both «%s» and «%s» would become «%s»; a new state can stand for only one old state", mapping.From, other.Name, mapping.To)
			}
		}
	}
	return i18n.Text{}
}

func textNoSuchState(m *procedure.Machine, name string) i18n.Text {
	names := make([]string, len(m.States))
	for i, s := range m.States {
		names[i] = s.Name
	}
	return i18n.T("version %d has no state «%s», only: %s", m.Version, name, strings.Join(names, ", "))
}

// renameStates renames the case's state, and the states in its children, its visits and its tightened limits.
func (c *Case) renameStates(m StateMap) {
	if len(m) == 0 {
		return
	}

	c.State = m.Rename(c.State)
	for i := range c.Children {
		child := &c.Children[i]
		child.State = m.Rename(child.State)
		if child.IsSteps { // it is named like its state
			child.Name = m.Rename(child.Name)
		}
	}
	for i := range c.fold.visits {
		c.fold.visits[i].Step = m.Rename(c.fold.visits[i].Step)
	}
	for i := range c.fold.entered {
		c.fold.entered[i].state = m.Rename(c.fold.entered[i].state)
	}
	for i := range c.fold.moves {
		move := &c.fold.moves[i]
		move.from = m.Rename(move.from)
		move.to = m.Rename(move.to)
	}

	// The counts are sorted by name, so the list is built anew. A new name may have a count already, from a state
	// that an earlier migration removed, and the two are then added up.
	var counts []Tally
	for _, old := range c.StateCounts {
		name := m.Rename(old.Name)
		renamed := Tally{name, old.N + countOf(counts, name)}
		counts = upsert(counts, name, renamed, func(t *Tally) string { return t.Name })
	}
	c.StateCounts = counts

	// A tightened limit belongs to a state or to a timer, and the map names no timer.
	for i := range c.Tightened {
		c.Tightened[i].Name = m.Rename(c.Tightened[i].Name)
	}
}

// stateMap returns the map of the migration that is being decided.
func (d *env) stateMap() StateMap {
	if d.cmd == nil || d.cmd.Migration == nil {
		return nil
	}
	return d.cmd.Migration.States
}

// waivedSteps returns the old names of the steps that the case loses by migrating.
func (d *env) waivedSteps(to *procedure.Machine) (names []string) {
	for _, s := range d.lostSteps(to) {
		names = append(names, d.stateMap().waived(s.Name))
	}
	return names
}
