package decider

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// CheckStateMap validates m, which maps the state names of an old procedure version to those of a new version for a
// migration. It returns why m is invalid, or the zero Text.
//
// Every name must exist in its version, and no two old states may get the same new name. A final state must map to a
// final state with the same outcome. Any other state must map to a state that is not final, or to "", which lets the
// case do without that step.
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
			return i18n.T("“%s” can be mapped only to a state of the same kind: a step to a step, or a final state to a final state with the same outcome", mapping.From)
		}

		// Check all the old states, because a state that m does not mention keeps its name and could collide too.
		for _, other := range from.States {
			if !isWaived && other.Name != mapping.From && m.Rename(other.Name) == mapping.To {
				return i18n.T("both “%s” and “%s” would become “%s”; a new state can stand for only one old state", mapping.From, other.Name, mapping.To)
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
	return i18n.T("version %d has no state “%s”, only: %s", m.Version, name, strings.Join(names, ", "))
}

// stateMap returns the mapping from old to new state names in the command's migration, or nil if the command is not a
// migration.
func (d *env) stateMap() journal.StateMap {
	if d.cmd.Migration == nil {
		return nil
	}
	return d.cmd.Migration.States
}

// waivesConditionsOf reports whether the command is a migration that accepts changed conditions in step, which is named
// as in the old version.
func (d *env) waivesConditionsOf(step string) bool {
	if d.cmd.Migration == nil || !d.rules().WaivesConditions() {
		return false
	}
	return slices.Contains(d.cmd.Migration.WaivedConditions, step)
}

// waivedSteps returns the steps that the case will skip, with the administrator's consent, when it migrates to a new
// procedure version; see lostSteps. The steps are named as in the old version. The migration's journal entry records
// them.
func (d *env) waivedSteps(to *procedure.Machine) (names []string) {
	for _, s := range d.lostSteps(to) {
		names = append(names, d.stateMap().Waived(s.Name))
	}
	return names
}
