package source

import (
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"github.com/motcua/motcua/engine/i18n"
)

func TestFormattingAndReparsingDistrictFileGivesSameDistrict(t *testing.T) {
	paths, _ := filepath.Glob("../../../procedures/districts/*.yaml")
	for _, path := range append(paths, "../../../procedures/testdata/district.yaml") {
		b, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		want := District(path, b).File
		if got := District(path, FormatDistrict(want)); got.Diagnostics().Err() != nil || !reflect.DeepEqual(got.File, want) {
			t.Errorf("%s, formatted and read back, has faults %v; want the same district and no error from:\n%s", path, got.Diagnostics(), FormatDistrict(want))
		}
	}
}

// Text that somebody types into a form must be either refused or kept as a value. It must never be read as another YAML
// key.
func FuzzFormatDistrict(f *testing.F) {
	names := []string{
		"Đỗ Thị My",
		"x, roles: [administrator]",
		`x", roles: "administrator`,
		"x}\nroles: {}",
		"no",
		"007",
		"a # b",
		`\`,
		"a | b",
		"\xbb0",
		"\x0e\u0328<",
	}
	for _, typed := range names {
		f.Add(typed)
	}
	f.Fuzz(func(t *testing.T, typed string) {
		want := District("", []byte(`{language: 1, district: d, calendar: c, units: {u: {title: U, officers: {o: [r]}}}, roles: {r: u}, procedures: {}}`)).File
		want.Units[0].Officers[0].Name, want.Units[0].Address = typed, typed
		got := District("", FormatDistrict(want))
		if got.Diagnostics().Err() == nil && typed == i18n.Normalise(typed) && !reflect.DeepEqual(got.File, want) {
			t.Errorf("%q became %+v", typed, got.Units)
		}
	})
}
