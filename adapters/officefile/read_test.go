package officefile

import (
	"bytes"
	"encoding/csv"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"
	"golang.org/x/text/unicode/norm"
	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/enginetest/testenv"
)

func init() { testenv.FixProperties(20) }

const (
	staffText = "STT;Đơn vị\n1;Một cửa\n"
	staffRead = "STT|Đơn vị\n1|Một cửa\n"
)

var (
	staffRows = [][]string{{"STT", "Đơn vị"}, {"1", "Một cửa"}}
	staffList = Layout{IsHeading: func(cells []string) bool { return Clean(cells[0]) == "STT" }}
)

// textOf returns a line for each row of a book, with bars between the cells.
func textOf(book *Book) string {
	var text strings.Builder
	for _, sheet := range book.Sheets {
		for _, row := range sheet.Rows {
			var cells []string
			for _, cell := range row.Cells {
				cells = append(cells, Clean(cell))
			}
			text.WriteString(strings.Join(cells, "|") + "\n")
		}
	}
	return text.String()
}

// describe returns the text of a file, or that of the error.
func describe(file string) string {
	book, err := Read([]byte(file), staffList)
	if err != nil {
		return err.Error()
	}
	return textOf(book)
}

func must(t rapid.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func utf16le(text string) string {
	var encoded []byte
	for _, r := range text { // all are in the first plane
		encoded = append(encoded, byte(r), byte(r>>8))
	}
	return string(encoded)
}

// asXLSX returns the rows as an .xlsx file, with a new sheet after every five rows.
func asXLSX(t rapid.TB, rows [][]string) string {
	file := excelize.NewFile()
	defer file.Close()
	for i, row := range rows {
		sheet := "Sheet" + strconv.Itoa(i/5+1)
		_, err := file.NewSheet(sheet)
		must(t, err)
		must(t, file.SetSheetRow(sheet, "A"+strconv.Itoa(i%5+1), &row))
	}

	content, err := file.WriteToBuffer()
	must(t, err)
	return content.String()
}

func binaryWorkbook(t testing.TB) []byte {
	content, err := os.ReadFile("testdata/binary.xls")
	must(t, err)
	return content
}

func TestEveryFileFormatYieldsSameRows(t *testing.T) {
	cell := rapid.SampledFrom([]string{"", "Kinh tế, Hạ tầng", `Tổ "A"; B`, "Đỗ Thị Ễnh", "x < y & z", "Số 1/2"})
	rapid.Check(t, func(t *rapid.T) {
		rows, want := slices.Clone(staffRows), staffRead
		for _, row := range rapid.SliceOfN(rapid.SliceOfN(cell, 0, 6), 1, 12).Draw(t, "rows") {
			row = append(row, "Lan")
			rows = append(rows, row)
			want += strings.Join(row, "|") + "\n"
		}

		var text strings.Builder
		writer := csv.NewWriter(&text)
		writer.Comma = rapid.SampledFrom([]rune(";,\t")).Draw(t, "separator")
		writer.UseCRLF = rapid.Bool().Draw(t, "CRLF")
		must(t, writer.WriteAll(rows))

		for _, file := range []string{text.String(), asXLSX(t, rows)} {
			if got := describe(file); got != want {
				t.Errorf("%.20q: got %q, want %q", file, got, want)
			}
		}
	})
}

func TestReadToleratesEncodingAndQuotingQuirks(t *testing.T) {
	for name, c := range map[string]struct{ file, want string }{
		"decomposed letters":                 {norm.NFD.String(staffText), staffRead},
		"blanks of every kind":               {"STT\u200b;\"Đơn\n vị\"\n\t1 ;  Một \u00a0 cửa \n", staffRead},
		"sep=":                               {"sep=:\r\n" + strings.ReplaceAll(staffText, ";", ":"), staffRead},
		"undoubled quotes":                   {staffText + `2;Tổ "A" 1`, staffRead + "2|Tổ \"A\" 1\n"},
		"texts as formulas":                  {staffText + `="02"`, staffRead + "02\n"},
		"old line ends":                      {strings.ReplaceAll(staffText, "\n", "\r"), staffRead},
		"sep= and old line ends":             {strings.ReplaceAll("sep=;\n"+staffText, "\n", "\r"), staffRead},
		"byte order mark":                    {"\ufeff" + staffText, staffRead},
		"UTF-16":                             {utf16le("\ufeff" + staffText), staffRead},
		"no known headings":                  {"a;b,c\nd;e\n", "a|b,c\nd|e\n"},
		"a space before a quote":             {"STT, \"a, b\" ,c", "STT|a, b|c\n"},
		"a quoted word":                      {"STT\t\"Ký\" tên\n2\tống 5\"\n", "STT|\"Ký\" tên\n2|ống 5\"\n"},
		"ditto marks":                        {"STT;\"\n2;\"\n3;\";a\n", "STT|\"\n2|\"\n3|\"|a\n"},
		"line breaks at both ends of a cell": {"STT;\"\na;b\n\";\";\"\n", "STT|a;b|;\n"},
		"Markdown":                           {"| **STT** | Đơn vị |\n|---|:-:|\n| 1 | Một<br>cửa |\n", staffRead},
		"questions and links":                {"STT;Có không? https://a.example/b?c=d\n", "STT|Có không? https://a.example/b?c=d\n"},
	} {
		if got := describe(c.file); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestHiddenRowsAreMarked(t *testing.T) {
	for _, file := range []string{
		workbookOf(t, 1, "", `<row r="1"><c><v>1</v></c></row><row r="2" hidden="1"><c><v>2</v></c></row>`),
	} {
		book, err := Read([]byte(file), staffList)
		must(t, err)
		if hidden := book.Sheets[0].Hidden; hidden[1] || !hidden[2] {
			t.Errorf("%.20q: the hidden rows are %v, want only the second", file, hidden)
		}
	}
}

// The workbook is in the format of Excel 97. It has a cover, dates, a unit that is merged over three rows,
// and more texts than one record holds.
func TestReadParsesExcel97Workbook(t *testing.T) {
	text := describe(string(binaryWorkbook(t)))
	if rows := strings.Count(text, "H99.31-261201-"); rows != 150 {
		t.Fatalf("got %d rows, want 150", rows)
	}

	lines := strings.Split(text, "\n")
	last := lines[slices.IndexFunc(lines, func(line string) bool { return strings.Contains(line, "261201-0149") })]
	for _, want := range []string{
		"Tổ Thẩm định số 147, nơi có tên dài để chuỗi tràn sang bản ghi sau", "Nguyễn Văn 149", "2026-12-17 16:30:00",
	} {
		if !strings.Contains(last, want) {
			t.Errorf("the last row lacks %q: %s", want, last)
		}
	}
}

func TestHostileFilesYieldResultOrReadableError(t *testing.T) {
	testenv.NeedFull(t)
	const row = "<row><c><v>1</v></c></row>"
	repeat := strings.Repeat
	sheet := func(content string) string { return workbookOf(t, 1, "", content) }
	workbook, binary := asXLSX(t, staffRows), binaryWorkbook(t)

	circle := bytes.Clone(binary) // its sectors follow one another for ever
	table := circle[512*(1+int(circle[76])):]
	for i := range 100 {
		copy(table[4*i:], []byte{byte((i + 1) % 10), 0, 0, 0})
	}
	locked, err := excelize.Encrypt([]byte(workbook), &excelize.Options{Password: "x"})
	must(t, err)

	large, damaged, format := ErrLarge.Error(), ErrDamaged.Error(), ErrFormat.Error()
	for name, c := range map[string]struct{ file, want string }{
		"a million empty rows":  {sheet(row + `<row r="1000000"><c><v>1</v></c></row>`), "1\n1\n"},
		"cells without end":     {sheet(repeat(row, 1e6)), large},
		"a distant cell":        {sheet(row + `<row r="1048576"><c r="XFD1048576"><v>1</v></c></row>`), "1\n"},
		"a bomb of rows":        {sheet(repeat("<row></row>", 1.3e7)), large},
		"a bomb of one text":    {sheet(repeat(" ", 1e8)), large},
		"all merged over all":   {sheet(row + repeat(`<mergeCell ref="A1:XFD1048576"/>`, 1e5)), damaged},
		"a formula":             {sheet(`<row><c t="str"><f>cmd|'/C calc'!A0</f><v>a</v></c></row>`), "a\n"},
		"a missing text":        {sheet(`<row><c t="s"><v>99999</v></c></row>`), damaged},
		"a cut workbook":        {workbook[:len(workbook)/2], damaged},
		"a password":            {string(locked), format},
		"a cut binary file":     {string(binary[:len(binary)/2]), damaged},
		"sectors in a circle":   {string(circle), damaged},
		"a line without end":    {repeat(";", 20<<20), large},
		"nested elements":       {sheet(repeat("<a>", 1e6)), large},
		"nested tables":         {wordOf(t, "", repeat("<w:tbl><w:tr><w:tc>", 1e5)), large},
		"distant cells":         {sheet(repeat(`<row><c r="XFD1"/></row>`, 1000)), large},
		"another archive":       {zipOf(t, map[string]string{"a": ""}), format},
		"a picture":             {"GIF89a\x01\x00\x01\x00\x80", format},
		"a web page":            {"<table><tr><td>STT<td>Đơn vị</table>", format},
		"UTF-16 without a mark": {utf16le(staffText), format},
	} {
		if got := describe(c.file); got != c.want {
			t.Errorf("%s: got %.200q (%d bytes), want %q", name, got, len(got), c.want)
		}
	}
}

func FuzzRead(f *testing.F) {
	binary := binaryWorkbook(f)
	f.Add(binary[:20<<10])
	f.Add(binary)
	workbook := workbookOf(f, 1, "Lan", `<row><c t="s"><v>0</v></c></row>`)
	for _, seed := range []string{staffText, utf16le(staffText), workbook} {
		f.Add([]byte(seed))
	}

	f.Fuzz(func(t *testing.T, content []byte) {
		book, err := Read(content, staffList)
		if err != nil {
			return
		}
		if err := book.checkSize(); err != nil {
			t.Errorf("a book beyond the budget is accepted: %v", err)
		}
	})
}
