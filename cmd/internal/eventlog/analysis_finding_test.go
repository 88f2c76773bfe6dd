package eventlog_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/cmd/internal/eventlog"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/procedures"
)

// The detectors, which are also used on motcua's journals, must find ping-pong in exactly the cases in which the
// figures count a sequence A-B-A. The events cited as evidence must show that sequence.
func TestPingPongFindingsAppearInExactlyCasesWhereStatisticsCountPingPong(t *testing.T) {
	cal, err := procedures.Calendar("weekdays")
	if err != nil {
		t.Fatal(err)
	}
	logs, err := report.IndicatorSet("logs")
	if err != nil {
		t.Fatal(err)
	}
	rapid.Check(t, func(t *rapid.T) {
		o := nOptions{missing: word("skip", "break", "own").Draw(t, "missing"), byFile: rapid.Bool().Draw(t, "file"), units: []string{"u"}}
		windows, cited := 0, 0
		opts := o.options(func(_ int, row eventlog.CaseRow) error { windows = row.PingPongs; return nil })
		opts.Calendar, opts.Indicators = cal, logs
		opts.Finding = func(f eventlog.Finding) error {
			if f.Indicator == "ping-pong" {
				cited += len(f.Events) - 1
			}
			if f.From.After(f.To) || len(f.Events) == 0 {
				t.Errorf("finding = %+v, want some events and From no later than To", f)
			}
			return nil
		}
		a, trace, at := eventlog.NewAnalysis(opts), &eventlog.Trace{}, time.Date(2026, 3, 2, 1, 0, 0, 0, time.UTC)
		walk := rapid.SliceOfN(word("A", "B", "A", "B", "C", "-"), 0, 14).Draw(t, "walk")
		for i, unit := range walk {
			at = at.Add(time.Duration(rapid.IntRange(0, 90).Draw(t, "minutes")) * time.Minute)
			trace.Events = append(trace.Events, eventlog.Event{Seq: i, Attrs: []eventlog.Attribute{
				{Key: "u", Text: unit},
				{Key: "time:timestamp", Text: at.Format(time.RFC3339)},
			}})
		}
		if err := a.Add(trace); err != nil {
			t.Fatal(err)
		}
		if (windows > 0) != (cited > 0) || cited < min(windows, 1) {
			t.Fatalf("%s: %d windows, %d returns found", fmt.Sprint(o, strings.Join(walk, "")), windows, cited)
		}
	})
}

func TestReanalysingOnlyEventsCitedAsEvidenceYieldsSameFinding(t *testing.T) {
	cal, err := procedures.Calendar("weekdays")
	if err != nil {
		t.Fatal(err)
	}
	for name, least := range map[string]int{"logs": 2, "standard": 1} { // of the standard indicators, a log can show only idle
		indicatorSet, err := report.IndicatorSet(name)
		if err != nil {
			t.Fatal(err)
		}
		seen := map[string]bool{}
		rapid.Check(t, func(t *rapid.T) {
			o := nOptions{missing: word("skip", "break", "own").Draw(t, "missing"), byFile: true, units: []string{"u"}}
			find := func(events []eventlog.Event) (found []eventlog.Finding) {
				opts := o.options(nil)
				opts.Calendar, opts.Indicators = cal, indicatorSet
				opts.Finding = func(f eventlog.Finding) error { found = append(found, f); return nil }
				if err := eventlog.NewAnalysis(opts).Add(&eventlog.Trace{Events: events}); err != nil {
					t.Fatal(err)
				}
				return found
			}
			var events []eventlog.Event
			at := time.Date(2026, 3, 2, 1, 0, 0, 0, time.UTC)
			for i, unit := range rapid.SliceOfN(word("A", "B", "C", "A", "B", "D", "-"), 8, 24).Draw(t, "walk") {
				at = at.Add(time.Duration(rapid.SampledFrom([]int{5, 1, 20, 0, 90, 30_000}).Draw(t, "minutes")) * time.Minute)
				events = append(events, eventlog.Event{Seq: i, Attrs: []eventlog.Attribute{{Key: "time:timestamp", Text: at.Format(time.RFC3339)}}})
				if unit != "-" {
					events[i].Attrs = append(events[i].Attrs, eventlog.Attribute{Key: "u", Text: unit})
				}
			}
			for _, f := range find(events) {
				var cited []eventlog.Event
				for _, i := range f.Events {
					cited = append(cited, events[i])
				}
				units := func(f eventlog.Finding) []string { return slices.Sorted(slices.Values(f.Units)) }
				if alone := find(cited); !slices.ContainsFunc(alone, func(g eventlog.Finding) bool {
					return g.Indicator == f.Indicator && slices.Equal(units(g), units(f)) && g.To.Equal(f.To)
				}) {
					t.Fatalf("the events of %+v show only %+v", f, alone)
				}
				seen[f.Indicator] = true
			}
		})
		if len(seen) < least && testenv.Full() { // a short run draws too few cases for this check
			t.Errorf("of %s, only %v were found", name, seen)
		}
	}
}
