package organisation

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// Unit returns the unit with the given id, or nil if the file has no such unit. The result points into f.Units, so the
// caller can use it to edit the file.
func (f *File) Unit(id string) *Unit {
	if i := slices.IndexFunc(f.Units, func(u Unit) bool { return u.ID == id }); i >= 0 {
		return &f.Units[i]
	}
	return nil
}

// SetPerson sets an officer's name, login and e-mail address to p, in every unit that lists the officer.
func (f *File) SetPerson(officer string, p Person) {
	for _, u := range f.Units {
		for i := range u.Officers {
			if u.Officers[i].ID == officer {
				u.Officers[i].Person = p
			}
		}
	}
}

// SetPost sets the roles that an officer has in a unit, and adds the officer to the unit if necessary. It does nothing
// if the unit does not exist.
//
// It also updates f.Roles, which lists the units that perform each role:
//
//   - If the officer gains a role, the unit is added to that role's list.
//   - If the officer loses a role, the district's units with nobody in that role are removed from the list, unless none
//     of its units would remain.
//
// The lists of built-in roles, such as administrator, are left alone.
func (f *File) SetPost(unit, officer string, roles []string) {
	u := f.Unit(unit)
	if u == nil {
		return
	}

	i := slices.IndexFunc(u.Officers, func(o Officer) bool { return o.ID == officer })
	if i < 0 { // new to this unit; copy the personal details from any other unit
		i = len(u.Officers)
		u.Officers = append(u.Officers, Officer{ID: officer, Person: f.People()[officer]})
	}
	old := u.Officers[i].Roles
	u.Officers[i].Roles = roles

	for _, role := range slices.Concat(old, roles) {
		had := slices.Contains(old, role)
		has := slices.Contains(roles, role)
		switch {
		case IsBuiltInRole(role): // valid in any unit, so its binding needs no update
		case has && !had:
			f.Bind(role, unit)
		case had && !has:
			f.unbindVacant(role)
		}
	}
}

// Bind adds a unit to the list of units that perform a role in the district (f.Roles).
//
// It then tidies the list by removing the units in which no officer has the role, provided that some listed unit does
// have such an officer. Units of other districts are never removed, because the file does not show their staff.
func (f *File) Bind(role, unit string) {
	i := slices.IndexFunc(f.Roles, func(b Binding) bool { return b.Role == role })
	if i < 0 {
		i = len(f.Roles)
		f.Roles = append(f.Roles, Binding{Role: role})
	}
	f.Roles[i].Units = withoutRepeats(append(f.Roles[i].Units, unit))
	f.unbindVacant(role)
}

// unbindVacant tidies the list of units that perform a role (in f.Roles), by removing the units in which no officer has
// that role. If none of the listed units has such an officer, the list is left unchanged, so that the role still has a
// unit. Units that are not in this file are never removed.
func (f *File) unbindVacant(role string) {
	isStaffed := func(id string) bool { return f.Unit(id) != nil && len(f.Unit(id).OfficersInRole(role)) > 0 }
	isVacant := func(id string) bool { return f.Unit(id) != nil && !isStaffed(id) }

	for i, binding := range f.Roles {
		if binding.Role == role && slices.ContainsFunc(binding.Units, isStaffed) {
			f.Roles[i].Units = slices.DeleteFunc(binding.Units, isVacant)
		}
	}
}

// RemovePost removes an officer from a unit's list of officers. Like [File.SetPost], it updates the lists of units that
// perform each role.
//
// It does not change the unit's head, because a head need not be one of the unit's officers.
func (f *File) RemovePost(unit, officer string) {
	if u := f.Unit(unit); u != nil && u.ListsOfficer(officer) {
		f.SetPost(unit, officer, nil)
		u.Officers = slices.DeleteFunc(u.Officers, func(o Officer) bool { return o.ID == officer })
	}
}

// RemoveOfficer removes an officer from the file entirely. The officer is removed from every unit, both as a member and
// as its head. Their leave is deleted, and any leave that names them as the substitute is left without a substitute.
func (f *File) RemoveOfficer(officer string) {
	for i := range f.Units {
		unit := &f.Units[i]
		f.RemovePost(unit.ID, officer)
		if unit.Head == officer {
			unit.Head = ""
		}
	}

	f.Leave = slices.DeleteFunc(f.Leave, func(l Leave) bool { return l.Officer == officer })
	for i := range f.Leave {
		if f.Leave[i].Substitute == officer {
			f.Leave[i].Substitute = ""
		}
	}
}

// Dissolve removes a unit from the file, and hands its officers, role bindings and open cases to the successor unit. If
// the successor has no head, it also gets the removed unit's head. The removed unit's children become children of its
// parent.
//
// unit and successor are unit ids. Dissolve does nothing if they are equal, or if either unit does not exist.
func (f *File) Dissolve(unit, successor string) {
	old, successorUnit := f.Unit(unit), f.Unit(successor)
	if old == nil || successorUnit == nil || old == successorUnit {
		return
	}

	successorUnit.Succeeds = append(successorUnit.Succeeds, unit)
	successorUnit.Head = cmp.Or(successorUnit.Head, old.Head)
	// Merging with a nil base gives the union of both units' officers and roles.
	successorUnit.Officers = mergeList(false, nil, old.Officers, successorUnit.Officers, officerID, mergeOfficer)

	// Put the successor at the removed unit's position, because the first unit of a binding is the default. Then remove
	// duplicates, in case the successor was already bound.
	rebind := func(bindings []Binding) {
		for i := range bindings {
			if at := slices.Index(bindings[i].Units, unit); at >= 0 {
				bindings[i].Units[at] = successor
				bindings[i].Units = withoutRepeats(bindings[i].Units)
			}
		}
	}
	rebind(f.Roles)
	for _, p := range f.Procedures {
		rebind(p.Roles)
	}

	for i := range f.Units {
		if f.Units[i].Parent == unit {
			f.Units[i].Parent = old.Parent
		}
	}
	f.Units = slices.DeleteFunc(f.Units, func(u Unit) bool { return u.ID == unit })
}

// withoutRepeats returns a copy of list that keeps only the first occurrence of each string.
func withoutRepeats(list []string) (first []string) {
	for _, s := range list {
		if !slices.Contains(first, s) {
			first = append(first, s)
		}
	}
	return first
}

// NewID derives an unused id for an officer or a unit from its name. The id is the last word of the name followed by
// the initials of the other words, in lower-case ASCII and cut to 24 bytes. For example, "Đỗ Thị My" gives "mydt". A
// name without any usable letters or digits gives "id".
//
// If the id is reserved or isTaken returns true for it, NewID appends a number: "mydt2", then "mydt3", and so on.
func NewID(name string, isTaken func(id string) bool) string {
	const maxStem = 24
	// Fold keeps the letters of scripts such as Chinese. Drop them, so that the id can safely be cut at any byte.
	keepASCII := func(c rune) rune {
		if c > 'z' {
			return -1
		}
		return c
	}

	name, _, _ = strings.Cut(name, " (") // a mark that tells namesakes apart, as in "Nguyễn Thị Nga (A)"
	var last, initials string
	for word := range strings.FieldsSeq(name) {
		word = strings.Map(keepASCII, i18n.Fold(word))
		if word == "" { // for example a dash, or a word in another script
			continue
		}
		if last != "" {
			initials += last[:1]
		}
		last = word
	}
	stem := cmp.Or(last+initials, "id")
	stem = stem[:min(len(stem), maxStem)]

	id := stem
	for n := 2; isReserved(id) || isTaken(id); n++ {
		id = stem + strconv.Itoa(n)
	}
	return id
}
