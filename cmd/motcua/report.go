package main

import (
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/report"
)

func reportCmd(a *app) *cobra.Command {
	return cli.Group("report", a.Say("Report on results, findings and each officer's work"),
		reportOverviewCmd(a), reportFindingsCmd(a), reportCasesCmd(a), reportOfficerCmd(a))
}

// reportFindings is `motcua report findings`.
type reportFindings struct {
	report.ReportQuery
	district, at, format, indicators, failOn string
}

func reportFindingsCmd(a *app) *cobra.Command {
	r := &reportFindings{ReportQuery: report.ReportQuery{MinCases: 20, Top: 3}, format: "text"}
	c := &cobra.Command{
		Use:   "findings",
		Short: a.Say("Report loops, stalled and overdue cases, good work and on-time rates"),
		Long: a.Say(`Report the findings of each district, such as cases that loop between units or stall. Each finding shows
the unit, the start, the working time lost and the journal entries that prove it. A finding calls for
an explanation; it does not prove misconduct.

The report also shows good work, the outcomes of cases, on-time rates with their denominators, and what
the journals cannot measure. The dates of --from and --to are inclusive.`),
		Example: "  motcua report findings --db city.db\n" +
			"  motcua report findings --from 2026-12-01 --to 2026-12-31 --format csv > thang-12.csv\n" +
			"  motcua report findings --not-mine kinh-te",
		Args: cobra.NoArgs,
		PreRunE: func(c *cobra.Command, _ []string) (err error) {
			if a.JSON && c.Flags().Changed("format") && r.format != "json" {
				return cli.BadInput("--json cannot be used with --format %s", r.format)
			}
			a.JSON = a.JSON || r.format == "json"
			if r.indicators != "" {
				r.Indicators, err = loadIndicators(r.indicators)
			}
			return err
		},
		RunE: a.query(&r.at, r.run),
	}
	f := a.Flags(c)
	f.Add(&r.district, "--district DISTRICT", "Filter by district")
	f.Add(&r.Unit, "--unit UNIT", "Show only the cases and findings of this unit")
	f.Add(&r.Procedure, "--procedure PROCEDURE", "Filter by procedure")
	f.Add(&r.From, "--from TIME", "Start at this date or time (default: the beginning)")
	f.Add(&r.To, "--to TIME", "End at this date or time (default: now)")
	f.Add(&r.indicators, "--indicators NAME|FILE", "Use this indicator framework instead of the district's own")
	f.Choice(&r.format, "--format text|csv|json", "Write the report in this format")
	f.Choice(&r.failOn, "--fail-on serious|warning|note", "Exit with status 1 if a finding is at least this severe")
	f.Range(&r.MinCases, 1, cli.Unlimited, "--min-cases N", "Rank only units with at least N cases")
	f.Range(&r.Top, 0, cli.Unlimited, "--top N", "Show N lines of each list in the text output")
	f.Add(&r.All, "--all", "Show every finding in the text output, even those awaiting the unit's answer")
	f.Add(&r.Owner, "--not-mine UNIT|OFFICER", "Show for each case how long this unit or officer held it, and how long others did")
	f.Add(&r.Network, "--network", "Show how cases move between units")
	f.Add(&r.Designed, "--include-designed", "Include loops that are part of the procedure's design")
	addAsOfFlag(f, &r.at)
	c.MarkFlagsMutuallyExclusive("not-mine", "network")
	return c
}

func (r *reportFindings) run(ctx context.Context, s *session, _ []string) error {
	a := s.app
	if err := s.within(ctx, &r.district); err != nil {
		return err
	}
	if err := r.resolveOwner(ctx, s); err != nil {
		return err
	}
	r.Progress = func(district string) func(int) {
		bar := a.Progress(-1, a.Say("Reading the log of ")+district)
		return func(n int) {
			if n == 0 {
				bar.Done()
			}
			bar.Set(n)
		}
	}
	doc, err := report.For(s.Client).Report(ctx, r.ReportQuery)
	if err != nil {
		return err
	}
	defer s.warnUnsettled(doc.AsOf.Unsettled)
	if r.format == "csv" {
		fmt.Fprint(a.Err, render.Text(doc.AsOf.Missing, a.Lang))
		err = render.ReportCSV(a.Out, doc)
	} else {
		err = a.Print(doc)
		adviseOnReport(s, &doc)
	}
	if err == nil && r.failOn != "" && doc.HasFindings(finding.Severity(r.failOn)) {
		return cli.ErrRejected
	}
	return err
}

// resolveOwner resolves --not-mine as a unit, or else as an officer, who confines the session to their district.
func (r *reportFindings) resolveOwner(ctx context.Context, s *session) error {
	if s.resolve(ctx, errs.NounUnit, engine.Scope{}, &r.Owner) == nil {
		return nil
	}
	district, err := s.Resolve(ctx, errs.NounDistrict, engine.Scope{Officer: r.Owner}, "")
	if err != nil {
		return err
	}
	s.Client = s.Within(district)
	return s.resolve(ctx, errs.NounOfficer, engine.Scope{}, &r.Owner)
}

// adviseOnReport names the flags that show what the text of a report lacks.
func adviseOnReport(s *session, doc *report.Report) {
	if slices.ContainsFunc(doc.Districts, func(d report.DistrictReport) bool { return d.Indicators == nil }) {
		s.advise("For a district without indicators, use --indicators standard.")
	}
	if !render.IsAbridged(*doc) {
		return
	}
	awaitsAnswer := func(f report.CaseFinding) bool { return !f.IsAnswered }
	if slices.ContainsFunc(doc.Districts, func(d report.DistrictReport) bool { return slices.ContainsFunc(d.Findings, awaitsAnswer) }) {
		s.advise("Whoever is named, or the head of a unit that is named, explains a finding with motcua case answer. A head asks for that with motcua case do CASE ask_explanation --officer OFFICER --reason TEXT --as HEAD.")
	}
	s.advise("--top N shows more lines, and --all shows every finding.")
}
