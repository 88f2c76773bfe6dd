package history

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// This file decides which due dates the applicant has been given.

// Receipt holds what a receipt says when it is printed now.
type Receipt struct {
	Received  time.Time
	Due       casefile.ResultDue // as of the receipt's issue, with any corrections
	Documents []string           // the names of the documents that had been submitted
}

// Receipts returns the entries that issued a receipt.
func (h *History) Receipts() []*Entry {
	return h.all(func(e *Entry) bool { return e.Issues(procedure.Receipt) })
}

// ReceiptOf returns the content of the receipt that e issued. A correction of a mistake changes that content. A later
// event, such as an extension, does not.
func (h *History) ReceiptOf(e *Entry) Receipt {
	receipt := Receipt{Received: h.Case.CountsFrom(), Due: h.CaseAfter(e.Seq).Due()}
	for _, correction := range h.CorrectionsOf(e) {
		if correction.changesResultDue() {
			receipt.Due = h.CaseAfter(correction.Seq).Due()
		}
	}
	switch {
	case h.isBackdated(e):
		receipt.Due.Told = cmp.Or(h.backdatedDue(e), receipt.Due.Told)
	case e.Kind == journal.Opened, e.wasAwaitingPayment(): // paying a fee hands in nothing
	default: // it may be for another visit by the applicant, as with missing documents
		receipt.Received = h.receivedAt(e)
	}

	// Skip annotations, such as an erasure or a request for a correction, which only mention documents.
	for _, earlier := range h.all(func(other *Entry) bool { return other.Seq <= e.Seq && !other.Kind.IsAnnotation() }) {
		for _, document := range earlier.Documents {
			if !slices.Contains(receipt.Documents, document.Name) {
				receipt.Documents = append(receipt.Documents, document.Name)
			}
		}
	}
	return receipt
}

func (e *Entry) wasAwaitingPayment() bool {
	return e.Machine != nil && e.Machine.State(e.Before.State).IsPayment()
}

// DueOnReceipt returns the date on the applicant's latest receipt, or zero if no receipt has one. The applicant of a
// backdated case had left before it was entered, and so never saw the date that was counted from the entry.
func (h *History) DueOnReceipt() (printed time.Time) {
	for _, e := range h.Receipts() {
		due := h.CaseAfter(e.Seq).Due().Told
		if h.isBackdated(e) {
			due = h.ReceiptOf(e).Due.Told
		}
		printed = cmp.Or(due, printed) // a receipt may be issued before any timer starts
	}
	return printed
}

// ReplacedDue returns [History.DueOnReceipt] if the applicant is now told another date. Otherwise it returns zero.
func (h *History) ReplacedDue() time.Time {
	printed := h.DueOnReceipt()
	if printed.Equal(h.Case.Due().Told) {
		return time.Time{}
	}
	return printed
}

// HasPromisedAfter reports whether the applicant was given a date later than due on a receipt, an apology or a notice.
// Papers from before the last reissue of the result do not count.
func (h *History) HasPromisedAfter(due time.Time) bool {
	reissue := h.LastReissue()
	return h.last(func(e *Entry) bool {
		givesDate := e.Issues(procedure.Receipt) || e.Issues(procedure.Apology) || e.Issues(procedure.Notice)
		return givesDate && e.Seq >= reissue && h.CaseAfter(e.Seq).Due().Told.After(due)
	}) != nil
}

// MissedReceipt reports whether the latest receipt was issued after the applicant had left, because the case was
// entered late and then backdated.
func (h *History) MissedReceipt() bool {
	receipts := h.Receipts()
	return len(receipts) > 0 && h.isBackdated(receipts[len(receipts)-1])
}

// BindingDue returns the date by which the case counts as on time or late: the first due date that it missed, or else
// its legal due date.
func (h *History) BindingDue() time.Time { return cmp.Or(h.FirstMissedDue(), h.FinalDue()) }

// FinalDue returns the legal due date of the case's result, even if its timer stopped during a pause. It returns zero if
// there is no such date.
func (h *History) FinalDue() time.Time {
	if timer := h.Case.LastResultTimer(); timer != nil {
		return timer.FinalDue(h.Calendar)
	}
	return time.Time{}
}

// PromiseOf returns the date that an apology promised, with any corrections of that date.
func (h *History) PromiseOf(apology *Entry) time.Time {
	last := apology
	for _, e := range h.all(func(e *Entry) bool { return e.Seq > apology.Seq && e.promises() }) {
		if e.Kind != journal.Corrected { // another apology, which has its own slip
			break
		}
		last = e
	}
	return h.CaseAfter(last.Seq).Due().Told
}

// TypedPromise returns the date that an officer typed in the latest apology, with any correction, and the date that the
// applicant was told. They differ if a day off was typed. typed is nil if there is no such date, or if h is nil.
func (h *History) TypedPromise() (typed *journal.FieldValue, told time.Time) {
	if h == nil || h.Apology() == nil {
		return nil, time.Time{}
	}

	apology := h.Apology()
	i := slices.IndexFunc(apology.Data, func(d journal.FieldValue) bool { return d.Value.Type == procedure.Date })
	if i < 0 || !apology.promises() {
		return nil, time.Time{}
	}
	return h.AsCorrected(apology, apology.Data[i].Name), h.PromiseOf(apology)
}

func (e *Entry) promises() bool {
	return slices.ContainsFunc(e.TimerChanges, func(change sla.Change) bool { return change.Kind == sla.Promise })
}

// ResultExtension returns the change by which e extended a time limit of the case, as opposed to that of a step, or nil.
func (e *Entry) ResultExtension() *sla.Change {
	for i := range e.TimerChanges {
		if change := &e.TimerChanges[i]; change.Kind == sla.Extend && change.Timer != sla.StepTimer {
			return change
		}
	}
	return nil
}

// CorrectionsOf returns the later entries that correct what a paper issued by e says. Besides corrected values, these
// are a later time of receipt, a new time for documents that had arrived by e, and the migration that such a time needs.
func (h *History) CorrectionsOf(e *Entry) []*Entry {
	return h.all(func(later *Entry) bool {
		switch {
		case later.Seq <= e.Seq:
			return false
		case later.Kind == journal.ReceivedEarlier && later.Correction.Supply != 0:
			return later.Correction.Supply <= e.Seq
		}
		migratesForReceipt := later.Migration != nil && later.Migration.ForReceipt
		return later.Kind == journal.Corrected || later.PostponesReceipt() || migratesForReceipt
	})
}

// CorrectedAt returns when the content of a paper that e issued was last corrected, or zero. Besides
// [History.CorrectionsOf], an earlier time of receipt counts for a receipt, unless it had been stated before the issue.
// So does a transition or a migration that replaces a printed value.
//
// shows reports whether the paper prints the named field. A correction of other values counts only if it changes the
// date on a receipt or an apology.
func (h *History) CorrectedAt(e *Entry, shows func(field string) bool) (at time.Time) {
	for _, correction := range h.CorrectionsOf(e) {
		isShown := func(v journal.FieldValue) bool {
			return shows(v.Name) && !slices.Contains(correction.Unchanged, v.Name)
		}
		changesDate := (e.Issues(procedure.Receipt) && correction.changesResultDue()) || h.correctsPromise(correction, e)
		if correction.Kind != journal.Corrected || changesDate || slices.ContainsFunc(correction.Data, isShown) {
			at = correction.At
		}
	}
	for _, stated := range h.StatedReceipts() {
		if cmp.Or(stated.Correction.Request, stated.Seq) > e.Seq && e.Issues(procedure.Receipt) && h.isBackdated(e) {
			at = calendar.Later(at, stated.At)
		}
	}
	return calendar.Later(at, h.replacedAt(e, shows))
}

// replacedAt returns when a transition or a migration last replaced a value that the paper of e showed, or zero.
func (h *History) replacedAt(e *Entry, shows func(field string) bool) (at time.Time) {
	printed := map[string]journal.FieldValue{}
	for i := range h.Entries {
		entry := &h.Entries[i]
		if entry.IsUndone || entry.Kind.IsAnnotation() {
			continue
		}
		mayReplace := entry.Seq > e.Seq && (entry.IsTransition() || entry.Migration != nil)
		for _, value := range entry.Data {
			old := printed[value.Name]
			_, wasPrinted := printed[procedure.FieldOf(value.Name)]
			isSame := (old.Value == value.Value && old.Commitment == value.Commitment) || slices.Contains(entry.Unchanged, value.Name)
			isPayment := value.Name == procedure.FeePaid // a receipt gives it with its own date
			if mayReplace && wasPrinted && !isSame && !isPayment && shows(value.Name) {
				at = entry.At
			}
			if wasPrinted || entry.Seq <= e.Seq {
				printed[value.Name] = value
			}
		}
	}
	return at
}

// correctsPromise reports whether correction changes the date that e promised, and not that of a later apology.
func (h *History) correctsPromise(correction, e *Entry) bool {
	apology := h.last(func(other *Entry) bool {
		return other.Seq < correction.Seq && other.Kind != journal.Corrected && other.promises()
	})
	return correction.promises() && apology != nil && apology.Seq == e.Seq
}

// changesResultDue reports whether e changes a timer in a way that can affect the date on a receipt. It ignores the
// step's timer, which is internal, and a promised date, which is printed in its apology.
func (e *Entry) changesResultDue() bool {
	affectsDue := func(change sla.Change) bool { return change.Timer != sla.StepTimer && change.Kind != sla.Promise }
	return slices.ContainsFunc(e.TimerChanges, affectsDue)
}

// isBackdated reports whether receipt was issued at the opening or in the first step, and a timer counts from before
// the opening. That happens when an application arrives before it is entered, and a head confirms the earlier time.
func (h *History) isBackdated(receipt *Entry) bool {
	c := h.Case
	startsAtArrival := func(t sla.Timer) bool { return t.FirstStarted.Equal(c.Arrived) }
	return receipt.Before.Visits <= 1 && c.Arrived.Before(c.Opened) && slices.ContainsFunc(c.Timers, startsAtArrival)
}

// backdatedDue returns the due date of a receipt for which isBackdated is true, counted from the application's arrival.
// The result is zero if no timer gives a date.
func (h *History) backdatedDue(receipt *Entry) (due time.Time) {
	// An officer may also have corrected the length of the time limit. If so, use the date that the case had after the
	// receipt, that correction and the backdating, whichever came last.
	correctsLimit := func(e *Entry) bool { return e.Kind == journal.Corrected && e.changesResultDue() }
	if h.last(correctsLimit) != nil {
		last := h.last(func(e *Entry) bool { return e.Seq == receipt.Seq || correctsLimit(e) || e.datesApplication() })
		return h.CaseAfter(last.Seq).Due().Told
	}

	for _, timer := range h.Case.Timers {
		if timer.FirstStarted.Equal(h.Case.Arrived) {
			due = calendar.Later(due, timer.FirstDue)
		}
	}
	return due
}

// receivedAt returns the time of receipt for a receipt that was issued after the opening. That is when the applicant
// came, if an officer stated it, or else the entry's own time. A case's first receipt has two exceptions:
//
//   - A case that came by transfer shows its time of arrival, if a timer still counts from then.
//   - A case that replaces a voided case shows when the voided case was received, unless an officer stated a time.
func (h *History) receivedAt(receipt *Entry) time.Time {
	came := cmp.Or(h.CorrectedSupply(receipt), receipt.StatedSupply())
	if h.Receipts()[0].Seq < receipt.Seq {
		return cmp.Or(came, receipt.At)
	}

	c := h.Case
	countsFromArrival := func(t sla.Timer) bool { return t.Active && t.Started.Equal(c.Arrived) }
	if c.CameByTransfer() && slices.ContainsFunc(h.CaseAfter(receipt.Seq).Timers, countsFromArrival) {
		return c.Arrived
	}
	return cmp.Or(came, c.Predecessor.ReceivedAt, receipt.At)
}

// MendsTypo reports whether a change to a promised date only corrects a typing mistake. An office that will be late
// sends the applicant an apology, which promises a new date. apology is the journal entry that sent it, and promise is
// the entry that changes the date.
//
// A correction on the same day as the apology counts as fixing a typo. On a later day it counts as a new promise,
// because the applicant has relied on the old date.
func MendsTypo(cal *calendar.Calendar, promise, apology *journal.Entry) bool {
	return promise.Kind == journal.Corrected && cal.DateOf(promise.At) == cal.DateOf(apology.At)
}
