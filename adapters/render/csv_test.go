package render_test

import (
	"encoding/csv"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/render"
)

func TestCSVCellsAreNeverFormulas(t *testing.T) {
	for cell, want := range map[string]string{
		"=HYPERLINK(1) (Office)": "'=HYPERLINK(1) (Office)",
		"+1+1":                   "'+1+1",
		"-1+1":                   "'-1+1",
		" @SUM(A1)":              "' @SUM(A1)",
		"\t=1":                   "\t'=1",
		"＝1":                     "'＝1",
		"An;=1+1":                "An;'=1+1",
		"An\n\"=1":               "An\n'\"=1",
		"-12.5":                  "-12.5",
		"H29-261201-0001; a = b": "H29-261201-0001; a = b",
	} {
		var out strings.Builder
		table := render.NewCSV(&out)
		_ = table.Write(cell)
		if err := table.Flush(); err != nil {
			t.Fatal(err)
		}
		if got, err := csv.NewReader(strings.NewReader(out.String())).Read(); err != nil || got[0] != want {
			t.Errorf("%q is written as %q, %v", cell, got, err)
		}
	}
}
