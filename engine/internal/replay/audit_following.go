package replay

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/store"
)

// auditFollowing checks that the parent has sent every suspension, resumption and extension that a request records.
// Otherwise an office could give itself time.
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

// isRefutedByParent reports whether the parent's journal shows that it has not sent the change that an entry records.
func (ca *caseAudit) isRefutedByParent(recorded *journal.Entry) (bool, error) {
	parent := ca.c.Parent
	rows, err := ca.Rows([]store.Key{record.CaseKey(parent.District, parent.Case)})
	if err != nil {
		return false, ca.attribute(err, parent.Case, 1)
	}
	// In a change that comes from the parent, Child.Seq is the parent's entry that sent it. If the parent's journal is
	// shorter, or is not here at all, that refutes the change unless this store may lack the entry.
	if rows[0].Seq < recorded.Child.Seq {
		return !ca.mayLackEntry(parent.District, recorded.At), nil
	}

	sent, err := ca.entryOfRelative(&rows[0], recorded.Child.Seq)
	if err != nil {
		return false, err
	}
	switch {
	case sent == nil: // the entry is missing or cannot be decoded, which is left to the parent's own audit
		return false, nil
	case sent.At.After(recorded.At):
		// It is too late to have sent the change, but may have taken the seq of the real entry, which a restore lost.
		return !ca.mayLackEntry(parent.District, recorded.At), nil
	}
	return !sendsChange(sent, ca.c.ID, recorded), nil
}

// mayLackEntry reports whether this store may lack an entry of a district that was delivered at an instant: the
// district is kept in another database, or a restore has lost its work of that time.
func (a *audit) mayLackEntry(district string, delivered time.Time) bool {
	state := a.OtherConfigLog(district)
	if state == nil || state.HasLeft() {
		return true
	}
	return slices.ContainsFunc(state.Epochs(), func(epoch configlog.Epoch) bool {
		return epoch.Cause.IsLoss() && !delivered.Before(epoch.Since) && !delivered.After(epoch.At)
	})
}

// sendsChange reports whether an entry of a parent sends a child the change that the child's entry records.
func sendsChange(sent *journal.Entry, child string, recorded *journal.Entry) bool {
	hasNotice := slices.ContainsFunc(sent.Notices, func(notice journal.ChildNotice) bool {
		return notice.ID == child && notice.Change == recorded.Change()
	})
	isBackdated := recorded.EffectiveAt().Before(record.SentAt(sent, recorded.Change()))
	return hasNotice && !isBackdated && sent.Request.Due == recorded.Request.Due
}
