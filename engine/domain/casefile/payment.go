package casefile

import (
	"slices"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// This file keeps the total that an applicant has paid, which the rules need. Package history divides that total into
// payments.

// TotalPaid returns what the applicant has paid so far. That is the value of [procedure.FeePaid], or the amount that
// was paid in a voided case which c replaces, whichever is greater.
func (c *Case) TotalPaid() int64 {
	if paid := c.Value(procedure.FeePaid); paid.Type == procedure.Money {
		return max(paid.Int, c.Predecessor.Paid)
	}
	return c.Predecessor.Paid
}

// Owed returns the part of [procedure.FeeDue] that has not been paid. It is 0 if the office has set no amount.
func (c *Case) Owed() int64 {
	if due := c.Value(procedure.FeeDue); due.Type == procedure.Money {
		return max(due.Int-c.TotalPaid(), 0)
	}
	return 0
}

// HasOwnPayment reports whether the case itself has recorded a payment, and has not merely copied one.
func (c *Case) HasOwnPayment() bool {
	return c.Fold.paidSeq > 0 && c.TotalPaid() > c.Predecessor.Paid
}

// HasPaymentInEnding reports whether the snapshot that a reopening restores lacks a payment of the case, as when the
// fee was taken at the hand-over.
func (c *Case) HasPaymentInEnding() bool {
	before := c.BeforeEnding()
	return before != nil && c.Fold.paidSeq > before.Seq && c.TotalPaid() > before.TotalPaid()
}

// ChangesPayer reports whether correcting values could make a paid case somebody else's. That is so if one of them is a
// personal value on the application form of m, such as the applicant's name.
func (c *Case) ChangesPayer(m *procedure.Machine, values []journal.FieldValue) bool {
	return c.TotalPaid() > 0 && slices.ContainsFunc(values, func(value journal.FieldValue) bool {
		isContact := procedure.HasNeed(m.Open.Contact, value.Name)
		isPersonal := !value.Commitment.IsZero() || (value.IsRemoval() && m.Field(value.Name).Personal)
		return isPersonal && procedure.HasNeed(m.Open.Needs, value.Name) && !isContact
	})
}

// LastPaymentEntered returns the time of the last entry that raised the total by a payment in this case, or zero.
func (c *Case) LastPaymentEntered() time.Time { return c.Fold.paidAt }

// trackPayment notes whether e records the fee. Call it before e's values are applied.
func (c *Case) trackPayment(e *journal.Entry) {
	if !e.RecordsFee() {
		return
	}
	c.Fold.paidSeq = e.Seq
	if journal.FindFieldValue(e.Data, procedure.FeePaid).Value.Int > c.TotalPaid() {
		c.Fold.paidAt = e.At
	}
}

// keepPayment copies the total that was paid from c to snapshot, an earlier copy of c that reopening restores, unless
// reopening undoes the payment. An amount that came from a child case is not copied, because it follows that child's
// answer.
func (c *Case) keepPayment(snapshot *Case, reopening *journal.Entry) {
	paid := journal.FindFieldValue(c.Data, procedure.FeePaid)
	if paid == nil || c.Fold.paidSeq <= snapshot.Seq || reopening.UndoesPayment() {
		return
	}

	snapshot.Data = Upsert(snapshot.Data, paid.Name, *paid, NameOfFieldValue)
	if fee := journal.FindFieldValue(c.Data, procedure.FeeDue); fee != nil && fee.Source != "" {
		snapshot.Data = withValue(snapshot.Data, *fee) // the payment has fixed this amount, and not the snapshot's
	}
	snapshot.Fold.paidSeq = c.Fold.paidSeq
	snapshot.Fold.paidAt = c.Fold.paidAt
	snapshot.Fold.HasLaterFee = c.Fold.HasLaterFee
}

// MoneyText formats an amount of money, given in decimal digits. Amounts are stored without a currency, so MoneyText
// adds "VND" if zone is that of Viet Nam, and otherwise shows only the number.
func MoneyText(digits string, zone calendar.Zone) i18n.Text {
	if zone.IsVietnam() {
		return i18n.T("%s VND", i18n.Number(digits))
	}
	return i18n.Number(digits)
}

// AmountText is [MoneyText] for an integer.
func AmountText(amount int64, zone calendar.Zone) i18n.Text {
	return MoneyText(strconv.FormatInt(amount, 10), zone)
}
