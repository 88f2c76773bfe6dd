package enginetest_test

import (
	"flag"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/enginetest"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/procedures"
)

var update = flag.Bool("update", false, "regenerate the results in scenarios")

// folders match the scenarios, relative to this package.
var folders = []string{
	"../domain/procedure/testdata/pattern/*/scenario.txt",
	"testdata/*/scenario.txt",
	"../../procedures/catalogue/testdata/*/scenario.txt",
}

func TestEveryProcedureScenarioPasses(t *testing.T) {
	n := 0
	for _, pattern := range folders {
		scripts, err := filepath.Glob(pattern)
		if err != nil {
			t.Fatal(err)
		}
		for _, script := range scripts {
			n++
			t.Run(filepath.Base(filepath.Dir(script)), func(t *testing.T) { play(t, script) })
		}
	}
	if n < 31 {
		t.Errorf("only %d scenarios found", n)
	}
}

func play(t *testing.T, script string) {
	config := enginetest.Config{Procedures: procedures.Load, Calendars: procedures.Calendar}
	config.AfterLine(func(eng *engine.Engine, district, id string) {
		ctx, call, err := apicall.Begin(t.Context(), apicall.Unwrap(eng.Operator()), apicall.Query)
		testcity.Must(t, err)
		testcity.CompareReaders(ctx, t, call.Read.Case, district, id)
	})

	got, err := enginetest.Run(t.Context(), filepath.Dir(script), config)
	if err != nil {
		t.Fatal(err)
	}
	if *update {
		if err := os.WriteFile(script, got, 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	want, err := os.ReadFile(script)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), string(got)); diff != "" {
		t.Errorf("%s (- written, + played; -update rewrites):\n%s", script, diff)
	}
}
