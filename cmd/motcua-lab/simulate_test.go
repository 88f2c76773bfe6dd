package main

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/cmd/internal/city"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/report"
)

// simulation runs a city in memory.
func simulation(t *testing.T, seed uint64, change func(*simulate)) outcome {
	t.Helper()
	indicatorSet, err := report.IndicatorSet("")
	if err != nil {
		t.Fatal(err)
	}
	s := &simulate{a: &cli.App{}, indicatorSet: indicatorSet, weeks: 5, daily: 5, rate: 30, runs: 1, score: true}
	if seeds() > 1 {
		s.weeks = 9 // two periods for each pattern, neither of which spans two quarters
	}
	if change != nil {
		change(s)
	}
	one, err := s.runCity(context.Background(), seed, nil)
	if err != nil {
		t.Fatal(err)
	}
	return one
}

// seeds returns the number of cities to run: MOTCUA_SIMULATE_SEEDS, or 1. A single city does not contain every
// scenario.
func seeds() int {
	if n, err := strconv.Atoi(os.Getenv("MOTCUA_SIMULATE_SEEDS")); err == nil {
		return n
	}
	return 1
}

// Every indicator finds the planted misconduct, and ignores the controls, which are similar but honest cases.
func TestSimulatedMisconductIsDetectedByEveryIndicatorWith99PercentPrecisionAndRecall(t *testing.T) {
	testenv.NeedFull(t)
	seeds := seeds()
	var sum outcome
	for seed := range seeds {
		sum.add(simulation(t, uint64(seed+1), nil))
	}
	for _, s := range sum.card.scores {
		if s.Planted == 0 || s.Controls == 0 {
			if seeds >= 3 {
				t.Errorf("%s: %d planted, %d controls: nothing is measured", s.Indicator, s.Planted, s.Controls)
			}
			continue
		}
		if s.Precision == nil || *s.Precision < 0.99 || *s.Recall < 0.99 {
			t.Errorf("%s: of %d planted %d were found, and %d false positives", s.Indicator, s.Planted, s.TruePositives, s.FalsePositives)
			for _, f := range sum.card.wrong {
				if f.Indicator == s.Indicator {
					t.Logf("false positive: %+v", f)
				}
			}
			for _, l := range sum.card.missed {
				if l.Indicator == s.Indicator {
					t.Logf("missed: %+v", l)
				}
			}
		}
	}
	if seeds >= 3 {
		table := render.NewPrinter(i18n.EN)
		printScores(table, sum.card.scores)
		t.Log(table.String())
		checkAbuseOfCorrections(t, &sum)
		checkNoneSaysTheSame(t, &sum)
	}
	controls := map[[2]string]bool{}
	for _, l := range sum.labels {
		if l.Control && l.Case != "" { // an office alternates between misconduct and control
			controls[[2]string{l.Case, l.Indicator}] = true
		}
	}
	for _, l := range sum.labels {
		if !l.Control && l.Ambiguous == "" && len(l.Units) > 0 && controls[[2]string{l.Case, l.Indicator}] { // a label without units blames nobody
			t.Errorf("the control of %s did it: case %s in %s", l.Indicator, l.Case, l.District)
		}
	}
}

// corrections are the events with which the city puts a mistake right.
var corrections = []string{engine.Correct, engine.Void, engine.Reopen}

// checkAbuseOfCorrections checks that each kind of correction was abused, and that none of it was missed.
func checkAbuseOfCorrections(t *testing.T, sum *outcome) {
	for _, event := range corrections {
		isAbuse := func(l city.Label) bool {
			return l.Correction == event && !l.Control && l.Ambiguous == "" && len(l.Units) > 0
		}
		if !slices.ContainsFunc(sum.labels, isAbuse) {
			t.Errorf("nobody abused %s", event)
		}
		if i := slices.IndexFunc(sum.card.missed, isAbuse); i >= 0 {
			t.Errorf("abuse of %s was missed: %+v", event, sum.card.missed[i])
		}
	}
}

// checkNoneSaysTheSame checks that no two indicators are found in nearly the same cases. One may well imply another:
// a case that lies idle is also in an overdue step, but most overdue steps are not idle.
func checkNoneSaysTheSame(t *testing.T, sum *outcome) {
	cases := map[string]map[string]bool{} // by indicator
	for _, f := range sum.found {
		if cases[f.Indicator] == nil {
			cases[f.Indicator] = map[string]bool{}
		}
		for _, id := range append(f.Cases, f.Case) {
			if id != "" {
				cases[f.Indicator][id] = true
			}
		}
	}
	for a := range cases {
		for b := range cases {
			both := 0
			for id := range cases[a] {
				if cases[b][id] {
					both++
				}
			}
			if either := len(cases[a]) + len(cases[b]) - both; a < b && 10*both >= 9*either {
				t.Errorf("%s says what %s says, in %d of %d cases", a, b, both, either)
			}
		}
	}
}

// Without misconduct nobody is blamed, in spite of leave, staff changes, a rush week, batch signing, consultations,
// mistakes and controls.
func TestSimulatedCityWithoutMisconductYieldsNoFindingThatClearlyBlamesAnyone(t *testing.T) {
	testenv.NeedFull(t)
	indicatorSet, err := report.IndicatorSet("")
	if err != nil {
		t.Fatal(err)
	}
	corrected := map[string]bool{}
	for seed := range uint64(seeds()) {
		one := simulation(t, seed+1, func(s *simulate) { s.rate = 0 })
		for _, f := range one.found {
			blamed := len(f.Parties) > 0
			v := scoreFindings([]string{f.Indicator}, one.labels, []caseFinding{f})
			isAmbiguous := len(v.wrong) == 0 && v.scores[0].TruePositives == 0
			if blamed && !isAmbiguous {
				t.Errorf("seed %d: %s blames %v in %s, case %s", seed+1, f.Indicator, f.Parties, f.District, f.Case)
			}
		}
		for _, l := range one.labels {
			corrected[l.Correction] = true
		}
		controls := 0
		for _, x := range one.card.scores {
			if controls += x.Controls; x.Planted > 0 && indicatorSet.Indicator(x.Indicator).Severity == finding.Serious {
				t.Errorf("seed %d: somebody did %s", seed+1, x.Indicator)
			}
		}
		if controls < 50 {
			t.Errorf("seed %d: only %d seemed to misbehave", seed+1, controls)
		}
	}
	for _, event := range corrections {
		if !corrected[event] && seeds() >= 3 {
			t.Errorf("no honest mistake was put right by %s", event)
		}
	}
}

// Nobody is blamed for a merger, a vacancy or an epidemic, but neglect beyond those is still found.
func TestSimulatedMergerVacancyOrEpidemicBlamesNobodyWhileRealNeglectIsStillDetected(t *testing.T) {
	testenv.NeedFull(t)
	indicatorSet, err := report.IndicatorSet("")
	if err != nil {
		t.Fatal(err)
	}
	for _, rate := range []int{0, 30} {
		s := &simulate{a: &cli.App{}, indicatorSet: indicatorSet, weeks: 8, rate: rate}
		var sum outcome
		for seed := range seeds() {
			one, err := s.runDistricts(t.Context(), city.DisruptedDistricts(), uint64(seed+1), nil)
			if err != nil {
				t.Fatal(err)
			}
			sum.add(one)
		}
		for _, f := range sum.card.wrong {
			t.Errorf("rate %d: false positive: %+v", rate, f)
		}
		for _, l := range sum.card.missed {
			t.Errorf("rate %d: missed: %+v", rate, l)
		}
		for _, x := range sum.card.scores {
			t.Logf("rate %d: %s: %d planted, %d controls, %d ambiguous", rate, x.Indicator, x.Planted, x.Controls, x.Ambiguous)
		}
	}
}

func TestSimulatedCityContainsOnlyScenarioNamedByOnlyFlag(t *testing.T) {
	testenv.NeedFull(t)
	one := simulation(t, 1, func(s *simulate) { s.weeks, s.only = 4, "overdue" })
	if len(one.card.scores) != 1 || one.card.scores[0].Planted < 5 || one.card.scores[0].Controls < 5 {
		t.Errorf("scores = %+v, want one, with at least 5 planted cases and 5 controls", one.card.scores)
	}
}

func TestSimulateWritesGroundTruthLabelsToJSONLinesFile(t *testing.T) {
	testenv.NeedFull(t)
	file := filepath.Join(t.TempDir(), "labels.jsonl")
	args := []string{"simulate", "--weeks", "4", "--daily", "3", "--only", "ping-pong", "--score", "--json", "--labels", file}
	status, out, errs := runIn(t, args...)
	if status != 0 || errs != "" {
		t.Fatalf("exit %d: %s", status, errs)
	}
	var doc summary
	if err := json.Unmarshal([]byte(out), &doc); err != nil {
		t.Fatal(err)
	}
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	planted := 0
	for line := range strings.Lines(string(b)) {
		var l city.Label
		if err := json.Unmarshal([]byte(line), &l); err != nil {
			t.Fatalf("decoding the label %q: %v", line, err)
		}
		if l.Indicator == "ping-pong" && !l.Control && l.Ambiguous == "" {
			planted++
		}
	}
	if len(doc.Detectors) != 1 || planted == 0 || doc.Detectors[0].Planted != planted {
		t.Errorf("%d planted written, told %+v", planted, doc.Detectors)
	}
}

func TestSimulateRejectsInvalidArguments(t *testing.T) {
	for _, args := range [][]string{
		{"--weeks", "1"},
		{"--rate", "51"},
		{"--daily", "0"},
		{"--runs", "0"},
		{"--runs", "2"},
		{"--only", "gossip"},
		{"--only", "on-time"},
		{"--nope"},
		{"extra"},
		{"--runs", "2", "--score", "--db", "x.db"},
	} {
		if status, out, errs := runIn(t, append([]string{"simulate"}, args...)...); status != cli.StatusBadInput || out != "" || errs == "" {
			t.Errorf("%v: exit %d, %q, %q", args, status, out, errs)
		}
	}
}

// A city that is saved to a database passes an audit and has findings.
func TestSimulateSavesCityThatPassesAudit(t *testing.T) {
	testenv.NeedFull(t)
	db := filepath.Join(t.TempDir(), "city.db")
	if status, _, errs := runIn(t, "simulate", "--weeks", "2", "--daily", "1", "--db", db); status != 0 {
		t.Fatalf("exit %d: %s", status, errs)
	}
	st, err := sqlite.Open(t.Context(), sqlite.Config{Path: db, Mode: sqlite.ReadOnly})
	if err != nil {
		t.Fatal(err)
	}
	defer st.Close()
	v, err := audit.Replay(t.Context(), st, audit.Options{})
	if err != nil || !v.OK || v.Cases == 0 {
		t.Errorf("audit of the simulated city = %+v, %v; want OK with some cases", v, err)
	}
	eng, err := engine.Open(t.Context(), engine.Config{Store: st, Builtins: engine.AllBuiltins()})
	if err != nil {
		t.Fatal(err)
	}
	if found, err := allFindings(t.Context(), eng); err != nil || len(found) == 0 {
		t.Errorf("%d findings, %v", len(found), err)
	}
}
