package organisation

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// Unit returns the file's unit with an id, or nil. The caller may change it.
func (f *File) Unit(id string) *Unit {
	if i := slices.IndexFunc(f.Units, func(u Unit) bool { return u.ID == id }); i >= 0 {
		return &f.Units[i]
	}
	return nil
}

// SetPerson gives an officer a name, login and address in every unit that lists them.
func (f *File) SetPerson(officer string, p Person) {
	for _, u := range f.Units {
		for i := range u.Officers {
			if u.Officers[i].ID == officer {
				u.Officers[i].Person = p
			}
		}
	}
}

// SetPost lists an officer in a unit with exactly these roles. It calls [File.Bind] for each role that the officer
// gains. For a role that the officer loses, the district's binding drops the file's units in which nobody has it, if
// somebody has it in another bound unit. It leaves the bindings of built-in roles alone, and does nothing for an
// unknown unit.
func (f *File) SetPost(unit, officer string, roles []string) {
	u := f.Unit(unit)
	if u == nil {
		return
	}

	i := slices.IndexFunc(u.Officers, func(o Officer) bool { return o.ID == officer })
	if i < 0 { // the officer is new to this unit, but another may already have their personal details
		i = len(u.Officers)
		u.Officers = append(u.Officers, Officer{ID: officer, Person: f.People()[officer]})
	}
	old := u.Officers[i].Roles
	u.Officers[i].Roles = roles

	for _, role := range slices.Concat(old, roles) {
		had := slices.Contains(old, role)
		has := slices.Contains(roles, role)
		switch {
		case IsBuiltInRole(role): // it counts wherever its holder is, so its binding need not follow the posts
		case has && !had:
			f.Bind(role, unit)
		case had && !has:
			f.unbindVacant(role)
		}
	}
}

// Bind adds a unit to the district's binding of a role. If some bound unit has an officer in the role,
// those that have none are unbound.
func (f *File) Bind(role, unit string) {
	i := slices.IndexFunc(f.Roles, func(b Binding) bool { return b.Role == role })
	if i < 0 {
		i = len(f.Roles)
		f.Roles = append(f.Roles, Binding{Role: role})
	}
	f.Roles[i].Units = withoutRepeats(append(f.Roles[i].Units, unit))
	f.unbindVacant(role)
}

// unbindVacant unbinds from a role the file's units in which nobody has it, unless nobody has it in any bound unit.
func (f *File) unbindVacant(role string) {
	isStaffed := func(id string) bool { return f.Unit(id) != nil && len(f.Unit(id).OfficersInRole(role)) > 0 }
	isVacant := func(id string) bool { return f.Unit(id) != nil && !isStaffed(id) }

	for i, binding := range f.Roles {
		if binding.Role == role && slices.ContainsFunc(binding.Units, isStaffed) {
			f.Roles[i].Units = slices.DeleteFunc(binding.Units, isVacant)
		}
	}
}

// RemovePost takes an officer off the list of a unit, and removes their roles as [File.SetPost] does. A head
// remains the head.
func (f *File) RemovePost(unit, officer string) {
	if u := f.Unit(unit); u != nil && u.ListsOfficer(officer) {
		f.SetPost(unit, officer, nil)
		u.Officers = slices.DeleteFunc(u.Officers, func(o Officer) bool { return o.ID == officer })
	}
}

// RemoveOfficer removes every mention of an officer: posts, headships, leave and substitutions.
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

// Dissolve removes a unit. Its officers, roles and open cases go to its successor, and the units
// below it to the one above it. A successor without a head gets its head. It does nothing unless they
// are two units of the file.
func (f *File) Dissolve(unit, successor string) {
	old, successorUnit := f.Unit(unit), f.Unit(successor)
	if old == nil || successorUnit == nil || old == successorUnit {
		return
	}

	successorUnit.Succeeds = append(successorUnit.Succeeds, unit)
	successorUnit.Head = cmp.Or(successorUnit.Head, old.Head)
	// A merge without a base keeps the officers of both units, and all their roles.
	successorUnit.Officers = mergeList(false, nil, old.Officers, successorUnit.Officers, officerID, mergeOfficer)

	// The successor takes the unit's place in the list, because the first unit of a binding is its default. It may have
	// been bound already.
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

func withoutRepeats(list []string) (first []string) {
	for _, s := range list {
		if !slices.Contains(first, s) {
			first = append(first, s)
		}
	}
	return first
}

// NewID makes an id of a name: its last word and the initials of the others, as in "mydt" for Đỗ Thị My, cut to 24
// bytes. A name without a usable word gives "id". A number from 2 follows while the id is reserved or isTaken reports
// true.
func NewID(name string, isTaken func(id string) bool) string {
	const maxStem = 24
	// Fold keeps the letters of scripts such as Chinese. Dropping them makes it safe to cut the id by bytes.
	keepASCII := func(c rune) rune {
		if c > 'z' {
			return -1
		}
		return c
	}

	var last, initials string
	for word := range strings.FieldsSeq(name) {
		word = strings.Map(keepASCII, i18n.Fold(word))
		if word == "" { // such as a dash, or a word in another script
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
