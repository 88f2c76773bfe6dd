package officefile

import (
	"bytes"
	"encoding/binary"
	"errors"
	"slices"
	"strings"
	"testing"
)

// workbookOf returns a workbook with one shared string, whose sheets all have the same name and content.
func workbookOf(t testing.TB, sheets int, name, shared, content string) string {
	t.Helper()
	return zipOf(t, map[string]string{
		"_rels/.rels":     `<Relationship Type="x/officeDocument" Target="book"/>`,
		"_rels/book.rels": `<Relationship Id="a" Target="sheet"/><Relationship Type="x/sharedStrings" Target="texts"/>`,
		"book":            strings.Repeat(`<sheet id="a" name="`+name+`"/>`, sheets),
		"texts":           "<si><t>" + shared + "</t></si>",
		"sheet":           content,
	})
}

func TestSizeLimitCountsAllSheetsAndCellsOfFileTogether(t *testing.T) {
	const (
		xml       = `<Workbook xmlns="urn:schemas-microsoft-com:office:spreadsheet">`
		row       = `<row><c><v>1</v></c></row>`
		sharedRow = `<row><c t="s"><v>0</v></c></row>`
		wideRow   = `<row><c r="IV1"><v>1</v></c></row>`
	)
	repeat := strings.Repeat
	long := repeat("a", 100_000)

	list := List{HasHeadings: func(*Book) bool { return false }}
	for name, file := range map[string]string{
		"a repeated shared string": workbookOf(t, 20, "", long, repeat(sharedRow, 20)),
		"a long merged cell":       workbookOf(t, 20, "", long, sharedRow+repeat(row, 20)+`<mergeCell ref="A1:A99"/>`),
		"stored and merged cells": workbookOf(t, 100, "", "",
			repeat(wideRow, 50)+repeat(row, 50)+`<mergeCell ref="IV50:IV100"/>`),
		"ranges in many sheets":   workbookOf(t, 1000, "", "", repeat(`<mergeCell ref="A1:A2"/>`, 1100)),
		"a cell of many pieces":   workbookOf(t, 1, "", "", "<c>"+repeat("<t>"+long+"</t>", 11)),
		"a string of many pieces": workbookOf(t, 1, "", repeat(long+"<t>", 11), ""),
		"many sheets in XML":      xml + repeat("<Worksheet/>", 300_000) + "</Workbook>",
		"many tables in HTML":     repeat("<table></table>", 300_000),
		"a row over many lines":   repeat(repeat(";", 800_000)+"\"\n\"", 3),
		"a cell over many lines":  `"` + repeat(long+"\n", 11),
	} {
		if _, err := list.Read([]byte(file)); !errors.Is(err, ErrLarge) {
			t.Errorf("%s: %v; want ErrLarge", name, err)
		}
	}
}

func TestLongSheetNameIsTruncated(t *testing.T) {
	book, err := ReadXLSX([]byte(workbookOf(t, 1, strings.Repeat("a", 100_000), "", "")))
	if err != nil {
		t.Fatal(err)
	}
	if size := len(book.Sheets[0].Name); size != maxAttribute {
		t.Errorf("the name has %d bytes", size)
	}
}

func TestXLSWorkbookWithTooManySheetsRangesOrContinuationRecordsIsRejected(t *testing.T) {
	record := func(id int, words ...int) (data []byte) {
		for _, word := range slices.Concat([]int{id, 2 * len(words)}, words) {
			data = binary.LittleEndian.AppendUint16(data, uint16(word))
		}
		return data
	}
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
		"continuations": {bytes.Repeat(record(recContinue), maxContinued), ErrDamaged},
	} {
		stream := slices.Concat(record(recBegin), c.records, record(recEnd))
		if _, err := readWorkbookStream(bytes.NewReader(stream)); !errors.Is(err, c.want) {
			t.Errorf("too many %s: %v; want %v", name, err, c.want)
		}
	}
}
