package main

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/cmd/internal/server"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/backup"
)

func recoverClockCmd(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "clock DATE TIME",
		Short: a.Say("Confirm the system clock after a jump or a long downtime"),
		Long: a.Say(`Confirm that the system clock is correct. If the system clock jumps, or after more than ten working days
of downtime, motcua rejects commands and fires no timers until you correct or confirm the time.

If the clock is wrong, correct it; you do not need this command. If the clock is right, read the date
and time from another clock and give them as arguments.

A journal entry with a wrong date cannot be undone, so the command first backs up a SQLite database to a
file in the same folder.`),
		Example: "  motcua recover clock 2027-03-01 08:30",
		Args:    cobra.RangeArgs(1, 2),
		RunE: a.withStore(cli.Existing, func(ctx context.Context, s *session, args []string) error {
			stated, err := s.parseInstant(ctx, strings.Join(args, " "))
			if err != nil {
				return err
			}
			doc, err := admin.For(s.Client).ConfirmClock(ctx, stated, func(ctx context.Context) error {
				if cli.IsPostgres(a.DB) {
					return nil
				}
				file := filepath.Join(filepath.Dir(a.DB), stated.Format(server.BeforeConfirmLayout))
				_, err := a.Backup(ctx, s.engine, file, backup.Options{})
				if err != nil {
					return err
				}
				fmt.Fprintln(a.Err, a.Say("Backed up to"), file)
				return nil
			})
			if err != nil {
				return err
			}
			s.warnUnsettled(s.engine.RunOnce(ctx))
			return a.Print(doc)
		}),
	}
}
