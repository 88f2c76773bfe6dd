package main

import (
	"context"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/cmd/internal/city"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// outcome holds the results of one simulated city, or the totals of several. It has the misconduct that was simulated
// (labels), the misconduct that the engine detected (found), and a comparison of the two (card).
type outcome struct {
	cases, commands int
	labels          []city.Label
	card            scorecard
	found           []caseFinding
}

func (sum *outcome) add(o outcome) {
	sum.cases += o.cases
	sum.commands += o.commands
	sum.labels = append(sum.labels, o.labels...)
	sum.found = append(sum.found, o.found...)
	if sum.card.scores == nil {
		sum.card = o.card
		return
	}
	sum.card.add(o.card)
}

// minControlRate is the percentage of cases that are controls when --rate is 0. A control is lawful behaviour that
// resembles misconduct, and tests for false positives. See city.Config.ControlRate for the effect at other rates.
const minControlRate = 20

// runCity simulates one city with the given random seed, and scores how well the engine detects the misconduct in it.
// The callback receives the number of days simulated so far.
//
// Besides the sample districts, the city has districts that test particular indicators, and districts that undergo
// disruptions such as mergers. If the --only flag selects an indicator, runCity omits the disrupted districts and those
// that test other indicators.
func (s *simulate) runCity(ctx context.Context, seed uint64, day func(int)) (outcome, error) {
	files, err := city.SampleDistricts(len(procedures.Wards()))
	if err != nil {
		return outcome{}, err
	}
	files = append(files, city.ScenarioDistrict())
	files = append(files, city.HabitDistricts(s.indicatorSet, s.only)...)
	if s.only == "" {
		files = append(files, city.DisruptedDistricts()...)
	}
	return s.runDistricts(ctx, files, seed, day)
}

// runDistricts simulates a city with one district for each of the files. It then scores the engine's findings against
// the simulator's record of what really happened. It reports progress by calling onDay with the number of days
// simulated so far.
func (s *simulate) runDistricts(
	ctx context.Context, files []city.File, seed uint64, onDay func(int),
) (one outcome, err error) {
	var st store.Store = memory.New(memory.Config{Virtual: true})
	// With --db, use that database so that the user can examine the city after the run.
	if s.keep {
		if st, err = s.a.OpenEmptyStore(ctx, s.a.DB); err != nil {
			return outcome{}, err
		}
	}
	defer st.Close()

	town, err := city.New(ctx, city.Config{
		Store:       st,
		Procedures:  city.World,
		Seed:        seed,
		Weeks:       s.weeks,
		Rate:        s.rate,
		ControlRate: minControlRate,
		Only:        s.only,
		Daily:       s.daily,
		Progress:    onDay,
	}, files)
	if err != nil {
		return outcome{}, err
	}
	stats, err := town.Run(ctx)
	if err != nil {
		return outcome{}, err
	}

	if one.found, err = allFindings(ctx, town.Engine); err != nil {
		return outcome{}, err
	}
	if one.cases, err = countCases(ctx, st); err != nil {
		return outcome{}, err
	}
	one.commands = stats.Accepted
	one.labels = town.Labels()
	one.card = scoreFindings(s.scoredIndicators(), one.labels, one.found)
	return one, nil
}

// scoredIndicators returns the IDs of the indicators to score. By default these are all that can be scored, but the
// --only flag selects a single one.
func (s *simulate) scoredIndicators() []string {
	if s.only != "" {
		return []string{s.only}
	}
	return scorableIndicators(s.indicatorSet)
}

// scorableIndicators returns the IDs of the indicators whose findings can be judged right or wrong. These are the
// indicators that examine a single case or one office's cases.
func scorableIndicators(indicatorSet *finding.IndicatorSet) []string {
	return append(indicatorSet.CaseIndicators(), indicatorSet.OfficeIndicators()...)
}

// allFindings returns all the findings that eng reports in any district. It includes findings about single cases, and
// findings about patterns across an office's cases.
func allFindings(ctx context.Context, eng *engine.Engine) (all []caseFinding, err error) {
	doc, err := report.For(eng.Operator()).Report(ctx, report.ReportQuery{})
	if err != nil {
		return nil, err
	}

	for i := range doc.Districts {
		district := &doc.Districts[i]
		for _, found := range district.Findings {
			all = append(all, caseFinding{District: district.District, Case: found.Case, Finding: found.Finding})
		}
		all = append(all, officeFindings(district)...)
	}
	return all, nil
}

// officeFindings returns the district's findings about offices. Such a finding reports a suspicious pattern across many
// cases of one office, such as doing easy cases first. The findings are converted to caseFinding values, so that they
// can be scored against the misconduct that the simulation staged.
func officeFindings(district *report.DistrictReport) (all []caseFinding) {
	for _, office := range district.Offices {
		found := view.Finding{
			Indicator:  office.Indicator,
			At:         office.To,
			From:       office.From,
			To:         office.To,
			Count:      office.Count,
			Parameters: office.Parameters,
			Parties:    []finding.Party{{Part: finding.Held, Unit: office.Unit}},
		}
		var cases []string
		for _, entry := range office.Entries {
			cases = append(cases, entry.Case)
		}

		// Leave Case empty, so that the finding is scored once for the office and not once per case. Keep the cases as
		// evidence, because the scoring checks whether they formed the pattern by chance.
		all = append(all, caseFinding{District: district.District, Cases: cases, Finding: found})
	}
	return all
}

func countCases(ctx context.Context, st store.Store) (n int, err error) {
	districts, err := st.Districts(ctx)
	if err != nil {
		return 0, err
	}
	for _, d := range districts {
		for _, err := range store.All(ctx, st, store.Query{District: d.Name}) {
			if err != nil {
				return 0, err
			}
			n++
		}
	}
	return n, nil
}
