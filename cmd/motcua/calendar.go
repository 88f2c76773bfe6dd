package main

import (
	"cmp"
	"context"
	"os"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/calendar"
)

func calendarCmd(a *app) *cobra.Command {
	return cli.Group("calendar", a.Say("Compute deadlines and working time"),
		calendarDueCmd(a), calendarBetweenCmd(a), calendarShowCmd(a), calendarNewCmd(a))
}

// calendarFlag adds the flag --calendar, and returns a function that finds what it names.
func calendarFlag(a *app, cmd *cobra.Command) func(context.Context) (*calendar.Calendar, error) {
	var name *string
	a.Flags(cmd).Add(&name, "--calendar NAME|FILE", "Use this calendar: a built-in one such as england, a file, or a version named in a journal (default: vietnam, unless the district of --db is in another country)")
	return func(ctx context.Context) (cal *calendar.Calendar, err error) {
		a.IsAbroad = func() bool { return cal != nil && !cal.Zone().IsVietnam() }
		if name == nil {
			return a.defaultCalendar(ctx)
		}
		return a.findCalendar(ctx, *name)
	}
}

// findCalendar finds a calendar by a version that a journal in --db names, which contains a #, or else as loadCalendar
// does.
func (a *app) findCalendar(ctx context.Context, name string) (*calendar.Calendar, error) {
	if _, err := os.Stat(name); err == nil || !strings.Contains(name, "#") {
		return loadCalendar(name)
	}
	s, err := a.openAsOf(ctx, "")
	if err != nil {
		return nil, err
	}
	defer s.close()
	return s.Calendar(ctx, name)
}

// defaultCalendar returns that of Viet Nam, unless --db has a district in another country. Then it is that of its only
// district. These commands need no database, so one that cannot be read counts as none.
func (a *app) defaultCalendar(ctx context.Context) (*calendar.Calendar, error) {
	if a.storeZone(ctx).IsVietnam() {
		return loadCalendar("vietnam")
	}
	s, err := a.open(ctx, a.DB, cli.ReadOnly)
	if err != nil {
		return nil, err
	}
	defer s.close()
	if all, err := s.Districts(ctx); err != nil || len(all.Districts) > 1 {
		return nil, cmp.Or(err, cli.MissingFlag("--calendar"))
	}
	return s.Calendar(ctx, "")
}

// calendarBetweenCmd counts the open minutes in [FROM, TO), and the open days after FROM's date up to and including
// TO's.
func calendarBetweenCmd(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "between FROM TO",
		Short:   a.Say("Count the working minutes and working days between two times"),
		Example: "  motcua calendar between 2026-11-20T16:00 2026-11-26T17:00",
		Args:    cobra.ExactArgs(2),
	}
	find := calendarFlag(a, cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		c, err := find(cmd.Context())
		if err != nil {
			return err
		}
		return a.PrintResult(render.NewWorkingTime(c, args[0], args[1]))
	}
	return cmd
}

func calendarShowCmd(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "show YEAR",
		Short:   a.Say("Show the working days and holidays of a year"),
		Example: "  motcua calendar show 2026",
		Args:    cobra.ExactArgs(1),
	}
	find := calendarFlag(a, cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		year, err := strconv.Atoi(args[0])
		if err != nil {
			return cli.BadInput("invalid year %q; expected one like 2026", args[0])
		}
		c, err := find(cmd.Context())
		if err != nil {
			return err
		}
		y, err := c.Year(year)
		if err != nil {
			return err
		}
		return a.Print(render.NewYear(c, y))
	}
	return cmd
}
