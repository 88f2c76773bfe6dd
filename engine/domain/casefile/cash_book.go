package casefile

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// This file keeps a case's cash book: one row for each movement of money. [Case.book] writes every row, whether a
// transition, a payment of its own, a refund or a correction brings it about. Package history adds who changed a row.

// Payment is one row of a case's cash book. An amount that was copied from another case has no row, because the money
// was taken there.
type Payment struct {
	// Seq is the sequence number of the entry that added the row, and Entered is the time of that entry.
	Seq     int64
	Entered time.Time
	// Of equals Seq, unless a correction added the row to a payment that had been entered too low. It is then the Seq of
	// that payment, whose taker and time the row shares.
	Of int64
	// TakenBy is the actor who handled the money. If that is a program, Service is its name.
	TakenBy, Service string
	// Amount is what still counts. It is negative for a refund, and 0 for a payment that was cancelled.
	Amount int64

	at         time.Time // Entered, or the time that a correction's Dated gave
	isOwnEntry bool      // the money has an entry of its own, so undoing a transition leaves it alone
	isUndone   bool      // the row was cancelled together with its transition
}

// cashBook is what a case knows about its money. Unlike the rest of the case, it survives the restoring of a snapshot.
type cashBook struct {
	rows     *cashRows
	carried  int64 // what was paid in the application's earlier cases, before a transfer or a void
	refunded int64 // the sum of the refunds that were paid out
	approved int64 // the refund that a head has approved and that nobody has paid out yet, or 0

	// A refund that is approved after the case has ended leaves no debt, until the case is reopened. remits says that of
	// approved, and remitted is the part of the fee that such refunds have given back.
	remits   bool
	remitted int64
}

// Payments yields the rows of the case's cash book, the latest first. Each comes with the number of earlier rows.
func (c *Case) Payments(yield func(int, Payment) bool) { c.Fold.cash.rows.backward(yield) }

// NumPayments returns the number of rows in the case's cash book.
func (c *Case) NumPayments() int { return c.Fold.cash.rows.len() }

// Payment returns the row that entry seq added, or the zero Payment.
func (c *Case) Payment(seq int64) Payment {
	return c.lastPayment(func(row Payment) bool { return row.Seq == seq })
}

// LatestPayment returns the last row that still counts and is no refund, or the zero Payment.
func (c *Case) LatestPayment() Payment {
	return c.lastPayment(func(row Payment) bool { return row.Amount > 0 })
}

func (c *Case) lastPayment(matches func(Payment) bool) Payment {
	for _, row := range c.Payments {
		if matches(row) {
			return row
		}
	}
	return Payment{}
}

// IsTaker reports whether person has taken a payment in the case.
func (c *Case) IsTaker(person string) bool {
	return c.lastPayment(func(row Payment) bool { return row.Amount > 0 && row.TakenBy == person }).Seq > 0
}

// Refunded returns the sum of the refunds that were paid out in the case.
func (c *Case) Refunded() int64 { return c.Fold.cash.refunded }

// ApprovedRefund returns the refund that a head has approved and that nobody has paid out yet, or 0.
func (c *Case) ApprovedRefund() int64 { return c.Fold.cash.approved }

// Refundable returns the most that the case can give back. What was paid in the application's earlier cases counts,
// unless this case was voided as a duplicate. A transferred case can give back nothing.
func (c *Case) Refundable() int64 {
	held := c.Fold.cash.carried
	if c.IsDuplicate() {
		held = 0
	}
	for _, row := range c.Payments {
		held += row.Amount
	}
	if c.IsTransferred() {
		return 0
	}
	return max(min(held, c.TotalPaid()), 0)
}

// PaidInTransitionsSince returns the amount that undoing the transitions from entry seq onwards would cancel.
func (c *Case) PaidInTransitionsSince(seq int64) (amount int64) {
	for _, row := range c.Payments {
		if row.goesWith(seq) {
			amount += row.Amount
		}
	}
	return amount
}

// goesWith reports whether undoing the transitions from entry seq onwards cancels p.
func (p Payment) goesWith(seq int64) bool { return p.Of >= seq && !p.isOwnEntry }

// moneyBefore is what [Case.book] must know about the case as it was before an entry.
type moneyBefore struct {
	cash    cashBook
	total   int64
	paidSeq int64
}

func (c *Case) money() moneyBefore { return moneyBefore{c.Fold.cash, c.TotalPaid(), c.Fold.paidSeq} }

// book updates the cash book for e, which has been applied to the rest of c.
func (c *Case) book(e *journal.Entry, before moneyBefore) {
	restored := c.Fold.cash.rows
	cash := &c.Fold.cash
	*cash = before.cash
	if e.Kind == journal.Opened {
		before.total, cash.carried = c.Predecessor.Paid, c.Predecessor.Paid
		if e.OpensSuccessor() {
			cash.carried = c.TotalPaid()
		}
	}
	increase := c.TotalPaid() - before.total

	switch isUndo := e.Kind == journal.TakenBack || e.Kind == journal.Reopened; {
	case e.MovesMoney():
		c.bookOwnEntry(e)
	case e.Kind == journal.RefundApproved:
		cash.approved, cash.remits = e.Correction.Amount, c.Ended()
	case isUndo && e.Rules.KeepsCashBook():
		c.bookUndo(e, before)
	case isUndo && increase > 0:
		cash.giveBack(restored.oldestFirst(), increase)
	case isUndo:
		cash.reduce(-increase, true, func(row Payment) bool { return row.Seq >= e.TakesBack })
	case e.Kind == journal.Voided && e.UndoesPayment():
		cash.cancel(false, func(Payment) bool { return true })
	case e.ReturnsFee() && e.Rules.KeepsCashBook():
		c.bookReturned(c.Child(e.Child.ID))
	case !e.RecordsFee():
	case increase < 0:
		named := cmp.Or(e.Correction, &journal.Correction{}).Payment
		cash.reduce(-increase, false, func(row Payment) bool { return named == 0 || row.Seq == named })
	case increase > 0 && e.Kind == journal.Corrected:
		c.bookOmitted(e, increase)
	case increase > 0:
		cash.add(newPayment(e, increase))
	}

	if !c.Ended() {
		cash.remits, cash.remitted = false, 0
	}
	if c.TotalPaid() < before.total {
		cash.approved = 0 // the head approved it for money that the case no longer holds
	}
	if e.Correction != nil {
		cash.date(e.Correction.Dated)
	}
	c.noteCover(e, before.total)
}

func newPayment(e *journal.Entry, amount int64) Payment {
	return Payment{
		Seq: e.Seq, Entered: e.At, Of: e.Seq, TakenBy: e.Actor, Service: e.Service, Amount: amount,
		at: e.At, isOwnEntry: e.MovesMoney(),
	}
}

// bookOwnEntry applies a Paid or Refunded entry, whose only value is the fee as of that payment.
func (c *Case) bookOwnEntry(e *journal.Entry) {
	c.setTotalPaid(c.TotalPaid() + e.Amount)
	for _, fee := range e.Data {
		c.Data = withValue(c.Data, fee)
	}
	c.Fold.paidSeq = e.Seq
	c.Fold.MinExpect = e.Seq // a form that was filled in earlier may hold a total without this amount

	c.Fold.cash.add(newPayment(e, e.Amount))
	if e.Kind == journal.Refunded {
		c.Fold.cash.refunded -= e.Amount
		c.Fold.cash.approved = 0
		if c.Fold.cash.remits {
			c.Fold.cash.remitted += c.partOfFee(-e.Amount)
		}
	}
}

// partOfFee returns how much of refund, which has just been paid out, was no overpayment.
func (c *Case) partOfFee(refund int64) int64 {
	if c.Value(procedure.FeeDue).Type != procedure.Money {
		return refund
	}
	return min(refund, c.Owed())
}

// bookReturned adds to the total that child has just returned what was paid in c without the child's knowledge.
// child is nil if the total came from c's parent.
func (c *Case) bookReturned(child *Child) {
	if child == nil || child.IsSteps { // the values of steps arrive with a transition
		return
	}

	wasSent := journal.FindFieldValue(child.SentData, procedure.FeePaid) != nil
	total := c.Value(procedure.FeePaid).Int
	if !wasSent {
		total += c.Fold.cash.carried
	}
	for _, row := range c.Payments {
		if !wasSent || row.Seq > child.Requested {
			total += row.Amount
		}
	}
	c.Data = withValue(c.Data, c.TotalPaidValue(total-c.TotalPaid()))
}

// bookOmitted adds the amount by which the correction e raises the total. If there is no payment that it was left out
// of, the requester held the money.
func (c *Case) bookOmitted(e *journal.Entry, amount int64) {
	completed := c.Payment(e.Correction.Payment)
	if !e.Rules.KeepsCashBook() {
		completed = c.lastPayment(func(Payment) bool { return true })
	}

	row := newPayment(e, amount)
	row.TakenBy, row.Service = e.Correction.By, ""
	if completed.Seq > 0 && !completed.isUndone {
		row = completed
		row.Seq, row.Entered, row.Amount = e.Seq, e.At, amount
	}
	c.Fold.cash.add(row)
}

// bookUndo handles an entry that has restored a snapshot. The snapshot lacks the money that has moved since, so bookUndo
// sets the total again, less the payments that e cancels.
func (c *Case) bookUndo(e *journal.Entry, before moneyBefore) {
	if before.paidSeq < e.TakesBack {
		return
	}

	total := before.total
	if e.Kind == journal.TakenBack || e.UndoesPayment() {
		total -= c.PaidInTransitionsSince(e.TakesBack)
		c.Fold.cash.cancel(true, func(row Payment) bool { return row.goesWith(e.TakesBack) })
	}
	if total != c.TotalPaid() {
		c.setTotalPaid(total)
		c.Fold.paidSeq = before.paidSeq
	}
}

func (b *cashBook) add(row Payment) { b.rows = b.rows.with(row) }

// reduce takes amount off the payments that match, the latest first. isUndo says that their transitions are undone.
func (b *cashBook) reduce(amount int64, isUndo bool, matches func(Payment) bool) {
	b.rows = b.rows.changed(func(_ int, row Payment) Payment {
		if amount > 0 && row.Amount > 0 && matches(row) {
			less := min(amount, row.Amount)
			amount -= less
			row.Amount -= less
			row.isUndone = row.isUndone || isUndo
		}
		return row
	})
}

func (b *cashBook) cancel(isUndo bool, matches func(Payment) bool) {
	b.reduce(math.MaxInt64, isUndo, matches)
}

// giveBack returns up to amount to the rows, as far as they had more in restored. Before edition 11 a transition could
// lower the total, and then be undone.
func (b *cashBook) giveBack(restored []Payment, amount int64) {
	rows := b.rows.oldestFirst()
	for i := range restored {
		more := min(max(restored[i].Amount-rows[i].Amount, 0), amount)
		amount -= more
		rows[i].Amount += more
	}
	b.rows = b.rows.changed(func(i int, _ Payment) Payment { return rows[i] })
}

func (b *cashBook) date(payments []journal.DatedPayment) {
	for _, dated := range payments {
		b.rows = b.rows.changed(func(_ int, row Payment) Payment {
			if row.Of == dated.Payment {
				row.at = dated.At
			}
			return row
		})
	}
}

// PaymentsToDate returns the payments that correction would give another time, in a case that runs m. It does not check
// who confirms the correction.
//
// A corrected time of receipt or of the result concerns the payment of that transition. If the transition has none, it
// concerns the payment that the clerk entered separately on the same day: the first for a receipt, and the last for a
// result.
func (c *Case) PaymentsToDate(
	m *procedure.Machine, zone calendar.Zone, correction *journal.Correction,
) (dated []journal.DatedPayment) {
	add := func(row Payment, at time.Time) {
		isListed := slices.ContainsFunc(dated, func(other journal.DatedPayment) bool { return other.Payment == row.Of })
		if row.Amount != 0 && !isListed && !at.IsZero() && !at.After(row.Entered) {
			dated = append(dated, journal.DatedPayment{Payment: row.Of, At: at})
		}
	}
	enteredWith := func(seq int64, at time.Time) []Payment {
		rows := slices.DeleteFunc(c.Fold.cash.rows.oldestFirst(), func(row Payment) bool { return row.Amount <= 0 })
		if i := slices.IndexFunc(rows, func(row Payment) bool { return row.Of == seq }); i >= 0 {
			return rows[i : i+1]
		}
		return slices.DeleteFunc(rows, func(row Payment) bool {
			return !row.isOwnEntry || zone.DateOf(c.Payment(row.Of).Entered) != zone.DateOf(at)
		})
	}

	if correction.Event == journal.EventCorrect {
		add(c.Payment(correction.Payment), correction.Stated)
	}
	if correction.PaidAtStated == journal.Yes {
		if rows := enteredWith(c.receiptAt(correction.Stated)); len(rows) > 0 {
			add(rows[0], correction.Stated)
		}
	}
	if correction.PaidAtReady == journal.Yes {
		if rows := enteredWith(c.handOver(m, correction.Request)); len(rows) > 0 {
			add(rows[len(rows)-1], correction.Ready)
		}
	}
	return dated
}

// receiptAt returns the entry, and its time, that recorded the application or the supplement which is said to have
// arrived at stated.
func (c *Case) receiptAt(stated time.Time) (seq int64, entered time.Time) {
	for _, supply := range c.Fold.Supplies {
		if stated.After(c.Opened) && !stated.Before(supply.Awaited) && !stated.After(supply.Entered) {
			return supply.Seq, supply.Entered
		}
	}
	return 1, c.Opened
}

// handOver returns the entry, and its time, that ended the case before the entry request, or else that issued its
// result. request is 0 for a correction that has yet to be requested.
func (c *Case) handOver(m *procedure.Machine, request int64) (seq int64, entered time.Time) {
	if ending := c.EndingSeq(); ending > 0 && (request == 0 || ending < request) {
		return ending, c.StepTimer.Stopped
	}
	result := c.ResultTransition(m)
	return result.Seq, result.At
}
