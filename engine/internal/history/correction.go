package history

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// The functions of this file serve those who quote a correction, or judge the mistake that it corrects. Whose time the
// corrected period was is for package account to say.

// IsBacklogReceipt reports whether an entry dates the receipt of a case back to before the district adopted its
// procedure. Nobody could have entered such a case sooner.
func IsBacklogReceipt(e *casefile.Entry) bool {
	return e.Kind == casefile.ReceivedEarlier && e.Gap.Holder.IsZero()
}

// HadNamesakesTimers reports whether the case was matched with a voided one by its applicant, and was voided as a
// duplicate while it was in time by its own receipt. That is how a desk undoes the link to a namesake, so any due date
// that it missed was not its own.
func (h *History) HadNamesakesTimers() bool {
	return h.Case.IsInferredReplacement() && h.Case.IsDuplicate() && h.isInTimeFrom(h.Case.Arrived)
}

// IsLateOnlyOnPaper reports whether the case belongs to the backlog, and would be in time if it counted from its
// opening. A replacement never qualifies, because it counts for the voided case too.
func (h *History) IsLateOnlyOnPaper() bool {
	stated := h.StatedReceipts()
	isBacklog := len(stated) > 0 && IsBacklogReceipt(stated[len(stated)-1].Entry)
	return isBacklog && h.Case.Predecessor.Receipt.IsZero() && h.isInTimeFrom(h.Case.Opened)
}

// isInTimeFrom reports whether no run that has stopped would be late if none had begun before start.
func (h *History) isInTimeFrom(start time.Time) bool {
	for i := range h.Case.Timers {
		timer := &h.Case.Timers[i]
		// A past limit without a Seq was inherited from a voided case.
		isOwnAndLate := func(past sla.PastLimit) bool { return past.Seq != 0 && h.isLateFrom(start, past.Timer()) }
		if h.isLateFrom(start, timer) || slices.ContainsFunc(timer.Past, isOwnAndLate) {
			return false
		}
	}
	return true
}

// isLateFrom reports whether a run that has stopped would be late even if it had not begun before start.
func (h *History) isLateFrom(start time.Time, run *sla.Timer) bool {
	if !run.EndedLate() {
		return false
	}

	due, _, err := h.Calendar.Due(run.Limit.Limit, calendar.Later(run.Started, start), run.Pauses)
	if err != nil { // the limit is a date, or ends beyond the calendar, so nothing refutes the delay
		return true
	}
	return run.Stopped.After(due)
}

// StatedReceipts returns the entries that state when the application was received, in order. One that postpones the
// receipt refutes those before it, which are left out.
func (h *History) StatedReceipts() (stated []*Entry) {
	for i := range h.Entries {
		e := &h.Entries[i]
		if e.Kind != casefile.ReceivedEarlier || e.Correction.Supply != 0 {
			continue
		}
		if e.PostponesReceipt() {
			stated = nil
		}
		stated = append(stated, e)
	}
	return stated
}

// CorrectedSupply returns when the applicant came, if an entry has ended the wait for them and its time was corrected
// afterwards. Otherwise it returns zero.
func (h *History) CorrectedSupply(e *Entry) (came time.Time) {
	if e.Before.Wait != procedure.WaitsForApplicant {
		return time.Time{}
	}
	for _, later := range h.Entries[e.Seq:] {
		if later.Kind == casefile.ReceivedEarlier && later.Correction.Supply == e.Seq {
			came = later.Correction.Stated
		}
	}
	return came
}

// AtFault returns who entered the case late, for a ReceivedEarlier entry, or who ended it, for a Reopened one. It is
// zero for a backlog. If no officer ended the case, it is the last holder.
func (e *Entry) AtFault() casefile.Holder { return e.Gap.Holder }
