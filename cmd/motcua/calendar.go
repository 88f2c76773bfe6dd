package main

import (
	"context"
	"errors"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/procedures"
)

func calendarCmd(app *app) *cobra.Command {
	return cli.Group("calendar", app.Tr("Compute deadlines and working time"),
		calendarDueCmd(app), calendarBetweenCmd(app), calendarShowCmd(app), calendarNewCmd(app))
}

// calendarFlag adds the flag --calendar to cmd. It returns a function that loads the working calendar named by the
// flag, or the default calendar if the flag is absent. Call that function after the flags have been parsed.
func calendarFlag(app *app, cmd *cobra.Command) func(context.Context) (*calendar.Calendar, error) {
	var name *string
	app.Flags(cmd).Add(&name, "--calendar NAME|FILE", "Use this calendar: a built-in name such as england, a file, the id of a district, or a calendar version that a journal cites (default: vietnam, or the calendar of the district in --db if it is in another country)")
	return func(ctx context.Context) (cal *calendar.Calendar, err error) {
		app.IsAbroad = func() bool { return cal != nil && !cal.Zone().IsVietnam() }
		if name == nil {
			return app.defaultCalendar(ctx)
		}
		return app.findCalendar(ctx, *name)
	}
}

// findCalendar loads the working calendar that the user named with --calendar. The name is normally that of a built-in
// calendar or a file. Otherwise it is the id of a district or, if it contains "#", a version of a calendar stored in
// the database. Journals cite calendars in that form.
func (a *app) findCalendar(ctx context.Context, name string) (*calendar.Calendar, error) {
	if pathExists(name) || !strings.Contains(name, "#") {
		cal, err := loadCalendar(name)
		if unknown, ok := errors.AsType[*procedures.UnknownError](err); ok && name != "" && !isPath(name) {
			return a.districtCalendar(ctx, name, unknown)
		}
		return cal, err
	}

	s, err := a.openAsOf(ctx, "")
	if err != nil {
		return nil, err
	}
	defer s.close()
	return s.Calendar(ctx, name)
}

// districtCalendar returns the calendar by which a district counts now, including its own days off. unknown is the
// error that lists the built-in calendars. It is reported if there is no such district, or no readable database.
func (a *app) districtCalendar(
	ctx context.Context, district string, unknown *procedures.UnknownError,
) (*calendar.Calendar, error) {
	s, err := a.tryOpen(ctx, a.DB, cli.ReadOnly)
	if err != nil {
		return nil, unknown
	}
	defer s.close()

	cal, err := s.InDistrict(district).Calendar(ctx, "")
	if errors.Is(err, errs.ErrNotFound) {
		return nil, cli.BadInput("%v\nFor the calendar that a district has adopted, give the district's id, which motcua district list shows.", unknown.Text())
	}
	return cal, err
}

// adviseOfDistrictCalendars warns that the national calendar may give other dates than the cases in the database have.
// It prints nothing if the database is unreadable or empty.
func (a *app) adviseOfDistrictCalendars(ctx context.Context) {
	s, err := a.tryOpen(ctx, a.DB, cli.ReadOnly)
	if err != nil {
		return
	}
	defer s.close()

	if isEmpty, err := admin.IsEmpty(ctx, s.engine); err == nil && !isEmpty {
		s.advise("This uses the built-in calendar vietnam, without any district's own days off or hours. To use a district's calendar, add --calendar DISTRICT.")
	}
}

// defaultCalendar returns the working calendar to use when --calendar is absent.
//
// If the database's first district is in Viet Nam, or there is no readable database, the result is the built-in
// national calendar of Viet Nam. Otherwise the result is that district's own calendar. If a database outside Viet Nam
// has several districts, defaultCalendar returns an error that asks for --calendar.
func (a *app) defaultCalendar(ctx context.Context) (*calendar.Calendar, error) {
	if a.storeZone(ctx).IsVietnam() {
		a.adviseOfDistrictCalendars(ctx)
		return loadCalendar("vietnam")
	}

	s, err := a.open(ctx, a.DB, cli.ReadOnly)
	if err != nil {
		return nil, err
	}
	defer s.close()

	all, err := s.Districts(ctx)
	if err != nil {
		return nil, err
	}
	// The districts may have different calendars, and picking one could give a wrong date without a warning.
	if len(all.Districts) > 1 {
		return nil, cli.MissingFlag("--calendar")
	}
	return s.Calendar(ctx, "")
}

// calendarBetweenCmd builds `motcua calendar between`. The command counts the working minutes in the interval [FROM,
// TO). It also counts the working days after the date of FROM, up to and including the date of TO.
func calendarBetweenCmd(app *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "between FROM TO",
		Short:   app.Tr("Count the working minutes and working days between two times"),
		Example: "  motcua calendar between 2026-11-20T16:00 2026-11-26T17:00",
		Args:    cobra.ExactArgs(2),
	}

	findCalendar := calendarFlag(app, cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		cal, err := findCalendar(cmd.Context())
		if err != nil {
			return err
		}
		return app.PrintResult(render.NewWorkingTime(cal, args[0], args[1]))
	}
	return cmd
}

func calendarShowCmd(app *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "show YEAR",
		Short:   app.Tr("Show the working days and holidays of a year"),
		Example: "  motcua calendar show 2026",
		Args:    cobra.ExactArgs(1),
	}

	findCalendar := calendarFlag(app, cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		number, err := strconv.Atoi(args[0])
		if err != nil {
			return cli.BadInput("invalid year %q; expected one like 2026", args[0])
		}
		cal, err := findCalendar(cmd.Context())
		if err != nil {
			return err
		}

		year, err := cal.Year(number)
		if err != nil {
			return err
		}
		return app.Print(render.NewYear(cal, year))
	}
	return cmd
}
