package listfile

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"html"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/xuri/excelize/v2"
	"golang.org/x/text/unicode/norm"
	"pgregory.net/rapid"

	"github.com/motcua/motcua/cmd/internal/today"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/enginetest/testenv"
)

func init() { testenv.FixProperties(20) }

// Whatever kind of list cases are written in, they read back the same.
func TestEveryKindOfListReadsTheSame(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		want := rapid.SliceOfNDistinct(caseRow(), 1, 12, func(d today.Case) string { return d.Code }).Draw(t, "dossiers")
		kind := rapid.SampledFrom([]string{"csv", "page", "xml", "xlsx"}).Draw(t, "kind")
		b, err := readBook(write(t, kind, sheets(t, kind, want)))
		if err != nil {
			t.Fatal(err)
		}
		got, err := parse(b, nil)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, got.Cases); diff != "" || len(got.Warnings) > 0 {
			t.Fatalf("%v (-want +got):\n%s", got.Warnings, diff)
		}
	})
}

func caseRow() *rapid.Generator[today.Case] {
	text := rapid.SampledFrom([]string{"", "Một cửa", "Phòng Kinh tế, Hạ tầng và Đô thị", `Tổ "A"; B`, "Đỗ Thị Ễnh", "x < y & z", "Số 1/2"})
	return rapid.Custom(func(t *rapid.T) today.Case {
		date := func(name string) (m today.Moment) {
			if rapid.Bool().Draw(t, name) {
				m.Date = calendar.DateOf(2026, time.January, rapid.IntRange(1, 700).Draw(t, "day"))
				m.Clock = rapid.SampledFrom([]int{0, 0, 1, 8*60 + 1, 16*60 + 30, 23*60 + 59}).Draw(t, "minute")
			}
			return m
		}
		d := today.Case{
			Code: fmt.Sprintf("H%d.%d-2612%02d-%04d", rapid.IntRange(1, 99).Draw(t, "province"), rapid.IntRange(1, 999).Draw(t, "office"), rapid.IntRange(1, 31).Draw(t, "filed"), rapid.IntRange(0, 9999999).Draw(t, "number")),
			Unit: text.Draw(t, "unit"), Officer: text.Draw(t, "officer"), Procedure: text.Draw(t, "procedure"), Field: text.Draw(t, "field"),
			Status: rapid.SampledFrom([]string{"", "Đang xử lý", "Hồ sơ chờ trả kết quả", "CHỜ BỔ SUNG", "Chờ thanh toán", "Đang tạm dừng"}).Draw(t, "status"),
			Due:    date("due"), Received: date("received"), Filed: date("filed"), Ended: date("ended"),
		}
		d.Condition = today.ConditionOf(d.Status, d.Ended)
		return d
	})
}

// sheets lays cases out as some system would: columns in any order under any
// of their headings, with decoys, titles, doubled rows, sums, several sheets.
func sheets(t *rapid.T, kind string, list []today.Case) [][][]string {
	flip := func(name string) bool { return rapid.Bool().Draw(t, name) }
	type column struct {
		heading string
		value   func(*today.Case) string
	}
	constant := func(s string) func(*today.Case) string { return func(*today.Case) string { return s } }
	serials := kind != "page" && flip("dates as numbers")
	form := rapid.SampledFrom([]string{"02/01/2006 15:04", "02/01/2006 15:04:05", "2006-01-02 15:04", "15:04 02/01/2006", "2/1/2006 3:04 PM", "2006-01-02T15:04:05-07:00"}).Draw(t, "form")
	date := func(m today.Moment) string {
		if m.IsZero() {
			return ""
		}
		if serials {
			return fmt.Sprint(float64(m.Date+25569) + float64(m.Clock)/(24*60))
		}
		at := time.Unix(int64(m.Date)*86400+int64(m.Clock)*60, 0).UTC()
		return time.Date(at.Year(), at.Month(), at.Day(), at.Hour(), at.Minute(), 0, 0, time.FixedZone("", 7*3600)).Format(form)
	}
	values := map[Meaning]func(*today.Case) string{
		Code: func(d *today.Case) string { return d.Code }, Unit: func(d *today.Case) string { return d.Unit },
		Officer: func(d *today.Case) string { return d.Officer }, Status: func(d *today.Case) string { return d.Status },
		Procedure: func(d *today.Case) string { return d.Procedure }, Field: func(d *today.Case) string { return d.Field },
		Due: func(d *today.Case) string { return date(d.Due) }, Received: func(d *today.Case) string { return date(d.Received) },
		Filed: func(d *today.Case) string { return date(d.Filed) }, Ended: func(d *today.Case) string { return date(d.Ended) },
		Personal: constant("Nguyễn Văn Kín"),
	}
	columns := []column{{"STT", constant("1")}, {"Ngày trả kết quả", constant("01/01/2026")}, {"", constant("")}}
	for _, h := range headings {
		i := rapid.IntRange(0, len(h.names)-1).Draw(t, "heading")
		columns = append(columns, column{h.names[i], values[h.meaning]})
		if i+1 < len(h.names) && flip("another heading") { // named later, it does not count
			columns = append(columns, column{h.names[i+1], constant("khác")})
		}
	}
	columns = rapid.Permutation(columns).Draw(t, "columns")
	spell := rapid.SampledFrom([]func(string) string{strings.Clone, strings.ToUpper, norm.NFD.String, func(s string) string { return strings.ReplaceAll(s, " ", "  ") + ":" }}).Draw(t, "spelling")
	head, groups := make([]string, len(columns)), make([]string, len(columns))
	for i, c := range columns {
		head[i] = spell(c.heading)
		if flip("in the row above") {
			groups[i], head[i] = head[i], ""
		}
	}
	if !slices.ContainsFunc(head, func(h string) bool { return fix(h) }) {
		head, groups = groups, make([]string, len(columns))
	}
	row := func(d *today.Case) []string {
		r := make([]string, len(columns))
		for i, c := range columns {
			r[i] = c.value(d)
		}
		return r
	}
	out := [][][]string{{{"ỦY BAN NHÂN DÂN XÃ A"}, {"DANH SÁCH HỒ SƠ", "", "CỘNG HÒA XÃ HỘI CHỦ NGHĨA VIỆT NAM"}, groups, head}}
	for i := range list {
		last := &out[len(out)-1]
		if flip("doubled") {
			old := list[i]
			old.Unit, old.Due = "cũ", today.Moment{}
			*last = append(*last, row(&old))
		}
		if flip("a row between") {
			*last = append(*last, rapid.SampledFrom([][]string{{"Phòng Văn hóa - Xã hội"}, {"(1)", "(2)", "(3)"}, {"", "", ""}, head}).Draw(t, "between"))
			if len(groups) > 0 && slices.Equal((*last)[len(*last)-1], head) {
				*last = append((*last)[:len(*last)-1], groups, head)
			}
		}
		*last = append(*last, row(&list[i]))
		if kind != "csv" && flip("next sheet") {
			out = append(out, nil)
		}
	}
	last := &out[len(out)-1]
	*last = append(*last, []string{"", "Tổng cộng: 12 hồ sơ"}, []string{"Đơn vị xử lý", "Tổng số"}, []string{"Một cửa", "12"})
	return out
}

func fix(heading string) bool { return Corrections(nil).lookup(heading).meaning != "" }

// write makes a file of some kind.
func write(t *rapid.T, kind string, sheets [][][]string) []byte {
	var out bytes.Buffer
	switch kind {
	case "csv":
		w := csv.NewWriter(&out)
		w.Comma = rapid.SampledFrom([]rune{';', ',', '\t'}).Draw(t, "separator")
		w.UseCRLF = rapid.Bool().Draw(t, "CRLF")
		if err := w.WriteAll(sheets[0]); err != nil {
			t.Fatal(err)
		}
	case "page":
		out.WriteString("<html><body>")
		for _, s := range sheets {
			out.WriteString("<table>")
			for _, r := range s {
				out.WriteString("<tr>")
				for _, c := range r {
					out.WriteString("<td class=x>" + html.EscapeString(c) + "</td>")
				}
				out.WriteString("</tr>\n")
			}
			out.WriteString("</table>")
		}
	case "xml":
		out.WriteString(`<?xml version="1.0"?><ss:Workbook xmlns:ss="urn:schemas-microsoft-com:office:spreadsheet">`)
		for _, s := range sheets {
			out.WriteString(`<ss:Worksheet ss:Name="A"><ss:Table>`)
			for _, r := range s {
				out.WriteString("<ss:Row>")
				for i, c := range r {
					if c != "" {
						fmt.Fprintf(&out, `<ss:Cell ss:Index="%d"><ss:Data ss:Type="String">%s</ss:Data></ss:Cell>`, i+1, html.EscapeString(c))
					}
				}
				out.WriteString("</ss:Row>")
			}
			out.WriteString("</ss:Table></ss:Worksheet>")
		}
		out.WriteString("</ss:Workbook>")
	case "xlsx":
		f := excelize.NewFile()
		defer f.Close()
		for i, s := range sheets {
			name := fmt.Sprintf("Sheet%d", i+1)
			if _, err := f.NewSheet(name); err != nil {
				t.Fatal(err)
			}
			for j, r := range s {
				if err := f.SetSheetRow(name, fmt.Sprintf("A%d", j+1), &r); err != nil {
					t.Fatal(err)
				}
			}
		}
		if err := f.Write(&out); err != nil {
			t.Fatal(err)
		}
	}
	return out.Bytes()
}

// A workbook as Excel 97 writes it: a cover, dates as numbers, a unit merged
// over three rows, more texts than one record holds.
func TestBinaryWorkbook(t *testing.T) {
	b, err := os.ReadFile("testdata/binary.xls")
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(describe(t, string(b), nil), "\n")
	if len(lines) != 151 || lines[149] != "H99.31-261201-0149|Tổ Thẩm định số 147, nơi có tên dài để chuỗi tràn sang bản ghi sau|Nguyễn Văn 149|Đang xử lý|2026-12-17T16:30:00+07:00" {
		t.Errorf("%d lines, the last %q", len(lines), lines[max(0, len(lines)-2)])
	}
}
