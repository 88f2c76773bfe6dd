package memberimport

import (
	"archive/zip"
	"fmt"
	"io"
	"runtime"
	"slices"
	"strings"
	"testing"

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

// paddedWorkbook returns a workbook of a few kB. Each sheet has 256 headings, and rows of one cell.
func (f *fixture) paddedWorkbook(sheets, rows int) string {
	headings := "<row><c><v>Code</v></c><c><v>Title</v></c>" + numbered("<c><v>r%d</v></c>", 254) + "</row>"
	var out strings.Builder
	archive := zip.NewWriter(&out)
	for name, text := range map[string]string{
		"_rels/.rels":     `<Relationship Type="x/officeDocument" Target="book"/>`,
		"_rels/book.rels": `<Relationship Id="a" Target="sheet"/>`,
		"book":            numbered(`<sheet id="a" name="S%d"/>`, sheets),
		"sheet":           headings + strings.Repeat("<row><c><v>1</v></c></row>", rows),
	} {
		part, err := archive.Create(name)
		f.must(err)
		_, err = io.WriteString(part, text)
		f.must(err)
	}
	f.must(archive.Close())
	return out.String()
}

func TestUploadIsRefusedAsTooLargeWhenItsFilesAndSheetsTogetherExceedSizeLimit(t *testing.T) {
	f := newFixture(t)
	mergedText := "<table><tr><td>Code<td>Login<tr><td rowspan=9999>" + strings.Repeat("a", maxCellBytes) +
		strings.Repeat("<tr>", 5000) + "</table>"

	for name, files := range map[string][]string{
		"padded rows":    {f.paddedWorkbook(2, 49_000)},
		"many sheets":    {f.paddedWorkbook(100, 100)},
		"two files":      slices.Repeat([]string{f.paddedWorkbook(1, 1000)}, 2),
		"merged text":    {mergedText},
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
