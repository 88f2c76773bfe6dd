package annex

import (
	"bytes"
	"encoding/csv"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/xuri/excelize/v2"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/adapters/officefile"
	"github.com/motcua/motcua/engine/i18n"
)

// answeredSheet returns a worksheet with every kind of annotation, and with texts that a spreadsheet program could
// mistake for numbers or formulas. In a file, Rows[i] is in row i+2.
func answeredSheet() *Worksheet {
	return &Worksheet{Rows: []Row{
		{Line: 4, Key: "k1", Kind: KindActor, At: "commune", Owner: "officer@kinh_te", Cells: []string{"Đầu mối"}},
		{Line: 1, Key: "k2", Kind: KindTitle, Cells: []string{"1. Cấp phép chặt hạ, dịch chuyển cây xanh (1.000001)"}},
		{Line: 2, Key: "k3", Kind: KindHeading, Cells: []string{"TT", "Công việc", "Ai", "Thời gian (ngày)", "Đảo", "Ghi chú"}},
		{Line: 2, Kind: KindColumns, IsChecked: true, Cells: []string{"number", "duty", "actor", "time", "time:island", "-"}},
		{Line: 3, Key: "k4", Kind: KindStep, Owner: "one_stop", Cells: []string{"01", "- Nhận; + ghi \"sổ\"", "Một cửa", "0,5", "1/2", "=1+1"}},
		{Line: 4, Key: "k5", Kind: KindStep, At: "thue", Issues: "@Thông báo", Cells: []string{"3.10", "bước", "Đầu mối", "02", "3", "-5"}},
		{Kind: KindWait, Owner: "applicant", Question: "Ai chờ?", Cells: []string{"", "Nộp thuế <&>"}},
		{Line: 6, Key: "k6", Kind: KindStep, Decides: true, Cells: []string{"4", "Ký", "Chủ tịch", "1", "1", "+1"}},
	}}
}

func fileOf(t testing.TB, w *Worksheet, name string, lang i18n.Lang) []byte {
	t.Helper()
	content, err := w.File(name, lang)
	if err != nil {
		t.Fatal(err)
	}
	return content
}

func bookOf(t testing.TB, content []byte) *officefile.Book {
	t.Helper()
	book, err := readBook(content)
	must(t, err)
	return book
}

// checkReadsAs fails the test unless content is a worksheet with the rows of want. Questions are not compared.
func checkReadsAs(t *testing.T, content []byte, want *Worksheet) {
	t.Helper()
	got, isWorksheet, err := readWorksheet(bookOf(t, content))
	must(t, err)
	if !isWorksheet {
		t.Fatal("the file is not recognised")
	}

	want = &Worksheet{Rows: slices.Clone(want.Rows)}
	for i := range want.Rows {
		want.Rows[i].Question = ""
	}
	if diff := cmp.Diff(filledCells(want), filledCells(got)); diff != "" {
		t.Errorf("cells from readWorksheet (-want +got):\n%s", diff)
	}
}

// filledCells returns the records of a worksheet without the empty cells at their ends.
func filledCells(w *Worksheet) [][]string {
	records := w.Records()
	for i := range records {
		records[i] = trimCells(records[i])
	}
	return records
}

// openWorkbook opens the workbook of answeredSheet as a spreadsheet program would.
func openWorkbook(t *testing.T, lang i18n.Lang) (book *excelize.File, sheet string) {
	t.Helper()
	book, err := excelize.OpenReader(bytes.NewReader(fileOf(t, answeredSheet(), "w.xlsx", lang)))
	must(t, err)
	t.Cleanup(func() { must(t, book.Close()) })
	return book, book.GetSheetName(0)
}

func saved(t *testing.T, book *excelize.File) []byte {
	t.Helper()
	out, err := book.WriteToBuffer()
	must(t, err)
	return out.Bytes()
}

func TestWorksheetFileRoundTrips(t *testing.T) {
	for _, name := range []string{"w.csv", "W.XLSX"} {
		for _, lang := range []i18n.Lang{i18n.VI, i18n.EN} {
			checkReadsAs(t, fileOf(t, answeredSheet(), name, lang), answeredSheet())
		}
	}
	if _, err := answeredSheet().File("w.ods", i18n.EN); err == nil {
		t.Error("an unknown ending is accepted")
	}
}

func TestWorksheetCSVIsEnglishAndHasNoFormula(t *testing.T) {
	text := string(fileOf(t, answeredSheet(), "w.csv", i18n.VI))
	for _, want := range []string{
		"\ufeffline,key,kind,at,owner,decides,issues,checked,question",
		",columns,,,,,x,,number,duty,actor,time,time:island,'-\n",
		`,01,"'- Nhận;' + ghi ""sổ""",Một cửa,"0,5",1/2,'=1+1` + "\n",
		",'@Thông báo,",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("no %q in\n%s", want, text)
		}
	}
}

// Officers keep their workbooks, so later releases must still accept these words.
func TestVietnameseWorkbookHasVietnameseHeadingsAndKeywords(t *testing.T) {
	book, sheet := openWorkbook(t, i18n.VI)
	rows, err := book.GetRows(sheet)
	must(t, err)
	for row, want := range map[int]string{
		1: "dòng|mã dòng|loại dòng|cơ quan|vai trò|quyết định|kết quả trung gian|đã kiểm tra|câu hỏi",
		2: "4|k1|người thực hiện|cấp xã|chuyên viên@kinh_te|||||Đầu mối",
		5: "2||ý nghĩa cột|||||x||số thứ tự|công việc|người thực hiện|thời hạn|thời hạn:island|-",
		8: "||chờ||người nộp hồ sơ||||Ai chờ?||Nộp thuế <&>",
	} {
		if got := strings.TrimRight(strings.Join(rows[row-1], "|"), "|"); got != want {
			t.Errorf("row %d is %s, want %s", row, got, want)
		}
	}
}

func TestWorkbookHasFrozenHeadingHighlightsAndDropDownLists(t *testing.T) {
	book, sheet := openWorkbook(t, i18n.EN)
	panes, err := book.GetPanes(sheet)
	must(t, err)
	if !panes.Freeze || panes.YSplit != 1 {
		t.Errorf("the heading is not frozen: %+v", panes)
	}

	// J6 is "01", O6 is "=1+1", K8 has a question, and M20 is in a row that the officer may add.
	for cell, isTinted := range map[string]bool{"J6": false, "O6": false, "K8": true, "M20": false} {
		formula, err := book.GetCellFormula(sheet, cell)
		must(t, err)
		id, err := book.GetCellStyle(sheet, cell)
		must(t, err)
		style, err := book.GetStyle(id)
		must(t, err)

		const textFormat = 49
		if formula != "" || style.NumFmt != textFormat || !style.Alignment.WrapText {
			t.Errorf("%s is no wrapped text: formula %q, %+v", cell, formula, style)
		}
		if hasFill := style.Fill.Pattern != 0; hasFill != isTinted {
			t.Errorf("%s has the fill %+v", cell, style.Fill)
		}
	}

	validations, err := book.GetDataValidations(sheet)
	must(t, err)
	choices := map[string]string{}
	for _, v := range validations {
		choices[v.Sqref] = strings.Trim(v.Formula1, `"`)
	}
	for cells, want := range map[string]string{
		"C2:C1048576": "title,heading,phase,step,alternative,wait,total,note,columns,actor",
		"D2:D1048576": "commune,thue",
		"E2:E1048576": "one_stop,officer,head,signer,clerk,applicant,date,officer@kinh_te",
		"H2:H1048576": "x",
		"N5":          "number,duty,actor,time,time:remote,-,time:island",
	} {
		if choices[cells] != want {
			t.Errorf("%s offers %q, want %q", cells, choices[cells], want)
		}
	}
}

func TestWorksheetIsReadBackAfterEditingCellsRowsAndSheetsInExcel(t *testing.T) {
	book, sheet := openWorkbook(t, i18n.VI)
	must(t, book.SetCellStr(sheet, "C8", "Ghi chú "))
	must(t, book.SetCellStr(sheet, "E8", ""))
	must(t, book.SetCellStr(sheet, "E7", "Head@kinh_te"))
	must(t, book.SetCellDefault(sheet, "M9", "1.1000000000000001"))
	must(t, book.SetRowVisible(sheet, 6, false)) // as a filter does
	must(t, book.InsertRows(sheet, 7, 2))
	_, err := book.NewSheet("Nháp")
	must(t, err)
	must(t, book.SetCellStr("Nháp", "A1", "hỏi lại Sở"))
	must(t, book.MoveSheet("Nháp", sheet))

	want := answeredSheet()
	want.Rows[6].Kind = KindNote
	want.Rows[6].Owner = ""
	want.Rows[5].Owner = "head@kinh_te"
	want.Rows[7].Cells[3] = "1.1"
	checkReadsAs(t, saved(t, book), want)
}

func TestWorksheetIsReadBackAfterExportToCSVOrUnicodeText(t *testing.T) {
	book, sheet := openWorkbook(t, i18n.VI)
	rows, err := book.GetRows(sheet)
	must(t, err)
	delimited := func(separator rune) string {
		var out strings.Builder
		table := csv.NewWriter(&out)
		table.Comma = separator
		table.UseCRLF = true
		must(t, table.WriteAll(rows))
		return out.String()
	}
	utf16, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(delimited('\t'))
	must(t, err)

	for name, text := range map[string]string{
		"semicolons and a BOM": "\ufeff" + delimited(';'),
		"commas":               delimited(','),
		"Unicode text":         utf16,
		"separate accents":     norm.NFD.String(delimited(',')),
		"a quoted heading":     strings.Replace(delimited(','), "dòng,mã dòng", `"dòng","mã dòng"`, 1),
	} {
		t.Run(name, func(t *testing.T) { checkReadsAs(t, []byte(text), answeredSheet()) })
	}
}

func TestCorruptWorksheetIsRefused(t *testing.T) {
	edited := func(edit func(book *excelize.File, sheet string) error) string {
		book, sheet := openWorkbook(t, i18n.VI)
		must(t, edit(book, sheet))
		return string(saved(t, book))
	}

	for name, c := range map[string]struct{ content, want string }{
		"a deleted column": {
			edited(func(book *excelize.File, sheet string) error { return book.RemoveCol(sheet, "D") }),
			"cell D1 must be “at”",
		},
		"an unknown kind after empty rows": {
			edited(func(book *excelize.File, sheet string) error { return book.SetCellStr(sheet, "C15", "bướm") }),
			"C15",
		},
		"an open quote after empty lines": {
			sheetHeading + "\n1,,note,,,,,,,\"a\n\nb\"\r\n\r\n2,,note,,,,,,,\"a\n",
			"row 5 has a quotation mark",
		},
		"an open quote": {sheetHeading + "1,,note\n2,,note,,,,,,,\"a\n3,,note\n", "row 3 has a quotation mark"},
		"a code page":   {sheetHeading + "1,,note,,,,,,,Ti?p nh?n c\xf4ng v?n\n", "line 2 is not UTF-8 text"},
		"lost letters":  {sheetHeading + "1,,note,,,,,,,Ti?p nh?n công v?n\n", "row 2 lost Vietnamese letters"},
	} {
		_, err := Read(t.Context(), []byte(c.content), Options{Lang: i18n.EN})
		if err == nil || !strings.Contains(i18n.ErrorText(err).EN, c.want) {
			t.Errorf("%s: %v, want %q", name, err, c.want)
		}
	}
}

func TestCleanCellRemovesFormulaEscape(t *testing.T) {
	for raw, want := range map[string]string{
		"'=1":        "=1",
		"''+ Ký":     "+ Ký",
		"' @a":       "@a",
		"Nhận;' - a": "Nhận; - a",
		`'"-a`:       `"-a`,
		"M'Đrắk":     "M'Đrắk",
		"'＝1":        "=1",
		"'＠a;'＋;'－":  "@a;+;-",
		"'a' - b":    "'a' - b",
	} {
		if got := cleanCell(raw); got != want {
			t.Errorf("%q is read as %q, want %q", raw, got, want)
		}
	}
}
