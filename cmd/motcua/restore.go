package main

import (
	"context"
	"errors"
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
	"github.com/motcua/motcua/engine/store"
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
			"may be using.\nSee motcua backup --help for how to relocate a district.\n\nFor the rest of the day, new " +
			"case numbers include a random marker, so that no number is issued twice.\nAll users must sign in " +
			"again. The database sends no messages and accepts no API tokens until you run\nmotcua recover " +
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

// backupPage is the page size of a backup, which is a SQLite file, in bytes. A backup whose size is not a multiple of
// backupPage has been truncated. SQLite itself would miss a partial last page, because it pads that page with zeros.
const backupPage = 4096

// checkBackupFile returns an error if the backup file is missing, empty or truncated in the middle of a page. It looks
// only at the file's size, not at its content.
func checkBackupFile(file string) error {
	info, err := os.Stat(file)
	if errors.Is(err, fs.ErrNotExist) {
		return cli.BadInput("there is no backup %q", cli.Redact(file))
	}
	if err != nil {
		return nil // opening the backup will report any other problem
	}

	switch {
	case !info.Mode().IsRegular():
		return nil // only a regular file has a meaningful size
	case info.Size() == 0:
		return cli.BadInput("the backup %q is an empty file; copy it again, or use an earlier one", file)
	case info.Size()%backupPage != 0:
		return cli.Failed(nil, "%q is truncated, or is not a backup; copy it again, or use an earlier backup", file)
	}
	return nil
}

// checkNotBesideOriginal returns an error if a restore of the whole backup would give --db the attachments folder of
// the database that was backed up. It looks for that original among the .db files next to the folder. A file that
// cannot be opened is ignored, because it may be the damaged database that the restore replaces.
func (a *app) checkNotBesideOriginal(ctx context.Context, from store.Store) error {
	if cli.IsPostgres(a.DB) {
		return nil
	}
	parent := filepath.Dir(a.AttachmentPlace(a.DB))
	own, _ := os.Stat(a.DB)

	neighbours, _ := fs.Glob(os.DirFS(parent), "*.db") // the pattern is valid
	for _, name := range neighbours {
		other := filepath.Join(parent, name)
		info, _ := os.Stat(other)
		if !os.SameFile(own, info) && a.SharesAttachments(other) && a.isOriginal(ctx, other, from) {
			return cli.BadInput("nothing was restored, because the copy would share its attachments with %q. Restore a test copy into another folder. If the restore replaces that database, first move it to another folder, with its -wal and -shm files", other)
		}
	}
	return nil
}

// isOriginal reports whether db is a database in use of which from is a backup. It returns false after any error.
func (a *app) isOriginal(ctx context.Context, db string, from store.Store) bool {
	s, err := a.tryOpen(ctx, db, cli.ReadOnly)
	if err != nil {
		return false
	}
	defer s.close()

	health, err := s.engine.Health(ctx)
	if err != nil || !health.Backup.At.IsZero() {
		return false
	}
	isOwn, _ := backup.IsOwn(ctx, s.engine, from)
	return isOwn
}

// restore implements `motcua restore`. It copies the backup in file into the --db database, prints the result, and
// tells the user what to do next. If district is not "", only that district is restored.
//
// The backup is checked before --db is created, so that a mistyped file name does not leave an empty database behind.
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
	// Reject an audit copy now. backup.Restore would reject it too, but only after --db has been created.
	if health.Backup.ForAudit {
		return cli.BadInput("%q is an audit copy without personal values, and cannot be restored", file)
	}

	options := backup.Options{District: district}
	if options.Attachments, err = a.Attachments(file); err != nil {
		return err
	}
	// A single district may be restored into a database that is in use, and that keeps its folder.
	if district == "" {
		if err := a.checkNotBesideOriginal(ctx, from.store); err != nil {
			return err
		}
	}

	to, err := a.openForRestore(ctx, cli.KeepsVirtualClock(health))
	if err != nil {
		return err
	}
	defer to.close()

	bar := a.Progress(-1, a.Tr("Restoring"))
	options.Progress = func(done, all int64) { bar.Update(int(done), int(all)) }
	result, epochs, err := backup.Restore(ctx, to.engine, from.store, options)
	bar.Done()
	// A restore is a single transaction, which on Citus requires the database owner's URL. Plain PostgreSQL does not
	// return this error.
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
	if district == "" {
		to.warnOfRescuedWork(health.Backup.At)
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

// openForRestore opens the --db database as the destination of a restore, and creates the database if necessary. If
// virtual is true, a new database gets a simulated clock instead of the real one.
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

// adviseAfterRestore prints the manual steps that remain after a restore. The user may have to close the district in
// its old database, or copy attachments that are missing. The district parameter is "" if all districts were restored.
//
// Each epoch is the record of this restore in one district. There are none if the user ran the same restore again,
// because a second run only copies missing attachments.
func (s *session) adviseAfterRestore(district string, result backup.Result, epochs []view.Epoch) {
	switch {
	case slices.ContainsFunc(epochs, view.Epoch.IsReopened):
		s.adviseOfReopening()
	case district != "" && len(epochs) > 0 && epochs[0].IsLoss():
		s.advise("If this district is still active in its old database, both databases will issue the same case numbers; close it there with motcua backup FILE --district DISTRICT --leave.")
	}

	switch {
	case result.Missing > 0:
		s.advise("To copy the missing attachments, put the backup's folder motcua-attachments next to the file, and run this command again before work continues.")
	case result.Attachments > 0 && len(epochs) == 0:
		s.advise("The missing attachments have been copied.")
	}
}

// warnOfRescuedWork warns the user if there is an emergency copy of the database that is newer than the backup just
// restored. A server writes such a copy when its SQLite file is deleted or replaced while in use.
//
// backupAt is when the backup was made. It is zero if the source was a live database, and nothing is printed then.
func (s *session) warnOfRescuedWork(backupAt time.Time) {
	rescued, ok := server.FindRescued(s.app.defaultBackups(), s.app.DB)
	if ok && !backupAt.IsZero() && rescued.At.After(backupAt) {
		s.advise("%s", i18n.T("Warning: the restored backup may lack recent work. %v", rescued.Advice(s.app.DB)))
	}
}
