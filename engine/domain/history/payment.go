package history

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// Payment is a row of a case's cash book, together with what has happened to it. A row is never removed. Whatever
// changes its amount or its time is listed in Changes.
type Payment struct {
	casefile.Payment
	// At is when the money moved. It equals Entered, unless somebody other than TakenBy has confirmed another time.
	At time.Time
	// Recorded is the amount as it was entered. Amount is the part of it that still counts.
	Recorded int64
	// Added is the correction that added the row, or the approval of a refund. It is nil for any other row.
	Added *PaymentChange
	// Changes lists what has happened to the row since, oldest first.
	Changes []PaymentChange
}

// IsRefund reports whether the row records money that was given back.
func (p *Payment) IsRefund() bool { return p.Recorded < 0 }

// PaymentChange is a correction or an undo that added a payment, moved it to another time, reduced it, or voided its
// case.
type PaymentChange struct {
	// Entry is the entry as it was written. Its kind says what happened, such as [journal.Reopened].
	Entry *journal.Entry
	// By is who asked for the change, and ConfirmedBy is the head who confirmed it. They are equal if a head without a
	// superior acted alone. ConfirmedBy is "" if nobody had to confirm the change.
	By, ConfirmedBy string
	// Less is the amount that no longer counts. It is 0 for a move, and for a void that leaves the payment counted.
	Less int64
	// From and To are the payment's times before and after a move. They are zero for other changes.
	From, To time.Time
}

// IsMove reports whether the change gave the payment another time.
func (c *PaymentChange) IsMove() bool { return !c.From.IsZero() }

// Times returns every time that the payment has had, the present one last.
func (p *Payment) Times() (times []time.Time) {
	for _, change := range p.Changes {
		if change.IsMove() {
			times = append(times, change.From)
		}
	}
	return append(times, p.At)
}

// Payments returns the case's payments and refunds in the order of their entry, including those that no longer count.
// The caller must not modify them.
func (h *History) Payments() []Payment { return h.payments }

// Paid returns the sum of the case's rows, and the time of its latest payment that counts. Both are zero if there is
// no such row.
func (h *History) Paid() (amount int64, at time.Time) {
	for i := range h.payments {
		payment := &h.payments[i]
		amount += payment.Amount
		if payment.Amount > 0 {
			at = calendar.Later(at, payment.At)
		}
	}
	return amount, at
}

// PaymentsUndoneBy returns the amount that entry seq, such as a void, took out of the case's payments.
func (h *History) PaymentsUndoneBy(seq int64) (amount int64) {
	for i := range h.payments {
		for _, change := range h.payments[i].Changes {
			if change.Entry.Seq == seq {
				amount += change.Less
			}
		}
	}
	return amount
}

// StatedTime returns the time that payment would take if somebody other than its taker confirmed correction now, or
// zero if its time would stay.
func (h *History) StatedTime(payment *Payment, correction *journal.Correction) time.Time {
	return payment.timeAfter(correction, h.Case.PaymentsToDate(h.Machine, h.Calendar.Zone(), correction))
}

// timeAfter returns the time that p takes by correction, which dates the given payments, or zero if its time stays.
// Nothing is paid before the application is received, so a later receipt moves an earlier payment in any case.
func (p *Payment) timeAfter(correction *journal.Correction, dated []journal.DatedPayment) (stated time.Time) {
	if i := slices.IndexFunc(dated, func(d journal.DatedPayment) bool { return d.Payment == p.Of }); i >= 0 {
		stated = dated[i].At
	} else if statesReceipt(correction) && correction.Supply == 0 && p.At.Before(correction.Stated) {
		stated = correction.Stated
	}
	if p.Amount == 0 || stated.After(p.Entered) || stated.Equal(p.At) {
		return time.Time{}
	}
	return stated
}

func statesReceipt(correction *journal.Correction) bool {
	return journal.HasEffect(correction.Event, journal.MovesReceipt|journal.MovesResult)
}

// IsInQuestion reports whether a correction that awaits confirmation may change the amount or the day of payment.
func (h *History) IsInQuestion(payment *Payment) bool {
	pending := h.Case.Pending
	if pending == nil || payment.Amount == 0 {
		return false
	}
	stated := h.StatedTime(payment, &pending.Correction)
	changesDay := !stated.IsZero() && h.Calendar.DateOf(stated) != h.Calendar.DateOf(payment.At)
	isNamed := pending.Payment == 0 || pending.Payment == payment.Seq
	return changesDay || pending.NotPaid || (isNamed && journal.FindFieldValue(pending.Data, procedure.FeePaid) != nil)
}

// notePayments records what e did to the case's cash book. Call it after e has been applied to h.Case.
func (h *History) notePayments(e *journal.Entry) {
	for i, row := range h.Case.Payments {
		if i == len(h.payments) { // an entry adds at most one row
			h.addPayment(row, e)
			continue
		}

		payment := &h.payments[i]
		change := newPaymentChange(e)
		change.Less = payment.Amount - row.Amount
		switch {
		case change.Less > 0, e.Kind == journal.Voided && payment.Amount > 0:
			payment.Changes = append(payment.Changes, change)
		case change.Less < 0: // before edition 11, e could undo a transition that had lowered the total
			payment.Changes = slices.DeleteFunc(payment.Changes, func(undone PaymentChange) bool {
				return undone.Entry.IsTransition() && undone.Entry.Seq >= e.TakesBack
			})
		}
		payment.Payment = row
	}

	if e.HasEffect(journal.MovesReceipt|journal.MovesResult|journal.ReplacesValues) && e.Rules.KeepsPayments() {
		h.datePayments(e)
	}
}

// addPayment appends row, which e has added to the cash book. An amount that a correction adds to a payment counts on
// that payment's day. If there is no such payment, the requester held the money by the time of the request.
func (h *History) addPayment(row casefile.Payment, e *journal.Entry) {
	added := Payment{Payment: row, At: row.Entered, Recorded: row.Amount}
	switch {
	case e.Kind == journal.Refunded:
		if approval := lastRecordOf(h.Entries, func(e *journal.Entry) bool { return e.Kind == journal.RefundApproved }); approval != nil {
			added.Added = new(newPaymentChange(approval))
		}
	case e.Kind != journal.Corrected:
	case row.Of != row.Seq:
		added.Added = new(newPaymentChange(e))
		for _, completed := range slices.Backward(h.payments) {
			if completed.Of == row.Of {
				added.moveTo(completed.At, e)
				break
			}
		}
	default:
		added.Added = new(newPaymentChange(e))
		if request := e.Correction.Request; request > 0 && e.Rules.KeepsPayments() {
			added.moveTo(h.Entries[request-1].At, e)
		}
	}
	h.payments = append(h.payments, added)
}

func newPaymentChange(e *journal.Entry) PaymentChange {
	change := PaymentChange{Entry: e, By: e.Actor}
	if correction := e.Correction; correction != nil {
		change.By = correction.By
		if correction.Request > 0 || correction.Alone {
			change.ConfirmedBy = e.Actor
		}
	}
	return change
}

// moveTo gives p the time at, which e states. An earlier time needs the confirmation of somebody other than the taker,
// because otherwise a clerk could move today's cash into a day that is closed.
func (p *Payment) moveTo(at time.Time, e *journal.Entry) {
	change := newPaymentChange(e)
	isWitnessed := change.ConfirmedBy != "" && change.ConfirmedBy != p.TakenBy
	// Before edition 11, a corrected amount always counted on the day of the payment. Those days keep their totals.
	isOfOldBooks := e.Kind == journal.Corrected && !e.Rules.KeepsPayments()
	if at.Equal(p.At) || (at.Before(p.At) && !isWitnessed && !isOfOldBooks) {
		return
	}

	change.From, change.To = p.At, at
	p.At = at
	p.Changes = append(p.Changes, change)
}

// datePayments moves the payments whose time e corrects.
func (h *History) datePayments(e *journal.Entry) {
	dated := e.Correction.Dated
	if !e.Rules.KeepsCashBook() && len(h.payments) > 0 {
		dated = h.datedByEdition11(e)
	}
	for i := range h.payments {
		if at := h.payments[i].timeAfter(e.Correction, dated); !at.IsZero() {
			h.payments[i].moveTo(at, e)
		}
	}
}

// datedByEdition11 returns the payments that e moved without saying so: that of each transition whose time it corrects,
// or else the latest.
func (h *History) datedByEdition11(e *journal.Entry) (dated []journal.DatedPayment) {
	correction := e.Correction
	if correction.Event == journal.EventCorrect {
		return []journal.DatedPayment{{Payment: h.Case.LatestPayment().Of, At: correction.Stated}}
	}
	if !correction.Ready.IsZero() {
		dated = append(dated, journal.DatedPayment{Payment: h.Case.ResultTransition(h.Machine).Seq, At: correction.Ready})
	}
	return append(dated, journal.DatedPayment{Payment: cmp.Or(correction.Supply, 1), At: correction.Stated})
}

// UnsettledFee describes a result that was handed over although its fee was not simply paid.
type UnsettledFee struct {
	// HandedOver is when the result was handed over, and By is the actor who did that.
	HandedOver time.Time
	By         string
	// Due is the fee, and Paid is what has been paid so far. If they are equal, the fee was waived or set by an officer.
	Due, Paid int64
}

// UnsettledFee reports whether the case's result was handed over with a fee that is unpaid, paid in part, overpaid or
// waived. That can be told only if the case or its procedure gives the fee as a number.
func (h *History) UnsettledFee() (UnsettledFee, bool) {
	c := h.Case
	if c.Outcome != procedure.Done || h.Machine == nil || !h.Machine.TakesPayments() {
		return UnsettledFee{}, false
	}

	// A child case's fee is usually taken in its parent, so the procedure's amount says nothing about it.
	due, isKnown := h.Machine.FixedFee()
	isKnown = isKnown && c.Parent.Case == ""
	isWaived := false
	if fee := journal.FindFieldValue(c.Data, procedure.FeeDue); fee != nil {
		due, isKnown = fee.Value.Int, fee.Value.Type == procedure.Money
		isWaived = due == 0 || fee.Source == journal.Replaced
	}
	paid := max(c.TotalPaid(), due-c.OwedOf(due)) // a later refund does not make the fee unpaid
	if !isKnown || (due == paid && !isWaived) {
		return UnsettledFee{}, false
	}

	ending := h.FinalEntry()
	return UnsettledFee{cmp.Or(h.HandedOver(), ending.At), ending.Actor, due, paid}, true
}
