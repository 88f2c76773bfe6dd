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

func recoverClockCmd(app *app) *cobra.Command {
	return &cobra.Command{
		Use:   "clock DATE TIME",
		Short: app.Tr("Confirm the system clock after a jump or a long downtime"),
		Long: app.Tr("Confirm that the system clock is correct. If the system clock jumps, or after more than ten working " +
			"days\nof downtime, motcua rejects commands and fires no timers until you correct or confirm the time.\n\n" +
			"If the system clock is wrong, correct it; you do not need this command. If the system clock is " +
			"right, read\nthe date and time from an independent source, such as your phone, and give them as " +
			"arguments.\n\nA journal entry with a wrong date cannot be undone, so the command first backs up a " +
			"SQLite database to a\nfile in the same folder."),
		Example: "  motcua recover clock 2027-03-01 08:30",
		Args:    cobra.RangeArgs(1, 2),
		RunE:    app.withStore(cli.Existing, confirmClock),
	}
}

// confirmClock implements `motcua recover clock`. After the system clock has jumped, the engine rejects commands until
// somebody confirms the time. The args are the date and time that the user read from another clock. Once the time is
// confirmed, confirmClock runs the background work that is due.
func confirmClock(ctx context.Context, sess *session, args []string) error {
	app := sess.app
	stated, err := sess.parseInstant(ctx, strings.Join(args, " "))
	if err != nil {
		return err
	}

	// A journal entry with a wrong date cannot be undone, so first back up a SQLite database next to its file.
	// PostgreSQL has no such place for a copy, so its backup is left to the operator.
	backUp := func(ctx context.Context) error {
		if cli.IsPostgres(app.DB) {
			return nil
		}
		file := filepath.Join(filepath.Dir(app.DB), stated.Format(server.BeforeConfirmLayout))
		if _, err := app.Backup(ctx, sess.engine, file, backup.Options{}); err != nil {
			return err
		}
		fmt.Fprintln(app.Err, app.Tr("Backed up to"), file)
		return nil
	}
	doc, err := admin.For(sess.Client).ConfirmClock(ctx, stated, backUp)
	if err != nil {
		return err
	}

	sess.warnOfBackgroundError(sess.engine.RunOnce(ctx))
	return app.Print(doc)
}
