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
func CalendarSkeleton(name string, lang i18n.Lang, first int) ([]byte, error) {
	national, err := Calendar("vietnam")
	if err != nil {
		return nil, err
	}

	var closures []calendar.Closure
	var worked strings.Builder
	var undecided []string
	for year := first; year <= first+1; year++ {
		days, err := national.Year(year)
		if err != nil {
			// The national calendar does not cover the year. If no proposal does either, its error is the one returned.
			proposed, ok := lunar.Propose(year)
			if !ok {
				return nil, err
			}
			days.Closures = proposed
			days.Provisional = true
		}

		closures = append(closures, days.Closures...)
		for _, w := range days.Worked {
			fmt.Fprintf(&worked, "  - {date: %q, for: %q, title: %s | %s}\n", w.Date, w.For, w.Title.VI, w.Title.EN)
		}
		// The days off of such a year await the Government's decision, and the new calendar says so too.
		if days.Provisional {
			undecided = append(undecided, strconv.Itoa(year))
		}
	}

	// In YAML a key without items is null, so an empty list of worked days is written out.
	emptyList := ""
	if worked.Len() == 0 {
		emptyList = " []"
	}
	return skeleton("calendar", name, lang,
		"NONE", emptyList,
		"FIRST", strconv.Itoa(first),
		"LAST", strconv.Itoa(first+1),
		"UNDECIDED", strings.Join(undecided, ", "),
		"CLOSURES\n", formatClosures(closures),
		"WORKED\n", worked.String(),
	), nil
}

// formatClosures returns the items of a YAML list. Consecutive days with one title become one item.
func formatClosures(closures []calendar.Closure) string {
	var text strings.Builder
	for len(closures) > 0 {
		first := closures[0]
		n := 1
		for n < len(closures) && closures[n].Date == first.Date+calendar.Date(n) && closures[n].Title == first.Title {
			n++
		}

		fmt.Fprintf(&text, "  - {date: %q, ", first.Date)
		if n > 1 {
			fmt.Fprintf(&text, "to: %q, ", closures[n-1].Date)
		}
		fmt.Fprintf(&text, "title: %s | %s}\n", first.Title.VI, first.Title.EN)
		closures = closures[n:]
	}
	return text.String()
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

	replacements := append(staffing("trung-tam", "lanh-dao", "van-phong", runs), "CALENDAR", calendar)
	return skeleton("district", name, l, replacements...)
}

// PlainDistrictSkeleton is [DistrictSkeleton] for another country, in English. It needs a procedure to run.
func PlainDistrictSkeleton(name, calendar string, runs ...*procedure.Definition) []byte {
	replacements := append(staffing("reception", "management", "casework", runs), "CALENDAR", calendar)
	return skeleton("plain-district", name, i18n.EN, replacements...)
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
	var listed strings.Builder
	for _, definition := range runs {
		// runs may hold several versions of a procedure, but a district lists it once, so only the highest counts.
		isNewer := func(other *procedure.Definition) bool {
			return other.Name == definition.Name && other.Version > definition.Version
		}
		if slices.ContainsFunc(runs, isNewer) {
			continue
		}
		fmt.Fprintf(&listed, "  %s: {}\n", definition.Name)

		for _, role := range definition.HomeRoles() {
			// A procedure does not say which unit has a role, so it is guessed from the name for the user to correct.
			unit := office
			if deskRole.MatchString(role.Name) {
				unit = desk
			} else if leaderRole.MatchString(role.Name) {
				unit = leaders
			}

			// For a role rank@body, the unit's staff get the rank, and the body is bound to the unit. A plain role is
			// both given and bound under its own name. Procedures share roles, so repeats are skipped. A body gets
			// several units if its ranks suggest different ones, as signer@land and clerk@land do.
			rank, body := procedure.SplitRole(role.Name)
			if !slices.Contains(roles[unit], rank) {
				roles[unit] = append(roles[unit], rank)
			}
			name := cmp.Or(body, role.Name)
			if units[name] == nil {
				names = append(names, name)
			}
			if !slices.Contains(units[name], unit) {
				units[name] = append(units[name], unit)
			}
		}
	}

	var bound strings.Builder
	for _, name := range names {
		fmt.Fprintf(&bound, "  %s: [%s]\n", name, strings.Join(units[name], ", "))
	}
	return []string{
		"ROLES", bound.String(),
		"PROCEDURES\n", listed.String(),
		"DESK", strings.Join(roles[desk], ", "),
		"LEADERS", strings.Join(roles[leaders], ", "),
		// The templates have "[OFFICE, administrator]" as well as "[OFFICE]". The first is replaced together with its
		// comma, because an office without roles would otherwise leave "[, administrator]".
		"OFFICE, ", strings.Join(append(roles[office], ""), ", "),
		"OFFICE", strings.Join(roles[office], ", "),
	}
}
