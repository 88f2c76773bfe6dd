package pagetest

import (
	"net/http"
	"net/url"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view"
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

func TestCounterQuestionsShortPaymentBeforeItOpensCaseAndLogbookNotesIt(t *testing.T) {
	signer := []string{"value.signed_by", "Nguyễn Đức Anh"}
	for name, tt := range map[string]struct {
		form         url.Values
		input, value string // they make the fee 21,000
	}{
		"computed":  {signedCopyForm("a", signer...), "number.pages", "19"},
		"typed":     {signedCopyForm("a", signer...), "number.fee_due", "21.000"},
		"power cut": {paperCopyForm("a", "2026-12-02T14:00"), "number.pages", "19"},
	} {
		t.Run(name, func(t *testing.T) {
			act, form := wardOnThursday(t), tt.form
			form.Set(tt.input, tt.value)
			act.expect(act.post("em", "/reception", form), http.StatusUnprocessableEntity,
				"Phí 21.000 đồng chưa được nộp đủ, và lần này không ghi khoản thu nào", `name="sure.fee_paid"`, `value="Khách a"`)

			form.Set("payment.fee_paid", "20.000")
			form.Set("sure.fee_paid", "0")
			act.expect(act.post("em", "/reception", form), http.StatusUnprocessableEntity, "đang ghi là 20.000 đồng")
			list, err := act.in("phuong-hoan-kiem").Cases(t.Context(), view.Query{})
			act.check(err)
			if len(list.Cases) != 0 {
				t.Errorf("the unanswered forms opened %d cases", len(list.Cases))
			}

			form.Set("sure.fee_paid", "20000")
			act.expect(act.post("em", "/reception", form), http.StatusSeeOther)
			act.expect(act.get("em", "/register"), http.StatusOK, "Còn 1.000 đồng phí phải nộp chưa ghi là đã thu")
		})
	}
}

func TestCounterHandsOverAtOnceIfTheWholeFeeIsPaid(t *testing.T) {
	act := newEmptyWard(t)
	form := paidCopyForm("a", "21.000")
	form.Set("number.pages", "19")
	act.expect(act.post("em", "/reception", form), http.StatusSeeOther)
	act.expect(act.get("em", "/register"), http.StatusOK, "Đã thu 21.000 đồng ngày 01/12/2026")
}

func TestLogbookShowsShortfallOfCorrectedPages(t *testing.T) {
	act := newEmptyWard(t)
	form := paidCopyForm("a", "4.000")
	form.Set("number.pages", "2")
	act.expect(act.post("em", "/reception", form), http.StatusSeeOther)
	list, err := act.in("phuong-hoan-kiem").Cases(t.Context(), view.Query{})
	act.check(err)
	number := list.Cases[0].Number
	correct := func(field string, value int) {
		act.mustDo(number, "em", engine.Correct, map[string]any{field: value, engine.KeyReason: "Đếm lại"})
		act.mustDo(number, "diep", engine.Confirm, nil)
	}

	correct("pages", 5)
	act.expect(act.get("em", "/register"), http.StatusOK, "Còn 3.000 đồng phí phải nộp chưa ghi là đã thu")
}

func TestEditorRemovesFormulaOfShippedFeeOnlyAfterAQuestion(t *testing.T) {
	act := newFixtureWithShipped(t)
	const question = "Công thức tính phí còn đúng không?"
	form := act.cellsOfShipped("certified-copy")
	act.expectNone(act.post("an", "/editor/check", form), question)

	form.Set("key.fee", "5000")
	act.expect(act.post("an", "/editor/check", form), http.StatusOK, question, "computed:")
	form.Set("no_formula", "1")
	act.expectNone(act.post("an", "/editor/check", form), question, "computed:")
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
