package presenter

import (
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Fee returns the case's fee as text for display. That is the amount that the office has set for this case or, if no
// amount is set, the procedure's general statement of its fee. Fee returns "" if there is neither.
func (c *Case) Fee() string {
	if due := c.textsOf(c.current().Data)[procedure.FeeDue]; due != "" {
		return c.written(procedure.FeeDue, due)
	}
	return procedure.ShownFee(c.Machine, c.Definition).In(c.Lang)
}

// unpaidFee returns [Case.Fee] if nothing has been paid, and otherwise the rest of the amount that the office has set.
// It returns "" if nothing is known to be owed.
func (c *Case) unpaidFee() string {
	if c.File.TotalPaid() == 0 {
		return c.Fee()
	}
	owed := c.owed()
	return textIf(owed > 0, c.amount(owed).Text)
}

// OutstandingFee returns the fee that the applicant may still have to pay. It returns "" once the fee is paid in full,
// the application is refused, or the case has ended.
func (c *Case) OutstandingFee() string {
	isWaived := c.File.Value(procedure.FeePaid).Type == procedure.Money && c.File.TotalPaid() == 0 &&
		c.File.Refunded() == 0 && c.current().Owed() == 0
	if isWaived || c.File.Ended() || c.History.RefusalInForce() != nil {
		return ""
	}
	return c.unpaidFee()
}

// overpaidText says by how much the payments exceed the fee, as they do after a cheaper version. It is "" if they do not.
func (c *Case) overpaidText() string {
	fee := c.current().Value(procedure.FeeDue)
	excess := c.File.Refundable() - fee.Int
	return textIf(fee.Type == procedure.Money && excess > 0, c.tr("%s more than the fee", c.amount(excess).Text))
}

// paidText says what the applicant has paid and when, as in "100,000 VND paid on 06/10/2026". It returns "" if nothing
// has been paid. c.History must be loaded.
func (c *Case) paidText() string {
	// Add up each day, because an amount that was corrected upwards was paid only once.
	byDay := map[calendar.Date]int64{}
	var parts, refunds []string
	for _, payment := range c.History.Payments() {
		if payment.Amount > 0 {
			byDay[c.Calendar().DateOf(payment.At)] += payment.Amount
		} else if payment.IsRefund() {
			refunds = append(refunds, c.tr("%s refunded on %s", c.amount(-payment.Amount).Text, c.dayOf(payment.At)))
		}
	}
	for _, day := range slices.Sorted(maps.Keys(byDay)) {
		parts = append(parts, c.tr("%s paid on %s", c.amount(byDay[day]).Text, c.Calendar().Zone().FormatDate(day)))
	}

	own, _ := c.History.Paid()
	if copied := c.File.TotalPaid() - own; copied > 0 && !c.File.Voided {
		parts = append(parts, c.tr("%s paid in another case", c.amount(copied).Text))
	}
	return joinClauses(append(parts, refunds...)...)
}

// joinClauses joins with semicolons those of clauses that are not empty. Only the first may begin with a capital.
func joinClauses(clauses ...string) (joined string) {
	for _, clause := range clauses {
		if joined != "" && clause != "" {
			joined, clause = strings.TrimSuffix(joined, ".")+"; ", i18n.Uncapitalise(clause)
		}
		joined += clause
	}
	return joined
}

// feeStatement returns what a receipt or a demand says about the fee: its amount, what was paid and when, and what is
// still owed. c.History must be loaded.
func (c *Case) feeStatement() string {
	paid, owed := c.paidText(), c.owed()
	return joinClauses(c.Fee(), paid, textIf(paid != "" && owed > 0, c.tr("%s is still owed", c.amount(owed).Text)))
}

// owed returns the part of the fee that has not been paid, as of c.Now. It is 0 unless the case or its procedure gives
// the fee as a number, and once the application is refused or withdrawn.
func (c *Case) owed() int64 { return c.owedAfterRefund(0) }

// owedAfterRefund is like [Case.owed], if amount were given back and had to be paid again.
func (c *Case) owedAfterRefund(amount int64) int64 {
	if c.File.Outcome == procedure.Withdrawn || (c.History != nil && c.History.RefusalInForce() != nil) {
		return 0
	}
	current := c.current()
	fee := current.Value(procedure.FeeDue)
	if fixed, ok := c.Machine.FixedFee(); ok && !fee.IsAmount() {
		return current.OwedOf(fixed + amount)
	}
	if fee.Type != procedure.Money {
		return 0
	}
	return current.OwedOf(fee.Int + amount)
}

// amountHelp returns the help text of the amount in the form of a payment or a refund. c.History must be loaded.
func (c *Case) amountHelp(event string) string {
	statement := c.feeStatement()
	help := textIf(statement != "", c.tr("Fee:")+" "+strings.TrimSuffix(statement, ".")+".")
	if event == journal.EventPay {
		help += " " + c.tr("Enter only what you are taking now.")
	}
	return strings.TrimSpace(help)
}

// markCancelledFee rewrites the amount paid in fields if the case's void has cancelled its payments, because a void
// leaves the case's values as they were. c.History must be loaded.
func (c *Case) markCancelledFee(fields []view.Value) {
	var cancelled int64
	for _, payment := range c.History.Payments() {
		for _, change := range payment.Changes {
			if change.Entry.HasEffect(journal.CancelsCase) {
				cancelled += change.Less
			}
		}
	}

	i := slices.IndexFunc(fields, func(field view.Value) bool { return field.Name == procedure.FeePaid })
	if i >= 0 && cancelled > 0 {
		fields[i].Value = c.tr("%s (%s was recorded, and then cancelled)", c.amount(0).Text, c.amount(cancelled).Text)
	}
}

// feeToCheck returns the fee of file with which a form compares the total that is entered as paid; see
// [view.FormField.FeeDue].
func (c *Case) feeToCheck(file *casefile.Case) string {
	isOwed := c.Machine.Formula(procedure.FeeDue) != nil && file.Owed() > 0
	return textIf(isOwed, c.textsOf(file.Data)[procedure.FeeDue])
}

// feeHelp returns the help text of the form field that records a payment. c.History must be loaded.
func (c *Case) feeHelp() string {
	if c.File.TotalPaid() > 0 {
		if owed := c.owed(); owed > 0 {
			return c.tr("%s. Take the %s that is still owed, and enter the total, %s.",
				c.paidText(), c.amount(owed).Text, c.Fee())
		}
		return c.tr("%s. Do not take it again. If more is paid, enter the new total.", c.paidText())
	}

	if fee, written := c.FeeToPay(); fee != nil {
		return c.tr("The fee due is %s.", written)
	}
	stated := c.Fee()
	return textIf(stated != "", c.tr("Fee:")+" "+stated+".")
}

// feeNotes returns what the case's row in the logbook says about its fee. c.History must be loaded.
func (c *Case) feeNotes() (notes []string) {
	if paid := c.paidText(); paid != "" {
		notes = append(notes, c.tr("Fee:")+" "+paid)
	} else if c.File.Value(procedure.FeePaid).Type == procedure.Money && len(c.History.Payments()) == 0 && !c.File.Voided {
		notes = append(notes, c.tr("Fee:")+" "+c.amount(0).Text) // the clerk has said that nothing was taken
	}
	isDone := c.File.Outcome == procedure.Done && !c.File.Voided
	if owed := c.File.Owed(); owed > 0 && isDone && c.Machine.Field(procedure.FeePaid) != nil {
		notes = append(notes, i18n.Capitalise(c.tr("%s of the fee due is not recorded as paid", c.amount(owed).Text)))
	}
	for _, payment := range c.History.Payments() {
		if payment.Amount == 0 {
			notes = append(notes, c.tr("Fee:")+" "+c.amount(payment.Recorded).Text+" ("+c.tr("not in the total")+")")
		}
	}
	return notes
}

// PaymentWarning returns what the replacement of this voided case must be told about its payments, or "" if there were
// none. c.History must be loaded.
func (c *Case) PaymentWarning() string {
	if paid, at := c.History.Paid(); paid > 0 {
		return c.tr("%s was paid on %s in the voided case %s, and stays in the books there. Do not take it again",
			c.amount(paid).Text, c.dayOf(at), c.Number)
	}
	payments := c.History.Payments()
	if len(payments) == 0 || c.File.Refunded() > 0 {
		return ""
	}
	return c.tr("A payment of %s was recorded in the voided case %s, and then undone. Check whether the applicant has paid before you collect it",
		c.amount(payments[len(payments)-1].Recorded).Text, c.Number)
}

// Money formats an amount of money, given in decimal digits, for display; see [casefile.MoneyText].
func (d *District) Money(digits string) string {
	return casefile.MoneyText(digits, d.Calendar().Zone()).In(d.Lang)
}

func (d *District) amount(value int64) view.Amount {
	return view.Amount{Value: value, Text: casefile.AmountText(value, d.Calendar().Zone()).In(d.Lang)}
}
