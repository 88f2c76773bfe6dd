package officefile

import (
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"
)

// held is the expected text of a cell that CheckCells rejects.
const held = "held back"

func textOrHeld(cell string) string {
	if CheckCells(cell) != nil {
		return held
	}
	return cell
}

func firstCell(t *testing.T, file string) string {
	t.Helper()
	book, err := Read([]byte(file), staffList)
	must(t, err)
	return textOrHeld(book.Sheets[0].Rows[0].Cells[0])
}

func TestNumberIsReadAsStoredUnlessItsFormatMayMislead(t *testing.T) {
	for _, c := range []struct {
		value  any
		format string
		want   string
	}{
		{8000, "#,##0", "8000"},
		{8000, `_-* #,##0\ _₫_-;\-* #,##0\ _₫_-;_-* "-"??\ _₫_-;_-@_-`, "8000"},
		{0, `_(* #,##0_);_(* \(#,##0\);_(* "-"_);_(@_)`, "0"},
		{-5, "0.00;[Red](0.00)", "-5"},
		{8000, "[$-42A]General", "8000"},
		{0.005, "0.000", "0.005"},
		{20, "#,##0.###", "20"},
		{0.5, "# ?/?", "0.5"},
		{912345678, `0###\ ###\ ###`, "0912345678"},
		{46083.375, `[$-42A]"ngày "d" tháng "m" năm "yyyy;@`, "2026-03-02 09:00:00"},
		{46083.375, "yyyy-mm-dd hh:mm:ss.000", "2026-03-02 09:00:00"},
		{0.375, "h:mm", "09:00:00"},
		{true, "General", "TRUE"},
		{"Không", `0" đồng"`, "Không"},
		{20000, `#,##0" đồng"`, "20000"},
		{20000, "#,##0 [$₫-42A]", "20000"},

		{20000, `#,##0\ "VND/m2"`, held},
		{20000, "#,##0 VND", held},
		{20000, "#,##0 [$$-409]", held},
		{50, `0" nghìn đồng"`, held},
		{50, `General" nghìn"`, held},
		{50, `0".000"`, held},
		{20, "0.000", held},
		{1.125, "0.####", held},
		{0.005, "0.0%", held},
		{20000, "#,##0,", held},
		{2500000, "0.0,,", held},
		{0, `#,##0;-#,##0;"Miễn phí"`, held},
		{5000, `[<1000]0;0,"k"`, held},
		{5, ";;;", held},
		{1.5, "[h]:mm", held},
		{"50", `@" nghìn"`, held},
	} {
		file := excelize.NewFile()
		style, err := file.NewStyle(&excelize.Style{CustomNumFmt: &c.format})
		must(t, errors.Join(err, file.SetCellValue("Sheet1", "A1", c.value), file.SetRowStyle("Sheet1", 1, 1, style)))
		content, err := file.WriteToBuffer()
		must(t, err)
		if got := firstCell(t, content.String()); got != c.want {
			t.Errorf("%v as %s: got %q, want %q", c.value, c.format, got, c.want)
		}
	}
}

// LibreOffice wrote both workbooks. Each row has a cell to read, and then the expected text.
func TestBothKindsOfWorkbookApplyNumberFormatsAndMarkErrors(t *testing.T) {
	for _, name := range []string{"testdata/formats.xls", "testdata/formats.xlsx"} {
		content, err := os.ReadFile(name)
		must(t, err)
		book, err := Read(content, staffList)
		must(t, err)
		for _, row := range book.Sheets[0].Rows {
			if got, want := textOrHeld(row.Cells[0]), row.Cells[1]; got != want {
				t.Errorf("%s, row %d: got %q, want %q", name, row.Line, got, want)
			}
		}
	}
}

func TestWordCellIsHeldBackUnlessAllOfItIsUnderstood(t *testing.T) {
	run := func(format, text string) string {
		return "<w:r><w:rPr>" + format + "</w:rPr><w:t>" + text + "</w:t></w:r>"
	}
	field := func(parts ...string) string {
		return `<w:r><w:fldChar w:fldCharType="begin"/><w:instrText>` + strings.Join(parts, "</w:instrText></w:r>") +
			`<w:r><w:fldChar w:fldCharType="end"/></w:r>`
	}
	const (
		raised, lowered = `<w:vertAlign w:val="superscript"/>`, `<w:vertAlign w:val="subscript"/>`
		drawing         = "<w:r><w:drawing><wp:inline/></w:drawing></w:r>"
		equation        = "<m:oMath><m:r><m:t>1</m:t></m:r></m:oMath>"
	)
	five := run("", "5")
	for content, want := range map[string]string{
		five + "</w:p><w:p>" + five:                                                          "5\n5",
		five + "<w:r><w:br/></w:r>" + five:                                                   "5\n5",
		"<w:pPr><w:rPr><w:del/></w:rPr></w:pPr>" + five + "</w:p><w:p>" + five:               "55",
		"<w:bookmarkStart/><w:hyperlink><w:ins>" + five + "</w:ins></w:hyperlink>":           "5",
		"<w:sdt><w:sdtPr><w:id/></w:sdtPr><w:sdtContent>" + five + "</w:sdtContent></w:sdt>": "5",
		five + "<w:del>" + drawing + "</w:del>":                                              "5",
		run("", "\uf02d Đơn"):                                                                "- Đơn",
		field("REF a", five):                                                                 "5",
		run(`<w:position w:val="-1"/>`, "15 ngày"):                                           "15 ngày",
		run("", "CO") + run(lowered, "2"):                                                    "CO2",

		equation:                           held,
		run("<w:strike/>", "7") + equation: held,
		run("", "\uf0a3") + five:           held,
		"<w:pPr><w:rPr><w:vanish/></w:rPr></w:pPr>" + equation: held,
		five + drawing: held,
		five + `<w:r><w:sym w:font="Symbol" w:char="F0A3"/></w:r>`: held,
		five + "<w:r><w:object/></w:r>":                            held,
		five + "<w99:future>" + five + "</w99:future>":             held,
		five + field(`EQ \f(1,2)`, ""):                             held,
		five + run(`<w:position w:val="8"/>`, "1"):                 held,
		five + run(lowered, "1"):                                   held,
		five + run(raised, "1") + run("", "/2"):                    held,
		run(raised, "15 ngày"):                                     held,
		run(raised, "20000"):                                       held,
	} {
		table := "<w:tbl><w:tr><w:tc><w:p>" + content + "</w:p></w:tc></w:tr></w:tbl>"
		if got := firstCell(t, wordOf(t, "", table)); got != want {
			t.Errorf("%s: got %q, want %q", content, got, want)
		}
	}
	if got := firstCell(t, wordOf(t, "", "<w:p>"+five+drawing+"</w:p>")); got != "5" {
		t.Errorf("a heading with a drawn line: got %q", got)
	}
	for content, want := range map[string]string{five: "5", equation: held} {
		frame := "<w:drawing><wps:wsp><w:txbxContent><w:p>" + content + "</w:p></w:txbxContent><wps:bodyPr/></wps:wsp></w:drawing>"
		if got := describe(wordOf(t, "", "<w:p><w:r>"+frame+"</w:r></w:p>")); textOrHeld(strings.TrimSpace(got)) != want {
			t.Errorf("a text box with %s: got %q, want %q", content, got, want)
		}
	}
}
