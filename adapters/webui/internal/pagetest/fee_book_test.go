package pagetest

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"

	"github.com/motcua/motcua/adapters/internal/browsertest"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view"
)

// paidCopy receives a copy, and hands it over at once for fee.
func (act *fixture) paidCopy(fee int) string {
	number := act.fileCopy("desk", "")
	act.mustDo(number, "em", "signed_on_paper", map[string]any{"signed_by": "Anh", "fee_paid": fee})
	return number
}

// storedColumn returns the cells below the given heading in the first sheet of a download, as they are stored and
// sorted. A cell that is text is in quotation marks.
func (act *fixture) storedColumn(address, heading string) (cells []string) {
	act.t.Helper()
	book, err := excelize.OpenReader(act.get("em", address).Body)
	act.check(err)
	sheet := book.GetSheetName(0)
	rows, err := book.GetRows(sheet, excelize.Options{RawCellValue: true})
	act.check(err)

	column := slices.Index(rows[0], heading)
	for i, row := range rows[1:] {
		name, err := excelize.CoordinatesToCellName(column+1, i+2)
		act.check(err)
		cell := row[column]
		if kind, _ := book.GetCellType(sheet, name); kind == excelize.CellTypeInlineString || kind == excelize.CellTypeSharedString {
			cell = "“" + cell + "”"
		}
		cells = append(cells, cell)
	}
	slices.Sort(cells)
	return cells
}

func TestLogbookDatesEachFeeAndTotalsOnlyThePaymentsListedWithIt(t *testing.T) {
	act := newEmptyWard(t) // on 1 December
	earlier := act.fileCopy("desk", "")
	act.check(act.Advance(t.Context(), time.Date(2026, 12, 7, 1, 0, 0, 0, time.UTC)))
	act.mustDo(earlier, "em", "signed_on_paper", map[string]any{"signed_by": "Anh", "fee_paid": 100000})
	today := act.paidCopy(4000)

	act.expect(act.get("em", "/register?on=2026-12-01"), http.StatusOK,
		"Đã thu 100.000 đồng ngày 07/12/2026", "Không có khoản thu nào", "<b>0 đồng</b>")
	for _, period := range []string{"on=2026-12-07", "on=2026-12", "on=2026-10&to=2026-12&only=fees"} {
		act.expect(act.get("em", "/register?"+period), http.StatusOK,
			"<td>07/12/2026 08:00</td><td>"+earlier+"</td>", "<td>07/12/2026 08:00</td><td>"+today+"</td>",
			`<td>Phạm Thị Em</td><td class="amount">100.000 đồng</td>`, "<span>104.000 đồng</span>", "<b>104.000 đồng</b>")
	}
	act.expect(act.get("em", "/register?on=2026-12-07&to=2026-12-06"), http.StatusUnprocessableEntity, "sớm hơn ngày bắt đầu")
}

func TestDownloadsHaveNumbersAndDatesButNoFeeOfAVoidedDouble(t *testing.T) {
	act := newEmptyWard(t)
	original, double := act.paidCopy(12000), act.paidCopy(12000)
	act.paidCopy(5000)
	void := map[string]any{engine.KeyDuplicateOf: original, engine.KeyNotPaid: true, engine.KeyReason: "Nhập hai lần"}
	act.mustDo(double, "em", engine.Void, void)
	act.mustDo(double, "diep", engine.Confirm, nil)

	const firstOfDecember = "46357" // a spreadsheet counts days from 30 December 1899
	days := slices.Repeat([]string{firstOfDecember}, 3)
	for _, test := range []struct {
		address, heading string
		want             []string
	}{
		{"/cases.xlsx?procedure=certified-copy", "Phí, lệ phí đã thu", []string{"12000", "5000", "“(đã hủy)”"}},
		{"/cases.xlsx?procedure=certified-copy", "Ngày tiếp nhận", days},
		{"/fees.xlsx?on=2026-12", "Số tiền", []string{"0", "12000", "5000"}},
		{"/fees.xlsx?on=2026-12", "Ngày thu", days},
	} {
		if got := act.storedColumn(test.address, test.heading); !slices.Equal(got, test.want) {
			t.Errorf("%s has %q under %s, want %q", test.address, got, test.heading, test.want)
		}
	}
}

func TestPageOfVoidedDoubleShowsItsFeeAsPaidOnlyIfMoneyWasTaken(t *testing.T) {
	act := newEmptyWard(t)
	original := act.paidCopy(42000)
	voidedPage := func(isNotPaid bool) response {
		double := act.paidCopy(42000)
		act.mustDo(double, "em", engine.Void, map[string]any{
			engine.KeyDuplicateOf: original, engine.KeyNotPaid: isNotPaid, engine.KeyReason: "Nhập hai lần",
		})
		act.mustDo(double, "diep", engine.Confirm, nil)
		return act.get("em", "/cases/"+double)
	}

	const cancelled = "0 đồng (đã ghi 42.000 đồng, sau đó đã hủy)"
	act.expect(voidedPage(true), http.StatusOK, cancelled)
	taken := voidedPage(false)
	act.expect(taken, http.StatusOK, "Đã thu 42.000 đồng ngày 01/12/2026")
	act.expectNone(taken, cancelled)
}

func TestCounterOpensNothingUntilTheFeeIsValid(t *testing.T) {
	act := newEmptyWard(t)
	for _, fee := range []string{"20,000", "20k", "-5"} {
		page := act.post("em", "/reception", paidCopyForm("a", fee))
		act.expect(page, http.StatusUnprocessableEntity, "Chưa tiếp nhận hồ sơ", `value="`+fee+`"`, `aria-invalid="true"`, `value="Khách a"`)
	}
	list, err := act.in("phuong-hoan-kiem").Cases(t.Context(), view.Query{})
	act.check(err)
	if len(list.Cases) != 0 {
		t.Errorf("invalid fees opened %d cases", len(list.Cases))
	}

	valid := paidCopyForm("a", "20.000 đ")
	act.expect(act.post("em", "/reception", valid), http.StatusSeeOther)
	act.expect(act.get("em", "/register"), http.StatusOK, "<b>20.000 đồng</b>")
}

func TestCounterShowsFeeOfReopenedCaseAsPaidAndDoesNotAskAgain(t *testing.T) {
	act := newEmptyWard(t)
	number := act.finishCopy("desk")
	act.press("em", act.get("em", "/reception"), number, "give_result", url.Values{"number.fee_paid": {"4000"}})
	act.mustDo(number, "em", engine.Reopen, map[string]any{engine.KeyReason: "Sai tên"})
	act.mustDo(number, "diep", engine.Confirm, nil)

	page := act.get("em", "/reception")
	act.expect(page, http.StatusOK, "Đã thu 4.000 đồng ngày 01/12/2026")
	if strings.Contains(page.Body.String(), `class="fee"`) {
		t.Error("the counter asks for the fee again")
	}
}

func TestHeadSeesFeeOfPowerCutAndBookListsItApartInABrowser(t *testing.T) {
	browsertest.Chromium(t) // skips the test before its fixture is built
	act := wardOnThursday(t)
	for _, name := range []string{"Một", "Hai"} {
		form := paperCopyForm(name, "2026-12-02T14:00")
		form.Set("payment.fee_paid", "6.000")
		act.expect(act.post("em", "/reception", form), http.StatusSeeOther)
	}
	act.expect(act.confirmTogether("diep"), http.StatusOK, "6.000 đồng chuyển từ ngày 03/12/2026 sang ngày 02/12/2026")
	act.paidCopy(12000)

	user := "em"
	b, home := act.browse(&user)
	b.Open(home + "/register?lang=vi")
	b.Expect("12.000 đồng", "Nhập trong kỳ này nhưng tính vào ngày khác", "6.000 đồng")
	b.Inspect("fee-book")
}
