package procedures

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/procedures/internal/lunar"
)

// skeleton returns the embedded starter file of the given kind, such as "calendar", in language l. The given name is
// substituted for the placeholder NAME. Any further arguments are pairs of a placeholder and its value, as for
// [strings.NewReplacer].
func skeleton(kind, name string, l i18n.Lang, replacements ...string) []byte {
	// Do not use i18n.T, because the result is part of a file name and must not be translated.
	language := i18n.Text{VI: "vi", EN: "en"}.In(l)
	b, _ := files.ReadFile("skeletons/" + kind + "." + language + ".yaml") // cannot fail, because the file is embedded
	return []byte(strings.NewReplacer(append(replacements, "NAME", name)...).Replace(string(b)))
}

// Skeleton returns a starter YAML file for a new procedure with the given name. The file uses the short form, which
// lists steps instead of states and transitions. It compiles without errors or warnings. Its comments are in language
// l, and its titles are in both Vietnamese and English.
func Skeleton(name string, l i18n.Lang) []byte { return skeleton("procedure", name, l) }

// PlainSkeleton is like [Skeleton], but for use outside Viet Nam. The file is in English, and lists its own states
// instead of using the template that implements Vietnamese law.
func PlainSkeleton(name string) []byte { return skeleton("plain-procedure", name, i18n.EN) }

// CalendarSkeleton returns a starter YAML file for a Vietnamese working calendar with the given name. The file's
// comments are in the given language. The calendar covers the given year and the next.
//
// The days off are copied from the built-in national calendar. If that calendar does not cover a year, they are
// predicted from the law and the lunar calendar, and marked as provisional. If they cannot be predicted either, the
// error is a *calendar.RangeError.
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
			// The national calendar does not cover the year, so predict the days off.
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
		// The Government has not decided this year's days off yet, so mark the year as provisional in the new file too.
		if days.Provisional {
			undecided = append(undecided, strconv.Itoa(year))
		}
	}

	// Write an empty list of worked days as [], because in YAML a key without items is null.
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

// formatClosures formats days off as the items of a YAML list, for a calendar file. Consecutive days with the same
// title are merged into one item with a date range.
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
		if first.Title.VI == first.Title.EN { // an imported name, which may contain anything
			fmt.Fprintf(&text, "title: %q}\n", first.Title.EN)
		} else {
			fmt.Fprintf(&text, "title: %s | %s}\n", first.Title.VI, first.Title.EN)
		}
		closures = closures[n:]
	}
	return text.String()
}

// ZonedCalendarSkeleton returns a starter YAML file for a working calendar in any country. The file's comments are in
// the given language. The calendar covers ten years, starting with the given year. The user must fill in the holidays.
//
// The zone parameter is an IANA time zone, such as "Europe/Paris". If there is no such zone, the error is a
// *source.Error.
func ZonedCalendarSkeleton(name string, l i18n.Lang, first int, zone string) ([]byte, error) {
	newYear := calendar.Closure{
		Date:  calendar.DateOf(first, time.January, 1),
		Title: i18n.Verbatim(i18n.T("New Year's Day").In(l)),
	}
	return HolidayCalendarSkeleton(name, l, first, zone, []int{first, first + 1}, []calendar.Closure{newYear})
}

// HolidayCalendarSkeleton is like [ZonedCalendarSkeleton], but the calendar has the given holidays, which must be
// sorted by date. If zone is "", the calendar has the time and the office hours of Viet Nam.
//
// holidays must not be empty, and known lists the years for which it is complete. The calendar starts with the year
// first. It ends eight years after the last known year, but not before the year of the last holiday. Its years that
// are not known are provisional.
func HolidayCalendarSkeleton(
	name string, l i18n.Lang, first int, zone string, known []int, holidays []calendar.Closure,
) ([]byte, error) {
	lastKnown := slices.Max(append([]int{first}, known...))
	last := max(lastKnown+8, holidays[len(holidays)-1].Date.Year())
	var undecided []string
	for year := first; year <= last; year++ {
		if !slices.Contains(known, year) {
			undecided = append(undecided, strconv.Itoa(year))
		}
	}

	kind := "zoned-calendar"
	if zone == "" {
		kind = "calendar"
	}
	b := skeleton(kind, name, l,
		"FIRST", strconv.Itoa(first),
		"LAST", strconv.Itoa(last),
		"UNDECIDED", strings.Join(undecided, ", "),
		"ZONE", strconv.Quote(zone),
		"CLOSURES\n", formatClosures(holidays),
		"NONE", " []",
		"WORKED\n", "",
	)
	_, err := source.Calendar(name+".yaml", b)
	return b, err
}

// DistrictSkeleton returns a starter YAML file for a small district, with comments in language l. The district uses the
// named calendar. It runs the given procedures, or the built-in procedure "certified-copy" if none are given.
//
// Each role in those procedures is assigned to a unit that is guessed from the role's name, so the file loads without
// changes.
func DistrictSkeleton(name string, l i18n.Lang, calendar string, runs ...*procedure.Definition) []byte {
	if len(runs) == 0 {
		b, _ := Load("certified-copy") // cannot fail, because the file is embedded
		runs = append(runs, source.Read(b).Definition)
	}

	replacements := append(staffing("trung-tam", "lanh-dao", "van-phong", runs), "CALENDAR", calendar)
	return skeleton("district", name, l, replacements...)
}

// PlainDistrictSkeleton returns a starter YAML file, in English, for a small district outside Viet Nam. The district
// uses the named calendar and runs the given procedures. Unlike [DistrictSkeleton], it has no default procedure, so the
// caller must pass at least one.
func PlainDistrictSkeleton(name, calendar string, runs ...*procedure.Definition) []byte {
	replacements := append(staffing("reception", "management", "casework", runs), "CALENDAR", calendar)
	return skeleton("plain-district", name, i18n.EN, replacements...)
}

// These patterns guess from a role's name whether the role belongs to the front desk or to the management. Any other
// role goes to the back office.
var (
	deskRole   = regexp.MustCompile(`one_stop|desk|reception|intake`)
	leaderRole = regexp.MustCompile(`sign|decid|leader|chair|manager`)
)

// staffing generates the parts of a starter district file that depend on the district's procedures: the list of
// procedures, and which unit fills each of their roles. It returns pairs of placeholder and text, to be substituted
// into the file's template.
//
// The desk, leaders and office parameters are the IDs of the district's three units. The unit for a role is guessed
// from the role's name. For example, "intake" goes to the desk, "signer" to the leaders, and "inspector" to the office.
func staffing(desk, leaders, office string, runs []*procedure.Definition) []string {
	roles := map[string][]string{} // the roles of each unit's staff
	units := map[string][]string{} // the units for each role or department
	var names []string             // the keys of units, in order of first use
	var listed strings.Builder
	for _, definition := range runs {
		// A district lists each procedure only once, so skip all but the highest version.
		isNewer := func(other *procedure.Definition) bool {
			return other.Name == definition.Name && other.Version > definition.Version
		}
		if slices.ContainsFunc(runs, isNewer) {
			continue
		}
		fmt.Fprintf(&listed, "  %s: {}\n", definition.Name)

		for _, role := range definition.HomeRoles() {
			// A procedure does not say which unit has a role. Guess from the name, and let the user correct it.
			unit := office
			if deskRole.MatchString(role.Name) {
				unit = desk
			} else if leaderRole.MatchString(role.Name) {
				unit = leaders
			}

			// A role such as "signer@land" has a rank ("signer") and a department ("land"). The unit's staff get the
			// rank, and the department is mapped to the unit. A role without "@" uses its whole name for both.
			//
			// Several procedures may use the same role, so skip repeats. One department can map to several units, as
			// "land" does for "signer@land" and "clerk@land".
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
