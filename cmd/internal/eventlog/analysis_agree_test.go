package eventlog_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/motcua/motcua/cmd/internal/eventlog"
	"github.com/motcua/motcua/engine/enginetest/testenv"
)

func init() { testenv.FixProperties(20) }

// failer is the part of testing.T that rapid.T also implements.
type failer interface {
	Helper()
	Fatal(args ...any)
	Fatalf(format string, args ...any)
}

func itoa(n int) string { return strconv.Itoa(n) }

// extra lists the JSON keys that are not compared with the reference implementation.
var extra = []string{"log", "events_outside_cases", "events_outside_calendar", "events_left_out"}

// analyse reads a log and returns its figures as decoded JSON.
func analyse(t failer, r io.Reader, name string, o nOptions) object {
	t.Helper()
	return analyseAll(t, r, name, o)[0]
}

// analyseAll reads a log once, and returns its figures for each of the options.
func analyseAll(t failer, r io.Reader, name string, all ...nOptions) []object {
	t.Helper()
	var only []string
	analyses, rows := make([]*eventlog.Analysis, len(all)), make([][][]any, len(all))
	for i, o := range all {
		rows[i] = make([][]any, len(o.units)) // in the order of --cases
		opts := o.options(func(r int, row eventlog.CaseRow) error {
			rows[i][r] = append(rows[i][r], []any{
				o.units[r], row.Case, row.Events, row.WithUnit, row.Handovers, row.Units, row.Returns, row.PingPongs,
				row.Disjoint, row.LongestAlternation, row.MaxDistance,
			})
			return nil
		})
		only = append(only, opts.Attributes()...)
		analyses[i] = eventlog.NewAnalysis(opts)
	}
	log, _, err := eventlog.Open(r, name, eventlog.Options{Only: only, Case: all[0].objects})
	if err != nil {
		t.Fatal(err)
	}
	for trace, err := range log.Traces() {
		if err != nil {
			t.Fatal(err)
		}
		for _, a := range analyses {
			if err := a.Add(trace); err != nil {
				t.Fatal(err)
			}
		}
	}
	var out []object
	for i, a := range analyses {
		b, err := json.Marshal(a.Figures(name))
		if err != nil {
			t.Fatal(err)
		}
		one := decode(t, b)
		if b, err = json.Marshal(object{"rows": append([]any{}, slices.Concat(rows[i]...)...)}); err != nil {
			t.Fatal(err)
		}
		one["rows"] = decode(t, b)["rows"]
		out = append(out, one)
	}
	return out
}

func (o nOptions) options(row func(int, eventlog.CaseRow) error) eventlog.AnalysisOptions {
	opts := eventlog.AnalysisOptions{
		FileOrder: o.byFile, Repeats: o.repeats, Row: row,
		Missing: map[string]eventlog.MissingPolicy{"skip": eventlog.SkipMissing, "break": eventlog.BreakAtMissing, "own": eventlog.MissingAsUnit}[o.missing],
	}
	for _, u := range o.units {
		opts.Units = append(opts.Units, eventlog.AttributeRule(u))
	}
	return opts
}

func decode(t failer, b []byte) object {
	var o object
	if err := json.Unmarshal(b, &o); err != nil {
		t.Fatalf("%v in %s", err, b)
	}
	for _, key := range extra {
		delete(o, key)
	}
	return o
}

// differ compares figures with those of the reference implementation, and returns a diff or "". The last digits of
// numbers may differ, because the two implementations add in different orders.
func differ(t failer, want, got object) string {
	b, err := json.Marshal(want)
	if err != nil {
		t.Fatal(err)
	}
	want = decode(t, b)
	if near(want, got) {
		return ""
	}
	return cmp.Diff(want, got) // only now, because Diff is slow on large, mostly equal values
}

// near reports whether two decoded JSON values are equal, ignoring the last digits of numbers.
func near(a, b any) bool {
	switch a := a.(type) {
	case object:
		b, ok := b.(object)
		if !ok || len(a) != len(b) {
			return false
		}
		for k, v := range a {
			if w, ok := b[k]; !ok || !near(v, w) {
				return false
			}
		}
		return true
	case []any:
		b, ok := b.([]any)
		return ok && slices.EqualFunc(a, b, near)
	case float64:
		b, ok := b.(float64)
		return ok && math.Abs(a-b) <= 1e-12*max(math.Abs(a), math.Abs(b))
	}
	return a == b
}

func sharedLog(t testing.TB, name string) []byte {
	t.Helper()
	b, err := os.ReadFile(testenv.Shared(t, "logs/"+name))
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// The test compares every figure of the public logs, by each kind of unit. It omits the largest log to save time;
// TestSampleLogAnalysisMatchesIndependentlyCountedHandoversAndPingPongs covers that log.
func TestSampleLogFiguresMatchReferenceImplementation(t *testing.T) {
	for file, units := range map[string][]string{
		"wabo_receipt.xes.gz":             {"org:group", "org:resource", "concept:name"},
		"bpic2013_closed_problems.xes.gz": {"organization involved", "org:group", "org:role", "org:resource", "product", "impact"},
		"running_example.xes":             {"org:resource", "org:group", "concept:name"},
	} {
		t.Run(file, func(t *testing.T) {
			b := sharedLog(t, file)
			log, err := naiveRead(bytes.NewReader(b), strings.HasSuffix(file, ".gz"))
			if err != nil {
				t.Fatal(err)
			}
			log.keep(append(units, "concept:name", "time:timestamp", "lifecycle:transition"))
			var all []nOptions
			for i, missing := range []string{"skip", "break", "own"} {
				for _, byFile := range []bool{false, true} {
					all = append(all, nOptions{missing: missing, byFile: byFile, units: units, repeats: []string{"", "complete", "In Progress"}[i]})
				}
			}
			for i, got := range analyseAll(t, bytes.NewReader(b), file, all...) {
				if diff := differ(t, naiveFigures(log, all[i]), got); diff != "" {
					t.Errorf("figures with %+v (-want +got):\n%s", all[i], diff)
				}
			}
		})
	}
}

// The numbers below were counted by others, see the README beside the logs.
func TestSampleLogAnalysisMatchesIndependentlyCountedHandoversAndPingPongs(t *testing.T) {
	for _, c := range []struct {
		file, unit, missing string
		want                [5]float64
	}{
		{"wabo_receipt.xes.gz", "org:group", "skip", [5]float64{3853, 360, 103, 165, 15}},
		{"wabo_receipt.xes.gz", "org:resource", "skip", [5]float64{1208, 179, 107, 129, 9}},
		{"wabo_receipt.xes.gz", "org:group", "own", [5]float64{3: 439}},
		{"wabo_receipt.xes.gz", "org:group", "break", [5]float64{3: 132}},
		{"bpic2013_closed_problems.xes.gz", "organization involved", "skip", [5]float64{655, 118, 107, 186, 18}},
		{"bpic2013_closed_problems.xes.gz", "org:resource", "skip", [5]float64{1757, 274, 248, 344, 19}},
		{"bpic2020_domestic_declarations.xes.gz", "org:role", "skip", [5]float64{34198, 1252, 1006, 2019, 16}},
	} {
		o := nOptions{missing: c.missing, units: []string{c.unit}}
		unit := analyse(t, bytes.NewReader(sharedLog(t, c.file)), c.file, o)["units"].(object)[c.unit].(object)
		for i, name := range []string{"handovers_total", "cases_with_return", "cases_with_strict_pingpong", "strict_pingpong_windows_total", "max_handovers"} {
			if c.want[i] != 0 && unit[name] != c.want[i] {
				t.Errorf("%s by %s, %s: %s is %v, want %v", c.file, c.unit, c.missing, name, unit[name], c.want[i])
			}
		}
	}
}

// word returns a generator that picks one of the words.
func word(words ...string) *rapid.Generator[string] { return rapid.SampledFrom(words) }

var (
	units = word("A", "B", "A ", " B", "C", "c", "é", "", "-", "EMPTY", "empty", "UNKNOWN", " ? ", "nan", "NaN", "NA", "MISSING", "NULL")
	names = word("a", "b", " a", "c", "", "EMPTY")
	steps = word("complete", "COMPLETE", "start", "")
	times = word("2020-01-01T00:00:00Z", "2020-01-01T00:00:00.000001Z", "2020-01-01 00:00:00.0000019+0000", "2020-01-01T07:00:00+07:00",
		"2020-01-02T00:00:00", "2019-12-31T23:59:59.9-00:30", "0001-01-01T00:00:00Z", "9999-12-31T23:59:59Z", "2020-02-30T00:00:00Z", "", "soon",
		"2020-01-01T24:00:00Z", "2020-01-01T00:00Z", "2021-06-01T12:00:00.123456789+02:00")
)

// attribute writes one attribute, sometimes without a value, sometimes twice.
func attribute(t *rapid.T, b *strings.Builder, tag, key string, value *rapid.Generator[string]) {
	for range rapid.SampledFrom([]int{1, 1, 1, 1, 1, 0, 2}).Draw(t, "times") {
		if rapid.IntRange(0, 9).Draw(t, "bare") == 0 {
			fmt.Fprintf(b, `<%s key="%s"/>`, tag, key)
			continue
		}
		fmt.Fprintf(b, `<%s key="%s" value="%s"><string key="%s" value="child"/></%s>`, tag, key, value.Draw(t, key), key, tag)
	}
}

// The random logs have every irregularity that the definitions of the figures cover.
func TestRandomLogFiguresMatchReferenceImplementation(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var b strings.Builder
		b.WriteString("<log><global scope='event'><string key='org:group' value='X'/></global>")
		for range rapid.IntRange(0, 5).Draw(t, "cases") {
			b.WriteString("<trace>")
			attribute(t, &b, "string", "concept:name", word("1", "1", "", "x", "UNKNOWN"))
			for range rapid.IntRange(0, 12).Draw(t, "events") {
				b.WriteString("<event>")
				attribute(t, &b, "string", "org:group", units)
				attribute(t, &b, "string", "concept:name", names)
				attribute(t, &b, "string", "lifecycle:transition", steps)
				attribute(t, &b, "date", "time:timestamp", times)
				b.WriteString("</event>")
			}
			b.WriteString("</trace><event><string key='org:group' value='loose'/></event>")
		}
		b.WriteString("</log>")
		o := nOptions{
			missing: word("skip", "break", "own").Draw(t, "missing"), byFile: rapid.Bool().Draw(t, "file"), units: []string{"org:group"},
			repeats: word("", "Complete").Draw(t, "lifecycle"),
		}
		log, err := naiveRead(strings.NewReader(b.String()), false)
		if err != nil {
			t.Fatal(err)
		}
		if diff := differ(t, naiveFigures(log, o), analyse(t, strings.NewReader(b.String()), "x.xes", o)); diff != "" {
			t.Fatalf("figures with %+v of\n%s\n(-want +got):\n%s", o, b.String(), diff)
		}
	})
}
