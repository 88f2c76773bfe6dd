package procedures

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/procedures/internal/lunar"
)

// skeleton fills in the template of a kind of file. replacements are pairs of placeholder and
// value.
func skeleton(kind, name string, l i18n.Lang, replacements ...string) []byte {
	language := i18n.Text{VI: "vi", EN: "en"}.In(l)                        // part of a path, so no catalogue may change it
	b, _ := files.ReadFile("skeletons/" + kind + "." + language + ".yaml") // embedded: cannot fail
	return []byte(strings.NewReplacer(append(replacements, "NAME", name)...).Replace(string(b)))
}

// Skeleton returns a commented procedure file in the short form to start from, which has no errors or warnings.
// Its comments are in one language and its texts in both.
func Skeleton(name string, l i18n.Lang) []byte { return skeleton("procedure", name, l) }

// PlainSkeleton is [Skeleton] for another country: in English, and without the template of Vietnamese law.
func PlainSkeleton(name string) []byte { return skeleton("plain-procedure", name, i18n.EN) }

// CalendarSkeleton returns a commented calendar for the year first and the next. It has the
// national days off or, for a year beyond the national calendar, those that the law and the
// lunar calendar make likely. If neither covers a year, the error is a *calendar.RangeError.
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
	return skeleton("calendar", name, l, "NONE", none, "FIRST", strconv.Itoa(first), "LAST", strconv.Itoa(first+1),
		"UNDECIDED", strings.Join(undecided, ", "), "CLOSURES\n", closures.String(), "WORKED\n", worked.String()), nil
}

// ZonedCalendarSkeleton is [CalendarSkeleton] for any country: a calendar of ten years in an IANA time
// zone, whose holidays are left to fill in. The error is a *source.Error if there is no such zone.
func ZonedCalendarSkeleton(name string, l i18n.Lang, first int, zone string) ([]byte, error) {
	last := first + 9
	var undecided []string
	for year := first + 2; year <= last; year++ {
		undecided = append(undecided, strconv.Itoa(year))
	}
	b := skeleton("zoned-calendar", name, l, "FIRST", strconv.Itoa(first), "LAST", strconv.Itoa(last),
		"UNDECIDED", strings.Join(undecided, ", "), "ZONE", strconv.Quote(zone))
	_, err := source.Calendar(name+".yaml", b)
	return b, err
}

// DistrictSkeleton returns the commented file of a small district that uses the named calendar and
// runs the given procedures, or certified copies if none are given. Each role is bound to the unit
// that its name suggests, so the file loads without changes.
func DistrictSkeleton(name string, l i18n.Lang, calendar string, runs ...*procedure.Definition) []byte {
	if len(runs) == 0 {
		b, _ := Load("certified-copy") // embedded: cannot fail
		runs = append(runs, source.Read(b).Definition)
	}
	return skeleton("district", name, l, append(staffing("trung-tam", "lanh-dao", "van-phong", runs), "CALENDAR", calendar)...)
}

// PlainDistrictSkeleton is [DistrictSkeleton] for another country, in English. It needs a procedure to run.
func PlainDistrictSkeleton(name, calendar string, runs ...*procedure.Definition) []byte {
	return skeleton("plain-district", name, i18n.EN, append(staffing("reception", "management", "casework", runs), "CALENDAR", calendar)...)
}

// The names that suggest a role of the desk, and one of the leaders. Any other is the office's.
var (
	deskRole   = regexp.MustCompile(`one_stop|desk|reception|intake`)
	leaderRole = regexp.MustCompile(`sign|decid|leader|chair|manager`)
)

// staffing returns the replacements that bind the roles of some procedures to three units.
func staffing(desk, leaders, office string, runs []*procedure.Definition) []string {
	roles := map[string][]string{} // by unit
	units := map[string][]string{} // by role or body
	var names []string             // the keys of units, in order
	var bound, listed strings.Builder
	for _, d := range runs {
		if slices.ContainsFunc(runs, func(o *procedure.Definition) bool { return o.Name == d.Name && o.Version > d.Version }) {
			continue
		}
		fmt.Fprintf(&listed, "  %s: {}\n", d.Name)
		for _, r := range d.Roles {
			unit := office
			if deskRole.MatchString(r.Name) {
				unit = desk
			} else if leaderRole.MatchString(r.Name) {
				unit = leaders
			}
			held, body := procedure.SplitRole(r.Name)
			if !slices.Contains(roles[unit], held) {
				roles[unit] = append(roles[unit], held)
			}
			name := cmp.Or(body, r.Name)
			if units[name] == nil {
				names = append(names, name)
			}
			if !slices.Contains(units[name], unit) {
				units[name] = append(units[name], unit)
			}
		}
	}
	for _, name := range names {
		fmt.Fprintf(&bound, "  %s: [%s]\n", name, strings.Join(units[name], ", "))
	}
	return []string{
		"ROLES", bound.String(), "PROCEDURES\n", listed.String(),
		"DESK", strings.Join(roles[desk], ", "), "LEADERS", strings.Join(roles[leaders], ", "),
		"OFFICE, ", strings.Join(append(roles[office], ""), ", "), "OFFICE", strings.Join(roles[office], ", "),
	}
}
