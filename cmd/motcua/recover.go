package main

import (
	"context"
	"slices"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

func recoverCmd(app *app) *cobra.Command {
	return cli.Group("recover", app.Tr("Resume work after a restore, a rollback or a jump of the system clock"),
		recoverApproveCmd(app), recoverSnapshotCmd(app), recoverClockCmd(app))
}

func recoverApproveCmd(app *app) *cobra.Command {
	var district string
	var reinstate []string
	var dryRun bool
	cmd := &cobra.Command{
		Use:   "approve",
		Short: app.Tr("Approve a restored database, so that it sends messages and accepts tokens"),
		Long: app.Tr("Approve a database that was restored, copied, relocated or rolled back. Until then, it sends no " +
			"messages,\ndeletes no backups and accepts no API tokens. Officers can sign in and work meanwhile, except " +
			"on the\nconfidential cases from before a restore. Never approve a test copy.\n\n" +
			"The database may have lost the revocation of a token, or the removal of a webhook. The " +
			"approval therefore\nrevokes all earlier tokens and suspends all earlier webhooks, except those that " +
			"--reinstate names.\n--dry-run lists them.\n\nFirst repeat the lost transitions and reopenings of cases. " +
			"After the approval, each applicant with an\nopen case gets one message with its status, and the waiting " +
			"notifications are sent. The files of lost\ncases are named, and set aside unless another database shares " +
			"the attachments."),
		Example: "  motcua recover approve --dry-run\n  motcua recover approve",
		Args:    cobra.NoArgs,
		RunE: app.withStore(cli.Existing, func(ctx context.Context, s *session, _ []string) error {
			if err := s.within(ctx, &district); err != nil {
				return err
			}
			if dryRun {
				doc, err := admin.For(s.Client).Approval(ctx)
				defer s.adviseOfReinstating(doc)
				return app.PrintResult(doc, err)
			}
			// Approve can tie the approval to the result of an earlier dry run. This command has no flag for that, so
			// pass "" to approve whatever is waiting now.
			return app.PrintResult(admin.For(s.Client).Approve(ctx, "", reinstate...))
		}),
	}

	flags := app.Flags(cmd)
	flags.Add(&district, "--district DISTRICT", "Approve only this district")
	flags.Add(&reinstate, "--reinstate ID,...", "Let these tokens and webhooks from before the restore work again")
	flags.Add(&dryRun, "--dry-run", "Show what may have been lost and how many messages would be sent, without approving")
	return cmd
}

func recoverSnapshotCmd(app *app) *cobra.Command {
	var district string
	cmd := &cobra.Command{
		Use:   "snapshot",
		Short: app.Tr("Record that the database was rolled back to a snapshot"),
		Long: app.Tr("Record that the database was rolled back, and may have lost recent work. motcua detects a restored " +
			"backup\nand a failover, but it cannot detect that a whole disk or virtual machine was rolled back to " +
			"a snapshot.\nAfter such a rollback, run this command before you start the server.\n\nFor the rest of " +
			"the day, new case numbers include a random marker, so that no number is issued twice.\nAll users must " +
			"sign in again. The database sends no messages and accepts no API tokens until you run\nmotcua recover " +
			"approve."),
		Args: cobra.NoArgs,
		RunE: app.withStore(cli.Existing, func(ctx context.Context, s *session, _ []string) error {
			if err := s.within(ctx, &district); err != nil {
				return err
			}

			doc, err := backup.BeginEpoch(ctx, s.engine, district)
			// Suggest approval only on success. After an error, the rollback may not have been recorded for every
			// district.
			if err == nil {
				defer s.adviseOfApproval(ctx)
			}
			// Reopening a district cancels its relocation to another database, where the district may still be active.
			// Give this advice even after an error, because doc then lists the districts that were handled before the
			// error.
			if slices.ContainsFunc(doc.Epochs, view.Epoch.IsReopened) {
				defer s.adviseOfReopening()
			}
			return app.PrintResult(doc, err)
		}),
	}

	app.Flags(cmd).Add(&district, "--district DISTRICT", "Record the rollback only for this district. If backup --leave closed the district in this database, the district is reopened")
	return cmd
}

// adviseOfReopening prints the steps that remain after the user has cancelled a district's relocation to another
// database.
func (s *session) adviseOfReopening() {
	s.advise("If the district has been active in another database, close the district there with motcua backup FILE --district DISTRICT --leave. The cases and case numbers issued in the other database are missing from this one.")
}

// adviseOfApproval tells the user if the database is waiting for an administrator's approval. A database needs approval
// after a restore or a rollback, and until then it sends no messages and accepts no API tokens. The advice explains how
// to approve, what to do first, and what will happen afterwards.
func (s *session) adviseOfApproval(ctx context.Context) {
	doc, _ := admin.For(s.Client).Approval(ctx) // `motcua recover approve` will report any error
	if len(doc.Epochs) == 0 {
		return
	}

	precautions := i18n.Join(doc.Precautions(), " ")
	text := i18n.T("The database awaits approval with motcua recover approve, or on the Administration page.\n%v\n%v", precautions, doc.Effects())
	s.advise("%s", text)
	s.adviseOfReinstating(doc)
}

// adviseOfReinstating tells the user how to keep the tokens and webhooks that the approval would otherwise end.
func (s *session) adviseOfReinstating(doc admin.Approval) {
	if len(doc.Tokens)+len(doc.Webhooks) > 0 {
		s.advise("To keep an earlier token or webhook, add --reinstate with its id when you approve. For the ids, run motcua recover approve --dry-run.")
	}
}
