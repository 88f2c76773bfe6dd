package organisation

import (
	"maps"
	"reflect"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// Merge is a three-way merge: it applies the changes from base to edited to current. Where both
// changed one value, edited wins. An officer whom either removed is removed everywhere. The result
// shares memory with the arguments, which must not be used again. It may fail Check. The error is
// an i18n.Error if both gave one new id to different people.
func Merge(base, edited, current *File) (*File, error) {
	return mergeFiles(false, base, edited, current)
}

// MergeYielding is [Merge], except that current wins where both changed one value. What edited removes is still removed.
func MergeYielding(base, edited, current *File) (*File, error) {
	return mergeFiles(true, base, edited, current)
}

func mergeFiles(yields bool, b, e, c *File) (*File, error) {
	before := b.People()
	planned := e.People()
	now := c.People()
	ignoreSpelling(b, e)
	f := &File{
		District: c.District, Title: pick(yields, b.Title, e.Title, c.Title), Code: pick(yields, b.Code, e.Code, c.Code),
		Province:  pick(yields, b.Province, e.Province, c.Province),
		Answers:   mergeSet(b.Answers, e.Answers, c.Answers),
		Calendar:  pick(yields, b.Calendar, e.Calendar, c.Calendar),
		Continues: mergeSet(b.Continues, e.Continues, c.Continues), Sessions: pick(yields, b.Sessions, e.Sessions, c.Sessions),
		Closures:   mergeList(yields, b.Closures, e.Closures, c.Closures, func(x calendar.Closure) calendar.Date { return x.Date }, pick),
		Worked:     mergeList(yields, b.Worked, e.Worked, c.Worked, func(x calendar.WorkedDay) calendar.Date { return x.Date }, pick),
		Announced:  mergeSet(b.Announced, e.Announced, c.Announced),
		Units:      mergeList(yields, b.Units, e.Units, c.Units, func(u Unit) string { return u.ID }, mergeUnit),
		Leave:      mergeList(yields, b.Leave, e.Leave, c.Leave, func(l Leave) string { return l.key() }, pick),
		Roles:      mergeBindings(b.Roles, e.Roles, c.Roles),
		Procedures: mergeList(yields, b.Procedures, e.Procedures, c.Procedures, func(p Procedure) string { return p.Name }, mergeProcedure),
	}
	for _, id := range slices.Sorted(maps.Keys(f.People())) {
		old, wasListed := before[id]
		p, isPlanned := planned[id]
		q, isListed := now[id]
		if !wasListed && isPlanned && isListed && i18n.Fold(p.Name) != i18n.Fold(q.Name) {
			return nil, i18n.NewError("the id «%s» has been given to somebody else; choose another", id)
		}
		f.SetPerson(id, Person{
			pick(yields, old.Name, p.Name, q.Name), pick(yields, old.Login, p.Login, q.Login),
			pick(yields, old.Email, p.Email, q.Email), pick(yields, old.ListedAs, p.ListedAs, q.ListedAs),
		})
	}
	for _, id := range slices.Sorted(maps.Keys(before)) {
		_, isPlanned := planned[id]
		if _, isListed := now[id]; !isPlanned || !isListed {
			f.RemoveOfficer(id)
		}
	}
	return f, nil
}

// ignoreSpelling removes the differences that change no post and no procedure: under which unit an
// officer's name stands, and whether the version in force is written out.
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

// pick merges a value that has no parts. yields lets current win if both have changed it.
func pick[T any](yields bool, base, edited, current T) T {
	if reflect.DeepEqual(base, edited) || yields && !reflect.DeepEqual(base, current) {
		return current
	}
	return edited
}

// mergeList merges lists whose items have keys. An item that both added is merged from the zero value.
func mergeList[T any, K comparable](yields bool, base, edited, current []T, key func(T) K, merge func(yields bool, base, edited, current T) T) (merged []T) {
	if reflect.DeepEqual(base, current) {
		return edited // in its order
	}
	find := func(list []T, like T) (item T, found bool) {
		if i := slices.IndexFunc(list, func(x T) bool { return key(x) == key(like) }); i >= 0 {
			return list[i], true
		}
		return item, false
	}
	for _, c := range current {
		b, wasThere := find(base, c)
		if e, isKept := find(edited, c); isKept {
			merged = append(merged, merge(yields, b, e, c))
		} else if !wasThere {
			merged = append(merged, c)
		}
	}
	for _, e := range edited {
		b, wasThere := find(base, e)
		if _, isThere := find(current, e); !isThere && !(wasThere && reflect.DeepEqual(b, e)) {
			merged = append(merged, e)
		}
	}
	return merged
}

func mergeSet[T comparable](base, edited, current []T) []T {
	return mergeList(false, base, edited, current, func(x T) T { return x }, func(_ bool, _, _, x T) T { return x })
}

func mergeUnit(yields bool, b, e, c Unit) Unit {
	return Unit{
		ID: c.ID, Title: pick(yields, b.Title, e.Title, c.Title), Parent: pick(yields, b.Parent, e.Parent, c.Parent), Level: pick(yields, b.Level, e.Level, c.Level),
		Division: pick(yields, b.Division, e.Division, c.Division), Head: pick(yields, b.Head, e.Head, c.Head),
		Phone: pick(yields, b.Phone, e.Phone, c.Phone), Address: pick(yields, b.Address, e.Address, c.Address),
		Officers: mergeList(yields, b.Officers, e.Officers, c.Officers, officerID, mergeOfficer), Succeeds: mergeSet(b.Succeeds, e.Succeeds, c.Succeeds),
	}
}

func officerID(o Officer) string { return o.ID }

func mergeOfficer(_ bool, b, e, c Officer) Officer {
	c.Roles = mergeSet(b.Roles, e.Roles, c.Roles)
	return c
}

func mergeBindings(base, edited, current []Binding) []Binding {
	return mergeList(false, base, edited, current, func(b Binding) string { return b.Role }, func(_ bool, b, e, c Binding) Binding {
		return Binding{c.Role, mergeSet(b.Units, e.Units, c.Units)}
	})
}

func mergeProcedure(yields bool, b, e, c Procedure) Procedure {
	c.Version = pick(yields, b.Version, e.Version, c.Version)
	c.Roles = mergeBindings(b.Roles, e.Roles, c.Roles)
	c.Within = mergeList(yields, b.Within, e.Within, c.Within, func(t Tightening) string { return t.Name }, pick)
	return c
}
