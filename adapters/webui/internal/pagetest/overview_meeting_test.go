package pagetest

import (
	"context"
	"fmt"
	"html"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/internal/browsertest"
	"github.com/motcua/motcua/engine"
)

var (
	lineOfPage = regexp.MustCompile(`(?s)<tr[ >].*?</tr>|<h1>.*?</h1>|<p class="standfirst">.*?</p>|<h2>[^<]*</h2>\s*<p>.*?</p>`)
	linkTag    = regexp.MustCompile(`<a [^>]*>|</a>`)
	drawing    = regexp.MustCompile(`(?s)<svg.*?</svg>`)
)

// getInEnglish is get for a browser that asks for English.
func (act *fixture) getInEnglish(officer, address string) response {
	r := httptest.NewRequestWithContext(context.WithValue(act.t.Context(), userKey{}, officer), http.MethodGet, address, nil)
	r.Header.Set("Accept-Language", "en")
	w := httptest.NewRecorder()
	act.ServeHTTP(w, r)
	return response{w, html.UnescapeString(w.Body.String())}
}

// expectLines fails unless a page has each line as its headline, as a row of a table, or above a chart.
func (act *fixture) expectLines(page response, want ...string) {
	act.t.Helper()
	var lines []string
	for _, line := range lineOfPage.FindAllString(page.text, -1) {
		words := markup.ReplaceAllString(drawing.ReplaceAllString(linkTag.ReplaceAllString(line, ""), ""), " ")
		lines = append(lines, strings.Join(strings.Fields(words), " "))
	}
	for _, line := range want {
		if !slices.Contains(lines, line) {
			act.t.Errorf("no line %q among:\n%s", line, strings.Join(lines, "\n"))
		}
	}
}

// newWardAtMeeting returns a ward at 9:00 on Friday 27 November, in week 48, and the number of its overdue case.
//
// Three cases were received on Monday the 16th. One was signed at once. The second has been with Chi ever since: its
// signature was due at the end of the 17th, and its result on the 23rd. The 24th is a holiday, so her overrun is six
// working days and an hour. The third case waits for its applicant. A fourth has just arrived.
func newWardAtMeeting(t *testing.T) (p *fixture, overdue string) {
	p = newFixture(t)
	p.workIn("xa-a", "submit", "sign")
	overdue = p.fileCase("Trần Thị Nở")
	p.transition(overdue, "an", "submit")
	p.transition(overdue, "chi", "claim")
	p.transition(p.fileCase("Vũ Nam"), "binh", "ask")

	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 11)))
	p.transition(p.fileCase("Lý Thu"), "binh", "claim")
	p.check(p.RunOnce(t.Context()))
	return p, overdue
}

const leadersAtMeeting = "Leaders 1 1 1 of 2 0"

func TestOverviewPageShowsFiguresOfLastFourWeeksByDefault(t *testing.T) {
	p, overdue := newWardAtMeeting(t)
	const scope = "?district=xa-a&period=2026-W45..2026-W48"
	page := p.getInEnglish("chi", "/city")
	p.expect(page, http.StatusOK,
		"<summary>Last 4 weeks", "/procedures/permit"+scope, "/officers/chi"+scope, "/cases/"+overdue, "/audit"+scope)
	p.expectLines(page,
		"1 case is overdue. No case is in a loop.",
		"3 applications are pending. In the last 4 weeks, 50.0% were on time (1 of 2).",
		"Received 4 in the last 4 weeks",
		"Late cases 1 in the last 4 weeks",
		leadersAtMeeting,
		"Waiting for an applicant, a date or another office 0 1",
	)
	p.followFigures("chi", "/city", 8)

	// For an earlier week, the page shows the same current workload but that week's results.
	p.expectLines(p.getInEnglish("chi", "/city?period=2026-W47"),
		"1 case is overdue. No case is in a loop.",
		"Leaders 1 1 0 of 1 0",
		"Phạm Chi 1 1",
	)
	p.followFigures("chi", "/city?period=2026-W47", 6)
	p.expect(p.get("chi", "/city?period=2026-W54"), http.StatusUnprocessableEntity)
}

// Chi sends the overdue case back at 8:00 on Monday, so it waits in a step that did not delay it.
func TestOverviewOnMondayNamesStepThatCausedLastWeeksDelayAsBottleneck(t *testing.T) {
	p, overdue := newWardAtMeeting(t)
	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 14).Add(-time.Hour)))
	p.transition(overdue, "chi", "send_back")

	p.expect(p.getInEnglish("chi", "/city"), http.StatusOK, "Bottleneck: <b>Sign</b>", "1 late case",
		"Largest overrun so far: Leaders<")
	p.expect(p.getInEnglish("chi", "/officers/chi"), http.StatusOK, "56 h of overrun")
}

// The overdue case was due on Monday the 23rd. After the holiday, two working days and an hour have passed.
func TestOverviewOfficerAndProcedurePagesStateThatDurationsAreInWorkingHours(t *testing.T) {
	p, _ := newWardAtMeeting(t)
	for _, address := range []string{"/city", "/officers/chi"} {
		p.expect(p.getInEnglish("chi", address), http.StatusOK, "Overdue by 17 h", "hours are working hours")
	}
	p.expect(p.getInEnglish("chi", "/procedures/permit"), http.StatusOK, "Hours are working hours.")
}

func TestOverviewListsOnlyOfficersWhoseWorkLogsUserMayRead(t *testing.T) {
	p, _ := newWardAtMeeting(t)
	p.expectLines(p.getInEnglish("an", "/city"), "Lê Thị Bình 0 1", "Nguyễn Văn An 0 0")

	page := p.getInEnglish("binh", "/city") // she heads no unit
	p.expectLines(page, "Lê Thị Bình 0 1")
	p.expectNone(page, "/officers/chi", "/officers/an", "The unit itself", "/audit")
	p.followFigures("binh", "/city", 8)
}

func TestMyUnitPageShowsSameRowsAsMeetingPage(t *testing.T) {
	p, _ := newWardAtMeeting(t)
	page := p.getInEnglish("chi", "/?tab=unit")
	p.expectLines(page, leadersAtMeeting, "Phạm Chi 1 1")
	p.expectNone(page, "Lê Thị Bình")

	// The overview has no row for a unit without work.
	p.expectLines(newFixture(t).getInEnglish("an", "/?tab=unit"), "Desk 0 0 0 0", "Lê Thị Bình 0 0")
}

// newCrowdedWard fills every table of the meeting. It has eight units and seven procedures, all with long titles, and
// twelve weeks of cases, of which more than five are overdue.
func newCrowdedWard(t *testing.T) *fixture {
	const procedures, teams, weeks = 7, 6, 12
	p := newFixtureOf(t, func(name string) ([]byte, error) {
		const title = "Cấp giấy phép xây dựng mới đối với công trình cấp III, cấp IV và nhà ở riêng lẻ | " +
			"Permit for a new building of the third or fourth grade, or for a detached house"
		const duty = "duty: Ký kết quả hoặc trả lại để chỉnh sửa | Sign the result or send it back"
		return []byte(strings.NewReplacer("procedure: permit", "procedure: "+name, "Cấp giấy phép | Permit", title,
			"duty: Ký | Sign", duty).Replace(permit)), nil
	})

	var units, desks, adopted string
	for i := range teams {
		units += fmt.Sprintf("  to-%[1]d: {title: Tổ Kinh tế Hạ tầng và Đô thị số %[1]d | Economy and infrastructure team %[1]d, "+
			"parent: lanh-dao, officers: {cv%[1]d: {name: Hoàng Thị Minh Nguyệt, roles: [desk]}}}\n", i)
		desks += fmt.Sprintf(", to-%d", i)
	}
	for i := range procedures {
		adopted += fmt.Sprintf(", permit-%d: {version: 1}", i)
	}
	p.load(strings.NewReplacer("units:\n", "units:\n"+units, "desk: [mot-cua]", "desk: [mot-cua"+desks+"]",
		"{permit: {version: 1}}", "{permit: {version: 1}"+adopted+"}").Replace(wardFile))

	open := func(n int, clerk, unit string) string {
		c, err := p.in("xa-a").OpenCase(t.Context(), engine.Opening{
			Procedure: fmt.Sprintf("permit-%d", n%procedures),
			Command: engine.Command{
				Actor: clerk,
				Input: map[string]any{"unit": unit, "owner": "Nguyễn Thị Phương Thảo"},
			},
		})
		p.check(err)
		return c.Number
	}

	opened := 0
	for week := range weeks {
		p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 7*week)))
		for range 3 + week%3 {
			opened++
			clerk := fmt.Sprintf("cv%d", opened%teams)
			number := open(opened, clerk, fmt.Sprintf("to-%d", opened%teams))
			if opened%5 == 0 { // it stays with its team
				continue
			}
			p.transition(number, clerk, "submit")
			if opened%3 != 0 {
				p.transition(number, "chi", "sign")
			}
		}
	}
	open(0, "an", "mot-cua")
	p.transition(open(1, "an", "mot-cua"), "an", "ask")
	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 7*(weeks-1)+4)))
	p.check(p.RunOnce(t.Context()))
	return p
}

func TestMeetingPagePrintsOnOneSheet(t *testing.T) {
	b := browsertest.Start(t)
	p := newCrowdedWard(t)
	p.followFigures("chi", "/city", 20)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		p.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), userKey{}, "chi")))
	}))
	defer server.Close()

	b.Scripts(false)
	for _, lang := range []string{"vi", "en"} {
		b.Open(server.URL + "/city?lang=" + lang)
		rows := `["urgent-cases", "parties"].map((table) => document.querySelectorAll("." + table + " tbody tr:not(.member)").length)`
		if got := b.Eval(rows); got != "5,9" { // with the waits
			t.Errorf("%s: the tables have %s rows", lang, got)
		}
		b.Inspect("meeting-" + lang)
		if sheets := b.Print("meeting-" + lang); sheets != 1 {
			t.Errorf("%s: the meeting prints on %d sheets", lang, sheets)
		}
	}

	const shownOfficers = `[...document.querySelectorAll(".member a[href^='/officers/cv0']")].filter((a) => a.checkVisibility()).length`
	folded := b.Eval(shownOfficers)
	b.Click("Economy and infrastructure team 0")
	if unfolded := b.Eval(shownOfficers); folded != "0" || unfolded != "1" {
		t.Errorf("a team shows %s officers, and after a click %s", folded, unfolded)
	}

	b.Open(server.URL + "/?tab=unit")
	b.Inspect("my-unit")
}

func TestOverviewOfPastPeriodLabelsFiguresThatDescribeTodayRatherThanThatPeriod(t *testing.T) {
	p, _ := newWardAtMeeting(t)
	const mark = `<span class="tag">hôm nay, không theo kỳ</span>`
	p.expect(p.get("chi", "/city?period=2026-W47"), http.StatusOK,
		"Cần chú ý "+mark, ">Hôm nay</th>")
	p.expect(p.get("chi", "/officers/chi?period=2026-W47"), http.StatusOK, "Hôm nay đang giữ:")
	p.expect(p.get("chi", "/procedures/permit?period=2026-W47"), http.StatusOK, "là của hôm nay, không theo kỳ")

	for _, address := range []string{"/city", "/procedures/permit"} {
		p.expectNone(p.get("chi", address), "không theo kỳ")
	}
}

// The desk and the signer of this ward each completed 30 steps without an overrun.
func TestOverviewPraisesUnitThatMadeNoCaseLate(t *testing.T) {
	p := newComparedTown(t)
	p.expect(p.getInEnglish("dung", "/city?period=2026-11&district=xa-b"), http.StatusOK,
		"each did 20 or more steps, made no case late, and have no findings.")
}
