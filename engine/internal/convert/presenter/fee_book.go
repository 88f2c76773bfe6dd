package presenter

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/view"
)

// FeeBook collects the book of fees of a period, case by case.
type FeeBook struct {
	// Days is the period.
	Days view.TimeRange

	district    *District
	first, last calendar.Date
	takenBy     string // the officer to whom the book is narrowed, or ""
	rows        []feeRow
	unsettled   []unsettledRow
}

type feeRow struct {
	view.Payment
	at        time.Time
	taker     string // the ID of the actor who handled the money
	procedure string // the procedure's name, which stays the same when its title changes
}

type unsettledRow struct {
	view.UnsettledFee
	at time.Time
}

// FeeBook returns an empty book of fees for the days from first to last. Unless takenBy is "", the book has only the
// money that this officer handled, and the results that they handed over.
func (d *District) FeeBook(first, last calendar.Date, takenBy string) *FeeBook {
	days := view.TimeRange{From: d.Calendar().Midnight(first), Until: d.Calendar().Midnight(last + 1)}
	return &FeeBook{Days: days, district: d, first: first, last: last, takenBy: takenBy}
}

// Add adds what concerns the book in c, whose applicant is payer. c.History must be loaded.
func (b *FeeBook) Add(c *Case, payer string) {
	isOfBook := func(actor string) bool { return b.takenBy == "" || b.takenBy == actor }
	for _, payment := range c.History.Payments() {
		if isOfBook(payment.TakenBy) && slices.ContainsFunc(payment.Times(), b.Days.Contains) {
			row := feeRow{c.payment(&payment), payment.At, payment.TakenBy, c.File.Procedure}
			row.Payer = payer
			b.rows = append(b.rows, row)
		}
	}

	if fee, ok := c.History.UnsettledFee(); ok && isOfBook(fee.By) && b.Days.Contains(fee.HandedOver) {
		row := unsettledRow{c.unsettledFee(fee), fee.HandedOver}
		row.Payer = payer
		b.unsettled = append(b.unsettled, row)
	}
}

// View returns the finished book.
func (b *FeeBook) View() *view.FeeBook {
	d := b.district
	zone := d.Calendar().Zone()
	book := &view.FeeBook{Period: d.tr("Payments taken on %s", zone.FormatDate(b.first))}
	if b.last != b.first {
		book.Period = d.tr("Payments taken from %s to %s", zone.FormatDate(b.first), zone.FormatDate(b.last))
	}
	if b.takenBy != "" {
		book.Taker = d.OfficerAt(b.takenBy, b.Days.Until)
	}

	slices.SortStableFunc(b.rows, func(x, y feeRow) int {
		return cmp.Or(x.at.Compare(y.at), cmp.Compare(x.Number, y.Number))
	})
	var counted []feeRow
	var total, refunds, elsewhere int64
	for _, row := range b.rows {
		if !b.Days.Contains(row.at) {
			book.Elsewhere = append(book.Elsewhere, row.Payment)
			elsewhere += row.Amount.Value
			continue
		}
		counted = append(counted, row)
		book.Payments = append(book.Payments, row.Payment)
		total += row.Amount.Value
		refunds += min(row.Amount.Value, 0)
	}
	book.Total, book.Refunds, book.ElsewhereTotal = d.amount(total), d.amount(refunds), d.amount(elsewhere)
	b.addSubtotals(book, counted)

	slices.SortFunc(b.unsettled, func(x, y unsettledRow) int {
		return cmp.Or(x.at.Compare(y.at), cmp.Compare(x.Number, y.Number))
	})
	for _, row := range b.unsettled {
		book.Unsettled = append(book.Unsettled, row.UnsettledFee)
	}
	return book
}

func (b *FeeBook) addSubtotals(book *view.FeeBook, rows []feeRow) {
	// groupOf returns the key by which a row is grouped and sorted, and the heading of its subtotal.
	subtotals := func(groupOf func(row *feeRow) (string, view.FeeSubtotal)) (list []view.FeeSubtotal) {
		byKey := map[string]view.FeeSubtotal{}
		for i := range rows {
			key, subtotal := groupOf(&rows[i])
			subtotal.Amount = b.district.amount(byKey[key].Amount.Value + rows[i].Amount.Value)
			byKey[key] = subtotal
		}
		for _, key := range slices.Sorted(maps.Keys(byKey)) {
			list = append(list, byKey[key])
		}
		return list
	}

	book.ByDay = subtotals(func(row *feeRow) (string, view.FeeSubtotal) {
		return row.Day.String(), view.FeeSubtotal{Title: row.DayText}
	})
	book.ByProcedure = subtotals(func(row *feeRow) (string, view.FeeSubtotal) {
		return row.procedure, view.FeeSubtotal{Title: row.Procedure}
	})
	book.ByTaker = subtotals(func(row *feeRow) (string, view.FeeSubtotal) {
		if !journal.IsOfficer(row.taker) { // each program has a subtotal of its own
			return row.taker + " " + row.TakenBy, view.FeeSubtotal{Title: row.TakenBy}
		}
		return row.taker, view.FeeSubtotal{Title: row.TakenBy, Officer: row.taker}
	})
}

func (c *Case) unsettledFee(fee history.UnsettledFee) view.UnsettledFee {
	row := view.UnsettledFee{
		DayText: c.dayOf(fee.HandedOver), By: c.actor(c.History.FinalEntry().Entry),
		Number: c.Number, Procedure: c.Machine.Title.In(c.Lang), Due: c.amount(fee.Due), Paid: c.amount(fee.Paid),
	}
	switch {
	case fee.Paid > fee.Due:
		row.Remark = c.tr("Overpaid by %s", c.amount(fee.Paid-fee.Due).Text)
	case fee.Due == 0:
		row.Remark = c.tr("fee::Waived")
	case fee.Paid == 0:
		row.Remark = c.tr("fee::Unpaid")
	case fee.Paid < fee.Due:
		row.Remark = c.tr("Paid in part; %s is still owed", c.amount(fee.Due-fee.Paid).Text)
	default:
		row.Remark = c.tr("An officer replaced the computed fee")
	}
	return row
}

// payment puts one of the case's payments into words.
func (c *Case) payment(payment *history.Payment) view.Payment {
	row := view.Payment{
		Day:       c.Calendar().DateOf(payment.At),
		DayText:   c.dayOf(payment.At),
		TimeText:  c.Calendar().Zone().Format(payment.At, "15:04"),
		Number:    c.Number,
		Procedure: c.Machine.Title.In(c.Lang),
		TakenBy:   c.OfficerAt(payment.TakenBy, payment.Entered),
		Amount:    c.amount(payment.Amount),
	}
	if payment.TakenBy == journal.Program {
		row.TakenBy = cmp.Or(payment.Service, c.tr("program"))
	}
	if entry := c.History.Entries[payment.Seq-1].Recorded; entry.Kind == journal.Paid && !entry.Reason.IsZero() {
		row.Reference = c.reasons()[entry.Seq]
	}
	switch {
	case payment.Added == nil:
	case payment.IsRefund():
		row.Notes = append(row.Notes, c.withAuthor(c.tr("fee::Refund"), payment.Added))
	case payment.Added.By != payment.TakenBy && payment.Added.By != payment.Added.ConfirmedBy:
		requester := c.OfficerAt(payment.Added.By, payment.Entered)
		what := c.tr("Correction of an amount that was entered too low, at the request of %s", requester)
		row.Notes = append(row.Notes, c.withAuthor(what, payment.Added))
	default:
		row.Notes = append(row.Notes, c.withAuthor(c.tr("Correction of an amount that was entered too low"), payment.Added))
	}
	for i := range payment.Changes {
		if note := c.paymentNote(payment, &payment.Changes[i]); note != "" {
			row.Notes = append(row.Notes, note)
		}
	}
	if c.History.IsInQuestion(payment) {
		row.Notes = append(row.Notes, c.tr("Waiting for confirmation: %s.", c.pendingPaymentChange()))
	}
	return row
}

// pendingPaymentChange says what the pending correction would do to the case's payments.
func (c *Case) pendingPaymentChange() string {
	pending := c.File.Pending
	if total := journal.FindFieldValue(pending.Data, procedure.FeePaid); total != nil {
		corrected := total.Value.Int
		if pending.Amount != 0 { // more may have been paid since the request
			corrected = c.File.TotalPaid() + pending.Amount
		}
		return c.tr("the case's total is corrected to %s", c.amount(corrected).Text)
	}
	return cmp.Or(c.paymentMoves(&pending.Correction), c.tr("the fee was recorded by mistake"))
}

// paymentNote returns a sentence that says how change affected payment, and who answers for that. It returns "" if the
// payment only moved within its day.
func (c *Case) paymentNote(payment *history.Payment, change *history.PaymentChange) string {
	less := c.amount(change.Less).Text
	var what string
	switch entry := change.Entry; {
	case change.IsMove() && c.dayOf(change.From) == c.dayOf(change.To):
		return ""
	case change.IsMove() && change.From.Equal(payment.Entered):
		what = c.tr("Entered later, on %s", c.dayOf(payment.Entered))
	case change.IsMove():
		what = c.tr("Moved from %s to %s", c.dayOf(change.From), c.dayOf(change.To))
	case entry.HasEffect(journal.CancelsCase) && change.Less == 0:
		what = c.tr("Case voided, but the money was taken and still counts")
	case entry.HasEffect(journal.CancelsCase):
		what = c.tr("Case voided, and %s does not count", less)
	case entry.HasEffect(journal.OpensAgain):
		what = c.tr("Case reopened, and %s does not count", less)
	case entry.Kind == journal.TakenBack:
		what = c.tr("Action taken back, and %s does not count", less)
	default:
		what = c.tr("Entered as %s, and corrected by %s less", c.amount(payment.Recorded).Text, less)
	}
	return c.withAuthor(what, change)
}

// withAuthor completes the sentence what with who answers for change.
func (c *Case) withAuthor(what string, change *history.PaymentChange) string {
	at := change.Entry.At
	if change.ConfirmedBy == "" || change.ConfirmedBy == change.By {
		return c.tr("%s (by %s alone, on %s).", what, c.actor(change.Entry), c.dayOf(at))
	}
	return c.tr("%s (confirmed by %s on %s).", what, c.actor(change.Entry), c.dayOf(at))
}
