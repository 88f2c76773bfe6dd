package pagetest

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/internal/browsertest"
	"github.com/motcua/motcua/adapters/webui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/view"
)

// finishCopy opens a certified copy in the sample ward, and takes it as far as the hand-over.
func (act *fixture) finishCopy(resultBy string) string {
	act.t.Helper()
	ward := act.in("phuong-hoan-kiem")
	file, err := ward.Upload(act.t.Context(), strings.NewReader("%PDF-1.7 copy"))
	act.check(err)

	number := act.fileCopy(resultBy, "")
	for _, cmd := range []engine.Command{
		{Actor: "em", Event: "submit"},
		{Actor: "anh", Event: "sign"},
		{Actor: "kim", Event: "stamped", Input: map[string]any{"signed": file.ID}},
	} {
		_, err := ward.Do(act.t.Context(), number, cmd)
		act.check(err)
	}
	return number
}

func TestActingOnCaseInCounterInboxKeepsInputTypedInReceptionForm(t *testing.T) {
	browsertest.Chromium(t) // skips the test before its fixture is built
	act := newEmptyWard(t)
	act.finishCopy("desk")
	act.fileCopy("desk", "")
	b, site := act.browse(new("em"))
	expect := func(expression, want string) {
		t.Helper()
		if got := b.Eval("String(" + expression + ")"); got != want {
			t.Errorf("%s is %q, want %q", expression, got, want)
		}
	}
	await := func(selector string) {
		b.Eval(fmt.Sprintf(`new Promise((done) => setInterval(() => document.querySelector(%q) && done(), 20))`, selector))
	}

	b.Open(site + "/reception?procedure=birth-registration&lang=en")
	b.Type("Telephone", "0900 000 713")
	b.Upload("", writePage(t, "scan.pdf", "%PDF-1.7"))
	b.Eval(`document.querySelector(".fee").focus()`)
	b.Press("8000")
	b.Click("Submit for signature")
	await(".notice:not(.is-error)")
	expect(`document.querySelectorAll(".queue li").length`, "1")
	expect(`document.querySelector("[name='value.phone']").value`, "0900 000 713")
	expect(`document.querySelector("[type=file]").files[0].name`, "scan.pdf")

	// Following a link warns of unsaved input. The test cancels the navigation, because it cannot answer the browser's
	// dialogue.
	b.Eval(`addEventListener("click", (e) => e.preventDefault(), { once: true })`)
	b.Click("Add details")
	expect(`dispatchEvent(new Event("beforeunload", { cancelable: true }))`, "false")

	b.Eval(`document.querySelector(".opening").reset()`)
	b.Submit("Add details")
	expect(`document.querySelector(".do [name='number.fee_paid']").value`, "8000")
}

func TestLogbookListsBackdatedCaseOnDayOfReceiptOnceUnitHeadConfirms(t *testing.T) {
	act := newFixtureWith(t, strings.Replace(permit, "starts: [sign], ", "", 1))
	act.check(act.Advance(t.Context(), monday.AddDate(0, 0, 1)))
	opened, err := act.in("xa-a").OpenCase(t.Context(), engine.Opening{
		Procedure: "permit",
		Received:  "2026-11-16T15:30",
		Command:   engine.Command{Actor: "binh", Input: map[string]any{"owner": "Trần Thị Nở", "reason": "Mất điện"}},
	})
	act.check(err)

	// The earlier time of receipt counts only once the head has confirmed it.
	act.expect(act.get("binh", "/register"), http.StatusOK, opened.Number)
	act.press("an", act.get("an", "/cases/"+opened.Number), opened.Number, engine.Confirm, nil)
	act.expect(act.get("binh", "/register?on=2026-11-16"), http.StatusOK, opened.Number)
	if strings.Contains(act.get("binh", "/register").text, opened.Number) {
		t.Error("the case is listed on the day of its entry too")
	}
}

func TestDailyLogbookShowsCaseNumberAndAmountOfFeePaidForOlderCase(t *testing.T) {
	act := newEmptyWard(t)
	number := act.finishCopy("desk")
	act.check(act.Advance(t.Context(), time.Date(2026, 12, 2, 2, 0, 0, 0, time.UTC)))
	act.press("em", act.get("em", "/reception"), number, "give_result", url.Values{"number.fee_paid": {"4000"}})
	act.expect(act.get("em", "/register"), http.StatusOK, "<td>02/12/2026 09:00</td><td>"+number+"</td>", "<b>4.000 đồng</b>")
}

func TestReceptionPageWarnsOfOnlineDeliveryWhenServerHasNoPublicAddress(t *testing.T) {
	act := newEmptyWard(t)
	act.finishCopy("online")
	act.expect(act.get("em", "/reception"), http.StatusOK, `value="online"`, "Kết quả đã có trực tuyến")

	people, err := signin.New(act.Engine, signin.Config{})
	act.check(err)
	clerk := func(context.Context) (view.Identity, bool) {
		return view.Identity{District: "phuong-hoan-kiem", Officer: "em"}, true
	}
	act.Handler, err = webui.New(act.Engine, webui.Config{Access: people, IsInternal: true, Caller: clerk})
	act.check(err)

	act.expect(act.get("em", "/reception"), http.StatusOK, "máy chủ này chưa có địa chỉ công khai")
}
