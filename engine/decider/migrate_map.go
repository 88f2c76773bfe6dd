package decider

import (
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// CheckStateMap returns why a map does not fit two versions, or the zero text. It must name states of these versions,
// one to one. A step maps to a step or is waived, and a final state maps to one with the same outcome.
func CheckStateMap(from, to *procedure.Machine, m journal.StateMap) i18n.Text {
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

// stateMap returns the map of the migration that is being decided.
func (d *env) stateMap() journal.StateMap {
	if d.cmd == nil || d.cmd.Migration == nil {
		return nil
	}
	return d.cmd.Migration.States
}

// waivedSteps returns the old names of the steps that the case loses by migrating.
func (d *env) waivedSteps(to *procedure.Machine) (names []string) {
	for _, s := range d.lostSteps(to) {
		names = append(names, d.stateMap().Waived(s.Name))
	}
	return names
}
