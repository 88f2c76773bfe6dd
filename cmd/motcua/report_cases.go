package main

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/report"
)

func reportCasesCmd(app *app) *cobra.Command {
	var query report.InspectionQuery
	var district, between, at string
	format := "text"
	cmd := &cobra.Command{
		Use:   "cases",
		Short: app.Say("List the cases that have a finding, or that looped between two units"),
		Example: `  motcua report cases --finding ping-pong --from 2026-12-01 --to 2026-12-31
  motcua report cases --between trung-tam,ho-tich --format csv > di-lai.csv`,
		Args: cobra.NoArgs,
		RunE: app.query(&at, func(ctx context.Context, s *session, _ []string) error {
			if app.JSON && format == "csv" {
				return cli.BadInput("--json cannot be used with --format %s", format)
			}
			app.JSON = app.JSON || format == "json"
			query.Between[0], query.Between[1], _ = strings.Cut(between, ",")
			if err := s.within(ctx, &district); err != nil {
				return err
			}

			doc, err := report.For(s.Client).Inspect(ctx, query)
			switch {
			case err != nil:
				return err
			case format == "csv":
				// The heading of printAsOf would spoil the CSV. Warnings do not, because they go to standard error.
				defer s.warnUnprojected(doc.AsOf)
				// CSV has no place for what could not be read, so that is named on standard error.
				fmt.Fprint(app.Err, render.Text(doc.AsOf.Missing, app.Lang), render.Text(doc.AsOf.Damaged, app.Lang))
				return render.InspectionCSV(app.Out, doc, app.Lang)
			}
			return s.printAsOf(doc, doc.AsOf)
		}),
	}

	flags := app.Flags(cmd)
	addDistrictFlag(flags, &district)
	flags.Add(&query.Finding, "--finding INDICATOR", "List the cases with this finding, such as ping-pong")
	flags.Add(&between, "--between UNIT,UNIT", "List the cases that looped between these two units")
	flags.Add(&query.From, "--from TIME", "Start at this date or time (default: the beginning)")
	flags.Add(&query.To, "--to TIME", "End at this date or time (default: now)")
	flags.Choice(&format, "--format text|csv|json", "Write the cases in this format; csv is for Excel")
	addAsOfFlag(flags, &at)
	return cmd
}
