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
		Short: app.Tr("Show an officer's work log, what they hold, and their excess"),
		Long: app.Tr(`Show an officer's work log for a period, for self-assessment. It lists the cases that the officer
received and the steps that they held or ended, whether or not they finished them. A step belongs to the
period in which they ended it or, if they did not, last held it.

The excess is the time that the officer held a case, in all visits, beyond the time allowed for the step.
If a step is late, the hours before a forward or a release count first.
Leave and time that a head has ruled on do not count. To show the workload, the officer's number of steps
is printed beside the median of everybody who had a role in their unit.

The report also counts what the officer holds now, and their excess as the overview has it. With --json it
has the figures of 13 weeks.`),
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
