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
		Short: app.Say("Compare districts and units, and show where a period lost its time"),
		Long: app.Say(`Show the results of a month, quarter or year, as on the overview page. Each district and unit gets a
verdict, which compares its lateness with what its own mix of work would lead one to expect. The report
also shows the slowest steps, and who is charged with the time beyond the limits. A case counts in the
period in which it first missed a due date, or else in the period in which it ended.

For one district, the period may also be a week or a range of weeks. Whatever the period, the report shows
its last 13 weeks, where cases queue, and what each unit holds now. An officer has a row only if you may
read their work log.

The Excel workbook of one district also contains the periodic report by sector and procedure, and a
row for each case. To see the cases behind a figure, run motcua case list with --pending,
--result-overdue, --missed-in, --excess-in, --settled or --circulating.`),
		Example: "  motcua report overview --db city.db\n  motcua report overview --period 2026-W50\n  motcua report overview --period 2026-Q4 --format xlsx > quy-4.xlsx",
		Args:    cobra.NoArgs,
		RunE: app.query(&at, func(ctx context.Context, s *session, _ []string) error {
			if err := s.within(ctx, &district); err != nil {
				return err
			}

			// The workbook has no findings, and the text has no row for each case. Each option can cost a read of the
			// period's journals, so only the one that can be shown is asked for.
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
	flags.Add((*string)(&query.Period), "--period PERIOD", "Count this period, such as 2026-W50, 2026-W38..2026-W50, 2026-11, 2026-Q4 or 2026 (default: the current month)")
	flags.Choice(&format, "--format text|xlsx", "Write text, or a workbook for Excel")
	addAsOfFlag(flags, &at)
	return cmd
}
