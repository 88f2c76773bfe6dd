package today_test

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/csv"
	"fmt"
	"html"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/cmd/internal/listfile"
	"github.com/motcua/motcua/cmd/internal/today"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/procedures"
)

// page renders the report.
func page(t testing.TB, m *today.Report, l i18n.Lang) string {
	t.Helper()
	var b strings.Builder
	if err := m.WritePage(&b, l); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func noList(t testing.TB, u today.UnreadableFile, l i18n.Lang) string {
	t.Helper()
	var b strings.Builder
	if err := today.WriteUnreadable(&b, u, l); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// externalRef matches markup that would load something or violate the page's policy.
var externalRef = regexp.MustCompile(`(?i)<(link|img|iframe|object|embed|base|form)|\s(src|href|srcset|action|style|on[a-z]+)=|url\(["']?[^d"']|@import|https?://`)

func TestPagesLoadNothing(t *testing.T) {
	pages := map[string]string{
		"morning": page(t, ward(t, 60), i18n.VI), "english": page(t, ward(t, 60), i18n.EN),
		"no list": noList(t, today.UnreadableFile{File: "a.xlsx", Columns: []string{"Lĩnh vực"}}, i18n.VI),
	}
	for name, p := range pages {
		if found := externalRef.FindString(p); found != "" {
			t.Errorf("%s has %q", name, found)
		}
		for _, element := range []string{"style", "script"} {
			_, text, _ := strings.Cut(p, "<"+element)
			_, text, _ = strings.Cut(text, ">")
			text, _, _ = strings.Cut(text, "</"+element+">")
			sum := sha256.Sum256([]byte(text))
			if want := element + "-src 'sha256-" + base64.StdEncoding.EncodeToString(sum[:]); !strings.Contains(p, want) {
				t.Errorf("%s: the policy does not admit its own %s", name, element)
			}
		}
	}
	for _, planted := range []string{`<img src="x">`, `<p style="color:red">`, `url(font.woff2)`, `<p onclick="x()">`, `href="https://a"`} {
		if !externalRef.MatchString(planted) {
			t.Errorf("%s is not noticed", planted)
		}
	}
}

func TestWordsOfListsAreOnlyWords(t *testing.T) {
	const evil = `</title><script>alert(1)</script>"'&`
	d := today.Case{Code: "H99.31-261201-0001", Unit: evil, Officer: evil, Procedure: evil, Due: today.Moment{Date: thursday - 1}}
	other := d
	other.Unit = evil + "2"
	m := read(t, today.List{Day: thursday - 1, Place: evil, Cases: []today.Case{other}}, today.List{Day: thursday, Place: evil, Cases: []today.Case{d}})
	m.Notes = []i18n.Text{{VI: evil, EN: evil}}
	for _, p := range []string{page(t, m, i18n.VI), noList(t, today.UnreadableFile{File: evil, Columns: []string{evil}}, i18n.VI), noList(t, today.UnreadableFile{File: evil, Reason: i18n.Text{VI: evil}}, i18n.VI)} {
		if strings.Contains(p, "<script>alert") || !strings.Contains(html.UnescapeString(p), evil) {
			t.Error("words of a list became markup, or are gone")
		}
	}
}

func TestDailyReportSaysWhatListsTell(t *testing.T) {
	m := ward(t, 200)
	p := page(t, m, i18n.VI)
	for _, list := range [][]today.Owed{m.Overdue, m.DueToday, m.DueTomorrow} {
		if len(list) == 0 {
			t.Fatal("the ward has nothing to say")
		}
		for _, o := range list {
			if strings.Count(p, "<small>"+o.Code) != 1 {
				t.Errorf("%s stands %d times among those due", o.Code, strings.Count(p, "<small>"+o.Code))
			}
		}
	}
	if len(m.Signs) == 0 || !strings.Contains(p, html.EscapeString(m.Signs[0].Evidence().VI)) {
		t.Errorf("of %d cases that go to and fro the first is not there with its evidence", len(m.Signs))
	}
	for _, x := range m.Moved {
		if !strings.Contains(p, `<p class="when">`+today.Number(x.Code)) {
			t.Errorf("%s moved, and the page does not say so", x.Code)
		}
	}
}

// The page has wording for special days: the first list, nothing to do, no list.
func TestOtherDailyReports(t *testing.T) {
	one := today.Case{Code: "H99.31-261201-0001", Unit: "Văn phòng", Due: today.Moment{Date: thursday - 5}}
	for want, p := range map[string]string{
		"Đây là danh sách đầu tiên":                           page(t, read(t, today.List{Day: thursday, Cases: []today.Case{one}}), i18n.VI),
		"Không hồ sơ nào quá hạn, <b>hôm nay không hồ sơ nào": page(t, read(t, today.List{Day: thursday}), i18n.VI),
		"Nothing is overdue, <b>nothing is due today":         page(t, read(t, today.List{Day: thursday - 1}, today.List{Day: thursday}), i18n.EN),
		"Các cột có: Lĩnh vực, Quá hạn.":                      noList(t, today.UnreadableFile{File: "a.xlsx", Columns: []string{"Lĩnh vực", "Quá hạn"}}, i18n.VI),
		"This file cannot be read:</b> it needs a password":   noList(t, today.UnreadableFile{File: "a.xlsx", Reason: i18n.Text{EN: "it needs a password"}}, i18n.EN),
	} {
		if !strings.Contains(p, want) {
			t.Errorf("no page says %q", want)
		}
	}
}

// Lists that are a few days old still show what is late, and the page gives their date.
func TestOldLists(t *testing.T) {
	one := today.Case{Code: "H99.31-261201-0001", Unit: "Văn phòng", Due: today.Moment{Date: thursday + 1}}
	m := read(t, today.List{Day: thursday, Cases: []today.Case{one}})
	later, err := today.Read([]today.List{{Day: thursday, Cases: []today.Case{one}}}, m.Calendar, listIndicators(t), m.AsOf.AddDate(0, 0, 5))
	if err != nil {
		t.Fatal(err)
	}
	p := page(t, later, i18n.VI)
	for _, want := range []string{"1 hồ sơ quá hạn", "theo danh sách ngày 07/01"} {
		if !strings.Contains(p, want) {
			t.Errorf("five days later the page does not have %q", want)
		}
	}
}

// The page names no citizen, although the lists do.
func TestNoCitizenIsNamed(t *testing.T) {
	dir := testenv.Shared(t, "lists/xa")
	files, _ := filepath.Glob(filepath.Join(dir, "*.csv"))
	if len(files) == 0 {
		t.Fatalf("no lists in %s", dir)
	}
	folder, err := listfile.Open([]string{dir}, thursday, nil)
	if err != nil {
		t.Fatal(err)
	}
	daily, err := folder.Report(vietnam(t), listIndicators(t), time.Time{})
	if err != nil {
		t.Fatal(err)
	}
	p := page(t, daily, i18n.VI)
	officers := map[string]bool{}
	for _, l := range folder.Lists {
		for _, d := range l.Cases {
			officers[d.Officer] = true
		}
	}
	named := 0
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		r := csv.NewReader(strings.NewReader(string(text)))
		r.Comma, r.FieldsPerRecord = ';', -1
		rows, err := r.ReadAll()
		if err != nil {
			t.Fatal(err)
		}
		for _, row := range rows[5:] {
			for _, personal := range row[4:7] { // name, address, telephone
				if personal == "" || officers[personal] {
					continue
				}
				if named++; strings.Contains(p, personal) {
					t.Errorf("the page has %q of %s", personal, file)
				}
			}
		}
	}
	if named < 1000 {
		t.Errorf("only %d personal words were looked for", named)
	}
}

// thursday is a Thursday.
var thursday = calendar.DateOf(2027, time.January, 7)

// ward makes fifteen lists of n cases that go round between offices.
func ward(t testing.TB, n int) *today.Report {
	t.Helper()
	var lists []today.List
	for d := thursday - 20; d <= thursday; d++ {
		if d.Weekday() == time.Saturday || d.Weekday() == time.Sunday {
			continue
		}
		l := today.List{Day: d, File: "a.csv", Place: "UBND XÃ ĐỒNG GIÓ"}
		for i := range n {
			x := today.Case{
				Code: fmt.Sprintf("H99.31-261201-%04d", i), Procedure: "Đăng ký khai sinh",
				Unit: fmt.Sprintf("Phòng %d", (i+int(d)/(1+i%9))%5), Status: []string{"Đang xử lý", "Chờ bổ sung", "Tạm dừng", "Đang xử lý"}[(i+int(d)/7)%4],
				Due: today.Moment{Date: thursday + calendar.Date(i%59) - 15},
			}
			if i%3 > 0 {
				x.Officer = fmt.Sprintf("Lê Thị %d", (i+int(d)/9)%40)
			}
			if i%50 == 1 { // two offices pass it back and forth
				x.Unit, x.Status = fmt.Sprintf("Phòng %d", d%2), "Đang xử lý"
			}
			x.Condition = today.ConditionOf(x.Status, x.Ended)
			l.Cases = append(l.Cases, x)
		}
		lists = append(lists, l)
	}
	return read(t, lists...)
}

func read(t testing.TB, lists ...today.List) *today.Report {
	t.Helper()
	cal, err := procedures.Calendar("vietnam")
	if err != nil {
		t.Fatal(err)
	}
	m, err := today.Read(lists, cal, listIndicators(t), time.Time{})
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func BenchmarkDailyReport(b *testing.B) {
	m := ward(b, 8000)
	b.ReportAllocs()
	for b.Loop() {
		if err := m.WritePage(io.Discard, i18n.VI); err != nil {
			b.Fatal(err)
		}
	}
}
