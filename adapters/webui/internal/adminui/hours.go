package adminui

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// daysOfWeek lists the days in display order, starting on Monday.
var daysOfWeek = []time.Weekday{
	time.Monday, time.Tuesday, time.Wednesday, time.Thursday, time.Friday, time.Saturday, time.Sunday,
}

// editHours implements the form that sets the office hours for each day of the week, and stores them in c.file. Hours
// that apply only in one season of the year are kept unchanged, because the form has no inputs for them.
func (c *change) editHours() error {
	c.title = c.Tr("Office hours")
	c.lead = c.Tr("Write the hours like 07:30-11:30, 13:30-17:00, and leave a closed day empty. The due dates of open cases are recalculated.")
	c.lead += " " + c.Tr("The new hours apply from tomorrow, or from the date that you choose. Earlier days keep their hours.")

	inForce := c.Cal.Data()
	// Include the hours in which only the public counter is open, such as Saturday morning.
	yearRound, seasonal := splitSeasons(slices.Concat(inForce.Sessions, inForce.Counter))
	if len(seasonal) > 0 {
		c.lead += " " + c.Tr("Seasonal office hours stay as they are. To change them, edit the district file.")
	}

	var answered []calendar.Sessions
	isChanged := false
	for _, day := range daysOfWeek {
		current := hoursOf(yearRound, day)
		label := i18n.Capitalise(i18n.Weekday(day).In(c.Lang))
		hours := c.Ask(strings.ToLower(day.String()), "text", label, web.FormatHours(current)).Hours()

		answered = withHours(answered, day, hours)
		isChanged = isChanged || !slices.Equal(hours, current)
	}
	monday := c.All[0]
	c.askDate()

	// Leave the file alone if nothing was edited. A district without hours of its own inherits those of the shared
	// calendar, and storing a copy would end that.
	if !isChanged {
		return nil
	}
	// Put seasonal hours first, because the first matching item applies.
	c.file.Sessions = slices.Concat(seasonal, answered)

	// Reject a form in which all working days are empty. The district would then inherit the shared calendar's hours,
	// which is not what the user entered.
	if daysOf(c.file.Sessions)&daysOf(inForce.Sessions) == 0 {
		monday.Refuse("Give the hours of at least one working day.")
	}
	return nil
}

// splitSeasons divides a list of office hours into those that apply all year and those that apply only in one season.
func splitSeasons(all []calendar.Sessions) (yearRound, seasonal []calendar.Sessions) {
	for _, sessions := range all {
		if sessions.Season == (calendar.Season{}) {
			yearRound = append(yearRound, sessions)
		} else {
			seasonal = append(seasonal, sessions)
		}
	}
	return yearRound, seasonal
}

// hoursOf returns the office hours for a day of the week, from the first item in list that includes the day. It returns
// nil if no item includes the day.
func hoursOf(list []calendar.Sessions, day time.Weekday) []calendar.Session {
	for _, sessions := range list {
		if sessions.Days.Has(day) {
			return sessions.Hours
		}
	}
	return nil
}

// daysOf returns the set of all days of the week that appear in a list of office hours.
func daysOf(list []calendar.Sessions) (days calendar.Weekdays) {
	for _, sessions := range list {
		days |= sessions.Days
	}
	return days
}

// withHours adds one day's office hours to a weekly schedule, and returns the updated schedule. Each element of the
// schedule holds a set of days that have the same hours. If an element already has the given hours, the day is added to
// it in place. Empty hours mean that the office is closed, so nothing is added.
func withHours(list []calendar.Sessions, day time.Weekday, hours []calendar.Session) []calendar.Sessions {
	if len(hours) == 0 {
		return list
	}

	for i := range list {
		if slices.Equal(list[i].Hours, hours) {
			list[i].Days |= 1 << day
			return list
		}
	}
	return append(list, calendar.Sessions{Days: 1 << day, Hours: hours})
}

// weekdayNames formats a set of days in the request's language, such as "Monday, Tuesday".
func weekdayNames(req *ui.Request, days calendar.Weekdays) string {
	var names []string
	for _, day := range daysOfWeek {
		if days.Has(day) {
			names = append(names, i18n.Weekday(day).In(req.Lang))
		}
	}
	return strings.Join(names, ", ")
}

// hoursRow returns the row "Office hours" of the main administration page, with a link to edit the hours. It omits
// hours that apply only in one season.
func (a *Administration) hoursRow() adminRow {
	yearRound, _ := splitSeasons(a.Cal.Data().Sessions)
	var hours []string
	for _, sessions := range yearRound {
		hours = append(hours, web.FormatHours(sessions.Hours))
	}

	return adminRow{
		Title:   a.Tr("Office hours"),
		Detail:  strings.Join(hours, "; "),
		Actions: []link{a.link("Edit", "/admin/hours")},
	}
}
