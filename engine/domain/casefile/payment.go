package casefile

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// This file keeps the total that an applicant has paid, and compares it with the fee. cash_book.go divides that total
// into payments.

// TotalPaid returns what the applicant has paid so far, less any refunds. That is the value of [procedure.FeePaid], or
// what is left of the amount that was paid in a voided case which c replaces, whichever is greater.
func (c *Case) TotalPaid() int64 {
	if paid := c.Value(procedure.FeePaid); paid.Type == procedure.Money {
		return max(paid.Int, c.inherited())
	}
	return c.inherited()
}

// inherited returns the amount that was paid in a voided case which c replaces, less the refunds that c has made.
func (c *Case) inherited() int64 { return max(c.Predecessor.Paid-c.Refunded(), 0) }

// TotalPaidValue returns [Case.TotalPaid] plus change, as a value of the field [procedure.FeePaid].
func (c *Case) TotalPaidValue(change int64) journal.FieldValue {
	total := procedure.Value{Type: procedure.Money, Int: c.TotalPaid() + change}
	return journal.FieldValue{Name: procedure.FeePaid, Value: total}
}

// setTotalPaid changes the total for an entry that is no work on the case.
func (c *Case) setTotalPaid(total int64) {
	if c.Fold.feesOfWork == nil {
		c.Fold.feesOfWork = c.valuesNamed([]journal.FieldValue{{Name: procedure.FeeDue}, {Name: procedure.FeePaid}})
	}
	c.Data = withValue(c.Data, c.TotalPaidValue(total-c.TotalPaid()))
}

// DataOfWork returns c.Data without the effect of the latest payments and refunds of their own. What identifies a piece
// of work, such as the ID of a task, depends on it, because money is nobody's work. The caller must not modify it.
func (c *Case) DataOfWork() []journal.FieldValue {
	if c.Fold.feesOfWork == nil {
		return c.Data
	}
	data := slices.Clone(c.Data)
	for _, fee := range c.Fold.feesOfWork {
		data = withValue(data, fee)
	}
	return data
}

// Covers reports whether what was paid is at least fee, which must have a value.
func (c *Case) Covers(fee procedure.Value) bool { return fee.IsAmount() && !c.amountPaid().IsLess(fee) }

// amountPaid is like [Case.TotalPaid], but also knows a total that has cents.
func (c *Case) amountPaid() procedure.Value {
	if paid := c.Value(procedure.FeePaid); paid.Type == procedure.Decimal {
		return paid
	}
	return c.TotalPaidValue(0).Value
}

// HasPaid reports whether the applicant has paid anything that was not given back.
func (c *Case) HasPaid() bool { return procedure.Value{Type: procedure.Money}.IsLess(c.amountPaid()) }

// IsPaidUp reports whether the case is in a payment step of m, although its fee is covered or is 0. The case then waits
// for nobody, so it neither lapses nor reminds the applicant.
func (c *Case) IsPaidUp(m *procedure.Machine, cal *calendar.Calendar) bool {
	if !c.Started() || c.Ended() || !c.Fold.Rules.FollowsWhatIsOwed() || c.Wait != procedure.WaitsForApplicant {
		return false
	}
	return m.State(c.State).IsPayment() && c.Covers(c.WithCurrentValues(m, cal, c.At).Value(procedure.FeeDue))
}

// noteCover records which payment has covered the fee, once e is booked. A corrected input may raise the fee again, but
// the payment then still fixes its time. Only taking money away undoes that. totalBefore is the total before e.
func (c *Case) noteCover(e *journal.Entry, totalBefore int64) {
	// Any other entry leaves the stored fee as it was, and time may have raised it since.
	hasCurrentFee := e.MovesMoney() || e.RecordsFee() || journal.FindFieldValue(e.Data, procedure.FeeDue) != nil
	isReduced := c.TotalPaid() < totalBefore
	if !isReduced && (!hasCurrentFee || e.Kind == journal.CorrectionRequested) {
		return
	}

	switch isCovered := c.HasPaid() && c.Covers(c.Value(procedure.FeeDue)); {
	case !isCovered && isReduced:
		c.Fold.coveredBy = 0
	case isCovered && !isReduced:
		c.Fold.coveredBy = cmp.Or(c.Fold.coveredBy, c.LatestPayment().Of, 1)
	}
}

// Owed returns the part of [procedure.FeeDue] that has not been paid. It is 0 if the office has set no amount.
func (c *Case) Owed() int64 {
	if due := c.Value(procedure.FeeDue); due.Type == procedure.Money {
		return c.OwedOf(due.Int)
	}
	return 0
}

// OwedOf returns the part of fee that was neither paid, nor given back by a refund after the case had ended.
func (c *Case) OwedOf(fee int64) int64 { return max(fee-c.TotalPaid()-c.Fold.cash.remitted, 0) }

// HasOwnPayment reports whether the case itself has recorded a payment, and has not merely copied one.
func (c *Case) HasOwnPayment() bool {
	return c.Fold.paidSeq > 0 && c.TotalPaid() > c.Predecessor.Paid
}

// HasPaymentInEnding reports whether a reopening under rules could cancel a payment, as when the fee was taken at the
// hand-over. Money that was given back has really been taken, and so cannot be cancelled.
func (c *Case) HasPaymentInEnding(rules journal.Edition) bool {
	before := c.BeforeEnding()
	if before == nil {
		return false
	}
	if !rules.KeepsCashBook() {
		return c.Fold.paidSeq > before.Seq && c.TotalPaid() > before.TotalPaid()
	}
	inEnding := c.PaidInTransitionsSince(before.Seq + 1)
	return 0 < inEnding && inEnding <= c.Refundable()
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

// LastPaymentEntered returns the time of the last transition or correction that raised the total, or zero. Edition 11
// bounds the corrected time of a payment with it.
func (c *Case) LastPaymentEntered() time.Time { return c.Fold.paidAt }

// trackPayment notes whether e records the fee. Call it before e's values are applied.
func (c *Case) trackPayment(e *journal.Entry) {
	isFee := func(value journal.FieldValue) bool {
		return value.Name == procedure.FeeDue || value.Name == procedure.FeePaid
	}
	if slices.ContainsFunc(e.Data, isFee) {
		c.Fold.feesOfWork = nil
	}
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
	snapshot.Fold.coveredBy = c.Fold.coveredBy
	snapshot.Fold.feesOfWork = c.Fold.feesOfWork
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
