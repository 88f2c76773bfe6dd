package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/external"
)

func externalCmd(app *app) *cobra.Command {
	return cli.Group("external", app.Say("Track cases that other systems manage"),
		externalLoadCmd(app), externalShowCmd(app))
}

func externalLoadCmd(app *app) *cobra.Command {
	lists := &listReader{app: app}
	var district, system, as string
	var dryRun bool
	cmd := &cobra.Command{
		Use:   "load FILE|FOLDER...",
		Short: app.Say("Import external cases from the lists that other systems export"),
		//i18n:keep sample
		Long: app.Say(`Import the lists of cases that other systems export, in the formats that motcua today reads. These
external cases then appear next to your own in case list, case show and report. They are read-only.

Loading is idempotent, and the order of the lists does not matter. The district's configuration history
records the author and the digest of each list. A list that is replaced remains available to
motcua external show.

Applicants' names, telephone numbers and addresses are stored only if you map their columns, for
example with --column "Chủ hồ sơ=applicant" or --column "Số điện thoại=phone".`),
		//i18n:keep sample
		Example: `  motcua external load "Danh sách" --district ward
  motcua external load dat-dai.xlsx --district ward --system "Đất đai"`,
		Args: cobra.MinimumNArgs(1),
		RunE: app.update(func(ctx context.Context, s *session, names []string) error {
			// Without --district, Resolve returns the only district, or fails if there is not exactly one.
			district, err := s.Resolve(ctx, errs.NounDistrict, engine.Scope{}, district)
			if err != nil {
				return err
			}
			// With --as, the lists are loaded with that officer's rights, and not with the operator's.
			if as != "" {
				if err := s.viewAs(ctx, district, as); err != nil {
					return err
				}
			}

			folder, err := lists.read(names, 0) // 0 sets no last day
			if err != nil {
				return err
			}

			if dryRun {
				return app.PrintResult(external.For(s.Within(district)).CheckLists(ctx, system, folder.ListsToStore()))
			}
			return app.PrintResult(external.For(s.Within(district)).Load(ctx, system, folder.ListsToStore()))
		}),
	}

	flags := app.Flags(cmd)
	addDistrictFlag(flags, &district)
	flags.Add(&system, "--system NAME", "Name the system that exported the lists; use the same name each time (default: derived from the case codes)")
	flags.Add(&as, "--as OFFICER", "Record this administrator or list_keeper as the author (default: the command line)")
	flags.Add(&dryRun, "--dry-run", "Check the lists without storing them")
	lists.addFlags(flags)
	return cmd
}

func externalShowCmd(app *app) *cobra.Command {
	var district string
	cmd := &cobra.Command{
		Use:     "show DIGEST",
		Short:   app.Say("Show an imported list as it was loaded, even if it has been replaced"),
		Example: "  motcua district history phuong-hoan-kiem\n  motcua external show 3f1a9c0be27d",
		Args:    cobra.ExactArgs(1),
		RunE: app.query(new(""), func(ctx context.Context, s *session, args []string) error {
			if err := s.within(ctx, &district); err != nil {
				return err
			}
			return app.PrintResult(external.For(s.Client).ExternalList(ctx, args[0]))
		}),
	}
	addDistrictFlag(app.Flags(cmd), &district)
	return cmd
}
