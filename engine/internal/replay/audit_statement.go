package replay

import (
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/auditview"
)

// This file lists what officers have stated about the past: that a result was ready, or that an application arrived,
// before it was entered.

// noteReady lists the case if it is on time because the time of its result was corrected.
func (ca *caseAudit) noteReady() {
	h := ca.history
	confirmation := h.ReadyEarlier
	if confirmation == nil || h.Case.HasMissedLimit() {
		return
	}

	request := ca.correctionRequest(confirmation)
	result := ca.replay.CaseBefore(ca.history, confirmation.Seq).ResultTransition(h.Entries[confirmation.Seq-1].Machine)
	witnesses := author(request.Actor)
	if confirmation.Actor != request.Actor {
		witnesses = i18n.T("%s and %s", witnesses, author(confirmation.Actor))
	}

	row := ca.plainRow()
	row.Due = h.ReadyDueDay()
	row.What = i18n.T("Entered at %s; ready at %s according to %s",
		ca.minute(result.At), ca.minute(confirmation.StatedReady()), witnesses)
	row.Reason = string(record.Find(ca.stored.Private, request.Reason))
	row.On = h.Calendar.DateOf(request.At)
	row.ActedOn = slices.Compact([]calendar.Date{row.On, h.Calendar.DateOf(confirmation.At)})
	row.Entry = request.Seq
	if row.Concerns(ca.verdict.Period) {
		ca.ready.count++
		ca.ready.list(ca, row)
	}
}

// movedReceiptActs returns the corrections that moved the application's time of receipt into, out of or within a month
// that had ended, because that month's report may already have been submitted.
func (ca *caseAudit) movedReceiptActs() (acts []act) {
	cal := ca.history.Calendar
	for i := range ca.history.Written() {
		e := &ca.history.Entries[i]
		if !e.HasEffect(journal.MovesReceipt) || e.Correction.Supply != 0 || history.IsBacklogReceipt(e.Entry) {
			continue
		}
		from, to := e.Before.Arrived, e.Correction.Stated
		if view.MonthOf(cal.DateOf(calendar.Earliest(from, to))) == view.MonthOf(cal.DateOf(e.At)) {
			continue
		}

		moved := ca.correctionAct(e.Entry, i18n.T("changed a time of receipt in a month that had ended"), nil)
		moved.isEvidence = true
		moved.row = ca.rowOfEntry(e.Entry, i18n.T("Receipt moved from %s to %s", ca.minute(from), ca.minute(to)))
		acts = append(acts, moved)
	}
	return mergeActs(acts)
}

// reportReady adds the district's one finding about the results that were entered late, if it has any.
func (a *audit) reportReady() {
	if a.ready.count > 0 {
		slices.Sort(a.ready.cases)
		a.reportTally(auditview.CheckReady, &a.ready, auditview.ReadyMessage(a.ready.rows))
	}
}

// unconfirmedReceiptActs returns the statements that the application, or a requested document, arrived before it was
// entered, if they were declined, withdrawn or left unanswered. The caller tests whether the case would have been late
// under each. Otherwise a head could improve the on-time rate by doing nothing.
func (ca *caseAudit) unconfirmedReceiptActs() []act {
	var acts []act
	for i := range ca.entries {
		request := &ca.entries[i]
		isRequest := request.Kind == journal.CorrectionRequested
		if !isRequest || !journal.HasEffect(request.Correction.Event, journal.MovesReceipt) {
			continue
		}
		stated := request.Correction.Stated
		confirms := func(e journal.Entry) bool {
			return e.HasEffect(journal.MovesReceipt) && e.Correction.Stated.Equal(stated)
		}
		if slices.ContainsFunc(ca.entries[i:], confirms) {
			continue
		}

		assume := func(assumptions *decider.Assumptions) { assumptions.Received = stated }
		statement := ca.correctionAct(request, ca.fateOfReceipt(request), assume)
		statement.row = ca.plainRow()
		statement.row.What = i18n.T("Stated time of receipt: %s", ca.minute(stated))
		statement.row.On = ca.history.Calendar.DateOf(request.At)
		statement.row.Entry = request.Seq
		acts = append(acts, statement)
	}
	return acts
}

// fateOfReceipt says what became of request, an unconfirmed statement of an earlier time of receipt.
func (ca *caseAudit) fateOfReceipt(request *journal.Entry) i18n.Text {
	for _, e := range ca.entries[request.Seq:] {
		switch {
		case e.Kind != journal.CorrectionDeclined || e.Correction.Request != request.Seq:
		case request.Correction.IsBy(e.Actor):
			return i18n.T("stated an earlier time of receipt, and withdrew the statement")
		default:
			return i18n.T("stated an earlier time of receipt, which %s declined", author(e.Actor))
		}
	}

	if pending := ca.c.PendingReceipt(); pending != nil && pending.Request == request.Seq {
		if heads := decider.Confirmers(ca.m, ca.state.Timeline, ca.c, ca.history.Until); len(heads) > 0 {
			return i18n.T("stated an earlier time of receipt, which %s has not answered", author(heads[0]))
		}
	}
	return i18n.T("stated an earlier time of receipt, which nobody has answered")
}
