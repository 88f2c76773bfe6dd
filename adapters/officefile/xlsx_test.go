package officefile

import (
	"archive/zip"
	"bytes"
	"errors"
	"io"
	"strconv"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"
)

func TestWorkbookWithManySmallElementsExceedsSizeLimit(t *testing.T) {
	manyParts := map[string]string{}
	for i := range maxParts + 1 {
		manyParts[strconv.Itoa(i)+"/"] = ""
	}
	for name, parts := range map[string]map[string]string{"sheets": workbookParts(maxSheets+1, "", ""), "parts": manyParts} {
		if _, err := Read([]byte(zipOf(t, parts)), staffList); !errors.Is(err, ErrLarge) {
			t.Errorf("Read of %s: %v; want ErrLarge", name, err)
		}
	}
}

func TestSheetsThatShareTheirContentAreRefused(t *testing.T) {
	parts := workbookParts(2, "", "<row><c><v>1</v></c></row>")
	parts["xl/workbook.xml"] = strings.Replace(parts["xl/workbook.xml"], `"r2"`, `"r1"`, 1)
	if got := describe(zipOf(t, parts)); got != ErrDamaged.Error() {
		t.Errorf("got %q", got)
	}
}

func TestWorkbookGivesDatesAndLeadingZerosButNeverRounds(t *testing.T) {
	file := excelize.NewFile()
	for cell, c := range map[string]struct {
		value  any
		format string
	}{"A1": {46083.375, "dd/mm/yyyy"}, "B1": {4, "00000"}, "C1": {0.5, "0"}, "D1": {50000, "#,##0"}, "E1": {"5", "d/m"}} {
		style, err := file.NewStyle(&excelize.Style{CustomNumFmt: &c.format})
		must(t, errors.Join(err, file.SetCellValue("Sheet1", cell, c.value), file.SetCellStyle("Sheet1", cell, cell, style)))
	}
	must(t, file.AddChartSheet("Chart", &excelize.Chart{Series: []excelize.ChartSeries{{Values: "Sheet1!$B$1:$D$1"}}}))
	content, err := file.WriteToBuffer()
	must(t, err)
	if got, want := describe(content.String()), "2026-03-02 09:00:00|00004|0.5|50000|5\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func zipOf(t testing.TB, parts map[string]string) string {
	t.Helper()
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for part, text := range parts {
		w, err := z.Create(part)
		if err == nil {
			_, err = io.WriteString(w, text)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return b.String()
}
