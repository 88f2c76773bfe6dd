package replay

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// limitChanges holds the records of a district's register that may give cases more time. It is not changed once it is built.
type limitChanges struct {
	calendars []calendarChange           // in the order of their records
	adoptions map[string][]adoption      // likewise, by procedure
	copies    map[string][]procedureCopy // by procedure
}

// calendarChange is a calendar that differs from the one before it or, if it is the first, from the auditor's.
type calendarChange struct {
	record        *register.Record
	before, after *calendar.Calendar
	dates         []calendar.Date // that were open before, and have other hours after; sorted
	text          i18n.Text
}

// adoption is a record that put a version in force.
type adoption struct {
	record  *register.Record
	machine *procedure.Machine
	text    i18n.Text
}

func (a *audit) newLimitChanges() limitChanges {
	y := limitChanges{adoptions: map[string][]adoption{}}
	var before *calendar.Calendar
	for i := range a.records {
		switch r := &a.records[i]; {
		case r.Kind == string(organisation.ProcedureFact) && r.Body != "":
			text := i18n.T("put version %s of «%s» in force", r.Body, r.Key)
			y.adoptions[r.Key] = append(y.adoptions[r.Key], adoption{r, a.machines[a.versions[version{r.Key, r.Body}]], text})
		case r.Kind == register.CalendarKind:
			after := a.state.Calendar(r.Key)
			isFirst := before == nil
			if isFirst {
				before = a.referenceCalendar(after)
			}
			if dates := changedDates(before, after); len(dates) > 0 {
				text := i18n.T("set a calendar with its own working hours and closed days")
				if hasSameSessions(before, after) {
					text = describeDates(dates, after.DateOf(r.At), a.zone, isFirst)
				}
				y.calendars = append(y.calendars, calendarChange{r, before, after, dates, text})
			}
			before = after
		}
	}
	y.copies = findCopies(y.adoptions)
	return y
}

// referenceCalendar returns the auditor's copy of the calendar on which a district's first is based. A district in
// Viet Nam cannot escape the national calendar by bringing its own. If the auditor has none, it returns first.
func (a *audit) referenceCalendar(first *calendar.Calendar) *calendar.Calendar {
	name, _, _ := strings.Cut(first.Name(), "+")
	reference := a.SharedCalendar(name)
	if reference == nil && first.Zone().IsVietnam() {
		reference = a.SharedCalendar("vietnam")
	}
	return cmp.Or(reference, first)
}

// changedDates returns the dates that are open in one calendar and differ in another. Another zone, or
// another rule for a due on a closed date, changes them all.
func changedDates(before, after *calendar.Calendar) (dates []calendar.Date) {
	was, is := before.Data(), after.Data()
	changesAll := was.Offset != is.Offset || was.Zone != is.Zone || was.NoRollForward != is.NoRollForward
	for d := max(was.From, is.From); d <= was.To; d++ {
		if hours := before.Hours(d); len(hours) > 0 && (changesAll || !slices.Equal(hours, after.Hours(d))) {
			dates = append(dates, d)
		}
	}
	return dates
}

func hasSameSessions(a, b *calendar.Calendar) bool {
	return slices.EqualFunc(a.Data().Sessions, b.Data().Sessions, func(x, y calendar.Sessions) bool {
		return x.Days == y.Days && x.Season == y.Season && slices.Equal(x.Hours, y.Hours)
	})
}

// touches reports whether the change concerns a date from one instant to another.
func (c *calendarChange) touches(from, to time.Time) bool {
	i, _ := slices.BinarySearch(c.dates, c.before.DateOf(from))
	return i < len(c.dates) && c.dates[i] <= c.before.DateOf(to)
}

// calendarWithout returns the calendar before the first of some changes, with the closures and hours that the others brought.
func calendarWithout(changes []*calendarChange) *calendar.Calendar {
	cal := changes[0].before
	for _, c := range changes[1:] {
		var o calendar.Overrides
		for _, closure := range c.after.Data().Closures {
			if _, isNew := slices.BinarySearch(c.dates, closure.Date); isNew {
				o.Closures = append(o.Closures, closure)
			}
		}
		next, err := cal.WithOverrides(o)
		if err == nil && !hasSameSessions(c.before, c.after) {
			d := next.Data()
			d.Sessions = c.after.Data().Sessions // overrides could not add a working day to the week
			next, err = calendar.New(d)
		}
		if err == nil { // otherwise the later change depends on the first
			cal = next
		}
	}
	return cal
}

// describeDates describes the dates that a calendar of today has changed, and says so if one had passed.
func describeDates(dates []calendar.Date, today calendar.Date, zone calendar.Zone, isFirst bool) i18n.Text {
	if i, _ := slices.BinarySearch(dates, today); isFirst && i < len(dates) {
		dates = dates[i:] // the district had no cases before
	}
	var shown []string
	for _, d := range dates {
		shown = append(shown, zone.FormatDate(d))
	}
	if len(shown) > maxCases {
		shown = []string{shown[0], "…", shown[len(shown)-1]}
	}
	text := i18n.T("closed the office, wholly or in part, on %s", strings.Join(shown, ", "))
	if !isFirst && dates[0] < today {
		return i18n.T("%v, after the date", text)
	}
	return text
}
