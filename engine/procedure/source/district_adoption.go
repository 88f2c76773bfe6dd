package source

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// UnboundRoles returns the roles that a district must bind before it can run a procedure. A role that holds or moves
// cases needs units of the district itself. The wards of a province may each bind the others later.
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
