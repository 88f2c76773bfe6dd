package pagetest

import (
	"context"
	"html"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/internal/browsertest"
)

func TestProcedurePageShowsDiagramOfStepsWithTimeLimits(t *testing.T) {
	p := newProvince(t, 1)
	p.fileCase("Lê Văn Tám")
	p.expect(p.get("an", "/procedures"), 200, "Xã A áp dụng <b>1 thủ tục</b>", "/procedures/permit?version=1")
	p.expect(p.get("an", "/procedures/none"), http.StatusNotFound, "none")

	// An administrator may read no reports, and so sees the time allowed in place of figures.
	page := p.get("khoa", "/procedures/permit")
	p.expect(page, 200, "<h1>Cấp giấy phép</h1>", "thời hạn 5 ngày làm việc",
		"<title>1. Kiểm tra, trình ký. Một cửa. 2 ngày làm việc</title>", "<title>2. Ký. Người ký. 1 ngày làm việc</title>",
		"<title>A1. Chờ bổ sung. Một cửa. Chờ người nộp. 30 ngày</title>", "từ bước 1", "Kết thúc khác:\n  Đã rút",
		"<td>Đo</td>", "<b>Xã A</b>")
	if strings.Contains(page.text, "m-dot") || strings.Contains(page.text, "/cases?") {
		t.Error("an administrator sees figures")
	}
	if strings.Contains(page.text, "<li>Bản vẽ") {
		t.Error("a document that only a supplement needs is listed for the opening")
	}
}

// newQueuedWard returns a ward with four permits that were filed on Monday at 9:00. It is now Tuesday of the next week,
// which is a holiday, so 47 working hours have passed. One permit was signed at once, one was never examined, and two
// have waited for the signer all that time. The signer first sent one of those two back.
func newQueuedWard(t *testing.T) *fixture {
	p := newFixture(t)
	signed := p.fileCase("Lê Văn Tám")
	returned := p.fileCase("Trần Thị Nở")
	waiting := p.fileCase("Vũ Thị Hoa")
	p.fileCase("Đỗ Văn Nam")
	for _, number := range []string{signed, returned, waiting} {
		p.transition(number, "an", "submit")
	}
	p.transition(signed, "chi", "sign")
	p.transition(returned, "chi", "send_back")
	p.transition(returned, "an", "submit")

	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 8)))
	return p
}

func TestProcedureDiagramShowsCaseCountsAndBottleneckToManager(t *testing.T) {
	p := newQueuedWard(t)
	page := p.get("chi", "/procedures/permit")

	// The signer's day ended on Tuesday at 17:00, after 15 hours, so each of the two cases has an overrun of 32 hours.
	p.expect(page, 200, "3 hồ sơ đang giải quyết", "2 hồ sơ quá hạn", "Điểm nghẽn là bước 2, vượt 64 giờ.",
		">4 hồ sơ<", "1/1 chậm bước", "2/2 quá hạn", "1 lần trả lại", "Đã cấp (1)", "Đã rút (0)", "<summary>4 tuần gần đây")
	if tinted := regexp.MustCompile(`m-bottleneck" data-step="(\w+)"`).FindStringSubmatch(page.text); tinted[1] != "sign" {
		t.Errorf("the tinted card is %s", tinted[1])
	}

	// Every linked count is the length of its list, for somebody who may see all these cases. The desk has held each.
	for link, want := range map[string]int{
		`href="([^"]*)">3 hồ sơ đang giải quyết`: 3,
		`href="([^"]*)"[^>]*>2 hồ sơ quá hạn`:    2,
		`data-step="examine" href="([^"]*)"`:     1,
		`data-step="sign" href="([^"]*)"`:        2,

		`href="([^"]*overrun_in[^"]*step=sign)"[^>]*>Điểm nghẽn là bước 2`: 2,
		`href="([^"]*overrun_in[^"]*step=sign)">\s*<text[^>]*>Vượt 64`:     2,
	} {
		address := html.UnescapeString(regexp.MustCompile(link).FindStringSubmatch(page.text)[1])
		list := p.get("an", address)
		got := 0
		for _, applicant := range []string{"Lê Văn Tám", "Trần Thị Nở", "Vũ Thị Hoa", "Đỗ Văn Nam"} {
			got += min(1, strings.Count(list.text, applicant))
		}
		if list.Code != http.StatusOK || got != want {
			t.Errorf("%s has status %d and %d cases, want %d", address, list.Code, got, want)
		}
	}

	p.followFigures("chi", "/procedures/permit", 12)

	// A past period without cases has no times, but the map still shows the current queues.
	past := p.get("chi", "/procedures/permit?period=2026-W10")
	p.expect(past, 200, "2/2 quá hạn", "Thời gian được giao")
	if strings.Contains(past.text, "m-median") || strings.Contains(past.text, "m-bottleneck") {
		t.Error("a period without cases has times")
	}
	p.expect(p.get("chi", "/procedures/permit?period=2025-W53"), http.StatusUnprocessableEntity)
}

func TestDiagramOfConfidentialProcedureOmitsCaseStatistics(t *testing.T) {
	p := newFixtureWith(t, permit+"confidential: true\n")
	p.fileCase("Lê Văn Tám")

	page := p.getInEnglish("chi", "/procedures/permit")
	p.expect(page, http.StatusOK, `data-step="examine"`)
	p.expectNone(page, "is pending", "Last 4 weeks")
}

func TestProcedureDiagramHasNoAccessibilityViolationsOrOverflow(t *testing.T) {
	b := browsertest.Start(t)
	p := newQueuedWard(t)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		p.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), userKey{}, "chi")))
	}))
	defer s.Close()

	b.Scripts(false)
	for lang, table := range map[string]string{"vi": "Mọi thao tác và điều kiện", "en": "All actions and conditions"} {
		b.Open(s.URL + "/procedures/permit?lang=" + lang)
		b.Click(table)
		b.Inspect("map-" + lang)
	}

	b.Open(s.URL + "/editor?from=permit")
	b.Inspect("map-editor")
}

func TestProcedureDiagramDoesNotCountCaseAwaitingResultPickupAsPending(t *testing.T) {
	p := newFixtureWith(t, strings.Replace(strings.Replace(permit, "to: done", "to: collect", 1), "stops: [done]", "stops: [collect]", 1)+
		"  collect: {owner: desk, duty: Trả kết quả | Hand over, waits_for: applicant, within: 30 days, transitions: {hand_over: {title: Trả | Hand over, to: done}}}\n")
	p.fileCase("Lê Văn Tám")
	p.workIn("xa-a", "submit", "sign")
	p.expect(p.getInEnglish("chi", "/procedures/permit"), http.StatusOK, "1 case is pending")
	p.followFigures("chi", "/procedures/permit", 5)
}

// A case that reaches the signer at 9:00 has until 17:00 on the next day. That is 15 working hours, or 15 h.
func TestMapShowsDeclaredLimitAndOfficerPageShowsMeasuredBudget(t *testing.T) {
	p, _ := newWardAtMeeting(t)
	p.expect(p.getInEnglish("chi", "/procedures/permit"), http.StatusOK,
		">time limit 1 working day<", "Signatory · time limit 1 working day")
	p.expectNone(p.getInEnglish("chi", "/procedures/permit"), "budget 15 h")
	p.expect(p.getInEnglish("chi", "/officers/chi"), http.StatusOK, ">budget 15 h<", "“Budget” is")
}

func TestProcedureDiagramLaneShowsRoleAndUnitName(t *testing.T) {
	page := newQueuedWard(t).getInEnglish("chi", "/procedures/permit")
	if !regexp.MustCompile(`>Signatory</text>\s*<text[^>]*>Leaders</text>`).MatchString(page.text) {
		t.Error("the lane of the signatory does not name the unit Leaders")
	}
}
