package memberimport

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// addAllStaff gives the staff rows to the districts that have no staff.
func (p *plan) addAllStaff() {
	// Officers sign in without naming their district, so a login must be free in all of them.
	isTaken := map[string]bool{}
	for _, roster := range p.existing {
		for _, id := range roster.Organisation.People() {
			isTaken[strings.ToLower(cmp.Or(roster.People[id].Login, id))] = true
		}
	}

	firstRows := map[string]row{} // by login, in lower case
	for _, m := range p.members {
		if len(m.file.People()) > 0 {
			p.keepStaff(m)
			continue
		}
		if m.isNew && m.isDepartment && m.staff == nil {
			p.diagnostics.add(m.row.place, "this department has no staff rows, from which its units are created; add at least one row to the staff sheet")
		}

		m.posts = map[string]row{}
		m.people = map[string]organisation.Person{}
		for _, r := range m.staff {
			login := r.cell(loginColumn)
			key := strings.ToLower(login)
			switch first, isRepeated := firstRows[key]; {
			case login == "": // it has been reported
			case isTaken[key]:
				p.diagnostics.add(r.place, "the login «%s» is in use in another district; choose another", login)
			case !isRepeated:
				firstRows[key] = r
			case !isSamePerson(first, r):
				p.diagnostics.add(r.place, "the login «%s» also appears in %v with a different district, name or e-mail address; give each person their own login", login, first.text())
			}
			p.addPost(m, r)
		}
	}
}

func (r row) person() organisation.Person {
	return organisation.Person{Name: r.cell(nameColumn), Login: r.cell(loginColumn), Email: r.cell(emailColumn)}
}

// isSamePerson reports whether a later row gives another post to the person of the first. It may omit the address.
func isSamePerson(first, later row) bool {
	person := later.person()
	person.Email = cmp.Or(person.Email, first.cell(emailColumn))
	return person == first.person() && codeKey(first.cell(codeColumn)) == codeKey(later.cell(codeColumn))
}

// addPost lists the officer of a row in their unit. The first one becomes its head.
func (p *plan) addPost(m *member, r row) {
	title := r.cell(unitColumn)
	if title == "" { // it has been reported
		return
	}
	if m.isDepartment {
		m.addUnit(title)
	}
	id := p.findUnit(r.place, m, title)
	login := r.cell(loginColumn)
	if id == "" || login == "" {
		return
	}

	path := "units." + id + ".officers." + login
	if earlier, isRepeated := m.posts[path]; isRepeated {
		p.diagnostics.add(r.place, "«%s» is in this unit already, in %v; keep one row, with all the roles", login, earlier.text())
		return
	}
	m.posts[path] = r

	unit := m.unitInFile(id)
	unit.Head = cmp.Or(unit.Head, login)
	person := cmp.Or(m.people[login], r.person())
	m.people[login] = person
	unit.Officers = append(unit.Officers, organisation.Officer{ID: login, Roles: r.roles(), Person: person})
}

// checkRoles reports the roles of new staff that are neither usual nor bound, and so are probably misspelt. The engine
// accepts any role in a member.
func (p *plan) checkRoles(m *member) {
	known := slices.Clone(usualRoles)
	for _, binding := range slices.Concat(p.province.Wards.Roles, m.file.Roles) {
		known = append(known, binding.Role)
	}
	isUnknown := func(role string) bool {
		rank, _ := procedure.SplitRole(role)
		return !slices.Contains(known, rank)
	}

	// In the order of the rows, so that the same faults are listed each time if there are too many.
	byPlace := func(a, b row) int { return a.compare(b.place) }
	for _, r := range slices.SortedFunc(maps.Values(m.posts), byPlace) {
		if slices.ContainsFunc(r.roles(), isUnknown) {
			p.diagnostics.add(r.place, "«%s» has an unknown role; write roles that are bound to a unit, or some of these: %s",
				r.cell(rolesColumn), i18n.Join(offeredRoles(p.province.Wards), ", "))
		}
	}
}

// addUnit gives a department the unit that a cell names, unless it has it.
func (m *member) addUnit(cell string) {
	title := titleOf(cell)
	hasTitle := func(u organisation.StandardUnit) bool { return strings.EqualFold(u.Title.VI, title.VI) }
	if slices.ContainsFunc(m.units, hasTitle) {
		return
	}

	stem := cmp.Or(organisation.Slug(title.VI), "unit")
	unit := organisation.Unit{ID: stem, Title: title, Level: departmentLevel}
	for n := 2; m.file.Unit(unit.ID) != nil; n++ {
		unit.ID = stem + "-" + strconv.Itoa(n)
	}
	m.units = append(m.units, organisation.StandardUnit{ID: unit.ID, Title: title})
	m.file.Units = append(m.file.Units, unit)
}

// keepStaff leaves a district its staff, and notes the rows that differ from them.
func (p *plan) keepStaff(m *member) {
	people := m.file.People()
	listed := map[string]organisation.Person{}
	for _, r := range m.staff {
		if !m.hasPost(r) {
			p.notes.add(r.place, "the row was left out, because «%v» has staff already; its administrator can make this change", m.file.Title)
			continue
		}
		login := r.cell(loginColumn)
		listed[login] = cmp.Or(listed[login], r.person())
	}

	// Names are stored after the register. A load that was killed in between has left exactly these posts, and no name.
	if len(p.existing[m.id].People) == 0 && len(listed) == len(people) {
		for login, person := range listed {
			m.file.SetPerson(login, person)
		}
	}
}

// hasPost reports whether the officer of a row has exactly its roles in some unit.
func (m *member) hasPost(r row) bool {
	isSame := func(o organisation.Officer) bool {
		return o.ID == r.cell(loginColumn) && slices.Equal(slices.Sorted(slices.Values(o.Roles)), r.roles())
	}
	return slices.ContainsFunc(m.file.Units, func(u organisation.Unit) bool {
		return slices.ContainsFunc(u.Officers, isSame)
	})
}

// placeOf returns the row that a path in the district's file comes from.
func (m *member) placeOf(path string) place {
	if unit, isHead := strings.CutSuffix(path, ".head"); isHead {
		if headed := m.file.Unit(strings.TrimPrefix(unit, "units.")); headed != nil {
			path = unit + ".officers." + headed.Head
		}
	}

	// A login may have dots too, so the longest match counts.
	for end := len(path); end > 0; end = strings.LastIndexByte(path[:end], '.') {
		if post, ok := m.posts[path[:end]]; ok {
			return post.place
		}
	}
	return m.row.place
}
