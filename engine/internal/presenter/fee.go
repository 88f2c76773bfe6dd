package presenter

import (
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// Fee returns the amount that the office has charged, or else what the procedure says of its fee, or "".
func (c *Case) Fee() string {
	if due := c.Values()[procedure.FeeDue]; due != "" {
		return c.written(procedure.FeeDue, due)
	}
	return procedure.ShownFee(c.Machine, c.Definition).In(c.Lang)
}

// OutstandingFee is [Case.Fee] while the applicant may still have to pay. It is "" after a refusal, after a payment of
// all that was charged, and once the case has ended.
func (c *Case) OutstandingFee() string {
	paid := c.File.Value(procedure.FeePaid)
	isPaid := paid.Type == procedure.Money && paid.Int >= c.File.Value(procedure.FeeDue).Int
	if isPaid || c.File.Ended() || c.refusal() != nil {
		return ""
	}
	return c.Fee()
}

// Payment returns the fee that was paid, as corrected since, and when it was recorded. Both are zero if there is none.
func (c *Case) Payment() (amount int64, at time.Time) {
	for _, e := range c.History.Entries {
		// An amount that was copied from a related case was paid there, and correcting one does not move its day.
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

// Money writes an amount, which carries no currency. In Viet Nam it is the đồng; elsewhere the number stands alone.
func (d *District) Money(digits string) string {
	if d.Calendar().Zone().IsVietnam() {
		return d.tr("%s VND", i18n.Number(digits))
	}
	return i18n.Number(digits).In(d.Lang)
}
