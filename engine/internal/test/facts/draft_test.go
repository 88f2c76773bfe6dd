package facts

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"net/url"
	"reflect"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
)

const (
	draftMark = "DỰ THẢO TRÌNH KÝ"
	nameTaken = "The name of the business is taken"
)

// press sends the form of an action with a case's current ETag, and returns the text of the page that follows.
func (p *province) press(officer, number, event string, form url.Values) string {
	p.t.Helper()
	fields := url.Values{"do": {event}, "etag": {p.show(number).ETag}}
	body := strings.NewReader(fields.Encode() + "&" + form.Encode())
	r := httptest.NewRequestWithContext(p.t.Context(), http.MethodPost, "/cases/"+number, body)
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	return p.text(p.pages(wardOf(number), officer), r)
}

func TestRefusalIsPrintedAsADraftWhileItIsSignedAndSealed(t *testing.T) {
	p := newProvince(t, nil)
	number := p.accepted("household-business")
	refusal := func() (view.Slip, error) {
		return p.in(hoanKiem).Slip(t.Context(), engine.SlipQuery{Kind: view.SlipRefusal, Case: number})
	}
	if _, err := refusal(); !errors.Is(err, errs.ErrNotFound) {
		t.Errorf("before a refusal is proposed, the error is %v", err)
	}

	p.do(number, "ron", "propose_refusal", input{"reason": nameTaken})
	atSigning, err := refusal()
	p.must(err)
	says(t, p.page(hoanKiem, "phong", "/"), "Print for signing")
	says(t, p.page(hoanKiem, "phong", "/cases/"+number), "Print for signing", "Notice of refusal Draft for signing")
	says(t, p.page(hoanKiem, "phong", "/cases/"+number+"/refusal?draft=sign_refusal"),
		draftMark, "(dự thảo)", "ngày ...... tháng", nameTaken, signature+"Nguyễn Hải Phong")
	if seen := p.lookUp(number).Papers; len(seen) != 1 || p.show(number).State != "sign_refusal" {
		t.Errorf("the draft has changed the case, or the applicant sees it among %+v", seen)
	}

	p.do(number, "phong", "sign_refusal", nil)
	atSealing, err := refusal()
	p.must(err)
	p.do(number, "kim", "seal_refusal", input{"reason": nameTaken})
	says(t, p.paper(number, "refusal"), "!"+draftMark, "!(dự thảo)", "Số: ...", "ngày 02 tháng 3 năm 2026", "có quyền nộp lại hồ sơ hoặc khiếu nại")

	want, err := refusal()
	p.must(err)
	want.IsDraft, want.Day = true, ""
	for _, draft := range []view.Slip{atSigning, atSealing} {
		if !reflect.DeepEqual(draft, want) {
			t.Errorf("the draft is\n%+v\nbut the issued refusal is\n%+v", draft, want)
		}
	}
}

func TestRefusalThatIsSentBackHasNoDraft(t *testing.T) {
	p := newProvince(t, nil)
	number := p.accepted("household-business")
	p.do(number, "ron", "propose_refusal", input{"reason": nameTaken})
	p.do(number, "phong", "send_back", input{"reason": "It is free"})
	says(t, p.page(hoanKiem, "ron", "/cases/"+number), "!for signing")
	p.do(number, "ron", "submit", input{"tax_reply": engine.OnPaper})
	says(t, p.page(hoanKiem, "phong", "/cases/"+number), "!for signing")
}

func TestSignerIsToldWhichDocumentsComeBackUnchanged(t *testing.T) {
	p := newProvince(t, nil)
	number := p.accepted("household-business")
	p.do(number, "ron", "submit", input{"tax_reply": engine.OnPaper, "draft": engine.OnPaper})
	says(t, p.page(hoanKiem, "phong", "/cases/"+number), "!since the return")
	p.do(number, "phong", "send_back", input{"reason": "The reply is for another shop"})
	p.do(number, "ron", "submit", input{"draft": engine.OnPaper})

	const kept = "nchanged since the return: Result of the comparison with the tax office"
	says(t, p.page(hoanKiem, "phong", "/cases/"+number), "U"+kept+".")
	says(t, p.page(hoanKiem, "phong", "/"), "U"+kept)
	entries := p.show(number).History
	if last := entries[len(entries)-1]; !strings.Contains(last.Message, last.Brief.Kept) || last.Brief.Kept == "" {
		t.Errorf("the history says %q", last.Message)
	}

	p.do(number, "phong", "send_back", input{"reason": "It still is"})
	p.do(number, "ron", "submit", input{"tax_reply": engine.OnPaper, "draft": engine.OnPaper})
	says(t, p.page(hoanKiem, "phong", "/cases/"+number), "!U"+kept)
}

// Any of the ward's three leaders may sign this refusal.
func TestDraftNamesItsSignerOnlyIfThatIsCertain(t *testing.T) {
	p := newProvince(t, nil)
	number := p.accepted("civil-status-correction")
	p.do(number, "nga", "propose_refusal", input{"reason": "The register is right"})

	address := "/cases/" + number + "/refusal"
	says(t, p.page(hoanKiem, "nga", address), draftMark, "!CHỦ TỊCH", "!Nguyễn Đức Anh")
	says(t, p.page(hoanKiem, "bach", address), draftMark, "KT. CHỦ TỊCH PHÓ CHỦ TỊCH "+signature+"Trần Xuân Bách")
}

func TestNoticeIsPrintedAsADraftAtItsSigningStep(t *testing.T) {
	p := newBorough(t)
	number := p.openIn("borough", "licence", "cleo", nil)
	p.do(number, "cleo", "submit", nil)
	says(t, p.page("borough", "mia", "/cases/"+number+"/notice"), draftMark, "Public inspection begins", "Mia Moss")
}

// The apology promises Sunday 8 March, which is told as Monday.
func TestFormPrintsTheDraftOfItsPaperAndRecordsNothing(t *testing.T) {
	p := newProvince(t, nil)
	number := p.accepted("household-business")
	before := p.show(number).Seq
	says(t, p.page(hoanKiem, "ron", "/cases/"+number+"?do=apologise"), "Print for signing")

	typed := url.Values{"draft": {"apology"}, "value.reason": {"The tax office is slow"}, "value.promised": {"2026-03-08"}}
	says(t, p.press("ron", number, "apologise", typed), draftMark, "Back to the form",
		"The tax office is slow", "thứ hai ngày 09/03/2026", signature+"Nguyễn Hải Phong")
	says(t, p.page(hoanKiem, "ron", "/cases/"+number+"?do=apologise"), "The tax office is slow")
	if after := p.show(number).Seq; after != before {
		t.Errorf("the case has %d entries, want %d", after, before)
	}
}

func TestDraftOfAnApologyNeverGivesAFalseNewDate(t *testing.T) {
	p := newProvince(t, nil)
	number := p.accepted("household-business")
	query := engine.SlipQuery{Kind: view.SlipApology, Case: number, Event: "apologise"}
	undated, err := p.in(hoanKiem).Slip(t.Context(), query)
	if p.must(err); undated.Due != "" || undated.NewDue != "" {
		t.Errorf("without a date, the draft promises %q and %q", undated.Due, undated.NewDue)
	}

	form := "do=apologise&draft=apology&value.reason=Slow&value.promised=2026-03-03"
	r := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "http://localhost/cases/"+number, strings.NewReader(form))
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	w := httptest.NewRecorder()
	p.pages(hoanKiem, "ron").ServeHTTP(w, r)
	says(t, w.Body.String(), `name="value.promised" type="date" aria-invalid="true"`, "!"+draftMark)
}

func TestDraftIsOnlyForThoseWhoMayReadTheCase(t *testing.T) {
	p := newProvince(t, nil)
	denounced := p.open("denunciation")
	p.do(denounced, "hoa", "propose", nil)
	p.do(denounced, "anh", engine.Exclude, input{engine.KeyOfficer: "kien", "reason": "He is a relative"})
	refused := p.accepted("household-business")
	p.do(refused, "ron", "propose_refusal", input{"reason": nameTaken})

	decline := engine.SlipQuery{Kind: view.SlipRefusal, Case: denounced, Event: "decline"}
	signing := engine.SlipQuery{Kind: view.SlipRefusal, Case: refused}
	for _, tt := range []struct {
		district, officer string
		query             engine.SlipQuery
		mayRead           bool
	}{
		{hoanKiem, "anh", decline, true},
		{hoanKiem, "kien", decline, false},
		{hoanKiem, "gam", decline, false},
		{hoanKiem, "phong", signing, true},
		{hoanKiem, "nga", signing, false},
		{xuanHuong, "an", signing, false},
	} {
		slip, err := p.As(view.Identity{District: tt.district, Officer: tt.officer}).Slip(t.Context(), tt.query)
		if (err == nil) != tt.mayRead || slip.IsDraft != tt.mayRead {
			t.Errorf("%s gets a draft: %t, with the error %v", tt.officer, slip.IsDraft, err)
		}
	}
	says(t, p.lookUpPage(refused), "!"+nameTaken, "!"+draftMark)
}

func TestEachPaperIsOfferedWhenItIsIssuedAndStaysOnTheCase(t *testing.T) {
	p := newProvince(t, nil)
	because := url.Values{"value.reason": {nameTaken}}

	refused := p.accepted("household-business")
	says(t, p.press("ron", refused, "propose_refusal", because), "Print for signing")
	p.do(refused, "phong", "sign_refusal", nil)
	says(t, p.press("kim", refused, "seal_refusal", because), "Print the refusal")
	says(t, p.press("gam", refused, "give_refusal", nil), "Print the refusal", "!Print the receipt",
		"Papers to print Notice of refusal 02/03/2026 09:00 Receipt 02/03/2026 09:00")

	lacking := p.accepted("household-business")
	request := url.Values{"value.reason": {"Not signed"}, "lacks": {"application"}}
	says(t, p.press("ron", lacking, "request_supplement", request), "Print the request for documents")
	says(t, p.press("gam", lacking, "withdraw", nil), "Print the notice for the applicant", "Papers to print Termination notice")

	says(t, p.press("nga", p.accepted("civil-status-correction"), "verify", because), "Print the notice for the applicant")

	complaint := p.open("first-complaint")
	p.do(complaint, "hoa", "propose", nil)
	p.do(complaint, "anh", "accept", input{"acceptance_notice": engine.OnPaper})
	says(t, p.press("anh", complaint, "suspend", because), "Print the notice for the applicant")
}
