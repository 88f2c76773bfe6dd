package memberimport

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"github.com/motcua/motcua/engine/domain/source"
)

const staffHeadings = "Code,Login,Name,Unit,Roles\n"

// numbered repeats a format with the numbers from 1.
func numbered(format string, times int) string {
	var text strings.Builder
	for i := range times {
		fmt.Fprintf(&text, format, i+1)
	}
	return text.String()
}

// paddedWorkbook returns a small workbook. Each sheet has 256 headings, and rows of one cell.
func (f *fixture) paddedWorkbook(sheets, rows int) string {
	headings := strings.Fields("Code Title" + numbered(" r%d", 254))
	book := excelize.NewFile()
	for i := range sheets {
		name := fmt.Sprint("Sheet", i+1)
		_, err := book.NewSheet(name)
		f.must(err)
		f.must(book.SetSheetRow(name, "A1", &headings))
		f.must(book.SetSheetCol(name, "A2", new(slices.Repeat([]int{1}, rows))))
	}
	out, err := book.WriteToBuffer()
	f.must(err)
	return out.String()
}

func TestUploadIsRefusedAsTooLargeWhenItsFilesAndSheetsTogetherExceedSizeLimit(t *testing.T) {
	f := newFixture(t)

	for name, files := range map[string][]string{
		"padded rows":    {f.paddedWorkbook(2, 5000)},
		"many sheets":    {f.paddedWorkbook(20, 100)},
		"two files":      slices.Repeat([]string{f.paddedWorkbook(1, 1000)}, 2),
		"long text":      {"Code,Login\n" + strings.Repeat(strings.Repeat("a", maxCellBytes)+"\n", 5000)},
		"many districts": {"Code,Title\n" + strings.Repeat("1,A\n", 6000)},
	} {
		lastFile := string(rune('a' + len(files) - 1))
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		f.expectRefusal(files, lastFile+": the workbook is too large")
		runtime.ReadMemStats(&after)

		if allocated := (after.TotalAlloc - before.TotalAlloc) >> 20; allocated > 150 {
			t.Errorf("%s: %d MiB were allocated", name, allocated)
		}
	}
	f.expectDistricts("tinh")
}

func TestSheetsWith200DistrictsAnd40000OfficersAreReadWithinSizeLimit(t *testing.T) {
	const officer = "17611,can.bo.%d,Nguyễn Thị Thu Hà,Phòng Văn hóa - Xã hội,officer\n"
	rows := readBook([]source.File{
		{Name: "a", Text: []byte("Code,Title\n" + numbered("%d,Xã Tân An\n", 200))},
		{Name: "b", Text: []byte(staffHeadings + numbered(officer, 40_000))},
	})
	if len(rows.staff) != 40_000 || len(rows.diagnostics) > 0 {
		t.Errorf("%d officers, and the faults %v", len(rows.staff), rows.diagnostics)
	}
}

func TestAtMost100DiagnosticsAreReported(t *testing.T) {
	f := newFixture(t)
	var hundred []string
	for line := 2; line <= 101; line++ {
		hundred = append(hundred, fmt.Sprintf("a, row %d: ", line))
	}
	andMore := slices.Concat(hundred, []string{"the list is incomplete; only the first 100 items are shown"})

	f.expectRefusal([]string{staffHeadings + numbered("9,u%d,An,Ủy ban,signer\n", 100)}, hundred...)
	f.expectRefusal([]string{staffHeadings + numbered("9,u%d,An,Ủy ban,signer\n", 101)}, andMore...)
	f.expectRefusal([]string{staffHeadings + numbered("9,u%d,An,Ủy ban,x\n", 300), "Code,Title\n9,A\n"}, andMore...)
	f.expectRefusal([]string{"Code,Title\n" + numbered("%d,\n", 3000)}, andMore...)
}

func TestDiagnosticQuotesOnlyStartOfLongCell(t *testing.T) {
	sheet := "Code,Title\n9,A" + strings.Repeat(","+strings.Repeat("ễ", 600), 200) + "\n"
	newFixture(t).expectRefusal([]string{sheet}, "a, row 2: “"+strings.Repeat("ễ", 200)+"…” is in a column without a heading")
}

func TestSheetThatLostVietnameseLettersIsRefused(t *testing.T) {
	f := newFixture(t)
	f.expectRefusal([]string{"Code,Title\r\n00025,Ph??ng H\xf2a L?c\r\n"}, "a: line 2 is not UTF-8 text")
	f.expectRefusal([]string{"Code,Title\r\n00025,Ph??ng Hòa L?c\r\n"}, "a: row 2 lost Vietnamese letters")
	f.expectRefusal([]string{"Code,Title\r\n00025,Xã M? An\r\n"}, "a, row 2: “Xã M? An” lost Vietnamese letters")
	f.expectDistricts("tinh")
}
