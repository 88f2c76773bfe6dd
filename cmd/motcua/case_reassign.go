package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
)

func caseReassignCmd(a *app) *cobra.Command {
	var r engine.Reassignment
	var district, at string
	c := &cobra.Command{
		Use:   "reassign --from OFFICER --to OFFICER",
		Short: a.Say("Assign all of an officer's open cases to another officer"),
		Long: a.Say(`Assign all open cases that one officer holds to another officer, for example when somebody leaves.
You must act as the head of the officer's unit or of a unit above it.

If a case cannot be reassigned, the command lists it with the reason and exits with status 1. It is
safe to run the command again.`),
		Example: "  motcua case reassign --as minh --from nga --to dung --dry-run",
		Args:    cobra.NoArgs,
		RunE: a.update(func(ctx context.Context, s *session, _ []string) error {
			err := s.advanceTo(ctx, at)
			if err != nil {
				return err
			}
			if err := s.within(ctx, &district); err != nil {
				return err
			}
			doc, err := s.Reassign(ctx, r)
			if err := a.PrintResult(doc, err); err != nil || r.DryRun || len(doc.Refused) == 0 {
				return err
			}
			return cli.ErrRejected
		}),
	}
	f := a.Flags(c)
	f.Require(&r.Actor, "--as OFFICER", "Act as this head of unit")
	f.Require(&r.From, "--from OFFICER", "Take the cases of this officer")
	f.Require(&r.To, "--to OFFICER", "Assign the cases to this officer")
	f.Add(&r.DryRun, "--dry-run", "Show which cases would be reassigned, without changing them")
	addDistrictFlag(f, &district)
	addVirtualTimeFlag(f, &at)
	c.MarkFlagsMutuallyExclusive("at", "dry-run")
	return c
}
