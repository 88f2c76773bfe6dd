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
	b := base.parts(nil)
	return differing(edited.parts(base), current.parts(base), func(p part, e, c any) bool {
		return !reflect.DeepEqual(b[p], e) && !reflect.DeepEqual(b[p], c)
	})
}

// Differences names the things in which a file differs from current, in the same terms as [Conflicts]. It ignores
// sets, such as the units of a role, and a version that the file leaves out. The result is sorted.
func Differences(file, current *File) []i18n.Text {
	return differing(file.parts(current), current.parts(nil), func(part, any, any) bool { return true })
}

// differing names the things that have a part which differs between e and c, and which counts.
func differing(e, c map[part]any, counts func(p part, e, c any) bool) (names []i18n.Text) {
	for _, parts := range []map[part]any{e, c} {
		for _, p := range slices.SortedFunc(maps.Keys(parts), func(x, y part) int { return byEnglish(x.of, y.of) }) {
			if p.field == wholePart && e[p] != nil && c[p] != nil {
				continue // its fields are compared one by one
			}
			if !reflect.DeepEqual(e[p], c[p]) && counts(p, e[p], c[p]) {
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

// parts returns the values in a file that can conflict. Sets, such as the units of a role, always merge. A procedure
// without a version has its version in base, which may be nil.
func (f *File) parts(base *File) map[part]any {
	all := map[part]any{
		{i18n.T("the district's title"), ""}:    f.Title,
		{i18n.T("the office's code"), ""}:       f.Code,
		{i18n.T("the district's province"), ""}: f.Province,
		{i18n.T("the calendar"), ""}:            f.Calendar,
		{i18n.T("the working hours"), ""}:       f.Sessions,
	}
	for _, x := range f.Closures {
		all[part{i18n.T("the closure on %s", x.Date), ""}] = x
	}
	for _, x := range f.Worked {
		all[part{i18n.T("the worked day %s", x.Date), ""}] = x
	}
	for _, x := range f.Leave {
		all[part{i18n.T("the leave of «%s»", x.Officer), x.key()}] = x
	}
	posts := map[string]map[string]any{} // by officer and unit
	for _, u := range f.Units {
		unit := i18n.T("the unit «%s»", u.ID)
		officers := map[string][]string{}
		for _, o := range u.Officers {
			officers[o.ID] = o.Roles
			if posts[o.ID] == nil {
				posts[o.ID] = map[string]any{}
			}
			posts[o.ID][u.ID] = []any{o.Roles, u.Head == o.ID}
		}
		fields := map[string]any{
			"title": u.Title, "parent": u.Parent, "level": u.Level, "division": u.Division, "head": u.Head, "phone": u.Phone, "address": u.Address,
		}
		for _, field := range slices.Sorted(maps.Keys(fields)) {
			all[part{unit, field}] = fields[field]
		}
		all[part{unit, wholePart}] = []any{fields, officers}
	}
	people := f.People()
	for _, id := range slices.Sorted(maps.Keys(people)) {
		officer := i18n.T("the officer «%s»", id)
		person := people[id]
		all[part{officer, "person"}] = person
		all[part{officer, "posts"}] = posts[id]
		all[part{officer, wholePart}] = []any{person, posts[id]}
	}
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
		for _, t := range p.Within {
			all[part{procedure, "within " + t.Name}] = t
		}
	}
	return all
}
