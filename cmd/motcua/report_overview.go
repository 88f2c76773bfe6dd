package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/report"
)

func reportOverviewCmd(app *app) *cobra.Command {
	query := report.OverviewQuery{Changes: true}
	var district, at string
	format := "text"
	cmd := &cobra.Command{
		Use:   "overview",
		Short: app.Tr("Compare districts and units, and show where time was lost in a period"),
		Long: app.Tr("Show the figures of the overview page: cases received, on time and overdue, and the slowest steps.\nA " +
			"late case counts on the day when it first missed its due date. Any other case counts on the day\nwhen " +
			"it got its result or ended.\n\nThe Excel workbook of one district also contains the statutory report, " +
			"and a row for each case.\nTo see the cases behind a figure, run motcua case list with --received-in, " +
			"--on-time-in, --missed-in,\n--passed-in, --overrun-in or --result-overdue.\n\nWith --at, show the period as it " +
			"was reported then, and list each case that has since entered or\nleft the counts, with the action that " +
			"moved it."),
		Example: "  motcua report overview --db city.db\n  motcua report overview --period 2026-11 --at 2026-12-01\n  motcua report overview --period 2026-Q4 --format xlsx > quy-4.xlsx",
		Args:    cobra.NoArgs,
		RunE: app.query(&at, func(ctx context.Context, s *session, _ []string) error {
			if err := s.within(ctx, &district); err != nil {
				return err
			}

			// Request a row per case only for a workbook, because the rows require reading the period's journals.
			query.Rows = format == "xlsx"
			query.WithoutPraise = query.Rows // a district's workbook has none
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
	flags.Add((*string)(&query.Period), "--period PERIOD", "Count this period, such as 2026-W50, 2026-W38..2026-W50, 2026-11, 2026-Q4 or 2026 (default: the last four weeks)")
	flags.Choice(&format, "--format text|xlsx", "Write text, or a workbook for Excel")
	addAsOfFlag(flags, &at)
	return cmd
}
