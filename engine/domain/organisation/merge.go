package organisation

import (
	"maps"
	"reflect"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// Merge performs a three-way merge of district files. It is needed when a file was prepared in advance and the
// district's configuration has changed since. base is the common original, edited is the prepared file, and current is
// the configuration now.
//
// If both sides changed the same value, the edited file wins. An officer whom either side removed is removed from the
// whole result. So is a role that the edited file takes from an officer; see [File.WithoutLosses].
//
// Merge returns an [i18n.Error] if the two sides gave the same new id to different people. It does not validate the
// result; call [File.Check] for that. The three files must not be used again, because Merge modifies them and the
// result shares their memory.
func Merge(base, edited, current *File) (*File, error) {
	return mergeFiles(false, base.WithoutLosses(base, edited), edited, current.WithoutLosses(base, edited))
}

// MergeYielding is like [Merge], except that the current file wins if both files changed the same value. Anything
// removed in the edited file is still removed. What the staff has lost in the current file stays lost too, even if the
// edited file moves the officer.
func MergeYielding(base, edited, current *File) (*File, error) {
	base, edited, current = withoutAnyLosses(base, edited, current)
	return mergeFiles(true, base, edited, current)
}

// withoutAnyLosses returns copies of the three files of a merge, each without what the staff has lost in edited or in
// current. A loss then no longer looks like a change to its unit. For example, if a head leaves early, the successor
// whom edited names is still appointed.
func withoutAnyLosses(base, edited, current *File) (_, _, _ *File) {
	return base.WithoutLosses(base, edited).WithoutLosses(base, current),
		edited.WithoutLosses(base, current), current.WithoutLosses(base, edited)
}

// mergeFiles implements the three-way merge of district files for [Merge] and [MergeYielding]. In a conflict the edited
// file wins, unless yields is true.
func mergeFiles(yields bool, base, edited, current *File) (*File, error) {
	// Personal details are merged separately from the units. Read them now, because ignoreSpelling clears them.
	basePeople := base.People()
	editedPeople := edited.People()
	currentPeople := current.People()
	ignoreSpelling(base, edited)
	merged := mergeFileFields(yields, base, edited, current)

	for _, id := range slices.Sorted(maps.Keys(merged.People())) {
		basePerson, inBase := basePeople[id]
		editedPerson, inEdited := editedPeople[id]
		currentPerson, inCurrent := currentPeople[id]

		// Two editors may have chosen the same id for a new officer. If the names differ, assume that these are
		// different people. Merging them would give each person the other's roles.
		isAddedByBoth := !inBase && inEdited && inCurrent
		if isAddedByBoth && i18n.Fold(editedPerson.Name) != i18n.Fold(currentPerson.Name) {
			return nil, i18n.NewError("the id “%s” has meanwhile been given to another officer; choose another id", id)
		}
		merged.SetPerson(id, mergePerson(yields, basePerson, editedPerson, currentPerson))
	}

	// If either file removed an officer, also remove whatever the other file gave to that officer. Sort the ids,
	// because the order of removal can decide which unit stays bound to a role.
	for _, id := range slices.Sorted(maps.Keys(basePeople)) {
		_, inEdited := editedPeople[id]
		_, inCurrent := currentPeople[id]
		if !inEdited || !inCurrent {
			merged.RemoveOfficer(id)
		}
	}
	return merged, nil
}

// mergeFileFields performs a three-way merge of district files, field by field. The officers' personal details are left
// to the caller. In a conflict the edited file wins, unless yields is true.
//
// Four fields of the result stay zero. Revision and Base describe only one edition of a file, and ContinuedBy and
// Membership are never written by a file's author.
func mergeFileFields(yields bool, base, edited, current *File) *File {
	closureDate := func(c calendar.Closure) calendar.Date { return c.Date }
	workedDate := func(d calendar.WorkedDay) calendar.Date { return d.Date }
	unitID := func(u Unit) string { return u.ID }
	leaveKey := func(l Leave) string { return l.key() }
	procedureName := func(p Procedure) string { return p.Name }

	return &File{
		District:    current.District,
		Title:       pick(yields, base.Title, edited.Title, current.Title),
		Code:        pick(yields, base.Code, edited.Code, current.Code),
		Province:    pick(yields, base.Province, edited.Province, current.Province),
		Wards:       pick(yields, base.Wards, edited.Wards, current.Wards),
		ApplyOnline: pick(yields, base.ApplyOnline, edited.ApplyOnline, current.ApplyOnline),
		Classes:     mergeSet(base.Classes, edited.Classes, current.Classes),
		Answers:     mergeSet(base.Answers, edited.Answers, current.Answers),
		Calendar:    pick(yields, base.Calendar, edited.Calendar, current.Calendar),
		Continues:   mergeSet(base.Continues, edited.Continues, current.Continues),
		Sessions:    pick(yields, base.Sessions, edited.Sessions, current.Sessions),
		Closures:    mergeList(yields, base.Closures, edited.Closures, current.Closures, closureDate, pick),
		Worked:      mergeList(yields, base.Worked, edited.Worked, current.Worked, workedDate, pick),
		Announced:   mergeSet(base.Announced, edited.Announced, current.Announced),
		Units:       mergeList(yields, base.Units, edited.Units, current.Units, unitID, mergeUnit),
		Leave:       mergeList(yields, base.Leave, edited.Leave, current.Leave, leaveKey, pick),
		Roles:       mergeBindings(base.Roles, edited.Roles, current.Roles),
		Procedures:  mergeList(yields, base.Procedures, edited.Procedures, current.Procedures, procedureName, mergeProcedure),

		SessionsFrom:   pick(yields, base.SessionsFrom, edited.SessionsFrom, current.SessionsFrom),
		WardProcedures: pick(yields, base.WardProcedures, edited.WardProcedures, current.WardProcedures),
	}
}

func mergePerson(yields bool, base, edited, current Person) Person {
	return Person{
		Name:  pick(yields, base.Name, edited.Name, current.Name),
		Login: pick(yields, base.Login, edited.Login, current.Login),
		Email: pick(yields, base.Email, edited.Email, current.Email),
	}
}

// ignoreSpelling normalises two district files before a merge, so that a mere difference in notation does not look like
// a change. There are two such differences:
//
//   - An officer's personal details may be written under any of the officer's units. ignoreSpelling clears them in both
//     files, so the caller must merge them separately.
//   - The edited file may omit a procedure's version to leave it unchanged. ignoreSpelling then clears that version in
//     base too.
func ignoreSpelling(base, edited *File) {
	for _, u := range slices.Concat(base.Units, edited.Units) {
		for i := range u.Officers {
			u.Officers[i].Person = Person{}
		}
	}
	for i, p := range base.Procedures {
		if slices.ContainsFunc(edited.Procedures, func(x Procedure) bool { return x.Name == p.Name && x.Version == 0 }) {
			base.Procedures[i].Version = 0
		}
	}
}

// pick performs a three-way merge of a single value. It returns the version that differs from the base, if any. If both
// versions differ, the edited one wins, unless yields is true.
func pick[T any](yields bool, base, edited, current T) T {
	if reflect.DeepEqual(base, edited) {
		return current
	}
	if yields && !reflect.DeepEqual(base, current) {
		return current
	}
	return edited
}

// mergeList performs a three-way merge of two lists, an edited one and the current one, that are derived from the same
// base. Items are matched by key. If one list removes an item and the other changes it, the edited list wins.
//
// merge combines the two versions of an item that is in both lists. It is called with a zero base if the item is new.
// It also receives yields, which is true if the current item should win a conflict.
func mergeList[T any, K comparable](
	yields bool, base, edited, current []T, key func(T) K, merge func(yields bool, base, edited, current T) T,
) (merged []T) {
	if reflect.DeepEqual(base, current) { // only edited has changed; return it whole to keep its order
		return edited
	}
	find := func(list []T, like T) (item T, found bool) {
		if i := slices.IndexFunc(list, func(x T) bool { return key(x) == key(like) }); i >= 0 {
			return list[i], true
		}
		return item, false
	}

	// Keep the current items in their order, except those removed from the edited list.
	for _, item := range current {
		baseItem, inBase := find(base, item)
		editedItem, inEdited := find(edited, item)
		switch {
		case inEdited:
			merged = append(merged, merge(yields, baseItem, editedItem, item))
		case !inBase:
			merged = append(merged, item)
		}
	}

	// Append the edited list's new items. Also restore any item that it changed and the current list removed.
	for _, item := range edited {
		if _, inCurrent := find(current, item); inCurrent {
			continue
		}
		baseItem, inBase := find(base, item)
		if !inBase || !reflect.DeepEqual(baseItem, item) {
			merged = append(merged, item)
		}
	}
	return merged
}

func mergeSet[T comparable](base, edited, current []T) []T {
	return mergeList(false, base, edited, current, func(x T) T { return x }, func(_ bool, _, _, x T) T { return x })
}

func mergeUnit(yields bool, base, edited, current Unit) Unit {
	return Unit{
		ID:         current.ID,
		Title:      pick(yields, base.Title, edited.Title, current.Title),
		Parent:     pick(yields, base.Parent, edited.Parent, current.Parent),
		Level:      pick(yields, base.Level, edited.Level, current.Level),
		Division:   pick(yields, base.Division, edited.Division, current.Division),
		Head:       pick(yields, base.Head, edited.Head, current.Head),
		Phone:      pick(yields, base.Phone, edited.Phone, current.Phone),
		Address:    pick(yields, base.Address, edited.Address, current.Address),
		Email:      pick(yields, base.Email, edited.Email, current.Email),
		Assignment: pick(yields, base.Assignment, edited.Assignment, current.Assignment),
		Officers:   mergeList(yields, base.Officers, edited.Officers, current.Officers, officerID, mergeOfficer),
		Succeeds:   mergeSet(base.Succeeds, edited.Succeeds, current.Succeeds),
	}
}

func officerID(o Officer) string { return o.ID }

func mergeOfficer(_ bool, base, edited, current Officer) Officer {
	current.Roles = mergeSet(base.Roles, edited.Roles, current.Roles)
	return current
}

// mergeBindings performs a three-way merge of the lists of units that perform each role. The units of a role are merged
// as a set.
//
// For example, suppose that one side deletes a role, and the other adds a unit to that role. The role then remains,
// with just the added unit.
func mergeBindings(base, edited, current []Binding) []Binding {
	isRemoved := map[string]bool{}
	withRemovedRoles := func(bindings []Binding) []Binding {
		all := slices.Clone(bindings)
		for _, old := range base {
			if !slices.ContainsFunc(bindings, func(b Binding) bool { return b.Role == old.Role }) {
				isRemoved[old.Role] = true
				all = append(all, Binding{Role: old.Role})
			}
		}
		return all
	}

	merged := mergeList(false, base, withRemovedRoles(edited), withRemovedRoles(current), boundRole, mergeBinding)
	return slices.DeleteFunc(merged, func(b Binding) bool { return isRemoved[b.Role] && len(b.Units) == 0 })
}

func boundRole(b Binding) string { return b.Role }

func mergeBinding(_ bool, base, edited, current Binding) Binding {
	return Binding{Role: current.Role, Units: mergeSet(base.Units, edited.Units, current.Units)}
}

func mergeProcedure(yields bool, base, edited, current Procedure) Procedure {
	current.Version = pick(yields, base.Version, edited.Version, current.Version)
	// Do not use mergeBindings, which treats a deleted role as a role with no units. Deleting a procedure's binding
	// means something else: the role falls back to the district's binding.
	current.Roles = mergeList(false, base.Roles, edited.Roles, current.Roles, boundRole, mergeBinding)
	return current
}
