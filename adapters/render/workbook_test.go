package render

import (
	"bytes"
	"slices"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"

	"github.com/motcua/motcua/engine/calendar"
)

// reopen writes a workbook, and opens the file.
func reopen(t *testing.T, fill func(*excelize.File) error) *excelize.File {
	t.Helper()
	var file bytes.Buffer
	if err := writeWorkbook(&file, fill); err != nil {
		t.Fatal(err)
	}
	book, err := excelize.OpenReader(&file)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = book.Close() })
	return book
}

func TestWorkbookFormatsNumbersAndNeverTreatsTextAsFormula(t *testing.T) {
	row := []any{"=1+1", 7, 0.5, calendar.Date(0), calendar.DateOf(2026, time.March, 2)}
	figures := sheet{name: "a", rows: [][]any{{"heading"}, row}}
	book := reopen(t, func(book *excelize.File) error { return addFigures(book, []sheet{figures}) })

	rows, err := book.GetRows("a")
	if err != nil {
		t.Fatal(err)
	}
	if want := []string{"=1+1", "7", "0.50", "", "02/03/2026"}; !slices.Equal(rows[1], want) {
		t.Errorf("the row shows %q, want %q", rows[1], want)
	}
	if formula, err := book.GetCellFormula("a", "A2"); err != nil || formula != "" {
		t.Errorf("GetCellFormula(A2) = %q, %v, want no formula", formula, err)
	}
}
