package pagetest

import (
	"net/http"
	"net/url"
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
}

func TestEditorSaysThatAnotherFeeRemovesTheFormula(t *testing.T) {
	act := newFixtureWithShipped(t)
	const notice = "công thức sẽ bị bỏ"
	form := act.cellsOfShipped("certified-copy")
	act.expect(act.post("an", "/editor/check", form), http.StatusOK, notice, "computed:")

	form.Set("key.fee", "5000")
	act.expectNone(act.post("an", "/editor/check", form), notice, "computed:")
}
