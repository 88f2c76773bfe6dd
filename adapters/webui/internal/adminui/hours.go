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

// daysOfWeek are in the order of the working week.
var daysOfWeek = []time.Weekday{
	time.Monday, time.Tuesday, time.Wednesday, time.Thursday, time.Friday, time.Saturday, time.Sunday,
}

// editHours takes the hours of each day of the week. The form cannot express a season, so those hours stay as they are.
func (c *change) editHours() error {
	c.title = c.Tr("Office hours")
	c.lead = c.Tr("Write the hours like 07:30-11:30, 13:30-17:00, and leave a closed day empty. The due dates of open cases are recalculated.")
	c.lead += " " + c.Tr("The new hours apply from tomorrow, or from the date that you choose. Earlier days keep their hours.")

	inForce := c.Cal.Data()
	// Sessions are the hours of the working days, and Counter those in which the counter opens on a weekly day of rest.
	yearRound, seasonal := splitSeasons(slices.Concat(inForce.Sessions, inForce.Counter))
	if len(seasonal) > 0 {
		c.lead += " " + c.Tr("Some seasons have hours of their own, which only the district file can change.")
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

	// A district without sessions of its own follows its calendar. An untouched form must not end that.
	if !isChanged {
		return nil
	}
	c.file.Sessions = slices.Concat(seasonal, answered) // the first item that matches a date applies

	// A file that names no working day gets the hours of its calendar, which is not what an emptied form says.
	if daysOf(c.file.Sessions)&daysOf(inForce.Sessions) == 0 {
		monday.Refuse("Give the hours of at least one working day.")
	}
	return nil
}

// splitSeasons divides sessions into those of the whole year and those of a season.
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

// hoursOf returns the hours of the first item that names a day of the week, or nil.
func hoursOf(list []calendar.Sessions, day time.Weekday) []calendar.Session {
	for _, sessions := range list {
		if sessions.Days.Has(day) {
			return sessions.Hours
		}
	}
	return nil
}

// daysOf returns the days of the week that any of the items names.
func daysOf(list []calendar.Sessions) (days calendar.Weekdays) {
	for _, sessions := range list {
		days |= sessions.Days
	}
	return days
}

// withHours adds a day of the week to the item that has the same hours, or else as a new item. A day without hours is
// closed, and gets no item.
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

// weekdayNames lists some days of the week by name.
func weekdayNames(req *ui.Request, days calendar.Weekdays) string {
	var names []string
	for _, day := range daysOfWeek {
		if days.Has(day) {
			names = append(names, i18n.Weekday(day).In(req.Lang))
		}
	}
	return strings.Join(names, ", ")
}

// hoursRow shows the working hours that apply outside any season, and leads to their form.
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
