package behaviour

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

// newDeskOfTwo returns a ward that has the clerk em beside oanh.
func newDeskOfTwo(t *testing.T) copyDesk {
	d := newCopyDesk(t)
	d.Load(Replaced(copyWard, "nam: [one_stop]", "nam: [one_stop], em: [one_stop]"))
	t.Cleanup(d.CheckAudit)
	return d
}

// receivePriced receives three copies of seven pages, which cost 27,000.
func (d copyDesk) receivePriced(name string, at time.Time) string {
	opening := copyOpening(name, at)
	opening.Input["copies"], opening.Input["pages"] = 3, 7
	return mustOpen(d.City, opening)
}

func taking(taker string, amount int, at time.Time) engine.Command {
	return engine.Command{Event: engine.Pay, Actor: taker, At: at, Input: map[string]any{engine.KeyAmount: amount}}
}

// take records a payment of its own, and returns the number of its entry.
func (d copyDesk) take(id, taker string, amount int, at time.Time) int64 {
	d.T.Helper()
	paid, err := d.Do(d.T.Context(), id, taking(taker, amount, at))
	Must(d.T, err)
	return paid.Seq
}

// handOverWithoutFee ends a copy with its result, and takes no money.
func (d copyDesk) handOverWithoutFee(id string, at time.Time) string {
	d.T.Helper()
	cmd := engine.Command{Event: "signed_on_paper", Actor: "oanh", At: at, Input: map[string]any{"signed_by": "Hải"}}
	expect(d.City, "", id, cmd)
	return id
}

// wantRows checks the rows of March, each written as "DAY TAKER AMOUNT".
func (d copyDesk) wantRows(want ...string) {
	d.T.Helper()
	var got []string
	for _, row := range feeBook(d.City, dayOfMarch(1), dayOfMarch(31)).Payments {
		got = append(got, fmt.Sprint(int(row.Day-dayOfMarch(0)), " ", row.TakenBy, " ", row.Amount.Value))
	}
	if !slices.Equal(got, want) {
		d.T.Errorf("the book has the rows %q, want %q", got, want)
	}
}

func (d copyDesk) wantReceipt(id, want string) {
	d.T.Helper()
	receipt, err := d.Slip(d.T.Context(), engine.SlipQuery{Kind: view.SlipReceipt, Case: id})
	if Must(d.T, err); receipt.Fee != want {
		d.T.Errorf("the receipt says %q, want %q", receipt.Fee, want)
	}
}

func TestFeeTakenAtReceiptCountsAtOnceAndStaysIfTheCaseIsWithdrawn(t *testing.T) {
	d := newDeskOfTwo(t)
	collected, withdrawn := d.receivePriced("An", march(2, 9)), d.receivePriced("Ba", march(2, 9))
	d.take(collected, "oanh", 27000, march(2, 9))
	d.take(withdrawn, "em", 27000, march(2, 10))
	d.wantFees(2, 2, 54000)

	d.MustDo(withdrawn, "withdraw", "oanh", march(2, 11))
	expect(d.City, "", collected, paying("signed_on_paper", 27000, march(3, 9))) // the same total takes nothing more
	d.wantRows("2 oanh 27000", "2 em 27000")
}

func TestRestOfFeeGoesToTheClerkAndTheDayThatTookIt(t *testing.T) {
	d := newDeskOfTwo(t)
	id := d.receivePriced("An", march(2, 9))
	d.wantReceipt(id, "27.000 đồng")
	expect(d.City, "", id, paying("signed_on_paper", 20000, march(2, 9)))
	d.wantReceipt(id, "27.000 đồng; đã thu 20.000 đồng ngày 02/03/2026; còn phải nộp 7.000 đồng")

	expect(d.City, "", id, WithInput(taking("em", 7000, march(4, 9)), engine.KeyReference, "BL-42"))
	d.wantRows("2 oanh 20000", "4 em 7000")
	d.wantReceipt(id, "27.000 đồng; đã thu 20.000 đồng ngày 02/03/2026; đã thu 7.000 đồng ngày 04/03/2026")
	if row := d.wantFees(4, 4, 7000).Payments[0]; row.Reference != "BL-42" || row.Payer != "An" || row.TimeText != "09:00" {
		t.Errorf("the row is %+v, want its reference, payer and time", row)
	}
	if rows := auditedFees(d.City); len(rows) > 0 {
		t.Errorf("the audit lists %q, although the fee is paid", rows)
	}
}

func TestPaymentNeedsAnAmountAndAnOfficerWhoTakesFees(t *testing.T) {
	d := newDeskOfTwo(t)
	id := d.receivePriced("An", march(2, 9))
	for _, amount := range []any{nil, 0, -5, "1.5", "plenty", "9223372036854775808"} {
		expect(d.City, "needs", id, WithInput(taking("oanh", 0, march(2, 9)), engine.KeyAmount, amount))
	}
	for _, actor := range []string{engine.ActorApplicant, "hai"} {
		expect(d.City, "not_yours", id, taking(actor, 1000, march(2, 9)))
	}

	d.confirmed(id, because(engine.Void, "oanh", march(2, 10)))
	expect(d.City, "closed", id, taking("oanh", 1000, march(2, 10)))
	d.wantRows()
}

func TestPaymentNeitherEndsNorJoinsTheRightToTakeAStepBack(t *testing.T) {
	f := openWithFormulas(formulaCity(t), "pages=5 copies=3")
	f.do("binh", engine.Pay, "amount=5000")
	f.do("binh", "pay", "fee_paid=14000")
	f.do("an", engine.Pay, "amount=7000")

	f.do("binh", engine.TakeBack, "")
	f.want("fee_paid=12000")
	copyDesk{f.City}.wantRows("2 binh 5000", "2 binh 0", "2 an 7000")
}

func TestCorrectionChangesOnlyThePaymentThatItNames(t *testing.T) {
	d := newDeskOfTwo(t)
	id := d.receivePriced("An", march(2, 9))
	first := fmt.Sprint(d.take(id, "oanh", 20000, march(2, 9)))
	d.take(id, "em", 7000, march(3, 9))

	expect(d.City, "needs", id, because(engine.Correct, "oanh", march(4, 9), "fee_paid", "9000")) // more than the latest
	expect(d.City, "needs", id, because(engine.Correct, "oanh", march(4, 9), "fee_paid", "9000", engine.KeyPayment, "1"))
	expect(d.City, "", id, because(engine.Correct, "oanh", march(4, 9), "fee_paid", "9000", engine.KeyPayment, first))

	// The request names a total, but its confirmation must not wipe out a payment that has come since.
	d.take(id, "em", 18000, march(4, 10))
	d.MustDo(id, engine.Confirm, "nam", march(4, 11))
	d.wantRows("2 oanh 2000", "3 em 7000", "4 em 18000")
	if got := d.CaseOf("ward", id).Values.Text("fee_paid"); got != "27000" {
		t.Errorf("the total is %s, want 27000", got)
	}
}

// The copy was stamped on the 3rd, and entered as stamped, paid for and handed over on the 4th.
func TestCorrectedTimeOfResultMovesPaymentAndHandOverOnlyIfItSaysSo(t *testing.T) {
	for answer, want := range map[string]struct{ row, handedOver string }{
		"":      {"4 oanh 50000", "03/03/2026"},
		"false": {"4 oanh 50000", "04/03/2026"},
		"true":  {"3 oanh 50000", "03/03/2026"},
	} {
		t.Run("paid-then="+answer, func(t *testing.T) {
			d := newDeskOfTwo(t)
			id := d.receive("An", march(3, 9))
			d.MustDo(id, "submit", "oanh", march(3, 10))
			d.MustDo(id, "sign", "hai", march(3, 11))
			expect(d.City, "", id, paying("stamp_and_give", 50000, march(4, 9)))

			request := because(engine.ReadyEarlier, "oanh", march(4, 9), engine.KeyStated, march(3, 15).Format(time.RFC3339))
			if answer != "" {
				request.Input[engine.KeyPaidThen] = answer
			}
			requested, err := d.Do(t.Context(), id, request)
			Must(t, err)
			described, err := d.Describe(t.Context(), requested)
			Must(t, err)
			if notice := Deref(described.Warning); strings.Contains(notice, "say so with paid-then") != (answer == "") {
				t.Errorf("the notice is %q, want a warning only if the request does not say", notice)
			}

			d.MustDo(id, engine.Confirm, "nam", march(4, 10))
			d.wantRows(want.row)
			d.wantHandedOver(3, want.handedOver)
		})
	}
}

// wantHandedOver checks the day of the hand-over in the logbook's first row of a day.
func (d copyDesk) wantHandedOver(day int, want string) {
	d.T.Helper()
	query := engine.SlipQuery{Kind: view.SlipLogbook, From: dayOfMarch(day), Until: dayOfMarch(day + 1)}
	logbook, err := d.Slip(d.T.Context(), query)
	if Must(d.T, err); !strings.Contains(logbook.Cases[0].HandedOver, want) {
		d.T.Errorf("the logbook has the hand-over on %q, want %s", logbook.Cases[0].HandedOver, want)
	}
}

// A copy that is received after 15:00 is due on the next day, so it is on time even as it was entered.
func TestOneConfirmationDatesReceiptHandOverAndFeeOfCopyThatIsOnTimeAnyway(t *testing.T) {
	d := newDeskOfTwo(t)
	id, request := d.enterPaperCopy("An", "oanh", 4000, march(3, 16), march(4, 8))
	d.confirmed(id, request)
	d.wantRows("3 oanh 4000")
	d.wantHandedOver(3, "03/03/2026")
}

func TestCorrectedTimeOfReceiptMovesPaymentOnlyIfItSaysSo(t *testing.T) {
	for isPaidThen, want := range map[bool]string{false: "4 oanh 27000", true: "3 oanh 27000"} {
		d := newDeskOfTwo(t)
		id := d.receivePriced("An", march(4, 8))
		d.take(id, "oanh", 27000, march(4, 8))
		request := because(engine.ReceivedEarlier, "oanh", march(4, 9), engine.KeyStated, march(3, 16).Format(time.RFC3339))
		d.confirmed(id, WithInput(request, engine.KeyPaidThen, isPaidThen))
		d.wantRows(want)
	}
}

func TestBookHasSubtotalsAndUnsettledFeesAndCanBeNarrowedToOneClerk(t *testing.T) {
	d := newDeskOfTwo(t)
	for _, sale := range []struct {
		name, taker string
		amount, day int
	}{{"Full", "oanh", 27000, 2}, {"Part", "em", 12000, 2}, {"Over", "oanh", 30000, 3}} {
		id := d.receivePriced(sale.name, march(sale.day, 9))
		d.take(id, sale.taker, sale.amount, march(sale.day, 9))
		d.handOverWithoutFee(id, march(sale.day, 9))
	}
	d.handOverWithoutFee(d.receivePriced("Unpaid", march(3, 10)), march(3, 10))
	exempt := d.receivePriced("Exempt", march(3, 11))
	expect(d.City, "", exempt, because(engine.Correct, "oanh", march(3, 11), "fee_due", "0"))
	d.handOverWithoutFee(exempt, march(3, 11))
	d.handOverWithoutFee(d.receive("No amount", march(3, 14)), march(3, 14))
	d.receivePriced("Not handed over", march(3, 14))

	book := d.wantFees(2, 3, 69000)
	var got []string
	for _, subtotal := range slices.Concat(book.ByDay, book.ByTaker) {
		got = append(got, fmt.Sprint(subtotal.Title, " ", subtotal.Amount.Value))
	}
	for _, row := range book.Unsettled {
		got = append(got, row.Payer+": "+row.Remark)
	}
	want := []string{
		"02/03/2026 39000", "03/03/2026 30000", "em 12000", "oanh 57000", "Part: Mới thu một phần; còn thiếu 15.000 đồng",
		"Over: Thu thừa 3.000 đồng", "Unpaid: Chưa thu", "Exempt: Được miễn",
	}
	if !slices.Equal(got, want) {
		t.Errorf("the book has %q, want %q", got, want)
	}

	hers, err := d.Slip(t.Context(), engine.SlipQuery{
		Kind: view.SlipLogbook, From: dayOfMarch(2), Until: dayOfMarch(4), OnlyFees: true, TakenBy: "oanh",
	})
	if Must(t, err); hers.Fees.Total.Value != 57000 || len(hers.Fees.Payments) != 2 || hers.Fees.Taker != "oanh" {
		t.Errorf("the book of oanh is %+v, want her two payments", hers.Fees)
	}
}

func TestAuditListsFeeThatCorrectedPagesLoweredAfterTheReceipt(t *testing.T) {
	d := newDeskOfTwo(t)
	before, after := d.receivePriced("An", march(2, 9)), d.receivePriced("Ba", march(2, 9))
	expect(d.City, "", before, because(engine.Correct, "oanh", march(2, 9), "pages", "1"))
	for _, id := range []string{before, after} {
		expect(d.City, "", id, paying("signed_on_paper", 6000, march(2, 10)))
	}
	d.confirmed(after, because(engine.Correct, "oanh", march(2, 16), "pages", "1"))

	for _, id := range []string{before, after} {
		d.wantAudited(id, "a correction lowered the fee from 27,000 VND to 6,000 VND after a paper had shown it")
	}
}

func TestTransferredCaseCountsAsPaidAndLeavesItsRowInTheFirstBook(t *testing.T) {
	withKiosks(t, func(t *testing.T, k kiosks) {
		charging := strings.NewReplacer("version: 1", "version: 2", "data:\n", "data:\n  fee_paid: {title: Paid, type: money}\n")
		for _, ward := range []string{"east", "west"} {
			adoptIn(k.City, ward, charging.Replace(kioskProcedure))
		}
		time.Sleep(time.Second)
		first := k.open("east", nil)
		Must(t, k.do("east", first, engine.Pay, map[string]any{engine.KeyAmount: 500}))
		second := k.transfer("east", first, "west")

		refund := map[string]any{engine.KeyAmount: 200, engine.KeyReason: "Too much"}
		for event, input := range map[string]map[string]any{engine.Pay: {engine.KeyAmount: 1}, engine.Refund: refund} {
			if err := k.do("east", first, event, input); !strings.Contains(fmt.Sprint(err), "only the district that has it now") {
				t.Errorf("%s in the first ward gives %v", event, err)
			}
		}
		Must(t, k.do("west", second, engine.Pay, map[string]any{engine.KeyAmount: 50}))
		Must(t, k.do("west", second, engine.Refund, refund))
		Must(t, ErrOf(k.AsOfficer("west", "son").Do(t.Context(), second, engine.Command{Event: engine.Confirm})))
		offered := k.CaseOf("west", second).Next
		transfer := offered[slices.IndexFunc(offered, func(o view.Option) bool { return o.Event == engine.Transfer })]
		if !strings.HasPrefix(transfer.PendingWarning, "The refund of 200 VND has not been paid out.") {
			t.Errorf("another transfer warns %q, want it to name the refund", transfer.PendingWarning)
		}
		Must(t, k.do("west", second, engine.PayOut, nil))

		if got := k.CaseOf("west", second).Values.Text("fee_paid"); got != "350" {
			t.Errorf("the new case has %s paid, want 350", got)
		}
		for ward, want := range map[string]int64{"east": 500, "west": -150} {
			query := engine.SlipQuery{Kind: view.SlipLogbook, From: dayOfMarch(1), Until: dayOfMarch(31), OnlyFees: true}
			logbook, err := k.InDistrict(ward).Slip(t.Context(), query)
			if Must(t, err); logbook.Fees.Total.Value != want {
				t.Errorf("the book of %s has %d, want %d", ward, logbook.Fees.Total.Value, want)
			}
		}
		k.CheckAudit()
	})
}

func TestAmountAddedToAColleaguesPaymentNamesItsRequesterInTheBookAndTheAudit(t *testing.T) {
	d := newDeskOfTwo(t)
	id := d.receivePriced("An", march(2, 9))
	d.take(id, "em", 20000, march(2, 9))
	d.confirmed(id, because(engine.Correct, "oanh", march(2, 10), "fee_paid", "27000"))
	d.wantRows("2 em 20000", "2 em 7000")
	d.wantFees(2, 2, 27000, "theo đề nghị của oanh")
	d.wantAudited(id, "7,000 VND was added to what “em” took, confirmed by “nam”")

	receipt, err := d.Slip(t.Context(), engine.SlipQuery{Kind: view.SlipReceipt, Case: id})
	if Must(t, err); receipt.Corrected == "" {
		t.Error("the reprinted receipt has another amount than the clerk gave, and no mark")
	}
}

func TestRaisedPaymentCannotBeDatedAfterItsFirstEntry(t *testing.T) {
	d := newDeskOfTwo(t)
	id := d.receivePriced("An", march(2, 9))
	d.take(id, "oanh", 20000, march(3, 9))
	d.confirmed(id, because(engine.Correct, "oanh", march(5, 9), "fee_paid", "27000"))

	expect(d.City, "needs", id, because(engine.Correct, "oanh", march(5, 10), engine.KeyStated, "2026-03-04T09:00"))
	d.confirmed(id, because(engine.Correct, "oanh", march(5, 10), engine.KeyStated, "2026-03-02T15:00"))
	d.wantRows("2 oanh 20000", "2 oanh 7000")
}

func TestOpinionOwesNothingOfItsParentsFee(t *testing.T) {
	d := newDeskOfTwo(t)
	id := d.receivePriced("An", march(2, 9))
	ask := because(engine.AskRequest, "oanh", march(2, 9), engine.KeyRequest, "top")
	expect(d.City, "", id, ask)
	Must(t, d.RunOnce(t.Context()))
	expect(d.City, "", d.CaseOf("ward", id).Children[0].ID, engine.Command{Event: "agree", Actor: "hai", At: march(2, 10)})

	if rows := auditedFees(d.City); len(rows) > 0 {
		t.Errorf("the audit lists %q", rows)
	}
}
