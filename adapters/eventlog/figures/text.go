package figures

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Page is the figures of a log as people read them.
type Page struct {
	*Figures
	Top       int           `json:"-"` // lines of a list
	Missing   MissingPolicy `json:"-"` // as in Options
	FileOrder bool          `json:"-"`
	// Offset is what times without one were taken to have, Office that of the
	// calendar.
	Offset, Office calendar.Offset `json:"-"`
}

// text writes figures in one language.
type text struct {
	view.Printer
	Page
}

// Text tells the log as a whole, then one reading of the units after the other.
func (p Page) Text(lang i18n.Lang) string {
	f, t := p.Figures, &text{Printer: view.Printer{Lang: lang}, Page: p}
	t.log()
	t.repetition()
	for _, u := range f.Units {
		t.unit(t.Say("Đơn vị", "Units"), u)
	}
	for _, u := range f.Actors {
		t.unit(t.Say("Người làm", "Persons"), u)
	}
	if len(f.Units) == 0 {
		t.Line("\n%s", t.Say("Nhật ký không có org:group; nêu --unit KHOÁ để xem hồ sơ luân chuyển giữa các đơn vị.",
			"The log has no org:group; give --unit KEY to see how cases go between units."))
	}
	for _, c := range f.Details {
		t.course(c)
	}
	return t.String()
}

func (t *text) log() {
	a, f := t, t.Figures
	t.Line("%s: %s, %s", f.Log, a.Cases(f.Cases), a.Count(f.Events, "sự kiện", "event", "events"))
	note := func(n int, vi, en string) {
		if n > 0 {
			t.Line("  %s: %d", a.Say(vi, en), n)
		}
	}
	note(f.EmptyCases, "hồ sơ không có sự kiện", "cases without events")
	note(f.Untimed, "sự kiện không có thời điểm", "events without a time")
	if f.Dates != "" {
		t.Line("  %s %s; %s", a.Say("ngày đọc theo", "dates are read as"), f.Dates, a.Say("--time-format nói khác", "--time-format says otherwise"))
	}
	if f.Times.Local {
		t.Line("  %s", fmt.Sprintf(a.Say("giờ làm việc: thời điểm không ghi múi giờ tính là %s, giờ cơ quan là %s (offset trong --map nói khác)",
			"working time: times without an offset count as %s, office hours as %s (offset in --map says otherwise)"), t.Offset, t.Office))
	}
	note(f.Orphans, "sự kiện ngoài hồ sơ, không tính", "events outside any case, not counted")
	note(f.LeftOut, "sự kiện thuộc chuyển tiếp khác, không tính", "events of other transitions, not counted")
	note(f.OutsideCalendar, "sự kiện ngoài những năm của lịch, không rõ giờ làm việc (chọn --calendar khác)",
		"events outside the years of the calendar, whose working time is not known (choose another --calendar)")
	if f.Ties > 0 {
		t.Line("  %s: %d (%s); %s", a.Say("sự kiện cùng thời điểm với sự kiện trước", "events at the same instant as the one before"), f.Ties,
			a.Cases(f.CasesWithTies), a.Say("thứ tự trong tệp là chứng cứ duy nhất", "the order of the file is the only evidence"))
	}
	if f.OutOfOrder > 0 {
		order := a.Say("đã xếp theo thời điểm", "put in order of time")
		if t.FileOrder {
			order = a.Say("giữ như tệp", "left as in the file")
		}
		t.Line("  %s: %d; %s", a.Say("hồ sơ mà tệp không ghi theo thời gian", "cases that the file has in another order than time"), f.OutOfOrder, order)
	}
	t.Line("")
	t.summary(a.Say("Từ đầu đến cuối, ngày", "First to last event, days"), f.Duration, 1)
	t.summary(a.Say("Lúc nằm chờ lâu nhất, ngày", "Longest wait in a case, days"), f.Idle, 1)
	if d := f.Due; d != nil {
		t.Line("%s (%s): %s %s %d (%s)", a.Say("Quá hạn", "After the deadline"), d.Attribute, a.Cases(d.Cases), a.Say("có hạn, trễ", "have one, late"),
			d.Late, a.Percent(int64(d.Late), int64(d.Cases)))
	}
}

// summary tells a sample, its values divided by per.
func (t *text) summary(name string, s Summary, per float64) {
	if s.N == 0 {
		t.Line("%s: %s", name, t.Say("không có số liệu", "nothing to measure"))
		return
	}
	v := func(f Float) string { return t.number(float64(f) / per) }
	t.Line("%s: %s %s · %s %s · 90%% ≤ %s · 99%% ≤ %s · %s %s · %s %s (n=%d)", name,
		t.Say("trung vị", "median"), v(s.P50), t.Say("giữa 50%", "middle half"), v(s.P25)+"–"+v(s.P75), v(s.P90), v(s.P99),
		t.Say("dài nhất", "longest"), v(s.Max), t.Say("trung bình", "mean"), v(s.Mean), s.N)
}

// number rounds for show: two digits behind the point, none for large ones.
func (t *text) number(f float64) string {
	s := fmt.Sprintf("%.2f", f)
	if f >= 100 || f <= -100 {
		s = fmt.Sprintf("%.0f", f)
	}
	return strings.Replace(s, ".", t.Say(",", "."), 1)
}

func (t *text) repetition() {
	a, f := t, t.Figures
	t.Line("%s: %s (%s)", a.Say("Làm lại việc đã làm", "An activity done again"), a.Cases(f.RepeatedCases), a.Percent(int64(f.RepeatedCases), int64(f.Cases)))
	loops := map[string]int{}
	for _, x := range f.ImmediateSelfLoop {
		loops[x.Activity] = x.Cases
	}
	for i, x := range f.RepeatedActivity {
		if i == t.Top {
			t.more(len(f.RepeatedActivity) - i)
			break
		}
		t.Line("  %6d  %s%s", x.Cases, x.Activity, provided(loops[x.Activity] > 0, fmt.Sprintf(a.Say(" (%d hồ sơ lặp ngay)", " (%d at once)"), loops[x.Activity])))
	}
}

// provided gives a text only if something holds.
func provided(holds bool, text string) string {
	if holds {
		return text
	}
	return ""
}

func (t *text) more(n int) {
	t.Line("          %s", t.Say(fmt.Sprintf("… còn %d dòng; --top N để xem thêm", n), fmt.Sprintf("… %d more; --top N shows more", n)))
}

// unit tells one reading of the units.
func (t *text) unit(what string, u *Perspective) {
	a, cases := t, 0
	for _, n := range u.PerCase {
		cases += n
	}
	of := func(n int) string { return fmt.Sprintf("%s (%s)", a.Cases(n), a.Percent(int64(n), int64(cases))) }
	t.Line("\n%s: %s — %d", what, u.Name, u.Units)
	if u.Missing > 0 {
		policy := map[MissingPolicy]string{
			Skip:  a.Say("bỏ qua", "passed over"),
			Break: a.Say("ngắt chuỗi", "end the sequence"),
			Own:   a.Say("tính là một đơn vị riêng", "counted as a unit of their own"),
		}[t.Missing]
		t.Line("  %s: %d (%s), %s", a.Say("sự kiện không ghi đơn vị", "events that name no unit"), u.Missing,
			a.Percent(int64(u.Missing), int64(u.Missing+u.WithUnit)), policy)
	}
	t.Line("  %s: %d, %s %d %s", a.Say("Bàn giao", "Handovers"), u.Handovers, a.Say("nhiều nhất", "at most"), u.MaxHandovers,
		provided(u.MaxHandovers > 0, a.Say("(hồ sơ ", "(case ")+u.MaxHandoversCase+")"))
	t.bars(a.Say("số bàn giao của một hồ sơ", "handovers of a case"), u.PerCase)
	t.Line("  %s: %s, %s", a.Say("Quay lại đơn vị đã từng giữ", "Returned to a unit that held it before"), of(u.Returning),
		a.Count(u.Returns, "lần", "time", "times"))
	t.Line("  %s: %s, %s, %d %s", a.Say("Chuyền qua chuyền lại (A-B-A)", "Ping-pong (A-B-A)"), of(u.PingPongCases),
		a.Count(u.Windows, "lần", "time", "times"), u.Disjoint, a.Say("không chồng nhau", "without overlap"))
	for i, p := range u.PingPongPairs {
		if i == t.Top {
			t.more(len(u.PingPongPairs) - i)
			break
		}
		t.Line("  %6d  %s ⇄ %s", p.Count, t.name(p.A), t.name(p.B))
	}
	t.bars(a.Say("chuỗi A,B,A,B dài nhất của một hồ sơ, tính bằng lượt giữ", "longest A,B,A,B of a case, in visits"), u.Longest)
	t.Line("  %s: %d%s", a.Say("Cặp đơn vị bàn giao cho nhau, theo chiều", "Who hands over to whom, pairs"), len(u.Pairs),
		provided(len(u.Pairs) > 0, ", "+t.percent(u.Reciprocal)+a.Say(" có cả chiều ngược lại", " of them the other way, too")))
	for i, p := range u.Pairs {
		if i == t.Top {
			t.more(len(u.Pairs) - i)
			break
		}
		t.Line("  %6d %7s  %s → %s", p.Count, a.Percent(int64(p.Count), int64(u.Handovers)), t.name(p.From), t.name(p.To))
	}
	t.groups(u)
	t.summary("  "+a.Say("Giữ trước khi bàn giao, giờ", "Held before it was handed over, hours"), u.Holding, 3600)
	if u.Working != nil {
		t.summary("  "+a.Say("… trong giờ làm việc", "… in working time, hours"), *u.Working, 3600)
	}
}

// groups tells within which units work can go in circles.
func (t *text) groups(u *Perspective) {
	a := t
	if len(u.SCC.Components) == 0 {
		t.Line("  %s", a.Say("Không có nhóm đơn vị nào mà việc có thể luân chuyển lòng vòng.", "In no group of units can work go in circles."))
		return
	}
	t.Line("  %s (%s ≥ %d):", a.Say("Nhóm mà việc có thể luân chuyển lòng vòng", "Groups in which work can go in circles"), a.Say("bàn giao", "handovers"), u.SCC.MinCount)
	for i, g := range u.SCC.Components {
		if i == t.Top {
			t.more(len(u.SCC.Components) - i)
			return
		}
		names := make([]string, 0, t.Top)
		for _, n := range g[:min(len(g), t.Top)] {
			names = append(names, t.name(n))
		}
		t.Line("  %6d  %s%s", len(g), strings.Join(names, ", "), provided(len(g) > t.Top, ", …"))
	}
}

// percent tells a fraction.
func (t *text) percent(f Float) string {
	return t.Percent(int64(f*1000+0.5), 1000)
}

// name shows a unit; the unit of events without one has no name.
func (t *text) name(unit string) string {
	if unit == "" {
		return t.Say("(không ghi)", "(none)")
	}
	return unit
}

// barWidth is the length of the longest bar.
const barWidth = 30

// bars draws a histogram; numbers past the first lines stand together.
func (t *text) bars(what string, c Histogram) {
	keys := c.Keys()
	lines := max(t.Top, 1)
	highest, whole := 0, 0
	type bar struct {
		label string
		n     int
	}
	var list []bar
	for i, k := range keys {
		whole += c[k]
		if i < lines || len(keys) == lines+1 {
			list = append(list, bar{fmt.Sprint(k), c[k]})
		} else if i == lines {
			list = append(list, bar{fmt.Sprintf("≥%d", k), c[k]})
		} else {
			list[len(list)-1].n += c[k]
		}
	}
	for _, b := range list {
		highest = max(highest, b.n)
	}
	if len(list) > 0 {
		t.Line("    %s:", what)
	}
	for _, b := range list {
		t.Line("    %5s %7d %7s %s", b.label, b.n, t.Percent(int64(b.n), int64(whole)), strings.Repeat("█", (b.n*barWidth+highest-1)/highest))
	}
}

// course tells one case, event by event and visit by visit.
func (t *text) course(c CaseDetail) {
	a := t
	t.Line("\n%s %s", a.Say("Hồ sơ", "Case"), c.Case)
	for _, e := range c.Events {
		t.Line("  %4d  %-27s %s", e.Event, t.instant(e.At), e.Activity)
	}
	for _, name := range slices.Sorted(maps.Keys(c.Visits)) {
		t.Line("  %s:", name)
		for _, v := range c.Visits[name] {
			held := ""
			if v.Holding != nil {
				held = t.number(float64(*v.Holding)/3600) + a.Say(" giờ", " h")
			}
			mark := ""
			switch {
			case v.PingPong:
				mark = a.Say("  ← chuyền lại (A-B-A)", "  ← ping-pong (A-B-A)")
			case v.Distance > 0:
				mark = a.Say("  ← quay lại sau ", "  ← back after ") + fmt.Sprint(v.Distance) + a.Say(" lượt", " visits")
			}
			t.Line("  %4d  %-27s %12s  %s%s", v.Event, t.instant(v.At), held, t.name(v.Unit), mark)
		}
	}
}

func (t *text) instant(at string) string {
	if at == "" {
		return t.Say("(không rõ)", "(no time)")
	}
	return at
}
