package history

import (
	"time"

	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// The functions of this file serve those who quote a correction, or judge the mistake that it corrects. Whose time the
// corrected period was is for package account to say.

// IsBacklogReceipt reports whether an entry dates the receipt of a case back to before the district adopted its
// procedure. Nobody could have entered such a case sooner.
func IsBacklogReceipt(e *journal.Entry) bool {
	return e.Kind == journal.ReceivedEarlier && e.Gap.Assignee.IsZero()
}

// StatedReceipts returns the entries that state when the application was received, in order. One that postpones the
// receipt refutes those before it, which are left out.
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

// CorrectedSupply returns when the applicant came, if an entry has ended the wait for them and its time was corrected
// afterwards. Otherwise it returns zero.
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

// AtFault returns who entered the case late, for a ReceivedEarlier entry, or who ended it, for a Reopened one. It is
// zero for a backlog. If no officer ended the case, it is the last holder.
func (e *Entry) AtFault() journal.Assignee { return e.Gap.Assignee }
