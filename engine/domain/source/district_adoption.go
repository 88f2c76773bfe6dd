package source

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// UnboundRoles returns the roles that a district must still assign to units before it can run a procedure. org is the
// district's organisation.
//
// A role whose officers work on the procedure's cases must be staffed locally. It is therefore also returned if it is
// assigned to a unit of another district.
//
// For a ward, only roles that need local staff are returned. A ward may assign the rest later.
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
