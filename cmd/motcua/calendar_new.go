package main

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/cmd/internal/holidays"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/procedures"
)

// calendarNew holds the flags of `motcua calendar new`, which writes a starter working calendar. By default the
// calendar covers two years, and has the holidays of Viet Nam. With another country's --zone, it covers ten years, and
// the user must fill in the holidays. With --holidays, it has those of an iCalendar file.
type calendarNew struct {
	*app
	cmd       *cobra.Command
	firstYear int
	zone      string
	holidays  *string
}

func calendarNewCmd(app *app) *cobra.Command {
	c := &calendarNew{app: app, firstYear: app.Now().Year()}
	c.cmd = app.newFileCommand(app.Tr("Create NAME.yaml with a starter working calendar"), c.skeleton)
	c.cmd.Long = c.cmd.Short + ".\n" + app.Tr("To add a year's holidays to a calendar that is in use, see motcua catalogue adopt --help.")

	flags := app.Flags(c.cmd)
	flags.Add(&c.firstYear, "--from YEAR", "Start the calendar in this year; the calendar covers two years, or ten years if you give --zone")
	flags.Add(&c.zone, "--zone ZONE", "Use this time zone, such as Europe/London, and leave out the holidays of Viet Nam")
	flags.Add(&c.holidays, "--holidays FILE", "Take the holidays from this iCalendar (.ics) file; the calendar covers the file's years, and later years are provisional")
	return c.cmd
}

func (c *calendarNew) skeleton(name string) (text []byte, next string, err error) {
	// Treat Viet Nam's own zone as the default, so that the user still gets its holidays.
	zone := c.zone
	if zone == "Asia/Ho_Chi_Minh" || zone == "Asia/Saigon" {
		zone = ""
	}

	// The rest of the file is a fixed template, so an error can only come from the zone or the year.
	if zone != "" {
		if text, err = procedures.ZonedCalendarSkeleton(name, c.Lang, c.firstYear, zone); err != nil {
			return nil, "", cli.BadInput("cannot create a calendar for the time zone %q and the year %d; check the year, and use an IANA zone name, such as Europe/London", zone, c.firstYear)
		}
	}

	switch {
	case c.holidays != nil:
		return c.importHolidays(name, zone, *c.holidays)
	case zone == "":
		// This fails if the national calendar does not cover a year, and that year's holidays cannot be predicted.
		if text, err = procedures.CalendarSkeleton(name, c.Lang, c.firstYear); err != nil {
			return nil, "", cli.BadInput("there is no built-in list of holidays for %d and the following year; choose another year with --from", c.firstYear)
		}
	}
	return text, showYear(c.firstYear), nil
}

// importHolidays is the [skeletonFunc] for --holidays. It lists the events in the file at path that it takes, and
// warns of those that it leaves out.
func (c *calendarNew) importHolidays(name, zone, path string) (text []byte, next string, err error) {
	published, err := c.ReadInput(path, cli.MaxText, cli.ReadBytes)
	if err != nil {
		return nil, "", err
	}
	from := 0
	if c.cmd.Flags().Changed("from") {
		from = c.firstYear
	}
	file, err := holidays.Read(published, from, c.firstYear)
	if err != nil {
		return nil, "", cli.BadInput("cannot import the holidays of %q: %s", path, i18n.ErrorText(err))
	}

	for _, taken := range file.Taken {
		fmt.Fprintln(c.Err, taken.In(c.Lang))
	}
	for _, event := range file.LeftOut {
		c.warn(i18n.T("left out “%s” on %s: %s", event.Title, event.Date, event.Reason))
	}
	if len(file.Closures) == 0 {
		return nil, "", cli.BadInput("%q has no all-day event that can be imported; use a file that lists each holiday with its date", path)
	}

	var known []int
	for _, year := range file.Years {
		switch {
		case slices.Contains(file.Partial(), year):
			c.warn(i18n.T("the file seems to have only some of the holidays of %d, so that year is provisional; add the others under closures, and then remove the year from provisional", year))
		case file.LeavesOut(year):
			c.warn(i18n.T("an event of %d was left out, so that year is provisional; enter the event if it changes the working days, and then remove the year from provisional", year))
		default:
			known = append(known, year)
		}
	}

	first := cmp.Or(from, file.Years[0])
	text, err = procedures.HolidayCalendarSkeleton(name, c.Lang, first, zone, known, file.Closures)
	if err != nil {
		return nil, "", cli.BadInput("cannot import the holidays of %q: %s", path, i18n.ErrorText(err))
	}
	if c.zone == "" {
		c.warn(i18n.T("the calendar has the time zone of Viet Nam; for another country, give --zone"))
	}
	return text, showYear(file.Years[0]), nil
}

func (c *calendarNew) warn(text i18n.Text) { fmt.Fprintln(c.Err, c.Tr("warning: %s", text)) }

// showYear returns the command that shows a year of a new calendar, without the name of its file.
func showYear(year int) string { return fmt.Sprintf("calendar show %d --calendar ", year) }
