package source

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// compiledCatalogue caches the result of catalogue.
var compiledCatalogue ProcedureLookup

// catalogue returns a lookup of the shipped procedures, which it compiles once.
func catalogue(t testing.TB) ProcedureLookup {
	t.Helper()
	if compiledCatalogue != nil {
		return compiledCatalogue
	}
	files := shipped(t)
	type read struct {
		m *procedure.Machine
		d *procedure.Definition
	}
	known := map[string]read{}
	for name, b := range files {
		m, d, diags := Procedure(name+".yaml", b, lookupIn(files))
		if m == nil {
			t.Fatalf("Procedure(%s) gave no machine: %v", name, diags)
		}
		known[name] = read{m, d}
	}
	compiledCatalogue = func(name string, version int) (*procedure.Machine, *procedure.Definition) {
		if k, ok := known[name]; ok && (version == 0 || k.m.Version == version) {
			return k.m, k.d
		}
		return nil, nil
	}
	return compiledCatalogue
}

func districtFiles(t testing.TB, pattern string) map[string][]byte {
	t.Helper()
	paths, err := filepath.Glob("../../../procedures/" + pattern)
	if err != nil || len(paths) == 0 {
		t.Fatalf("no district files at %s: %v", pattern, err)
	}
	files := map[string][]byte{}
	for _, p := range paths {
		b, err := os.ReadFile(p)
		if err != nil {
			t.Fatal(err)
		}
		files[p] = b
	}
	return files
}

func TestShippedSampleDistrictsHaveNoDiagnostics(t *testing.T) {
	running := catalogue(t)
	_, schema := readSchema(t, "district.schema.json")
	for path, b := range districtFiles(t, "districts/*.yaml") {
		name := filepath.Base(path)
		t.Run(name, func(t *testing.T) {
			f := District(name, b)
			diags := f.Check(running, nil)
			for _, x := range diags {
				if x.Warning {
					t.Log(x)
				} else {
					t.Errorf("Check reported %v; want warnings at most", x)
				}
			}
			if f.District+".yaml" != name || len(f.Units) == 0 || (len(f.Procedures) == 0) != (f.District == "thanh-pho") || len(f.Sessions) == 0 {
				t.Errorf("read %+v", f)
			}
			if err := validate(t, schema, name, b); err != nil {
				t.Error(err)
			}
			_, at, _ := parseDistrict(name, b)
			checkPositions(t, b, at)
		})
	}
}

// parseDistrict returns the name, positions and diagnostics of a district file.
func parseDistrict(file string, b []byte) (string, Positions, Diagnostics) {
	d := District(file, b)
	return d.District, d.reader.positions, d.Diagnostics()
}

func TestBrokenDistrictsGiveExpectedDiagnostics(t *testing.T) {
	running := catalogue(t)
	for path, b := range districtFiles(t, "testdata/broken/district/*.yaml") {
		name := filepath.Base(path)
		t.Run(strings.TrimSuffix(name, ".yaml"), func(t *testing.T) {
			diags := District(name, b).Check(running, nil)
			golden(t, strings.TrimSuffix(path, ".yaml")+".want", formatDiagnostics(diags))
			if len(diags) == 0 {
				t.Error("nothing is said")
			}
		})
	}
}

func TestMalformedDistrictClassNameIsReportedAtItsListItem(t *testing.T) {
	const file = "language: 1\ndistrict: hills\nclasses: [remote, Island]\ncalendar: vietnam\nunits: {}\nroles: {}\n"
	if got := formatDiagnostics(District("x.yaml", []byte(file)).Diagnostics()); !strings.Contains(got, ":3:19 classes.2: C04") {
		t.Errorf("faults of the district:\n%s\nwant C04 for classes.2 at 3:19", got)
	}
}

// A new binding needs officers, but one in force may lose them. A unit can be removed only if
// it has a successor.
func TestDistrictCheckRequiresOfficersForNewlyAssignedRoleAndSuccessorForRemovedUnit(t *testing.T) {
	b, err := os.ReadFile("../../../procedures/testdata/base.yaml")
	if err != nil {
		t.Fatal(err)
	}
	m, d, _ := Procedure("base.yaml", b, nil)
	running := func(string, int) (*procedure.Machine, *procedure.Definition) { return m, d }
	file := func(units string) []byte {
		return []byte("language: 1\ndistrict: xa-mau\ncalendar: vietnam\nunits:\n" + units +
			"roles: {desk: mot-cua, signer: ubnd}\nprocedures: {sample: {version: 1}}\n")
	}
	title := "title: Đơn vị | Unit, "
	ubnd := "  ubnd: {" + title + "officers: {huong: signer}}\n"
	whole := "  mot-cua: {" + title + "officers: {an: desk}}\n" + ubnd
	f := District("x.yaml", file(whole))
	diags := f.Check(running, nil)
	if len(diags) > 0 {
		t.Fatalf("Check of a fully staffed district = %v; want no fault", diags)
	}
	now, err := (*organisation.Timeline)(nil).With(1, time.Time{}, calendar.Vietnam.Zone(), f.Facts())
	if err != nil {
		t.Fatal(err)
	}
	nobody := "  mot-cua: {" + title + "officers: {an: []}}\n" + ubnd
	for _, c := range []struct {
		name, units string
		now         *organisation.View
		errors      int
		want        string
	}{
		{"new and nobody", nobody, nil, 1, "roles.desk: C04 nobody in unit “mot-cua” has role “desk”; give the role to one of: “an”"},
		{"known, and they left", nobody, now.Latest(), 0, "until then, cases sent to that unit will wait"},
		{
			"one signs what only they may check",
			"  mot-cua: {" + title + "officers: {an: desk}}\n  ubnd: {" + title + "officers: {an: signer}}\n",
			nil,
			0,
			"only “an” may take the transition “Sign”",
		},
		{"one more unit", whole + "  moi: {" + title + "head: an}\n", now.Latest(), 0, ""},
		{"nobody takes over", strings.ReplaceAll(whole, "ubnd", "uy-ban"), now.Latest(), 1, `add succeeds: ["ubnd"]`},
		{"one takes over", strings.ReplaceAll(whole, "  ubnd: {", "  uy-ban: {succeeds: ubnd, "), now.Latest(), 0, ""},
		{"still there", strings.ReplaceAll(whole, "  ubnd: {", "  ubnd: {succeeds: mot-cua, "), nil, 1, "is still in the file"},
	} {
		text := file(c.units)
		if strings.Contains(c.units, "uy-ban") {
			text = []byte(strings.Replace(string(text), "signer: ubnd", "signer: uy-ban", 1))
		}
		diags := District("x.yaml", text).Check(running, func(string) (*organisation.View, map[string]organisation.Person) { return c.now, nil })
		said := fmt.Sprint(diags)
		if diags.ErrorCount() != c.errors || !strings.Contains(said, c.want) || c.want == "" && len(diags) > 0 {
			t.Errorf("%s: Check = %s; want %d errors and the text %q (no fault if that is empty)", c.name, said, c.errors, c.want)
		}
	}
}
