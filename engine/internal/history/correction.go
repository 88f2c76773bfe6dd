package history

import (
	"time"

	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// This file has helpers for code that displays a correction or assesses the mistake behind it. Package attribution
// decides who is charged with the corrected period.

// IsBacklogReceipt reports whether e backdates the receipt of an application to before the district began to run the
// procedure in this system. Such a case could not have been entered when it arrived, so nobody is blamed for entering
// it late. The entry shows this by naming no assignee for its Gap, the time from the receipt until the case was
// entered.
func IsBacklogReceipt(e *journal.Entry) bool {
	return e.Kind == journal.ReceivedEarlier && e.Gap.Assignee.IsZero()
}

// StatedReceipts returns the entries that correct the time at which the application was received, in journal order. If
// an entry moves that time later, the corrections before it were wrong and are left out.
//
// Entries of the same kind can instead correct when missing documents arrived. Those have Correction.Supply set, and
// are skipped.
func (h *History) StatedReceipts() (stated []*Entry) {
	for i := range h.Entries {
		e := &h.Entries[i]
		if e.Kind != journal.ReceivedEarlier || e.Correction.Supply != 0 {
			continue
		}
		if e.PostponesReceipt() {
			stated = nil
		}
		stated = append(stated, e)
	}
	return stated
}

// CorrectedSupply returns the time at which missing documents really arrived, if an officer has corrected that time. It
// takes the entry that ended the wait for those documents. If there are several corrections, the last one wins. If
// there is none, the result is zero.
func (h *History) CorrectedSupply(e *Entry) (came time.Time) {
	if e.Before.Wait != procedure.WaitsForApplicant {
		return time.Time{}
	}
	for _, later := range h.Entries[e.Seq:] {
		if later.Kind == journal.ReceivedEarlier && later.Correction.Supply == e.Seq {
			came = later.Correction.Stated
		}
	}
	return came
}

// AtFault returns the assignee responsible for the mistake that e corrects. For a ReceivedEarlier entry, that is
// whoever entered the case late, or zero if the application predates the district's use of this system. For a Reopened
// entry, it is the officer who ended the case, or the last assignee if no officer did.
func (e *Entry) AtFault() journal.Assignee { return e.Gap.Assignee }
