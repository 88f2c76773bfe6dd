package pagetest

import (
	"net/http"
	"net/url"
	"regexp"
	"testing"
)

func TestCounterShowsComputedFeeBeforeItIsTaken(t *testing.T) {
	act := newEmptyWard(t)
	form := url.Values{
		"procedure": {"certified-copy"}, "id": {"1"}, "value.requester": {"Lê Văn Tám"},
		"number.copies": {"3"}, "number.pages": {"5"}, "paper.original": {"on"}, "paper.copy": {"on"}, "reload": {"1"},
	}
	act.expect(act.post("em", "/reception", form), http.StatusOK, "Phí phải nộp: <b>21.000 đồng</b>")

	form.Del("reload")
	receipt := act.submit("em", "/reception", form)
	act.expect(receipt, http.StatusOK, "21.000 đồng")
	act.expectNone(receipt, "Phí phải nộp") // the form has its own line for the fee
}

func TestCounterAsksWhyAnotherFeeIsCharged(t *testing.T) {
	act := newEmptyWard(t)
	form := url.Values{
		"procedure": {"certified-copy"}, "id": {"1"}, "value.requester": {"Lê Văn Tám"}, "number.fee_due": {"0"},
		"number.copies": {"3"}, "number.pages": {"5"}, "paper.original": {"on"}, "paper.copy": {"on"}, "reload": {"1"},
	}
	const refusal = `data-follows><p class="refusal">“Phí phải nộp” được tự tính`
	act.expect(act.post("em", "/reception", form), http.StatusOK, refusal)

	form.Set("value.reason", "Hộ nghèo")
	filled := act.post("em", "/reception", form)
	act.expect(filled, http.StatusOK, "Hộ nghèo")
	act.expectNone(filled, refusal, "21.000")

	form.Del("reload")
	act.expect(act.submit("em", "/reception", form), http.StatusOK, "<dd>0 đồng")
}

func TestCounterQuestionsShortPaymentAndLogbookNotesIt(t *testing.T) {
	act := newEmptyWard(t)
	asked := act.post("em", "/reception", url.Values{
		"procedure": {"certified-copy"}, "id": {"1"}, "value.requester": {"Lê Văn Tám"},
		"number.copies": {"3"}, "number.pages": {"5"}, "paper.original": {"on"}, "paper.copy": {"on"},
		"signature.value.signed_by": {"Nguyễn Đức Anh"},
	})
	act.expect(asked, http.StatusUnprocessableEntity, "Phí phải nộp là 21.000 đồng, nhưng số đã thu đang ghi là 0 đồng")

	action := regexp.MustCompile(`<form class="do" method="post" action="([^"]+)"`).FindStringSubmatch(asked.Body.String())[1]
	form := url.Values{
		"do": {"signed_on_paper"}, "value.signed_by": {"Nguyễn Đức Anh"}, "number.fee_paid": {"20.000"}, "sure.fee_paid": {"0"},
		"etag": {regexp.MustCompile(`name="etag" value="([^"]+)"`).FindStringSubmatch(asked.Body.String())[1]},
	}
	act.expect(act.post("em", action, form), http.StatusUnprocessableEntity, "đang ghi là 20.000 đồng")
	form.Set("sure.fee_paid", "20000")
	act.submit("em", action, form)
	act.expect(act.get("em", "/register"), http.StatusOK, "Còn 1.000 đồng phí phải nộp chưa ghi là đã thu")
}

func TestEditorSaysThatAnotherFeeRemovesTheFormula(t *testing.T) {
	act := newFixtureWithShipped(t)
	const notice = "công thức sẽ bị bỏ"
	form := act.cellsOfShipped("certified-copy")
	act.expect(act.post("an", "/editor/check", form), http.StatusOK, notice, "computed:")

	form.Set("key.fee", "5000")
	act.expectNone(act.post("an", "/editor/check", form), notice, "computed:")
}

func TestReceiptOfComplaintNamesItsStageAndOmitsComputedFlag(t *testing.T) {
	act := newEmptyWard(t)
	receipt := act.submit("kien", "/reception", url.Values{
		"procedure": {"first-complaint"}, "id": {"1"}, "value.complainant": {"Lê Văn Tám"}, "value.remote_area": {"false"},
		"value.known_on": {"2026-01-05"}, "sure.known_on": {"2026-01-05"}, "paper.complaint": {"on"},
	})
	act.expect(receipt, http.StatusOK, "chỉ là “Thời hạn thụ lý”; “Thời hạn giải quyết” được tính tiếp")
	act.expectNone(receipt, "sau hơn 90 ngày")
}
