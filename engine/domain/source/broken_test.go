package source

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/engine/i18n"
)

var update = flag.Bool("update", false, "rewrite the .want files")

const brokenFolder = "../../../procedures/testdata/broken"

// brokenFiles returns the paths of the broken definitions, and a look-up for
// their children: a folder of their own, then the catalogue.
func brokenFiles(t testing.TB) ([]string, func(string) ([]byte, error)) {
	t.Helper()
	paths, err := filepath.Glob(brokenFolder + "/*.yaml")
	if err != nil || len(paths) < 60 {
		t.Fatalf("%d broken definitions, want at least 60 (%v)", len(paths), err)
	}
	catalogue := lookupIn(shipped(t))
	return paths, func(name string) ([]byte, error) {
		if b, err := os.ReadFile(brokenFolder + "/child/" + name + ".yaml"); err == nil {
			return b, nil
		}
		return catalogue(name)
	}
}

// formatDiagnostics formats diagnostics as in a .want file.
func formatDiagnostics(diags Diagnostics) string {
	var b strings.Builder
	for _, f := range diags {
		fmt.Fprintf(&b, "en %s\nvi %s\n", f.In(i18n.EN), f.In(i18n.VI))
	}
	return b.String()
}

func golden(t *testing.T, path, got string) {
	t.Helper()
	if *update {
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), got); diff != "" {
		t.Errorf("%s (-want +got):\n%s", path, diff)
	}
}

func TestBrokenDefinitionsGiveExpectedDiagnostics(t *testing.T) {
	paths, lookup := brokenFiles(t)
	codes := map[string]bool{}
	for _, path := range paths {
		name := strings.TrimSuffix(filepath.Base(path), ".yaml")
		t.Run(name, func(t *testing.T) {
			b, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			m, d, diags := Procedure(filepath.Base(path), b, lookup)
			golden(t, strings.TrimSuffix(path, ".yaml")+".want", formatDiagnostics(diags))
			if d == nil || (m == nil) != (diags.ErrorCount() > 0) {
				t.Errorf("machine %v, definition %v with %d errors", m != nil, d != nil, diags.ErrorCount())
			}
			own := strings.ToUpper(name[:3])
			has := false
			for _, f := range diags {
				codes[f.Code] = true
				has = has || f.Code == own
			}
			if !has {
				t.Errorf("no %s among the faults", own)
			}
		})
	}
	all := []string{"L01", "L02", "L03"}
	for i := range 48 {
		all = append(all, fmt.Sprintf("C%02d", i))
	}
	for _, code := range all {
		// No check has the number 39. C40 compares a file with the published versions, so a file alone cannot cause it.
		if !codes[code] && code != "C39" && code != "C40" {
			t.Errorf("no broken definition for %s", code)
		}
	}
}

func TestValidProcedureFromWhichBrokenFixturesDeriveHasNoDiagnostics(t *testing.T) {
	b, err := os.ReadFile("../../../procedures/testdata/base.yaml")
	if err != nil {
		t.Fatal(err)
	}
	if _, _, diags := Procedure("base.yaml", b, nil); len(diags) > 0 {
		t.Errorf("faults of base.yaml:\n%s\nwant none", formatDiagnostics(diags))
	}
}
