package pagetest

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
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
