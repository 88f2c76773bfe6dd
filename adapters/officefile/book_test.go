package officefile

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
)

// workbookOf returns a workbook with one shared string, whose sheets all have the same content: rows, and then any
// merged ranges.
func workbookOf(t testing.TB, sheets int, shared, content string) string {
	t.Helper()
	return zipOf(t, workbookParts(sheets, shared, content))
}

func workbookParts(sheets int, shared, content string) map[string]string {
	const (
		office        = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
		main          = ` xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main" xmlns:r="` + office + `">`
		relationships = `<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships">`
	)
	rows, merged, hasMerged := strings.Cut(content, "<mergeCell ")
	if hasMerged {
		merged = "<mergeCells><mergeCell " + merged + "</mergeCells>"
	}
	parts := map[string]string{
		"_rels/.rels":          relationships + `<Relationship Type="` + office + `/officeDocument" Target="xl/workbook.xml"/></Relationships>`,
		"xl/sharedStrings.xml": "<sst" + main + "<si><t>" + shared + "</t></si></sst>",
	}

	var list, links string
	for i := 1; i <= sheets; i++ {
		list += fmt.Sprintf(`<sheet name="S%d" sheetId="%[1]d" r:id="r%[1]d"/>`, i)
		links += fmt.Sprintf(`<Relationship Id="r%d" Target="sheet%[1]d.xml"/>`, i)
		parts[fmt.Sprintf("xl/sheet%d.xml", i)] = "<worksheet" + main + "<sheetData>" + rows + "</sheetData>" + merged + "</worksheet>"
	}
	parts["xl/workbook.xml"] = "<workbook" + main + "<sheets>" + list + "</sheets></workbook>"
	parts["xl/_rels/workbook.xml.rels"] = relationships + links + "</Relationships>"
	return parts
}

func TestSizeLimitCountsAllSheetsAndCellsOfFileTogether(t *testing.T) {
	const (
		row       = `<row><c><v>1</v></c></row>`
		sharedRow = `<row><c t="s"><v>0</v></c></row>`
		wideRow   = `<row r="50"><c r="IV50"><v>1</v></c></row>`
	)
	repeat := strings.Repeat
	long := repeat("a", 100_000)
	ranges := ""
	for _, column := range "ABCDEFGHIJKLMNOPQRST" {
		ranges += fmt.Sprintf(`<mergeCell ref="%c1:%[1]c2"/>`, column)
	}

	for name, file := range map[string]string{
		"a repeated shared string": workbookOf(t, 20, long, repeat(sharedRow, 20)),
		"a long merged cell":       workbookOf(t, 20, long, sharedRow+repeat(row, 20)+`<mergeCell ref="A1:A99"/>`),
		"stored and merged cells":  workbookOf(t, 3, "", wideRow+repeat(row, 3000)+`<mergeCell ref="IV50:IV9999"/>`),
		"ranges in many sheets":    workbookOf(t, 1000, "", ranges),
		"a string of many pieces":  workbookOf(t, 1, repeat(long+"</t><r><t>"+long+"</t></r><t>", 11), sharedRow),
		"a row over many lines":    repeat(repeat(";", 800_000)+"\"\n\"", 3),
		"a cell over many lines":   `"` + repeat(long+"\n", 11) + `"`,
	} {
		if _, err := Read([]byte(file), staffList); !errors.Is(err, ErrLarge) {
			t.Errorf("%s: %v; want ErrLarge", name, err)
		}
	}
}

// record returns a record of an .xls file that holds 16-bit words.
func record(id int, words ...int) (data []byte) {
	for _, word := range slices.Concat([]int{id, 2 * len(words)}, words) {
		data = binary.LittleEndian.AppendUint16(data, uint16(word))
	}
	return data
}

func TestXLSWorkbookWithTooManySheetsRangesOrContinuationRecordsIsRejected(t *testing.T) {
	var sheets []byte
	for offset := range maxSheets + 1 {
		sheets = append(sheets, record(recSheet, offset, 0, 0, 0)...)
	}

	for name, c := range map[string]struct {
		records []byte
		want    error
	}{
		"sheets":        {sheets, ErrLarge},
		"ranges":        {bytes.Repeat(record(recMerged, 1, 0, 1, 0, 0), 1_100_000), ErrLarge},
		"levels":        {bytes.Repeat(record(recBegin), maxDepth), ErrLarge},
		"continuations": {bytes.Repeat(record(recContinue), maxContinued), ErrDamaged},
	} {
		stream := slices.Concat(record(recBegin), c.records, record(recEnd))
		if _, err := readWorkbookStream(bytes.NewReader(stream)); !errors.Is(err, c.want) {
			t.Errorf("too many %s: %v; want %v", name, err, c.want)
		}
	}
}
