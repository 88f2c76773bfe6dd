package source

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/indicator"
)

const indicatorSetSchema = "indicators.schema.json"

// indicatorSet reads an indicator set as the program does, and so also checks its detectors.
func indicatorSet(file string, b []byte) (indicator.Data, Diagnostics) {
	d, err := IndicatorSet(file, b, func(d indicator.Data) []indicator.Diagnostic {
		_, diags := finding.NewIndicatorSet(d)
		return diags
	})
	if err == nil {
		return d, nil
	}
	return d, err.(*Error).Diagnostics
}

func TestBrokenIndicatorSetsGiveExpectedDiagnostics(t *testing.T) {
	_, schema := readSchema(t, indicatorSetSchema)
	// A schema cannot catch these: they need the whole file, or the parameters of a detector.
	beyond := []string{
		"id-twice", "manifestation-never", "manifestation-unknown", "place", "parameter-missing",
		"parameter-unknown", "parameter-wrong", "reading-place",
	}
	for path, b := range districtFiles(t, "testdata/broken/indicators/*.yaml") {
		name := strings.TrimSuffix(filepath.Base(path), ".yaml")
		t.Run(name, func(t *testing.T) {
			_, diags := indicatorSet(name+".yaml", b)
			golden(t, strings.TrimSuffix(path, ".yaml")+".want", formatDiagnostics(diags))
			if diags.ErrorCount() == 0 {
				t.Error("nothing is said")
			}
			if refused := validate(t, schema, name, b) != nil; refused == slices.Contains(beyond, name) {
				t.Errorf("refused by the schema: %v", refused)
			}
		})
	}
}

func TestShippedIndicatorSetsValidate(t *testing.T) {
	_, schema := readSchema(t, indicatorSetSchema)
	for path, b := range districtFiles(t, "../engine/internal/service/indicatorsets/*.yaml") {
		if _, diags := indicatorSet(filepath.Base(path), b); len(diags) > 0 {
			t.Errorf("faults of %s:\n%s\nwant none", path, formatDiagnostics(diags))
		}
		if err := validate(t, schema, path, b); err != nil {
			t.Errorf("validating %s against the schema: %v", path, err)
		}
	}
}

// The schema lists every detector and reading, for editors to offer. -update rewrites it.
func TestIndicatorSetJSONSchemaListsEveryDetectorAndReadingName(t *testing.T) {
	path := "../../../procedures/" + indicatorSetSchema
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	want := string(b)
	for def, names := range map[string][]string{"detectors": finding.DetectorNames(), "readings": finding.ReadingNames()} {
		list := regexp.MustCompile(`(?s)("` + def + `": \{[^}]*"enum": )\[[^\]]*\]`)
		want = list.ReplaceAllString(want, "${1}[\n        \""+strings.Join(names, "\",\n        \"")+"\"\n      ]")
	}
	golden(t, path, want)
}

func FuzzIndicatorSet(f *testing.F) {
	for _, b := range districtFiles(f, "../engine/internal/service/indicatorsets/*.yaml") {
		f.Add(b)
	}
	for _, b := range districtFiles(f, "testdata/broken/indicators/*.yaml") {
		f.Add(b)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		d, diags := indicatorSet("fuzz.yaml", b)
		if len(diags) > 0 {
			return
		}
		if _, again := finding.NewIndicatorSet(d); len(again) > 0 {
			t.Fatalf("sound in a file, faulty in the register: %v", again)
		}
	})
}
