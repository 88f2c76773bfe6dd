package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/i18n"
)

func backupCmd(app *app) *cobra.Command {
	var options backup.Options
	open := func(ctx context.Context) (*session, error) {
		if options.Leave { // --leave writes to the database, to make the district read-only
			return app.openForUpdate(ctx, cli.Existing)
		}
		return app.open(ctx, app.DB, cli.ReadOnly)
	}

	cmd := &cobra.Command{
		Use:   "backup FILE",
		Short: app.Tr("Back up the database, or one district, to a file"),
		Long: app.Tr("Back up a SQLite or PostgreSQL database to a SQLite file while the database stays in use. The copy " +
			"is\nverified before it is renamed to FILE, so FILE is never incomplete. It replaces an earlier backup " +
			"of\nthe same name, except that an audit copy never replaces a full backup.\n\nAttachments are copied to " +
			"the folder motcua-attachments next to FILE. Backups in the same place share\nthe folder, so each " +
			"attachment is copied once. If an attachment is damaged or missing, the command saves\nthe rest, names " +
			"the file, and exits with status 1.\n\nRestore a backup with motcua restore FILE. You can also query it " +
			"directly, for example with\nmotcua case list --db FILE. It shows the data as it was when the backup " +
			"was made.\n\nTo relocate a district to another database, back it up with --district and --leave, then " +
			"run\nmotcua restore FILE --district DISTRICT on the new database. --leave makes the district " +
			"read-only here,\nso that it is never changed in two places.\n\n--for-audit omits personal values, " +
			"attachments and secrets. Check such a copy with\nmotcua audit replay --db FILE."),
		Example: "  motcua backup motcua-2026-12-24.db\n  motcua backup audit.db --for-audit\n  motcua audit replay --db audit.db\n" +
			"  motcua backup move/ward.db --district phuong-hoan-kiem --leave",
		Args: cobra.ExactArgs(1),
		RunE: cli.Interruptible(withSession(open, func(ctx context.Context, s *session, args []string) error {
			return s.backUp(ctx, args[0], options)
		})),
	}

	flags := app.Flags(cmd)
	flags.Add(&options.District, "--district DISTRICT", "Back up only this district")
	flags.Add(&options.Leave, "--leave", "Make the district read-only in this database, so that it can be relocated to another")
	flags.Add(&options.ForAudit, "--for-audit", "Omit personal values, attachments and secrets")
	return cmd
}

// backUp implements `motcua backup`. It writes a backup to the named file and prints the result, followed by any advice
// on what to do next.
func (s *session) backUp(ctx context.Context, file string, options backup.Options) error {
	if err := s.within(ctx, &options.District); err != nil {
		return err
	}
	doc, err := s.app.Backup(ctx, s.engine, file, options)
	if err != nil {
		return err
	}

	if s.app.JSON { // with --json, list the damaged cases on standard error; the text output already includes them
		fmt.Fprint(s.app.Err, render.Text(doc.Damaged, s.app.Lang))
	}

	// A backup for auditors contains no attachments and cannot be restored. It therefore needs neither this warning nor
	// the advice on relocation below.
	if !doc.ForAudit && s.app.SharesAttachments(file) {
		fmt.Fprintln(s.app.Err, s.app.Tr("Warning: the backup shares its folder of attachments with the original, so an attachment that is lost or erased disappears from both. Back up to another folder."))
	}

	// The advice is deferred, so that it follows the printed result.
	if len(doc.BadFiles) > 0 {
		defer s.advise("If the attachments are in another folder, name it with --attachments. Otherwise copy these files back from a backup.")
	}
	switch {
	case options.Leave:
		defer s.advise("The district is now read-only here. Run motcua restore FILE --district DISTRICT on its new database.")
	case options.District != "" && !doc.ForAudit:
		defer s.advise("The district is still active in this database. To relocate it, add --leave.")
	}
	if err := s.app.Print(doc); err != nil {
		return err
	}

	if len(doc.BadFiles) > 0 {
		message := i18n.T("the journals are backed up, but attachments are damaged or missing")
		return &cli.ExitError{Status: cli.StatusRejected, Message: message}
	}
	return nil
}
