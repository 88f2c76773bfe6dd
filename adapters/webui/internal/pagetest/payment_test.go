package pagetest

import (
	"net/http"
	"net/url"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/internal/browsertest"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view"
)

// pricedCopyForm is the counter's form for a copy that costs 21,000 and is collected later, with the fee that is taken.
func pricedCopyForm(id, fee string) url.Values {
	form := signedCopyForm(id)
	form.Set("number.pages", "19")
	form.Set("payment.fee_paid", fee)
	return form
}

// onlyCase returns the number of the ward's one case.
func (act *fixture) onlyCase() string {
	act.t.Helper()
	list, err := act.in("phuong-hoan-kiem").Cases(act.t.Context(), view.Query{})
	act.check(err)
	if len(list.Cases) != 1 {
		act.t.Fatalf("the ward has %d cases, want 1", len(list.Cases))
	}
	return list.Cases[0].Number
}

func TestCounterTakesPartOfFeeAtReceiptAndAColleagueTakesTheRest(t *testing.T) {
	act := newEmptyWard(t)
	form := pricedCopyForm("a", "20.000")
	act.expect(act.post("em", "/reception", form), http.StatusUnprocessableEntity, `name="sure.fee_paid"`)
	form.Set("sure.fee_paid", "20000")
	act.post("em", "/reception", form) // a double click
	act.expect(act.submit("em", "/reception", form), http.StatusOK, "đã thu 20.000 đồng ngày 01/12/2026; còn phải nộp 1.000 đồng")

	number := act.onlyCase()
	act.expect(act.get("gam", "/cases/"+number), http.StatusOK, ">Thu phí</a>")
	page := act.get("gam", "/cases/"+number+"?do="+engine.Pay)
	mistyped := url.Values{"do": {engine.Pay}, "etag": {act.etag(number)}, "number.amount": {"1,5"}}
	act.expect(act.post("gam", "/cases/"+number, mistyped), http.StatusUnprocessableEntity, "“Số tiền”", "150000")
	mistyped.Set("number.amount", "10.000")
	act.expect(act.post("gam", "/cases/"+number, mistyped), http.StatusUnprocessableEntity, "Còn phải nộp 1.000 đồng, nhưng")
	act.press("gam", page, number, engine.Pay, url.Values{"number.amount": {"1.000"}, "value.reference": {"BL-7"}})

	book := act.get("em", "/register?only=fees")
	act.expect(book, http.StatusOK, "<b>21.000 đồng</b>", "BL-7", "by=gam")
	hers := act.get("em", "/register?only=fees&by=em")
	act.expect(hers, http.StatusOK, "<b>20.000 đồng</b>", "THỦ QUỸ", "(Ký và ghi rõ họ tên)")
	act.expectNone(hers, "BL-7")

	act.expectNone(act.get("em", "/cases/"+number), "thừa")
	more := url.Values{"do": {engine.Pay}, "etag": {act.etag(number)}, "number.amount": {"500"}, "sure.amount": {"500"}}
	act.expect(act.submit("gam", "/cases/"+number, more), http.StatusOK, "thừa 500 đồng so với mức phí")
}

func TestCounterAsksWhenTheFeeOfAnEarlierApplicationWasPaid(t *testing.T) {
	for answer, day := range map[string]string{"true": "2026-12-02", "false": "2026-12-03"} {
		act, form := wardOnThursday(t), pricedCopyForm("a", "21.000")
		form.Set("received", "2026-12-02T16:00")
		form.Set("value.reason", "Mất điện")
		page := act.post("em", "/reception", form)
		act.expect(page, http.StatusUnprocessableEntity, "Phí được thu khi nào?")
		act.expectNone(page, `value="true" checked`, `value="false" checked`)

		form.Set("payment.then", answer)
		act.expect(act.post("em", "/reception", form), http.StatusSeeOther)
		act.mustDo(act.onlyCase(), "diep", engine.Confirm, nil)
		act.expect(act.get("em", "/register?only=fees&on="+day), http.StatusOK, "kỳ: <b>21.000 đồng</b>")
	}
}

func TestPageThatCorrectsTimeOfResultAsksAboutPaymentWithoutADefault(t *testing.T) {
	act := newEmptyWard(t)
	number := act.fileCopy("desk", "")
	act.check(act.Advance(t.Context(), time.Date(2026, 12, 2, 1, 0, 0, 0, time.UTC)))
	act.mustDo(number, "em", "signed_on_paper", map[string]any{"signed_by": "Anh", "fee_paid": 4000})

	page := act.get("em", "/cases/"+number+"/correct?do="+engine.ReadyEarlier)
	act.expect(page, http.StatusOK, "Có phải cũng trả kết quả và thu phí vào lúc đó không?")
	input := url.Values{"value.stated": {"2026-12-01T15:00"}, "value.reason": {"Quên bấm"}}
	act.expect(act.correct("em", page, number, engine.ReadyEarlier, input), http.StatusUnprocessableEntity)

	input.Set("value.paid-then", "true")
	act.expect(act.correct("em", page, number, engine.ReadyEarlier, input), http.StatusOK,
		"4.000 đồng chuyển từ ngày 02/12/2026 sang ngày 01/12/2026")
}

func TestClerkRefundsAFeeAndPrintsHerDayInABrowser(t *testing.T) {
	browsertest.Chromium(t) // skips the test before its fixture is built
	act := newEmptyWard(t)
	number := act.paidCopy(12000)
	user := "em"
	b, home := act.browse(&user)

	b.Open(home + "/cases/" + number + "/correct?lang=vi&do=" + engine.Refund)
	b.Type("Số tiền hoàn lại", "2.000")
	b.Type("Lý do", "Thu thừa")
	b.Submit("Xem trước")
	b.Inspect("refund-request")
	b.Submit("Gửi để xác nhận")
	act.mustDo(number, "diep", engine.Confirm, nil)

	b.Open(home + "/cases/" + number)
	b.Expect("Đã duyệt hoàn phí 2.000 đồng, nhưng chưa chi tiền")
	b.Submit("Chi tiền hoàn phí 2.000 đồng")
	b.Inspect("refund-pay-out")
	b.Submit("Xác nhận")

	b.Open(home + "/register?only=fees&by=em")
	b.Expect("-2.000 đồng", "10.000 đồng")
	b.Inspect("fee-book-of-clerk")
}

func TestPrintedLogbookOfTwelveCasesAndItsFeesFitsTwoSheetsInABrowser(t *testing.T) {
	browsertest.Chromium(t) // skips the test before its fixture is built
	act := newEmptyWard(t)
	for range 12 {
		act.paidCopy(4000)
	}
	user := "em"
	b, home := act.browse(&user)
	b.Open(home + "/register?lang=vi")
	if sheets := b.Print("logbook"); sheets > 2 {
		t.Errorf("the logbook takes %d sheets, want at most 2", sheets)
	}
}
