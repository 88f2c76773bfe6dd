package main

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/calendar/timetext"
	"github.com/motcua/motcua/engine/view"
)

func clockCmd(app *app) *cobra.Command {
	return &cobra.Command{
		Use:   "clock TIME",
		Short: app.Tr("Move a virtual clock forward, and fire the timers that fall due"),
		Long: app.Tr("Move the database's virtual clock forward to TIME, or to the end of a date, and fire the timers that\n" +
			"fall due on the way. The clock never goes back.\n\n" +
			"To try motcua without waiting for deadlines, create a database with motcua migrate --virtual-clock."),
		Example: "  motcua clock \"2026-04-16 09:00\"\n  motcua case list --any-overdue",
		Args:    cobra.ExactArgs(1),
		RunE:    app.withStore(cli.Existing, moveClock),
	}
}

func moveClock(ctx context.Context, s *session, args []string) error {
	health, err := s.engine.Health(ctx)
	if err != nil {
		return err
	}
	if !health.IsVirtual {
		return cli.BadInput("this database runs on the real clock, which cannot be moved; to try a virtual clock, create a new database with motcua migrate --virtual-clock")
	}

	zone, err := s.engine.Zone(ctx, "")
	if err != nil {
		return err
	}
	to, err := timetext.ParseAsOf(args[0], zone)
	if err != nil {
		return err
	}
	now, err := s.engine.Now(ctx)
	if err != nil {
		return err
	}
	if to.Before(now.Truncate(time.Minute)) {
		return cli.BadInput("the clock already shows %s, and never goes back; to see an earlier time, add --at to a query",
			view.FormatTime(now, zone))
	}

	if err := s.engine.Advance(ctx, to); err != nil {
		return err
	}
	if now, err = s.engine.Now(ctx); err != nil {
		return err
	}
	message := s.app.Tr("The clock now shows %s.", view.FormatTime(now, zone))
	return s.app.PrintEither(map[string]time.Time{"now": now}, message+"\n")
}
