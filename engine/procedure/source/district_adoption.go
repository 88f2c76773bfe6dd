package source

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// UnboundRoles returns the roles that a district must still assign to units before it can run a procedure. The org
// parameter is the district's organisation.
//
// A role that works on the procedure's cases must be assigned within this district. Such a role is therefore also
// returned if one of its units belongs to another district.
//
// Other roles only select the unit that receives a child case. A ward (a local district that inherits its configuration
// from a province) may assign those roles later, so they are not returned for a ward.
func UnboundRoles(org *organisation.View, machine *procedure.Machine) (unbound []string) {
	isForeign := func(unit string) bool { return strings.Contains(unit, ":") }
	for _, role := range machine.Roles {
		units := org.BoundUnits(machine.Name, role.Name)
		isMissing := units == nil && !machine.MayBeUnbound(role.Name)
		if !isMissing && !slices.ContainsFunc(units, isForeign) {
			continue
		}
		if acts(machine, role.Name) || (isMissing && !org.IsWard()) {
			unbound = append(unbound, role.Name)
		}
	}
	return unbound
}
