package presenter

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// previewPayment adds to the preview of a correction what becomes of the case's payments. Whoever confirms the
// correction must see each amount that it takes out of a day's total, even when confirming many corrections at once.
func (c *Case) previewPayment(doc *view.Preview, preview *decider.Preview) {
	correction := preview.Correction
	if correction == nil || c.History == nil { // a request would be declined, or the case is yet to be opened
		return
	}
	title := c.tr("Book of fees")
	own, at := c.History.Paid()
	change := preview.After.TotalPaid() - c.File.TotalPaid()

	if correction.PaidAtReady != "" && c.File.Ended() {
		handedOver := correction.Ready
		if correction.PaidAtReady == journal.No {
			handedOver = c.endedAt()
		}
		addEffect(doc, c.tr("at_time::Handed over"), view.FormatTime(handedOver, c.Calendar().Zone()), "")
	}

	switch moves, stays := c.paymentMoves(correction), c.paymentsThatStay(correction); {
	case journal.HasEffect(correction.Event, journal.ApprovesRefund):
		c.previewRefund(doc, correction.Amount)
	case moves != "":
		isTaker := slices.ContainsFunc(preview.Confirmers, c.File.IsTaker) || (preview.Alone && c.File.IsTaker(correction.By))
		aside := c.tr("it stays on the day of its entry if the person who took it confirms")
		addEffect(doc, title, moves, textIf(isTaker, aside))
		doc.Warnings = append(doc.Warnings, title+": "+moves+".")
	case stays != "":
		addEffect(doc, title, stays, "")
	case journal.HasEffect(correction.Event, journal.ReplacesValues) && change != 0:
		c.previewAmount(doc, correction.Payment, change)
	case own <= 0:
	case correction.NotPaid && journal.HasEffect(correction.Event, journal.UndoesEnding):
		outcome := c.tr("%s leaves the total of %s", c.amount(-change).Text, c.dayOf(at))
		addEffect(doc, title, outcome, c.tr("confirming says that this money was never taken"))
	case correction.NotPaid:
		aside := c.tr("confirming says that this money was never taken")
		if correction.DuplicateOf != "" {
			aside = c.tr("confirming says that the money was not taken twice")
		}
		addEffect(doc, title, c.tr("%s leaves the total of %s", c.amount(own).Text, c.dayOf(at)), aside)
	case journal.HasEffect(correction.Event, journal.MayUndoPayment):
		mayUndo := journal.HasEffect(correction.Event, journal.CancelsCase) || c.File.HasPaymentInEnding(journal.RulesEdition)
		aside := textIf(mayUndo, c.tr("if no money was taken in this case, the request must say so"))
		addEffect(doc, title, c.tr("%s stays in the total", c.paidText()), aside)
	}
}

// previewAmount adds the line for a correction that changes the total by change. seq is the payment that it names, or 0.
func (c *Case) previewAmount(doc *view.Preview, seq, change int64) {
	title := c.tr("Book of fees")
	i := slices.IndexFunc(c.History.Payments(), func(payment history.Payment) bool { return payment.Seq == seq })
	if i < 0 {
		if own, _ := c.History.Paid(); own > 0 { // an earlier release recorded the request, and named no payment
			doc.Effects = append(doc.Effects, newReplacement(title, c.paidText(), c.amount(max(own+change, 0)).Text))
		} else if change > 0 {
			addEffect(doc, title, c.tr("%s is added on the day of this request", c.amount(change).Text), "")
		}
		return
	}

	payment := &c.History.Payments()[i]
	was := c.tr("%s paid on %s", c.amount(payment.Amount).Text, c.dayOf(payment.At))
	effect := newReplacement(title, was, c.amount(payment.Amount+change).Text)
	if change > 0 {
		effect.Aside = c.tr("this says that %s took the whole amount on that day; money that came later is a payment of its own",
			c.payment(payment).TakenBy)
		effect.Text += "; " + effect.Aside
	}
	doc.Effects = append(doc.Effects, effect)
}

// previewRefund adds the lines with which a head can judge a refund of amount.
func (c *Case) previewRefund(doc *view.Preview, amount int64) {
	addEffect(doc, c.tr("Fee"), c.feeStatement(), "")
	aside := c.tr("it enters the book of fees when somebody pays it out")
	addEffect(doc, c.tr("fee::Refund"), c.amount(amount).Text, aside)
	if owed := c.owedAfterRefund(amount); owed > 0 && !c.File.Ended() {
		addEffect(doc, c.tr("Owed afterwards"), c.amount(owed).Text, c.tr("if less is due, correct the fee too"))
	}
	if earlier := c.File.ApprovedRefund(); earlier > 0 {
		addEffect(doc, c.tr("Earlier approval"), c.tr("%s will no longer be paid out", c.amount(earlier).Text), "")
	}
}

// paymentsThatStay says which payments keep their day only because correction does not say that they were made at the
// time that it states. It returns "" if there are none.
func (c *Case) paymentsThatStay(correction *journal.Correction) string {
	if !journal.HasEffect(correction.Event, journal.MovesReceipt|journal.MovesResult) {
		return ""
	}
	ifSaid := *correction
	ifSaid.PaidAtStated, ifSaid.PaidAtReady = journal.Yes, journal.Yes

	var stays []string
	for _, dated := range c.File.PaymentsToDate(c.Machine, c.Calendar().Zone(), &ifSaid) {
		if row := c.File.Payment(dated.Payment); c.dayOf(row.Entered) != c.dayOf(dated.At) {
			stays = append(stays, c.tr("the payment of %s stays on its day", c.amount(row.Amount).Text))
		}
	}
	return strings.Join(stays, "; ")
}

// withPaymentNotice adds a warning to notice, which may be nil, if correction leaves a payment on its day because it
// does not say when that was made. Pages ask, but the command line and programs cannot be asked.
func (c *Case) withPaymentNotice(notice *string, correction *journal.Correction) *string {
	isUnanswered := correction.PaidAtReady == "" && (correction.PaidAtStated == "" || !correction.Ready.IsZero())
	if stays := c.paymentsThatStay(correction); isUnanswered && correction.PaidAtStated != journal.Yes && stays != "" {
		return extendNotice(notice, i18n.Capitalise(c.tr("%s; if it was made at the stated time too, say so with paid-then", stays)))
	}
	return notice
}

// paymentMoves says which amounts correction would move to another day, or returns "" if there are none.
func (c *Case) paymentMoves(correction *journal.Correction) string {
	var moves []string
	for _, payment := range c.History.Payments() {
		if to := c.History.StatedTime(&payment, correction); !to.IsZero() && c.dayOf(to) != c.dayOf(payment.At) {
			amount := c.amount(payment.Amount).Text
			moves = append(moves, c.tr("%s moves from %s to %s", amount, c.dayOf(payment.At), c.dayOf(to)))
		}
	}
	return strings.Join(moves, "; ")
}

// paymentDetail returns what the history's line for entry, a correction, says about the case's payments, or "".
func (c *Case) paymentDetail(entry *journal.Entry) string {
	correction := entry.Correction
	isPending := Deref(c.File.Pending).Request == entry.Seq
	if c.History == nil || (!isPending && !correction.NotPaid && !entry.HasEffect(journal.CancelsCase)) {
		return ""
	}
	if moves := c.paymentMoves(correction); moves != "" {
		return moves
	}

	// Only the entry itself, and a request that is still pending, have a known amount.
	amount, isCancelled := c.History.PaymentsUndoneBy(entry.Seq), true
	switch own, _ := c.History.Paid(); {
	case amount > 0:
	case isPending && correction.NotPaid && journal.HasEffect(correction.Event, journal.UndoesEnding):
		amount = c.File.PaidInTransitionsSince(c.File.EndingSeq())
	case journal.HasEffect(correction.Event, journal.CancelsCase) && (isPending || entry.HasEffect(journal.CancelsCase)):
		amount, isCancelled = own, correction.NotPaid
	}

	switch {
	case amount == 0:
		return textIf(correction.NotPaid, c.tr("the fee was recorded by mistake"))
	case !isCancelled:
		return c.tr("%s was paid, and stays in the books", c.amount(amount).Text)
	case !correction.NotPaid: // a void under an earlier edition of the rules
		return c.tr("%s was recorded as paid", c.amount(amount).Text)
	case correction.DuplicateOf != "":
		return c.tr("the %s was not taken twice, and leaves the books", c.amount(amount).Text)
	}
	return c.tr("the %s was recorded by mistake, and leaves the books", c.amount(amount).Text)
}

// previewDuplicates adds a line for the case and a line for its original to the preview of a void, so that the head can
// compare them.
func (c *Case) previewDuplicates(doc *view.Preview) {
	if c.Original == nil {
		return
	}
	addEffect(doc, c.tr("This case"), c.inComparison(), "")
	addEffect(doc, c.tr("The case that is kept"), c.Original.inComparison(), "")
}

// inComparison describes the case by its number, applicant, time of receipt, outcome and fee.
func (c *Case) inComparison() string {
	applicant := c.Applicant()
	isName := func(value store.PrivateValue) bool { return value.Name == c.ApplicantField() && value.Seq == 1 }
	if i := slices.IndexFunc(c.Private, isName); i >= 0 && string(c.Private[i].Value) != applicant {
		applicant = c.tr("%s (first entered as %s)", applicant, string(c.Private[i].Value))
	}

	parts := []string{
		c.Number,
		applicant,
		c.tr("received at %s", view.FormatTime(c.File.CountsFrom(), c.Calendar().Zone())),
		casefile.StatusOf(c.Machine, c.File).Title.In(c.Lang) + textIf(c.File.HasMissedLimit(), c.tr(", and is late")),
		cmp.Or(c.paidText(), c.tr("no fee recorded")),
	}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), "; ")
}
