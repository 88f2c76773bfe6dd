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

// runCity simulates one city with every kind of district.
func (s *simulate) runCity(ctx context.Context, seed uint64, day func(int)) (one outcome, err error) {
	files, err := city.SampleDistricts(len(procedures.Wards()))
	if err != nil {
		return one, err
	}
	files = append(files, city.ScenarioDistrict())
	files = append(files, city.HabitDistricts(s.framework, s.only)...)
	if s.only == "" {
		files = append(files, city.DisruptedDistricts()...)
	}
	return s.runDistricts(ctx, files, seed, day)
}

// runDistricts simulates a city of the given districts and scores its findings.
func (s *simulate) runDistricts(ctx context.Context, files []city.File, seed uint64, day func(int)) (one outcome, err error) {
	var st store.Store = memory.New(memory.Config{Virtual: true})
	if s.keep {
		if st, err = s.a.OpenEmptyStore(ctx, s.a.DB); err != nil {
			return one, err
		}
	}
	defer st.Close()
	town, err := city.New(ctx, city.Config{
		Store: st, Procedures: city.World, Seed: seed, Weeks: s.weeks,
		Rate: s.rate, ControlRate: minControlRate, Only: s.only, Daily: s.daily, Progress: day,
	}, files)
	if err != nil {
		return one, err
	}
	tally, err := town.Run(ctx)
	if err != nil {
		return one, err
	}
	if one.found, err = allFindings(ctx, town.Engine); err != nil {
		return one, err
	}
	one.commands, one.labels = tally.Accepted, town.Labels()
	one.cases, err = countCases(ctx, st)
	one.card = scoreFindings(s.scoredIndicators(), one.labels, one.found)
	return one, err
}

// scoredIndicators returns the indicators that this run scores.
func (s *simulate) scoredIndicators() []string {
	if s.only != "" {
		return []string{s.only}
	}
	return scorableIndicators(s.framework)
}

// scorableIndicators returns the indicators whose findings can be right or wrong: those about cases and those about
// offices.
func scorableIndicators(framework *finding.Framework) []string {
	return append(framework.CaseIndicators(), framework.OfficeIndicators()...)
}

// allFindings returns the findings of every district, about cases and about offices.
func allFindings(ctx context.Context, eng *engine.Engine) (all []caseFinding, err error) {
	report, err := report.For(eng.Operator()).Report(ctx, report.ReportQuery{})
	for i := range report.Districts {
		r := &report.Districts[i]
		for _, f := range r.Findings {
			all = append(all, caseFinding{District: r.District, Case: f.Case, Finding: f.Finding})
		}
		for _, o := range r.Offices {
			f := view.Finding{Indicator: o.Indicator, At: o.To, From: o.From, To: o.To, Count: o.Count, Parameters: o.Parameters}
			if o.Unit != "" {
				f.Parties = []finding.Party{{Part: finding.Held, Unit: o.Unit, Officer: o.Officer}}
			}
			var cases []string
			for _, c := range o.Entries {
				cases = append(cases, c.Case)
			}
			if finding.FamilyOf(o.Indicator) == finding.OfficeHabits {
				all = append(all, caseFinding{District: r.District, Cases: cases, Finding: f})
				continue
			}
			for _, id := range cases { // a calendar correction must list exactly the cases that it made punctual
				all = append(all, caseFinding{District: r.District, Case: id, Finding: f})
			}
		}
	}
	return all, err
}

func countCases(ctx context.Context, st store.Store) (n int, err error) {
	districts, err := st.Districts(ctx)
	for _, d := range districts {
		for _, err := range store.All(ctx, st, store.Query{District: d.Name}) {
			if err != nil {
				return n, err
			}
			n++
		}
	}
	return n, err
}
