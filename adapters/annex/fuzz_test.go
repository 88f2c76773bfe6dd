package annex

import (
	"bytes"
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
)

// seedAnnex has a second column of times, phases, another office, a wait, alternatives and a note.
const seedAnnex = `CẤP XÃ
1. Cấp phép (Mã TTHC: 1.000001)
TT,Công việc,Người thực hiện,Thời gian (ngày),Thời gian ở miền núi
I,Giai đoạn 1,,3,4
1,Tiếp nhận,Bộ phận Một cửa,1,1
2,- Tính thuế,Cơ quan thuế,2,3
,Nộp thuế,,không tính,
II,Giai đoạn 2,,2,2
1,Trường hợp có đơn,Chuyên viên,1,1
2,Trường hợp không có đơn,Chuyên viên,1,1
3,Ký,Chủ tịch UBND xã,1,1
,Tổng,,5,6
Ghi chú: =1+1
`

// seedWorksheet returns the worksheet that is guessed from seedAnnex, as CSV.
func seedWorksheet(f *testing.F) string {
	f.Helper()
	report, err := Read(context.Background(), []byte(seedAnnex), Options{Lang: i18n.EN})
	if err != nil {
		f.Fatal(err)
	}
	return string(report.Worksheet.csv())
}

// checkImport checks that a file is either rejected with a readable error, or yields procedures that compile. Importing
// the resulting worksheet, in either file format, must give the same procedures.
func checkImport(t *testing.T, content string) {
	opts := Options{Lang: i18n.VI, Accept: true}
	report, err := Read(t.Context(), []byte(content), opts)
	if err != nil {
		if _, isInWords := errors.AsType[i18n.Error](err); !isInWords {
			t.Fatal(err)
		}
		return
	}

	for _, p := range report.Procedures {
		if machine, _, diags := source.Procedure("", p.Text, nil); machine == nil {
			t.Fatalf("the imported procedure does not compile: %v\n%s", diags, p.Text)
		}
	}

	for _, name := range []string{"w.csv", "w.xlsx"} {
		again, err := Read(t.Context(), fileOf(t, report.Worksheet, name, i18n.VI), opts)
		if err != nil {
			t.Fatalf("%s is refused: %v\n%s", name, err, report.Worksheet.csv())
		}
		if first, second := allTexts(report), allTexts(again); !bytes.Equal(first, second) {
			t.Fatalf("%s builds\n%s\ninstead of\n%s", name, second, first)
		}
	}
}

// allTexts returns the files of all procedures, one after another.
func allTexts(report *Report) []byte {
	var texts []byte
	for _, p := range report.Procedures {
		texts = append(texts, p.Text...)
	}
	return texts
}

// FuzzWorksheet imports a worksheet in CSV. The heading row is not fuzzed, because otherwise most inputs would be read
// as an annex.
func FuzzWorksheet(f *testing.F) {
	for _, text := range []string{seedWorksheet(f), string(answeredSheet().csv())} {
		_, rows, _ := strings.Cut(text, "\n")
		f.Add(rows)
	}
	f.Add(",,ý nghĩa cột,,,,,,,thời hạn:đảo\n,,Bước,cấp xã,người ký,X,,x,,'=1\n7\n")
	f.Fuzz(func(t *testing.T, rows string) { checkImport(t, sheetHeading+rows) })
}

// FuzzWorkbook fuzzes the XML of a worksheet's rows. It builds the ZIP archive itself, because a mutated archive would
// merely fail its checksum.
func FuzzWorkbook(f *testing.F) {
	var seed strings.Builder
	_, rows, _ := strings.Cut(seedWorksheet(f), "\n")
	for line := range strings.Lines(rows) {
		seed.WriteString(xlsxRow(line))
	}
	f.Add(seed.String())
	f.Add(`<row r="4" hidden="1"><c r="C4" t="str"><f>A1</f><v>note</v></c><c r="J4"><v>0.10000000000000001</v></c></row>` +
		`<row><c r="K5" t="s"><v>0</v></c></row><mergeCell ref="J4:K9"/>`)
	f.Fuzz(func(t *testing.T, rows string) { checkImport(t, xlsxOf(t, once(xlsxRow(sheetHeading)), once(rows))) })
}

// FuzzAnnex imports an annex as plain text, or as the body of a Word document.
func FuzzAnnex(f *testing.F) {
	var table strings.Builder
	for line := range strings.Lines(seedAnnex) {
		table.WriteString("<w:tr>")
		for text := range strings.SplitSeq(line, ",") {
			table.WriteString(docxCell("", text))
		}
		table.WriteString("</w:tr>")
	}
	table.WriteString("<w:tr>" + docxCell(`<w:gridSpan w:val="2"/><w:vMerge/>`, "") + docxCell("", "a") + "</w:tr>")

	f.Add(seedAnnex, false)
	f.Add(strings.ReplaceAll(seedAnnex, ",", "\t"), false)
	f.Add("<w:tbl>"+table.String()+"</w:tbl>", true)
	f.Fuzz(func(t *testing.T, content string, isWord bool) {
		if isWord {
			content = docxOf(t, once(content))
		}
		checkImport(t, content)
	})
}
