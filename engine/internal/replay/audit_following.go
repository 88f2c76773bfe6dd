package replay

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// auditFollowing verifies the suspensions, resumptions and extensions that a child case claims to have received from
// its parent. The parent's journal must show that it sent each of them. Otherwise the office that works on the child
// could give itself more time.
func (ca *caseAudit) auditFollowing() error {
	for i := range ca.entries {
		entry := &ca.entries[i]
		if !entry.IsFromParent() {
			continue
		}

		isRefuted, err := ca.isRefutedByParent(entry)
		if err != nil {
			return err
		}
		if isRefuted {
			return ca.discrepancy(entry.Seq, i18n.T("this entry records a change to the time limit by the parent case, but the parent case made no such change"))
		}
	}
	return nil
}

// isRefutedByParent reports whether the parent case's journal disproves the given entry of a child case. The entry
// claims that the parent suspended, resumed or extended the child's time limit. The result is false if the parent's
// matching entry may be missing for an innocent reason, such as a database restore.
func (ca *caseAudit) isRefutedByParent(recorded *journal.Entry) (bool, error) {
	parent := ca.c.Parent
	rows, err := ca.Rows([]store.Key{record.CaseKey(parent.District, parent.Case)})
	if err != nil {
		return false, ca.attribute(err, parent.Case, 1)
	}
	// Child.Seq is the sequence number of the parent's entry that made the change. If the parent has no such entry, the
	// claim is false, unless the entry may be missing for an innocent reason.
	if rows[0].Seq < recorded.Child.Seq {
		return !ca.mayLackEntry(parent.District, recorded.At), nil
	}

	sent, err := ca.entryOfRelative(&rows[0], recorded.Child.Seq)
	if err != nil {
		return false, err
	}
	switch {
	case sent == nil: // missing or undecodable; the parent's own audit reports that
		return false, nil
	case sent.At.After(recorded.At):
		// The parent's entry is later than the child's, so it cannot have caused the change. But a restore may have
		// lost the real entry, whose sequence number was then reused.
		return !ca.mayLackEntry(parent.District, recorded.At), nil
	}
	return !sendsChange(sent, ca.c.ID, recorded), nil
}

// mayLackEntry reports whether there is an innocent reason why this store lacks a journal entry of the given district.
// The district may be kept in another database, or a restore may have lost the entry.
//
// It is called when a child case records a change from its parent, but the parent's entry for that change cannot be
// found. The district is the parent's, and the time is when the child received the change.
func (a *audit) mayLackEntry(district string, delivered time.Time) bool {
	state := a.OtherConfigLog(district)
	if state == nil || state.HasLeft() {
		return true
	}
	return slices.ContainsFunc(state.Epochs(), func(epoch configlog.Epoch) bool {
		return epoch.Cause.IsLoss() && !delivered.Before(epoch.Since) && !delivered.After(epoch.At)
	})
}

// sendsChange reports whether a parent case really sent the change of time limit that its child recorded. It takes the
// parent's entry, the child's case ID, and the child's entry. The kind of change and the due date must match, and the
// child must not have backdated the change.
func sendsChange(sent *journal.Entry, child string, recorded *journal.Entry) bool {
	hasNotice := slices.ContainsFunc(sent.Notices, func(notice journal.ChildNotice) bool {
		return notice.ID == child && notice.Change == recorded.Change() && notice.Limit == recorded.Request.Limit
	})
	isBackdated := recorded.EffectiveAt().Before(record.SentAt(sent, recorded.Change()))
	return hasNotice && !isBackdated && sent.Request.Due == recorded.Request.Due
}
