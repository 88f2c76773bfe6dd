package view

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/finding/indicator"
	"github.com/motcua/motcua/engine/finding/measure"
	"github.com/motcua/motcua/engine/i18n"
)

// reportPrinter writes a report for people.
type reportPrinter struct {
	Printer
	ReportQuery
}

// Text says how much is in time, where cases stand still, what is to be checked, and what
// deserves praise; then the figures behind that.
func (r Report) Text(lang i18n.Lang) string {
	t := reportPrinter{Printer{Lang: lang}, r.query}
	t.WriteString(r.AsOf.Text(lang))
	if len(r.Districts) == 0 {
		t.Line("%s", t.Say("Chưa có địa phương nào.", "There are no districts."))
	}
	t.ranking(r.Ranking)
	for i := range r.Districts {
		t.district(&r.Districts[i])
	}
	return t.String()
}

// heading begins a section.
func (t *reportPrinter) heading(vi, en string) { t.Line("\n%s", t.Say(vi, en)) }

func (t *reportPrinter) district(d *DistrictReport) {
	t.Line("\n%s, %s", strings.ToUpper(d.Title), t.period(d))
	switch {
	case t.Owner != "":
		t.accounts(d)
		return
	case d.Network != nil:
		t.network(d)
		return
	}
	if rates := d.selectReadings(true); len(rates) > 0 {
		t.heading("ĐÚNG HẠN", "IN TIME")
		t.readings(rates)
	}
	for _, x := range d.Vacant {
		t.heading("KHUYẾT NGƯỜI: "+t.vacancy(x), "VACANT: "+t.vacancy(x))
	}
	t.backlogs(d)
	t.findings(d)
	t.offices(d)
	if len(d.Cycles) > 0 {
		t.heading("LỖI CỦA DANH MỤC, không phải của địa phương", "DEFECTS OF THE CATALOGUE, not of the district")
		for _, x := range d.Cycles {
			t.Line("  %s (%s): %s", x.ProcedureTitle, x.DocumentTitle, x.Message)
		}
	}
	t.praise(d)
	t.units(d)
	t.cases(d)
	if len(d.Watched) > 0 {
		t.heading("HỒ SƠ CỦA HỆ THỐNG CHÍNH THỨC (chỉ theo dõi qua danh sách, không tính ở trên)", "DOSSIERS OF OFFICIAL SYSTEMS (watched by their lists, not counted above)")
		t.writeSystems(d.Watched)
	}
	if others := d.selectReadings(false); len(others) > 0 {
		t.heading("SỐ ĐO KHÁC", "OTHER READINGS")
		t.readings(others)
	}
	t.manifestations(d)
}

// vacancy says what nobody can take, and what to do.
func (p *reportPrinter) vacancy(x Vacancy) string {
	return fmt.Sprintf(p.Say("%s chưa có ai giữ vai trò «%s»; %s đang chờ, cần phân công người", "nobody in %s has the role «%s»; %s waiting, somebody has to be named"),
		x.UnitTitle, x.RoleTitle, p.Cases(x.Cases))
}

// backlogs says where cases are late.
func (t *reportPrinter) backlogs(d *DistrictReport) {
	late := d.lateBacklogs()
	if len(late) == 0 {
		t.heading("Không có hồ sơ quá hạn nào đang chờ xử lý.", "No late case waits for an office.")
		return
	}
	t.heading("HỒ SƠ QUÁ HẠN ĐANG Ở ĐÂU", "WHERE CASES STAND STILL")
	b := Table{}
	b.Row(t.Say("đơn vị", "unit"), t.Say("thủ tục", "procedure"), t.Say("bước", "step"), t.Say("quá hạn", "late"), t.Say("đang chờ", "waiting"), t.Say("lâu nhất từ", "the first since"))
	for _, x := range late[:min(t.Top, len(late))] {
		b.Row(truncate(x.UnitTitle, 40), truncate(x.ProcedureTitle, 40), truncate(x.StateTitle, 40), FormatCount(x.Late), FormatCount(x.Cases), formatTime(x.Since, d.Offset))
	}
	t.Table("  ", 3, b...)
	t.more(len(late) - t.Top)
}

// lateBacklogs are the steps at which cases are late.
func (d DistrictReport) lateBacklogs() []Backlog {
	return slices.DeleteFunc(slices.Clone(d.Backlogs), func(x Backlog) bool { return x.Late == 0 })
}

// period says of what time a district's report tells.
func (r *reportPrinter) period(d *DistrictReport) string {
	if d.From == nil {
		return r.Say("đến ", "until ") + formatTime(d.To, d.Offset)
	}
	return r.Say("từ ", "from ") + formatTime(*d.From, d.Offset) + r.Say(" đến ", " to ") + formatTime(d.To, d.Offset)
}

var severityTexts = map[indicator.Severity]i18n.Text{
	indicator.Serious: {VI: "nghiêm trọng", EN: "serious"},
	indicator.Warning: {VI: "cần chú ý", EN: "warning"},
	indicator.Note:    {VI: "để biết", EN: "to note"},
	indicator.Praise:  {VI: "biểu dương", EN: "praise"},
}

// findingGroup is what was found by one indicator.
type findingGroup struct {
	title    string
	severity indicator.Severity
	seconds  float64 // working seconds, lost or saved
	findings []CaseFinding
	offset   calendar.Offset // of local time
}

// maxFindingsPerDay is how many findings of a day a unit is shown, the gravest; it is to answer
// them, not to count them.
const maxFindingsPerDay = 5

// visibleFindings are the findings that people see unless they ask for all, and how many they do not.
// Above the unit, one is seen when it is ready.
func (t *reportPrinter) visibleFindings(d *DistrictReport) (list []CaseFinding, rest int) {
	if t.All {
		return d.Findings, 0
	}
	list = slices.Clone(d.Findings)
	slices.SortStableFunc(list, func(a, b CaseFinding) int {
		return cmp.Or(cmp.Compare(slices.Index(Severities, a.Severity), slices.Index(Severities, b.Severity)), cmp.Compare(b.WorkingSeconds, a.WorkingSeconds))
	})
	type day struct{ unit, date string }
	told := map[day]int{}
	list = slices.DeleteFunc(list, func(f CaseFinding) bool {
		if f.Severity == indicator.Praise {
			return false
		}
		if !f.Ready && t.Unit == "" {
			return true
		}
		of := day{f.Parties[0].Unit, formatTime(f.Since, d.Offset)[:len("02/01/2006")]}
		told[of]++
		return told[of] > maxFindingsPerDay
	})
	return list, len(d.Findings) - len(list)
}

// byIndicator are findings by indicator, the gravest first, those that cost most ahead in each
// list; praise, or all else.
func (d *DistrictReport) byIndicator(list []CaseFinding, praise bool) (all []findingGroup) {
	for _, f := range list {
		if (f.Severity == indicator.Praise) != praise {
			continue
		}
		i := slices.IndexFunc(all, func(x findingGroup) bool { return x.findings[0].Indicator == f.Indicator })
		if i < 0 {
			i, all = len(all), append(all, findingGroup{title: f.Title, severity: f.Severity, offset: d.Offset})
		}
		all[i].findings = append(all[i].findings, f)
		all[i].seconds += f.seconds()
	}
	for _, x := range all {
		slices.SortStableFunc(x.findings, func(a, b CaseFinding) int { return cmp.Compare(b.seconds(), a.seconds()) })
	}
	slices.SortStableFunc(all, func(a, b findingGroup) int {
		return cmp.Or(cmp.Compare(slices.Index(Severities, a.severity), slices.Index(Severities, b.severity)), cmp.Compare(b.seconds, a.seconds))
	})
	return all
}

func (t *reportPrinter) findings(d *DistrictReport) {
	list, rest := t.visibleFindings(d)
	all := d.byIndicator(list, false)
	switch {
	case d.Indicators == nil:
		t.heading("Địa phương này chưa có bộ chỉ số; nạp lại tệp địa phương, hoặc dùng --indicators standard.",
			"This district has no indicators; load its file again, or use --indicators standard.")
	case len(all)+rest == 0:
		t.heading("Không có dấu hiệu nào cần kiểm tra.", "There is nothing to explain.")
	default:
		t.heading("DẤU HIỆU CẦN KIỂM TRA", "TO BE EXPLAINED")
	}
	t.groups(all)
	if rest > 0 {
		t.Line("\n  %s", t.hiddenNote(rest))
	}
}

func (t *reportPrinter) praise(d *DistrictReport) {
	if all := d.byIndicator(d.Findings, true); len(all) > 0 {
		t.heading("BIỂU DƯƠNG", "WELL DONE")
		t.groups(all)
	}
}

// groups counts what each indicator found, then tells the first of each, and
// where to look.
func (t *reportPrinter) groups(all []findingGroup) {
	b := Table{}
	for _, x := range all {
		b.Row(x.title, fmt.Sprint(len(x.findings)), severityTexts[x.severity].In(t.Lang), t.timeNote(x.severity, x.seconds))
	}
	t.Table("  ", 1, b...)
	for _, x := range all {
		t.Line("\n  %s", x.title)
		for _, f := range x.findings[:min(t.Top, len(x.findings))] {
			t.Line("    %s", f.Message)
			t.Line("      %s %s, %s; %s%s", t.Say("hồ sơ", "case"), f.CaseNumber, f.ProcedureTitle, t.citations(f.Entries), t.lost(f)+t.planned(f))
			t.writeAnswers(&f.Finding, "      ", x.offset)
		}
		t.more(len(x.findings) - t.Top)
	}
}

// more says how many lines a list has besides.
func (t *reportPrinter) more(n int) {
	if n > 0 {
		t.Line("    %s", t.Say(fmt.Sprintf("… còn %d; --top N để xem thêm", n), fmt.Sprintf("… %d more; --top N shows more", n)))
	}
}

// hiddenNote says why some findings are not told.
func (p *reportPrinter) hiddenNote(n int) string {
	return p.Say(fmt.Sprintf("%d dấu hiệu khác đang chờ đơn vị trả lời, hoặc quá %d dấu hiệu một ngày của một đơn vị; --all để xem", n, maxFindingsPerDay),
		fmt.Sprintf("%d more wait for an answer of the unit, or are beyond %d a day for one unit; --all shows them", n, maxFindingsPerDay))
}

// seconds is how much working time a finding speaks of: what was lost or, of praise, what was
// left until the case was due.
func (f *CaseFinding) seconds() float64 {
	if f.Severity == indicator.Praise && !f.To.After(f.At) {
		return 0
	}
	return f.WorkingSeconds
}

// lost says it behind the entries that prove the finding.
func (p *reportPrinter) lost(f CaseFinding) string {
	if s := p.timeNote(f.Severity, f.seconds()); s != "" {
		return "; " + s
	}
	return ""
}

func (p *reportPrinter) timeNote(s indicator.Severity, seconds float64) string {
	switch {
	case seconds == 0:
		return ""
	case s == indicator.Praise:
		return p.Say("sớm ", "early by ") + worked(seconds).In(p.Lang)
	}
	return p.Say("mất ", "lost ") + worked(seconds).In(p.Lang)
}

// planned marks what the procedure designs in.
func (p *reportPrinter) planned(f CaseFinding) string {
	return textIf(f.Designed, p.Say("; thủ tục đã thiết kế như vậy", "; the procedure designs it so"))
}

func worked(seconds float64) i18n.Text { return finding.FormatWorkingTime(fromSeconds(seconds)) }

func fromSeconds(seconds float64) time.Duration { return time.Duration(seconds * float64(time.Second)) }

func (t *reportPrinter) offices(d *DistrictReport) {
	if len(d.Offices) > 0 {
		t.heading("NẾP LÀM VIỆC (thống kê của đơn vị, không phải lỗi trong một hồ sơ)", "HABITS (statistics of an office, never guilt in a case)")
	}
	for _, f := range d.Offices {
		t.Line("  %s: %s", f.Title, f.Message)
	}
}

// manifestations says of each conduct that an authority has named what was found,
// or why nothing was.
func (t *reportPrinter) manifestations(d *DistrictReport) {
	if len(d.Manifestations) == 0 {
		return
	}
	t.heading("BIỂU HIỆN (* đúng lời của văn bản; còn lại là danh mục làm việc)", "MANIFESTATIONS (* in the authority's own words; the others are a working list)")
	b := Table{}
	for _, m := range d.Manifestations {
		b.Row(m.ID+textIf(m.Official, "*"), m.Title, t.foundCell(m))
	}
	t.Table("  ", 2, b...)
}

// foundCell says how often a conduct was found. What cannot be measured is not 0.
func (p *reportPrinter) foundCell(m Manifestation) string {
	switch {
	case m.Measured == indicator.Never:
		return p.Say("không đo được", "not measurable")
	case m.Found == nil:
		return p.Say("chưa có chỉ số", "no indicator yet")
	case m.Measured == indicator.Partly:
		return p.Say("thấy một phần: ", "seen in part: ") + strconv.Itoa(*m.Found)
	}
	return strconv.Itoa(*m.Found)
}

func (t *reportPrinter) accounts(d *DistrictReport) {
	var sum TimeAccount
	t.heading("HỒ SƠ ĐÃ QUA TAY "+d.Owner+" (giờ làm việc trong kỳ)", "CASES THAT "+d.Owner+" HAD (working time in the period)")
	b := Table{}
	b.Row("", "", t.Say("họ làm", "worked on"), t.Say("họ theo dõi, chờ", "watched"), t.Say("người khác xử lý", "not theirs"), t.Say("của họ", "their part"), "")
	row := func(x TimeAccount, mark string) {
		b.Row(x.CaseNumber, truncate(x.ProcedureTitle, 40), FormatHours(fromSeconds(x.Worked)), FormatHours(fromSeconds(x.Watched)), FormatHours(fromSeconds(x.Others)), t.part(x), mark)
	}
	for _, x := range d.Accounts {
		row(x, textIf(x.Overdue, t.Say("quá hạn", "overdue")))
		sum.Worked, sum.Watched, sum.Others = sum.Worked+x.Worked, sum.Watched+x.Watched, sum.Others+x.Others
	}
	sum.CaseNumber = t.Say("Cộng", "Total")
	row(sum, "")
	t.Table("  ", 2, b...)
}

// part is the share of a case's time in which its owner worked on it.
func (p *reportPrinter) part(x TimeAccount) string {
	return p.Percent(int64(x.Worked), int64(x.Worked+x.Watched+x.Others))
}

// ranking compares districts.
func (t *reportPrinter) ranking(list []DistrictRank) {
	if len(list) < 2 {
		return
	}
	t.heading("ĐỊA PHƯƠNG", "DISTRICTS")
	b := Table{}
	b.Row("", "", t.Say("đúng ngày hẹn đầu, trên số đã giải quyết", "by the first date promised, of those settled"), t.Say("đang quá hạn", "late and open"),
		t.Say("hồ sơ", "cases"), t.Say("cần kiểm tra", "to explain"), t.Say("điểm/100", "points/100"), t.Say("biểu dương", "praise"))
	for _, p := range list {
		b.Row(p.rankText(), p.Title, t.onTime(p), FormatCount(p.Late), FormatCount(p.Cases), FormatCount(p.Findings), t.decimal(p.Per100, 1), FormatCount(p.Praise))
	}
	t.Table("  ", 2, b...)
}

// onTime is the share of the settled cases of a district that met their first due.
func (p *reportPrinter) onTime(x DistrictRank) string {
	settled := x.First.Settled()
	timely := settled - x.First.Late
	return fmt.Sprintf("%s (%d/%d)", p.Percent(int64(timely), int64(settled)), timely, settled)
}

// rankText is the rank in a list, or a dash.
func (s Score) rankText() string {
	if s.Rank == nil {
		return "–"
	}
	return fmt.Sprint(*s.Rank)
}

func (t *reportPrinter) units(d *DistrictReport) {
	if len(d.Units) == 0 {
		return
	}
	t.heading(fmt.Sprintf("ĐƠN VỊ (nhiều dấu hiệu cần kiểm tra nhất trên 100 hồ sơ đứng đầu; dưới %d hồ sơ thì không xếp hạng)", t.MinCases),
		fmt.Sprintf("UNITS (most to explain for 100 cases first; no rank below %d cases)", t.MinCases))
	b := Table{}
	b.Row("", "", t.Say("hồ sơ", "cases"), t.Say("cần kiểm tra", "to explain"), t.Say("điểm/100", "points/100"), t.Say("biểu dương", "praise"),
		t.Say("bước sớm", "steps early"), t.Say("đúng hạn", "in time"), t.Say("quá hạn", "late"), t.Say("đang làm", "open"), t.Say("giờ làm việc", "hours"))
	for _, u := range d.Units {
		b.Row(u.rankText(), truncate(u.Title, 40), FormatCount(u.Cases), FormatCount(u.Findings), t.decimal(u.Per100, 1), FormatCount(u.Praise),
			FormatCount(u.Early), FormatCount(u.InTime), FormatCount(u.Late), FormatCount(u.Open), fmt.Sprint(int(u.Worked/3600)))
	}
	t.Table("  ", 2, b...)
}

// caseHeads are the columns of what became of cases.
func (p *reportPrinter) caseHeads() []string {
	return []string{p.Say("kỳ trước chuyển sang", "carried"), p.Say("tiếp nhận mới", "new"), p.Say("sớm", "early"), p.Say("đúng hạn", "in time"), p.Say("quá hạn", "late"),
		p.Say("không quy định thời hạn", "no limit"), p.Say("rút, dừng", "stopped"), p.Say("đang làm", "open"), p.Say("đã quá hạn", "overdue")}
}

// cells are the numbers under caseHeads.
func (c CaseFlow) cells() []string {
	x := &c.Due
	return []string{FormatCount(c.Carried), FormatCount(c.New), FormatCount(x.Early), FormatCount(x.InTime), FormatCount(x.Late), FormatCount(x.Unlimited), FormatCount(x.Stopped), FormatCount(x.Within), FormatCount(x.Overdue)}
}

// procedureRows are the cases by procedure, then all of them, then those that other
// cases asked for.
func (p *reportPrinter) procedureRows(d *DistrictReport) (rows []ProcedureCount) {
	for _, p := range d.Procedures {
		if p.Cases.Received > 0 {
			rows = append(rows, p)
		}
	}
	rows = append(rows, ProcedureCount{Title: p.Say("Cộng", "Total"), Cases: d.Cases})
	if d.Children.Received > 0 {
		rows = append(rows, ProcedureCount{Title: p.Say("Ngoài ra: hồ sơ phối hợp", "Besides: asked for by other cases"), Cases: d.Children})
	}
	return rows
}

func (t *reportPrinter) cases(d *DistrictReport) {
	t.heading("HỒ SƠ (theo hạn đang có hiệu lực)", "CASES (by the due in force)")
	b := Table{}
	b.Row(append([]string{""}, t.caseHeads()...)...)
	for _, p := range t.procedureRows(d) {
		b.Row(append([]string{truncate(p.Title, 44)}, p.Cases.cells()...)...)
	}
	t.Table("  ", 1, b...)
}

func (t *reportPrinter) readings(list []Reading) {
	for _, rows := range groupReadings(list) {
		b := Table{}
		if len(rows) == 1 {
			t.Line("  %s", rows[0].Title)
			for _, v := range rows[0].Values {
				b.Row("  "+v.Title, t.value(v)+t.ratio(v))
			}
		} else {
			head := []string{""}
			for _, v := range rows[0].Values {
				head = append(head, v.Title)
			}
			b.Row(head...)
			for _, x := range rows {
				cells := []string{x.Title}
				for _, v := range x.Values {
					cells = append(cells, t.value(v)+t.ratio(v))
				}
				b.Row(cells...)
			}
		}
		t.Table("  ", 1, b...)
	}
}

// value writes a number with its unit, or why there is none.
func (p *reportPrinter) value(v ReadingValue) string {
	switch {
	case !v.Measurable:
		return p.Say("không đo được", "not measurable")
	case v.Value == nil:
		return p.Say("chưa có", "none yet")
	case v.Unit == measure.Cases:
		return fmt.Sprint(v.Part)
	}
	return p.decimal(*v.Value, 1) + textIf(v.Unit == measure.Percent, "%")
}

// ratio shows the two parts of a rate.
func (p *reportPrinter) ratio(v ReadingValue) string {
	return textIf(v.Unit == measure.Percent, fmt.Sprintf(" (%d/%d)", v.Part, v.Whole))
}

// unitTitle is that of a unit, or its id.
func (d DistrictReport) unitTitle(unit string) string {
	for i := range d.Units {
		if d.Units[i].Unit == unit {
			return d.Units[i].Title
		}
	}
	return unit
}

func (t *reportPrinter) network(d *DistrictReport) {
	t.heading("LUÂN CHUYỂN GIỮA CÁC ĐƠN VỊ", "HOW WORK GOES BETWEEN UNITS")
	units := &d.Network.Units
	b := Table{}
	b.Row("", t.Say("hồ sơ", "cases"), t.Say("chuyển qua chuyển lại", "thrown to and fro"), t.Say("họ trả", "returned"), t.Say("bị trả", "got back"),
		t.Say("chuyển tiếp ngay, chưa ghi nội dung xử lý", "handed on without work"), t.Say("nơi đến kế tiếp, bit", "next unit, bits"))
	for _, m := range units.Members {
		b.Row(truncate(d.unitTitle(m.ID), 40), FormatCount(m.Cases), FormatCount(m.Bounced)+t.percent(m.BouncedPercent), FormatCount(m.Returned), FormatCount(m.GotBack),
			fmt.Sprintf("%d/%d", m.Idle, m.Handed)+t.percent(m.IdlePercent), t.bits(m.Entropy))
	}
	t.Table("  ", 1, b...)
	t.Line("")
	b = Table{}
	b.Row("", "", t.Say("đi", "there"), t.Say("về", "back"), t.Say("chuyển tiếp, chưa xử lý", "only passed on or back"))
	shown := units.Pairs[:min(len(units.Pairs), t.Top)]
	for _, p := range shown {
		b.Row(truncate(d.unitTitle(p.A), 40), truncate(d.unitTitle(p.B), 40), FormatCount(p.There), FormatCount(p.Back), FormatCount(p.Passed))
	}
	t.Table("  ", 2, b...)
	t.more(len(units.Pairs) - len(shown))
	for _, group := range units.Cycles {
		for i := range group {
			group[i] = d.unitTitle(group[i])
		}
		t.Line("  %s: %s", t.Say("Hồ sơ có thể luân chuyển lòng vòng giữa", "Cases can go in circles between"), strings.Join(group, ", "))
	}
}

// percent shows a share behind its parts.
func (p *reportPrinter) percent(f *float64) string {
	if f == nil {
		return ""
	}
	return " (" + p.decimal(*f, 1) + "%)"
}

func (p *reportPrinter) bits(f *float64) string {
	if f == nil {
		return "–"
	}
	return p.decimal(*f, 1)
}
