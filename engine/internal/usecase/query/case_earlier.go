package query

import (
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// On paper, the whole file travels with a transfer. This file lets the receiving district read the journals of the cases
// from which an application came. Nothing is copied, so a text that the sending district erases is gone for all readers.
//
// These reads are exceptions to law 5 (see package engine), and are allowed only for display.

// addEarlierHistories sets History in the elements of doc.EarlierCases from which the application came by transfer. A
// history that cannot be read is added to described.Missing, because an outage in another district must not make this
// case unreadable.
func (c reader) addEarlierHistories(ctx context.Context, doc *view.CaseDetail, described *presenter.Case) {
	file := described.File
	chain := file.Predecessor.EarlierCases
	wasTransferred := len(chain) > 0 && chain[len(chain)-1].Outcome == procedure.Transferred
	if !wasTransferred || c.Applicant.IsSet() {
		return
	}

	// The chain also links refilings, which anybody at a desk can open. Only the cases of the same application are sure
	// to have been sent here.
	application, err := c.ApplicationAt(ctx, record.CaseKey(file.District, file.ID))
	if err != nil {
		described.LeaveOutEarlierHistory(&doc.EarlierCases[len(chain)-1], err)
		return
	}

	for i, earlier := range chain {
		shown := &doc.EarlierCases[i]
		isEarlier := func(stored txn.StoredCase) bool { return stored.ID == earlier.Case }
		switch first := application.First(); {
		case slices.ContainsFunc(application.Cases, isEarlier):
			described.Derive(presenter.PartEarlierHistory, func() {
				if shown.History, err = c.earlierHistory(ctx, described, earlier); err != nil {
					described.LeaveOutEarlierHistory(shown, err)
				}
			})
		case first.CameByTransfer() && first.Predecessor.Previous().Case == earlier.Case:
			described.LeaveOutEarlierHistory(shown, errTransferNotFollowed)
		}
	}
}

var errTransferNotFollowed = errors.New("the sending district is unreachable, or its case is lost or damaged")

// earlierHistory returns the journal of earlier, a case from which the application in later came by transfer. The
// entries have their reasons if the caller may read those of later. The result is nil if the earlier case is
// confidential, or if the caller is excluded from it.
func (c reader) earlierHistory(
	ctx context.Context, later *presenter.Case, earlier journal.EarlierCase,
) ([]view.Entry, error) {
	key := record.CaseKey(earlier.District, earlier.Case)
	sent, err := c.Read.Case(ctx, key)
	if err != nil {
		return nil, err
	}
	isExcluded, err := c.Rights.IsExcluded(ctx, sent.File)
	if err != nil || isExcluded || sent.Machine.Confidential {
		return nil, err
	}

	var private []store.PrivateValue
	if later.IsReadable {
		if private, err = store.PrivateOf(ctx, c.Store, key.District, key.Case); err != nil {
			return nil, err
		}
	}
	return sent.JournalForReceiver(private, later.IsReadable), nil
}
