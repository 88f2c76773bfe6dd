package presenter

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/calendar/timetext"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/configlog"
)

// calendar describes changes of edition, hours and closures. old is nil for the district's first calendar. For a later
// one, it also keeps the parts of the message in r.calendarParts, from which the lines of the change are made.
func (r *changeDescriber) calendar(_ string, old, now *calendar.Data) string {
	edition := func(d *calendar.Data) string { return d.Title.In(r.Lang) + r.Tr(", edition ") + d.Edition }
	what := r.Tr("calendar")
	if old == nil {
		return r.nowAndBefore(what, "", edition(now))
	}

	var parts []string
	if edition(old) != edition(now) {
		parts = append(parts, edition(now)+r.Tr("; before: ")+edition(old))
	}
	if !configlog.HasSameHours(*old, *now) {
		parts = append(parts, r.changedHours(old, now))
	}
	if was, is := r.hours(old.Counter), r.hours(now.Counter); was != is {
		parts = append(parts, r.nowAndBefore(r.Tr("counter hours"), was, is))
	}

	parts = append(parts, r.changedDays(old, now)...)
	if len(parts) == 0 { // the calendars differ in something that is not compared here, such as a closure's legal basis
		parts = append(parts, r.Tr("calendar details corrected; the days off are unchanged"))
	}

	r.calendarParts = parts
	return what + ": " + strings.Join(parts, "; ")
}

// changedHours describes new office hours, or another first day for the same hours.
func (r *changeDescriber) changedHours(old, now *calendar.Data) string {
	what := r.Tr("hours")
	if len(now.Earlier) > 0 { // otherwise the hours apply to the whole calendar
		what = r.Tr("hours from %s", now.LocalZone().FormatDate(configlog.HoursBegan(*now)))
	}

	hours := r.hours(now.Sessions)
	if hours == r.hours(old.Sessions) {
		return what + ": " + hours
	}
	return r.nowAndBefore(what, r.hours(old.Sessions), hours)
}

// changedDays describes how two calendars differ in their closures, their swapped days and their provisional years.
func (r *changeDescriber) changedDays(old, now *calendar.Data) []string {
	parts := r.closures(r.Tr("closed "), closuresNotIn(now.Closures, old.Closures))

	// A day has not reopened if another closure now covers all of it, as one without hours does.
	reopened := slices.DeleteFunc(closuresNotIn(old.Closures, now.Closures), func(removed calendar.Closure) bool {
		return slices.ContainsFunc(now.Closures, func(c calendar.Closure) bool {
			return c.Date == removed.Date && len(c.Hours) == 0
		})
	})
	parts = append(parts, r.closures(r.Tr("no longer closed "), reopened)...)

	for _, day := range workedNotIn(now.Worked, old.Worked) {
		parts = append(parts, r.Tr("make-up working day ")+r.dateRange(day.Date, day.Date))
	}
	for _, day := range workedNotIn(old.Worked, now.Worked) {
		parts = append(parts, r.Tr("no longer a make-up working day ")+r.dateRange(day.Date, day.Date))
	}

	for _, year := range old.Provisional {
		if !slices.Contains(now.Provisional, year) {
			parts = append(parts, r.Tr("the days off of %d are no longer provisional", year))
		}
	}
	for _, year := range now.Provisional {
		// A year after the end of the old calendar is new, and so not provisional "again".
		wasFinal := !slices.Contains(old.Provisional, year) && year <= old.To.Year()
		if wasFinal {
			parts = append(parts, r.Tr("the days off of %d are provisional again", year))
		}
	}
	return parts
}

// closures returns one text, which begins with what, for each run of consecutive days in list that are closed for the
// same reason and the same hours.
func (r *changeDescriber) closures(what string, list []calendar.Closure) []string {
	var parts []string
	for len(list) > 0 {
		first := list[0]
		continuesRun := func(i int) bool {
			isNextDay := list[i].Date == first.Date+calendar.Date(i)
			return isNextDay && list[i].Title == first.Title && slices.Equal(list[i].Hours, first.Hours)
		}
		days := 1
		for days < len(list) && continuesRun(days) {
			days++
		}

		when := r.dateRange(first.Date, list[days-1].Date) + timetext.FormatSessions(first.Hours)
		why := textIf(!first.Title.IsZero(), " ("+first.Title.In(r.Lang)+")")
		parts = append(parts, what+when+why)
		list = list[days:]
	}
	return parts
}

func (r *changeDescriber) hours(sessions []calendar.Sessions) string {
	return joinMapped(sessions, "; ", func(s calendar.Sessions) string {
		season := s.Season.String()
		return r.weekdays(s.Days) + timetext.FormatSessions(s.Hours) + textIf(season != "", " ("+season+")")
	})
}

// weekdays names some days of the week, such as "Monday–Wednesday, Friday".
func (r *changeDescriber) weekdays(days calendar.Weekdays) string {
	// A file writes a day as the first three letters of its English name.
	words := []string{"-", "–"}
	for day := time.Sunday; day <= time.Saturday; day++ {
		words = append(words, strings.ToLower(day.String()[:3]), i18n.Weekday(day).In(r.Lang))
	}
	return strings.NewReplacer(words...).Replace(days.String())
}

// closuresNotIn returns the closures that others lacks.
func closuresNotIn(closures, others []calendar.Closure) []calendar.Closure {
	return slices.DeleteFunc(slices.Clone(closures), func(c calendar.Closure) bool {
		return slices.ContainsFunc(others, func(o calendar.Closure) bool {
			return o.Date == c.Date && (o.Title.VI == c.Title.VI || o.Title.EN == c.Title.EN) && slices.Equal(o.Hours, c.Hours)
		})
	})
}

// workedNotIn returns the worked days that others lacks.
func workedNotIn(worked, others []calendar.WorkedDay) []calendar.WorkedDay {
	return slices.DeleteFunc(slices.Clone(worked), func(w calendar.WorkedDay) bool {
		return slices.ContainsFunc(others, func(o calendar.WorkedDay) bool { return o.Date == w.Date })
	})
}
