package facts

import (
	"encoding/json"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/view"
)

const minutes, lease = "Minutes of the family members", "The shop's lease"

// askedForTwo returns a household business whose applicant was asked on Monday for the minutes and the lease.
func (p *province) askedForTwo() string {
	number := p.accepted("household-business")
	p.do(number, "ron", "request_supplement", input{
		"lacks": []string{"family_minutes"}, engine.KeyItems: []string{lease}, "reason": "Two papers are missing",
	})
	p.at("04/03 09:00")
	return number
}

// mustPassAudit returns the report as JSON.
func (p *province) mustPassAudit() string {
	p.t.Helper()
	report, err := audit.For(p.in(hoanKiem)).Audit(p.t.Context(), "", audit.ClientOptions{})
	p.must(err)
	if !report.OK {
		p.t.Fatalf("the audit fails: %s", report.Verdict.EN)
	}
	text, err := json.Marshal(report)
	p.must(err)
	return string(text)
}

func TestSupplementGoesOnWithoutADocumentThatIsNoLongerNeeded(t *testing.T) {
	p := newProvince(t, nil)
	number := p.askedForTwo()
	says(t, p.page(hoanKiem, "gam", "/cases/"+number+"?do=supplied"), "will bring it later", "no longer needed")
	says(t, p.page(hoanKiem, "ron", "/cases/"+number+"?do=take_back"), "record the supplement instead")

	p.press("gam", number, "supplied", url.Values{"paper.family_minutes": {"on"}, "rest": {"needless"}})
	p.at("04/03 10:00")
	says(t, p.page(hoanKiem, "ron", "/cases/"+number), "No longer needed: "+lease)
	// The 3 working days start again on Wednesday, so the two days of waiting are charged to no officer.
	says(t, p.paper(number, "receipt"), "Biên bản họp", "!"+lease, "09/03/2026")
	says(t, p.lastMessage().Text, "09/03", "!nhầm")
	p.mustPassAudit()
}

func TestApplicantBringsTheRequestedDocumentsInTwoVisits(t *testing.T) {
	p := newProvince(t, nil)
	number := p.askedForTwo()
	sent := p.lastMessage().ID

	part := p.press("gam", number, "supplied", url.Values{"paper.family_minutes": {"on"}, "rest": {"later"}})
	says(t, part, "Recorded “Received some of the requested documents”")
	p.at("04/03 10:00")
	says(t, p.counter(), "Still to bring: "+lease)
	says(t, p.lookUpPage(number), lease, "!"+minutes, "1 Apr")
	if p.lastMessage().ID != sent {
		t.Errorf("the visit caused a message: %s", p.lastMessage().Text)
	}

	p.at("05/03 09:00")
	says(t, p.page(hoanKiem, "gam", "/cases/"+number+"?do=supplied"), lease, "!will bring it later")
	p.press("gam", number, "supplied", url.Values{"paper.item-1": {"on"}})
	says(t, p.paper(number, "receipt"), "Biên bản họp", lease, "10/03/2026")
	p.mustPassAudit()
}

// The case was due on 5 March.
func TestRequestCanBeTakenBackAfterAPartOfTheDocuments(t *testing.T) {
	for document, title := range map[string]string{"family_minutes": minutes, "item-1": lease} {
		p := newProvince(t, nil)
		number := p.askedForTwo()
		p.do(number, "gam", engine.Note, input{document: engine.OnPaper})
		p.at("10/03 09:00")
		p.do(number, "phong", engine.TakeBack, input{"reason": "The rest is needless"})

		c := p.show(number)
		isOnFile := slices.ContainsFunc(c.Documents, func(d view.CaseDocument) bool { return d.Title == title })
		if !c.Result.Overdue || !isOnFile {
			t.Errorf("the result is %+v, and the documents are %+v", c.Result, c.Documents)
		}
		says(t, p.page(hoanKiem, "ron", "/cases/"+number+"?history"), "Received some of the requested documents")
		p.mustPassAudit()
	}
}

func TestWholeRequestIsNotDroppedAsNoLongerNeeded(t *testing.T) {
	p := newProvince(t, nil)
	number := p.askedForTwo()
	form := url.Values{"do": {"supplied"}, "etag": {p.show(number).ETag}, "rest": {"needless"}}
	refused := httptest.NewRecorder()
	p.pages(hoanKiem, "gam").ServeHTTP(refused, p.post("/cases/"+number, form))
	says(t, refused.Body.String(), "must take back the request")

	p.do(number, "gam", engine.Note, input{"family_minutes": engine.OnPaper})
	says(t, p.try(number, "gam", engine.Note, input{"item-1": engine.OnPaper}).Error(), "record the supplement instead")
	p.press("gam", number, "supplied", url.Values{"rest": {"needless"}})
	says(t, p.page(hoanKiem, "ron", "/cases/"+number), "No longer needed: "+lease)
}

func TestNoteHandsInOnlySomeRequestedDocumentsAtTheDesk(t *testing.T) {
	p := newProvince(t, nil)
	number := p.askedForTwo()
	for _, refused := range []struct {
		officer string
		given   input
	}{
		{"ron", input{"family_minutes": engine.OnPaper}},
		{"gam", input{"authorisation": engine.OnPaper}},
		{"gam", input{"family_minutes": engine.OnPaper, "item-1": engine.OnPaper}},
	} {
		if p.try(number, refused.officer, engine.Note, refused.given) == nil {
			t.Errorf("%s could hand in %v with a note", refused.officer, refused.given)
		}
	}
}

// receive posts the counter's form for a household business with the given controls.
func (p *province) receive(controls url.Values) *http.Request {
	form := url.Values{
		"procedure": {"household-business"}, "id": {"visit"}, "value.owner_name": {"Hồ Văn Tám"},
		"value.business_name": {"Quán Tám"}, "number.capital": {"5000000"}, "value.phone": {mobile},
	}
	maps.Copy(form, controls)
	return p.post("/reception", form)
}

func (p *province) post(path string, form url.Values) *http.Request {
	r := httptest.NewRequestWithContext(p.t.Context(), http.MethodPost, "http://localhost"+path, strings.NewReader(form.Encode()))
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	r.Header.Set("Accept-Language", "en")
	return r
}

var caseNumber = regexp.MustCompile(`Mã (?:số )?hồ sơ: (\S+)`)

func TestCounterDeclinesAnApplicationAndPrintsTheRefusal(t *testing.T) {
	for name, ticks := range map[string]url.Values{"no paper": {}, "all papers": {"paper.application": {"on"}}} {
		t.Run(name, func(t *testing.T) {
			p := newProvince(t, nil)
			says(t, p.page(hoanKiem, "gam", "/reception?procedure=household-business"), "Decline and print the refusal")

			ticks.Set("decline", "1")
			withoutReason := httptest.NewRecorder()
			p.pages(hoanKiem, "gam").ServeHTTP(withoutReason, p.receive(ticks))
			says(t, withoutReason.Body.String(), "give the reason for declining", `decline" open`, "Hồ Văn Tám")

			ticks.Set("decline_reason", "Quán ở phường khác")
			p.text(p.pages(hoanKiem, "gam"), p.receive(ticks)) // the first click of two
			refusal := p.text(p.pages(hoanKiem, "gam"), p.receive(ticks))
			says(t, refusal, "Phiếu từ chối", "Hồ Văn Tám", "Quán ở phường khác", "Next person")

			number := caseNumber.FindStringSubmatch(refusal)[1]
			if c := p.show(number); c.State != "declined" || c.Seq != 2 || !strings.HasSuffix(number, "0001") {
				t.Errorf("case %s is in the state %s after %d entries", number, c.State, c.Seq)
			}
			p.at("02/03 10:00")
			says(t, p.counter(), "!To ring")
			logbook := p.page(hoanKiem, "gam", "/register")
			says(t, logbook, "Không tiếp nhận, 02/03/2026", "!02/03/2026 02/03/2026")
			says(t, p.page(hoanKiem, "gam", "/cases/"+number), "!please ring", "!has not been notified")
			p.mustPassAudit()
		})
	}
}

func TestOnlyAnAbsentApplicantIsRungAboutTheDesksAnswer(t *testing.T) {
	p := newProvince(t, nil)
	p.text(p.pages(hoanKiem, "gam"), p.receive(url.Values{"ask_for_missing": {"1"}, "missing_reason": {"No form"}}))
	says(t, p.counter(), "Supplements 1", "!To ring")

	byPost := maps.Clone(applications["household-business"].input)
	byPost["phone"] = mobile
	p.do(p.openIn(hoanKiem, "household-business", "gam", byPost), "gam", "decline", input{"reason": "Another ward"})
	says(t, p.counter(), "To ring 1")
}

func TestComplaintIsNotDeclinedAtTheCounter(t *testing.T) {
	p := newProvince(t, nil)
	says(t, p.page(hoanKiem, "hoa", "/reception?procedure=first-complaint"), "!Decline and print")

	opening := engine.Opening{Procedure: "first-complaint", Decline: "Too late"}
	opening.Actor, opening.Input = "hoa", applications["first-complaint"].input
	if _, err := p.in(hoanKiem).OpenCase(t.Context(), opening); err == nil {
		t.Error("the desk declined a complaint")
	}
	if number := p.open("first-complaint"); !strings.HasSuffix(number, "0001") {
		t.Errorf("the refused opening left a case before %s", number)
	}
}

// Seven working days from Monday 2 March end on the 11th. Thirty days from the 3rd end on 2 April.
func TestDateOfAcceptanceIsNeverCalledTheDateOfTheResult(t *testing.T) {
	p := newProvince(t, nil)
	says(t, p.page(hoanKiem, "hoa", "/reception?procedure=first-complaint"), "Time limit to accept", "!Result due")
	given := maps.Clone(applications["first-complaint"].input)
	given["phone"] = "ba@home.example"
	number := p.openIn(hoanKiem, "first-complaint", "hoa", given)
	paper := func(number, kind string) string { return p.page(hoanKiem, "hoa", "/cases/"+number+"/"+kind) }

	says(t, paper(number, "receipt"), "Thời hạn thụ lý 17 giờ 00", "11/03/2026", "!Hẹn trả")
	says(t, paper(number, "control_sheet"), "Thời hạn thụ lý: 17 giờ 00")
	says(t, p.page(hoanKiem, "hoa", "/register"), "chỉ là thời hạn thụ lý")
	says(t, p.lookUpPage(number), "The time limit to accept ends at 17:00", "11 Mar", "!result is due")

	denunciation := p.open("denunciation")
	says(t, paper(denunciation, "receipt"), "Thời hạn xử lý ban đầu 17 giờ 00", "!Hẹn trả")
	says(t, p.lookUpPage(denunciation), "The time limit for the first handling ends", "!result is due")

	p.do(number, "hoa", "propose", nil)
	p.at("03/03 09:00")
	p.do(number, "anh", "accept", input{"acceptance_notice": engine.OnPaper})
	p.at("03/03 10:00")
	says(t, paper(number, "receipt"), "Thời hạn thụ lý 17 giờ 00", "11/03/2026 Hẹn trả kết quả", "02/04/2026", "!thay cho")
	says(t, paper(number, "notice"), "Hẹn trả kết quả", "02/04/2026", "!11/03/2026", "!Hẹn lại")
	says(t, p.lookUpPage(number), "The result is due by", "2 Apr", "!11 Mar")
	says(t, p.lastMessage().Subject+p.lastMessage().Text, "02/04", "!11/03", "!mới")
}

// Only the one-stop desk has a telephone number and an address.
func TestComplainantIsToldHowToReachTheOffice(t *testing.T) {
	p := newProvince(t, nil)
	number := p.open("first-complaint")
	says(t, p.lookUpPage(number), "(care of Public administration service centre)", "0900 000 100", "12 phố Chợ")
	says(t, p.page(hoanKiem, "hoa", "/cases/"+number+"/receipt"), "0900 000 100")
	says(t, p.lookUpPage(p.accepted("household-business")), "0900 000 100", "!care of")
}

func TestComplaintThatIsAcceptedLateMissesNoDateOfAResult(t *testing.T) {
	p := newProvince(t, nil)
	number := p.open("first-complaint")
	p.do(number, "hoa", "propose", nil)
	p.at("12/03 09:00")
	says(t, p.lookUpPage(number), "The time limit to accept ended", "!result was due")
	p.do(number, "anh", "accept", input{"acceptance_notice": engine.OnPaper})
	says(t, p.lookUpPage(number), "The result is due by", "!original due date")
}

func TestStopNoticeAndLogbookSayWhereToGoAndWhatIsADate(t *testing.T) {
	p := newProvince(t, nil)
	number := p.accepted("household-business")
	p.do(number, "gam", "withdraw", nil)
	says(t, p.paper(number, "stop_notice"), "Địa chỉ nơi tiếp nhận: 12 phố Chợ", "ngày 02 tháng 3 năm 2026")
	says(t, p.page(hoanKiem, "gam", "/register"), "Ngày, tháng, năm Phương thức nhận kết quả Ký nhận Ghi chú Nhận hồ sơ")
}

func TestApplicantToRingHasOneButtonAtTheCounter(t *testing.T) {
	p := newProvince(t, nil)
	p.grant(p.acceptedWith(mobile))
	p.grant(p.acceptedWith("mot@home.example"))
	if n := strings.Count(p.counter(), "Called"); n != 1 {
		t.Errorf("the counter has %d buttons for the call, want 1", n)
	}
}
