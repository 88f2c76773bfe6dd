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

// StateMapping gives a state its new name. An empty To waives the step: the case may migrate although the new version
// removes the step, bypasses it, or gives it to somebody else.
type StateMapping struct{ From, To string }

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
	switch {
	case i >= 0 && m[i].To != "":
		return m[i].To
	case i >= 0 && slices.ContainsFunc(m, func(x StateMapping) bool { return x.To == name }):
		return "~" + name
	}
	return name
}

// former is the inverse of Rename. A new state that has taken the name of an old one gets a name that no procedure can have.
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
// one to one. A step maps to a step, and a final state to one with the same outcome.
func CheckStateMap(from, to *procedure.Machine, m StateMap) i18n.Text {
	for _, x := range m {
		switch was, is := from.State(x.From), to.State(x.To); {
		case was == nil:
			return textNoSuchState(from, x.From)
		case is == nil && x.To != "":
			return textNoSuchState(to, x.To)
		case is == nil && was.Final(), is != nil && is.Outcome != was.Outcome:
			return i18n.T("«%s» can only map to a state of its kind: a step to a step, and a final state to one with the same outcome", x.From)
		}
		for _, other := range from.States {
			if x.To != "" && other.Name != x.From && m.Rename(other.Name) == x.To {
				return i18n.T("both «%s» and «%s» would become «%s»; a new state can stand for only one old state", x.From, other.Name, x.To)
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

// renameStates gives the states that a case refers to their new names.
func (c *Case) renameStates(m StateMap) {
	if len(m) == 0 {
		return
	}
	c.State = m.Rename(c.State)
	var counts []Tally
	for _, t := range c.StateCounts {
		name := m.Rename(t.Name)
		counts = upsert(counts, name, Tally{name, t.N + countOf(counts, name)}, func(t *Tally) string { return t.Name })
	}
	c.StateCounts = counts
	for i := range c.Children {
		c.Children[i].State = m.Rename(c.Children[i].State)
	}
	for i := range c.Tightened {
		if t := &c.Tightened[i]; c.Clock(t.Name) == nil {
			t.Name = m.Rename(t.Name)
		}
	}
}

// stateMap returns the map of the migration that is being decided.
func (d *decider) stateMap() StateMap {
	if d.cmd == nil || d.cmd.Migration == nil {
		return nil
	}
	return d.cmd.Migration.States
}

// waivedSteps returns the old names of the steps that the case loses by migrating.
func (d *decider) waivedSteps(to *procedure.Machine) (names []string) {
	for _, s := range d.lostSteps(to) {
		names = append(names, d.stateMap().waived(s.Name))
	}
	return names
}
