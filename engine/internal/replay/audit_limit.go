package replay

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/audit/auditview"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// limitChanges holds the records of a district's register that may give cases more time. It is not changed once it is
// built.
type limitChanges struct {
	calendars []calendarChange           // in the order of their records
	adoptions map[string][]adoption      // likewise, by procedure
	copies    map[string][]procedureCopy // by procedure
}

// calendarChange is a calendar that differs from the one before it or, if it is the first, from the auditor's.
type calendarChange struct {
	record        *configlog.Record
	before, after *calendar.Calendar
	dates         []calendar.Date // that were open before, and have other hours after; sorted
	text          i18n.Text
	isFirst       bool // before is the auditor's calendar
}

// adoption is a record that put a version in force.
type adoption struct {
	record  *configlog.Record
	machine *procedure.Machine
	text    i18n.Text
}

// newLimitChanges collects from the district's register the adoptions, the copies among them, and the changes of the
// calendar. A calendar counts only if it changed an open day, because opening a closed one gives no case more time. The
// first has no predecessor, so it is compared with referenceCalendar.
func (a *audit) newLimitChanges() limitChanges {
	changes := limitChanges{adoptions: map[string][]adoption{}}
	var before *calendar.Calendar

	for i := range a.records {
		rec := &a.records[i]
		switch {
		case isAdoption(rec):
			machine := a.machines[a.versions[version{rec.Key, rec.Body}]]
			if machine == nil { // one case is audited, and it does not use this procedure
				continue
			}
			changes.adoptions[rec.Key] = append(changes.adoptions[rec.Key], adoption{
				record:  rec,
				machine: machine,
				text:    describeAdoption(rec, a.records[i+1:]),
			})

		case rec.Kind == configlog.CalendarKind:
			after := a.state.Calendar(rec.Key)
			isFirst := before == nil
			if isFirst {
				before = a.referenceCalendar(after)
			}

			if dates := changedDates(before, after); len(dates) > 0 {
				// Other regular hours change dates week after week, so a list of those would tell nothing.
				text := i18n.T("set a calendar with its own working hours and closed days")
				if configlog.HasSameHours(before.Data(), after.Data()) {
					text = describeDates(dates, after.DateOf(rec.At), a.zone, isFirst)
				}
				changes.calendars = append(changes.calendars, calendarChange{
					record: rec, before: before, after: after, dates: dates, text: text, isFirst: isFirst,
				})
			}
			before = after
		}
	}

	changes.copies = findCopies(changes.adoptions)
	return changes
}

// describeAdoption describes a record that put a version in force. later are the records that follow it. If the record
// only copies the adoption of another district, such as the province, the text names that district, because the
// district that made the copy chose neither the version nor the time.
func describeAdoption(rec *configlog.Record, later []configlog.Record) i18n.Text {
	text := i18n.T("put version %s of «%s» in force", rec.Body, rec.Key)

	// Copied records end with a record of CopyKind, which has the same instant and names their source.
	for i := range later {
		next := &later[i]
		if !next.At.Equal(rec.At) {
			break
		}
		if next.Kind == configlog.CopyKind && next.Key != rec.District {
			return i18n.T("%v (adopted by «%s», and copied to this district automatically at that time)", text, next.Key)
		}
	}
	return text
}

// reportBackdatedHours adds the records that changed the office hours of open days that had begun. They can change the
// working time of ended cases as well as running time limits, so they are listed whether or not a case would have been
// late.
func (a *audit) reportBackdatedHours() {
	for _, change := range a.limitChanges.calendars {
		after := change.after.Data()
		// The first calendar is compared with the auditor's, and has changed no hours that the district had.
		if change.isFirst || configlog.HasSameHours(change.before.Data(), after) {
			continue
		}

		// The same record may close the office on a past day, which is no change of its regular hours. first is
		// negative if all the changed dates have a closure.
		hasNewHours := func(date calendar.Date) bool {
			return !slices.ContainsFunc(after.Closures, func(c calendar.Closure) bool { return c.Date == date })
		}
		first := slices.IndexFunc(change.dates, hasNewHours)
		lastBegun := change.after.DateOf(change.record.At.Add(-calendar.Tick)) // at midnight, the new day has not begun
		if first >= 0 && change.dates[first] <= lastBegun {
			from := a.zone.FormatDate(change.dates[first])
			what := i18n.T("changed the office hours retroactively, from %s", from)
			a.reportRecord(auditview.CheckClosure, change.record, &tally{}, what)
		}
	}
}

// isAdoption reports whether a record puts a version in force. Its Key is then the procedure, and its Body the version.
func isAdoption(rec *configlog.Record) bool {
	return rec.Kind == string(organisation.ProcedureFact) && rec.Body != ""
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

// changedDates returns the dates that are open in before, and have other hours in after. Another zone, or
// another rule for a due date that falls on a closed day, changes them all.
func changedDates(before, after *calendar.Calendar) []calendar.Date {
	was := before.Data()
	is := after.Data()
	changesAll := was.Offset != is.Offset || was.Zone != is.Zone || was.NoRollForward != is.NoRollForward

	var dates []calendar.Date
	for date := max(was.From, is.From); date <= was.To; date++ {
		hours := before.Hours(date)
		if len(hours) == 0 {
			continue
		}
		if changesAll || !slices.Equal(hours, after.Hours(date)) {
			dates = append(dates, date)
		}
	}
	return dates
}

// touches reports whether the change concerns a date from one instant to another.
func (c *calendarChange) touches(from, to time.Time) bool {
	i, _ := slices.BinarySearch(c.dates, c.before.DateOf(from))
	return i < len(c.dates) && c.dates[i] <= c.before.DateOf(to)
}

// calendarWithout undoes the first of some changes. It returns the calendar before that change, with the closures and
// hours of those others that can be applied to it.
func calendarWithout(changes []*calendarChange) *calendar.Calendar {
	cal := changes[0].before
	for _, later := range changes[1:] {
		next, err := later.applyTo(cal)
		if err != nil {
			continue // the later change depends on the first
		}
		cal = next
	}
	return cal
}

// applyTo returns a copy of cal with the closures and hours that the change brought. It fails if the result is no valid
// calendar.
func (c *calendarChange) applyTo(cal *calendar.Calendar) (*calendar.Calendar, error) {
	// c.after also has the closures of earlier changes, including the one that the caller is undoing. So only those on
	// the dates of this change are taken.
	var overrides calendar.Overrides
	for _, closure := range c.after.Data().Closures {
		if _, isNew := slices.BinarySearch(c.dates, closure.Date); isNew {
			overrides.Closures = append(overrides.Closures, closure)
		}
	}

	withClosures, err := cal.WithOverrides(overrides)
	if err != nil {
		return nil, err
	}
	if configlog.HasSameHours(c.before.Data(), c.after.Data()) {
		return withClosures, nil
	}

	// Overrides could not add a working day to the week, so the calendar is built anew.
	data := withClosures.Data()
	data.Sessions = c.after.Data().Sessions
	withHours, err := calendar.New(data)
	if err != nil {
		return nil, err
	}
	// The new hours apply from their first day, and the days before keep those of cal.
	return configlog.HoursChange{From: configlog.HoursBegan(c.after.Data()), IsStated: true}.Apply(cal, withHours)
}

// describeDates describes the sorted dates that a calendar has changed. today is when the calendar was recorded. Unless
// it is the district's first (isFirst), the text says so if one of the dates had passed by then.
func describeDates(dates []calendar.Date, today calendar.Date, zone calendar.Zone, isFirst bool) i18n.Text {
	if i, _ := slices.BinarySearch(dates, today); isFirst && i < len(dates) {
		dates = dates[i:] // the district had no cases before
	}

	var shown []string
	for _, date := range dates {
		shown = append(shown, zone.FormatDate(date))
	}
	if len(shown) > maxCases {
		shown = []string{shown[0], "…", shown[len(shown)-1]}
	}

	text := i18n.T("closed the office, wholly or in part, on %s", strings.Join(shown, ", "))
	if !isFirst && dates[0] < today {
		return i18n.T("%v, retroactively", text)
	}
	return text
}
