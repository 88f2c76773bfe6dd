package casereader

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// personalRoles are the names in a usual standard that people hold, and that are therefore no bodies.
var personalRoles = []string{
	"one_stop", "reception", "inspector", "decider", organisation.Administrator, organisation.Auditor,
}

// divisionsOf returns [view.Catalogue.Divisions] for one province.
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
