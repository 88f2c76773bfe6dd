package webui_test

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/csv"
	"html"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/listfile"
	"github.com/motcua/motcua/adapters/webui"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/testenv"
	"github.com/motcua/motcua/engine/view"
)

// page renders the morning digest.
func page(t testing.TB, m *externallist.DailyReport, l i18n.Lang) string {
	t.Helper()
	var b strings.Builder
	if err := webui.RenderDailyReport(&b, m, l); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func noList(t testing.TB, u webui.UnreadableFile, l i18n.Lang) string {
	t.Helper()
	var b strings.Builder
	if err := webui.RenderUnreadable(&b, u, l); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// externalRef matches markup that would load something or violate the page's policy.
var externalRef = regexp.MustCompile(`(?i)<(link|img|iframe|object|embed|base|form)|\s(src|href|srcset|action|style|on[a-z]+)=|url\(["']?[^d"']|@import|https?://`)

func TestPagesLoadNothing(t *testing.T) {
	pages := map[string]string{
		"morning": page(t, ward(t, 60), i18n.VI), "english": page(t, ward(t, 60), i18n.EN),
		"no list": noList(t, webui.UnreadableFile{File: "a.xlsx", Columns: []string{"Lĩnh vực"}}, i18n.VI),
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
	d := externallist.Case{Code: "H99.31-261201-0001", Unit: evil, Officer: evil, Procedure: evil, Due: externallist.Moment{Date: today - 1}}
	other := d
	other.Unit = evil + "2"
	m := read(t, externallist.List{Day: today - 1, Place: evil, Cases: []externallist.Case{other}}, externallist.List{Day: today, Place: evil, Cases: []externallist.Case{d}})
	m.Notes = []i18n.Text{{VI: evil, EN: evil}}
	for _, p := range []string{page(t, m, i18n.VI), noList(t, webui.UnreadableFile{File: evil, Columns: []string{evil}}, i18n.VI), noList(t, webui.UnreadableFile{File: evil, Reason: i18n.Text{VI: evil}}, i18n.VI)} {
		if strings.Contains(p, "<script>alert") || !strings.Contains(html.UnescapeString(p), evil) {
			t.Error("words of a list became markup, or are gone")
		}
	}
}

func TestDailyReportSaysWhatListsTell(t *testing.T) {
	m := ward(t, 200)
	p := page(t, m, i18n.VI)
	for _, list := range [][]externallist.Owed{m.Overdue, m.DueToday, m.DueTomorrow} {
		if len(list) == 0 {
			t.Fatal("the ward has nothing to say")
		}
		for _, o := range list {
			if strings.Count(p, "<small>"+o.Code) != 1 {
				t.Errorf("%s stands %d times among those due", o.Code, strings.Count(p, "<small>"+o.Code))
			}
		}
	}
	if len(m.Signs) == 0 || !strings.Contains(p, html.EscapeString(view.Evidence(m.Signs[0]).VI)) {
		t.Errorf("of %d dossiers that go to and fro the first is not there with its evidence", len(m.Signs))
	}
	for _, x := range m.Moved {
		if !strings.Contains(p, `<p class="when">`+externallist.Number(x.Code)) {
			t.Errorf("%s moved, and the page does not say so", x.Code)
		}
	}
}

// The page has wording for special days: the first list, nothing to do, no list.
func TestOtherDailyReports(t *testing.T) {
	one := externallist.Case{Code: "H99.31-261201-0001", Unit: "Văn phòng", Due: externallist.Moment{Date: today - 5}}
	for want, p := range map[string]string{
		"Đây là danh sách đầu tiên":                           page(t, read(t, externallist.List{Day: today, Cases: []externallist.Case{one}}), i18n.VI),
		"Không hồ sơ nào quá hạn, <b>hôm nay không hồ sơ nào": page(t, read(t, externallist.List{Day: today}), i18n.VI),
		"Nothing is overdue, <b>nothing is due today":         page(t, read(t, externallist.List{Day: today - 1}, externallist.List{Day: today}), i18n.EN),
		"Các cột có: Lĩnh vực, Quá hạn.":                      noList(t, webui.UnreadableFile{File: "a.xlsx", Columns: []string{"Lĩnh vực", "Quá hạn"}}, i18n.VI),
		"This file cannot be read:</b> it needs a password":   noList(t, webui.UnreadableFile{File: "a.xlsx", Reason: i18n.Text{EN: "it needs a password"}}, i18n.EN),
	} {
		if !strings.Contains(p, want) {
			t.Errorf("no page says %q", want)
		}
	}
}

// Lists that are a few days old still show what is late, and the page gives their date.
func TestOldLists(t *testing.T) {
	one := externallist.Case{Code: "H99.31-261201-0001", Unit: "Văn phòng", Due: externallist.Moment{Date: today + 1}}
	m := read(t, externallist.List{Day: today, Cases: []externallist.Case{one}})
	later, err := externallist.Read([]externallist.List{{Day: today, Cases: []externallist.Case{one}}}, m.Calendar, listIndicators(t), m.AsOf.AddDate(0, 0, 5))
	if err != nil {
		t.Fatal(err)
	}
	p := page(t, later, i18n.VI)
	for _, want := range []string{"1 hồ sơ quá hạn", "theo danh sách ngày 07/01"} {
		if !strings.Contains(p, want) {
			t.Errorf("five days overduer the page does not have %q", want)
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
	folder, err := listfile.Open([]string{dir}, today, nil)
	if err != nil {
		t.Fatal(err)
	}
	p := page(t, read(t, folder.ExternalLists()...), i18n.VI)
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
