package pagetest

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/calendar"
)

func TestCaseHistoryNotesThatSaturdayCounterHoursDoNotCountTowardTimeLimit(t *testing.T) {
	p := newFixtureWith(t, permitWithReceipt)
	number := p.fileCase("Đỗ Minh")
	p.transition(number, "an", "submit")
	if text := p.get("an", "/cases/"+number).text; strings.Contains(text, "trực") {
		t.Errorf("a ward without counter hours shows some:\n%s", text)
	}

	p.load(wardFile + "\nsessions: [{days: sat, hours: [\"07:30-11:30\"]}]\n")
	p.expect(p.get("an", "/cases/"+number+"?history"), http.StatusOK, "Giờ trực một cửa vào ngày nghỉ hằng tuần, như thứ Bảy, không tính vào thời hạn")
}

func TestSetupPageValidatesAndSavesSaturdayCounterHours(t *testing.T) {
	act, address := newSetup(t)
	page := act.get("", address)
	act.expect(page, http.StatusOK, "Giờ trực một cửa thứ bảy", "không tính vào thời hạn")
	for _, wrong := range []string{"buổi sáng", "12:00-08:00", "08:00-12:00, 11:00-13:00"} {
		page = act.post("", address, filledIn(page, url.Values{"ward": {"Xã A"}, "pasted": {wardStaff}, "saturday": {wrong}}))
		act.expect(page, http.StatusOK, "Hãy ghi giờ như 08:00-12:00")
	}
	page = act.post("", address, filledIn(page, url.Values{
		"saturday": {"07:30 – 11:30"}, "procedures": {"certified-copy"}, "administrator": {"khoatv"},
	}))
	if done := act.post("", address, filledIn(page, url.Values{"finish": {"1"}})); done.Code != http.StatusSeeOther {
		t.Fatalf("status %d:\n%.3000s", done.Code, done.text)
	}

	cal, err := act.in("xa-a").Calendar(t.Context(), "")
	act.check(err)
	friday := calendar.DateOf(2026, 11, 20)
	counter := cal.CounterHours(friday + 1)
	if len(cal.Hours(friday)) != 2 || cal.Hours(friday+1) != nil || len(counter) != 1 || counter[0].String() != "07:30-11:30" {
		t.Errorf("the sessions are %v, and the counter hours %v", cal.Data().Sessions, cal.Data().Counter)
	}
}

func TestCounterInboxListsOnlyCasesAwaitingClerk(t *testing.T) {
	act := newFixture(t)
	number := act.fileCase("Mai Thị Hoa")
	inbox := func() response {
		act.check(act.RunOnce(t.Context()))
		return act.get("an", "/reception")
	}

	submitted := act.press("an", inbox(), number, "submit", nil)
	act.expect(submitted, http.StatusOK, "Quầy một cửa")
	act.expectRows(submitted)
	act.expectRows(inbox())
	act.transition(number, "chi", "send_back")
	act.expect(act.row(inbox(), "queued-"+number), http.StatusOK, "Mai Thị Hoa", "Quay lại 1 lần")
}

func TestCounterSearchAcceptsInformalNumbersAndProcedureNames(t *testing.T) {
	act := newFixture(t)
	number := act.fileForSignature(2)[0]
	search := func(text string) response { return act.get("an", "/reception?q="+url.QueryEscape(text)) }
	for _, text := range []string{
		"Số: xa-a-261116-0001/TNHS", "XA A 261116 0001 / tnhs", "Số: 261116–0001.", "2611160001", "261116-1", "0001/TNHS",
	} {
		act.expectRows(search(text), number)
	}
	act.expectRows(search("Số: xa-b-261116-0001/TNHS"))

	ward := newEmptyWard(t)
	_, found, _ := strings.Cut(ward.get("em", "/reception?q="+url.QueryEscape("giấy khai sinh")).text, `class="columns"`)
	if !strings.Contains(found, "birth-registration") {
		t.Errorf("the search does not offer birth registration:\n%s", found)
	}
}
