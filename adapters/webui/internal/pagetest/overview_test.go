package pagetest

import (
	"context"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"

	"github.com/motcua/motcua/adapters/internal/browsertest"
	"github.com/motcua/motcua/engine"
)

var (
	markup     = regexp.MustCompile(`<[^>]*>`)
	listedCase = regexp.MustCompile(`<p class="row-time">`)
	nextPage   = regexp.MustCompile(`href="([^"]+)" rel="next"`)
)

// newBusyWard returns a ward on 4 December, and the number of its overdue case. The ward also has a late and a timely
// result from November, two timely results from December, and a case that is in a loop.
func newBusyWard(t *testing.T) (p *fixture, overdue string) {
	p = newFixture(t)
	settle := func(signAfterDays int) {
		number := p.fileCase("Lê Văn Tám")
		p.transition(number, "an", "submit")
		now, err := p.Now(t.Context())
		p.check(err)
		p.check(p.Advance(t.Context(), now.AddDate(0, 0, signAfterDays)))
		p.transition(number, "chi", "sign")
	}
	settle(0)
	overdue = p.fileCase("Trần Thị Nở")
	p.transition(overdue, "an", "submit") // which starts its timer
	settle(10)
	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 18)))
	settle(0)
	settle(0)
	round := p.fileCase("Vũ Nam")
	for range 4 {
		p.transition(round, "an", "submit")
		p.transition(round, "chi", "send_back")
	}
	p.check(p.RunOnce(t.Context()))
	return p, overdue
}

func TestWardOverviewShowsFiguresOfPeriodAndRejectsInvalidPeriod(t *testing.T) {
	empty := newFixture(t).get("an", "/city")
	if !strings.Contains(empty.text, "Chưa có hồ sơ nào để báo cáo") || strings.Contains(empty.text, "<table") {
		t.Errorf("without cases:\n%s", empty.text)
	}
	p, overdue := newBusyWard(t)
	p.expect(p.get("chi", "/city"), 200, "<b>60,0%</b> hồ sơ đúng hạn", "1 hồ sơ đang quá hạn", "Trần Thị Nở", "/cases/"+overdue+"?do=")
	p.expect(p.get("an", "/city"), 200, "1 hồ sơ đang lòng vòng", "Vũ Nam", "3 hồ sơ có dấu hiệu")
	p.expect(p.get("an", "/city?period=2026-11"), 200, "2 hồ sơ có dấu hiệu") // the loop began in December
	p.expect(p.get("an", "/city?period=2026-Q4"), 200, "<b>60,0%</b> hồ sơ đúng hạn", "3 trên 5")
	p.expectNone(p.get("an", "/city"), "Biểu dương") // two steps earn no praise
	for _, address := range []string{"/city?", "/city?period=2026-11", "/city?period=2026", "/city?period=2026-W47..2026-W49"} {
		p.followFigures("an", address, 10)
	}
	if strings.Contains(p.get("binh", "/city").text, engine.Remind) {
		t.Error("somebody who leads nobody is offered to remind")
	}
	for _, address := range []string{"/city?period=11/2026", "/city/excel?period=2026-13", "/cases?on_time_in=2026-Q5"} {
		if page := p.get("an", address); page.Code/100 != 4 || !strings.Contains(page.text, "Không đọc được kỳ") {
			t.Errorf("GET %s = %d, want a 4xx page saying that the period cannot be read", address, page.Code)
		}
	}
}

func TestOverviewDownloadsAsExcelWorkbook(t *testing.T) {
	p, _ := newBusyWard(t)
	p.load(strings.Replace(wardFile, "title: Lãnh đạo |", "title: =Lãnh <đạo> & |", 1))
	book, err := excelize.OpenReader(p.get("an", "/city/excel?period=2026-11").Body)
	p.check(err)
	defer book.Close()
	// One signature came 41 working hours late, and another has been due for 89.
	for name, want := range map[string][]string{
		"Tổng hợp":         {"Tổng cộng", "3", "1", "2", "3", "1", "1", "0", "0", "0", "0", "0", "0"},
		"Đơn vị và cán bộ": {"Lãnh đạo (nay là =Lãnh <đạo> &)", "1", "1", "130.00", "2", "0", "0"},
	} {
		rows, err := book.GetRows(name)
		if err != nil || !slices.ContainsFunc(rows, func(row []string) bool { return slices.Equal(row, want) }) {
			t.Errorf("%s lacks %q: %q, %v", name, want, rows, err)
		}
	}

	// The quarter has not ended, so its workbook has the new title first.
	quarter, err := excelize.OpenReader(p.get("an", "/city/excel?period=2026-Q4").Body)
	p.check(err)
	defer quarter.Close()
	title, err := quarter.GetCellValue("Đơn vị và cán bộ", "A2")
	p.check(err)
	if formula, err := quarter.GetCellFormula("Đơn vị và cán bộ", "A2"); title != "=Lãnh <đạo> & (trước là Lãnh đạo)" || formula != "" || err != nil {
		t.Errorf("the name %q became the formula %q: %v", title, formula, err)
	}
}

func TestOverviewChatSummaryAndExcelExportReportSameOverdueCase(t *testing.T) {
	p, overdue := newBusyWard(t)
	p.expect(p.get("an", "/city?period=2026-12&message"), 200, "<b>100,0%</b>", "1 hồ sơ đang quá hạn",
		"\n1 hồ sơ quá hạn", overdue+" (")

	p.expectSheet("2026-12", "Totals", "Total|3|2|0|2|2|1|1|0|0|0|0|0")
	p.expectSheet("2026-12", "Periodic report", "Total||4|0|3|1|2|2|0|0|2|1|1|0", "|Permit|4|0|3|1|2|2|0|0|2|1|1|0")
	p.expectSheet("2026-12", "Cases", // five working days from Monday 16 November, and from Friday 4 December
		overdue+"||Permit|Leaders|Sign|16/11/2026|23/11/2026|||1|||1|||||1||1",
		"xa-a-261204-0001||Permit||Issued|04/12/2026|11/12/2026|04/12/2026||1||1||1|1",
	)
}

// Both cases are signed in time, but after their original due date. One waited for the applicant. The other
// should have been accepted by Wednesday evening, and was accepted on Friday.
func TestWorkbookCountsLateAcceptanceAmongPostponementsAndOverviewListsIt(t *testing.T) {
	const day = 24
	act := newFixtureWith(t, strings.Replace(permit, "stops: [done]", "paused_in: [supplement], stops: [done]", 1))
	waited, acceptedLate := act.fileCase("Trần Thị Nở"), act.fileCase("Lê Văn Tám")
	act.moveAt(0, waited, "an", "submit")
	act.moveAt(0, waited, "chi", "send_back")
	act.moveAt(0, waited, "an", "ask")
	act.moveAt(4*day, acceptedLate, "an", "submit")
	act.moveAt(9*day, waited, "an", "bring")
	act.moveAt(9*day, waited, "an", "submit")
	act.moveAt(9*day, waited, "chi", "sign")
	act.moveAt(14*day, acceptedLate, "chi", "sign")

	const postponed, ofThoseAcceptedLate = "2", "1"
	act.expectSheet("2026-11", "Totals", "Total|2|2|0|2|0|0|0|0|"+postponed+"|"+ofThoseAcceptedLate+"|0|0")

	const list = "/cases?accepted_late=true&district=xa-a&postponed_in=2026-11"
	act.expect(act.getInEnglish("an", "/city?period=2026-11"), http.StatusOK, `<a href="`+list+`">1 accepted late</a>`)
	act.expect(act.get("an", list), http.StatusOK, acceptedLate)
	act.expectNone(act.get("an", list), waited)
}

// Binh of Land and Dung of Urban each forward a case twice, and the signer then keeps it until it is late.
func TestWardsWorkbookIsNamedAfterItAndHasTheOverviewsColumnsForUnits(t *testing.T) {
	act, number := newDisputedCase(t)
	act.forward(number, "binh", "do-thi")
	act.forward(number, "dung", "mot-cua")
	act.transition(number, "binh", "submit")
	act.moveAt(9*24, number, "chi", "sign") // 48 working hours later (24 November is a holiday); the step allows 15

	act.expectSheet("2026-11", "Units and officers",
		"Unit|Pending now|Overdue now|Overrun (hours)|Made late|Possible buck-passing|With accepted explanations",
		"Leaders|0|0|33.00|1|0|0", "Urban|0|0|0.00|0|1|0")
	name := act.getInEnglish("an", "/city/excel?period=2026-11").Header().Get("Content-Disposition")
	if want := `attachment; filename="overview-xa-a-2026-11.xlsx"`; name != want {
		t.Errorf("Content-Disposition is %s, want %s", name, want)
	}
}

// expectSheet fails unless a sheet of the ward's English workbook has each row in want. Cells are separated by "|".
func (act *fixture) expectSheet(period, sheet string, want ...string) {
	act.t.Helper()
	book, err := excelize.OpenReader(act.getInEnglish("an", "/city/excel?period="+period).Body)
	act.check(err)
	defer book.Close()
	rows, err := book.GetRows(sheet)
	act.check(err)

	var lines []string
	for _, row := range rows {
		lines = append(lines, strings.TrimRight(strings.Join(row, "|"), "|"))
	}
	for _, line := range want {
		if !slices.Contains(lines, line) {
			act.t.Errorf("%s lacks %q:\n%s", sheet, line, strings.Join(lines, "\n"))
		}
	}
}

// Five cases are received at the counter on Monday 16 November, and are due on the 23rd. A sixth is filed online.
func TestPeriodicSheetJudgesCasesAtTheEndOfThePeriod(t *testing.T) {
	p := newFixtureWith(t, strings.Replace(permit, "File, by: desk", "File, by: [desk, applicant]", 1))
	p.workIn("xa-a", "submit", "sign")
	p.transition(p.workIn("xa-a", "submit"), "an", "withdraw")
	onTheDay := p.workIn("xa-a", "submit")
	late := p.workIn("xa-a", "submit")
	p.workIn("xa-a", "submit")
	_, err := p.in("xa-a").OpenCase(t.Context(), engine.Opening{
		Procedure: "permit", Applicant: "thao",
		Command: engine.Command{Actor: "applicant", Input: map[string]any{"owner": "Đinh Thị Thảo"}},
	})
	p.check(err)

	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 7)))
	p.transition(onTheDay, "chi", "sign")
	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 9)))
	p.transition(late, "chi", "sign")

	p.expectSheet("2026-W47", "Periodic report", "Total||6|1|5|0|1|1|0|0|4|4|0|1")
	p.expectSheet("2026-W48", "Periodic report", "Total||4|0|0|4|2|0|1|1|2|1|1|0")
}

// The case is submitted on Monday 16 November, and is due on the 23rd.
func TestCaseRowHasLegalDueDateOnlyWhileItApplies(t *testing.T) {
	p := newFixtureWith(t, strings.NewReplacer(
		"data:", "data:\n  promised: {type: date, title: Ngày hẹn | New date}",
		"stops: [done]", "stops: [supplement, done]",
		"      sign: {", `      sorry: {title: Xin lỗi | Apologise, needs: [reason, promised], issues: apology}
      wait: {title: Chờ | Wait, to: supplement}
      sign: {`,
	).Replace(permit))
	number := p.workIn("xa-a", "submit")
	_, err := p.in("xa-a").Do(t.Context(), number, engine.Command{
		Event: "sorry", Actor: "chi", Input: map[string]any{"reason": "Busy", "promised": "2026-11-30"},
	})
	p.check(err)
	if due := rowOf(p, number).Due; due.String() != "2026-11-23" {
		t.Errorf("after an apology, Due = %s, want 2026-11-23", due)
	}

	p.transition(number, "chi", "wait")
	if due := rowOf(p, number).Due; due != 0 {
		t.Errorf("while the timer is stopped, Due = %s, want none", due)
	}
}

// newTown returns a fixture with seven more wards, which Dung audits. The overdue map gives the number of overdue cases
// in each ward.
func newTown(t *testing.T, overdue map[string]int) *fixture {
	p := newFixture(t)
	p.load(strings.NewReplacer("units:\n", "units:\n  thanh-tra: {title: Thanh tra | Audit, head: dung, officers: {dung: [auditor]}}\n",
		"roles: {desk", "roles: {auditor: [thanh-tra], desk").Replace(wardFile))
	for _, name := range townWards {
		p.load(strings.NewReplacer(
			"xa-a", name,
			"Xã A | Ward A", "Xã "+name+" | Ward "+name,
			"roles: {desk", `roles: {auditor: ["xa-a:thanh-tra"], desk`,
		).Replace(wardFile))
		for range overdue[name] {
			p.workIn(name)
		}
	}
	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 4)))
	p.check(p.RunOnce(t.Context()))
	return p
}

var townWards = []string{"xa-b", "xa-c", "xa-d", "xa-e", "xa-f", "xa-g", "xa-h"}

// workIn opens a case in a district, makes the given transitions, and returns the case's number.
func (act *fixture) workIn(district string, events ...string) string {
	act.t.Helper()
	opened, err := act.in(district).OpenCase(act.t.Context(), engine.Opening{
		Procedure: "permit", Command: engine.Command{Actor: "an", Input: map[string]any{"owner": "Lê Văn Tám"}},
	})
	act.check(err)
	for _, event := range events {
		actor := map[string]string{"submit": "an", "sign": "chi"}[event]
		_, err = act.in(district).Do(act.t.Context(), opened.Number, engine.Command{Event: event, Actor: actor})
		act.check(err)
	}
	return opened.Number
}

// The figures of many wards follow their lists, although not every ward is counted at every request.
func TestCityOverviewFiguresMatchCaseListsOfManyWards(t *testing.T) {
	p := newTown(t, map[string]int{"xa-b": 1, "xa-c": 2, "xa-d": 1, "xa-e": 3, "xa-f": 2, "xa-g": 1})
	page := p.get("dung", "/city")
	p.expect(page, 200, "8 địa phương", ">Xã xa-h</a>") // two have had no case
	p.expect(page, 200, "Biểu dương: có từ 20 hồ sơ", "mới tính đến hết ngày hôm trước")
	p.expect(p.get("dung", "/city?district=xa-e"), 200, "3 hồ sơ chậm bước")
	p.expect(p.audit("dung", "/audit?district=xa-c"), 200, "mục của 2 hồ sơ", `aria-current="true">Xã xa-c</a>`)
	p.expect(p.get("dung", "/cases?q=van+tam"), 200, "<b>10 hồ sơ</b>", "Xã xa-e")
	p.expect(p.get("an", "/cases?q=van+tam"), 200, "Không tìm thấy")
	for _, address := range []string{"/cases?q=van+tam&", "/audit?", "/city?", "/city/excel?", "/cases?on_time_in=2026&", "/cases?open&"} {
		p.expect(p.get("an", address+"district=xa-c"), http.StatusForbidden)
	}

	for _, day := range []int{4, 21} { // in November, then in December
		p.check(p.Advance(t.Context(), monday.AddDate(0, 0, day).Add(time.Hour)))
		for _, name := range townWards {
			p.workIn(name, "submit", "sign")
		}
		p.check(p.RunOnce(t.Context()))
		p.expect(p.get("dung", "/city?period="+monday.AddDate(0, 0, day).Format("2006-01")), 200, ">7 trên 7<")
	}
	p.expect(p.get("dung", "/city?period=2026-11"), 200, ">7 trên 7<")

	// This case is overdue, and its time was lost in one unit.
	p.workIn("xa-b", "submit")
	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 35)))
	p.check(p.RunOnce(t.Context()))
	p.followFigures("dung", "/city?period=2026", 10)
}

func TestOverviewCountOf120CasesLinksToListOfAll120(t *testing.T) {
	p := newFixture(t)
	for range 120 {
		p.fileCase("Lê Văn Tám")
	}
	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 4)))
	p.expect(p.get("chi", "/city"), 200, "120 hồ sơ chậm bước", ">120</a>")
	p.followFigures("chi", "/city", 1)
}

func TestOverviewPageHasNoAccessibilityViolationsOrOverflowAndWorksByKeyboard(t *testing.T) {
	ward, _ := newBusyWard(t)
	town := newTown(t, map[string]int{"xa-b": 1, "xa-c": 2})
	town.workIn("xa-d", "submit", "sign")
	serve := func(p *fixture, officer string) string {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			p.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), userKey{}, officer)))
		}))
		t.Cleanup(server.Close)
		return server.URL + "/city"
	}
	b := browsertest.Start(t)
	b.Scripts(false)
	address := serve(ward, "an")
	for _, lang := range []string{"vi", "en"} {
		b.Open(address + "?lang=" + lang)
		b.Inspect("overview-" + lang)
	}
	b.TabTo("Reports")
	b.Press("Enter")
	b.TabTo("Message for a group chat")
	b.Press("Enter")
	b.Expect("Contains no applicant names")
	b.Inspect("overview-message")
	city := serve(town, "dung")
	b.Open(city + "?lang=en")
	b.Inspect("overview-city")
	b.Submit("Ward xa-c")
	b.Expect("2 cases are late in a step")

	compared := serve(newComparedTown(t), "dung")
	for _, lang := range []string{"vi", "en"} {
		b.Open(compared + "?period=2026-11&lang=" + lang)
		b.Inspect("overview-praise-" + lang)
	}
	b.Submit("On time")
	b.Submit("Ward xa-d")
	b.Expect("6 of 30", "Bottleneck in November 2026: Sign")
	b.Inspect("overview-units")
}

func TestOverviewDoesNotCountCaseAsOverdueWhenOnlyItsStepIsLate(t *testing.T) {
	p := newFixture(t)
	number := p.fileCase("Mai Thị Hoa")
	p.transition(number, "an", "submit")
	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 4)))
	p.expect(p.get("chi", "/city"), 200, "Không có hồ sơ quá hạn", "1 hồ sơ chậm bước")
	p.expect(p.get("chi", "/city?message"), 200, "0 hồ sơ quá hạn, 1 chậm bước", "Chậm bước:\n", number, "23/11")
	p.expectNone(p.get("chi", "/cases?result_overdue"), number)
}

// The signature was due on Tuesday the 17th, and the result is due on Monday the 23rd.
func TestOverviewChatSummaryCountsCaseAsDueSoonEvenIfItsStepIsLate(t *testing.T) {
	p := newFixture(t)
	p.transition(p.fileCase("Mai Thị Hoa"), "an", "submit")

	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 4)))
	p.expect(p.getInEnglish("chi", "/city?message"), 200, "1 step late, 1 due Monday.")
	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 7)))
	p.expect(p.getInEnglish("chi", "/city?message"), 200, "1 step late, 1 to finish today.")
	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 9)))
	p.expect(p.getInEnglish("chi", "/city?message"), 200, "1 case overdue.")
}

// A case that is voided before it is due counts in no figure, but keeps its finding about a loop.
func TestOverviewShowsUnansweredFindingOfVoidedCaseInOtherwiseEmptyPeriod(t *testing.T) {
	p := newFixture(t)
	number := p.fileCase("Vũ Nam")
	for range 4 {
		p.transition(number, "an", "submit")
		p.transition(number, "chi", "send_back")
	}
	void := engine.Command{Event: engine.Void, Actor: "an", Input: map[string]any{engine.KeyReason: "Nhầm thủ tục"}}
	_, err := p.in("xa-a").Do(t.Context(), number, void)
	p.check(err)
	p.check(p.RunOnce(t.Context()))

	page := p.getInEnglish("chi", "/city")
	p.expectLines(page, "Received 0 in the last 4 weeks")
	p.expect(page, http.StatusOK, "unanswered finding")
	p.followFigures("chi", "/city", 1)
}
