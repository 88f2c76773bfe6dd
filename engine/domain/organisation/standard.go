package organisation

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// Wards holds the units and role bindings that a province prescribes for all its wards (the districts at the lowest
// level). This shared configuration is called the province's standard.
type Wards struct {
	Units []StandardUnit `json:"units,omitempty"`
	Roles []Binding      `json:"roles,omitempty"`
}

// StandardUnit is a unit that a province prescribes for all its wards. It has only the fields of a Unit that are the
// same in every ward, and so has no staff or contact details.
type StandardUnit struct {
	ID       string    `json:"id"`
	Title    i18n.Text `json:"title"`
	Parent   string    `json:"parent,omitempty"`
	Level    string    `json:"level,omitempty"`
	Division string    `json:"division,omitempty"`
	Succeeds []string  `json:"succeeds,omitempty"`
}

// Membership is the part of a district's configuration that is copied from its province. A district that has a
// Membership is a member of the province: either a ward or a provincial department.
type Membership struct {
	// IsDepartment is true for a provincial department and false for a ward. It is fixed when the district becomes a
	// member.
	IsDepartment bool `json:"department,omitempty"`
	// Wards is the member's copy of the units and role bindings that the province prescribes. For a department, it
	// holds only the bindings for the province's administrators and auditors.
	Wards
}

// Wards returns the units and role bindings that this district prescribes for its wards. It returns nil unless the
// district is a province.
func (v *View) Wards() *Wards { return v.wards }

// Membership returns the configuration that the district has copied from its province, or nil if the district is not a
// member of a province.
func (v *View) Membership() *Membership { return v.membership }

// IsWard reports whether the district is a member of a province and is not a provincial department.
func (v *View) IsWard() bool { return v.membership != nil && !v.membership.IsDepartment }

// NewMembership returns the configuration that a district copies from its province. province is the province's id, and
// org is its organisation.
//
// The province's administrators and auditors always get the same roles in the district. If the district is a provincial
// department, nothing more is copied. A ward also gets the units and role bindings that the province prescribes, so for
// a ward org.Wards must not return nil.
func NewMembership(province string, org *View, isDepartment bool) *Membership {
	membership := &Membership{IsDepartment: isDepartment}
	if !isDepartment {
		membership.Wards = *org.wards
	}

	for _, role := range overseerRoles {
		units := slices.Clone(unitsOf(membership.Roles, role))
		for _, unit := range org.BoundUnits("", role) {
			// Skip units of other districts, because their rights over the province do not extend to its members.
			if !strings.Contains(unit, ":") {
				units = append(units, province+":"+unit)
			}
		}
		membership.Roles = WithBinding(membership.Roles, role, units)
	}
	return membership
}

// overseerRoles are the roles that a district may give to units of its own choice, even if its province prescribes
// which units have each role. The chosen units are added to the prescribed ones.
var overseerRoles = []string{Administrator, Auditor}

// unitsOf returns the units bound to role, or nil if bindings does not contain the role.
func unitsOf(bindings []Binding, role string) []string {
	for _, binding := range bindings {
		if binding.Role == role {
			return binding.Units
		}
	}
	return nil
}

// WithBinding returns a copy of bindings in which role is bound to exactly the given units. If units is empty, the role
// is removed.
func WithBinding(bindings []Binding, role string, units []string) []Binding {
	others := slices.DeleteFunc(slices.Clone(bindings), func(b Binding) bool { return b.Role == role })
	if len(units) == 0 {
		return others
	}
	return append(others, Binding{Role: role, Units: slices.Clone(units)})
}

// File returns a district file that contains only the units and role bindings in w, which a province prescribes for its
// wards. The file has no staff or other settings.
func (w *Wards) File() *File {
	file := new(File)
	file.Follow(&Membership{Wards: *w})
	return file
}

// fixes reports whether the province prescribes which units perform a role, so that its wards cannot choose other
// units. A role such as "head@tax" (head of the tax office) is also fixed if the province prescribes the units for
// "tax".
//
// The administrator and auditor roles are never fixed, because a ward may add its own units to them.
func (w *Wards) fixes(role string) bool {
	_, body, _ := strings.Cut(role, "@")
	isBound := unitsOf(w.Roles, role) != nil || unitsOf(w.Roles, body) != nil
	return isBound && !slices.Contains(overseerRoles, role)
}

// Follow updates a district's file with the given units and role bindings, which its province now prescribes. It
// removes the bindings that the province prescribed before, and stores next in f.Membership.
//
// If the province has dropped a unit without naming a successor, the unit stays in the file, because it may still have
// officers and cases.
func (f *File) Follow(next *Membership) {
	if f.Membership != nil {
		for _, old := range f.Membership.Roles {
			isCopied := func(unit string) bool { return slices.Contains(old.Units, unit) }
			own := slices.DeleteFunc(slices.Clone(unitsOf(f.Roles, old.Role)), isCopied)
			f.Roles = WithBinding(f.Roles, old.Role, own)
		}
	}
	f.Membership = next

	for _, standard := range next.Units {
		if f.Unit(standard.ID) == nil {
			f.Units = append(f.Units, Unit{ID: standard.ID})
		}
	}
	for _, standard := range next.Units {
		f.followUnit(standard)
	}

	f.Roles = slices.DeleteFunc(f.Roles, func(own Binding) bool { return next.fixes(own.Role) })
	for _, standard := range next.Roles {
		units := slices.Concat(standard.Units, unitsOf(f.Roles, standard.Role))
		f.Roles = WithBinding(f.Roles, standard.Role, withoutRepeats(units))
	}
}

// followUnit updates one unit in a district's file to match the province's definition of that unit. The unit must
// already be in the file, and keeps its staff. If the province says that the unit replaces other units, those are
// merged into it.
func (f *File) followUnit(standard StandardUnit) {
	for _, old := range standard.Succeeds {
		f.dissolve(old, standard.ID)
	}

	// The district may once have dissolved a unit of its own that had the same id as the province's unit. That id is
	// now in use again, so no unit may still claim to succeed it.
	for i := range f.Units {
		f.Units[i].Succeeds = slices.DeleteFunc(f.Units[i].Succeeds, func(old string) bool { return old == standard.ID })
	}

	unit := f.Unit(standard.ID)
	unit.Title = standard.Title
	unit.Parent = standard.Parent
	unit.Level = standard.Level
	unit.Division = standard.Division
	unit.Succeeds = withoutRepeats(slices.Concat(unit.Succeeds, standard.Succeeds))
}

// dissolve merges one unit into a successor, and removes it from the file. The successor takes over the unit's
// officers, sub-units and role bindings. It also takes over the unit's head, unless it has a head already. If the file
// has no unit with the given id, dissolve does nothing.
func (f *File) dissolve(id, successorID string) {
	old := f.Unit(id)
	if old == nil {
		return
	}

	successor := f.Unit(successorID)
	successor.Succeeds = slices.Concat(successor.Succeeds, old.Succeeds)
	successor.Head = cmp.Or(successor.Head, old.Head)
	successor.Officers = mergeList(false, nil, old.Officers, successor.Officers, officerID, mergeOfficer)
	f.Units = slices.DeleteFunc(f.Units, func(u Unit) bool { return u.ID == id })

	for i := range f.Units {
		if f.Units[i].Parent == id {
			f.Units[i].Parent = successorID
		}
	}
	for i, binding := range f.Roles {
		if at := slices.Index(binding.Units, id); at >= 0 {
			binding.Units[at] = successorID
			f.Roles[i].Units = withoutRepeats(binding.Units)
		}
	}
}

// Contradictions checks a district's file against the configuration that its province prescribes. It returns an error
// for each setting that only the province may decide, such as the calendar or the title of a prescribed unit.
//
// The file may repeat the province's units unchanged, and may give a role to the same units as the province does. It
// may also leave a role with the units that have it now, according to the given View. Those units can differ from the
// province's choice, for example after offices merge.
func (m *Membership) Contradictions(f *File, current *View) []Diagnostic {
	var check checker
	refuseIf := func(contradicts bool, path string) {
		if contradicts {
			// Name only the last key of the path in the message. The path can contain a unit's id, which is user input
			// and must not be logged.
			key := path[strings.LastIndex(path, ".")+1:]
			check.addError(path, "the province sets the key %s for all its member districts; remove it from this file", key)
		}
	}
	refuseIf(f.Calendar != "", "calendar")
	refuseIf(len(f.Procedures) > 0, "procedures")
	refuseIf(f.Wards != nil, "wards")

	for _, standard := range m.Units {
		own := cmp.Or(f.Unit(standard.ID), new(Unit))
		path := "units." + standard.ID
		refuseIf(!own.Title.IsZero() && !own.Title.Equal(standard.Title), path+".title")
		refuseIf(own.Parent != "" && own.Parent != standard.Parent, path+".parent")
		refuseIf(own.Level != "" && own.Level != standard.Level, path+".level")
		refuseIf(own.Division != "" && own.Division != standard.Division, path+".division")

		for _, other := range f.Units {
			refuseIf(slices.Contains(other.Succeeds, standard.ID), "units."+other.ID+".succeeds")
		}
	}

	for _, own := range f.Roles {
		isStandard := slices.Equal(own.Units, unitsOf(m.Roles, own.Role))
		isInForce := slices.Equal(own.Units, current.BoundUnits("", own.Role))
		refuseIf(m.fixes(own.Role) && !isStandard && !isInForce, "roles."+own.Role)
	}
	return check.diagnostics
}

// checkWards validates the "wards" section of a province's file. That section prescribes units, role bindings and
// procedures for all the province's wards. It is checked as if it were the file of a ward.
//
// The province's administrators and auditors have the same roles in its wards, but only if the file binds those roles
// to units. So checkWards also reports an error if an officer has such a role and the binding is missing.
func (c *checker) checkWards(f *File) {
	ward := File{Roles: f.Wards.Roles}
	for _, unit := range f.Wards.Units {
		ward.Units = append(ward.Units, Unit{ID: unit.ID, Parent: unit.Parent, Succeeds: unit.Succeeds})
	}
	for _, diag := range ward.Check() {
		diag.Path = "wards." + diag.Path
		c.diagnostics = append(c.diagnostics, diag)
	}

	for _, listed := range f.WardProcedures {
		if listed.Roles != nil {
			c.addError("wards.procedures."+listed.Name+".roles", "bind the roles of the wards under “wards.roles”")
		}
	}

	for _, role := range overseerRoles {
		isHeld := slices.ContainsFunc(f.Units, func(u Unit) bool { return len(u.OfficersInRole(role)) > 0 })
		if isHeld && unitsOf(f.Roles, role) == nil {
			c.addError("roles", "bind the role “%s” to a unit, so that the officers with this role also have it in the province's member districts", role)
		}
	}
}
