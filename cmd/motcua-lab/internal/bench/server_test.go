package bench

import (
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/enginetest/testenv"
)

// buildProgram builds motcua, and returns its path.
func buildProgram(t *testing.T) string {
	t.Helper()
	testenv.NeedFull(t)
	program := filepath.Join(t.TempDir(), "motcua")
	if err := runCommand(exec.CommandContext(t.Context(), "go", "build", "-o", program, "../../../motcua")); err != nil {
		t.Fatal(err)
	}
	return program
}

func TestMeasureServerReportsLatenciesAndTransitionRates(t *testing.T) {
	o := Options{Callers: []int{2}, Time: 20 * time.Millisecond, Cases: 512, HTTP: true, Program: buildProgram(t)}.withDefaults()
	p, err := openDatabase(t.Context(), "sqlite", o)
	if err != nil {
		t.Fatal(err)
	}
	defer p.close()
	s, err := measureServer(t.Context(), o, p, &progress{report: func(int, int) {}})
	if err != nil {
		t.Fatal(err)
	}
	if s.Cases != 512 || *s.Peak <= 0 || len(s.Latencies) != 3 || len(s.Transitions) != 1 ||
		min(s.Transitions[0].Ratio, s.Transitions[0].Ceiling) <= 0 {
		t.Errorf("measureServer = %+v; want 512 cases, three latencies, one ratio and positive measurements", s)
	}
	for _, a := range s.Latencies {
		if a.PerSecond <= 0 || a.P50 <= 0 || a.P99 < a.P50 {
			t.Errorf("latency = %+v, want a positive rate and 0 < P50 <= P99", a)
		}
	}
}
