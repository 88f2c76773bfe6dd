package engine_test

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/indicators"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// report returns the ward's part of a report.
func (c *city) report(q view.ReportQuery) view.DistrictReport {
	c.t.Helper()
	r, err := report.For(c.Client).Report(c.t.Context(), q)
	if err != nil || len(r.Districts) != 1 {
		c.t.Fatalf("%d districts are reported: %v", len(r.Districts), err)
	}
	return r.Districts[0]
}

// A report finds in the log exactly what was found while the cases ran (law 5). As of an
// earlier instant it finds what was known then.
func TestAReportFindsWhatWasFound(t *testing.T) {
	c := virtualCity(t)
	late, thrown := c.open("").Case, c.open("").Case
	for day := range 2 {
		c.do(thrown, "pass", "an", monday.Add(time.Duration(24*day+1)*time.Hour))
		_, err := c.Do(t.Context(), thrown, engine.Command{
			Event: "back", Actor: "chi", At: monday.Add(time.Duration(24*day+2) * time.Hour), Values: map[string]string{"reason": "x"},
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := c.Advance(t.Context(), monday.AddDate(0, 0, 20)); err != nil {
		t.Fatal(err)
	}
	// An ended case still accepts an answer, which appears with its finding everywhere.
	c.do(thrown, "withdraw", "an", monday.AddDate(0, 0, 20))
	found := c.caseOf("ward", thrown).Findings
	if len(found) == 0 {
		t.Fatal("nothing was found")
	}
	answer := engine.Command{Event: engine.AnswerFinding, Finding: found[0].ID, Actor: "an", Values: map[string]string{"reason": "x"}}
	if _, err := c.Do(t.Context(), thrown, answer); err != nil {
		t.Fatal(err)
	}
	asked := map[string][]view.Finding{late: c.caseOf("ward", late).Findings, thrown: c.caseOf("ward", thrown).Findings}
	r := c.report(view.ReportQuery{Network: true})
	if d := r.Network.Units.Members; len(d) != 2 || d[0].Cases != 2 || d[1].Cases != 1 {
		t.Errorf("network: %+v", d)
	}
	reported := map[string][]view.Finding{}
	for _, f := range r.Findings {
		reported[f.Case] = append(reported[f.Case], f.Finding)
	}
	if len(asked[thrown]) == 0 || len(asked[thrown][0].Answers) != 1 {
		t.Errorf("nobody answered %+v", asked[thrown])
	}
	if diff := cmp.Diff(asked, reported); diff != "" || len(asked[late]) < 2 || len(asked[thrown]) < 3 {
		t.Errorf("%d and %d findings: %s", len(asked[late]), len(asked[thrown]), diff)
	}
	if r.Cases.Due.Overdue != 1 || len(r.Readings) == 0 || !r.To.Equal(monday.AddDate(0, 0, 20)) {
		t.Errorf("%+v, until %v", r.Cases, r.To)
	}
	first := asked[late][0]
	r = c.report(view.ReportQuery{To: first.At.Add(-time.Microsecond).Format(time.RFC3339Nano), Procedure: "permit"})
	known := slices.ContainsFunc(r.Findings, func(f view.CaseFinding) bool { return f.Case == late })
	if known || r.Cases.Due.Within != 2 {
		t.Errorf("before the first: %d findings, %+v", len(r.Findings), r.Cases)
	}
	if _, err := report.For(c.Within("nowhere")).Report(t.Context(), view.ReportQuery{}); !errors.Is(err, engine.ErrNotFound) {
		t.Errorf("no district: %v", err)
	}
}

const strict = `
language: 1
framework: strict
edition: "1"
title: Bộ khắt khe | Strict
indicators:
  hurry:
    title: Quá một giờ | More than an hour
    detector: unclaimed
    with: {after: 1 working hour}
    says: "{holder} | {holder}"
    severity: note
`

// The same journals under indicators that were never in force there.
func TestWhatOtherIndicatorsWouldHaveFound(t *testing.T) {
	c := virtualCity(t)
	id := c.open("").Case
	if err := c.Advance(t.Context(), monday.Add(5*time.Hour)); err != nil {
		t.Fatal(err)
	}
	f, err := indicators.Read("strict.yaml", []byte(strict))
	if err != nil {
		t.Fatal(err)
	}
	r := c.report(view.ReportQuery{Indicators: f})
	if len(r.Findings) != 1 || r.Findings[0].Case != id || r.Findings[0].Title != "More than an hour" || deref(r.Indicators) != f.Version() {
		t.Errorf("%+v", r.Findings)
	}
	if r = c.report(view.ReportQuery{}); len(r.Findings) != 0 {
		t.Errorf("under its own indicators: %+v", r.Findings)
	}
}
