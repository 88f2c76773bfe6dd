package presenter

import (
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// Fee returns the case's fee as text for display. That is the amount that the office has set for this case or, if no
// amount is set, the procedure's general statement of its fee. Fee returns "" if there is neither.
func (c *Case) Fee() string {
	if due := c.Values()[procedure.FeeDue]; due != "" {
		return c.written(procedure.FeeDue, due)
	}
	return procedure.ShownFee(c.Machine, c.Definition).In(c.Lang)
}

// OutstandingFee returns [Case.Fee] if the applicant may still have to pay. It returns "" once the fee is paid in full,
// the application is refused, or the case has ended.
func (c *Case) OutstandingFee() string {
	paid := c.File.Value(procedure.FeePaid)
	isPaid := paid.Type == procedure.Money && paid.Int >= c.File.Value(procedure.FeeDue).Int
	if isPaid || c.File.Ended() || c.History.RefusalInForce() != nil {
		return ""
	}
	return c.Fee()
}

// Payment returns the fee that was paid in this case, including any corrections, and the time at which the payment was
// recorded. The printed logbook uses it to total the fees collected. Both results are zero if no payment was recorded
// or the case was voided. c.History must be loaded.
func (c *Case) Payment() (amount int64, at time.Time) {
	for _, e := range c.History.Entries {
		// Ignore an amount that was copied from a related case, because it was paid there. A correction sets the time
		// only if it is the first record of the payment.
		isInherited := e.Actor == journal.Parent || e.Child.ID != "" || e.OpensSuccessor()
		isRecord := !e.Kind.IsCorrection() || (e.Kind == journal.Corrected && at.IsZero())
		for _, fieldValue := range e.Data {
			if fieldValue.Name == procedure.FeePaid && isRecord && !isInherited {
				at = e.At
			}
		}
	}

	paid := c.File.Value(procedure.FeePaid)
	if at.IsZero() || c.File.Voided || paid.Type != procedure.Money {
		return 0, time.Time{}
	}
	return paid.Int, at
}

// Money formats an amount of money, given in decimal digits, for display; see [casefile.MoneyText].
func (d *District) Money(digits string) string {
	return casefile.MoneyText(digits, d.Calendar().Zone()).In(d.Lang)
}
