package procedures

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/calendar/lunar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
)

// skeleton fills in the commented file of a kind. blanks are pairs of a word that stands
// there and what takes its place.
func skeleton(kind, name string, l i18n.Lang, blanks ...string) []byte {
	language := i18n.Text{VI: "vi", EN: "en"}.In(l)
	b, _ := files.ReadFile("skeletons/" + kind + "." + language + ".yaml") // embedded: cannot fail
	return []byte(strings.NewReplacer(append(blanks, "NAME", name)...).Replace(string(b)))
}

// Skeleton returns a commented file to begin a procedure from, which lints clean. Its
// comments are in one language, its texts in both.
func Skeleton(name string, l i18n.Lang) []byte { return skeleton("procedure", name, l) }

// CalendarSkeleton returns a commented calendar of the year first and the next. It has the
// national days off or, for years beyond that calendar, those that the law and the lunar
// rules make likely. A year that neither knows is a *calendar.RangeError.
func CalendarSkeleton(name string, l i18n.Lang, first int) ([]byte, error) {
	national, err := Calendar("vietnam")
	if err != nil {
		return nil, err
	}
	var off []calendar.Closure
	var worked strings.Builder
	var undecided []string
	for year := first; year <= first+1; year++ {
		known, err := national.Year(year)
		if err != nil {
			var ok bool
			if known.Closures, ok = lunar.Propose(year); !ok {
				return nil, err
			}
			known.Provisional = true
		}
		off = append(off, known.Closures...)
		for _, w := range known.Worked {
			fmt.Fprintf(&worked, "  - {date: %q, for: %q, title: %s | %s}\n", w.Date, w.For, w.Title.VI, w.Title.EN)
		}
		if known.Provisional {
			undecided = append(undecided, strconv.Itoa(year))
		}
	}
	var closures strings.Builder
	for len(off) > 0 {
		n := 1
		for n < len(off) && off[n].Date == off[0].Date+calendar.Date(n) && off[n].Title == off[0].Title {
			n++
		}
		fmt.Fprintf(&closures, "  - {date: %q, ", off[0].Date)
		if n > 1 {
			fmt.Fprintf(&closures, "to: %q, ", off[n-1].Date)
		}
		fmt.Fprintf(&closures, "title: %s | %s}\n", off[0].Title.VI, off[0].Title.EN)
		off = off[n:]
	}
	none := ""
	if worked.Len() == 0 {
		none = " []"
	}
	return skeleton("calendar", name, l, "NONE", none, "FIRST", strconv.Itoa(first), "LAST", strconv.Itoa(first+1), "UNDECIDED", strings.Join(undecided, ", "),
		"CLOSURES\n", closures.String(), "WORKED\n", worked.String()), nil
}

// DistrictSkeleton returns the commented file of a small ward that counts by the calendar
// named and runs these procedures; without any, certified copies. Each role is given to a
// unit that its name suggests, so the file loads as it is.
func DistrictSkeleton(name string, l i18n.Lang, calendar string, runs ...*procedure.Definition) []byte {
	if len(runs) == 0 {
		b, _ := Load("certified-copy") // embedded: cannot fail
		runs = append(runs, source.Read(b).Definition)
	}
	roles := map[string][]string{} // by unit
	var bound, versions strings.Builder
	for _, d := range runs {
		if slices.ContainsFunc(runs, func(o *procedure.Definition) bool { return o.Name == d.Name && o.Version > d.Version }) {
			continue
		}
		fmt.Fprintf(&versions, "  %s: {version: %d}\n", d.Name, d.Version)
		for _, r := range d.Roles {
			if unit := unitOf(r.Name); !slices.Contains(roles[unit], r.Name) {
				roles[unit] = append(roles[unit], r.Name)
				fmt.Fprintf(&bound, "  %s: [%s]\n", r.Name, unit)
			}
		}
	}
	of := func(unit string) string { return strings.Join(roles[unit], ", ") }
	return skeleton("district", name, l, "CALENDAR", calendar, "ROLES", bound.String(), "PROCEDURES\n", versions.String(),
		"DESK", of("trung-tam"), "LEADERS", of("lanh-dao"), "OFFICE", of("van-phong"))
}

// unitOf guesses the unit for a role: the desk, the leaders, and the office for all else.
func unitOf(role string) string {
	switch {
	case regexp.MustCompile(`one_stop|desk|reception`).MatchString(role):
		return "trung-tam"
	case regexp.MustCompile(`sign|decid|leader|chair`).MatchString(role):
		return "lanh-dao"
	}
	return "van-phong"
}
