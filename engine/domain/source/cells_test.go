package source_test

import (
	"bytes"
	"maps"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/procedures"
)

func loadShipped(t *testing.T, name string) []byte {
	t.Helper()
	text, err := procedures.Load(name)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// cellValues returns the value of each cell of a long-form file, by path.
func cellValues(text []byte, lang i18n.Lang) map[string]string {
	cells := source.ReadCells(text, lang)
	values := map[string]string{}
	for _, cell := range []source.Cell{cells.Version, cells.Fee, cells.OtherFee, cells.Decision, cells.From} {
		values[cell.Path] = cell.Value
	}
	for _, limit := range slices.Concat(cells.Timers, cells.States) {
		values[limit.Path] = limit.Value
	}
	return values
}

func TestWritingBackUneditedCellsLeavesShippedProcedureFilesUnchanged(t *testing.T) {
	for _, name := range procedures.Names() {
		text := loadShipped(t, name)
		hasCells := source.ReadCells(text, i18n.VI) != nil
		if hasTable := source.ReadTable(text, i18n.VI) != nil; hasCells == hasTable {
			t.Fatalf("%s: has cells = %t and has a table = %t, want exactly one", name, hasCells, hasTable)
		}
		if !hasCells {
			continue
		}

		for _, lang := range []i18n.Lang{i18n.VI, i18n.EN} {
			if written := source.WriteCells(text, cellValues(text, lang), lang); !bytes.Equal(written, text) {
				t.Errorf("%s changes when its cells in %s are written back:\n%s", name, lang, written)
			}
		}
	}
}

func TestWriteCellsChangesOnlyTheGivenValues(t *testing.T) {
	text := loadShipped(t, "first-complaint")
	want := cellValues(text, i18n.VI)
	if got := want["timers.resolution.within.1"]; got != "45 ngày" {
		t.Errorf("the limit for remote areas is %q, want it in Vietnamese", got)
	}

	changes := map[string]string{
		"fee":                        "",
		"fee.other":                  "",
		"legal.decision":             "5/QĐ-UBND: #2",
		"legal.from":                 "2027-07-01",
		"timers.acceptance.within":   "", // a mistake, which must stay in its cell
		"timers.resolution.within.1": "40 ngày",
		"timers.resolution.within.2": "25",
	}
	written := source.WriteCells(text, changes, i18n.VI)
	maps.Copy(want, changes)
	got := cellValues(written, i18n.VI)
	for path := range want {
		if value, ok := got[path]; !ok || value != want[path] {
			t.Errorf("%s = %q (present: %t), want %q", path, value, ok, want[path])
		}
	}

	for _, part := range []string{"# yaml-language-server", "when: data.remote_area", "extends: {resolution: 15 days"} {
		if !strings.Contains(string(written), part) {
			t.Errorf("the file has lost %q:\n%s", part, written)
		}
	}
}

func TestReadCellsReturnsNilAndWriteCellsChangesNothingIfYAMLHasDuplicateKey(t *testing.T) {
	text := append(loadShipped(t, "first-complaint"), "fee: twice\n"...)
	if source.ReadCells(text, i18n.EN) != nil {
		t.Error("a file with a repeated key has cells")
	}
	if !bytes.Equal(source.WriteCells(text, map[string]string{"fee": "1"}, i18n.VI), text) {
		t.Error("a file with a repeated key was rewritten")
	}
}

func TestWriteCellsKeepsDatedLimitsAndLeftOutDays(t *testing.T) {
	text, err := os.ReadFile("../decider/testdata/procedure/objection.yaml")
	if err != nil {
		t.Fatal(err)
	}
	values := cellValues(text, i18n.VI)
	values["timers.public.within"] = "28 ngày"

	written := source.WriteCells(text, values, i18n.VI)
	_, got, _ := source.Procedure("objection.yaml", written, nil)
	_, want, _ := source.Procedure("objection.yaml", bytes.Replace(text, []byte("21 days"), []byte("28 days"), 1), nil)
	if !reflect.DeepEqual(got, want) {
		t.Errorf("more than the edited limit has changed:\n%s", written)
	}
}

func TestEditorKeepsRemindersThatRepeat(t *testing.T) {
	for _, path := range []string{"P30-reminders-repeat/renewal.yaml", "P32-an-opinion-is-chased/permit.yaml"} {
		text, err := os.ReadFile("../../enginetest/testdata/" + path)
		if err != nil {
			t.Fatal(err)
		}
		values := cellValues(text, i18n.VI)
		values["version"] = "2"

		written := source.WriteCells(text, values, i18n.VI)
		want := source.Read(text).Definition
		if want.Version = 2; !reflect.DeepEqual(source.Read(written).Definition, want) {
			t.Errorf("more than the version has changed:\n%s", written)
		}
	}

	const warning = "warn_at: [1 ngày làm việc trước, mỗi 3 ngày làm việc sau]\n"
	table := source.ReadTable(append(procedures.Skeleton("starter", i18n.VI), warning...), i18n.EN)
	table.Version = "2"
	if written := table.File(sortRole); !strings.Contains(string(written), warning) {
		t.Errorf("the short file has lost its warnings:\n%s", written)
	}
}
