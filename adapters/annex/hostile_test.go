package annex

import (
	"archive/zip"
	"bytes"
	"context"
	"errors"
	"io"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/i18n"
)

// repeated is a piece of XML and the number of times to write it.
type repeated struct {
	xml   string
	times int
}

func once(xml string) repeated { return repeated{xml, 1} }

// packed returns a ZIP archive with some small parts, and one at path that consists of the pieces.
func packed(t testing.TB, parts map[string]string, path string, pieces []repeated) string {
	t.Helper()
	var out bytes.Buffer
	archive := zip.NewWriter(&out)
	write := func(path string, pieces ...repeated) {
		part, err := archive.Create(path)
		if err != nil {
			t.Fatal(err)
		}
		for _, piece := range pieces {
			for range piece.times {
				_, _ = io.WriteString(part, piece.xml) // Close reports any error
			}
		}
	}

	for name, xml := range parts {
		write(name, once(xml))
	}
	write(path, pieces...)
	if err := archive.Close(); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

// docxOf returns a Word document whose body consists of the pieces.
func docxOf(t testing.TB, body ...repeated) string {
	t.Helper()
	parts := map[string]string{"_rels/.rels": `<Relationship Id="a" Type="x/officeDocument" Target="word/document.xml"/>`}
	return packed(t, parts, "word/document.xml", append(body, once("</w:body>")))
}

// xlsxOf returns a workbook whose only sheet consists of the pieces. Merged ranges must come last. A plain <row> gets
// the next number.
func xlsxOf(t testing.TB, sheet ...repeated) string {
	t.Helper()
	const office = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
	relationship := func(kind, target string) string {
		return `<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships">` +
			`<Relationship Id="a" Type="` + office + "/" + kind + `" Target="` + target + `"/></Relationships>`
	}
	const main = ` xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main" xmlns:r="` + office + `">`
	parts := map[string]string{
		"_rels/.rels":                relationship("officeDocument", "xl/workbook.xml"),
		"xl/workbook.xml":            "<workbook" + main + `<sheets><sheet name="A" sheetId="1" r:id="a"/></sheets></workbook>`,
		"xl/_rels/workbook.xml.rels": relationship("worksheet", "sheet.xml"),
	}

	var content strings.Builder
	for _, piece := range sheet {
		content.WriteString(strings.Repeat(piece.xml, piece.times))
	}
	rows, merged, hasMerged := strings.Cut(content.String(), "<mergeCell ")
	if hasMerged {
		merged = "<mergeCells><mergeCell " + merged + "</mergeCells>"
	}
	pieces := []repeated{once("<worksheet" + main + "<sheetData>")}
	for i, row := range strings.Split(rows, "<row>") {
		if i > 0 {
			row = `<row r="` + strconv.Itoa(i) + `">` + row
		}
		pieces = append(pieces, once(row))
	}
	return packed(t, parts, "xl/sheet.xml", append(pieces, once("</sheetData>"+merged+"</worksheet>")))
}

// xlsxRow returns a row of a sheet with the cells of a line of CSV, which has no quotes.
func xlsxRow(line string) string {
	const start, end = `<c t="inlineStr"><is><t>`, `</t></is></c>`
	return "<row>" + start + strings.ReplaceAll(strings.TrimSpace(line), ",", end+start) + end + "</row>"
}

// docxCell returns a cell of a Word table with some properties.
func docxCell(properties, text string) string {
	return "<w:tc><w:tcPr>" + properties + "</w:tcPr><w:p><w:t>" + text + "</w:t></w:p></w:tc>"
}

const sheetHeading = "line,key,kind,at,owner,decides,issues,checked,question\n"

// allocated imports a file and returns the total number of bytes allocated, including those that were freed again.
func allocated(content string) (size uint64, err error) {
	file := []byte(content)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	_, err = Read(context.Background(), file, Options{Lang: i18n.EN})
	runtime.ReadMemStats(&after)
	return after.TotalAlloc - before.TotalAlloc, err
}

func TestHostileFileTakesBoundedMemory(t *testing.T) {
	testenv.NeedFull(t)
	const large, damaged = "too large", "damaged"
	long := strings.Repeat("ễ ", maxCell/2)
	smallTable := marked(KindTitle, "1.1,Cấp lại") + marked(KindStep, "1,Ký,Ai")
	heading := once(xlsxRow(sheetHeading))
	table, endTable := once("<w:tbl>"), once("</w:tbl>")
	document := docxOf(t, once("<w:p><w:t>a</w:t></w:p>"))

	// want is a part of the error, or "" for a file that is odd but small enough to be read.
	for name, c := range map[string]struct{ content, want string }{
		"a zip bomb":          {docxOf(t, repeated{"<a>" + strings.Repeat(" ", 1<<16), 2100}), large},
		"a text without end":  {docxOf(t, repeated{strings.Repeat("a", 1<<16), 100}), damaged},
		"endless attributes":  {docxOf(t, once("<w:p"), repeated{strings.Repeat(" a", 1<<16), 200}), damaged},
		"a cut archive":       {document[:len(document)/2], damaged},
		"a table without end": {docxOf(t, table, once("<w:tr>"+docxCell("", "a")+"</w:tr>")), damaged},
		"endless cells":       {docxOf(t, table, repeated{"</w:tc>", 600_000}), large},
		"endless spans": {docxOf(t, table, repeated{
			`<w:tr><w:gridBefore w:val="2000000000"/>` + docxCell(`<w:gridSpan w:val="9000000000000000000"/>`, "a") +
				docxCell(`<w:gridSpan w:val="-7"/>`, "b") + "</w:tr>", 1000,
		}, endTable), ""},
		"a long cell of Word, merged downwards": {docxOf(t, table,
			once("<w:tr>"+docxCell(`<w:vMerge w:val="restart"/>`, long)+"</w:tr>"),
			repeated{"<w:tr>" + docxCell("<w:vMerge/>", "") + docxCell("", "1") + "</w:tr>", 5000},
			endTable), large},
		"a long cell of a worksheet, merged downwards": {xlsxOf(t, heading,
			once(xlsxRow(",,note,,,,,,,"+long)), repeated{xlsxRow("1"), 5000}, once(`<mergeCell ref="J2:J1048576"/>`)), large},
		"a long cell of a catalogue sheet, merged downwards": {xlsxOf(t,
			once(xlsxRow("Code,Title,Sector,Decision,Division,Time limit,Fee,Documents")),
			once(xlsxRow("1,"+long)), repeated{xlsxRow("1"), 3000}, once(`<mergeCell ref="B2:B9999"/>`)), large},
		"a merged cell far to the right": {xlsxOf(t,
			once(`<row><c r="IV1"><v>1</v></c></row>`), repeated{xlsxRow("1"), 200_000}, once(`<mergeCell ref="IV1:IV1048576"/>`)), large},
		"all merged over all": {xlsxOf(t,
			repeated{xlsxRow("1"), 1000}, repeated{`<mergeCell ref="A1:XFD1048576"/>`, 10_000}), damaged},
		"a row far below":             {xlsxOf(t, heading, once(`<row r="9000000000000"><c><v>1</v></c></row>`)), large},
		"rows out of order":           {xlsxOf(t, heading, once(`<row r="-1"><c><v>1</v></c></row>`)), damaged},
		"too many rows":               {xlsxOf(t, repeated{xlsxRow("1"), maxRows + 1}), large},
		"a wide row of a workbook":    {xlsxOf(t, heading, once(xlsxRow(",,note,,,,,,"+strings.Repeat(",a", 16_000)))), ""},
		"a wide row of text":          {sheetHeading + ",,note,,,,,," + strings.Repeat(",a", 100_000), ""},
		"a row over many lines":       {sheetHeading + strings.Repeat(strings.Repeat(",", 1<<19)+"\"\n\"", 20), large},
		"too many tables":             {markedHeading + strings.Repeat(smallTable, maxTables+1), "more than 5000 tables"},
		"a long parent of many cases": {markedHeading + marked(KindTitle, "1,"+long) + strings.Repeat(smallTable, 3000), large},
		"a long actor of many tables": {markedHeading + marked(KindActor, "Ai,"+long) + strings.Repeat(smallTable, 3000), large},
		"a line without end":          {strings.Repeat("a", 2<<20), large},
		"lines without end":           {sheetHeading + strings.Repeat("1\n", 1<<20), large},
		"another archive":             {packed(t, nil, "a", nil), "save it as .docx"},
		"a cut Office 97 file":        {"\xD0\xCF\x11\xE0" + strings.Repeat("\x00", 600), "damaged"},
		"a PDF":                       {"%PDF-1.7\n", "save it as .docx"},
	} {
		size, err := allocated(c.content)
		_, isInWords := errors.AsType[i18n.Error](err)
		if c.want == "" && err != nil {
			t.Errorf("importing %s: %v; want no error", name, err)
		}
		if c.want != "" && (!isInWords || !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%s: %v, want %q", name, err, c.want)
		}

		const most = 256 << 20
		if size > most {
			t.Errorf("%s allocates %d MiB", name, size>>20)
		}
	}
}

const (
	tableHeading = "TT,Công việc,Người thực hiện,Thời gian\n"
	// markedHeading is the start of a worksheet, up to the meanings of its first heading.
	markedHeading = sheetHeading + ",,heading,,,,,,," + tableHeading + ",,columns,,,,,,,number,duty,actor,time\n"
)

// marked returns a CSV row of a worksheet, with the given kind and the given cells of the annex.
func marked(kind Kind, cells string) string { return ",," + string(kind) + ",,,,,,," + cells + "\n" }

// A quadratic algorithm would allocate 16 times as much memory for 4 times as many rows.
func TestImportAllocationsGrowLinearlyWithFileSize(t *testing.T) {
	testenv.NeedFull(t)
	const step = "1,Ký,Chủ tịch,1 ngày\n"

	// Each file is a start and a repeated part, in which # stands for the number of the repetition.
	for name, c := range map[string]struct{ start, part string }{
		"steps of one table":   {tableHeading, "Bước #,Xét,Công chức #,1 ngày\n"},
		"notes with times":     {tableHeading + step, ",Chờ,,# ngày\n2,Xét,Công chức,1 ngày\n"},
		"different headings":   {"", "TT,Việc #,Ai,Thời gian\n"},
		"equal titles":         {markedHeading, marked(KindTitle, "1. Cấp phép") + marked(KindStep, "1,Ký,Chủ tịch")},
		"titles without steps": {markedHeading, marked(KindTitle, "1.# Cấp phép")},
		"waits":                {markedHeading + marked(KindStep, "1,Ký,Chủ tịch,1 ngày"), marked(KindWait, ",Chờ #")},
	} {
		file := func(repetitions int) string {
			text := []string{c.start}
			for i := range repetitions {
				text = append(text, strings.ReplaceAll(c.part, "#", strconv.Itoa(i+1)))
			}
			return strings.Join(text, "")
		}

		small, err := allocated(file(1000))
		must(t, err)
		large, err := allocated(file(4000))
		must(t, err)
		if large > 6*small {
			t.Errorf("%s: 4 times the rows allocate %d times as much", name, large/small)
		}
	}
}

// The rules that compare rows with each other allocate nothing, so allocations do not reveal their cost. This test
// checks instead that the number of rows is limited.
func TestOverlongTableIsLeftOutUnlessExcessRowsAreTrailingNotes(t *testing.T) {
	start := markedHeading + marked(KindTitle, "1. Cấp phép")
	step := marked(KindStep, "1,Ký,Chủ tịch,1 ngày")
	notes := strings.Repeat(marked(KindNote, "Mẫu đơn"), 1000)

	report, err := Read(t.Context(), []byte(start+step+notes+step), Options{Lang: i18n.EN})
	must(t, err)
	if len(report.LeftOut) != 1 || !strings.Contains(report.LeftOut[0].Why, "the table is too long") {
		t.Errorf("with notes between its steps, the table is not left out: %v", report.LeftOut)
	}

	report, err = Read(t.Context(), []byte(start+step+notes), Options{Lang: i18n.EN})
	must(t, err)
	if len(report.Procedures) != 1 {
		t.Errorf("with notes after its steps, the table is left out: %v", report.LeftOut)
	}
	if rows := len(report.Worksheet.structure("").tables[0].rows); rows != 1+maxClosingNotes {
		t.Errorf("the table has %d rows", rows)
	}
}

func TestDeeplyNestedTitlesGiveTableAtMostSevenParentTitles(t *testing.T) {
	text := markedHeading
	for depth := range 100 {
		text += marked(KindTitle, "Bước 1"+strings.Repeat(".1", depth)+" Cấp phép")
	}
	sheet, _, err := readWorksheet(bookOf(t, []byte(text+marked(KindStep, "1,Ký,Chủ tịch,1 ngày"))))
	must(t, err)
	if parents := len(sheet.structure("").tables[0].parents); parents != 7 {
		t.Errorf("the case has %d parents", parents)
	}
}

func TestWorksheetCellWithManyQuestionsIsCappedInSize(t *testing.T) {
	question := Question{Text: "Which is right?", Rows: []int{0}}
	sheet := &Worksheet{Rows: []Row{{}}}
	sheet.showQuestions(slices.Repeat([]Question{question}, maxTables))
	if size := len(sheet.Rows[0].Question); size > maxCell+len(question.Text) {
		t.Errorf("the cell has %d bytes", size)
	}
}

func TestWorksheetTableWithoutColumnHeadingRowIsReportedAsLeftOut(t *testing.T) {
	text := sheetHeading + marked(KindTitle, "1. Cấp phép (3 ngày)") + marked(KindStep, "Ký")
	report, err := Read(t.Context(), []byte(text), Options{Lang: i18n.EN})
	must(t, err)
	if len(report.Procedures) != 0 || len(report.LeftOut) != 1 {
		t.Errorf("procedures %v, left out %v", report.Procedures, report.LeftOut)
	}
}

func TestReportListsAtMost100Diagnostics(t *testing.T) {
	report := &Report{
		LeftOut:   slices.Repeat([]LeftOut{{Why: "no code"}}, 130),
		Questions: slices.Repeat([]Question{{Text: "Which?"}}, 101),
	}
	text := report.Text(i18n.EN)
	for part, want := range map[string]int{
		"no code": 100, "and 30 more": 1, "Left out: 130": 1, "Which?": 100, "and 1 more": 1,
	} {
		if got := strings.Count(text, part); got != want {
			t.Errorf("%q occurs %d times, want %d", part, got, want)
		}
	}
}
