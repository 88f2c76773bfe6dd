package source

import (
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// Obstacles are the problems that keep a district from running a version of a procedure.
type Obstacles struct {
	// Unbound are the roles that are bound to no unit, and Vacant those that nobody has in a unit
	// that needs them. Both are in the order of the procedure.
	Unbound, Vacant []string
	// Others are the remaining errors, such as a tightened limit that the version does not allow.
	Others []i18n.Text
}

// CheckAdoption checks that a district, as it is in force, can run one procedure: that its roles are bound and staffed,
// and that its tightened limits fit. Every vacancy that [VacantUnits] reports is an obstacle. Warnings are dropped.
func CheckAdoption(org *organisation.View, machine *procedure.Machine, def *procedure.Definition) Obstacles {
	var obstacles Obstacles
	check := &districtCheck{reader: &reader{}, file: &organisation.File{Units: org.Units()}}

	for _, role := range machine.Roles {
		units := org.BoundUnits(machine.Name, role.Name)
		switch {
		case units == nil && machine.MayBeUnbound(role.Name): // the desk acts for another office
		case units == nil:
			obstacles.Unbound = append(obstacles.Unbound, role.Name)
		case len(VacantUnits(machine, role.Name, units, check.unit)) > 0:
			obstacles.Vacant = append(obstacles.Vacant, role.Name)
		}
		// The district may have bound the role to another district's unit under a version in which it moved no cases.
		check.checkLocal(role.Name, machine, role.Name, units)
	}

	// checkTightened takes a procedure's entry in a district file, so build one with the limits that are in force.
	entry := &organisation.Procedure{Name: machine.Name, Version: machine.Version}
	for _, name := range org.TightenedNames(machine.Name) {
		// checkTightened would take such a name for a misspelling, although it may be right for another version.
		if _, _, known := allowanceOf(machine, name); !known {
			check.report(name, "the district shortens the limit of «%s», which this version does not have; remove that", name)
			continue
		}
		limits := org.Tightened(machine.Name, name)
		entry.Within = append(entry.Within, organisation.Tightening{Name: name, Items: limits})
	}
	check.checkTightened(entry, machine, def)

	// A warning would not keep the district's file from loading, so it does not hinder an adoption either.
	for _, fault := range check.faults {
		if !fault.Warning {
			obstacles.Others = append(obstacles.Others, fault.Text())
		}
	}
	return obstacles
}
