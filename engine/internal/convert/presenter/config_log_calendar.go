package presenter

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/calendar/timetext"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/i18n"
)

// calendar describes a change to the district's calendar: its edition, office hours and days off. previous is nil if
// current is the district's first calendar.
//
// The message for any later calendar can have several parts. These are also saved in r.calendarParts, so that they can
// be shown on separate lines.
func (r *changeDescriber) calendar(_ string, previous, current *calendar.Data) string {
	edition := func(d *calendar.Data) string { return d.Title.In(r.Lang) + r.Tr(", edition ") + d.Edition }
	what := r.Tr("calendar")
	if previous == nil {
		return r.nowAndBefore(what, "", edition(current))
	}

	var parts []string
	if edition(previous) != edition(current) {
		parts = append(parts, edition(current)+r.Tr("; before: ")+edition(previous))
	}
	if !configlog.HasSameHours(*previous, *current) {
		parts = append(parts, r.changedHours(previous, current))
	}
	if was, is := r.hours(previous.Counter), r.hours(current.Counter); was != is {
		parts = append(parts, r.nowAndBefore(r.Tr("extra opening hours of the desk"), was, is))
	}

	parts = append(parts, r.changedDays(previous, current)...)
	if len(parts) == 0 { // the difference is in something not compared here, such as a closure's legal basis
		parts = append(parts, r.Tr("calendar details corrected; the days off are unchanged"))
	}

	r.calendarParts = parts
	return what + ": " + strings.Join(parts, "; ")
}

// changedHours describes a change to a calendar's office hours, or to the date from which those hours apply.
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

// changedDays describes how two calendars differ in:
//
//   - closures, such as holidays
//   - make-up working days (days off that are worked in exchange for another day)
//   - the years whose holidays are still provisional
func (r *changeDescriber) changedDays(old, now *calendar.Data) []string {
	parts := r.closures(r.Tr("closed "), closuresNotIn(now.Closures, old.Closures))

	// Do not report a day as reopened if it is still closed all day. A closure with no Hours lasts all day.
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
		// A year after the end of the old calendar is new, so it is not provisional "again".
		wasFinal := !slices.Contains(old.Provisional, year) && year <= old.To.Year()
		if wasFinal {
			parts = append(parts, r.Tr("the days off of %d are provisional again", year))
		}
	}
	return parts
}

// closures describes a list of office closures, such as holidays. Consecutive days with the same title and hours are
// merged into one text, as in "closed from 16 to 20 February 2026 (Tết)". Each text starts with prefix, which is
// "closed " in this example.
func (r *changeDescriber) closures(prefix string, list []calendar.Closure) []string {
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
		parts = append(parts, prefix+when+why)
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

// weekdays formats a set of days of the week in the reader's language, such as "Monday–Wednesday, Friday".
func (r *changeDescriber) weekdays(days calendar.Weekdays) string {
	// days.String abbreviates each day to the first three letters of its English name, so replace those.
	words := []string{"-", "–"}
	for day := time.Sunday; day <= time.Saturday; day++ {
		words = append(words, strings.ToLower(day.String()[:3]), i18n.Weekday(day).In(r.Lang))
	}
	return strings.NewReplacer(words...).Replace(days.String())
}

// closuresNotIn returns the closures (such as holidays) that do not appear in others. Two closures match if they have
// the same date and hours, and the same title in at least one language. A closure therefore still matches if only its
// translation has changed.
func closuresNotIn(closures, others []calendar.Closure) []calendar.Closure {
	return slices.DeleteFunc(slices.Clone(closures), func(c calendar.Closure) bool {
		return slices.ContainsFunc(others, func(o calendar.Closure) bool {
			return o.Date == c.Date && (o.Title.VI == c.Title.VI || o.Title.EN == c.Title.EN) && slices.Equal(o.Hours, c.Hours)
		})
	})
}

// workedNotIn returns the days in worked whose dates do not appear in others. Each is a weekly day off on which offices
// open, such as a Saturday that is worked in exchange for an extra holiday.
func workedNotIn(worked, others []calendar.WorkedDay) []calendar.WorkedDay {
	return slices.DeleteFunc(slices.Clone(worked), func(w calendar.WorkedDay) bool {
		return slices.ContainsFunc(others, func(o calendar.WorkedDay) bool { return o.Date == w.Date })
	})
}
