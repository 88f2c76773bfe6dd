package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
)

func caseReassignCmd(app *app) *cobra.Command {
	var reassignment engine.Reassignment
	var district, at string
	cmd := &cobra.Command{
		Use:   "reassign --from OFFICER --to OFFICER",
		Short: app.Tr("Assign all of an officer's open cases to another officer"),
		Long: app.Tr(`Assign all open cases that one officer holds to another officer, for example before somebody leaves.
You must act as the head of the officer's unit or of a unit above it.

If a case cannot be reassigned, the command lists it with the reason and exits with status 1,
except in a dry run. It is safe to run the command again.`),
		Example: "  motcua case reassign --as minh --from nga --to dung --dry-run",
		Args:    cobra.NoArgs,
		RunE: app.update(func(ctx context.Context, s *session, _ []string) error {
			if err := s.advanceTo(ctx, at); err != nil {
				return err
			}
			if err := s.within(ctx, &district); err != nil {
				return err
			}

			doc, err := s.Reassign(ctx, reassignment)
			if err := app.PrintResult(doc, err); err != nil {
				return err
			}
			// Exit with status 1, so that a script learns that the officer still has cases. A dry run succeeds, because
			// it only had to list what would happen.
			if len(doc.Refused) > 0 && !reassignment.DryRun {
				return cli.ErrRejected
			}
			return nil
		}),
	}

	flags := app.Flags(cmd)
	flags.Require(&reassignment.Actor, "--as OFFICER", "Act as this head of unit")
	flags.Require(&reassignment.From, "--from OFFICER", "Reassign the cases that this officer holds")
	flags.Require(&reassignment.To, "--to OFFICER", "Assign the cases to this officer")
	flags.Add(&reassignment.DryRun, "--dry-run", "Show which cases would be reassigned, without changing them")
	addDistrictFlag(flags, &district)
	addVirtualTimeFlag(flags, &at)
	cmd.MarkFlagsMutuallyExclusive("at", "dry-run")
	return cmd
}
