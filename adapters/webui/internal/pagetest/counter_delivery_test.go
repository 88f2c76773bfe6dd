package pagetest

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
)

// fileCopy opens a certified copy in the sample ward.
func (act *fixture) fileCopy(resultBy, address string) string {
	act.t.Helper()
	cmd := engine.Command{Actor: "em", Input: map[string]any{
		"requester": "Lê Văn Tám", "copies": 1, "original": engine.OnPaper, "copy": engine.OnPaper,
		"result_by": resultBy, "address": address,
	}}
	ward := act.in("phuong-hoan-kiem")
	opened, err := ward.OpenCase(act.t.Context(), engine.Opening{Procedure: "certified-copy", Command: cmd})
	act.check(err)
	return opened.Number
}

// signCopy takes a certified copy as far as the registry, where Kim is to stamp it.
func (act *fixture) signCopy(number string) {
	act.t.Helper()
	for _, cmd := range []engine.Command{{Actor: "em", Event: "submit"}, {Actor: "anh", Event: "sign"}} {
		_, err := act.in("phuong-hoan-kiem").Do(act.t.Context(), number, cmd)
		act.check(err)
	}
}

func TestResultHandoverRowShowsDeliveryMethodAndFee(t *testing.T) {
	act := newEmptyWard(t)
	ward := act.in("phuong-hoan-kiem")
	tests := []struct{ resultBy, says, paid, number string }{
		{resultBy: "desk", says: "Trả tại quầy", paid: "4.000"},
		{resultBy: "post", says: "Gửi qua bưu chính đến 5 Hàng Gai", paid: "2000"},
		{resultBy: "online", says: "Kết quả đã có trực tuyến"},
	}
	for i := range tests {
		tests[i].number = act.fileCopy(tests[i].resultBy, "5 Hàng Gai")
		act.signCopy(tests[i].number)
		file, err := ward.Upload(t.Context(), strings.NewReader("%PDF-1.7 copy"))
		act.check(err)
		stamp := engine.Command{Actor: "kim", Event: "stamped", Input: map[string]any{"signed": file.ID}}
		_, err = ward.Do(t.Context(), tests[i].number, stamp)
		act.check(err)
	}

	act.check(act.Advance(t.Context(), time.Date(2026, 12, 2, 2, 0, 0, 0, time.UTC)))
	for _, test := range tests {
		if !strings.Contains(act.get("em", "/cases/"+test.number).text, `<details class="extras" open>`) {
			t.Errorf("%s: the page of the case folds the fee away", test.resultBy)
		}

		page := act.get("em", "/reception")
		act.expect(page, http.StatusOK, test.says, "2.000 đồng/trang")
		act.press("em", page, test.number, "give_result", url.Values{"number.fee_paid": {test.paid}})
		busyCounter{fixture: act}.expectState(test.number, "done")
	}
	act.expect(act.get("em", "/register?on=2026-12-01"), http.StatusOK, "<b>0 đồng</b>")
	act.expect(act.get("em", "/register?on=2026-12-02"), http.StatusOK, "<b>6.000 đồng</b>")
}

func TestResultHandoverRowHidesDeliveryAddressFromUninvolvedUnit(t *testing.T) {
	act := newEmptyWard(t)
	number := act.fileCopy("post", "5 Hàng Gai")
	act.signCopy(number)
	act.press("kim", act.get("kim", "/"), number, "stamped", nil)
	act.expect(act.get("em", "/reception?q="+number), http.StatusOK, "Gửi qua bưu chính đến 5 Hàng Gai")

	// Quỳnh's unit has never had the case. Her row neither tells the way of delivery nor guesses it.
	page := act.get("quynh", "/reception?q="+number)
	act.expect(page, http.StatusOK, "2.000 đồng/trang")
	act.expectNone(page, "Hàng Gai", "Gửi qua bưu chính", "Trả tại quầy")
}

func TestFormRequiresResultFileUploadWhenDeliveryIsOnline(t *testing.T) {
	act := newEmptyWard(t)
	number := act.fileCopy("online", "")
	act.signCopy(number)
	act.expectNone(act.get("kim", "/"), `name="do" value="stamped"`)

	form := act.get("kim", "/?do=stamped&case="+number)
	act.expect(form, http.StatusOK, `name="document.signed"`, "nên cần đính kèm tệp")
	act.expectNone(form, `name="paper.signed"`)
}
