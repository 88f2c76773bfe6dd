package pagetest

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
)

// section returns the part of a page from an id to the end of its section.
func (r response) section(id string) response {
	_, r.text, _ = strings.Cut(r.text, `id="`+id+`"`)
	r.text, _, _ = strings.Cut(r.text, "</section>")
	return r
}

// The step is due on Wednesday 18 November, and the result on Monday 23 November.
func TestCasePageDistinguishesLateStepFromOverdueCase(t *testing.T) {
	p := newFixtureWith(t, strings.Replace(permit, "starts: [sign]", "starts: [examine]", 1))
	address := "/cases/" + p.fileCase("Trần Thị Nở")

	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 4)))
	facts := p.get("an", address).section("do")
	p.expect(facts, http.StatusOK, `class="warning">Chậm bước `, "18/11/2026 17:00", "<b>Còn ", "23/11/2026 17:00")
	p.expectNone(facts, "Quá hạn", "danger")

	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 9)))
	p.expect(p.get("an", address).section("do"), http.StatusOK, `class="danger">Quá hạn `, "23/11/2026 17:00")
	p.expect(p.get("an", address+"?history"), http.StatusOK, `23/11</b>, <b class="danger">quá hạn `, `18/11</b>, <b class="warning">chậm bước`)
	p.expectNone(p.get("an", address).section("latest"), "tự động")
}

func TestDelayFindingOffersApologyLinkToAssigneeAndExplanationRequestToUnitHead(t *testing.T) {
	p := newFixtureWith(t, strings.NewReplacer(
		"starts: [sign]", "starts: [examine]",
		"data:\n", "data:\n  promised: {type: date, title: Ngày hẹn lại | New date}\n",
		"      ask: {", "      sorry: {title: Xin lỗi | Apologise, needs: [reason, promised], issues: apology}\n      ask: {",
	).Replace(permit))
	number := p.fileCase("Trần Thị Nở")
	p.transition(number, "binh", "claim")
	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 16)))
	address := "/cases/" + number
	const ask = "?do=" + engine.AskExplanation + "&officer=binh"

	lines := p.get("binh", address).section("findings")
	p.expect(lines, http.StatusOK, `?do=sorry#do">Lập phiếu xin lỗi`)
	p.expectNone(lines, "giải trình", "?do="+engine.AnswerFinding) // no leader has asked yet

	lines = p.get("chi", address).section("findings")
	p.expect(lines, http.StatusOK, "Chưa có giải trình của Lê Thị Bình")
	if n := strings.Count(lines.text, `class="tag warning"`); n != 2 {
		t.Errorf("a delay and a missing apology take %d lines", n)
	}
	p.expectNone(lines, "?do=")
	p.expect(p.get("an", address).section("findings"), http.StatusOK, ask)

	form := p.get("an", address+ask)
	p.expect(form, http.StatusOK, `value="binh" checked`)
	lines = p.press("an", form, number, engine.AskExplanation, url.Values{"value.reason": {"Vì sao?"}}).section("findings")
	p.expect(lines, http.StatusOK, "Đã yêu cầu giải trình lúc 09:00 02/12.")
	p.expectNone(lines, ask)
	p.expect(p.get("binh", address), http.StatusOK, `id="question"`, "Chưa có giải trình của Lê Thị Bình")
}

func TestCorrectingPromisedDateOffersReprintOfApologyLetterWithNewDate(t *testing.T) {
	p := newFixtureWith(t, strings.NewReplacer(
		"starts: [sign]", "starts: [examine]",
		"data:\n", "data:\n  promised: {type: date, title: Ngày hẹn lại | New date}\n",
		"      ask: {", "      sorry: {title: Xin lỗi | Apologise, needs: [reason, promised], issues: apology}\n      ask: {",
	).Replace(permit))
	number := p.fileCase("Trần Thị Nở")
	address := "/cases/" + number
	printLink := `href="` + address + `/apology">In phiếu xin lỗi`

	input := url.Values{"value.reason": {"Bận"}, "value.promised": {"2026-12-30"}}
	p.expect(p.press("binh", p.get("binh", address+"?do=sorry"), number, "sorry", input), http.StatusOK, printLink)

	input.Set("value.promised", "2026-11-30")
	form := p.get("binh", address+"/correct?do="+engine.Correct+"&field=promised")
	preview := p.correct("binh", form, number, engine.Correct, input)
	p.expect(preview, http.StatusOK, "hãy in lại cho người nộp")
	p.expect(p.correct("binh", preview, number, engine.Correct, input), http.StatusOK, printLink)

	letter := p.get("binh", address+"/apology")
	p.expect(letter, http.StatusOK, "30/11/2026")
	p.expectNone(letter, "30/12/2026")
}

func TestReceptionFormRequiresApplicantNameAndPaymentFormShowsFeeDue(t *testing.T) {
	p := newFixtureWith(t, strings.NewReplacer(
		"data:\n", `data:
  applicant_name: {type: string, personal: true, title: Họ tên | Name}
  fee_due: {type: money, title: Phải nộp | Due}
  fee_paid: {type: money, title: Đã nộp | Paid}
`,
		"needs: [owner], to", `needs: [owner, "applicant_name?"], to`,
		"      ask: {", "      charge: {title: Tính phí | Charge, needs: [fee_due], to: pay}\n      ask: {",
		"states:\n", `states:
  pay:
    owner: desk
    duty: Thu phí | Take the fee
    waits_for: applicant
    task: payment
    within: 10 days
    transitions: {paid: {title: Đã thu | Paid, by: [program, desk], needs: [fee_paid], to: sign}}
`,
	).Replace(permit))
	opening := p.get("an", "/reception?procedure=permit")
	p.expect(opening, http.StatusOK, `name="value.applicant_name" type="text" required`)

	number := p.fileCase("Trần Thị Nở")
	address := "/cases/" + number
	p.press("binh", p.get("binh", address+"?do=charge"), number, "charge", url.Values{"number.fee_due": {"1.200.000"}})
	p.expect(p.get("an", address+"?do=paid"), http.StatusOK, "Số tiền phải nộp là 1.200.000")
}

// The desk and then the leaders leave a case untouched for two weeks each.
func TestCasePageShowsWhoOwesAnExplanationUnderTheFindingThatAsksForIt(t *testing.T) {
	p := newFixture(t)
	number := p.fileCase("Trần Thị Nở")
	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 14)))
	p.transition(number, "an", "submit")
	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 28)))
	lines := p.get("binh", "/cases/"+number).section("findings") // neither finding names her
	items := strings.Split(lines.text, `class="tag`)[1:]
	want := []string{"Một cửa (người đứng đầu: Nguyễn Văn An)", "Phạm Chi (Lãnh đạo)"}
	if len(items) != len(want) {
		t.Fatalf("two delays by different parties take %d lines", len(items))
	}
	for i, party := range want {
		if !strings.Contains(items[i], "Chưa có giải trình của "+party+".") {
			t.Errorf("finding %d does not await %s alone:\n%s", i+1, party, items[i])
		}
	}
}

func TestLateCasePagePutsDetailsAboveTimelineOnlyForOfficersWhoCanWorkOnIt(t *testing.T) {
	p := newFixture(t)
	number := p.fileCase("Trần Thị Nở")
	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 8)))
	expectFirstFor := func(want string) {
		t.Helper()
		var users []string
		for _, user := range []string{"an", "binh", "chi"} {
			abovePicture, _, _ := strings.Cut(p.get(user, "/cases/"+number).text, `class="picture"`)
			if strings.Contains(abovePicture, `id="details"`) {
				users = append(users, user)
			}
		}
		if got := strings.Join(users, " "); got != want {
			t.Errorf("the application comes first for %q, want %q", got, want)
		}
	}

	expectFirstFor("an binh") // either may claim it
	p.transition(number, "binh", engine.Claim)
	expectFirstFor("binh")
	p.transition(number, "binh", "submit")
	expectFirstFor("chi")
}

func TestCasePageIsCompactAndNavigableInBrowser(t *testing.T) {
	p := newFixture(t)
	number := p.fileCase("Trần Thị Nở")
	for round := range 3 {
		p.transition(number, "an", "submit")
		p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 3*round+4)))
		p.transition(number, "chi", "send_back")
	}
	onTime := p.fileCase("Lê Văn Tám")
	user := "an"
	b, site := p.browse(&user)
	address := site + "/cases/" + number
	for _, lang := range []string{"vi", "en"} {
		user = "chi"
		b.Resize(1366, 768)
		b.Open(address + "?lang=" + lang)
		if b.Eval(`document.querySelector(".picture svg").getBoundingClientRect().top <= 400`) != "true" {
			t.Errorf("%s: the picture starts below 400 pixels", lang)
		}

		user = "an"
		b.Open(site + "/cases/" + onTime)
		if b.Eval(`document.querySelector("#details").getBoundingClientRect().top <= 400`) != "true" {
			t.Errorf("%s: for its holder, the application starts below 400 pixels", lang)
		}
		b.Open(address)
		if b.Eval(`document.querySelector(".picture svg").getBoundingClientRect().top <= 500`) != "true" {
			t.Errorf("%s: for the holder of an overdue case, the picture starts below 500 pixels", lang)
		}
		if n := b.Controls(); n > 25 {
			t.Errorf("%s: the page has %d controls", lang, n)
		}
		b.Eval(`document.querySelector("#findings details").open = true`)
		b.Inspect("case-" + lang)
		b.Open(address + "?history")
		b.Inspect("journal-" + lang)
		b.Open(address + "?entry=2")
		b.Inspect("replay-" + lang)
	}

	b.Scripts(false)
	b.Open(address + "?entry=2")
	for _, step := range []struct{ control, result string }{
		{"Previous", "Entry 1 of"},
		{"See the case as it is now", "Overdue by"},
		{"Other actions", "Withdraw"},
		{"Submit", "Recorded “Submit”"},
		{"Full history", "Time limits"},
	} {
		b.TabTo(step.control)
		b.Press("Enter")
		b.Expect(step.result)
	}
}
