package organisation

import (
	"cmp"
	"maps"
	"reflect"
	"slices"

	"github.com/motcua/motcua/engine/i18n"
)

// Conflicts finds the conflicts in a three-way merge of a district's configuration. edited and current are independent
// edits of base. Conflicts returns a sorted description of each thing that they changed in different ways, such as "the
// unit “desk”".
//
// It is also a conflict if one file changes an officer, a unit or a procedure that the other file removes, or gives an
// officer a post that the other has taken away. If there are no conflicts, [MergeYielding] keeps the changes of both
// files.
func Conflicts(base, edited, current *File) []i18n.Text {
	names := slices.Concat(undone(base, edited, current), undone(base, current, edited))

	base, edited, current = withoutAnyLosses(base, edited, current)
	inBase := base.parts(nil)
	bothChanged := func(p part, inEdited, inCurrent any) bool {
		return !reflect.DeepEqual(inBase[p], inEdited) && !reflect.DeepEqual(inBase[p], inCurrent)
	}
	names = append(names, differing(edited.parts(base), current.parts(base), bothChanged)...)

	slices.SortFunc(names, byEnglish)
	return slices.Compact(names)
}

// undone names the officers and the leave that changed alters in vain, because of what the staff has lost in other.
// Both files are edits of base.
func undone(base, changed, other *File) []i18n.Text {
	kept := changed.WithoutLosses(base, other)
	old := base.Posts()
	names := Holders(deleteAll(changed.PostsNotIn(kept), func(p Post) bool { return slices.Contains(old, p) }))

	people, oldPeople := changed.People(), base.People()
	for _, id := range slices.Sorted(maps.Keys(people)) {
		if !kept.HasOfficer(id) && people[id] != oldPeople[id] {
			names = append(names, i18n.T("the officer “%s”", id))
		}
	}
	for _, leave := range changed.Leave {
		isCancelled := kept.leaveLike(leave) == nil && kept.HasOfficer(leave.Officer)
		if isCancelled && !reflect.DeepEqual(base.leaveLike(leave), &leave) {
			names = append(names, i18n.T("the leave of “%s”", leave.Officer))
		}
	}
	return names
}

// Holders names the officers of posts as [Conflicts] does, each once.
func Holders(posts []Post) (names []i18n.Text) {
	for _, post := range posts {
		names = append(names, i18n.T("the officer “%s”", post.Officer))
	}
	slices.SortFunc(names, byEnglish)
	return slices.Compact(names)
}

// Differences compares two versions of a district's configuration. It returns a sorted description of each thing that
// differs, such as "the unit “desk”". The descriptions match those from [Conflicts], so that the two lists can be
// compared.
//
// It looks only at values that can conflict in a merge. For example, it ignores the list of units that perform a role,
// because two edits of that list can always be combined. If the first file omits a procedure's version, the version
// counts as unchanged.
func Differences(file, current *File) []i18n.Text {
	return differing(file.parts(current), current.parts(nil), func(part, any, any) bool { return true })
}

// differing compares two district files, each flattened into a map by [File.parts]. It returns sorted, unique
// descriptions of the things whose values differ, such as "the unit “desk”". counts is a filter, which returns true for
// the differences to include.
func differing(edited, current map[part]any, counts func(p part, inEdited, inCurrent any) bool) (names []i18n.Text) {
	for _, parts := range []map[part]any{edited, current} {
		for _, p := range slices.SortedFunc(maps.Keys(parts), func(x, y part) int { return byEnglish(x.of, y.of) }) {
			if p.field == wholePart && edited[p] != nil && current[p] != nil {
				continue // both files have this unit, officer or procedure, so compare its fields instead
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

// part identifies one value in a district file, for detecting merge conflicts. For example, the head of the unit "desk"
// is part{of: "the unit “desk”", field: "head"}. The first field is worded so that it can be shown to the user.
type part struct {
	of    i18n.Text
	field string
}

// wholePart is a special value of [part.field] that means an entire unit, officer or procedure. When two district files
// are merged, it serves to detect that one file changed something that the other removed.
const wholePart = "*"

// parts flattens a district file into a map, so that two files can be compared value by value to find merge conflicts.
// Sets, such as the units that perform a role, are left out because they can always be merged.
//
// base is an earlier revision of the file, or nil. If f omits a procedure's version to leave it unchanged, the version
// is taken from that revision.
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
		all[part{i18n.T("the leave of “%s”", leave.Officer), leave.key()}] = leave
	}

	f.addUnitParts(all)
	f.addOfficerParts(all)
	f.addProcedureParts(all, base)
	return all
}

// addUnitParts adds each unit's fields to the map that [File.parts] builds for detecting merge conflicts. Each field
// gets its own key, so that edits to different fields do not conflict. The list [Unit.Succeeds] is omitted, because
// edits to it can always be combined. The officers are handled by addOfficerParts.
func (f *File) addUnitParts(all map[part]any) {
	for _, u := range f.Units {
		unit := i18n.T("the unit “%s”", u.ID)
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
		// The order does not matter, but this package must be deterministic, and so is not allowed to range over a map.
		for _, field := range slices.Sorted(maps.Keys(fields)) {
			all[part{unit, field}] = fields[field]
		}

		// Also add the unit as a single value, which is compared only if one file has removed the unit. Include the
		// officers' roles, so that changing a role in one file conflicts with removing the unit in the other.
		roles := map[string][]string{} // by officer
		for _, o := range u.Officers {
			roles[o.ID] = o.Roles
		}
		all[part{unit, wholePart}] = []any{fields, roles}
	}
}

// addOfficerParts adds the file's officers to a map of values that are compared to detect merge conflicts; see
// [File.parts]. For each officer it adds their personal details and their posts.
//
// All of an officer's posts form a single value, so two files that move the officer to different units conflict.
// Otherwise a merge would put the officer in both units, which neither file intended.
func (f *File) addOfficerParts(all map[part]any) {
	posts := map[string]map[string]any{} // by officer, then by unit
	for _, u := range f.Units {
		for _, o := range u.Officers {
			if posts[o.ID] == nil {
				posts[o.ID] = map[string]any{}
			}
			isHead := u.Head == o.ID
			posts[o.ID][u.ID] = []any{o.Roles, isHead}
		}
	}

	// The order does not matter, but this package must be deterministic, and so is not allowed to range over a map.
	people := f.People()
	for _, id := range slices.Sorted(maps.Keys(people)) {
		officer := i18n.T("the officer “%s”", id)
		person := people[id]
		all[part{officer, "person"}] = person
		all[part{officer, "posts"}] = posts[id]
		all[part{officer, wholePart}] = []any{person, posts[id]}
	}
}

// addProcedureParts adds each procedure and its version to the map that [File.parts] builds for detecting merge
// conflicts. If f gives no version for a procedure, the version is taken from base, which may be nil.
func (f *File) addProcedureParts(all map[part]any, base *File) {
	for _, p := range f.Procedures {
		if p.Version == 0 && base != nil {
			if i := slices.IndexFunc(base.Procedures, func(x Procedure) bool { return x.Name == p.Name }); i >= 0 {
				p.Version = base.Procedures[i].Version
			}
		}

		procedure := i18n.T("the procedure “%s”", p.Name)
		all[part{procedure, wholePart}] = p
		if p.Version != 0 {
			all[part{procedure, "version"}] = p.Version
		}
	}
}
