package eventlog

import (
	"archive/zip"
	"bytes"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/xuri/excelize/v2"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/unicode/norm"
	"pgregory.net/rapid"

	"github.com/motcua/motcua/procedures"
)

// openAll reads a log of any format; the traces are copies.
func openAll(r io.Reader, name string, o Options) ([]*Trace, Log, error) {
	log, _, err := Open(r, name, o)
	if err != nil {
		return nil, nil, err
	}
	var traces []*Trace
	for trace, err := range log.Traces() {
		if err != nil {
			return traces, log, err
		}
		traces = append(traces, trace.Clone())
	}
	return traces, log, nil
}

func TestCSVYieldsSameTracesAsXES(t *testing.T) {
	const doc = "\xef\xbb\xbfcase:concept:name,concept:name,time:timestamp,org:group,case:due\r\n" +
		"b,\"look, \"\"twice\"\"\",2020-01-01T08:00:00+01:00,A,1\r\n" +
		"a,look,2020-01-01 08:00:00Z,\" B\nC \",2\r\n" +
		"b,sign,,,3\r\n"
	got, log, err := openAll(strings.NewReader(doc), "log.csv", Options{})
	if err != nil {
		t.Fatal(err)
	}
	event := func(id, name, at, group, due string) []Attribute {
		return []Attribute{{Key: "case:concept:name", Text: id}, {Key: "concept:name", Text: name},
			{Key: "time:timestamp", Text: at}, {Key: "org:group", Text: group}, {Key: "case:due", Text: due}}
	}
	want := []*Trace{
		{Index: 0, Attrs: []Attribute{{Key: "concept:name", Text: "b"}, {Key: "due", Text: "1"}}, Events: []Event{
			{Seq: 0, Attrs: event("b", `look, "twice"`, "2020-01-01T08:00:00+01:00", "A", "1")},
			{Seq: 1, Attrs: event("b", "sign", "", "", "3")},
		}},
		{Index: 1, Attrs: []Attribute{{Key: "concept:name", Text: "a"}, {Key: "due", Text: "2"}}, Events: []Event{
			{Seq: 0, Attrs: event("a", "look", "2020-01-01 08:00:00Z", "B\nC", "2")},
		}},
	}
	if diff := cmp.Diff(want, got, lines); diff != "" {
		t.Errorf("traces of the CSV file (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff([]string{"case:concept:name", "case:due", "concept:name", "org:group", "time:timestamp"}, log.Keys()); diff != "" {
		t.Errorf("Keys (-want +got):\n%s", diff)
	}
	if !log.Has("case:due") || log.Has("due") || log.Orphans() != 0 {
		t.Errorf("has %v %v, loose %d", log.Has("case:due"), log.Has("due"), log.Orphans())
	}
}

func TestCSVReaderPreservesLineBreaksAndQuotesInsideQuotedCells(t *testing.T) {
	const doc = "case:concept:name,a\r\n\"1\r\n2\",\"\"\"\r\"\"\"\r\n\"1\n2\",x\r\n"
	traces, _, err := openAll(strings.NewReader(doc), "log.csv", Options{})
	if err != nil || len(traces) != 2 || traces[0].ID() != "1\r\n2" || traces[1].ID() != "1\n2" {
		t.Fatalf("openAll = %v, %v; want two traces whose IDs keep their CRLF and LF", traces, err)
	}
	if got := traces[0].Events[0].Attrs[1].Text; got != "\"\r\"" {
		t.Errorf("cell = %q, want a carriage return in quotes", got)
	}
}

// Where numbers have a comma, as in Viet Nam, spreadsheets write semicolons.
func TestCSVReaderAcceptsSpreadsheetSeparators(t *testing.T) {
	for _, doc := range []string{
		"case:concept:name;a,b\n1;x,y\n",
		"case:concept:name;\"a,b\"\n1;x,y\n",
		"case:concept:name\ta;b\n1\tx,y\n",
	} {
		traces, _, err := openAll(strings.NewReader(doc), "log.csv", Options{})
		if err != nil || traces[0].ID() != "1" || traces[0].Events[0].Attrs[1].Text != "x,y" {
			t.Errorf("openAll(%q) = %v, %v; want case 1 with the cell x,y", doc, traces, err)
		}
	}
}

func TestCSVReaderKeepsOnlyRequestedColumns(t *testing.T) {
	traces, log, err := openAll(strings.NewReader("id,a,b,a,t\n1,x,y,z,0\n"), "log.csv", Options{Case: "id", Only: []string{"a", "t"}, Instant: "t"})
	if err != nil {
		t.Fatal(err)
	}
	want := []Attribute{{Key: "a", Text: "z"}, {Key: "t", Text: "0"}}
	if diff := cmp.Diff(want, traces[0].Events[0].Attrs); diff != "" {
		t.Errorf("attributes kept (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff([]string{"a", "b", "id", "t"}, log.Keys()); diff != "" {
		t.Errorf("Keys (-want +got):\n%s", diff)
	}
}

func TestCSVReaderRejectsMalformedOrOversizedFiles(t *testing.T) {
	small := Limits{Buffered: 1 << 20, Trace: 1 << 19}
	many := strings.Repeat("7,some text of the case\n", 1<<16)
	scattered := &repeat{head: "case:concept:name,a\n", unit: "1,aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa\n", n: 1 << 20}
	for _, c := range []struct {
		name string
		in   io.Reader
		want string
	}{
		{"empty", strings.NewReader(""), "line 1, column 1: the file is empty"},
		{"only a mark", strings.NewReader("\xef\xbb\xbf"), "line 1, column 1: the file is empty"},
		{"a cut archive", strings.NewReader("PK\x03\x04"), "the file is damaged"},
		{"an empty archive", bytes.NewReader(zipped(t)), "this is a zip archive"},
		{"UTF-16 without a mark", strings.NewReader("a\x00,\x00b\x00"), "this kind of file cannot be read"},
		{"latin1", strings.NewReader("case:concept:name,a\n1,x\n2,\xe9\n"), "line 3 is not UTF-8 text"},
		{"a byte of no text", strings.NewReader("case:concept:name,a\n1,\"\xff\"\n"), "line 2 is not UTF-8 text"},
		{"no case", strings.NewReader("a,b\n"), `line 1, column 1: there is no column "case:concept:name"; name the right column with --case-column; the log has these columns: a, b`},
		{"too few cells", strings.NewReader("case:concept:name,a\n1,x\n2\n"), "line 3, column 1: the number of cells"},
		{"an open quote", strings.NewReader("case:concept:name,a\n1,\"x\n"), "row 2 has a quotation mark that is not closed"},
		{"an endless cell", &repeat{head: "case:concept:name,a\n1,\"", unit: "x", n: 1 << 30}, "row 2 has a quotation mark"},
		{"an endless header", &repeat{unit: "x,", n: 1 << 30}, "too large"},
		{"too much to hold", scattered, "the log needs more than 1 MB"},
		{"too long a case", strings.NewReader("case:concept:name,a\n" + many[:1<<18]), "one case (trace) in the log is longer than 524288 bytes"},
		{"cut off", bytes.NewReader(packed(t, strings.NewReader("case:concept:name,a\n"+many[:1<<15]))[:90]), "the compressed file is truncated"},
	} {
		_, _, err := openAll(c.in, "log.csv", Options{Limits: small})
		var where *Error
		if !errors.As(err, &where) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", c.name, err, c.want)
		}
	}
}

func TestCSVReaderBuffersOnlyRequestedColumnsAndInternsCells(t *testing.T) {
	const rows = 100_000
	in := &repeat{head: "case:concept:name,a,b,c\n", unit: "12,the same text,some other text that nobody wants,and more of it\n", n: rows}
	var before, after runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&before)
	log, _, err := Open(in, "log.csv", Options{Only: []string{"a"}})
	if err != nil {
		t.Fatal(err)
	}
	s := log.(*csvReader)
	if err := s.read(); err != nil {
		t.Fatal(err)
	}
	runtime.GC()
	runtime.ReadMemStats(&after)
	if held := float64(after.HeapAlloc-before.HeapAlloc) / rows; held > 40 {
		t.Errorf("%.0f bytes for each row of one wanted cell", held)
	}
	runtime.KeepAlive(s)
}

func TestInterleavedCSVRowsAreGroupedByCase(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		ids := rapid.SliceOfN(rapid.SampledFrom([]string{"", "1", "NA", "a\n,\"", "é"}), 0, 40).Draw(t, "ids")
		var b bytes.Buffer
		w := csv.NewWriter(&b)
		_ = w.Write([]string{"n", "case:concept:name"}) // a buffer takes everything
		want, order := map[string][]string{}, []string{}
		for i, id := range ids {
			n := strings.Repeat("i", i+1)
			_ = w.Write([]string{n, id})
			if want[id] == nil {
				order = append(order, id)
			}
			want[id] = append(want[id], n)
		}
		w.Flush()
		traces, _, err := openAll(&b, "x.csv", Options{})
		if err != nil {
			t.Fatal(err)
		}
		if len(traces) != len(order) {
			t.Fatalf("%d cases, want %d", len(traces), len(order))
		}
		for c, trace := range traces {
			var got []string
			for _, e := range trace.Events {
				got = append(got, textOf(e.Attrs, "n"))
			}
			if trace.ID() != order[c] {
				t.Fatalf("case %d is %q, want %q", c, trace.ID(), order[c])
			}
			if diff := cmp.Diff(want[order[c]], got); diff != "" {
				t.Fatalf("events of case %q (-want +got):\n%s", order[c], diff)
			}
		}
	})
}

func TestCSVReaderConvertsDecomposedUnicodeInHeadersAndCellsToNFC(t *testing.T) {
	text := "case,activity,time," + norm.NFD.String("Đơn vị") + "\r\n" +
		"1,a,2026-03-02 09:00," + norm.NFD.String("Một cửa") + "\r\n" +
		"1,b,2026-03-03 09:00,Một cửa\r\n"
	got, _, err := openAll(strings.NewReader("\ufeff"+text), "x.csv", Options{Case: "case", Instant: "time"})
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range got[0].Events {
		if unit := e.Attrs[len(e.Attrs)-1]; unit.Key != "Đơn vị" || unit.Text != "Một cửa" {
			t.Errorf("attribute = %+q: %+q, want Đơn vị: Một cửa in composed letters", unit.Key, unit.Text)
		}
	}
}

// zipped returns a ZIP archive that holds a CSV file.
func zipped(t *testing.T) []byte {
	var out bytes.Buffer
	archive := zip.NewWriter(&out)
	if _, err := archive.Create("log.csv"); err != nil || archive.Close() != nil {
		t.Fatal("cannot write the archive")
	}
	return out.Bytes()
}

// The clean log has one case, which goes from the desk to the land office and back.
func TestUntidyTableGivesFiguresOfCleanLog(t *testing.T) {
	const clean = "id,step,at,unit\nHS-1,a b,2026-03-02 09:00,Một cửa\nHS-1,b,2026-03-03 09:00,Đất đai\nHS-1,a b,2026-03-04 09:00,Một cửa\n"
	figuresOf := func(name, content string) string {
		request := AnalysisRequest{CaseColumn: "id", ActivityKey: "step", TimeColumn: new("at"), UnitNames: []string{"unit"}}
		request.Calendar, _ = procedures.Calendar("weekdays")
		page, err := request.Analyse(strings.NewReader(content))
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		text, _ := json.Marshal(page.Figures)
		return string(text)
	}
	want := figuresOf("clean", clean)
	if !strings.Contains(want, `"cases":1,"events":3`) || !strings.Contains(want, `"cases_with_strict_pingpong":1`) {
		t.Fatalf("the clean log gives %s", want)
	}

	utf16, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(clean)
	book := excelize.NewFile()
	for i, row := range [][]any{
		{"id", "step", "at", "unit", "note"},
		{"HS-1", "a b", time.Date(2026, 3, 2, 9, 0, 0, 0, time.UTC), "Một cửa"},
		{"HS-1", "b", time.Date(2026, 3, 3, 9, 0, 0, 0, time.UTC), "Đất đai"},
		{"HS-1", "a b", time.Date(2026, 3, 4, 9, 0, 0, 0, time.UTC), "Một cửa"},
	} {
		_ = book.SetSheetRow("Sheet1", fmt.Sprint("A", i+1), &row) // a failure shows in the figures
	}
	workbook, _ := book.WriteToBuffer()

	for name, content := range map[string]string{
		"a space after an id":  strings.Replace(clean, "HS-1,b", "HS-1 ,b", 1),
		"a no-break space":     strings.Replace(clean, "a b", "a\u00a0b", 1),
		"spaces after commas":  strings.ReplaceAll(clean, ",", ", "),
		"a comma in a heading": strings.Replace(strings.NewReplacer(",", ";", "\n", ";\n").Replace(clean), "\n", "note, if any\n", 1),
		"capitals":             strings.Replace(clean, "id,step,at,unit", "ID,Step,At,Unit", 1),
		"a title and blanks":   "Nhật ký, tháng 3\n\n" + clean + ",,,\n  \n",
		"UTF-16":               utf16,
		"a workbook":           workbook.String(),
	} {
		if got := figuresOf(name, content); got != want {
			t.Errorf("%s: got %s\nwant %s", name, got, want)
		}
	}
}

func TestLogInUnsupportedFormOrEncodingIsRefused(t *testing.T) {
	for content, want := range map[string]string{
		`<log><object-types/><events><event id="e1"/></events></log>`: "only the JSON form is supported",
		"SQLite format 3\x00": "only the JSON form is supported",
		`{"objects":[{"id":"` + "\xe9" + `","type":"case"}]}`: "not in UTF-8",
	} {
		if _, _, err := openAll(strings.NewReader(content), "log", Options{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", content, err, want)
		}
	}
}

func TestAnalysisNamesUnreadSheetsAndRefusesErrorValues(t *testing.T) {
	analyse := func(firstCase string) (AnalysisPage, error) {
		book := excelize.NewFile()
		for sheet, id := range map[string]string{"Sheet1": firstCase, "April": "HS-2"} {
			_, _ = book.NewSheet(sheet) // a failure shows in the result
			_ = book.SetSheetRow(sheet, "A1", &[]any{csvCase, "concept:name", csvInstant})
			_ = book.SetSheetRow(sheet, "A2", &[]any{id, "Receive", "2026-03-02 08:05"})
		}
		_, _ = book.NewSheet("Empty")
		content, _ := book.WriteToBuffer()
		request := AnalysisRequest{}
		request.Calendar, _ = procedures.Calendar("weekdays")
		return request.Analyse(content)
	}

	if page, err := analyse("HS-1"); err != nil || !cmp.Equal(page.UnreadSheets, []string{"April"}) {
		t.Errorf("the unread sheets are %q (%v), want only April", page.UnreadSheets, err)
	}
	_, err := analyse("#REF!")
	if err == nil || !strings.Contains(err.Error(), "line 2, column 1: a cell shows the error") {
		t.Errorf("a case named #REF! gives %v", err)
	}
}
