package pagetest

import (
	"archive/zip"
	"bytes"
	"context"
	"io"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/internal/browsertest"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/notification"
	"github.com/motcua/motcua/engine/notification/webhook"
	"github.com/motcua/motcua/engine/view/outbound"
	"github.com/motcua/motcua/procedures"
)

// The officers of the sample ward who handle denunciations.
const (
	receptionist      = "phuong-hoan-kiem:hoa"
	otherReceptionist = "phuong-hoan-kiem:kien"
	verifier          = "phuong-hoan-kiem:yen-nhi"
	otherVerifier     = "phuong-hoan-kiem:dat"
	chair             = "phuong-hoan-kiem:anh"
)

// outgoing keeps the e-mails and webhook posts that the engine sends.
type outgoing struct {
	mu   sync.Mutex
	sent []string
}

func (o *outgoing) keep(text string) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.sent = append(o.sent, text)
	return nil
}

func (o *outgoing) SendNotification(_ context.Context, n outbound.Notification) error {
	return o.keep(n.Subject + n.Text)
}

func (o *outgoing) Send(_ context.Context, _ string, _ []string, _ string, body []byte) error {
	return o.keep(string(body))
}

func (*outgoing) Check(string) error { return nil }

type denouncingWard struct {
	*fixture
	out *outgoing
}

// newDenouncingWard returns the sample ward, with a webhook, and with an e-mail address for every officer.
func newDenouncingWard(t *testing.T) denouncingWard {
	out := new(outgoing)
	act := newFixtureOf(t, procedures.Load, webhook.New(webhook.Config{Sender: out}),
		notification.New(notification.Config{Mail: out, URL: "https://ward.example/"}))
	for _, name := range []string{"thanh-pho", "phuong-hoan-kiem"} {
		file, err := procedures.District(name)
		act.check(err)
		act.load(regexp.MustCompile(`login: [a-z-]+`).ReplaceAllString(string(file), "$0@ward.example"))
	}
	_, err := webhook.For(act.in("phuong-hoan-kiem")).Add(t.Context(), webhook.Endpoint{URL: "https://hook.example/"})
	act.check(err)
	act.check(act.Advance(t.Context(), monday.Add(time.Hour)))
	return denouncingWard{act, out}
}

var (
	postedForm = regexp.MustCompile(`(?s)<form class="(?:do|card opening)" method="post" action="([^"]+)".*?</form>`)
	mainLink   = regexp.MustCompile(`<a class="act" href="([^"#]+)`)
	caseNumber = regexp.MustCompile(`/cases/([^/"?]+M-\d{4})`)
	commandID  = regexp.MustCompile(`name="id" value="[^"]*"`)
)

// confirm sends the open form of a page with its hidden inputs and the given answers, and follows a redirect.
func (w denouncingWard) confirm(officer string, page response, answers url.Values) response {
	w.t.Helper()
	form := postedForm.FindStringSubmatch(page.text)
	if form == nil {
		w.t.Fatalf("the page has no open form:\n%s", page.text)
	}

	values := url.Values{}
	for _, input := range hidden.FindAllStringSubmatch(form[0], -1) {
		values.Set(input[1], input[2])
	}
	for name := range answers {
		w.expect(page, page.Code, `name="`+name+`"`)
	}
	maps.Copy(values, answers)

	got := w.post(officer, form[1], values)
	if got.Code == http.StatusSeeOther {
		return w.get(officer, got.Header().Get("Location"))
	}
	return got
}

// pressMain presses the highlighted button on a case's page, checks the form that opens, and confirms it.
func (w denouncingWard) pressMain(officer, number, event string, answers url.Values, words ...string) response {
	w.t.Helper()
	page := w.get(officer, "/cases/"+number)
	link := mainLink.FindStringSubmatch(page.text)
	if link == nil || !strings.HasSuffix(link[1], "do="+event) {
		w.t.Fatalf("the main button is %q, want the form of %s:\n%s", link, event, page.text)
	}

	form := w.get(officer, link[1])
	w.expect(form, http.StatusOK, words...)
	done := w.confirm(officer, form, answers)
	w.expect(done, http.StatusOK, "Đã ghi")
	return done
}

func denunciationForm(accused, concerns string) url.Values {
	return url.Values{
		"value.denouncer": {"Âu Thị Một"}, "value.accused": {accused}, "value.several_places": {"false"},
		"paper.denunciation": {"on"}, "concerns": {concerns},
	}
}

const denunciationURL = "/reception?procedure=denunciation"

func onPaper(document string) url.Values { return url.Values{"paper." + document: {"on"}} }

// seenBy returns the pages and downloads that officer gets, by address. For a workbook, it returns the sheets.
func (w denouncingWard) seenBy(officer string) map[string]string {
	w.check(w.RunOnce(w.t.Context()))
	seen := map[string]string{}
	for _, address := range []string{
		"/", "/reception", "/reception?q=Au+Thi+Mot", "/reception?q=0001", "/cases", "/cases?q=Au+Thi+Mot",
		"/cases?procedure=denunciation", "/cases.xlsx?procedure=certified-copy", "/cases.xlsx?procedure=denunciation",
		"/register", "/city", "/city/excel", "/officers/hoa", "/officers/yen-nhi", "/notifications", "/procedures", "/procedures/denunciation",
		"/audit", "/history", "/reassign?from=hoa",
	} {
		page := w.get(officer, address)
		seen[address] = commandID.ReplaceAllString(page.text, "")
		if workbook, err := zip.NewReader(bytes.NewReader(page.Body.Bytes()), int64(page.Body.Len())); err == nil {
			seen[address] = w.sheetsOf(workbook)
		}
	}
	return seen
}

func (w denouncingWard) sheetsOf(workbook *zip.Reader) string {
	var sheets []string
	for _, file := range workbook.File {
		if strings.Contains(file.Name, "worksheets/") || strings.Contains(file.Name, "sharedStrings") {
			content, err := file.Open()
			w.check(err)
			text, err := io.ReadAll(content)
			w.check(err)
			sheets = append(sheets, string(text))
		}
	}
	slices.Sort(sheets)
	return strings.Join(sheets, "\n")
}

// wantNoTrace checks that officer sees exactly what they saw before the case existed, and that nothing was sent.
func (w denouncingWard) wantNoTrace(officer, number string, before map[string]string) {
	w.t.Helper()
	for address, page := range w.seenBy(officer) {
		if page != before[address] {
			w.t.Errorf("%s has changed from\n%s\nto\n%s", address, before[address], page)
		}
	}
	for _, part := range []string{"", "?history", "?entry=1", "/receipt", "/control", "/correct"} {
		w.expect(w.get(officer, "/cases/"+number+part), http.StatusNotFound)
	}
	if len(w.out.sent) > 0 {
		w.t.Errorf("the engine has sent %q", w.out.sent)
	}
}

func TestDenouncedOfficerFindsNoTraceAndTheCaseIsConcluded(t *testing.T) {
	for accused, name := range map[string]string{otherReceptionist: "Lê Trung Kiên", otherVerifier: "Vũ Tiến Đạt"} {
		t.Run(name, func(t *testing.T) {
			w := newDenouncingWard(t)
			before := w.seenBy(accused)
			_, id, _ := strings.Cut(accused, ":")

			receipt := w.confirm(receptionist, w.get(receptionist, denunciationURL), denunciationForm(name, id))
			w.expect(receipt, http.StatusOK, "Âu Thị Một")
			number := caseNumber.FindStringSubmatch(receipt.text)[1]
			w.wantNoTrace(accused, number, before)

			w.pressMain(receptionist, number, "propose", nil, "sẽ đọc được hồ sơ bảo mật này: Nguyễn Đức Anh.")
			w.pressMain(chair, number, "accept", onPaper("acceptance"), "Phạm Yến Nhi")
			w.wantNoTrace(accused, number, before)
			w.pressMain(verifier, number, "report", onPaper("report"))
			w.expect(w.pressMain(chair, number, "conclude", onPaper("conclusion")), http.StatusOK, "Đã kết luận")
			w.wantNoTrace(accused, number, before)
		})
	}
}

func TestDenouncedChairFindsNoTraceAndTheCaseIsPassedOn(t *testing.T) {
	w := newDenouncingWard(t)
	before := w.seenBy(chair)
	answers := denunciationForm("Chủ tịch phường", "anh")

	const blocked = "Khi Nguyễn Đức Anh bị chặn tiếp cận, không còn ai làm được các bước"
	warned := w.confirm(receptionist, w.get(receptionist, denunciationURL), answers)
	w.expect(warned, http.StatusConflict, blocked, `<option value="anh" selected>`)
	number := caseNumber.FindStringSubmatch(w.confirm(receptionist, warned, answers).text)[1]
	w.wantNoTrace(chair, number, before)

	w.expect(w.get(receptionist, "/"), http.StatusOK, "Một bước sau không còn cán bộ nào")
	w.expect(w.get(receptionist, "/cases/"+number), http.StatusOK, blocked, "“Kết luận nội dung tố cáo”")
	w.pictures(receptionist, "/", "/cases/"+number, denunciationURL)
	passed := w.pressMain(receptionist, number, "not_competent", url.Values{"value.reason": {"Thuộc thành phố"}})
	w.expect(passed, http.StatusOK, "Đã chuyển cơ quan có thẩm quyền")
	w.wantNoTrace(chair, number, before)

	// The same checks do notice an ordinary case.
	opening := engine.Opening{Procedure: "certified-copy", Command: engine.Command{Actor: "em"}}
	opening.Input = map[string]any{"requester": "Âu Thị Một", "copies": 1, "original": engine.OnPaper, "copy": engine.OnPaper}
	_, err := w.in("phuong-hoan-kiem").OpenCase(t.Context(), opening)
	w.check(err)
	after := w.seenBy(chair)
	for _, address := range []string{"/cases", "/cases.xlsx?procedure=certified-copy", "/city"} {
		if after[address] == before[address] {
			t.Errorf("an ordinary case does not change %s either", address)
		}
	}
	if len(w.out.sent) == 0 {
		t.Error("an ordinary case is not posted either")
	}
}

func TestOpeningFormNeedsToKnowWhomAConfidentialCaseConcerns(t *testing.T) {
	w := newDenouncingWard(t)
	blank := w.get(receptionist, denunciationURL)
	w.expect(blank, http.StatusOK, `<select name="concerns" required>`, "bảo mật này: Trần Thị Hoa, Lê Trung Kiên.")
	unanswered := w.confirm(receptionist, blank, denunciationForm("Vũ Văn C", ""))
	w.expect(unanswered, unanswered.Code, "Hãy cho biết hồ sơ liên quan đến cán bộ nào", `value="Vũ Văn C"`)

	answers := denunciationForm("le trung kien, Vu Tien Dat", "-")
	asked := w.confirm(receptionist, blank, answers)
	w.expect(asked, http.StatusUnprocessableEntity, "nêu tên Lê Trung Kiên", "nêu tên Vũ Tiến Đạt")
	answers.Set("named.kien", "exclude")
	answers.Set("named.dat", "namesake")
	number := caseNumber.FindStringSubmatch(w.confirm(receptionist, asked, answers).text)[1]
	w.expect(w.get(receptionist, "/cases/"+number), http.StatusOK, "<dd>Lê Trung Kiên</dd>")
	w.expect(w.get(otherReceptionist, "/cases/"+number), http.StatusNotFound)

	// Kiên is handed a denunciation of himself.
	answers = denunciationForm("Lê Trung Kiên", "-")
	asked = w.confirm(otherReceptionist, w.get(otherReceptionist, denunciationURL), answers)
	w.expectNone(asked, `value="namesake"`)
	answers.Set("named.kien", "exclude")
	w.expect(w.confirm(otherReceptionist, asked, answers), http.StatusOK, "bạn không xem được hồ sơ này")
}

func TestAuditorLiftsTheExclusionOfTheOnlyDecider(t *testing.T) {
	w := newDenouncingWard(t)
	receipt := w.confirm(receptionist, w.get(receptionist, denunciationURL), denunciationForm("Âu Văn Hai", "-"))
	number := caseNumber.FindStringSubmatch(receipt.text)[1]
	address := "/cases/" + number
	w.pressMain(receptionist, number, "propose", nil)
	w.pressMain(chair, number, "accept", onPaper("acceptance"))

	answers := url.Values{"officer": {"anh"}, "value.reason": {"Tôi nghĩ vậy"}}
	warned := w.confirm(otherVerifier, w.get(otherVerifier, address+"?do=exclude_officer"), answers)
	w.expect(warned, http.StatusConflict, "không còn ai làm được các bước: “Kết luận nội dung tố cáo”")
	w.expect(w.get(chair, address), http.StatusOK)
	w.expect(w.confirm(otherVerifier, warned, answers), http.StatusOK, "Đã ghi")
	w.expect(w.get(chair, address), http.StatusNotFound)

	page := w.get(verifier, address)
	w.expect(page, http.StatusOK, "hãy nhờ người kiểm tra gỡ chặn")
	w.expectNone(page, "lift_exclusion")
	w.pictures(cityAuditor, address+"?do=lift_exclusion")
	w.expectNone(w.pressMain(cityAuditor, number, "lift_exclusion", answers), "Âu Thị Một")

	w.pressMain(verifier, number, "report", onPaper("report"))
	w.pressMain(chair, number, "conclude", onPaper("conclusion"))
}

func TestReceptionPassesOnADenunciationThatIsAlreadyWithTheExcludedChair(t *testing.T) {
	w := newDenouncingWard(t)
	receipt := w.confirm(receptionist, w.get(receptionist, denunciationURL), denunciationForm("Âu Văn Hai", "-"))
	number := caseNumber.FindStringSubmatch(receipt.text)[1]
	address := "/cases/" + number
	w.pressMain(receptionist, number, "propose", nil)

	answers := url.Values{"officer": {"anh"}, "value.reason": {"Liên quan đến Chủ tịch"}}
	warned := w.confirm(receptionist, w.get(receptionist, address+"?do=exclude_officer"), answers)
	w.expect(warned, http.StatusConflict, "“Chuyển cơ quan có thẩm quyền giải quyết”")
	w.confirm(receptionist, warned, answers)

	w.pictures(receptionist, address)
	w.pressMain(receptionist, number, engine.Refer, url.Values{"value.reason": {"Thuộc thẩm quyền của tỉnh"}})
	w.expect(w.get(receptionist, address), http.StatusOK, "Đã chuyển cơ quan có thẩm quyền")
	w.expect(w.get(chair, address), http.StatusNotFound)
}

func TestDenunciationOfTheChairIsPassedOnInABrowser(t *testing.T) {
	browsertest.Chromium(t) // skips the test before its fixture is built
	w := newDenouncingWard(t)
	user := receptionist
	b, home := w.browse(&user)
	b.Open(home + denunciationURL + "&lang=en")
	b.Type("Who denounces", "Au Thi Mot")
	b.Type("Who is denounced", "Nguyen Duc Anh")
	b.Type("Which officer does this case concern?", "No officer")
	b.Click("Denunciation")
	b.Submit("Receive and print receipt")
	b.Expect("The case contains the name Nguyễn Đức Anh")

	// The page's script fetches the warning as soon as the answer is given.
	b.Click("Yes, keep the case from this officer")
	b.Eval(`new Promise((resolve, reject) => {
		setInterval(() => document.querySelector(".disclosure.blocked") && resolve(), 20);
		setTimeout(reject, 60000, "no warning appeared");
	})`)
	b.Expect("With Nguyễn Đức Anh excluded, nobody can do these steps")
	b.Inspect("confidential-opening")
	b.Submit("Receive and print receipt")

	b.Submit("See the case")
	b.Submit("Pass to who is competent")
	b.Type("Reason", "It concerns the chair")
	b.Submit("Confirm")
	b.Expect("Passed to who is competent")
}

func TestCorrectionPageAsksAboutTheOfficerWhomItNames(t *testing.T) {
	w := newDenouncingWard(t)
	receipt := w.confirm(receptionist, w.get(receptionist, denunciationURL), denunciationForm("Ông Nào Đó", "-"))
	number := caseNumber.FindStringSubmatch(receipt.text)[1]
	w.pressMain(receptionist, number, "propose", nil)

	address := "/cases/" + number + "/correct"
	answers := url.Values{"value.accused": {"Trần Thị Hoa"}, "value.reason": {"Thiếu tên"}}
	send := func(page response) response {
		_, form, _ := strings.Cut(page.text, `<form class="card-foot columns"`)
		form, _, _ = strings.Cut(form, "</form>")
		values := maps.Clone(answers)
		for _, input := range hidden.FindAllStringSubmatch(form, -1) {
			values.Set(input[1], input[2])
		}
		return w.post(otherReceptionist, address, values)
	}

	asked := send(w.get(otherReceptionist, address+"?do="+engine.Correct+"&field=accused"))
	w.expect(asked, http.StatusUnprocessableEntity, `name="named.hoa" value="exclude"`)
	answers.Set("named.hoa", "exclude")
	previewed := send(asked)
	w.expect(previewed, http.StatusOK, "Nguyễn Đức Anh")
	w.expect(send(previewed), http.StatusSeeOther)
	w.expect(w.get(receptionist, "/cases/"+number), http.StatusNotFound)
}
