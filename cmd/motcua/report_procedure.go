package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

func reportProcedureCmd(app *app) *cobra.Command {
	var district, period, at string
	cmd := &cobra.Command{
		Use:   "procedure PROCEDURE",
		Short: app.Tr("Show where a procedure's cases queue, and how long each step takes"),
		Long: app.Tr("Show the figures of a procedure's process map in one district. For each step, the report shows the " +
			"cases\nthat are in it now, the median and the 90th percentile of its working time, and its overrun. " +
			"The step\nwith the most overrun is the bottleneck. Only overruns that made a case late count. " +
			"Repeated visits to\na step add up.\n\nA late case counts in the period in which it first missed a due " +
			"date. Any other case counts in the period\nin which it got its result or ended. If the period " +
			"includes today, the times and transitions also cover\nevery open case, as if its step ended now."),
		Example: "  motcua report procedure certified-copy\n  motcua report procedure certified-copy --period 2026-W50 --json",
		Args:    cobra.ExactArgs(1),
		RunE: app.query(&at, func(ctx context.Context, s *session, args []string) error {
			if err := s.within(ctx, &district); err != nil {
				return err
			}
			doc, err := report.For(s.Client).Procedure(ctx, args[0], view.Period(period))
			if err != nil {
				return err
			}
			return s.printAsOf(doc, doc.AsOf)
		}),
	}

	flags := app.Flags(cmd)
	flags.Add(&period, "--period PERIOD", "Count this period, such as 2026-W50, 2026-W38..2026-W50, 2026-11, 2026-Q4 or 2026 (default: the last four weeks)")
	flags.Add(&district, "--district DISTRICT", "Filter by district")
	addAsOfFlag(flags, &at)
	return cmd
}
