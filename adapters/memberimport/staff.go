package memberimport

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// addAllStaff adds the officers in the workbook's staff rows to their districts' configuration files. It adds officers
// only to districts that have no staff yet, so that an old workbook cannot bring back officers who have left. Errors,
// such as a login that is already in use, are recorded in p.diagnostics.
func (p *plan) addAllStaff() {
	// A login must be unique across all districts, because officers sign in without naming their district.
	isTaken := map[string]bool{}
	for _, roster := range p.existing {
		for _, id := range roster.Organisation.People() {
			isTaken[organisation.FoldLogin(cmp.Or(roster.People[id].Login, id))] = true
		}
	}

	firstRows := map[string]row{} // the first row of each login, keyed in lower case
	for _, m := range p.members {
		if len(m.file.People()) > 0 {
			p.keepStaff(m)
			continue
		}
		if m.isNew && m.isDepartment && m.staff == nil {
			p.diagnostics.add(m.row.place, "this department has no rows in the staff sheet, so its units cannot be created; add at least one staff row for the department")
		}

		m.posts = map[string]row{}
		m.people = map[string]organisation.Person{}
		for _, r := range m.staff {
			login := r.cell(loginColumn)
			key := organisation.FoldLogin(login)
			switch first, isRepeated := firstRows[key]; {
			case login == "": // addRow has already reported the empty cell
			case isTaken[key]:
				p.diagnostics.add(r.place, "the login “%s” is in use in another district; choose another", login)
			case !isRepeated:
				firstRows[key] = r
			case !isSamePerson(first, r):
				p.diagnostics.add(r.place, "the login “%s” also appears in %v with a different district, name or e-mail address; give each person their own login", login, first.text())
			}
			p.addPost(m, r)
		}
	}
}

func (r row) person() organisation.Person {
	return organisation.Person{Name: r.cell(nameColumn), Login: r.cell(loginColumn), Email: r.cell(emailColumn)}
}

// isSamePerson reports whether two staff rows describe the same officer, who may work in several units. The district,
// login, name and e-mail address must match, but the later row may leave the e-mail address empty.
func isSamePerson(first, later row) bool {
	person := later.person()
	person.Email = cmp.Or(person.Email, first.cell(emailColumn))
	return person == first.person() && codeKey(first.cell(codeColumn)) == codeKey(later.cell(codeColumn))
}

// addPost adds the officer from one staff row to the district's configuration file, in the unit that the row names. The
// first officer added to a unit becomes its head. Errors are recorded in p.diagnostics.
//
// A district is either a provincial department or a ward. In a department, addPost creates the unit if it is missing.
// In a ward, the unit must already exist, because the province prescribes each ward's units.
func (p *plan) addPost(m *member, r row) {
	title := r.cell(unitColumn)
	if title == "" { // addRow has already reported the empty cell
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
		p.diagnostics.add(r.place, "the login “%s” is already listed for this unit, in %v; keep one row, and put all of the officer's roles in it", login, earlier.text())
		return
	}
	m.posts[path] = r

	unit := m.unitInFile(id)
	unit.Head = cmp.Or(unit.Head, login)
	person := cmp.Or(m.people[login], r.person())
	m.people[login] = person
	unit.Officers = append(unit.Officers, organisation.Officer{ID: login, Roles: r.roles(), Person: person})
}

// checkRoles records an error for each of a district's imported staff rows that has an unknown role. This check catches
// typing mistakes, which the engine itself would accept.
//
// A role is known if every district has it, or if the province or this district assigns it to a unit. In a role such as
// "head@tax", only the rank before the "@" is checked.
func (p *plan) checkRoles(m *member) {
	known := slices.Clone(usualRoles)
	for _, binding := range slices.Concat(p.province.Wards.Roles, m.file.Roles) {
		known = append(known, binding.Role)
	}
	isUnknown := func(role string) bool {
		rank, _ := procedure.SplitRole(role)
		return !slices.Contains(known, rank)
	}

	// Check the rows in order, so that the same errors are listed each time if there are too many to show.
	byPlace := func(a, b row) int { return a.compare(b.place) }
	for _, r := range slices.SortedFunc(maps.Values(m.posts), byPlace) {
		if slices.ContainsFunc(r.roles(), isUnknown) {
			p.diagnostics.add(r.place, "the list of roles “%s” includes an unknown role; use only roles that the district has bound to a unit, or these: %s",
				r.cell(rolesColumn), i18n.Join(offeredRoles(p.province.Wards), ", "))
		}
	}
}

// addUnit adds a unit to a department of the province, unless the department already has a unit with that title. A
// department gets its units from the workbook's staff rows. The cell parameter holds the unit's title, from which a
// unique id is derived.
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

// keepStaff handles the workbook's staff rows for a district that already has staff. It adds and removes no officers,
// so that an old workbook cannot undo later changes. Instead, it writes a note for each row that does not match an
// existing officer.
//
// It also completes an earlier import that was interrupted, by filling in the officers' missing names.
func (p *plan) keepStaff(m *member) {
	people := m.file.People()
	listed := map[string]organisation.Person{}
	for _, r := range m.staff {
		if !m.hasPost(r) {
			p.noteSkipped(m, r)
			continue
		}
		login := r.cell(loginColumn)
		listed[login] = cmp.Or(listed[login], r.person())
	}

	// An import saves the officers first, and their names in a separate step. If it was killed in between, the district
	// has exactly the workbook's officers, but no names.
	if len(p.existing[m.id].People) == 0 && len(listed) == len(people) {
		for login, person := range listed {
			m.file.SetPerson(login, person)
		}
	}
}

// noteSkipped tells the user that a staff row was not loaded. If the row lists a former officer, the note says so,
// because the usual advice would lead an administrator to bring that officer back.
func (p *plan) noteSkipped(m *member, r row) {
	roster := p.existing[m.id]
	login := r.cell(loginColumn)

	// An import uses the login as the officer's ID, but a district file may have chosen another ID.
	officer := login
	for _, id := range slices.Sorted(maps.Keys(roster.People)) {
		hasLogin := organisation.FoldLogin(roster.People[id].Login) == organisation.FoldLogin(login)
		if hasLogin && !roster.Timeline.Latest().IsServing(officer) {
			officer = id
		}
	}

	left := roster.Timeline.LeftAt(officer)
	if left.IsZero() {
		p.notes.add(r.place, "the row was not loaded, because “%v” already has staff; ask that district's administrator to make the change", m.file.Title)
		return
	}
	p.notes.add(r.place, "the row was not loaded, because %s left “%v” on %s; delete the row, or ask that district's administrator to add the officer if they have really returned",
		cmp.Or(roster.People[officer].Name, login), m.file.Title, roster.Zone.FormatDate(roster.Zone.DateOf(left)))
}

// hasPost reports whether the officer from a staff row already works in the district, with exactly the roles that the
// row lists. The officer may be in any unit.
func (m *member) hasPost(r row) bool {
	isSame := func(o organisation.Officer) bool {
		return o.ID == r.cell(loginColumn) && slices.Equal(slices.Sorted(slices.Values(o.Roles)), r.roles())
	}
	return slices.ContainsFunc(m.file.Units, func(u organisation.Unit) bool {
		return slices.ContainsFunc(u.Officers, isSame)
	})
}

// placeOf returns the workbook row that produced a value in the district's generated configuration file, so that an
// error can be reported at that row. The path parameter locates the value, as in "units.desk.officers.alice". A path
// about an officer or a unit's head gives that person's staff row. Any other path gives the district's row.
func (m *member) placeOf(path string) place {
	if unit, isHead := strings.CutSuffix(path, ".head"); isHead {
		if headed := m.file.Unit(strings.TrimPrefix(unit, "units.")); headed != nil {
			path = unit + ".officers." + headed.Head
		}
	}

	// Try the longest prefix of the path first, because a login may itself contain dots.
	for end := len(path); end > 0; end = strings.LastIndexByte(path[:end], '.') {
		if post, ok := m.posts[path[:end]]; ok {
			return post.place
		}
	}
	return m.row.place
}
