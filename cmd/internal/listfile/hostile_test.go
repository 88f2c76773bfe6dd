package listfile

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io"
	"os"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"

	"github.com/motcua/motcua/engine/enginetest/testenv"
)

// workbookOf makes an .xlsx of one sheet whose XML is written by rows.
func workbookOf(t testing.TB, sheet func(io.Writer)) string {
	t.Helper()
	var out bytes.Buffer
	z := zip.NewWriter(&out)
	for _, part := range []struct {
		name string
		text func(io.Writer)
	}{
		{"_rels/.rels", func(w io.Writer) {
			io.WriteString(w, `<Relationships><Relationship Id="rId1" Type="http://x/officeDocument" Target="book/Workbook1.xml"/></Relationships>`)
		}},
		{"book/workbook1.xml", func(w io.Writer) {
			io.WriteString(w, `<x:workbook xmlns:x="x" xmlns:r="r"><x:sheets><x:sheet name="A" sheetId="1" r:id="rId7"/></x:sheets></x:workbook>`)
		}},
		{"book/_rels/workbook1.xml.rels", func(w io.Writer) {
			io.WriteString(w, `<Relationships><Relationship Id="rId7" Type="http://x/worksheet" Target="/xl/worksheets/sheet1.xml"/></Relationships>`)
		}},
		{"xl/worksheets/sheet1.xml", sheet},
	} {
		w, err := z.Create(part.name)
		if err != nil {
			t.Fatal(err)
		}
		part.text(w)
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func inline(cells ...string) string {
	row := "<row>"
	for _, c := range cells {
		row += `<c t="inlineStr"><is><t>` + c + `</t></is></c>`
	}
	return row + "</row>"
}

var (
	listHead = inline("Mã hồ sơ", "Trạng thái", "Hẹn trả")
	listRow  = inline("A-261201-0001", "Tạm dừng", "17/12/2026")
)

const listDescribed = "A-261201-0001|||Tạm dừng|2026-12-17\n"

// Any file gives a result or a readable error, quickly and in bounded memory.
func TestHostileFiles(t *testing.T) {
	testenv.NeedFull(t)
	repeat := func(s string, n int) func(io.Writer) {
		return func(w io.Writer) {
			block := strings.Repeat(s, 1000)
			for range n / 1000 {
				io.WriteString(w, block)
			}
		}
	}
	list := workbookOf(t, func(w io.Writer) { io.WriteString(w, listHead+listRow) })
	binary, err := os.ReadFile("testdata/binary.xls")
	if err != nil {
		t.Fatal(err)
	}
	circle := bytes.Clone(binary) // its sectors follow one another for ever
	table := circle[512*(1+int(circle[76])):]
	for i := range 100 {
		copy(table[4*i:], []byte{byte((i + 1) % 10), 0, 0, 0})
	}
	locked, err := excelize.Encrypt([]byte(list), &excelize.Options{Password: "x"})
	if err != nil {
		t.Fatal(err)
	}
	const large, damaged = "the file is too large; split it into several", "the file is damaged or truncated; export it again"
	const csvHead = "STT;Mã hồ sơ;Trạng thái;Hẹn trả\n"
	for name, c := range map[string]struct{ file, want string }{
		"a list": {list, listDescribed},
		"a million empty rows": {workbookOf(t, func(w io.Writer) {
			io.WriteString(w, listHead)
			repeat("<row></row>", 1e6)(w)
			io.WriteString(w, listRow)
		}), listDescribed},
		"cells without end":       {workbookOf(t, repeat("<row><c><v>1</v></c></row>", 1e6)), large},
		"a cell far to the right": {workbookOf(t, func(w io.Writer) { io.WriteString(w, listHead+listRow+`<row><c r="XFD1048576"><v>1</v></c></row>`) }), listDescribed},
		"a bomb of rows":          {workbookOf(t, repeat("<row></row>", 1.3e7)), large},
		"a bomb of one text":      {workbookOf(t, repeat(strings.Repeat(" ", 100), 1e6)), damaged},
		"all merged over all": {workbookOf(t, func(w io.Writer) {
			io.WriteString(w, listHead)
			repeat(listRow, 1e5)(w)
			repeat(`<mergeCell ref="A1:XFD1048576"/>`, 1e5)(w)
		}), large},
		"formulas": {workbookOf(t, func(w io.Writer) {
			io.WriteString(w, listHead+strings.Replace(listRow, `<c t="inlineStr"><is><t>A-261201-0001</t></is></c>`, `<c t="str"><f>cmd|'/C calc'!A0</f><v>A-261201-0001</v></c>`, 1))
		}), listDescribed},
		"a text that is not there":   {workbookOf(t, func(w io.Writer) { io.WriteString(w, `<row><c t="s"><v>99999</v></c></row>`) }), damaged},
		"a cut workbook":             {list[:len(list)/2], damaged},
		"a workbook with a password": {string(locked), "the file is password-protected; save it without a password"},
		"a cut binary workbook":      {string(binary[:len(binary)/2]), damaged},
		"a workbook in a circle":     {string(circle), damaged},
		"a cut page":                 {page(csvHead + "1;A-261201-0001;x;y\n")[:120], damaged},
		"a cut XML spreadsheet":      {strings.TrimSuffix(spreadsheet(csvHead), "</Workbook>"), damaged},
		"a cut text":                 {csvHead + "1;A-261201-0001;Tạm dừng;17/12/2026\n2;A-2612", damaged},
		"cut inside a letter":        {csvHead + "1;A-261201-0001;Tạm dừng;17/12/2026\n2;A-261201-0002;T\xe1\xba", damaged},
		"a sum without a line end":   {csvHead + "1;A-261201-0001;Tạm dừng;17/12/2026\n;Tổng cộng: 1", listDescribed},
		"another archive":            {"PK\x05\x06" + strings.Repeat("\x00", 18), "the file is not a spreadsheet; save it as .xlsx or .csv"},
		"a picture":                  {"\x89PNG\r\n\x1a\n\x00\x00\x00\rIHDR\x00\x00", "the file is not a list; export it again as .xlsx or .csv"},
		"a line without end":         {strings.Repeat(";", 20<<20), large},
		"tables in tables":           {strings.Repeat("<table><tr><td>", 1e5), damaged},
		"cells over all rows":        {"<table>" + strings.Repeat("<td rowspan=9999999 colspan=9999999>x", 1000) + strings.Repeat("<tr><td>", 2e5) + "</table>", "not a list of cases: it needs a code column and at least two other known columns. Its columns: x"},
	} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		start := time.Now()
		if got := describe(t, c.file, nil); got != c.want {
			t.Errorf("%s: %.200q, want %q", name, got, c.want)
		}
		runtime.ReadMemStats(&after)
		took, used := time.Since(start), (after.TotalAlloc-before.TotalAlloc)>>20
		t.Logf("%-28s %6d ms, %4d MB allocated of a file of %d kB", name, took.Milliseconds(), used, len(c.file)>>10)
	}
}

func FuzzRead(f *testing.F) {
	binary, err := os.ReadFile("testdata/binary.xls")
	if err != nil {
		f.Fatal(err)
	}
	const rows = "STT;Mã hồ sơ;Trạng thái;Hẹn trả\n1;A-261201-0001;Tạm dừng;17/12/2026 08:30\n"
	f.Add(binary[:20<<10])
	f.Add(binary)
	for _, seed := range []string{rows, page(rows), spreadsheet(rows), utf16le(rows), workbookOf(f, func(w io.Writer) { io.WriteString(w, listHead+listRow) })} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		l, err := parseFile(b, nil)
		if err != nil {
			if fmt.Sprint(err) == "" {
				t.Error("an error without words")
			}
			return
		}
		for _, d := range l.Cases {
			if !codeText.MatchString(d.Code) {
				t.Errorf("%q is no code", d.Code)
			}
		}
	})
}
