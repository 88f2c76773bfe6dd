package source

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// UnboundRoles returns the roles that a district must still assign to units before it can run a procedure. The org
// parameter is the district's organisation. There are two kinds of role:
//
//   - A role whose officers work on the procedure's cases needs units in this district. It is returned if it has no
//     unit, or has a unit of another district (written "district:unit").
//   - A role that only receives child cases is returned if it needs a unit and has none. It is never returned for a
//     ward (a district that inherits its configuration from a province), which may assign it later.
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
