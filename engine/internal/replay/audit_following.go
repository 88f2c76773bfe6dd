package replay

import (
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/record"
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

		sent, err := ca.parentEntry(entry.Child.Seq)
		if err != nil {
			return err
		}
		// If a restore of the parent's district has lost the entry, a later one may have taken its number.
		isLost := sent == nil || sent.At.After(entry.At)
		if !isLost && !sendsChange(sent, ca.c.ID, entry) {
			return ca.discrepancy(entry.Seq, i18n.T("the parent case has not made this change to the time limit"))
		}
	}
	return nil
}

// sendsChange reports whether an entry of a parent sends a child the change that the child's entry records.
func sendsChange(sent *casefile.Entry, child string, recorded *casefile.Entry) bool {
	hasNotice := slices.ContainsFunc(sent.Notices, func(notice casefile.ChildNotice) bool {
		return notice.ID == child && notice.Change == recorded.Change()
	})
	isBackdated := recorded.EffectiveAt().Before(sent.EffectiveAt())
	return hasNotice && !isBackdated && sent.Request.Due == recorded.Request.Due
}

// parentEntry returns an entry of the case's parent. It returns nil if it does not find that entry intact: the parent
// may be in another database, or a restore may have lost the entry.
func (ca *caseAudit) parentEntry(seq int64) (*casefile.Entry, error) {
	parent := ca.c.Parent
	rows, err := ca.Rows([]store.Key{record.CaseKey(parent.District, parent.Case)})
	if err != nil {
		return nil, ca.attribute(err, parent.Case, 1)
	}
	if rows[0].Seq < seq {
		return nil, nil
	}

	for rec, err := range ca.Journal(&rows[0]) {
		if err != nil {
			return nil, ca.attribute(err, parent.Case, rec.Seq)
		}
		if rec.Seq != seq {
			continue
		}

		entry, err := record.DecodeEntry(rec)
		if err != nil {
			break // the parent's own audit reports the damage
		}
		return &entry, nil
	}
	return nil, nil
}
