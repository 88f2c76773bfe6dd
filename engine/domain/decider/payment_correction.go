package decider

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// This file decides what a correction does to a case's payments. It may change the amount or the time of one row, or
// say that a fee was recorded by mistake. All of these need a head, who is shown the amount.

// draftMoney completes e, a request for a correction, with the command's input about money.
func (d *env) draftMoney(e *journal.Entry) {
	asked := e.Correction
	if asked.Event == journal.EventRefund {
		asked.Amount = d.cmd.Sum
	}
	if asked.Event != journal.EventCorrect || !d.rules().KeepsCashBook() || !d.m.TakesPayments() {
		return
	}

	if total := journal.FindFieldValue(e.Data, procedure.FeePaid); total != nil {
		asked.Amount = total.Value.Int - d.c.TotalPaid()
	}
	if asked.Amount != 0 || !asked.Stated.IsZero() {
		asked.Payment = cmp.Or(d.cmd.Payment, d.c.LatestPayment().Seq)
	}
}

// followLaterPayments updates the total in e, the confirmation of a correction, for the money that has moved since the
// request. Otherwise confirming the old total would wipe out a later payment.
func (d *env) followLaterPayments(e *journal.Entry) {
	total := journal.FindFieldValue(e.Data, procedure.FeePaid)
	if corrected := d.c.TotalPaidValue(e.Correction.Amount); total != nil && e.Correction.Amount != 0 &&
		corrected.Value.Int != total.Value.Int {
		*total = corrected
	}
}

// datePayments lists in e, a correction, the payments to which it gives another time. The taker cannot confirm the time
// of their own payment, because they could then move today's cash into a day that is closed.
func (d *env) datePayments(e *journal.Entry) {
	if !d.rules().KeepsCashBook() {
		return
	}

	// Whoever states a time without a confirmation is no witness of it.
	isRequest := d.cmd.Event != journal.EventConfirm
	if isRequest && e.Correction.Event == journal.EventReceivedEarlier && d.isMinorBacklog(e) {
		return
	}
	witness := e.Actor
	if _, isAlone := d.confirmers(e.Correction, e.At); isRequest && !isAlone {
		witness = "" // not known yet
	}
	for _, dated := range d.c.PaymentsToDate(d.m, d.cal.Zone(), e.Correction) {
		if d.c.Payment(dated.Payment).TakenBy != witness {
			e.Correction.Dated = append(e.Correction.Dated, dated)
		}
	}
}

// correctFields returns the fields of a correction besides the case's values: the extensions, the time of a payment, and
// which payment is meant. That time is needed for a fee that was taken on paper.
func (d *env) correctFields(now time.Time) []Field {
	fields := d.extensionFields(now)
	if !d.rules().KeepsPayments() {
		return fields
	}

	from, entered := d.c.CountsFrom(), d.enteredPayment(d.cmd.Payment)
	if d.isRecentPayment(entered, now) {
		paidAt := d.statedField(i18n.T("When the fee was paid"), from, entered.Add(-calendar.Tick))
		paidAt.Need = Optional
		fields = append(fields, paidAt)
	}
	if d.c.NumPayments() > 1 && d.rules().KeepsCashBook() {
		fields = append(fields, d.paymentField())
	}
	return fields
}

// enteredPayment returns when the payment of entry seq was entered, or zero if there is none. A seq of 0 means the latest
// payment.
func (d *env) enteredPayment(seq int64) time.Time {
	switch {
	case d.rules().KeepsCashBook():
		row := d.c.Payment(cmp.Or(seq, d.c.LatestPayment().Seq))
		return d.c.Payment(row.Of).Entered // raising an amount does not enter the payment anew
	case d.c.HasOwnPayment():
		return d.c.LastPaymentEntered()
	}
	return time.Time{}
}

// isRecentPayment reports whether the time of a payment that was entered at the given time can be corrected at now.
func (d *env) isRecentPayment(entered, now time.Time) bool {
	return d.c.CountsFrom().Before(entered) && !now.After(casefile.ReopenUntil(d.cal, entered))
}

// paymentField returns the form field that says which payment a correction concerns.
func (d *env) paymentField() Field {
	field := Field{
		Name: casefile.PaymentName, Title: i18n.T("Which payment"), kind: valueField, Type: procedure.Integer,
		Need: Optional, Filled: d.cmd.Payment != 0,
	}
	zone := d.cal.Zone()
	for _, row := range d.c.Payments {
		if len(field.Choices) >= maxPaymentChoices && row.Seq != d.cmd.Payment {
			continue
		}
		title := i18n.T("%s, entered at %s", casefile.AmountText(row.Amount, zone), d.minute(row.Entered))
		field.Choices = append(field.Choices, Choice{Value: strconv.FormatInt(row.Seq, 10), Title: title})
	}
	slices.Reverse(field.Choices)
	return field
}

// maxPaymentChoices is the number of a case's latest payments that a form offers. A command may name any other too.
const maxPaymentChoices = 20

// checkCorrectedAmount refuses the correction e if the payment that it names cannot take the change of the total.
func (d *env) checkCorrectedAmount(e *journal.Entry) error {
	asked := e.Correction
	row := d.c.Payment(asked.Payment)
	switch {
	case asked.Payment == 0:
		return nil
	case row.Seq == 0:
		reason := i18n.T("entry %d of the case's history records no payment", asked.Payment)
		return withFieldError(d.refuse(casefile.CodeNeeds, reason, casefile.PaymentName), casefile.PaymentName, casefile.Invalid)
	case asked.Amount != 0 && row.Amount < 0:
		reason := i18n.T("the amount of a refund cannot be corrected; if too much was given back, take a payment")
		return d.refuse(casefile.CodeNeeds, reason, procedure.FeePaid)
	case asked.Amount < 0 && row.Amount+asked.Amount < 0:
		reason := i18n.T("that payment is only %s, so the total cannot fall by more; correct one payment at a time, and say which",
			casefile.AmountText(row.Amount, d.cal.Zone()))
		return d.refuse(casefile.CodeNeeds, reason, procedure.FeePaid)
	case asked.Amount < 0 && d.c.TotalPaid()+asked.Amount < 0:
		return d.refuse(casefile.CodeFinal, textRefundedPayment)
	}
	return nil
}

// checkPaymentTime refuses the correction e if it states an impossible time for its payment.
func (d *env) checkPaymentTime(e *journal.Entry) error {
	stated := e.Correction.Stated
	from, entered := d.c.CountsFrom(), d.c.LastPaymentEntered()
	if d.rules().KeepsCashBook() {
		entered = d.enteredPayment(e.Correction.Payment)
	}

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

// paidThenFields returns the form field that asks question, which is whether a corrected time also holds for the payment
// and the hand-over.
func (d *env) paidThenFields(question i18n.Text) []Field {
	if !d.rules().KeepsCashBook() {
		return nil
	}
	return []Field{{
		Name: casefile.PaidThenName, Title: question, kind: valueField, Type: procedure.Boolean, Need: Optional,
		Filled: d.cmd.PaidThen != "",
	}}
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
