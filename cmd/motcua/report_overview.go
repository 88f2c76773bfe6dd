package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/report"
)

func reportOverviewCmd(app *app) *cobra.Command {
	var query report.OverviewQuery
	var district, at string
	format := "text"
	cmd := &cobra.Command{
		Use:   "overview",
		Short: app.Say("Show the results of a period by unit or district"),
		Long: app.Say(`Show the results of a month, quarter or year, as on the overview page: by unit for one district, and by
district for several. A late result counts against the unit where the delay arose. Any other result
counts for the unit that worked on the case longest. The figures include external cases, unless there
are more than four districts.

The Excel workbook of one district also contains the periodic report by sector and procedure, and a
row for each case. To see the cases behind a figure, run motcua case list with --settled, --overdue
or --circulating.`),
		Example: "  motcua report overview --db city.db\n  motcua report overview --period 2026-Q4 --format xlsx > quy-4.xlsx",
		Args:    cobra.NoArgs,
		RunE: app.query(&at, func(ctx context.Context, s *session, _ []string) error {
			if err := s.within(ctx, &district); err != nil {
				return err
			}

			// The workbook has a sheet of cases but none of findings, and the text is the other way round. Each option
			// can cost a read of the period's journals, so only the one that is shown is asked for.
			query.Rows = format == "xlsx"
			query.Findings = !query.Rows
			doc, err := report.For(s.Client).Overview(ctx, query)
			switch {
			case err != nil:
				return err
			case format == "xlsx":
				return render.Workbook(app.Out, doc, app.Lang)
			}
			return app.Print(doc)
		}),
	}

	flags := app.Flags(cmd)
	flags.Add(&district, "--district DISTRICT", "Filter by district")
	flags.Add((*string)(&query.Period), "--period PERIOD", "Count this month, quarter or year, such as 2026-11, 2026-Q4 or 2026 (default: the current month)")
	flags.Choice(&format, "--format text|xlsx", "Write text, or a workbook for Excel")
	addAsOfFlag(flags, &at)
	return cmd
}
