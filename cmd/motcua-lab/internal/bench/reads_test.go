package bench

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/i18n"
)

// A new route or command fails this test until the benchmark can measure it, or lists it as one that it leaves out.
func TestEveryRouteAndReadingCommandIsMeasured(t *testing.T) {
	opts := Options{Reads: t.TempDir(), Program: buildProgram(t), ReadWeeks: []int{3}, ReadWards: []int{4}}
	report, err := Run(t.Context(), opts)
	if err != nil {
		t.Fatal(err)
	}
	for name, reason := range report.Reads.Failed {
		t.Errorf("%s is not measured: %s", name, reason)
	}

	var names []string
	for _, read := range report.Reads.Reads {
		names = append(names, read.Name)
		if cost := read.Costs[0]; cost.CPU <= 0 || cost.First < cost.CPU || cost.Peak <= 0 {
			t.Errorf("%s costs %+v", read.Name, cost)
		}
	}
	for _, want := range []string{"/{$}", "/lookup", "/api/v1/mine", "motcua district list"} {
		if !slices.Contains(names, want) {
			t.Errorf("%s is not among %q", want, names)
		}
	}
}

func TestTablesOfReadsNameOnlyRoutesThatExist(t *testing.T) {
	patterns, err := routePatterns(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	routes := slices.Clone(otherRoutes)
	for route := range readVariants {
		routes = append(routes, route)
	}
	for _, route := range routes {
		if !slices.Contains(patterns, route) && !slices.Contains(patterns, "GET "+route) {
			t.Errorf("there is no route %s", route)
		}
	}
}

func TestUnknownCommandIsReportedAndNotRun(t *testing.T) {
	// This program has the commands "case show", "case shred" and "case void", and fails if it is asked to run one.
	const script = `#!/bin/sh
case "$*" in
"__completeNoDesc help ") printf 'case\n:4\n' ;;
"__completeNoDesc help case ") printf 'show\nshred\nvoid\n:4\n' ;;
"__completeNoDesc help case shred ") echo :4 ;;
*) exit 1 ;;
esac
`
	program := filepath.Join(t.TempDir(), "motcua")
	if err := os.WriteFile(program, []byte(script), 0o700); err != nil {
		t.Fatal(err)
	}

	lines, err := readCommands(t.Context(), program)
	want := []string{"motcua case show {case}", "motcua case show {case} --entry {entry}", "motcua case shred ?"}
	if err != nil || !slices.Equal(lines, want) {
		t.Fatalf("readCommands = %q, %v; want %q", lines, err, want)
	}
	_, err = (&sampleCity{program: program}).measureCommand(t.Context(), lines[2])
	if err == nil || !strings.Contains(err.Error(), "readArguments") {
		t.Errorf("measuring the unknown command: %v", err)
	}
}

func TestReadsAreListedWorstFirstWithTheirGrowth(t *testing.T) {
	w := &walk{costs: map[string][]ReadCost{}, failed: map[string]string{}, steps: &progress{report: func(int, int) {}}}
	for i, cpu := range []float64{2, 20, 4, 60} {
		w.add("/flat", ReadCost{As: "desk", CPU: 30, Peak: 50e6}, nil)
		w.add("/growing", ReadCost{As: "head", CPU: cpu, Peak: int64(i+1) * 50e6}, nil)
		w.add("/refused", ReadCost{}, errors.New("statuses [403]"))
	}
	databases := []ReadsDatabase{{5, 3, 200, 0}, {50, 3, 2000, 0}, {5, 130, 200, 0}, {50, 130, 2000, 0}}
	report := Report{Reads: &ReadsResult{databases, w.worstFirst(2, 2), w.failed}}

	const want = `200/3 2000/3 200/130 2000/130 × cases × wards MB × cases × wards
		2.0 20.0 4.0 60.0 10.0 3.0 200 2.0 2.0 /growing (head)
		30.0 30.0 30.0 30.0 1.0 1.0 50 1.0 1.0 /flat (desk)
		Not measured: /refused: statuses [403]`
	words := func(text string) string { return strings.Join(strings.Fields(text), " ") }
	if got := report.Text(i18n.EN); !strings.HasSuffix(words(got), words(want)) {
		t.Errorf("the report is\n%s\nwant it to end with\n%s", got, want)
	}
}
