package organisation

import (
	"cmp"
	"maps"
	"reflect"
	"slices"

	"github.com/motcua/motcua/engine/i18n"
)

// Conflicts names the things that edited and current have both changed from base, in different ways. That includes
// a change to an officer, a unit or a procedure that the other file has removed. If there are none, [Merge] keeps
// the changes of both. The result is sorted.
func Conflicts(base, edited, current *File) []i18n.Text {
	inBase := base.parts(nil)
	bothChanged := func(p part, inEdited, inCurrent any) bool {
		return !reflect.DeepEqual(inBase[p], inEdited) && !reflect.DeepEqual(inBase[p], inCurrent)
	}
	return differing(edited.parts(base), current.parts(base), bothChanged)
}

// Differences names the things in which a file differs from current, in the same terms as [Conflicts]. It ignores
// sets, such as the units of a role, and a version that the file leaves out. The result is sorted.
func Differences(file, current *File) []i18n.Text {
	return differing(file.parts(current), current.parts(nil), func(part, any, any) bool { return true })
}

// differing names the things that have a part which differs between edited and current, and which counts.
func differing(edited, current map[part]any, counts func(p part, inEdited, inCurrent any) bool) (names []i18n.Text) {
	for _, parts := range []map[part]any{edited, current} {
		for _, p := range slices.SortedFunc(maps.Keys(parts), func(x, y part) int { return byEnglish(x.of, y.of) }) {
			if p.field == wholePart && edited[p] != nil && current[p] != nil {
				continue // its fields are compared one by one
			}
			if !reflect.DeepEqual(edited[p], current[p]) && counts(p, edited[p], current[p]) {
				names = append(names, p.of)
			}
		}
	}

	slices.SortFunc(names, byEnglish)
	return slices.Compact(names)
}

func byEnglish(x, y i18n.Text) int { return cmp.Compare(x.EN, y.EN) }

// part is one field of a thing in a file.
type part struct {
	of    i18n.Text
	field string
}

// wholePart is the field that holds all of a thing. It conflicts only with the removal of that thing.
const wholePart = "*"

// parts returns the values in a file that can conflict. Sets, such as Answers or the units of a role, can be merged, so
// they are no part of their own. A procedure without a version has its version in base, which may be nil.
func (f *File) parts(base *File) map[part]any {
	all := map[part]any{
		{i18n.T("the district's title"), ""}:              f.Title,
		{i18n.T("the office's code"), ""}:                 f.Code,
		{i18n.T("the district's province"), ""}:           f.Province,
		{i18n.T("the wards' standard configuration"), ""}: f.Wards,
		{i18n.T("the calendar"), ""}:                      f.Calendar,
		{i18n.T("the working hours"), ""}:                 f.Sessions,
	}
	for _, closure := range f.Closures {
		all[part{i18n.T("the closure on %s", closure.Date), ""}] = closure
	}
	for _, day := range f.Worked {
		all[part{i18n.T("the make-up working day %s", day.Date), ""}] = day
	}
	for _, leave := range f.Leave {
		all[part{i18n.T("the leave of «%s»", leave.Officer), leave.key()}] = leave
	}

	f.addUnitParts(all)
	f.addOfficerParts(all)
	f.addProcedureParts(all, base)
	return all
}

// addUnitParts adds the fields of each unit, except Succeeds, which is merged as a set. Its officers belong only to the
// whole, because their posts are parts of the officers.
func (f *File) addUnitParts(all map[part]any) {
	for _, u := range f.Units {
		unit := i18n.T("the unit «%s»", u.ID)
		fields := map[string]any{
			"title":      u.Title,
			"parent":     u.Parent,
			"level":      u.Level,
			"division":   u.Division,
			"head":       u.Head,
			"phone":      u.Phone,
			"address":    u.Address,
			"email":      u.Email,
			"assignment": u.Assignment,
		}
		// The keys are sorted only because a pure package may not walk a map in its random order.
		for _, field := range slices.Sorted(maps.Keys(fields)) {
			all[part{unit, field}] = fields[field]
		}

		// The whole has the roles, so that one file's change to a post conflicts with the other's removal of the unit.
		roles := map[string][]string{} // by officer
		for _, o := range u.Officers {
			roles[o.ID] = o.Roles
		}
		all[part{unit, wholePart}] = []any{fields, roles}
	}
}

// addOfficerParts adds the personal details of each officer, and all their posts as one part. So two files that move
// an officer to different units conflict, where a merge would give the officer both posts, which neither file meant.
func (f *File) addOfficerParts(all map[part]any) {
	posts := map[string]map[string]any{} // by officer and unit
	for _, u := range f.Units {
		for _, o := range u.Officers {
			if posts[o.ID] == nil {
				posts[o.ID] = map[string]any{}
			}
			isHead := u.Head == o.ID
			posts[o.ID][u.ID] = []any{o.Roles, isHead}
		}
	}

	// The keys are sorted only because a pure package may not walk a map in its random order.
	people := f.People()
	for _, id := range slices.Sorted(maps.Keys(people)) {
		officer := i18n.T("the officer «%s»", id)
		person := people[id]
		all[part{officer, "person"}] = person
		all[part{officer, "posts"}] = posts[id]
		all[part{officer, wholePart}] = []any{person, posts[id]}
	}
}

// addProcedureParts adds the version of each procedure. base is as in [File.parts].
func (f *File) addProcedureParts(all map[part]any, base *File) {
	for _, p := range f.Procedures {
		if p.Version == 0 && base != nil {
			if i := slices.IndexFunc(base.Procedures, func(x Procedure) bool { return x.Name == p.Name }); i >= 0 {
				p.Version = base.Procedures[i].Version
			}
		}

		procedure := i18n.T("the procedure «%s»", p.Name)
		all[part{procedure, wholePart}] = p
		if p.Version != 0 {
			all[part{procedure, "version"}] = p.Version
		}
	}
}
