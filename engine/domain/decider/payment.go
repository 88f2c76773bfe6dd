package decider

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// This file keeps a clerk from removing a payment from the books alone. A transition can only raise the total that was
// paid, and can be taken back only on its own day. Any other change needs a head, who is shown the amount.

// checkFeeTotal refuses the transition in e if it would lower the total that the applicant has paid.
func (d *env) checkFeeTotal(e *journal.Entry) error {
	given := journal.FindFieldValue(e.Data, procedure.FeePaid)
	if given == nil || given.Value.Type != procedure.Money || !d.rules().KeepsPayments() {
		return nil
	}
	if paid := d.c.TotalPaid(); given.Value.Int < paid {
		reason := i18n.T("%s has already been paid; enter the total including that amount, or nothing if no more is paid; if that amount is wrong, correct it",
			casefile.AmountText(paid, d.cal.Zone()))
		return withFieldError(d.refuse(casefile.CodeNeeds, reason, given.Name), given.Name, casefile.Invalid)
	}
	return nil
}

// checkPaymentOfToday refuses to take back a transition that recorded a payment on an earlier day, because the cash of
// that day may have been counted.
func (d *env) checkPaymentOfToday(now time.Time) error {
	last := &d.c.Fold.LastTransition
	undoesPayment := last.Before != nil && last.Before.TotalPaid() < d.c.TotalPaid()
	if undoesPayment && d.cal.DateOf(last.At) != d.cal.DateOf(now) && d.rules().KeepsPayments() {
		return d.refuse(casefile.CodeFinal,
			i18n.T("the action recorded a payment on an earlier day, so it cannot be taken back; if the amount is wrong, correct it"))
	}
	return nil
}

// correctFields returns the fields of a correction besides the case's values: the extensions, and the time of the latest
// payment. That time is needed for a fee that was taken on paper, unless the time of the result or of the receipt moves it.
func (d *env) correctFields(now time.Time) []Field {
	fields := d.extensionFields(now)
	from, entered := d.c.CountsFrom(), d.c.LastPaymentEntered()
	isRecent := d.c.HasOwnPayment() && !now.After(casefile.ReopenUntil(d.cal, entered))
	if !isRecent || !from.Before(entered) || !d.rules().KeepsPayments() {
		return fields
	}

	paidAt := d.statedField(i18n.T("When the fee was paid"), from, entered.Add(-calendar.Tick))
	paidAt.Need = Optional
	return append(fields, paidAt)
}

// checkPaymentTime refuses the correction e if it states an impossible time for the latest payment.
func (d *env) checkPaymentTime(e *journal.Entry) error {
	stated := e.Correction.Stated
	from, entered := d.c.CountsFrom(), d.c.LastPaymentEntered()
	switch {
	case stated.IsZero():
		return nil
	case e.RecordsFee():
		return d.refuse(casefile.CodeNeeds, i18n.T("correct the amount of a payment and its time one after the other"), casefile.StatedName)
	case stated.Before(from) || !stated.Before(entered):
		reason := i18n.T("the fee must have been paid between the receipt at %s and its entry at %s; if the application came earlier, correct the time of receipt first",
			d.minute(from), d.minute(entered))
		return d.refuse(casefile.CodeNeeds, reason, casefile.StatedName)
	}
	return nil
}

// notPaidFields returns the form field with which a request to reopen or void a case says that its fee was recorded by
// mistake. It returns nil unless hasPayment is true, which means that the request concerns a payment.
func (d *env) notPaidFields(hasPayment bool) []Field {
	if !hasPayment || !d.rules().KeepsPayments() {
		return nil
	}
	return []Field{{
		Name:   casefile.NotPaidName,
		Title:  i18n.T("The fee that this case records"),
		kind:   valueField,
		Type:   procedure.Boolean,
		Need:   Optional,
		Filled: d.cmd.NotPaid,
		Choices: []Choice{
			{Value: "false", Title: i18n.T("The money was taken, and stays in the books")},
			{Value: "true", Title: i18n.T("The fee was recorded by mistake, or twice: no money was taken in this case")},
		},
	}}
}

var (
	textNoPaymentToUndo = i18n.T("this request cancels no action that recorded a payment; if an amount is wrong, correct it")
	textNoPaymentToDate = i18n.T("the time of a payment can be corrected only within ten working days of its entry, and not to before the case's receipt; if the application came earlier, correct the time of receipt first")
)
