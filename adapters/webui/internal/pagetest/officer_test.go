package pagetest

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/internal/browsertest"
)

// newSlowSigner returns a ward at 9:00 on Thursday 26 November. Chi, who has 8 hours to sign, signed one case in time in
// the week before. This week she has sent one back, signed six after 16 hours, and still has one from 16 November, after 64.
func newSlowSigner(t *testing.T) *fixture {
	text := strings.Replace(permit, "within: 1 working day", "within: 8 working hours", 1)
	text = strings.Replace(text, "starts: [sign], ", "", 1) // the time limit runs from the opening, so slow cases become late
	p := newFixtureOf(t, func(string) ([]byte, error) { return []byte(text), nil })
	p.load(strings.Replace(wardFile, "vietnam", "weekdays", 1) + `leave:
  - {officer: binh, from: "2026-11-24", to: "2026-11-25", substitute: an}
`)
	submit := func(owner string) string {
		number := p.fileCase(owner)
		p.transition(number, "an", "submit")
		return number
	}
	advance := func(days int) { p.check(p.Advance(t.Context(), monday.Add(time.Duration(days)*24*time.Hour))) }

	p.transition(submit("Hà Minh Châu"), "chi", "sign")
	p.transition(submit("Đỗ Thanh Hải"), "chi", "claim")
	var slow []string // they are due on 23 November, the day on which Chi gets them
	for i := range 6 {
		slow = append(slow, p.fileCase(fmt.Sprint("Lý Văn Tâm ", i)))
	}
	advance(7)
	p.transition(submit("Trần Thị Mai"), "chi", "send_back")
	for _, number := range slow {
		p.transition(number, "an", "submit")
	}
	advance(9)
	for _, number := range slow {
		p.transition(number, "chi", "sign")
	}
	advance(10)
	return p
}

func TestOfficerPageShowsCurrentlyAssignedCasesSeparatelyFromDelaysInSelectedPeriod(t *testing.T) {
	p := newSlowSigner(t)
	page := p.get("chi", "/officers/chi?period=2026-W48")
	p.expect(page, http.StatusOK, ">8 bước<", "vượt 104 giờ ở 7 hồ sơ", "1 hồ sơ đang giải quyết", "1 quá hạn",
		"có mặt 4 trên 4 ngày làm việc", "Đỗ Thanh Hải", "Cán bộ này")
	p.expect(p.get("chi", "/officers/chi?period=2026-W47"), http.StatusOK, "1 bước</a>, không làm trễ hồ sơ nào", "1 hồ sơ đang giải quyết")

	for link, want := range map[string]int{"1 hồ sơ đang giải quyết": 1, "1 quá hạn": 1, "Cả 7 hồ sơ vượt thời gian": 7} {
		address := regexp.MustCompile(`href="(/cases\?[^"]*)"[^>]*>` + link).FindStringSubmatch(page.text)
		if address == nil {
			t.Fatalf("no link says %q", link)
		}
		if got := strings.Count(p.get("chi", address[1]).text, `class="row-case"`); got != want {
			t.Errorf("%q lists %d cases", link, got)
		}
	}

	p.expect(p.get("an", "/officers/binh?period=2026-W48"), http.StatusOK,
		"có mặt 2 trên 4 ngày làm việc", "Nghỉ 2 ngày, do Nguyễn Văn An làm thay.", "Hiện không giữ hồ sơ nào")
	p.expect(p.get("an", "/officers/an"), http.StatusOK, "Làm thay Lê Thị Bình 2 ngày.")
}

func TestOfficerPageNotesLeaveThatWasEnteredAfterwards(t *testing.T) {
	p := newSlowSigner(t)
	p.load(strings.Replace(wardFile, "vietnam", "weekdays", 1) + `leave:
  - {officer: binh, from: "2026-11-24", to: "2026-11-25", substitute: an}
  - {officer: chi, from: "2026-11-18", to: "2026-11-18"}
`)
	p.check(p.Advance(t.Context(), monday.Add(11*24*time.Hour)))

	// Of the seven cases that charge Chi, she had only one on that day.
	page := p.getInEnglish("chi", "/officers/chi?period=2026-W48")
	if n := strings.Count(page.text, "Phạm Chi (Leaders) was on leave for some of this time"); n != 1 {
		t.Errorf("the page has %d notes on leave, want 1", n)
	}
}

// Two cases reach the desk on 16 November, and are due on the 18th. Bình claims one at once, and one a week later.
func TestOfficerPageDoesNotCountStepThatWasLateBeforeOfficerClaimedIt(t *testing.T) {
	p := newFixture(t)
	early, late := p.fileCase("Hà Minh Châu"), p.fileCase("Đỗ Thanh Hải")
	p.transition(early, "binh", "claim")
	p.check(p.Advance(t.Context(), monday.Add(7*24*time.Hour)))
	p.transition(late, "binh", "claim")

	page := p.getInEnglish("an", "/officers/binh")
	p.expect(page, http.StatusOK, "2 pending cases")
	address := regexp.MustCompile(`href="(/cases\?[^"]*)"[^>]*>1 step late`).FindStringSubmatch(page.text)
	if address == nil {
		t.Fatal(`no link says "1 step late"`)
	}
	if list := p.get("an", address[1]).text; !strings.Contains(list, early) || strings.Contains(list, late) {
		t.Errorf("the link does not list %s alone", early)
	}
}

func TestOfficerPageRequiresPermissionToReadWorkLog(t *testing.T) {
	p := newFixture(t)
	p.expect(p.get("binh", "/officers/binh"), http.StatusOK)
	p.expect(p.get("binh", "/officers/an"), http.StatusForbidden)
	p.expect(p.get("an", "/officers/chi"), http.StatusForbidden)
	p.expect(p.get("an", "/officers/nobody"), http.StatusNotFound)
	p.expect(p.get("an", "/officers/an?period=2026-W54"), http.StatusUnprocessableEntity)
}

func TestOfficerPageHasNoAccessibilityViolationsOrOverflow(t *testing.T) {
	p := newSlowSigner(t)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		p.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), userKey{}, "chi")))
	}))
	t.Cleanup(server.Close)

	b := browsertest.Start(t)
	b.Scripts(false)
	for _, lang := range []string{"vi", "en"} {
		b.Open(server.URL + "/officers/chi?lang=" + lang)
		b.Inspect("officer-" + lang)
	}
	b.TabTo("All steps, with their dates")
	b.Press("Enter")
	b.Inspect("officer-steps")
}
