package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/errs"
)

func districtCmd(app *app) *cobra.Command {
	return cli.Group("district", app.Tr("Load and inspect districts: units, officers, roles and calendars"),
		districtLoadCmd(app), districtExportCmd(app), districtListCmd(app), districtShowCmd(app),
		districtHistoryCmd(app), districtCloseCmd(app), districtJoinCmd(app), districtCancelCmd(app),
		districtEraseCmd(app), districtNewCmd(app))
}

func districtListCmd(app *app) *cobra.Command {
	return &cobra.Command{
		Use:   "list",
		Short: app.Tr("List the districts"),
		Args:  cobra.NoArgs,
		RunE: app.query(new(""), func(ctx context.Context, s *session, _ []string) error {
			doc, err := s.Districts(ctx)
			if err != nil {
				return err
			}
			return app.Print(render.DistrictList(doc))
		}),
	}
}

func districtShowCmd(app *app) *cobra.Command {
	var at string
	cmd := &cobra.Command{
		Use:     "show [DISTRICT]",
		Short:   app.Tr("Show a district's units, officers, roles and calendar"),
		Example: "  motcua district show phuong-hoan-kiem",
		Args:    cobra.MaximumNArgs(1),
		RunE: app.query(&at, func(ctx context.Context, s *session, names []string) error {
			var district string // without an argument, show all districts
			if len(names) > 0 {
				district = names[0]
			}
			if err := s.within(ctx, &district); err != nil {
				return err
			}

			doc, err := s.Districts(ctx)
			if err != nil {
				return err
			}
			return s.printAsOf(doc, doc.AsOf)
		}),
	}

	addAsOfFlag(app.Flags(cmd), &at)
	return cmd
}

func districtHistoryCmd(app *app) *cobra.Command {
	var at string
	cmd := &cobra.Command{
		Use:   "history DISTRICT",
		Short: app.Tr("Show a district's configuration log: who changed what, and when"),
		Args:  cobra.ExactArgs(1),
		RunE: app.query(&at, func(ctx context.Context, s *session, names []string) error {
			if err := s.within(ctx, &names[0]); err != nil {
				return err
			}
			return app.PrintResult(admin.For(s.Client).DistrictHistory(ctx))
		}),
	}

	addAsOfFlag(app.Flags(cmd), &at)
	return cmd
}

func districtExportCmd(app *app) *cobra.Command {
	return &cobra.Command{
		Use:     "export DISTRICT",
		Short:   app.Tr("Print a district's current file, which you can edit and load again"),
		Example: "  motcua district export phuong-hoan-kiem > ward.yaml",
		Args:    cobra.ExactArgs(1),
		RunE: app.query(new(string), func(ctx context.Context, s *session, args []string) error {
			if err := s.within(ctx, &args[0]); err != nil {
				return err
			}
			return app.PrintResult(admin.For(s.Client).DistrictFile(ctx))
		}),
	}
}

func districtCancelCmd(app *app) *cobra.Command {
	return &cobra.Command{
		Use:   "cancel DISTRICT ID",
		Short: app.Tr("Cancel a scheduled change; district history shows its id"),
		Args:  cobra.ExactArgs(2),
		RunE: app.update(func(ctx context.Context, s *session, args []string) error {
			if err := s.within(ctx, &args[0]); err != nil {
				return err
			}
			return app.PrintResult(admin.For(s.Client).CancelPlan(ctx, args[1]))
		}),
	}
}

func districtEraseCmd(app *app) *cobra.Command {
	return &cobra.Command{
		Use:   "erase DISTRICT OFFICER",
		Short: app.Tr("Erase an officer's name and login; journals keep only the id"),
		Args:  cobra.ExactArgs(2),
		RunE: app.update(func(ctx context.Context, s *session, args []string) error {
			if err := s.within(ctx, &args[0]); err != nil {
				return err
			}
			if err := s.resolve(ctx, errs.NounOfficer, engine.Scope{}, &args[1]); err != nil {
				return err
			}

			if err := admin.For(s.Client).EraseOfficer(ctx, args[1]); err != nil {
				return err
			}
			return app.PrintResult(s.Districts(ctx))
		}),
	}
}
