package presenter

import (
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
)

// Staff finds the officers and units that lists name. It is not safe for concurrent use.
type Staff struct {
	district *District
	known    map[externallist.Holder][]string
	units    map[string][]string // by the title in a list
}

// NewStaff returns the serving officers of a district.
func NewStaff(d *District) *Staff {
	return &Staff{d, map[externallist.Holder][]string{}, map[string][]string{}}
}

// Units returns the ids of the units that a title in a list means. There is rarely more than one.
func (s *Staff) Units(title string) []string {
	ids, ok := s.units[title]
	if !ok {
		ids = organisation.UnitsTitled(s.district.Organisation().Units(), title)
		s.units[title] = ids
	}
	return ids
}

// Candidates returns the officers whom a name in a list may mean. The aliases in ListedAs are tried first, then full
// names, then ids and logins. If some of those found are in the list's unit, only they are returned.
func (s *Staff) Candidates(holder externallist.Holder) []string {
	if found, ok := s.known[holder]; ok {
		return found
	}

	people := s.district.Names.Officers
	isListedAs := func(id, name string) bool {
		return slices.ContainsFunc(splitNames(people[id].ListedAs), func(listedAs string) bool {
			return strings.EqualFold(listedAs, name)
		})
	}

	name := holder.Officer
	// The first test that fits anybody decides. An alias may have the list's unit after it, to tell namesakes apart.
	matchers := []func(id string) bool{
		func(id string) bool { return isListedAs(id, NameWithUnit(holder)) },
		func(id string) bool { return isListedAs(id, name) },
		func(id string) bool { return isSameName(people[id].Name, name) },
		func(id string) bool { return isSameName(id, name) || isSameName(people[id].Login, name) },
	}

	var found []string
	for _, matches := range matchers {
		found = filter(s.district.Organisation().People(), matches)
		if len(found) > 0 {
			break
		}
	}

	// The unit tells namesakes apart. It excludes nobody if none of them is in it, because a list may leave the unit
	// out, or call it by a title that the district does not know.
	if inUnit := filter(found, func(id string) bool { return s.isInUnit(id, holder.Unit) }); len(inUnit) > 0 {
		found = inUnit
	}

	s.known[holder] = found
	return found
}

// isInUnit reports whether an officer belongs to the unit that a list names.
func (s *Staff) isInUnit(officer, title string) bool {
	org := s.district.Organisation()
	return slices.ContainsFunc(s.Units(title), func(id string) bool { return org.Unit(id).HasMember(officer) })
}

func filter(ids []string, keep func(string) bool) []string {
	return slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return !keep(id) })
}

// splitNames returns the names in a cell, which has several if officers share a case.
func splitNames(cell string) []string {
	var names []string
	for part := range strings.SplitSeq(cell, ";") {
		if name := strings.TrimSpace(part); name != "" {
			names = append(names, name)
		}
	}
	return names
}

// NameWithUnit returns the name of a holder in a list, followed by their unit in parentheses if the list gives one.
func NameWithUnit(h externallist.Holder) string {
	return h.Officer + textIf(h.Unit != "", " ("+h.Unit+")")
}

// isSameName ignores case and spaces, and accents if either name has none. Thúy is not Thủy, but Hoà is Hòa.
func isSameName(a, b string) bool {
	accents := func(name string) string {
		return strings.Map(func(r rune) rune {
			if !unicode.Is(unicode.Mn, r) {
				return -1
			}
			return r
		}, norm.NFD.String(name))
	}

	if folded := i18n.Fold(a); folded == "" || folded != i18n.Fold(b) {
		return false
	}

	x, y := accents(a), accents(b)
	return x == y || x == "" || y == ""
}

// isOpen reports whether the external case is on the latest list and has not ended.
func (d *ExternalCase) isOpen() bool {
	last, days := d.Last(), d.DailyReport.Days
	return last.Condition.IsOpen() && last.Day == days[len(days)-1]
}

// Holders returns whom the latest list names for an open external case.
func (d *ExternalCase) Holders() (all []externallist.Holder) {
	if last := d.Last(); d.isOpen() {
		for _, name := range splitNames(last.Officer) {
			all = append(all, externallist.Holder{Unit: last.Unit, Officer: name})
		}
	}
	return all
}

// IsListedFor reports whether the case is open and the latest list names an officer as its holder.
// A name that fits several officers names none.
func (d *ExternalCase) IsListedFor(officer string) bool {
	return slices.ContainsFunc(d.Holders(), func(holder externallist.Holder) bool {
		return slices.Equal(d.Staff.Candidates(holder), []string{officer})
	})
}

// IsUnclaimedFor reports whether the case is in progress, and the latest list names only a unit
// to which an officer belongs.
func (d *ExternalCase) IsUnclaimedFor(officer string) bool {
	last := d.Last()
	isUnclaimed := d.isOpen() && last.Condition == externallist.InProgress && last.Officer == ""
	return isUnclaimed && d.Staff.isInUnit(officer, last.Unit)
}
