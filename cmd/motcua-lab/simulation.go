package main

import (
	"context"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/cmd/internal/city"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// outcome is the result of one city, or the sum of several.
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

// minControlRate is the least percentage of cases that play a control, even with --rate 0.
const minControlRate = 20

// runCity simulates one city with every kind of district. --only leaves out the disrupted districts, and those that
// are made for other indicators.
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

// runDistricts simulates a city of the given districts and scores its findings.
func (s *simulate) runDistricts(
	ctx context.Context, files []city.File, seed uint64, onDay func(int),
) (one outcome, err error) {
	var st store.Store = memory.New(memory.Config{Virtual: true})
	// keep means that --db was given, so that the city can be examined after the run.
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

// scoredIndicators returns the indicators that this run scores.
func (s *simulate) scoredIndicators() []string {
	if s.only != "" {
		return []string{s.only}
	}
	return scorableIndicators(s.indicatorSet)
}

// scorableIndicators returns the indicators whose findings can be right or wrong: those about cases and those about
// offices.
func scorableIndicators(indicatorSet *finding.IndicatorSet) []string {
	return append(indicatorSet.CaseIndicators(), indicatorSet.OfficeIndicators()...)
}

// allFindings returns the findings of every district, about cases and about offices.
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

// officeFindings converts a district's findings about offices to the form in which they are scored.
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

		// A habit is planted in an office, under a label without a case, so its finding is scored once and not for each
		// case. The cases that it cites are kept for isCoincidence.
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
