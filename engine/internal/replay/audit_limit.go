package replay

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view/auditview"
)

// limitChanges holds the changes in a district's configuration log that may have given cases more time. It is read-only
// once built, so that cases can be audited in parallel.
type limitChanges struct {
	calendars []calendarChange           // oldest first
	adoptions map[string][]adoption      // by procedure name, oldest first
	copies    map[string][]procedureCopy // by procedure name
}

// calendarChange describes how a district's new calendar differs from its previous calendar. A district's first
// calendar has no predecessor, so it is compared with the auditor's copy of a shared calendar, such as the national
// one.
type calendarChange struct {
	record        *configlog.Record
	before, after *calendar.Calendar
	dates         []calendar.Date // sorted dates that were open, and are now closed or have other hours
	hasSameHours  bool            // the regular office hours are unchanged
	isFirst       bool            // this is the first calendar, so before is the auditor's
}

// adoption describes a district's decision to use a version of a procedure. It holds the decision's record in the
// configuration log, the compiled version, and a description for the audit's report.
type adoption struct {
	record  *configlog.Record
	machine *procedure.Machine
	text    i18n.Text
}

// newLimitChanges scans the district's configuration log for changes that may have given cases more time. These are
// adoptions of procedure versions, and new calendars that close a working day or change its hours. A calendar that only
// adds working days is left out, because it gives no case more time.
func (a *audit) newLimitChanges() limitChanges {
	changes := limitChanges{adoptions: map[string][]adoption{}}
	var before *calendar.Calendar

	for i := range a.records {
		rec := &a.records[i]
		switch {
		case isAdoption(rec):
			machine := a.machines[a.versions[version{rec.Key, rec.Body}]]
			if machine == nil { // an audit of a single case compiles only the procedures that it uses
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
				changes.calendars = append(changes.calendars, calendarChange{
					record: rec, before: before, after: after, dates: dates, isFirst: isFirst,
					hasSameHours: configlog.HasSameHours(before.Data(), after.Data()),
				})
			}
			before = after
		}
	}

	changes.copies = findCopies(changes.adoptions)
	return changes
}

// describeAdoption returns the audit message for rec, a configuration record that put a procedure version in force.
// later holds the records that follow rec in the log.
//
// Such a record may have been copied automatically from another district, such as the province. The message then names
// that district, because it chose the version and the time.
func describeAdoption(rec *configlog.Record, later []configlog.Record) i18n.Text {
	text := i18n.T("put version %s of “%s” in force", rec.Body, rec.Key)

	// A batch of copied records is followed by a CopyKind record, which has the same timestamp and names the source
	// district.
	for i := range later {
		next := &later[i]
		if !next.At.Equal(rec.At) {
			break
		}
		if next.Kind == configlog.CopyKind && next.Key != rec.District {
			return i18n.T("%v (adopted by “%s”, and copied to this district automatically at that time)", text, next.Key)
		}
	}
	return text
}

// reportBackdatedHours adds a finding to the audit's result for each calendar that changed the regular office hours of
// days which had already begun. Such a change can alter the working time of ended cases, so it is reported even if no
// case would have been late without it.
func (a *audit) reportBackdatedHours() {
	for _, change := range a.limitChanges.calendars {
		after := change.after.Data()
		// Skip the first calendar, because the district had no earlier hours to change.
		if change.isFirst || change.hasSameHours {
			continue
		}

		// Ignore dates with a closure. The same record may also close the office on a past day, which is not a change
		// of regular hours.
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

// isAdoption reports whether a configuration record puts a procedure version in force. If so, rec.Key is the
// procedure's name and rec.Body is the version number.
func isAdoption(rec *configlog.Record) bool {
	return rec.Kind == string(organisation.ProcedureFact) && rec.Body != ""
}

// referenceCalendar returns a baseline that lets an audit find the days off that a district has added. first is the
// district's first calendar, which is derived from a shared one, such as the national calendar. The baseline is the
// auditor's own copy of that shared calendar.
//
// If the auditor has no such copy, a district in Viet Nam is compared with the national calendar. For any other
// district, first is returned, so that no difference is found.
func (a *audit) referenceCalendar(first *calendar.Calendar) *calendar.Calendar {
	name, _, _ := strings.Cut(first.Name(), "+")
	reference := a.SharedCalendar(name)
	if reference == nil && first.Zone().IsVietnam() {
		reference = a.SharedCalendar("vietnam")
	}
	return cmp.Or(reference, first)
}

// changedDates compares an old and a new calendar. It returns, in order, the former working days that are now closed or
// have different hours. It ignores dates before the new calendar begins.
//
// Two settings affect every working day: the time zone, and whether a due date on a closed day rolls forward. If either
// differs, every working day counts as changed.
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

// datesIn returns the changed dates in the given period, including its first and last days.
func (c *calendarChange) datesIn(from, to time.Time) []calendar.Date {
	first, _ := slices.BinarySearch(c.dates, c.before.DateOf(from))
	count, _ := slices.BinarySearch(c.dates[first:], c.before.DateOf(to)+1)
	return c.dates[first : first+count]
}

// calendarWithout returns the calendar that a district would have if changes[0] had never been made. The audit uses it
// to test whether that change saved a case from being late.
//
// It starts from the calendar before that change, and applies the remaining changes in order. It skips any change that
// would now give an invalid calendar.
func calendarWithout(changes []*calendarChange) *calendar.Calendar {
	cal := changes[0].before
	for _, later := range changes[1:] {
		next, err := RepeatCalendarChange(cal, later.before, later.after, later.dates)
		if err != nil {
			continue // the later change depends on the first
		}
		cal = next
	}
	return cal
}

// RepeatCalendarChange returns a copy of cal with the office hours that the change from before to after introduced, and
// with its closures on the sorted dates. It returns an error if the result is not a valid calendar.
func RepeatCalendarChange(cal, before, after *calendar.Calendar, dates []calendar.Date) (*calendar.Calendar, error) {
	// Take only the closures on this change's dates. after also has the closures of all earlier changes, and the
	// caller wants a calendar without one of those changes.
	var overrides calendar.Overrides
	for _, closure := range after.Data().Closures {
		if _, isNew := slices.BinarySearch(dates, closure.Date); isNew {
			overrides.Closures = append(overrides.Closures, closure)
		}
	}

	withClosures, err := cal.WithOverrides(overrides)
	if err != nil {
		return nil, err
	}
	if configlog.HasSameHours(before.Data(), after.Data()) {
		return withClosures, nil
	}

	// Build a new calendar, because overrides cannot add a working day to the week.
	data := withClosures.Data()
	data.Sessions = after.Data().Sessions
	withHours, err := calendar.New(data)
	if err != nil {
		return nil, err
	}
	// Apply the new hours from their first day. Earlier days keep the hours of cal.
	return configlog.HoursChange{From: configlog.HoursBegan(after.Data()), IsStated: true}.Apply(cal, withHours)
}

// describe returns the audit message for what the change did to a case that was open in the given period. It names only
// the closures in that period, because the same record may close other days that made no difference to the case.
//
// A closure is called retroactive if it precedes the day of the record. That never applies to a district's first
// calendar, because the district had no cases yet.
func (c *calendarChange) describe(from, to time.Time) i18n.Text {
	dates := c.datesIn(from, to)
	switch {
	case !c.hasSameHours: // new regular hours affect dates in every week, so list none
		return i18n.T("set a calendar whose regular office hours or closed days differ from those of the previous or shared calendar")
	case len(dates) == 0:
		return textCorrectedCalendar
	}

	past, _ := slices.BinarySearch(dates, c.after.DateOf(c.record.At))
	if c.isFirst || past == 0 {
		return i18n.T("closed the office, wholly or in part, on %s", c.formatDates(dates))
	}
	text := i18n.T("closed the office, wholly or in part, on %s, retroactively", c.formatDates(dates[:past]))
	if past < len(dates) {
		return i18n.T("%v, and also on %s", text, c.formatDates(dates[past:]))
	}
	return text
}

// formatDates lists dates, or only the first and the last of a long list.
func (c *calendarChange) formatDates(dates []calendar.Date) string {
	var shown []string
	for _, date := range dates {
		shown = append(shown, c.after.Zone().FormatDate(date))
	}
	if len(shown) > maxCases {
		shown = []string{shown[0], "…", shown[len(shown)-1]}
	}
	return strings.Join(shown, ", ")
}
