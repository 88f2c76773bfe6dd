package eventlog_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/adapters/eventlog"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/procedures"
)

// The detectors that read our own journals find a ping-pong in just those cases in
// which the figures count a window A-B-A, and cite events that prove it.
func TestFindingsAgreeWithFigures(t *testing.T) {
	cal, err := procedures.Calendar("weekdays")
	if err != nil {
		t.Fatal(err)
	}
	logs, err := engine.Framework("logs")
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
				t.Errorf("%+v", f)
			}
			return nil
		}
		a, trace, at := eventlog.NewAnalysis(opts), &eventlog.Trace{}, time.Date(2026, 3, 2, 1, 0, 0, 0, time.UTC)
		walk := rapid.SliceOfN(word("A", "B", "A", "B", "C", "-"), 0, 14).Draw(t, "walk")
		for i, unit := range walk {
			at = at.Add(time.Duration(rapid.IntRange(0, 90).Draw(t, "minutes")) * time.Minute)
			trace.Events = append(trace.Events, eventlog.Event{Seq: i, Attrs: []eventlog.Attribute{{Key: "u", Text: unit}, {Key: "time:timestamp", Text: at.Format(time.RFC3339)}}})
		}
		if err := a.Add(trace); err != nil {
			t.Fatal(err)
		}
		if (windows > 0) != (cited > 0) || cited < min(windows, 1) {
			t.Fatalf("%s: %d windows, %d returns found", fmt.Sprint(o, strings.Join(walk, "")), windows, cited)
		}
	})
}
