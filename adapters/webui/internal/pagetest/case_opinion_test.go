package pagetest

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/procedures"
)

// newPermitAtFirePolice returns a ward in which Thuy has inspected the site of a house of eight floors, and the fire
// police (Phuoc and Que) have been asked for their opinion. Sang is Thuy's head.
func newPermitAtFirePolice(t *testing.T) (act *fixture, number, request string) {
	act = newEmptyWard(t)
	opened, err := act.in("phuong-hoan-kiem").OpenCase(t.Context(), engine.Opening{
		Procedure: "house-construction-permit", Command: engine.Command{Actor: "em", Input: map[string]any{
			"application": engine.OnPaper, "land_title": engine.OnPaper, "drawings": engine.OnPaper,
			"owner_name": "Trần Thị Nở", "floors": 8,
		}},
	})
	act.check(err)
	act.mustDo(opened.Number, "em", "accept", nil)
	act.mustDo(opened.Number, "thuy", "checked", map[string]any{"near_infrastructure": false})
	act.mustDo(opened.Number, "thuy", "inspected", map[string]any{"site_record": engine.OnPaper})
	act.check(act.RunOnce(t.Context()))
	return act, opened.Number, opened.Number + ".1"
}

// objectAndSendBack has the fire police object to the permit of newPermitAtFirePolice, and Sang send it back to Thuy.
func (act *fixture) objectAndSendBack(number string) {
	act.t.Helper()
	act.mustDo(number+".1", "que", "object", map[string]any{engine.KeyReason: "Thiếu lối thoát nạn"})
	act.check(act.RunOnce(act.t.Context()))
	act.mustDo(number, "sang", "send_back", map[string]any{engine.KeyReason: "Xem lại"})
}

func TestConsultedOfficeSeesTheApplicationAndBothAnswersAndItsConditionReachesTheAsker(t *testing.T) {
	act, number, request := newPermitAtFirePolice(t)
	list := act.getInEnglish("que", "/")
	act.expect(list, http.StatusOK, "Trần Thị Nở", `href="/cases/`+request+`">Give an opinion</a>`)
	act.expectNone(list, "agree")

	page := act.getInEnglish("que", "/cases/"+request)
	act.expect(page, http.StatusOK, "<h1>Trần Thị Nở", "<dt>Floors</dt><dd>8")
	act.expectNone(page, "do=object")
	answers := act.note("que", request, `id="opinion"`)
	act.expect(answers, http.StatusOK, "cannot take it back", "Send the answer: Agree", "Send the answer: Object")
	if n := strings.Count(answers.text, `<textarea name="value.reason"`); n != 2 {
		t.Errorf("%d answers have room for words, want 2", n)
	}
	act.expect(act.press("que", answers, request, "object", nil), http.StatusUnprocessableEntity, `value="agree"`, "aria-invalid")

	const condition = "Phải có thang thoát nạn thứ hai"
	act.press("que", answers, request, "agree", url.Values{"value.reason": {condition}})
	act.check(act.RunOnce(t.Context()))
	act.expect(act.note("sang", number, `id="do"`), http.StatusOK, "Fire police agreed on", condition)
	act.checkAudit("phuong-hoan-kiem")
}

// checkAudit replays a district's history, and fails the test unless the audit passes.
func (act *fixture) checkAudit(district string) {
	act.t.Helper()
	doc, err := audit.For(act.in(district)).Audit(act.t.Context(), "", audit.ClientOptions{})
	if act.check(err); !doc.OK {
		act.t.Errorf("the audit of %s fails: %s", district, doc.Verdict.In(i18n.EN))
	}
}

func TestConsultedOfficeOfTheSameDistrictSeesTheApplicantAndValuesThatWereNotSent(t *testing.T) {
	const shed = `{language: 1, procedure: shed, version: 1, title: Shed, legal: {basis: [Act]}, confidential: false,
  roles: {one_stop: Desk, fire_police: Fire police}, documents: {plan: Plan},
  data: {owner: {type: string, personal: true, title: Owner}, home: {type: string, personal: true, title: Home},
    floors: {type: integer, title: Floors}},
  timers: {legal: {title: Limit, basis: [Act], within: 20 days}},
  open: {title: File, by: [one_stop], needs: [owner, home, floors, plan], to: check},
  states: {
    check: {owner: one_stop, duty: Check, within: 15 days, opens: {fire: {at: fire_police, within: 9 days, with: {plan: plan}}},
      waits_for: child, transitions: {grant: {title: Grant, after: all children, to: done}}},
    done: {title: Done, outcome: done}}}`
	const name, floors, home = "Trần Thị Nở", "<dt>Floors</dt><dd>8", "12 Hàng Bạc"

	for what, x := range map[string]struct {
		old, new      string
		shown, hidden []string
	}{
		"a document is sent": {"", "", []string{"<h1>" + name, floors}, []string{home}},
		"nothing is sent":    {", with: {plan: plan}", "", []string{floors}, []string{name, home}},
		"it is confidential": {"confidential: false", "confidential: true", nil, []string{name, floors, home}},
	} {
		t.Run(what, func(t *testing.T) {
			act := newEmptyWard(t)
			act.publish(strings.Replace(shed, x.old, x.new, 1))
			file, err := procedures.District("phuong-hoan-kiem")
			act.check(err)
			act.load(strings.Replace(string(file), "procedures:\n", "procedures:\n  shed: {}\n", 1))
			opened, err := act.in("phuong-hoan-kiem").OpenCase(t.Context(), engine.Opening{
				Procedure: "shed", Command: engine.Command{Actor: "em", Input: map[string]any{
					"owner": name, "home": home, "floors": 8, "plan": engine.OnPaper,
				}},
			})
			act.check(err)
			act.check(act.RunOnce(t.Context()))

			page := act.getInEnglish("que", "/cases/"+opened.Number+".1")
			act.expect(page, http.StatusOK, append(x.shown, "Send the answer")...)
			act.expectNone(page, x.hidden...)
			if isListed := strings.Contains(act.get("que", "/").text, name); isListed != (x.old == "") {
				t.Errorf("the row has the name: %t", isListed)
			}
			act.expectNone(act.get("que", "/cases/"+opened.Number), name)
			act.expectNone(act.get("quynh", "/cases/"+opened.Number+".1"), name)
		})
	}
}

// newInquiryByPost returns a case in which Minh has written to a commune that does not use motcua.
func newInquiryByPost(t *testing.T) (act *fixture, number string) {
	act = newShippedProvince(t)
	act.adoptShipped(provinceAdministrator, "marital-status-certificate", nil)
	ward := act.in(shippedWard)
	opened, err := ward.OpenCase(t.Context(), engine.Opening{
		Procedure: "marital-status-certificate", Command: engine.Command{Actor: "em", Input: map[string]any{
			"declaration": engine.OnPaper, "requester": "Tạ Văn Nam", "purpose": "marriage",
		}},
	})
	act.check(err)
	for _, cmd := range []engine.Command{
		{Actor: "em", Event: "accept"},
		{Actor: "minh", Event: "inquire", Input: map[string]any{
			"inquiry": engine.OnPaper, "commune": procedure.OtherDistrict, engine.KeyReason: "Đã kết hôn chưa?",
		}},
	} {
		_, err := ward.Do(t.Context(), opened.Number, cmd)
		act.check(err)
	}
	act.check(act.RunOnce(t.Context()))
	return act, opened.Number
}

func TestOfficerWhoCopiesAnOutsideAnswerIsNotAskedForHisOwnOpinion(t *testing.T) {
	const minh = shippedWard + ":minh"
	act, number := newInquiryByPost(t)
	act.expect(act.getInEnglish(minh, "/"), http.StatusOK, ">Record the answer</a>")
	page := act.getInEnglish(minh, "/cases/"+number+".1")
	act.expect(page, http.StatusOK, "The answer of: Commune of a former residence", "Record the answer: Agree")
	act.expectNone(page, "Your opinion", "asking office")

	// He has the application already, so claiming it is not his next step.
	visible, _, _ := strings.Cut(act.note(minh, number, `id="do"`).text, "Other actions")
	if strings.Contains(visible, `value="claim"`) {
		t.Errorf("the main action is to claim the case:\n%s", visible)
	}
}

func TestMainActionWarnsBeforeAskingAnObjectingOfficeAgainAndTheRefusalIsBesideIt(t *testing.T) {
	const warning = "This sends the request again"
	act, number, _ := newPermitAtFirePolice(t)
	act.objectAndSendBack(number)

	visible, _, _ := strings.Cut(act.note("thuy", number, `id="do"`).text, "Other actions")
	act.expect(response{act.get("thuy", "/").ResponseRecorder, visible}, http.StatusOK, "do=checked", "do=propose_refusal")
	act.expect(act.getInEnglish("thuy", "/cases/"+number+"?do=checked"), http.StatusOK, warning)
	act.expectNone(act.getInEnglish("thuy", "/cases/"+number+"?do=propose_refusal"), warning)
}

func TestRowOfAnObjectedRequestHasOnlyWholeWords(t *testing.T) {
	act, number, request := newPermitAtFirePolice(t)
	act.objectAndSendBack(number)
	act.mustDo(number, "thuy", "checked", map[string]any{"near_infrastructure": false})
	act.check(act.RunOnce(t.Context()))

	_, row, _ := strings.Cut(act.getInEnglish("que", "/cases?ended=1").text, `<li id="`+request+`"`)
	_, duty, _ := strings.Cut(row, `<p class="row-duty">`)
	duty, _, _ = strings.Cut(duty, "</p>")
	if got := strings.TrimSpace(duty); got != "Objected" {
		t.Errorf("the row says %q, want only the answer", got)
	}
	act.expect(act.getInEnglish("que", "/"), http.StatusOK, "your office's earlier objection is withdrawn")
}

func TestPagesOfTasksOpinionsAndProceduresFitInBrowser(t *testing.T) {
	var user string
	act, number, request := newPermitAtFirePolice(t)
	b, site := act.browse(&user)
	look := func(name, officer, address string) {
		user = officer
		for _, lang := range []string{"vi", "en"} {
			b.Open(site + address + "lang=" + lang)
			b.Inspect(name + "-" + lang)
		}
	}

	look("opinion", "que", "/cases/"+request+"?")
	const isSideBySide = `(f => String(f[0].offsetTop == f[1].offsetTop))(document.querySelectorAll(".answers form"))`
	if b.Eval(isSideBySide) != "true" {
		t.Error("on a desktop, the two answers are not side by side")
	}
	if b.Eval(`String(document.activeElement == document.body)`) != "true" {
		t.Error("an answer has the focus before the application was read")
	}
	act.objectAndSendBack(number)
	look("asks-again", "thuy", "/cases/"+number+"?do=checked&")
	act.mustDo(number, "thuy", "checked", map[string]any{"near_infrastructure": false})
	act.check(act.RunOnce(t.Context()))
	look("opinion-list", "que", "/?")
	act.mustDo(number+".2", "que", "agree", map[string]any{engine.KeyReason: "Phải có thang thoát nạn thứ hai"})
	act.check(act.RunOnce(t.Context()))
	look("condition", "thuy", "/cases/"+number+"?")

	look("new-task", "anh", "/reception?procedure=assigned-task&")
	task := act.assignTask("kinh-te").Number
	act.mustDo(task, "phong", "take", nil)
	look("task-report", "quynh", "/cases/"+task+"?do=submit&")
	look("owners", "ich", "/editor?")
	b.Expect("Goes to: Signer")

	byPost, inquired := newInquiryByPost(t)
	b, site = byPost.browse(&user)
	look("outside-answer", shippedWard+":minh", "/cases/"+inquired+".1?")

	province := newShippedProvince(t)
	province.adoptShipped(provinceAdministrator, "certified-copy", nil)
	b, site = province.browse(&user)
	look("map-of-ward", provinceAdministrator, "/procedures/certified-copy?")

	b, site = newSupersededPermit(t).browse(&user)
	look("superseded", "an", "/procedures/permit?version=1&")

	ward, explained := newExplainedCase(t)
	b, site = ward.browse(&user)
	look("review-list", "an", "/?")
	ward.press("an", ward.note("an", explained, engine.AcceptAnswer), explained, engine.AcceptAnswer, nil)
	look("findings", "an", "/cases?found_in=2026-11&")
}
