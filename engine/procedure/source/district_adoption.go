package source

import (
	"slices"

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

// CheckAdoption makes the checks of [DistrictFile.Check] that concern one procedure, for a district
// as it is in force.
func CheckAdoption(org *organisation.View, m *procedure.Machine, d *procedure.Definition) (o Obstacles) {
	p := &organisation.Procedure{Name: m.Name, Version: m.Version}
	c := &districtCheck{reader: &reader{}, file: &organisation.File{Units: org.Units()}}
	for _, role := range m.Roles {
		units := org.BoundUnits(m.Name, role.Name)
		switch {
		case units == nil:
			o.Unbound = append(o.Unbound, role.Name)
		case len(VacantUnits(m, role.Name, units, c.unit)) > 0:
			o.Vacant = append(o.Vacant, role.Name)
		}
		c.checkLocal(role.Name, m, role.Name, units)
	}
	for _, name := range org.TightenedNames(m.Name) {
		if _, _, known := allowanceOf(m, name); known {
			p.Within = append(p.Within, organisation.Tightening{Name: name, Items: org.Tightened(m.Name, name)})
			continue
		}
		c.report(name, "the district shortens the limit of «%s», which this version does not have; remove that", name)
	}
	c.checkTightened(p, m, d)
	for _, f := range slices.DeleteFunc(c.faults, func(f Fault) bool { return f.Warning }) {
		o.Others = append(o.Others, f.Text())
	}
	return o
}
