package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/cmd/internal/server"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

func restoreCmd(app *app) *cobra.Command {
	var district string
	cmd := &cobra.Command{
		Use:   "restore FILE",
		Short: app.Tr("Restore a backup, or relocate a district from another database"),
		Long: app.Tr("Restore the backup FILE, and the attachments in the folder next to it, into the new or empty " +
			"database that\n--db names. A restore is atomic and never overwrites data. If it is interrupted, run " +
			"it again.\n\nWith --district, the command restores one district into a database that other districts " +
			"may be using.\nSee motcua backup --help for how to relocate a district.\n\nAfter a restore, case " +
			"numbers get a mark for the rest of the day, so that no number is issued twice.\nAll users must sign " +
			"in again. The database sends no messages and accepts no API tokens until you run\nmotcua recover " +
			"approve."),
		Example: "  motcua restore backups/motcua-2026-12-24.db\n  motcua restore move/ward.db --district phuong-hoan-kiem",
		Args:    cobra.ExactArgs(1),
		RunE: cli.Interruptible(func(cmd *cobra.Command, args []string) error {
			return app.restore(cmd.Context(), args[0], district)
		}),
	}
	app.Flags(cmd).Add(&district, "--district DISTRICT", "Restore only this district")
	return cmd
}

// backupPage is the size of a backup's pages, in bytes. SQLite notices a missing page, but fills up a partial one with
// zeros.
const backupPage = 4096

// checkBackupFile refuses a backup that is missing, empty or cut short.
func checkBackupFile(file string) error {
	info, err := os.Stat(file)
	if errors.Is(err, fs.ErrNotExist) {
		return cli.BadInput("there is no backup %q", cli.Redact(file))
	}
	if err != nil {
		return nil // other problems show when the backup is opened
	}

	switch {
	case !info.Mode().IsRegular():
		return nil // only the size of a regular file says anything about its content
	case info.Size() == 0:
		return cli.BadInput("the backup %q is an empty file; copy it again, or use an earlier one", file)
	case info.Size()%backupPage != 0:
		return cli.Failed(nil, "%q is truncated, or is not a backup; copy it again, or use an earlier backup", file)
	}
	return nil
}

// mayShareAttachments reports whether the folder of attachments of --db has files, or is also the default of a database
// next to it other than the backup. It is false for a bucket.
func (a *app) mayShareAttachments(backup string) bool {
	place := a.AttachmentPlace(a.DB)
	if attachments, _ := os.ReadDir(place); len(attachments) > 0 {
		return true
	}
	if a.AttachmentsAt != "" {
		return false
	}

	neighbours, _ := os.ReadDir(filepath.Dir(place))
	return slices.ContainsFunc(neighbours, func(neighbour fs.DirEntry) bool {
		name := neighbour.Name()
		return filepath.Ext(name) == ".db" && name != filepath.Base(a.DB) && name != filepath.Base(backup)
	})
}

// restore restores a backup into --db: one district, or all if district is "". It checks the backup before it opens
// --db, so that a mistyped name leaves no database behind.
func (a *app) restore(ctx context.Context, file, district string) error {
	if err := checkBackupFile(file); err != nil {
		return err
	}
	from, err := a.open(ctx, file, cli.ReadOnly)
	if err != nil {
		return err
	}
	defer from.close()

	if err := from.within(ctx, &district); err != nil {
		return err
	}
	health, err := from.engine.Health(ctx)
	if err != nil {
		return err
	}
	// backup.Restore refuses an audit copy too, but by then --db has been created.
	if health.Backup.ForAudit {
		return cli.BadInput("%q is an audit copy without personal values, and cannot be restored", file)
	}

	options := backup.Options{District: district}
	if options.Attachments, err = a.Attachments(file); err != nil {
		return err
	}
	mayShare := a.mayShareAttachments(file) // asked now, because the restore fills the folder

	to, err := a.openForRestore(ctx, cli.KeepsVirtualClock(health))
	if err != nil {
		return err
	}
	defer to.close()

	bar := a.Progress(-1, a.Tr("Restoring"))
	options.Progress = func(done, all int64) { bar.Update(int(done), int(all)) }
	result, epochs, err := backup.Restore(ctx, to.engine, from.store, options)
	bar.Done()
	// A restore is one transaction, which on Citus needs the owner's URL. Plain PostgreSQL does not return this error.
	if errors.Is(err, postgres.ErrNotOwner) {
		return cli.BadInput("on Citus, only the database's owner can restore a backup; use the owner's URL instead of %q", cli.Redact(a.DB))
	}
	if err != nil {
		return err
	}

	doc := cli.DescribeBackup(ctx, to.engine, a.DB, result)
	doc.Epochs = epochs
	err = a.Print(doc)

	// The data is restored even if the result could not be printed, so the advice still applies.
	to.adviseAfterRestore(district, result, epochs)
	if result.ExternalCases > 0 {
		warning := i18n.T("Warning: the backup's copies of cases from an external system were not restored, because this version no longer stores them (cases: %d). They remain in the backup, with their personal data.",
			result.ExternalCases)
		fmt.Fprintln(a.Err, warning.In(a.Lang))
	}
	// These warnings are for a database that replaces a lost one, or is a test copy. A single district may join a
	// database in use, whose folder of attachments is expected to have files. The second warning is also left out for
	// a repeated restore, which begins no epochs, because the first run may have filled the folder.
	if district == "" {
		to.warnOfRescuedWork(health.Backup.At)
		if mayShare && len(epochs) > 0 {
			to.advise("Warning: another database may use the same folder of attachments. If so, an erased attachment disappears from both. A test copy needs its own folder (--attachments).")
		}
	}
	to.adviseOfApproval(ctx)
	if err != nil {
		return err
	}

	if result.Missing > 0 {
		message := i18n.T("the database is restored, but attachments are missing")
		return &cli.ExitError{Status: cli.StatusRejected, Message: message}
	}
	return nil
}

// openForRestore opens --db, which it creates if necessary. With virtual, a new database gets a virtual clock.
func (a *app) openForRestore(ctx context.Context, virtual bool) (*session, error) {
	attachments, err := a.Attachments(a.DB)
	if err != nil {
		return nil, err
	}

	st, err := a.OpenStore(ctx, a.DB, cli.Create, virtual)
	if err != nil {
		return nil, server.AdviseOfDamage(ctx, a.defaultBackups(), a.DB, err)
	}
	s, err := a.newSession(ctx, st, attachments)
	if err != nil {
		return nil, server.AdviseOfDamage(ctx, a.defaultBackups(), a.DB, err)
	}
	return s, nil
}

// adviseAfterRestore says what is left to do about a district's other database, and about attachments. A repeated
// restore begins no epochs, and only copies the attachments that were missing.
func (s *session) adviseAfterRestore(district string, result backup.Result, epochs []view.Epoch) {
	switch {
	case slices.ContainsFunc(epochs, view.Epoch.IsReopened):
		s.adviseOfReopening()
	case district != "" && len(epochs) > 0 && epochs[0].IsLoss():
		s.advise("If this district is still active in its old database, both databases will issue the same case numbers; close it there with motcua backup --leave.")
	}

	switch {
	case result.Missing > 0:
		s.advise("To copy the missing attachments, put the backup's folder motcua-attachments next to the file, and run this command again before work continues.")
	case result.Attachments > 0 && len(epochs) == 0:
		s.advise("The missing attachments have been copied.")
	}
}

// warnOfRescuedWork warns if a [server.Rescued] file next to --db is newer than the restored backup. backupAt is zero
// if the source was a live database.
func (s *session) warnOfRescuedWork(backupAt time.Time) {
	rescued, ok := server.FindRescued(s.app.defaultBackups(), s.app.DB)
	if ok && !backupAt.IsZero() && rescued.At.After(backupAt) {
		s.advise("%s", i18n.T("Warning: the restored backup may lack recent work. %v", rescued.Advice(s.app.DB)))
	}
}
