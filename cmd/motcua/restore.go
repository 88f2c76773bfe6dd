package main

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/cmd/internal/server"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

func restoreCmd(a *app) *cobra.Command {
	var district string
	c := &cobra.Command{
		Use:   "restore FILE",
		Short: a.Say("Restore a backup, or move a district in from another database"),
		Long: a.Say(`Restore the backup FILE, and the attachments in the folder next to it, into the new or empty database that
--db names. A restore is atomic and never overwrites data. If it is interrupted, run it again.

With --district, the command restores one district into a database that other districts may be using.
See motcua backup --help for how to move a district.

After a restore, case numbers get a mark for the rest of the day, so that no number is issued twice.
All users must sign in again. The database sends no messages and accepts no API tokens until you run
motcua recover approve.`),
		Example: "  motcua restore backups/motcua-2026-12-24.db\n  motcua restore move/ward.db --district phuong-hoan-kiem",
		Args:    cobra.ExactArgs(1),
		RunE: cli.Interruptible(func(c *cobra.Command, args []string) error {
			return a.restore(c.Context(), args[0], district)
		}),
	}
	a.Flags(c).Add(&district, "--district DISTRICT", "Restore only this district")
	return c
}

// backupPage is the size of a backup's pages, in bytes. SQLite notices a missing page, but fills up a partial one with
// zeros.
const backupPage = 4096

// mayShareAttachments reports whether the folder of attachments of --db has files, or is also the default of a database next to
// it other than the backup. It is false for a bucket.
func (a *app) mayShareAttachments(backup string) bool {
	if attachments, _ := os.ReadDir(a.AttachmentPlace(a.DB)); len(attachments) > 0 || a.AttachmentsAt != "" {
		return len(attachments) > 0
	}
	neighbours, _ := os.ReadDir(filepath.Dir(a.AttachmentPlace(a.DB)))
	return slices.ContainsFunc(neighbours, func(f fs.DirEntry) bool {
		return filepath.Ext(f.Name()) == ".db" && f.Name() != filepath.Base(a.DB) && f.Name() != filepath.Base(backup)
	})
}

// restore checks the backup before it opens --db, so that a mistyped name leaves no database behind.
func (a *app) restore(ctx context.Context, file, district string) error {
	switch info, err := os.Stat(file); {
	case errors.Is(err, fs.ErrNotExist):
		return cli.BadInput("there is no backup %q", cli.Redact(file))
	case err == nil && info.Mode().IsRegular() && info.Size() == 0:
		return cli.BadInput("the backup %q is an empty file; copy it again, or use an earlier one", file)
	case err == nil && info.Mode().IsRegular() && info.Size()%backupPage != 0:
		return cli.Failed(nil, "%q is cut short, or is not a backup; copy it again, or use an earlier one", file)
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
	if health.Backup.ForAudit {
		return cli.BadInput("%q is an audit copy without personal values, and cannot be restored", file)
	}
	options := backup.Options{District: district}
	if options.Attachments, err = a.Attachments(file); err != nil {
		return err
	}
	mayShare := a.mayShareAttachments(file)
	attachments, err := a.Attachments(a.DB)
	if err != nil {
		return err
	}
	st, err := a.OpenStore(ctx, a.DB, cli.Create, cli.KeepsVirtualClock(health))
	if err != nil {
		return server.AdviseOfDamage(ctx, a.defaultBackups(), a.DB, err)
	}
	to, err := a.newSession(ctx, st, attachments)
	if err != nil {
		return server.AdviseOfDamage(ctx, a.defaultBackups(), a.DB, err)
	}
	defer to.close()
	bar := a.Progress(-1, a.Say("Restoring"))
	options.Progress = func(done, all int64) { bar.Update(int(done), int(all)) }
	result, epochs, err := backup.Restore(ctx, to.engine, from.store, options)
	bar.Done()
	if errors.Is(err, postgres.ErrNotOwner) {
		return cli.BadInput("on Citus only the owner can restore; use the owner's URL in place of %q", cli.Redact(a.DB))
	}
	if err != nil {
		return err
	}
	doc := cli.DescribeBackup(ctx, to.engine, a.DB, result)
	doc.Epochs = epochs
	defer to.adviseOfApproval(ctx)
	if mayShare && district == "" && len(epochs) > 0 {
		defer to.advise("Warning: another database may use the same folder of attachments. If so, an erased attachment disappears from both. A test copy needs its own folder (--attachments).")
	}
	if rescued, ok := server.FindRescued(a.defaultBackups(), a.DB); ok && district == "" && !health.Backup.At.IsZero() && rescued.At.After(health.Backup.At) {
		warning := i18n.T("Warning: the restored backup may lack recent work. %v", rescued.Advice(a.DB))
		defer to.advise("%s", warning)
	}
	switch {
	case result.Missing > 0:
		defer to.advise("To copy the missing attachments, put the backup's folder motcua-attachments next to the file, and run this command again before work continues.")
	case result.Attachments > 0 && len(epochs) == 0:
		defer to.advise("The missing attachments have been copied.")
	}
	switch {
	case slices.ContainsFunc(epochs, view.Epoch.IsReopened):
		defer to.adviseOfReopening()
	case district != "" && len(epochs) > 0 && epochs[0].IsLoss():
		defer to.advise("If this district is still active in its old database, both databases will issue the same case numbers; close it there with motcua backup --leave.")
	}
	return a.Print(doc)
}
