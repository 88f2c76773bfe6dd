package pagetest

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
)

// mustDo sends a command to a case of the sample ward.
func (act *fixture) mustDo(number, officer, event string, input map[string]any) {
	act.t.Helper()
	cmd := engine.Command{Actor: officer, Event: event, Input: input}
	_, err := act.in("phuong-hoan-kiem").Do(act.t.Context(), number, cmd)
	act.check(err)
}

func TestFormsOfferTheWardsSigners(t *testing.T) {
	act := newEmptyWard(t)
	number := act.fileCopy("desk", "")
	for _, address := range []string{"/reception?procedure=certified-copy", "/cases/" + number + "?do=signed_on_paper"} {
		page := act.get("em", address)
		act.expect(page, http.StatusOK, `value.signed_by" type="text" list="offered.`, `<option value="Nguyễn Đức Anh">`)
		act.expectNone(page, `<option value="Phạm Thị Em">`)
	}
}

func TestDeskIsNotOfferedSignatureOnPaperAfterSignerSentCopyBack(t *testing.T) {
	act := newEmptyWard(t)
	number := act.fileCopy("desk", "")
	act.expect(act.get("em", "/cases/"+number), http.StatusOK, "signed_on_paper")
	act.mustDo(number, "em", "submit", nil)
	act.mustDo(number, "anh", "send_back", map[string]any{engine.KeyReason: "Nghi giả mạo"})
	for _, address := range []string{"/", "/reception", "/cases/" + number} {
		act.expectNone(act.get("em", address), "signed_on_paper")
	}
}

func TestReturnedBirthShowsThePersonalNumberThatItAlreadyHas(t *testing.T) {
	act := newEmptyWard(t)
	opening := engine.Opening{Procedure: "birth-registration", Command: engine.Command{Actor: "em", Input: map[string]any{
		"requester": "Lê Văn Tám", "child_name": "Lê An", "declaration": engine.OnPaper,
	}}}
	opened, err := act.in("phuong-hoan-kiem").OpenCase(t.Context(), opening)
	act.check(err)
	act.mustDo(opened.Number, "em", "accept", nil)
	act.mustDo(opened.Number, "nga", "submit", map[string]any{"personal_number": "001226000123"})
	act.mustDo(opened.Number, "anh", "send_back", map[string]any{engine.KeyReason: "Sai tên"})

	for _, address := range []string{"/cases/" + opened.Number + "?do=submit", "/?do=submit&case=" + opened.Number} {
		act.expect(act.get("nga", address), http.StatusOK, `required value="001226000123"`)
	}
}

func TestCounterAndListShowExactNameFirst(t *testing.T) {
	act := newEmptyWard(t)
	open := func(name string) string {
		opened, err := act.in("phuong-hoan-kiem").OpenCase(t.Context(), engine.Opening{
			Procedure: "certified-copy",
			Command: engine.Command{Actor: "em", Input: map[string]any{
				"requester": name, "copies": 1, "original": engine.OnPaper, "copy": engine.OnPaper,
			}},
		})
		act.check(err)
		return opened.Number
	}
	act.mustDo(open("Lê Thị Hà"), "em", "withdraw", nil) // an ended case is the least urgent
	for range 6 {
		open("Lê Thị Hải")
	}

	for _, path := range []string{"/reception", "/cases"} {
		text := act.get("em", path+"?q="+url.QueryEscape("lê thị hà")).text
		if exact := strings.Index(text, "Lê Thị Hà"); exact < 0 || exact > strings.Index(text, "Lê Thị Hải") {
			t.Errorf("%s does not list Lê Thị Hà before Lê Thị Hải", path)
		}
	}
}

func TestTaskIsAssignedAndShownWithoutTheWordsOfTheCounter(t *testing.T) {
	act := newEmptyWard(t)
	form := act.get("bach", "/reception?procedure=assigned-task")
	act.expect(form, http.StatusOK, "<h1>Giao việc</h1>", ">Giao việc</button>")
	act.expectNone(form, "Quầy", "Tiếp nhận")

	opened, err := act.in("phuong-hoan-kiem").OpenCase(t.Context(), engine.Opening{
		Procedure: "assigned-task",
		Command: engine.Command{Actor: "bach", Input: map[string]any{
			"subject": "Nạo vét mương", "due": "2026-12-18", "assignment": engine.OnPaper,
		}},
	})
	act.check(err)
	for _, address := range []string{"/cases/" + opened.Number, "/cases"} {
		page := act.get("bach", address)
		act.expect(page, http.StatusOK, "Hạn hoàn thành")
		act.expectNone(page, "Hạn trả người nộp", "Hạn trả 18")
	}
}

func TestFormThatGrantsANewDateDoesNotOfferTheOldOne(t *testing.T) {
	act := newEmptyWard(t)
	opened, err := act.in("phuong-hoan-kiem").OpenCase(t.Context(), engine.Opening{
		Procedure: "assigned-task",
		Command: engine.Command{Actor: "anh", Input: map[string]any{
			"subject": "Nạo vét mương", "due": "2026-12-18", "assignment": engine.OnPaper,
		}},
	})
	act.check(err)
	act.mustDo(opened.Number, "hanh", "place", map[string]any{engine.KeyUnit: "kinh-te"})
	act.mustDo(opened.Number, "phong", "take", nil)
	act.mustDo(opened.Number, "quynh", "ask_date", map[string]any{engine.KeyReason: "Mưa", "wanted_due": "2026-12-25"})

	form := act.get("anh", "/cases/"+opened.Number+"?do=grant")
	act.expect(form, http.StatusOK, `.due" type="date"`)
	act.expectNone(form, `value="2026-12-18"`)
}
