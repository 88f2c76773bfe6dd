package history

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// This file has helpers for code that displays a correction or assesses the mistake behind it. Package attribution
// decides who is charged with the corrected period.

// IsBacklogReceipt reports whether e records that an application arrived before the district began to run the procedure
// in this system.
//
// An entry that backdates an application's arrival normally names, in Gap.Assignee, whoever entered the case late. Here
// the case could not have been entered on time, so that field is zero.
func IsBacklogReceipt(e *journal.Entry) bool {
	return e.Kind == journal.ReceivedEarlier && e.Gap.Assignee.IsZero()
}

// StatedReceipts returns the entries that correct the time at which the application was received, in journal order.
// Corrections normally move that time earlier. One that moves it later overrules all previous corrections, which are
// then left out.
//
// Corrections to the arrival time of additional documents are not included.
func (h *History) StatedReceipts() (stated []*Entry) {
	for _, seq := range h.index.receipts {
		e := &h.Entries[seq-1]
		if !e.Stands() || !e.datesApplication() {
			continue
		}
		if e.PostponesReceipt() {
			stated = nil
		}
		stated = append(stated, e)
	}
	return stated
}

func (e *Entry) datesApplication() bool {
	return e.Kind == journal.ReceivedEarlier && e.Correction.Supply == 0
}

// PostponesReceiptAfter reports whether an entry after entry seq corrects a time of receipt to a later one.
func (h *History) PostponesReceiptAfter(seq int64) bool {
	postpones := func(later int64) bool { return later > seq && h.Entries[later-1].PostponesReceipt() }
	return slices.ContainsFunc(h.index.receipts, postpones)
}

// CorrectedSupply returns the time at which missing documents really arrived, if an officer has corrected that time. It
// takes the entry that ended the wait for those documents. If there are several corrections, the last one wins. If
// there is none, the result is zero.
func (h *History) CorrectedSupply(e *Entry) (came time.Time) {
	if e.Before.Wait != procedure.WaitsForApplicant {
		return time.Time{}
	}
	for _, seq := range h.index.receipts {
		if later := &h.Entries[seq-1]; later.Kind == journal.ReceivedEarlier && later.Correction.Supply == e.Seq {
			came = later.Correction.Stated
		}
	}
	return came
}

// AtFault returns the assignee responsible for the mistake that e corrects:
//
//   - For a ReceivedEarlier entry, it is whoever entered the case late. It is zero if the application arrived before
//     the district used this system.
//   - For a Reopened entry, it is the officer who ended the case. If no officer ended it, it is the last assignee.
func (e *Entry) AtFault() journal.Assignee { return e.Gap.Assignee }
