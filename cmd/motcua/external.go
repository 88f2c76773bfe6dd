package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/external"
)

func externalCmd(a *app) *cobra.Command {
	return cli.Group("external", a.Say("Track cases that other systems manage"),
		externalLoadCmd(a), externalShowCmd(a))
}

func externalLoadCmd(a *app) *cobra.Command {
	lists := &listReader{app: a}
	var district, system, as string
	var dryRun bool
	c := &cobra.Command{
		Use:   "load FILE|FOLDER...",
		Short: a.Say("Import external cases from the lists that other systems export"),
		//i18n:keep sample
		Long: a.Say(`Import the lists of cases that other systems export, in the formats that motcua today reads. These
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
		RunE: a.update(func(ctx context.Context, s *session, names []string) error {
			district, err := s.Resolve(ctx, errs.NounDistrict, engine.Scope{}, district)
			if err != nil {
				return err
			}
			if as != "" {
				if err := s.viewAs(ctx, district, as); err != nil {
					return err
				}
			}
			folder, err := lists.read(names, 0)
			if err != nil {
				return err
			}
			if dryRun {
				return a.PrintResult(external.For(s.Within(district)).CheckLists(ctx, system, folder.ListsToStore()))
			}
			return a.PrintResult(external.For(s.Within(district)).Load(ctx, system, folder.ListsToStore()))
		}),
	}
	p := a.Flags(c)
	addDistrictFlag(p, &district)
	p.Add(&system, "--system NAME", "Name the system that exported the lists; use the same name each time (default: derived from the case codes)")
	p.Add(&as, "--as OFFICER", "Record this administrator or list_keeper as the author (default: the command line)")
	p.Add(&dryRun, "--dry-run", "Check the lists without storing them")
	lists.addFlags(p)
	return c
}

func externalShowCmd(a *app) *cobra.Command {
	var district string
	c := &cobra.Command{
		Use:     "show DIGEST",
		Short:   a.Say("Show an imported list as it was loaded, even if it has been replaced"),
		Example: "  motcua district history phuong-hoan-kiem\n  motcua external show 3f1a9c0be27d",
		Args:    cobra.ExactArgs(1),
		RunE: a.query(new(""), func(ctx context.Context, s *session, args []string) error {
			if err := s.within(ctx, &district); err != nil {
				return err
			}
			return a.PrintResult(external.For(s.Client).ExternalList(ctx, args[0]))
		}),
	}
	addDistrictFlag(a.Flags(c), &district)
	return c
}
