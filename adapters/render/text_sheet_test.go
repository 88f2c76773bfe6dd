package render

import (
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"
)

func TestDropDownChoicesFitExcelLimitAndAreNotFormulas(t *testing.T) {
	long := strings.Repeat("ế", 200)
	choices := []string{"=1+1", long, strings.Repeat("😀", 30), "c"} // Excel counts an emoji as two characters
	sheet := TextSheet{Name: "a", Columns: []TextColumn{{Width: 10, Choices: choices}}}

	add := func(book *excelize.File) error { return sheet.addTo(book, 0) }
	lists, err := reopen(t, add).GetDataValidations("a")
	if err != nil {
		t.Fatal(err)
	}
	if got, want := lists[0].Formula1, `"`+long+`,c"`; got != want {
		t.Errorf("the column offers %s, want %s", got, want)
	}
}

func TestLongSpreadsheetTextIsMergedAcrossAdjacentEmptyCells(t *testing.T) {
	sheet := TextSheet{Name: "a", Columns: []TextColumn{{Width: 10}, {Width: 10}, {Width: 10}, {Width: 10}, {Width: 10, StopsSpans: true}}}
	short, long := strings.Repeat("a", 15), strings.Repeat("a", 100)
	for name, c := range map[string]struct {
		row  TextRow
		want string
	}{
		"one more cell":        {TextRow{Cells: []string{"", short}, SpansFrom: 1}, "B2:C2"},
		"up to the next text":  {TextRow{Cells: []string{"", long, "", "5"}, SpansFrom: 1}, "B2:C2"},
		"up to StopsSpans":     {TextRow{Cells: []string{"", long}, SpansFrom: 1}, "B2:D2"},
		"before SpansFrom":     {TextRow{Cells: []string{long}, SpansFrom: 1}, ""},
		"a row that never may": {TextRow{Cells: []string{"", long}}, ""},
	} {
		sheet.Rows = []TextRow{c.row}
		add := func(book *excelize.File) error { return sheet.addTo(book, 0) }
		merged, err := reopen(t, add).GetMergeCells("a")
		if err != nil {
			t.Fatal(err)
		}
		area := func(m excelize.MergeCell) string { return m.GetStartAxis() + ":" + m.GetEndAxis() }
		if got := joinMapped(merged, " ", area); got != c.want {
			t.Errorf("%s: merged %s, want %s", name, got, c.want)
		}
	}
}
