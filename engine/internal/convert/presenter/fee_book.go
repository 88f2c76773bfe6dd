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
	rows        []feeRow
}

type feeRow struct {
	view.Payment
	at        time.Time
	procedure string // the procedure's name, which stays the same when its title changes
}

// FeeBook returns an empty book of fees for the days from first to last.
func (d *District) FeeBook(first, last calendar.Date) *FeeBook {
	days := view.TimeRange{From: d.Calendar().Midnight(first), Until: d.Calendar().Midnight(last + 1)}
	return &FeeBook{Days: days, district: d, first: first, last: last}
}

// Add adds those payments of c that concern the period. c.History must be loaded.
func (b *FeeBook) Add(c *Case) {
	for _, payment := range c.History.Payments() {
		if slices.ContainsFunc(payment.Times(), b.Days.Contains) {
			b.rows = append(b.rows, feeRow{c.payment(&payment), payment.At, c.File.Procedure})
		}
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

	slices.SortStableFunc(b.rows, func(x, y feeRow) int {
		return cmp.Or(x.at.Compare(y.at), cmp.Compare(x.Number, y.Number))
	})
	var total, elsewhere int64
	subtotals := map[string]view.FeeSubtotal{}
	for _, row := range b.rows {
		if !b.Days.Contains(row.at) {
			book.Elsewhere = append(book.Elsewhere, row.Payment)
			elsewhere += row.Amount.Value
			continue
		}

		book.Payments = append(book.Payments, row.Payment)
		total += row.Amount.Value
		sum := subtotals[row.procedure].Amount.Value + row.Amount.Value
		subtotals[row.procedure] = view.FeeSubtotal{Procedure: row.Procedure, Amount: d.amount(sum)}
	}

	book.Total = d.amount(total)
	book.ElsewhereTotal = d.amount(elsewhere)
	for _, name := range slices.Sorted(maps.Keys(subtotals)) {
		book.ByProcedure = append(book.ByProcedure, subtotals[name])
	}
	return book
}

// payment puts one of the case's payments into words.
func (c *Case) payment(payment *history.Payment) view.Payment {
	row := view.Payment{
		Day:       c.Calendar().DateOf(payment.At),
		DayText:   c.dayOf(payment.At),
		Number:    c.Number,
		Procedure: c.Machine.Title.In(c.Lang),
		TakenBy:   c.OfficerAt(payment.TakenBy, payment.Entered),
		Amount:    c.amount(payment.Amount),
	}
	if payment.TakenBy == journal.Program {
		row.TakenBy = cmp.Or(payment.Service, c.tr("program"))
	}
	if payment.Added != nil {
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
		return c.tr("the case's total is corrected to %s", c.amount(total.Value.Int).Text)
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
