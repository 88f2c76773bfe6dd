package casereader

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// personalRoles lists common role names that describe a person's job, unlike names such as "kinh_te" that stand for an
// office. divisionsOf skips them.
var personalRoles = []string{
	"one_stop", "reception", "inspector", "decider", organisation.Administrator, organisation.Auditor,
}

// divisionsOf lists the units that a province prescribes for each of its wards (local districts). The list is used to
// assign imported procedures to units; see [view.Catalogue.Divisions].
//
// Some role names stand for a whole unit, such as "kinh_te" for the economic office. Each unit gets one Choice for each
// such name, followed by one Choice with only its title. Role names that describe a person's job or rank are skipped.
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
