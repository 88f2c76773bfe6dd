package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/engine/report"
)

func reportOfficerCmd(app *app) *cobra.Command {
	var district, officer, period, at string
	cmd := &cobra.Command{
		Use:   "officer",
		Short: app.Tr("Show an officer's work log, current cases and overrun"),
		Long: app.Tr("Show an officer's work log for a period, for self-assessment. It lists the cases that the officer\n" +
			"received, and the steps that the officer held or ended, including steps that the officer did not " +
			"complete.\nA step counts in the period in which the officer ended it. If the officer did not end the " +
			"step, it counts\nin the period in which the officer last held the case.\n\nThe overrun is the time that " +
			"the officer held a case past their own due date, or that a finding charges to them.\nLeave does not count, nor " +
			"does time that a head has excused or charged to a unit. To show the workload,\nthe officer's number " +
			"of steps is printed beside the median of everybody who had a role in their unit.\n\nThe report also " +
			"shows how many cases the officer holds now, and the officer's overrun as the overview\nreport counts " +
			"it. With --json, the report includes the figures of 13 weeks."),
		Example: "  motcua report officer --as minh --period 2026-12",
		Args:    cobra.NoArgs,
		RunE: app.query(&at, func(ctx context.Context, s *session, _ []string) error {
			if err := s.within(ctx, &district); err != nil {
				return err
			}
			doc, err := report.For(s.Client).WorkLog(ctx, officer, period)
			if err != nil {
				return err
			}
			return s.printAsOf(doc, doc.AsOf)
		}),
	}

	flags := app.Flags(cmd)
	flags.Require(&officer, "--as OFFICER", "List the work of this officer")
	flags.Add(&period, "--period PERIOD", "Count this period, such as 2026-W50, 2026-W38..2026-W50, 2026-11, 2026-Q4 or 2026 (default: the last four weeks)")
	flags.Add(&district, "--district DISTRICT", "Filter by district")
	addAsOfFlag(flags, &at)
	return cmd
}
