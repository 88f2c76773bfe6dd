package decider

import (
	"cmp"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/i18n"
)

// This file decides refunds. A refund is requested and approved like any correction, which moves no money. Whoever then
// gives the money back records that, so that the row is on their own day. A refund undoes no step.

// checkRefund returns why c has nothing to refund, or the zero Text.
func checkRefund(c *casefile.Case) i18n.Text {
	switch {
	case c.IsTransferred():
		return textMoneyTransferred
	case c.Refundable() == 0:
		return i18n.T("the case holds no payment that could be refunded")
	}
	return i18n.Text{}
}

// checkRefundHere refuses a refund if another case of the application must make it.
func (d *env) checkRefundHere(time.Time) error {
	if d.cmd.HasPassedOnFee {
		return d.refuse(casefile.CodeFinal, i18n.T("the fee has gone to the case that replaces this one; refund it there"))
	}
	return d.checkTakesPayments()
}

func (d *env) refundFields(time.Time) []Field {
	amount := d.sumField(i18n.T("Amount to give back"))
	amount.Max = strconv.FormatInt(d.c.Refundable(), 10)
	return []Field{amount}
}

// approveRefund emits e, which allows its amount to be paid out. It replaces any approval that has not been used.
func (d *decider) approveRefund(e *journal.Entry) error {
	if most := d.c.Refundable(); e.Correction.Amount > most {
		reason := i18n.T("at most %s can be refunded, because no more was paid", casefile.AmountText(most, d.cal.Zone()))
		return withFieldError(d.refuse(casefile.CodeNeeds, reason, casefile.AmountName), casefile.AmountName, casefile.Invalid)
	}
	return d.emit(e)
}

// checkPayOut refuses to pay out a refund unless a head has approved it, and the case still holds that much.
func (d *env) checkPayOut(now time.Time) error {
	if err := cmp.Or(d.checkTakesPayments(), d.checkExpect()); err != nil {
		return err
	}
	if d.c.ApprovedRefund() == 0 {
		return d.refuse(casefile.CodeNoSuchTransition, i18n.T("no refund is waiting to be paid out; ask for one, and have a head confirm it"))
	}
	if err := d.checkAdmits(journal.EventRefund, now); err != nil {
		return err
	}
	if d.c.ApprovedRefund() > d.c.Refundable() {
		return d.refuse(casefile.CodeFinal, i18n.T("the case no longer holds the amount that was approved; ask for the refund again"))
	}
	return nil
}

// authorisePayOut returns a refusal unless the actor is an officer who may handle the case's money. The string result
// is the officer for whom the actor substitutes, or "".
func (d *env) authorisePayOut(now time.Time) (string, error) {
	if onBehalfOf, ok := d.findPrincipal(now, d.mayTakePayment); ok {
		return onBehalfOf, nil
	}
	if takers := d.m.Takers(); len(takers) > 0 {
		return "", d.refuseActor(takers)
	}
	return "", d.refuse(casefile.CodeNotYours, i18n.T("the procedure lets no officer take a payment; add a role to the payment step's transition"))
}

// payOut completes and emits e, which records that the approved refund was given to the applicant.
func (d *decider) payOut(e *journal.Entry) error {
	e.Kind = journal.Refunded
	e.Amount = -d.c.ApprovedRefund()
	return d.emit(e)
}

var textRefundedPayment = i18n.T("a refund has been paid out of that payment, so the money was taken and must stay in the books")
