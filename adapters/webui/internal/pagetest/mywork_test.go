package pagetest

import (
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// tenDayPermit is due ten working days after its receipt. Its first step has two of them.
var tenDayPermit = strings.Replace(permit, "within: 5 working days, starts: [sign],", "within: 10 working days,", 1)

// row returns the list item of a case, as if it were the whole page.
func (act *fixture) row(page response, number string) response {
	act.t.Helper()
	_, rest, found := strings.Cut(page.text, `<li id="`+number+`"`)
	if !found {
		act.t.Fatalf("the page does not list %s:\n%s", number, page.text)
	}
	page.text, _, _ = strings.Cut(rest, "</li>")
	return page
}

var rowAnchor = regexp.MustCompile(`<li id="([^"]+)" tabindex`)

// expectRows checks that a page lists exactly these cases, in this order.
func (act *fixture) expectRows(page response, want ...string) {
	act.t.Helper()
	var got []string
	for _, match := range rowAnchor.FindAllStringSubmatch(page.text, -1) {
		got = append(got, match[1])
	}
	if !slices.Equal(got, want) {
		act.t.Errorf("the page lists %v, want %v", got, want)
	}
}

// fileForSignature opens cases for the applicants "Owner 1", "Owner 2" and so on, and submits them to Chi.
func (act *fixture) fileForSignature(n int) (numbers []string) {
	for i := range n {
		number := act.fileCase(fmt.Sprint("Owner ", i+1))
		act.transition(number, "an", "submit")
		numbers = append(numbers, number)
	}
	return numbers
}

func (act *fixture) expectSigned(want int) {
	act.t.Helper()
	signed, err := act.in("xa-a").Cases(act.t.Context(), view.Query{State: "done"})
	act.check(err)
	if len(signed.Cases) != want {
		act.t.Errorf("%d cases are signed, want %d", len(signed.Cases), want)
	}
}

// The step was due on 18 November, and the result is due on 1 December, because the 24th is a holiday. Today is Friday the 27th.
func TestCaseListsStillShowCaseDueDateWhenCurrentStepIsLate(t *testing.T) {
	act := newFixtureWith(t, tenDayPermit)
	number := act.fileCase("Mai Thị Hoa")
	act.fileCase("Mai Thị Hoa") // so that the search gives a list
	act.transition(number, "an", "claim")
	act.check(act.Advance(t.Context(), monday.AddDate(0, 0, 11)))
	for _, address := range []string{"/", "/cases", "/cases?officer=an", "/cases?q=hoa"} {
		row := act.row(act.get("an", address), number)
		act.expect(row, http.StatusOK, `class="warning">Chậm bước 6 ngày làm việc`, "Hạn trả 01/12")
		act.expectNone(row, "Quá hạn", "danger")
	}
}

// On 3 December the oldest case is overdue, although its present step has just begun, and another has missed its step.
func TestWorklistSortsCasesByUrgencyWhetherClaimedOrNot(t *testing.T) {
	act := newFixtureWith(t, tenDayPermit)
	overdue := act.fileCase("Mai Thị Hoa")
	act.transition(overdue, "an", "submit")
	act.check(act.Advance(t.Context(), monday.AddDate(0, 0, 1)))
	unclaimed := act.fileCase("Lý Thị Hoa")
	act.check(act.Advance(t.Context(), monday.AddDate(0, 0, 4)))
	stepLate := act.fileCase("Vũ Thị Hoa")
	act.check(act.Advance(t.Context(), monday.AddDate(0, 0, 17)))
	act.transition(overdue, "chi", "send_back")
	claimed := act.fileCase("Lê Thị Hoa")
	act.transition(claimed, "an", "claim")
	for _, address := range []string{"/", "/cases?q=hoa"} {
		page := act.get("an", address)
		act.expectRows(page, overdue, unclaimed, stepLate, claimed)
		act.expect(act.row(page, overdue), http.StatusOK, `class="danger">Quá hạn 9 giờ`, "tôi đã từng xử lý")
	}
	act.expect(act.get("an", "/"), http.StatusOK, "4 việc đang chờ", ">2 quá hạn<", ">1 chậm bước<", "Quay lại 1 lần")
}

func TestWorklistSplitsCasesIntoToDoAndUnitTabsWithTwentyPerPage(t *testing.T) {
	act := newFixture(t)
	numbers := act.fileForSignature(22)
	act.transition(numbers[0], "chi", "send_back")
	fresh := act.fileCase("Lý Thu")
	for _, address := range []string{"/", "/?tab=unknown", "/?tab=explain", "/?many=1&from=-3"} {
		page := act.get("binh", address)
		act.expectRows(page, fresh)
		act.expect(page, http.StatusOK, `aria-current="page">Cần làm 1<`, ">Cả đơn vị 1<")
		act.expectNone(page, "Chờ nơi khác", "Giải trình")
	}
	act.expectRows(act.get("binh", "/?tab=unit"), numbers[0])
	act.expectRows(act.get("chi", "/"), numbers[1:21]...)
	for _, address := range []string{"/?from=20", "/?from=999", "/?do=send_back&case=" + numbers[21]} {
		act.expectRows(act.get("chi", address), numbers[21])
	}
}

func TestTransitionRedirectsBackToSameWorklistTabAndPage(t *testing.T) {
	act := newFixture(t)
	numbers := act.fileForSignature(25)
	act.transition(numbers[0], "chi", "send_back")
	act.transition(numbers[1], "chi", "send_back")
	act.fileCase("Lý Thu")

	unit := act.get("binh", "/?tab=unit")
	act.expectRows(act.press("binh", unit, numbers[0], "claim", nil), numbers[1])

	secondPage := act.get("chi", "/?tab=to-do&from=20")
	act.expectRows(act.press("chi", secondPage, numbers[22], "sign", nil), numbers[23:]...)
	act.expect(act.get("chi", "/?from=20&do=send_back&case="+numbers[23]), http.StatusOK, `href="/?from=20#`+numbers[23])

	act.transition(numbers[23], "chi", "send_back")
	act.expectRows(act.press("chi", secondPage, numbers[23], "sign", nil), numbers[24])
}

func TestTransitionNeverRedirectsToAnotherSite(t *testing.T) {
	act := newFixture(t)
	number := act.fileCase("Lý Thu")
	done := act.post("an", "/cases/"+number, url.Values{"do": {"submit"}, "etag": {act.etag(number)}, "from": {"//example.org/?tab=unit"}})
	if to := done.Header().Get("Location"); !strings.HasPrefix(to, "/cases/"+number) {
		t.Errorf("the move leads to %q", to)
	}
}

// The link would ask for /many, which is no page.
func TestBulkActionConfirmationPageHasNoLanguageSwitchLink(t *testing.T) {
	act := newFixture(t)
	number := act.fileCase("Lý Thu")
	act.expect(act.get("an", "/"), http.StatusOK, "lang=en")
	act.expectNone(act.post("an", "/many", url.Values{"case": {act.selected(number)}}), "lang=en")
}

func TestCaseListRowShowsTimeLeftForCaseSeparatelyFromTimeLeftForStep(t *testing.T) {
	act := newFixtureWith(t, tenDayPermit)
	number := act.fileCase("Mai Thị Hoa")
	act.fileCase("Mai Thị Hoa") // so that the search gives a list
	for _, address := range []string{"/", "/cases?q=hoa", "/reception?q=hoa"} {
		row := act.row(act.get("an", address), number)
		times, duty := row, row
		times.text, duty.text, _ = strings.Cut(row.text, `class="row-duty"`)
		act.expect(times, http.StatusOK, "Còn 10 ngày làm việc", "Hạn trả 01/12")
		act.expectNone(times, "23 giờ")
		act.expect(duty, http.StatusOK, "Còn 2 ngày làm việc ở bước này")
	}
}

func TestWorklistRowOfConsultationShowsRequestingUnitAndConsultationsDueDate(t *testing.T) {
	act := newFixtureWith(t, strings.NewReplacer(
		"      measure:", "      consult: {title: Hỏi | Consult, to: consulting}\n      measure:",
		"  supplement:\n", `  consulting:
    owner: desk
    duty: Chờ ý kiến | Await the opinion
    waits_for: child
    within: 4 working days
    opens: {leaders: {at: signer, within: 3 working days}}
    transitions:
      answered: {title: Đã có ý kiến | Answered, after: all children, to: sign}
  supplement:
`).Replace(tenDayPermit))
	number := act.fileCase("Lý Thu")
	act.transition(number, "an", "consult")
	act.check(act.RunOnce(t.Context()))
	act.expect(act.get("chi", "/"), http.StatusOK, "1 việc đang chờ", ">Một cửa đề nghị</span>", "Hạn trả 19/11")
	waiting := act.get("an", "/?tab=waiting")
	act.expect(waiting, http.StatusOK, "Chờ nơi khác 1")
	act.expectRows(waiting, number)
}

func TestBulkSigningSkipsCaseThatChanged(t *testing.T) {
	act := newFixture(t)
	numbers := act.fileForSignature(2)
	form := url.Values{"do": {"sign"}, "case": {act.selected(numbers[0]), act.selected(numbers[1])}}
	act.transition(numbers[1], "chi", "send_back")
	act.transition(numbers[1], "an", "submit")
	page := act.post("chi", "/many", form)
	act.expectRows(page, numbers[0])
	act.expect(page, http.StatusOK, "vừa có thay đổi", "261116-0002")
	act.expectNone(page, `value="`+numbers[1])
	act.expectSigned(0)

	form.Set("confirmed", "1") // as if the case had changed after the confirmation page was shown
	row := act.row(act.post("chi", "/many", form), numbers[1])
	act.expect(row, http.StatusPreconditionFailed, `value="`+act.selected(numbers[1])+`" checked`, `<small class="danger">`)
	act.expectSigned(1)
}

func TestBulkActionConfirmationOmitsCaseClaimedByAnotherOfficer(t *testing.T) {
	act := newFixture(t)
	own := act.fileCase("Lý Thu")
	others := act.fileCase("Mai Thị Hoa")
	act.transition(others, "an", "claim")
	page := act.post("binh", "/many", url.Values{"case": {act.selected(own), act.selected(others)}})
	act.expectRows(page, own)
	act.expect(page, http.StatusOK, act.selected(own))
	act.expectNone(page, act.selected(others))
}

// The three actions are Space, Enter and Enter. Tab is not counted, because it stands for moving the mouse.
func TestBulkSigningTenCasesTakesThreeUserActions(t *testing.T) {
	for _, x := range []struct {
		lang                string
		hasScripts          bool
		all, onward, commit string
	}{
		{"vi", true, "Chọn tất cả", "Ký (10)", "Ký"},
		{"en", true, "Select all", "Sign (10)", "Sign"},
		{"en", false, "Select all", "Continue", "Sign"},
	} {
		name := fmt.Sprint(x.lang, "-", x.hasScripts)
		t.Run(name, func(t *testing.T) {
			act := newFixture(t)
			act.fileForSignature(10)
			b, address := act.browse(new("chi"))
			b.Scripts(x.hasScripts)
			b.Open(address + "/?lang=" + x.lang)
			b.TabTo(x.all)
			b.Press("Space")
			b.Inspect("work-" + name)
			b.TabTo(x.onward)
			b.Press("Enter")
			b.Expect("Owner 1 ", "Owner 10")
			b.Inspect("work-confirm-" + name)
			act.expectSigned(0)
			b.TabTo(x.commit)
			b.Press("Enter")
			act.expectSigned(10)
		})
	}
}

func TestBulkSigningShowsEachProceduresOwnActionLabel(t *testing.T) {
	certifying := strings.NewReplacer(
		"procedure: permit", "procedure: copy", "sign: {title: Ký | Sign,", "sign: {title: Chứng thực | Certify,",
	).Replace(permit)
	act := newFixtureOf(t, func(name string) ([]byte, error) {
		return []byte(map[string]string{"permit": permit, "copy": certifying}[name]), nil
	})
	act.load(strings.Replace(wardFile, "procedures: {", "procedures: {copy: {version: 1}, ", 1))
	toSign := act.fileForSignature(1)[0]
	toCertify, err := act.in("xa-a").OpenCase(t.Context(), engine.Opening{
		Procedure: "copy", Command: engine.Command{Actor: "an", Input: map[string]any{"owner": "Lý Thu"}},
	})
	act.check(err)
	act.transition(toCertify.Number, "an", "submit")

	page := act.post("chi", "/many", url.Values{"case": {act.selected(toSign), act.selected(toCertify.Number)}, "do": {"sign"}})
	act.expect(page, http.StatusOK, "<h1>Ký / Chứng thực: ", ">Ký / Chứng thực</button>")
	act.expect(act.row(page, toSign), http.StatusOK, ">Ký</span>")
	act.expect(act.row(page, toCertify.Number), http.StatusOK, ">Chứng thực</span>")

	b, address := act.browse(new("chi"))
	b.Open(address + "/?lang=en")
	b.Click("Select all")
	b.Expect("Sign / Certify (2)")
	b.Submit("Sign / Certify")
	b.Inspect("work-confirm-titles")
}

func TestSubstituteCanBulkSignOwnCasesAndThoseOfAbsentOfficer(t *testing.T) {
	act := newFixture(t)
	numbers := act.fileForSignature(2)
	act.transition(numbers[0], "chi", "claim")
	act.load(strings.Replace(wardFile, "officers: {chi:", "officers: {dao: [signer], chi:", 1) +
		`leave: [{officer: chi, from: "2026-11-17", to: "2026-11-20", substitute: dao}]`)
	act.check(act.Advance(t.Context(), monday.AddDate(0, 0, 1)))
	all := act.selected(numbers[0]) + " chi," + act.selected(numbers[1])
	act.expect(act.get("dao", "/"), http.StatusOK, `name="all" value="`+all+`"`)
	act.expect(act.post("dao", "/many", url.Values{"all": {all}, "do": {"sign"}, "confirmed": {"1"}}), http.StatusSeeOther)
	act.expectSigned(2)
}

// The second case is selected for another officer, and so is sent after the first has been signed.
func TestBulkSigningReportsSuccessesDespiteMissingCase(t *testing.T) {
	act := newFixture(t)
	all := act.selected(act.fileForSignature(1)[0]) + ",261116-0099 1-0123456789abcdef an"
	page := act.post("chi", "/many", url.Values{"all": {all}, "do": {"sign"}, "confirmed": {"1"}})
	act.expect(page, http.StatusNotFound, "Đã ghi 1 hồ sơ; 1 hồ sơ chưa ghi được:", "261116-0099: ")
	act.expectSigned(1)
}

func TestBulkActionBarOffersOnlyActionsAllSelectedCasesAllow(t *testing.T) {
	act := newFixture(t)
	act.load(strings.Replace(wardFile, "officers: {chi:", "officers: {binh: {name: Lê Thị Bình, roles: [signer]}, chi:", 1))
	toSign := act.fileForSignature(1)[0]
	toSubmit := act.fileCase("Lý Thu")
	act.transition(toSubmit, "binh", "claim")
	page := act.post("binh", "/many", url.Values{"case": {act.selected(toSign), act.selected(toSubmit)}})
	act.expect(page, http.StatusOK, "không có thao tác chung")
	act.expectNone(page, `name="do"`)

	b, address := act.browse(new("binh"))
	b.Open(address + "/?lang=en")
	b.Click("Select 261116-0001")
	b.Expect("Selected cases: 1 Sign (1) Claim (1) Clear the selection")
	b.Click("Select 261116-0002")
	b.Expect("Selected cases: 2 These cases have no action in common. Clear the selection")
	b.Click("Clear the selection")
	if strings.Contains(b.Text(), "Selected cases") {
		t.Error("the bar stays without a selection")
	}
}

// The keypress is Enter. Applicants with the same name need no further click, because each row shows the assignee and
// the due date.
func TestSearchingApplicantNameFromHomePageShowsAssigneeAndDueDateWithoutClicks(t *testing.T) {
	act := newFixtureWith(t, tenDayPermit)
	act.transition(act.fileCase("Ngô Thu"), "binh", "claim")
	act.transition(act.fileCase("Ngô Nam"), "an", "submit")
	b, address := act.browse(new("an"))
	for lang, want := range map[string][]string{
		"vi": {"Lê Thị Bình Một cửa", "Lãnh đạo chưa phân công", "Hạn trả 01/12"},
		"en": {"Lê Thị Bình Desk", "Leaders not claimed", "Result due 01/12"},
	} {
		search := func(text string) {
			b.Open(address + "/?lang=" + lang)
			b.Eval("new Promise(requestAnimationFrame)") // a page sets its focus when it is first drawn
			b.Press(text)
			b.Press("Enter")
		}
		search("ngo thu")
		b.Expect("Ngô Thu", "Lê Thị Bình")
		if got := b.Eval("location.pathname"); got != "/cases/xa-a-261116-0001" {
			t.Errorf("a single match leads to %s", got)
		}
		search("ngo")
		b.Expect(want...)
		b.Inspect("search-" + lang)
	}
}

// This holds even for the first request, because the stored summaries suffice to count and sort the cases.
func TestWorklistLoadsJournalsOnlyOfDisplayedAndRelatedCases(t *testing.T) {
	w := newWardWithCases(t, 40)
	for i := range 30 {
		w.transition(w.fileCase(fmt.Sprint("Neighbour ", i)), "binh", "claim")
	}
	changed := w.fileCase("Lý Thu")
	w.check(w.RunOnce(t.Context()))

	expectReads := func(address string, want int64, words ...string) {
		t.Helper()
		w.meter.journals.Store(0)
		w.expect(w.get("an", address), http.StatusOK, words...)
		if got := w.meter.journals.Load(); got != want {
			t.Errorf("%s reads %d journals, want %d", address, got, want)
		}
	}
	expectReads("/", 9, "Cần làm 9")
	expectReads("/reception", 9+5, "Cần làm 9", "Chờ bổ sung 8")
	expectReads("/?tab=waiting", 8*3, "Chờ nơi khác 8") // each has two children

	w.transition(changed, "binh", "claim")
	w.check(w.RunOnce(t.Context()))
	expectReads("/", 8, "Cần làm 8")

	w.serve() // issuing the tokens lengthens the configuration log
	w.check(w.RunOnce(t.Context()))
	expectReads("/", 8, "Cần làm 8")
}

// One node only reads, while another does all the work. The reader's cached worklist must always agree with the full
// lists.
func TestCachedWorklistMatchesFullCaseListAfterOtherNodesWriteOrTimePasses(t *testing.T) {
	writer := newFixture(t)
	ward := strings.Replace(wardFile, "head: an,", "parent: lanh-dao, head: an,", 1) +
		`leave: [{officer: an, from: "2026-11-30", to: "2026-11-30", hours: ["13:00-17:00"]}]`
	writer.load(ward)
	reader, err := engine.Open(t.Context(), engine.Config{
		Store: writer.store, Calendars: procedures.Calendar, Language: "vi",
	})
	writer.check(err)

	read := func(officer string, query view.Query) view.Cases {
		doc, err := reader.As(view.Identity{District: "xa-a", Officer: officer}).Cases(t.Context(), query)
		writer.check(err)
		return doc
	}
	compare := func(stage, officer string) {
		now, err := writer.Now(t.Context())
		writer.check(err)
		outline := read(officer, view.Query{Mine: officer, Worklist: true}).Worklist
		followUps := read(officer, view.Query{Report: view.ReportFilter{FollowUp: true}}).Cases

		got := map[string]string{"follow-ups": fmt.Sprint(outline.FollowUps)}
		for _, c := range outline.Cases {
			got[c.Number] = fmt.Sprint(c.Why, c.Queue, c.Urgency, c.Deadline)
		}
		want := map[string]string{"follow-ups": fmt.Sprint(len(followUps))}
		for _, c := range read(officer, view.Query{Mine: officer}).Cases {
			want[c.Number] = fmt.Sprint(*c.Why, c.Queue, c.Urgency(c.Calendar, now), c.MostUrgentDue())
		}
		if !maps.Equal(got, want) {
			t.Errorf("%s, for %s:\n got %v\nwant %v", stage, officer, got, want)
		}
	}

	numbers := writer.fileForSignature(3)
	held := writer.fileCase("Lý Thu")
	advance := func(days int, hours time.Duration) func() {
		return func() { writer.check(writer.Advance(t.Context(), monday.AddDate(0, 0, days).Add(hours*time.Hour))) }
	}
	for _, stage := range []struct {
		name  string
		reach func()
	}{
		{"claimed", func() { writer.transition(held, "binh", "claim") }},
		{"sent back", func() { writer.transition(numbers[0], "chi", "send_back") }},
		{"ended", func() { writer.transition(numbers[1], "chi", "sign") }},
		{"due today", advance(1, 0)},
		{"overdue", advance(14, 0)},
		{"a head is away", advance(14, 5)},
		{"the head is back", advance(14, 9)},
		{"an officer has left", func() {
			writer.load(strings.Replace(ward, ", binh: {name: Lê Thị Bình, roles: [desk]}", "", 1))
		}},
	} {
		stage.reach()
		for _, when := range []string{"before", "after"} {
			compare(stage.name+", "+when+" the summaries", "an")
			compare(stage.name+", "+when+" the summaries", "chi")
			writer.check(writer.RunOnce(t.Context()))
		}
	}
}
