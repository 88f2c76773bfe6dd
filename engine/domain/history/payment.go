package history

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// Payment is money that was taken in a case: one increase of the total in the field fee_paid. For example, a case that
// records 30 on Monday and 50 on Friday has the payments 30 and 20. An amount that was copied from another case is no
// payment.
//
// A payment is never removed. Whatever changes its amount or its time is listed in Changes.
type Payment struct {
	// Seq is the sequence number of the entry that recorded the payment, and Entered is the time of that entry.
	Seq     int64
	Entered time.Time
	// At is when the money was taken. It equals Entered, unless somebody other than TakenBy has confirmed another time.
	At time.Time
	// TakenBy is the actor who took the money. If that is a program, Service is its name.
	TakenBy, Service string
	// Recorded is the amount as it was entered, and Amount is the part of it that still counts.
	Recorded, Amount int64
	// Added is the correction that recorded the payment, or nil if a transition did.
	Added *PaymentChange
	// Changes lists what has happened to the payment since, oldest first.
	Changes []PaymentChange

	transition int64 // the entry whose confirmed time the payment takes
}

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

// paymentLedger is the state from which a [History] works out the payments, entry by entry.
type paymentLedger struct {
	list  []Payment
	total int64 // the case's TotalPaid after the last entry
}

// Payments returns the case's payments in the order of their entry, including those that no longer count. The caller
// must not modify them.
func (h *History) Payments() []Payment { return h.payments.list }

// Paid returns the sum of the case's payments that count, and the time of the latest of them. Both are zero if there
// is none.
func (h *History) Paid() (amount int64, at time.Time) {
	for i := range h.payments.list {
		if payment := &h.payments.list[i]; payment.Amount > 0 {
			amount += payment.Amount
			at = calendar.Later(at, payment.At)
		}
	}
	return amount, at
}

// PaymentsUndoneBy returns the amount that entry seq, such as a void, took out of the case's payments.
func (h *History) PaymentsUndoneBy(seq int64) (amount int64) {
	for i := range h.payments.list {
		for _, change := range h.payments.list[i].Changes {
			if change.Entry.Seq == seq {
				amount += change.Less
			}
		}
	}
	return amount
}

// StatedTime returns the time that payment takes if somebody other than its taker confirms correction, or zero if its
// time stays. That is the time stated for the latest payment itself, or for the transition that recorded a payment: the
// opening, a supplement or the result. Nothing is paid before the application is received, so a later receipt moves an
// earlier payment too.
func (h *History) StatedTime(payment *Payment, correction *journal.Correction) time.Time {
	var stated time.Time
	switch {
	case correction.Event == journal.EventCorrect:
		if payment.transition == h.payments.latest().transition {
			stated = correction.Stated
		}
	case correction.Event == journal.EventReopen: // it may state when the applicant came, but records no payment
	case !correction.Ready.IsZero() && payment.transition == h.Case.ResultTransition(h.Machine).Seq:
		stated = correction.Ready
	case payment.transition == cmp.Or(correction.Supply, 1), correction.Supply == 0 && payment.At.Before(correction.Stated):
		stated = correction.Stated
	}
	if payment.Amount == 0 || stated.After(payment.Entered) || stated.Equal(payment.At) {
		return time.Time{}
	}
	return stated
}

// IsInQuestion reports whether a correction that awaits confirmation may change the amount or the day of payment.
func (h *History) IsInQuestion(payment *Payment) bool {
	pending := h.Case.Pending
	if pending == nil || payment.Amount == 0 {
		return false
	}
	stated := h.StatedTime(payment, &pending.Correction)
	changesDay := !stated.IsZero() && h.Calendar.DateOf(stated) != h.Calendar.DateOf(payment.At)
	return changesDay || pending.NotPaid || journal.FindFieldValue(pending.Data, procedure.FeePaid) != nil
}

// latest returns the last payment that counts, or the zero Payment.
func (l *paymentLedger) latest() Payment {
	for _, payment := range slices.Backward(l.list) {
		if payment.Amount > 0 {
			return payment
		}
	}
	return Payment{}
}

// notePayments updates the payments for e. Call it after e has been applied to h.Case.
func (h *History) notePayments(e *journal.Entry) {
	ledger := &h.payments
	increase := h.Case.TotalPaid() - max(ledger.total, h.Case.Predecessor.Paid)
	ledger.total = h.Case.TotalPaid()

	switch {
	case e.HasEffect(journal.OpensAgain), e.Kind == journal.TakenBack:
		ledger.undo(e, increase)
	case e.HasEffect(journal.CancelsCase):
		ledger.void(e)
	case e.HasEffect(journal.MovesReceipt | journal.MovesResult), e.HasEffect(journal.ReplacesValues) && !e.RecordsFee():
		h.datePayments(e)
	case !e.RecordsFee():
	case increase < 0:
		ledger.reduce(e, -increase, 0)
	case increase > 0 && e.HasEffect(journal.ReplacesValues):
		h.addCorrectedPayment(e, increase)
	case increase > 0:
		ledger.list = append(ledger.list, newPayment(e, increase))
	}
}

func newPayment(e *journal.Entry, amount int64) Payment {
	return Payment{
		Seq: e.Seq, Entered: e.At, At: e.At, TakenBy: e.Actor, Service: e.Service,
		Recorded: amount, Amount: amount, transition: e.Seq,
	}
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
	if !e.Rules.KeepsPayments() { // the head was not shown the amount
		return
	}
	if e.Correction.Event == journal.EventCorrect && e.Correction.Stated.IsZero() {
		return
	}
	for i := range h.payments.list {
		payment := &h.payments.list[i]
		if at := h.StatedTime(payment, e.Correction); !at.IsZero() {
			payment.moveTo(at, e)
		}
	}
}

// addCorrectedPayment records the amount by which the correction e raises the total. The amount was left out of the
// latest payment, and so has its taker and its time. If there is no payment, the requester held the money by the time
// of the request.
func (h *History) addCorrectedPayment(e *journal.Entry, amount int64) {
	added := newPayment(e, amount)
	added.Added = new(newPaymentChange(e))

	if n := len(h.payments.list); n > 0 && !h.payments.list[n-1].isUndone() {
		last := &h.payments.list[n-1]
		added.TakenBy, added.Service, added.transition = last.TakenBy, last.Service, last.transition
		added.moveTo(last.At, e)
	} else {
		added.TakenBy, added.Service = e.Correction.By, ""
		if request := e.Correction.Request; request > 0 && e.Rules.KeepsPayments() {
			added.moveTo(h.Entries[request-1].At, e)
		}
	}
	h.payments.list = append(h.payments.list, added)
}

// isUndone reports whether the entry that recorded p has been taken back, or cancelled together with p.
func (p *Payment) isUndone() bool {
	return slices.ContainsFunc(p.Changes, func(change PaymentChange) bool { return change.Entry.TakesBack > 0 })
}

// reduce takes amount off the payments that were recorded from entry since onwards, the latest first.
func (l *paymentLedger) reduce(e *journal.Entry, amount, since int64) {
	for i := len(l.list) - 1; i >= 0 && amount > 0 && l.list[i].Seq >= since; i-- {
		payment := &l.list[i]
		change := newPaymentChange(e)
		change.Less = min(amount, payment.Amount)
		if change.Less == 0 {
			continue
		}

		amount -= change.Less
		payment.Amount -= change.Less
		payment.Changes = append(payment.Changes, change)
	}
}

// undo handles an entry that restores an earlier state of the case, and so changes its total by increase.
func (l *paymentLedger) undo(e *journal.Entry, increase int64) {
	if increase <= 0 {
		l.reduce(e, -increase, e.TakesBack)
		return
	}

	// Before edition 11, a transition could lower the total. Give back what the undone transitions took.
	for i := range l.list {
		payment := &l.list[i]
		payment.Changes = slices.DeleteFunc(payment.Changes, func(change PaymentChange) bool {
			isUndone := change.Entry.IsTransition() && change.Entry.Seq >= e.TakesBack
			if isUndone {
				payment.Amount += change.Less
			}
			return isUndone
		})
	}
}

// void marks the payments of a case that e voids, and cancels them if e says that no money was taken.
func (l *paymentLedger) void(e *journal.Entry) {
	for i := range l.list {
		payment := &l.list[i]
		if payment.Amount == 0 {
			continue
		}

		change := newPaymentChange(e)
		if e.UndoesPayment() {
			change.Less = payment.Amount
			payment.Amount = 0
		}
		payment.Changes = append(payment.Changes, change)
	}
}
