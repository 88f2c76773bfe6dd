package history

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// This file has the facts about voiding one case as a duplicate of another.

// AdmitsDuplicate reports whether a case that was received at arrived can be a second entry of this case's application.
// Once this case has been resolved, that is so only if it has a result, and only until the end of the next working day.
// For example, a copy that was certified on Friday may be entered again on Monday. A case of Tuesday is a new
// application.
func (h *History) AdmitsDuplicate(arrived time.Time) bool {
	if h.Resolved.IsZero() || !h.Resolved.Before(arrived) {
		return true
	}
	return h.Case.HasIssuedResult() && !h.Resolved.Before(casefile.WorkingDayBefore(h.Calendar, arrived))
}

// cancelResult is called when the case is voided. It cancels the result, and whatever the ending issued, so that the
// applicant cannot download them. The time of the ending stands.
func (h *History) cancelResult() {
	for i := range h.Entries {
		e := &h.Entries[i]
		if e.Seq == h.Case.EndingSeq() || e.Issues(procedure.Result) || len(e.IssuedFiles) > 0 {
			e.cancelIssued()
		}
	}
}

// WasFinishedBeforeVoid reports whether a voided case had issued a result or had ended, even if it was reopened before
// the void. A transfer that was undone does not count.
func (h *History) WasFinishedBeforeVoid() bool {
	return h.Case.HasIssuedResult() || slices.ContainsFunc(h.Entries, func(e Entry) bool {
		undoesEnding := e.Kind == journal.Reopened || e.Kind == journal.Voided
		return undoesEnding && e.Before.Ended() && !e.Before.IsTransferred()
	})
}

// FirstMissedDue returns the first due date of the result that the case missed, or zero if the case is not late.
func (h *History) FirstMissedDue() (due time.Time) {
	for i := range h.Case.Timers {
		for _, miss := range h.Case.MissedResultDues(&h.Case.Timers[i], h.Until) {
			due = calendar.Earliest(due, miss.Due)
		}
	}
	return due
}

// ValuesApplied returns when the values that were given in entry seq took effect. For a request to correct them, that
// is the time of its confirmation. The result is zero if the request is pending or was declined, or if the entry was
// taken back.
func (h *History) ValuesApplied(seq int64) time.Time {
	if seq < 1 || seq > int64(len(h.Entries)) || h.Entries[seq-1].Kind == journal.TakenBack {
		return time.Time{}
	}
	if e := &h.Entries[seq-1]; e.Kind != journal.CorrectionRequested {
		return e.At
	}

	for _, later := range h.Entries[seq:] {
		if later.Kind == journal.Corrected && later.Correction.Request == seq {
			return later.At
		}
	}
	return time.Time{}
}
