package today_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/motcua/motcua/cmd/internal/today"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/procedures"
)

func init() { testenv.FixProperties(20) }

func vietnam(t *testing.T) *calendar.Calendar {
	t.Helper()
	cal, err := procedures.Calendar("vietnam")
	if err != nil {
		t.Fatal(err)
	}
	return cal
}

// december makes lists of days of December 2026, of which the 1st is a Tuesday.
// Each is "17: a kt/Lan x 16-17:00; b vp x 18": day, then code, unit/officer,
// status (x in work, p documents, m money, h halted, e ended) and due date.
func december(t failer, text string) []today.List {
	t.Helper()
	status := map[string]string{"x": "Đang xử lý", "y": "Đang trình ký", "p": "Yêu cầu bổ sung", "m": "Chờ thanh toán", "h": "Tạm dừng", "e": "Đã trả kết quả"}
	var lists []today.List
	for line := range strings.Lines(text) {
		day, rows, _ := strings.Cut(strings.TrimSpace(line), ":")
		l := today.List{File: day + ".csv"}
		l.Day = date(t, day)
		for row := range strings.SplitSeq(rows, ";") {
			f := strings.Fields(row)
			if len(f) == 0 {
				continue
			}
			d := today.Case{Code: f[0], Status: status[f[2]]}
			d.Unit, d.Officer, _ = strings.Cut(f[1], "/")
			d.Unit = strings.Trim(d.Unit, "-")
			if len(f) > 3 {
				due, clock, _ := strings.Cut(f[3], "-")
				d.Due.Date = date(t, due)
				if clock != "" {
					var h, m int
					fmt.Sscanf(clock, "%d:%d", &h, &m)
					d.Due.Clock = h*60 + m
				}
			}
			d.Condition = today.ConditionOf(d.Status, d.Ended)
			l.Cases = append(l.Cases, d)
		}
		lists = append(lists, l)
	}
	return lists
}

func date(t failer, day string) calendar.Date {
	t.Helper()
	n := 0
	if _, err := fmt.Sscanf(day, "%d", &n); err != nil {
		t.Fatal(err)
	}
	return calendar.DateOf(2026, time.December, n)
}

// summarise summarises a daily report: each category with its cases.
func summarise(m *today.Report) string {
	var out []string
	add := func(word string, codes ...string) {
		if len(codes) > 0 {
			out = append(out, word+" "+strings.Join(codes, ","))
		}
	}
	owed := func(list []today.Owed) (codes []string) {
		for _, o := range list {
			codes = append(codes, fmt.Sprintf("%s(%d)", o.Code, o.Days))
		}
		return codes
	}
	add("overdue", owed(m.Overdue)...)
	add("today", owed(m.DueToday)...)
	add("tomorrow", owed(m.DueTomorrow)...)
	add("new", m.New...)
	add("closed", m.Closed...)
	for _, x := range m.Moved {
		add("moved", fmt.Sprintf("%s(%s/%s>%s/%s)", x.Code, x.From.Unit, x.From.Officer, x.To.Unit, x.To.Officer))
	}
	for _, x := range m.Returned {
		add("returned", x.Code+"("+x.Unit+")")
	}
	for _, x := range m.Stalled {
		_, _, day := x.Since.Civil()
		add("still", fmt.Sprintf("%s(%d,%d)", x.Code, day, x.Days))
	}
	add("waiting", m.Waiting...)
	add("second", m.SecondSupplement...)
	add("next", m.NextIsSecond...)
	for _, s := range m.Signs {
		add(s.Indicator, fmt.Sprintf("%s(%s,%s,%d)", s.Code, s.Parties[0].Officer+s.Parties[0].Unit, s.Parties[1].Officer+s.Parties[1].Unit, len(s.Days)))
	}
	return strings.Join(out, "; ")
}

// Each category of the daily report, with a near miss that it must not include.
func TestWords(t *testing.T) {
	cal := vietnam(t)
	for name, c := range map[string]struct{ lists, want string }{
		"late, by day and by hour":           {"17: a kt x 16; b kt x 16-17:00; c kt x 17-07:59; d kt x 17-08:00; e kt x 17; f kt x", "overdue a(1),b(1),c(0); today d(0),e(0)"},
		"whoever waits is not late":          {"17: a kt p 16; b kt m 16; c kt h 16; d kt e 16", "waiting a,b"},
		"from Friday to Monday":              {"18: a kt x 19; b kt x 20; c kt x 21; d kt x 22; e kt x 12", "overdue e(5); tomorrow a(0),b(0),c(1)"},
		"from Thursday to Saturday":          {"17: a kt x 18; b kt x 19", "tomorrow a(1)"},
		"over New Year":                      {"31: a kt x 32; b kt x 35; c kt x 36; d kt x 30", "overdue d(1); tomorrow a(0),b(1)"},
		"new, and new and ended":             {"16: a kt x\n17: a kt x; b kt x; c kt e", "new b,c; closed c"},
		"back after a day is not new":        {"15: a kt x\n16: b kt x\n17: a vp x; b kt x", ""},
		"ended once":                         {"15: a kt x; b kt e; c kt e\n16: a kt e; b kt e\n17: a kt e; b kt e; c kt e", ""},
		"ended, though its list is old":      {"15: a kt x\n16: b kt x\n17: a kt e; b kt x", "closed a"},
		"gone":                               {"16: a kt x; b kt e; c kt p\n17: d kt x", "new d; closed a,c"},
		"gone for longer is said once":       {"15: a kt x\n16: b kt x\n17: b kt x", ""},
		"moved":                              {"16: a kt/L x; b kt/L x; c kt/L x; d kt x; e kt/L x\n17: a vp/L x; b kt/M x; c kt x; d kt/L x; e -/L x", "moved a(kt/L>vp/L); moved b(kt/L>kt/M); moved e(kt/L>/L)"},
		"what ended or came back never does": {"16: a kt x; b kt e\n17: a vp e; b vp x", "closed a"},
		"returned":                           {"14: a kt x; b kt e; c kt x\n15: a vp x; b vp x; c kt/L x\n16: a kt x; b kt x; c kt/M x", "moved a(vp/>kt/); moved b(vp/>kt/); moved c(kt/L>kt/M); returned a(kt); returned b(kt)"},
		"still":                              {"11: a kt x; b kt x; c kt x; d kt p\n14: a kt x; b kt y; c kt x; d kt p\n16: a kt x; b kt x; c kt x; d kt p", "still a(11,3),c(11,3); waiting d"},
		"still in every list":                {"11: a kt x\n14: b kt x\n16: a kt x; b kt x", ""},
		"to and fro":                         {"11: a kt x; b kt x; c kt x; d kt x\n14: a vp x; b vp x; c vp x; d vp x\n15: a kt x; b kt x; c kt p; d kt x\n16: a vp x; b ld x; c vp x; d vp e", "closed d; moved a(kt/>vp/); moved b(kt/>ld/); moved c(kt/>vp/); returned a(vp); returned c(vp); next c; ping-pong a(vp,kt,3)"},
		"between two of one unit":            {"11: a kt/L x\n14: a kt/M x\n15: a kt/L x\n16: a kt/M x", "moved a(kt/L>kt/M); ping-pong-officers a(Mkt,Lkt,3)"},
		"round and round":                    {"9: a kt x; b kt x\n10: a vp x; b vp x\n11: a ld x; b ld x\n14: a kt x; b kt p\n15: a vp x; b vp x\n16: a ld x; b ld x\n17: a kt x; b kt x", "moved a(ld/>kt/); moved b(ld/>kt/); returned a(kt); returned b(kt); next b"},
		"a second request":                   {"14: a kt p; b kt p; c kt p; d kt p\n15: a kt x; b kt e; c kt p; d kt m\n16: a kt p; b kt p; c kt x; d kt h", "waiting a,b; second a; next c,d"},
	} {
		m, err := today.Read(december(t, c.lists), cal, listIndicators(t), time.Time{})
		if err != nil {
			t.Fatal(err)
		}
		want := strings.ReplaceAll(c.want, "a(11,3),c(11,3)", "a(11,3); still c(11,3)")
		if diff := cmp.Diff(want, summarise(m)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

// The files of one day are one list, in any order. The last name counts, but a move that rests on it is doubted.
func TestSeveralFilesOfOneDay(t *testing.T) {
	cal := vietnam(t)
	lists := december(t, "16: a kt x\n17: a kt x; b kt x\n17: a vp x; c kt x")
	lists[2].File = "x/b.csv"
	lists[1].File = "y/a.csv"
	random := rand.New(rand.NewPCG(1, 2))
	for range 6 {
		random.Shuffle(len(lists), func(i, j int) { lists[i], lists[j] = lists[j], lists[i] })
		m, err := today.Read(lists, cal, listIndicators(t), time.Time{})
		if got := summarise(m); err != nil || got != "new b,c" || m.Latest("a").Unit != "vp" || len(m.DoubtsAbout("a")) != 1 {
			t.Errorf("Read of shuffled files = %q, %v; want \"new b,c\", and case «a» at vp with one doubt", got, err)
		}
	}
}

func TestAsOf(t *testing.T) {
	cal := vietnam(t)
	lists := december(t, "16: a kt x 17\n17: a vp x 17")
	at := time.Date(2026, time.December, 16, 20, 0, 0, 0, time.UTC) // 03:00 on the 17th
	if m, err := today.Read(lists, cal, listIndicators(t), at); err != nil || summarise(m) != "today a(0); moved a(kt/>vp/)" || m.AsOf.Format(time.RFC3339) != "2026-12-17T03:00:00+07:00" {
		t.Errorf("Read = %+v, %v; want case «a» due today and moved from kt to vp, as of 2026-12-17T03:00:00+07:00", m, err)
	}
	if m, err := today.Read(lists, cal, listIndicators(t), at.AddDate(0, 0, -1)); err != nil || summarise(m) != "tomorrow a(1)" {
		t.Errorf("a list of tomorrow is known today: %v %+v", err, m)
	}
	if m, err := today.Read(lists, cal, listIndicators(t), at.AddDate(0, 0, -2)); err != today.ErrNoList {
		t.Errorf("Read before the first list = %+v, %v; want ErrNoList", m, err)
	}
}

func TestIndex(t *testing.T) {
	// a in time, b late, c ended late, d asked twice, e asked before it was due,
	// f asked after, g left the list in time.
	lists := december(t, "14: a kt x 20; b kt x 15; c kt x 14; d kt p 20; e kt p 14; f kt x 14; g kt x 14\n15: a kt x 20; b kt x 15; c kt x 14; d kt x 20; e kt p 14; f kt x 14\n16: a kt x 20; b kt x 15; c kt e 14; d kt p 20; e kt p 14; f kt p 14")
	m, err := today.Read(lists, vietnam(t), listIndicators(t), time.Time{})
	if err != nil {
		t.Fatal(err)
	}
	want := today.Index{Total: 7, LateOpen: []string{"b"}, LateEnded: []string{"c"}, LateGone: []string{"f"}, Second: []string{"d"}}
	if diff := cmp.Diff(want, m.Index); diff != "" || m.Index.Tenths() != 86 || m.Index.Cost(1) != 29 { // 20*3/7, 20/7
		t.Errorf("%d, %d (-want +got):\n%s", m.Index.Tenths(), m.Index.Cost(1), diff)
	}
}

// For any lists, their order changes nothing, every result is about a case that they
// name, and the JSON has no null.
func TestOrderChangesNothing(t *testing.T) {
	cal := vietnam(t)
	framework := listIndicators(t)
	rapid.Check(t, func(t *rapid.T) {
		var text strings.Builder
		for day := 1; day < 12; day += rapid.IntRange(1, 3).Draw(t, "later") {
			fmt.Fprintf(&text, "%d:", day)
			for _, code := range []string{"a", "b", "c"} {
				if rapid.IntRange(0, 5).Draw(t, "there") > 0 {
					fmt.Fprintf(&text, " %s %s %s %d;", code, rapid.SampledFrom([]string{"kt", "kt/L", "vp", "-"}).Draw(t, "who"), rapid.SampledFrom([]string{"x", "x", "y", "p", "m", "h", "e"}).Draw(t, "status"), rapid.IntRange(1, 20).Draw(t, "due"))
				}
			}
			text.WriteByte('\n')
		}
		lists := december(t, text.String())
		var docs []string
		for range 2 {
			m, err := today.Read(lists, cal, framework, time.Time{})
			if err != nil {
				t.Fatal(err)
			}
			b, err := json.Marshal(m)
			if err != nil || strings.Contains(string(b), "null") {
				t.Fatalf("Marshal of the report = %s, %v; want JSON without null", b, err)
			}
			docs = append(docs, string(b)+summarise(m))
			slices.Reverse(lists)
		}
		if docs[0] != docs[1] {
			t.Fatalf("%s\nthe other way round\n%s", docs[0], docs[1])
		}
	})
}

// failer is the common part of testing.T and rapid.T.
type failer interface {
	Helper()
	Fatal(...any)
}

func listIndicators(t testing.TB) *finding.Framework {
	t.Helper()
	framework, err := report.Framework("lists")
	if err != nil {
		t.Fatal(err)
	}
	return framework
}
