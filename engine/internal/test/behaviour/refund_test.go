package behaviour

import (
	"strconv"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
)

func refunding(requester string, amount int, at time.Time) engine.Command {
	return because(engine.Refund, requester, at, engine.KeyAmount, strconv.Itoa(amount))
}

func payingOut(officer string, at time.Time) engine.Command {
	return engine.Command{Event: engine.PayOut, Actor: officer, At: at}
}

func TestRefundIsANegativeRowOnTheDayAndUnderTheClerkOfItsPayOut(t *testing.T) {
	d := newDeskOfTwo(t)
	id := d.certify("An", march(2, 9))
	expect(d.City, "no_such_transition", id, payingOut("oanh", march(3, 9)))
	expect(d.City, "needs", id, refunding("oanh", 10001, march(3, 9)))
	expect(d.City, "", id, refunding("oanh", 3000, march(3, 9)))
	expect(d.City, "no_such_transition", id, payingOut("oanh", march(3, 9)))
	d.MustDo(id, engine.Confirm, "nam", march(3, 10))
	d.wantRows("2 oanh 10000")

	expect(d.City, "not_yours", id, payingOut(engine.ActorApplicant, march(4, 9)))
	expect(d.City, "", id, payingOut("em", march(4, 9)))
	expect(d.City, "no_such_transition", id, payingOut("em", march(4, 9)))
	d.wantRows("2 oanh 10000", "4 em -3000")
	d.wantFees(4, 4, -3000, "nam xác nhận ngày 03/03/2026")
	d.wantAudited(id, "3,000 VND was refunded at the request of “oanh”, confirmed by “nam”")

	if got := d.CaseOf("ward", id); got.State != "done" || got.Values.Text("fee_paid") != "7000" {
		t.Errorf("the case is in %s with %v, want it done with 7000 paid", got.State, got.Values)
	}
	expect(d.City, "needs", id, refunding("oanh", 7001, march(4, 10)))
}

func TestDeclinedRefundCannotBePaidOut(t *testing.T) {
	d := newDeskOfTwo(t)
	id := d.certify("An", march(2, 9))
	expect(d.City, "", id, refunding("oanh", 3000, march(3, 9)))
	expect(d.City, "", id, because(engine.Decline, "nam", march(3, 9)))
	expect(d.City, "no_such_transition", id, payingOut("oanh", march(3, 9)))
}

func TestRefundNeedsAHeadWhoIsNeitherItsRequesterNorTheTaker(t *testing.T) {
	for _, by := range []struct{ taker, requester string }{{"nam", "oanh"}, {"oanh", "nam"}} {
		d := newDeskOfTwo(t)
		id := d.receivePriced("An", march(2, 9))
		d.take(id, by.taker, 27000, march(2, 9))
		expect(d.City, "", id, refunding(by.requester, 27000, march(2, 10)))
		for _, actor := range []string{"oanh", "em", "nam"} {
			expect(d.City, "not_yours", id, engine.Command{Event: engine.Confirm, Actor: actor, At: march(2, 10)})
		}
		d.MustDo(id, engine.Confirm, "hai", march(2, 10))
		expect(d.City, "", id, payingOut("oanh", march(2, 10)))
		d.wantFees(2, 2, 0)
	}
}

// Otherwise the book would lose the money twice.
func TestRefundedPaymentCannotAlsoBeUndoneByAReopening(t *testing.T) {
	d := newDeskOfTwo(t)
	id := d.certify("An", march(2, 9))
	d.confirmed(id, refunding("oanh", 6000, march(2, 9)))
	expect(d.City, "", id, payingOut("oanh", march(2, 9)))

	expect(d.City, "needs", id, notPaid(because(engine.Reopen, "oanh", march(2, 10))))
	d.confirmed(id, because(engine.Reopen, "oanh", march(2, 10)))
	d.wantRows("2 oanh 10000", "2 oanh -6000")
	if got := d.CaseOf("ward", id).Values.Text("fee_paid"); got != "4000" {
		t.Errorf("the reopened case has %s paid, want 4000", got)
	}
}

func TestPaymentCanBeTakenBackOrRefundedButNotBoth(t *testing.T) {
	approved := func() formulaCase {
		f := openWithFormulas(formulaCity(t), "pages=5 copies=3")
		f.do("binh", "pay", "fee_paid=21000")
		f.do("binh", engine.Refund, "amount=6000 reason=Discount")
		f.do("an", engine.Confirm, "")
		return f
	}

	f := approved()
	f.do("binh", engine.TakeBack, "")
	f.wantRefused(engine.PayOut, "", "no refund is waiting")

	f = approved()
	f.do("binh", engine.PayOut, "")
	f.wantRefused(engine.TakeBack, "", "a refund has been paid out of that payment")
}

func TestOnlyTheLastCaseOfAnApplicationRefunds(t *testing.T) {
	d := newDeskOfTwo(t)
	voided := d.receivePriced("An", march(2, 9))
	d.take(voided, "oanh", 27000, march(2, 9))
	d.confirmed(voided, because(engine.Void, "oanh", march(2, 10)))
	d.confirmed(voided, refunding("oanh", 7000, march(2, 10)))
	expect(d.City, "", voided, payingOut("oanh", march(2, 10)))
	d.confirmed(voided, refunding("oanh", 20000, march(2, 10)))

	opening := copyOpening("An", march(3, 9))
	opening.Follows = voided
	replacement := mustOpen(d.City, opening)
	expect(d.City, "final", voided, payingOut("oanh", march(3, 9)))
	expect(d.City, "final", voided, refunding("oanh", 1000, march(3, 9)))

	expect(d.City, "needs", replacement, refunding("oanh", 20001, march(3, 9)))
	d.confirmed(replacement, refunding("oanh", 20000, march(3, 9)))
	expect(d.City, "", replacement, payingOut("em", march(3, 9)))
	expect(d.City, "final", replacement, refunding("oanh", 1, march(3, 9)))
	d.wantRows("2 oanh 27000", "2 oanh -7000", "3 em -20000")
}

func TestVoidedDuplicateRefundsItsOwnPayment(t *testing.T) {
	d := newDeskOfTwo(t)
	first, double := d.certify("An", march(2, 9)), d.certify("An", march(2, 10))
	d.confirmed(double, voidAsDuplicate(first, march(2, 11)))
	d.confirmed(double, refunding("oanh", 10000, march(3, 9)))
	expect(d.City, "", double, payingOut("oanh", march(3, 9)))
	d.wantRows("2 oanh 10000", "2 oanh 10000", "3 oanh -10000")

	if got := Deref(d.Row("ward", first)); got.Refundable() != 10000 {
		t.Errorf("the original can refund %d, want its own 10000", got.Refundable())
	}
}

func TestApprovedRefundLapsesWhenACorrectionRemovesTheDoubleEntry(t *testing.T) {
	d := newDeskOfTwo(t)
	id := d.receivePriced("An", march(2, 9))
	d.take(id, "oanh", 27000, march(2, 9))
	d.take(id, "oanh", 27000, march(2, 9))
	d.confirmed(id, refunding("oanh", 27000, march(2, 10)))
	d.confirmed(id, because(engine.Correct, "oanh", march(2, 11), "fee_paid", "27000"))
	expect(d.City, "no_such_transition", id, payingOut("oanh", march(2, 11)))
}

func TestRefundAfterTheEndLeavesNoDebtUntilTheCaseIsReopened(t *testing.T) {
	d := newDeskOfTwo(t)
	ended, open := d.receivePriced("An", march(2, 9)), d.receivePriced("Ba", march(2, 9))
	d.take(ended, "oanh", 27000, march(2, 9))
	d.take(open, "oanh", 27000, march(2, 9))
	d.handOverWithoutFee(ended, march(2, 10))

	d.confirmed(ended, refunding("oanh", 9000, march(2, 11)))
	d.confirmed(open, refunding("oanh", 9000, march(2, 11)), "if less is due, correct the fee too")
	expect(d.City, "", ended, payingOut("em", march(2, 11)))
	expect(d.City, "", open, payingOut("em", march(2, 11)))

	const statement = "27.000 đồng; đã thu 27.000 đồng ngày 02/03/2026; đã hoàn 9.000 đồng ngày 02/03/2026"
	d.wantReceipt(ended, statement)
	d.wantReceipt(open, statement+"; còn phải nộp 9.000 đồng")
	if book := d.wantFees(2, 2, 36000); len(book.Unsettled) > 0 {
		t.Errorf("the book lists as unsettled %+v", book.Unsettled)
	}
	if rows := auditedFees(d.City); len(rows) > 0 {
		t.Errorf("the audit lists %q", rows)
	}

	d.confirmed(ended, because(engine.Reopen, "oanh", march(2, 14)))
	d.wantReceipt(ended, statement+"; còn phải nộp 9.000 đồng")
}

func TestRefundedOverpaymentHidesNoLaterDebt(t *testing.T) {
	d := newDeskOfTwo(t)
	id := d.receivePriced("An", march(2, 9))
	d.take(id, "oanh", 54000, march(2, 9))
	d.handOverWithoutFee(id, march(2, 10))
	d.confirmed(id, refunding("oanh", 27000, march(2, 11)))
	expect(d.City, "", id, payingOut("em", march(2, 11)))

	d.confirmed(id, because(engine.Correct, "oanh", march(2, 14), "copies", "4"))
	d.wantAudited(id, "9,000 VND of the fee due is not recorded as paid")
}
