package render

import (
	"strings"
	"testing"
)

func TestCellAddress(t *testing.T) {
	for column, want := range map[int]string{0: "A3", 25: "Z3", 26: "AA3", 40: "AO3", 702: "AAA3"} {
		if got := cellAddress(column, 2); got != want {
			t.Errorf("column %d is %s, want %s", column, got, want)
		}
	}
}

func TestChoicesFitExcelsLimit(t *testing.T) {
	long := strings.Repeat("ế", 200)
	got := validation("A2", []string{long, strings.Repeat("b", 60), "c"}, false)
	if !strings.Contains(got, `"`+long+`,c"`) {
		t.Errorf("validation = %s, want the first and last choices without the one that does not fit", got)
	}
}

func TestLongTextTakesTheEmptyCellsItNeeds(t *testing.T) {
	sheet := TextSheet{Columns: []TextColumn{{Width: 10}, {Width: 10}, {Width: 10}, {Width: 10}, {Width: 10, StopsSpans: true}}}
	short, long := strings.Repeat("a", 15), strings.Repeat("a", 100)
	for name, c := range map[string]struct {
		row  TextRow
		want string
	}{
		"one more cell":        {TextRow{Cells: []string{"", short}, SpansFrom: 1}, `<mergeCell ref="B2:C2"/>`},
		"up to the next text":  {TextRow{Cells: []string{"", long, "", "5"}, SpansFrom: 1}, `<mergeCell ref="B2:C2"/>`},
		"up to StopsSpans":     {TextRow{Cells: []string{"", long}, SpansFrom: 1}, `<mergeCell ref="B2:D2"/>`},
		"before SpansFrom":     {TextRow{Cells: []string{long}, SpansFrom: 1}, ""},
		"a row that never may": {TextRow{Cells: []string{"", long}}, ""},
	} {
		if got := strings.Join(sheet.writeRow(&strings.Builder{}, 1, c.row), ""); got != c.want {
			t.Errorf("%s: merged %s, want %s", name, got, c.want)
		}
	}
}
