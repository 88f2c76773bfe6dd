package casereader

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/view"
)

// personalRoles lists common role names that describe a person's job, unlike names such as "kinh_te" that stand for an
// office. divisionsOf skips them.
var personalRoles = []string{
	"one_stop", "reception", "inspector", "decider", organisation.Administrator, organisation.Auditor,
}

// divisionsOf lists the units that a province prescribes for each of its wards, so that imported procedures can be
// matched to them.
//
// A procedure refers to a unit by a role name, such as "kinh_te" for the economic office. The result has one Choice for
// each such name, with the name as its Value and the unit's title as its Title. Each unit also gets a final Choice with
// an empty Value. Names that describe a person, such as "head" or "head@kinh_te", are skipped.
func divisionsOf(wards *organisation.Wards) (divisions []view.Choice) {
	for _, unit := range wards.Units {
		for _, binding := range wards.Roles {
			isRole := procedure.IsRank(binding.Role) || strings.Contains(binding.Role, "@") ||
				slices.Contains(personalRoles, binding.Role)
			if !isRole && slices.Equal(binding.Units, []string{unit.ID}) {
				divisions = append(divisions, view.Choice{Value: binding.Role, Title: unit.Title.VI})
			}
		}
		divisions = append(divisions, view.Choice{Title: unit.Title.VI})
	}
	return divisions
}
