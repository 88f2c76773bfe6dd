package main

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/report"
)

func reportCasesCmd(a *app) *cobra.Command {
	var q report.InspectionQuery
	var district, between, at string
	format := "text"
	c := &cobra.Command{
		Use:   "cases",
		Short: a.Say("List the cases that have a finding, or that looped between two units"),
		Example: `  motcua report cases --finding ping-pong --from 2026-12-01 --to 2026-12-31
  motcua report cases --between trung-tam,ho-tich --format csv > di-lai.csv`,
		Args: cobra.NoArgs,
		RunE: a.query(&at, func(ctx context.Context, s *session, _ []string) error {
			a.JSON = a.JSON || format == "json"
			q.Between[0], q.Between[1], _ = strings.Cut(between, ",")
			if err := s.within(ctx, &district); err != nil {
				return err
			}
			doc, err := report.For(s.Client).Inspect(ctx, q)
			switch {
			case err != nil:
				return err
			case format == "csv":
				return render.InspectionCSV(a.Out, doc, a.Lang)
			}
			return s.printAsOf(doc, doc.AsOf)
		}),
	}
	f := a.Flags(c)
	addDistrictFlag(f, &district)
	f.Add(&q.Finding, "--finding INDICATOR", "List the cases with this finding, such as ping-pong")
	f.Add(&between, "--between UNIT,UNIT", "List the cases that looped between these two units")
	f.Add(&q.From, "--from TIME", "Start at this date or time (default: the beginning)")
	f.Add(&q.To, "--to TIME", "End at this date or time (default: now)")
	f.Add(&q.Designed, "--include-designed", "Include loops that are part of the procedure's design")
	f.Choice(&format, "--format text|csv|json", "Write the cases in this format; csv is for Excel")
	addAsOfFlag(f, &at)
	return c
}
