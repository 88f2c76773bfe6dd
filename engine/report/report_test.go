package report_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// A report finds in the log exactly what was found while the cases ran (law 5). As of an
// earlier instant it finds what was known then.
func TestReportRecomputesFromJournalSameFindingsAsWereRaisedWhileCasesWereOpen(t *testing.T) {
	c := VirtualCity(t)
	late, thrown := c.Open("").Case, c.Open("").Case
	for day := range 2 {
		c.MustDo(thrown, "pass", "an", Monday.Add(time.Duration(24*day+1)*time.Hour))
		_, err := c.Do(t.Context(), thrown, engine.Command{
			Event: "back", Actor: "chi", At: Monday.Add(time.Duration(24*day+2) * time.Hour), Input: map[string]any{"reason": "x"},
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := c.Advance(t.Context(), Monday.AddDate(0, 0, 20)); err != nil {
		t.Fatal(err)
	}
	// An ended case still accepts an answer, which appears with its finding everywhere.
	c.MustDo(thrown, "withdraw", "an", Monday.AddDate(0, 0, 20))
	found := c.CaseOf("ward", thrown).Findings
	if len(found) == 0 {
		t.Fatal("nothing was found")
	}
	answer := engine.Command{Event: engine.AnswerFinding, Finding: found[0].ID, Actor: "an", Input: map[string]any{"reason": "x"}}
	if _, err := c.Do(t.Context(), thrown, answer); err != nil {
		t.Fatal(err)
	}
	asked := map[string][]view.Finding{late: c.CaseOf("ward", late).Findings, thrown: c.CaseOf("ward", thrown).Findings}
	r := c.WardReport(report.ReportQuery{})
	for _, found := range asked { // a case has its findings by time, and a report by indicator
		slices.SortStableFunc(found, func(a, b view.Finding) int { return strings.Compare(a.ID, b.ID) })
	}
	slices.SortStableFunc(r.Findings, func(a, b report.CaseFinding) int { return strings.Compare(a.ID, b.ID) })
	reported := map[string][]view.Finding{}
	for _, f := range r.Findings {
		reported[f.Case] = append(reported[f.Case], f.Finding)
	}
	if !slices.ContainsFunc(asked[thrown], func(f view.Finding) bool { return f.ID == answer.Finding && len(f.Answers) == 1 }) {
		t.Errorf("nobody answered %+v", asked[thrown])
	}
	if diff := cmp.Diff(asked, reported); diff != "" || len(asked[late]) != 1 {
		t.Errorf("%d and %d findings: %s", len(asked[late]), len(asked[thrown]), diff)
	}
	if r.Cases.Due.Overdue != 1 || len(r.Readings) == 0 || !r.To.Equal(Monday.AddDate(0, 0, 20)) {
		t.Errorf("%+v, until %v", r.Cases, r.To)
	}
	first := asked[late][0]
	r = c.WardReport(report.ReportQuery{To: first.Since.Add(-time.Microsecond).Format(time.RFC3339Nano), Procedure: "permit"})
	known := slices.ContainsFunc(r.Findings, func(f report.CaseFinding) bool { return f.Case == late })
	if known || r.Cases.Due.Within != 2 {
		t.Errorf("before the first: %d findings, %+v", len(r.Findings), r.Cases)
	}
	if _, err := report.For(c.InDistrict("nowhere")).Report(t.Context(), report.ReportQuery{}); !errors.Is(err, errs.ErrNotFound) {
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
    detector: idle
    with: {after: 1 working hour, urgent: 1 working hour}
    says: "{holder} | {holder}"
    severity: note
`

// The same journals under indicators that were never in force there.
func TestReportCanApplyIndicatorsThatWereNeverInForce(t *testing.T) {
	c := VirtualCity(t)
	id := c.Open("").Case
	if err := c.Advance(t.Context(), Monday.Add(48*time.Hour)); err != nil { // the step is late by then
		t.Fatal(err)
	}
	f, err := report.ReadIndicatorSet("strict.yaml", []byte(strict))
	if err != nil {
		t.Fatal(err)
	}
	r := c.WardReport(report.ReportQuery{Indicators: f})
	if len(r.Findings) != 1 || r.Findings[0].Case != id || r.Findings[0].Title != "More than an hour" || Deref(r.Indicators) != f.Version() {
		t.Errorf("Report finds %+v with the indicators %v; want only “More than an hour” in case %s, with the strict ones", r.Findings, Deref(r.Indicators), id)
	}
	if r = c.WardReport(report.ReportQuery{}); len(r.Findings) != 0 {
		t.Errorf("under its own indicators: %+v", r.Findings)
	}
}

// Whoever gets a case that is late has no share in the delay until they overrun their own step.
func TestDelayIsAttributedToStepWhereItArose(t *testing.T) {
	c := VirtualCity(t)
	id := c.Open("").Case
	c.MustDo(id, engine.Claim, "binh", Monday)
	late := Monday.AddDate(0, 0, 9)
	Must(t, c.Advance(t.Context(), late))
	c.MustDo(id, "pass", "binh", late)
	wantShares := func(want ...string) {
		t.Helper()
		var officers []string
		for _, share := range c.CaseOf("ward", id).Breakdown.Shares {
			officers = append(officers, Deref(share.Party.Officer))
		}
		if !slices.Equal(officers, want) {
			t.Errorf("the shares are those of %q, want %q", officers, want)
		}
	}
	wantShares("binh")

	_, err := c.Do(t.Context(), id, engine.Command{Event: engine.AnswerFinding, Actor: "chi", Input: map[string]any{engine.KeyReason: "x"}})
	if err == nil {
		t.Error("the later holder answers for the delay")
	}

	Must(t, c.Advance(t.Context(), late.AddDate(0, 0, 2)))
	wantShares("binh", "chi")
}
