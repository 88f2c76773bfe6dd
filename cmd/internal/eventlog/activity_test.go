package eventlog_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/motcua/motcua/cmd/internal/eventlog"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/procedures"
)

func TestStartAndCompletionAreOneActivity(t *testing.T) {
	for _, c := range []struct {
		name                          string
		work                          string // unit, activity, first and last day in March
		handovers, pingPongs, repeats int
	}{
		{"overlapping opinions", "Desk receive 2 2, Fire fire 3 5, Land land 4 6, Chair sign 9 9", 3, 0, 0},
		{"one opinion inside the other", "Fire fire 2 6, Land land 3 4, Chair sign 9 9", 2, 0, 0},
		{"the same activity in both offices", "Fire opinion 2 6, Land opinion 3 4", 1, 0, 1},
		{"two activities in each office", "Fire visit 2 4, Land survey 3 5, Fire fire 6 10, Land land 9 11", 1, 0, 0},
		{"work while waiting for an opinion", "Desk ask 2 2, Land land 3 10, Desk copy 4 5", 1, 0, 0},
		{"a real return", "Fire draft 2 4, Land review 5 6, Fire draft 9 9", 2, 1, 1},
		{"a return without a gap", "Fire draft 2 4, Land review 4 6, Fire draft 6 9", 2, 1, 1},
		{"a return after parallel work", "Fire fire 2 4, Land land 3 5, Chair read 6 9, Land mend 10 11", 3, 1, 0},
	} {
		const header = "case:concept:name,org:group,concept:name,time:timestamp,"
		rows := header + "began\n"
		events := header + "lifecycle:transition\n"
		for work := range strings.SplitSeq(c.work, ", ") {
			var unit, activity string
			var first, last int
			if _, err := fmt.Sscan(work, &unit, &activity, &first, &last); err != nil {
				t.Fatal(err)
			}
			rows += fmt.Sprintf("1,%s,%s,2026-03-%02d,2026-03-%02d\n", unit, activity, last, first)
			events += fmt.Sprintf("1,%s,%s,2026-03-%02d,START\n", unit, activity, first)
			events += fmt.Sprintf("1,%s,%s,2026-03-%02d,complete\n", unit, activity, last)
		}

		for startColumn, text := range map[string]string{"began": rows, "": events} {
			figures, named := analyseWithFindings(t, text, startColumn)
			_, hasFinding := named["ping-pong"]
			got := fmt.Sprint(figures.Units[0].Handovers, figures.Units[0].Windows, figures.RepeatedCases, hasFinding)
			if want := fmt.Sprint(c.handovers, c.pingPongs, c.repeats, c.pingPongs > 0); got != want {
				t.Errorf("%s: handovers, ping-pongs, repeats and finding = %s, want %s\n%s", c.name, got, want, text)
			}
		}
	}
}

func TestSchedulingAndAbortBelongToTheirActivity(t *testing.T) {
	for events, want := range map[string]string{
		"Fire schedule, Land schedule, Fire assign, Land start, Fire start, Land complete, Fire complete": "1 0 0",

		"Fire start, Fire ate_abort, Land start, Land complete, Fire start, Fire complete": "2 1 1",
	} {
		text := "case:concept:name,org:group,concept:name,time:timestamp,lifecycle:transition\n"
		for i, event := range strings.Split(events, ", ") {
			unit, transition, _ := strings.Cut(event, " ")
			text += fmt.Sprintf("1,%s,%s opinion,2026-03-%02d,%s\n", unit, unit, i+2, transition)
		}
		figures, _ := analyseWithFindings(t, text, "")
		if got := fmt.Sprint(figures.Units[0].Handovers, figures.Units[0].Windows, figures.RepeatedCases); got != want {
			t.Errorf("%s: handovers, ping-pongs and repeats = %s, want %s", events, got, want)
		}
	}
}

func TestPreparingAnActivityDoesNotChangeTheRoute(t *testing.T) {
	const inspections = "Land Inspect start, Land Inspect complete, Desk Inspect start, Desk Inspect complete"
	for events, want := range map[string]string{ // handovers and ping-pongs
		"Desk Check start, Desk Inspect schedule, Desk Check complete, " + inspections: "2 1",
		"Desk Check start, Desk Inspect assign, Desk Check complete, " + inspections:   "2 1",
		"Desk Check start, Desk Check complete, Chair Sign schedule, " + inspections:   "2 1",
		"Desk Check complete, Land Inspect schedule, Desk Inspect complete":            "0 0",
	} {
		text := "case:concept:name,time:timestamp,org:group,concept:name,lifecycle:transition\n"
		for i, event := range strings.Split(events, ", ") {
			text += fmt.Sprintf("1,2026-03-%02d,%s\n", i+2, strings.ReplaceAll(event, " ", ","))
		}
		figures, _ := analyseWithFindings(t, text, "")
		if got := fmt.Sprint(figures.Units[0].Handovers, figures.Units[0].Windows); got != want {
			t.Errorf("%s: handovers and ping-pongs = %s, want %s", events, got, want)
		}
	}
}

func TestStallAfterParallelWorkDoesNotNameUnitThatHadFinished(t *testing.T) {
	const opening = `case:concept:name,org:group,concept:name,began,time:timestamp
1,Land,survey,2026-03-03,2026-03-04
1,Chair,sign,2026-06-02,2026-06-02
`
	for fireEnds, want := range map[string]string{"2026-03-06": "Fire", "2026-06-01": ""} {
		_, named := analyseWithFindings(t, opening+"1,Fire,visit,2026-03-02,"+fireEnds+"\n", "began")
		if got := strings.Join(named["idle"], " "); got != want {
			t.Errorf("Fire works until %s: the stall names %q, want %q", fireEnds, got, want)
		}
	}
}

// analyseWithFindings returns the figures of a CSV log, and the units that each indicator names.
func analyseWithFindings(t *testing.T, text, startColumn string) (*eventlog.Figures, map[string][]string) {
	t.Helper()
	cal, err := procedures.Calendar("weekdays")
	if err != nil {
		t.Fatal(err)
	}
	indicators, err := report.IndicatorSet("logs")
	if err != nil {
		t.Fatal(err)
	}
	log, _, err := eventlog.Open(strings.NewReader(text), "log.csv", eventlog.Options{Start: startColumn})
	if err != nil {
		t.Fatal(err)
	}

	named := map[string][]string{}
	analysis := eventlog.NewAnalysis(eventlog.AnalysisOptions{
		Units:      []eventlog.UnitRule{eventlog.AttributeRule("org:group")},
		Start:      startColumn,
		Calendar:   cal,
		Indicators: indicators,
		Finding: func(f eventlog.Finding) error {
			named[f.Indicator] = append(named[f.Indicator], f.Units...)
			return nil
		},
	})
	if err := analysis.AddAll(log.Traces()); err != nil {
		t.Fatal(err)
	}
	return analysis.Figures("log.csv"), named
}
