package officefile

import (
	"bytes"
	"slices"
	"testing"

	"github.com/xuri/excelize/v2"
)

// wordOf returns a Word document with the given styles and body.
func wordOf(t testing.TB, styles, body string) string {
	return zipOf(t, map[string]string{"word/styles.xml": styles, "word/document.xml": "<w:body>" + body + "</w:body>"})
}

func TestWordTextOmitsStruckAndHiddenTextAndFootnoteMarks(t *testing.T) {
	const (
		raised = `<w:vertAlign w:val="superscript"/>`
		styles = `<w:style w:styleId="Mark"><w:rPr>` + raised + `</w:rPr></w:style>` +
			`<w:style w:styleId="Note"><w:basedOn w:val="Mark"/></w:style>`
	)
	for _, c := range []struct{ before, format, text, after, want string }{
		{"", "<w:strike/>", "7", "5 ngày", "5 ngày"},
		{"", "<w:dstrike/>", "7", "5 ngày", "5 ngày"},
		{"", "<w:vanish/>", "7", "5 ngày", "5 ngày"},
		{"", `<w:strike w:val="0"/>`, "1", "5 ngày", "15 ngày"},
		{"", "<w:rPrChange><w:rPr><w:strike/></w:rPr></w:rPrChange>", "1", "5 ngày", "15 ngày"},
		{"5", raised, "1", " ngày", "5 ngày"},
		{"1 năm", raised, "(2)", "", "1 năm"},
		{"5", `<w:rStyle w:val="Note"/>`, "1", " ngày", "5 ngày"},
		{"100 m", raised, "2", "", "100 m2"},
		{"15h", raised, "30", "", "15h30"},
		{"", raised, "1", "/2 ngày", "1/2 ngày"},
	} {
		run := func(format, text string) string {
			return "<w:r><w:rPr>" + format + "</w:rPr><w:t>" + text + "</w:t></w:r>"
		}
		const struckMark = "<w:pPr><w:rPr><w:strike/></w:rPr></w:pPr>" // it concerns only the end of the paragraph
		body := "<w:p>" + struckMark + run("", c.before) + run(c.format, c.text) + run("", c.after) + "</w:p>"
		if got := describe(wordOf(t, styles, body)); got != c.want+"\n" {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestWorkbookTextOmitsStruckTextAndFootnoteMarks(t *testing.T) {
	file := excelize.NewFile()
	struck := &excelize.Font{Strike: true}
	must(t, file.SetCellRichText("Sheet1", "A1", []excelize.RichTextRun{
		{Text: "7", Font: struck}, {Text: "5"}, {Text: "1", Font: &excelize.Font{VertAlign: "superscript"}}, {Text: " ngày"},
	}))
	must(t, file.SetSheetRow("Sheet1", "B1", &[]any{"cũ", 20000, "mới"}))
	style, err := file.NewStyle(&excelize.Style{Font: struck})
	must(t, err)
	must(t, file.SetCellStyle("Sheet1", "B1", "C1", style))

	content, err := file.WriteToBuffer()
	must(t, err)
	if got, want := describe(content.String()), "5 ngày|||mới\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestExcel97TextOmitsStruckTextAndFootnoteMarks(t *testing.T) {
	const plain, struck, raised = 0, 1, 2 // the indexes of the fonts, and of the cell formats
	// The shared string "751" has 3 characters of one byte, and 2 changes of font.
	shared := []byte{1, 0, 0, 0, 1, 0, 0, 0, 3, 0, 8, 2, 0, '7', '5', '1', 1, 0, plain, 0, 2, 0, raised, 0}
	stream := slices.Concat(
		record(recBegin),
		record(recFont, 0, 0, 0, 0, 0), record(recFont, 0, 8, 0, 0, 0), record(recFont, 0, 0, 0, 0, 1),
		record(recFormat, plain, 0), record(recFormat, struck, 0),
		[]byte{recTexts, 0, byte(len(shared)), 0}, shared,
		record(recShared, 0, 0, struck, 0, 0),
		record(recRK, 0, 1, struck, 8<<2|2, 0), record(recRK, 0, 2, plain, 9<<2|2, 0),
		record(recEnd),
	)
	book, err := readWorkbookStream(bytes.NewReader(stream))
	must(t, err)
	if got, want := textOf(book), "5||9\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
