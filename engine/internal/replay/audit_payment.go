package replay

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view/auditview"
)

// paymentActs returns the actions that took an amount out of a day's total of fees, other than voids, or that put one
// under a colleague's name. A case has one act for each kind of action and author, whose row lists every such change.
func (ca *caseAudit) paymentActs() (acts []act) {
	for _, payment := range ca.history.Payments() {
		switch {
		case payment.Added == nil:
		case payment.IsRefund():
			acts = append(acts, ca.refundAct(&payment))
		case payment.TakenBy != payment.Added.By:
			acts = append(acts, ca.raisingAct(&payment))
		}
		for _, change := range payment.Changes {
			if changed, ok := ca.paymentAct(&payment, &change); ok {
				acts = append(acts, changed)
			}
		}
	}
	return mergeActs(acts)
}

// refundAct describes a refund. Its author is whoever paid it out, and its row names who asked and who approved.
func (ca *caseAudit) refundAct(refund *history.Payment) act {
	entry, approval := &ca.entries[refund.Seq-1], refund.Added
	what := i18n.T("%s was refunded at the request of %v", casefile.AmountText(-refund.Amount, ca.history.Calendar.Zone()), author(approval.By))
	if approval.ConfirmedBy != approval.By {
		what = i18n.T("%v, confirmed by %v", what, author(approval.ConfirmedBy))
	}

	refunded := evidenceAct(auditview.CheckPayment, entry, refund.TakenBy, i18n.T("paid out a refund"))
	if ca.isAnyInPeriod(refund.Times()) {
		refunded.amount = -refund.Amount
	}
	refunded.row = ca.rowOfPayment(refund, entry, what)
	return refunded
}

// raisingAct describes the correction that added payment under the name of somebody other than its requester, who
// could thus keep the cash and leave the colleague short.
func (ca *caseAudit) raisingAct(payment *history.Payment) act {
	change := payment.Added
	amount := casefile.AmountText(payment.Recorded, ca.history.Calendar.Zone())
	what := i18n.T("%s was added to what %v took", amount, author(payment.TakenBy))
	if change.ConfirmedBy != "" && change.ConfirmedBy != change.By {
		what = i18n.T("%v, confirmed by %v", what, author(change.ConfirmedBy))
	}

	raised := evidenceAct(auditview.CheckPayment, change.Entry, change.By, i18n.T("raised the amount of somebody else's payment"))
	if ca.isAnyInPeriod(append(payment.Times(), change.Entry.At)) {
		raised.amount = payment.Recorded
	}
	raised.row = ca.rowOfPayment(payment, change.Entry, what)
	return raised
}

// isAnyInPeriod reports whether one of times is in the audit's period, or the audit has none.
func (ca *caseAudit) isAnyInPeriod(times []time.Time) bool {
	first, last, hasPeriod := ca.verdict.Period.Dates()
	return !hasPeriod || slices.ContainsFunc(times, func(at time.Time) bool {
		day := ca.history.Calendar.DateOf(at)
		return first <= day && day <= last
	})
}

// mergeActs joins the acts of one case that have the same key. The first keeps its row, which then describes them all.
func mergeActs(acts []act) (merged []act) {
	descriptions := map[actKey][]i18n.Text{}
	for _, next := range acts {
		descriptions[next.actKey] = append(descriptions[next.actKey], next.row.What)
		if i := slices.IndexFunc(merged, func(earlier act) bool { return earlier.actKey == next.actKey }); i >= 0 {
			merged[i].amount += next.amount
			merged[i].row.ActedOn = slices.Concat(merged[i].row.ActedOn, next.row.ActedOn, []calendar.Date{next.row.On})
		} else {
			merged = append(merged, next)
		}
	}

	for i := range merged {
		merged[i].row.What = i18n.Join(descriptions[merged[i].actKey], "; ")
	}
	return merged
}

// paymentAct describes one change to payment. It returns false for a void, and for a move within a day.
func (ca *caseAudit) paymentAct(payment *history.Payment, change *history.PaymentChange) (act, bool) {
	cal := ca.history.Calendar
	zone := cal.Zone()
	day := zone.Format(payment.At, "{date}")
	amount := change.Less

	var action i18n.Text
	what := i18n.T("%s left the total of %s", casefile.AmountText(amount, zone), day)
	switch entry := change.Entry; {
	case entry.HasEffect(journal.CancelsCase), change.IsMove() && cal.DateOf(change.From) == cal.DateOf(change.To):
		return act{}, false
	case change.IsMove():
		amount = max(payment.Recorded, -payment.Recorded)
		action = i18n.T("entered a payment that counts on another day")
		what = i18n.T("%s moves from %s to %s",
			casefile.AmountText(amount, zone), zone.Format(change.From, "{date}"), zone.Format(change.To, "{date}"))
	case entry.HasEffect(journal.OpensAgain):
		action = i18n.T("reopened a case, and undid its payment")
	case entry.Kind == journal.TakenBack:
		action = i18n.T("took back an action that had recorded a payment")
	default:
		action = i18n.T("lowered the amount of a payment")
	}
	if change.ConfirmedBy != "" && change.ConfirmedBy != change.By {
		what = i18n.T("%v, confirmed by %v", what, author(change.ConfirmedBy))
	}

	changed := evidenceAct(auditview.CheckPayment, change.Entry, change.By, action)
	if ca.isAnyInPeriod(append(payment.Times(), change.Entry.At)) {
		changed.amount = amount
	}
	changed.row = ca.rowOfPayment(payment, change.Entry, what)
	return changed, true
}

// rowOfPayment is like [caseAudit.rowOfEntry], but the row also concerns each period that had the payment or refund.
func (ca *caseAudit) rowOfPayment(payment *history.Payment, entry *journal.Entry, what i18n.Text) auditview.AuditRow {
	row := ca.rowOfEntry(entry, what)
	for _, at := range payment.Times() {
		row.ActedOn = append(row.ActedOn, ca.history.Calendar.DateOf(at))
	}
	return row
}

// voidingActs returns the void in entry if the case had ended, or has a result or a payment. An ending or a payment that
// a reopening has undone counts too.
func (ca *caseAudit) voidingActs(entry *journal.Entry) []act {
	var recorded int64
	for _, payment := range ca.history.Payments() {
		if !payment.IsRefund() {
			recorded = payment.Recorded
		}
	}
	if !ca.history.WasFinishedBeforeVoid() && recorded == 0 {
		return nil
	}

	what := []i18n.Text{i18n.T("Voided")}
	if original := entry.Correction.DuplicateOf; original != "" {
		what[0] = i18n.T("Voided as a duplicate of %s", original)
	}
	zone := ca.history.Calendar.Zone()
	undone := ca.history.PaymentsUndoneBy(entry.Seq)
	switch kept, _ := ca.history.Paid(); {
	case kept > 0:
		what = append(what, i18n.T("%s was paid, and stays in the books", casefile.AmountText(kept, zone)))
	case entry.Correction.NotPaid:
		left := i18n.T("the %s was recorded by mistake, and leaves the books", casefile.AmountText(undone, zone))
		what = append(what, i18n.T("%v, confirmed by %v", left, author(entry.Actor)))
	case recorded > 0:
		what = append(what, i18n.T("%s was recorded as paid", casefile.AmountText(cmp.Or(undone, recorded), zone)))
	}

	voiding := ca.correctionAct(entry, i18n.T("voided a case that had a result, had ended or had been paid for"), nil)
	voiding.isEvidence = true
	voiding.row = ca.rowOfEntry(entry, i18n.Join(what, "; "))
	return []act{voiding}
}

// rowOfEntry returns the case's row for an action that entry records, and that what describes.
func (ca *caseAudit) rowOfEntry(entry *journal.Entry, what i18n.Text) auditview.AuditRow {
	row := ca.plainRow()
	row.What = what
	row.On = ca.history.Calendar.DateOf(entry.At)
	row.Entry = entry.Seq
	return row
}
