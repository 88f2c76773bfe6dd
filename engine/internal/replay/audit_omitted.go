package replay

import (
	"errors"

	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view/auditview"
)

// goOnAfter lets an audit continue after a discrepancy, so that it can still report on the other cases. If err is a
// discrepancy, goOnAfter marks the district as failed, saves the discrepancy if it is the first, and returns nil.
//
// It returns err if the audit must stop. That happens if the store could not be read, or if concurrent writes have
// spoilt this audit and it will be run again.
func (a *audit) goOnAfter(err error) error {
	discrepancy, isDiscrepancy := errors.AsType[*auditview.Discrepancy](err)
	isFurtherDamage := a.verdict.FirstDiscrepancy != nil && errors.Is(err, store.ErrCorrupt)
	if !isDiscrepancy && !isFurtherDamage {
		return err
	}

	a.hasFailed = true
	if a.verdict.FirstDiscrepancy == nil {
		a.noteFirstDiscrepancy(discrepancy)
		a.isAbandoned = a.WillRepeat()
	}
	if a.isAbandoned {
		return err
	}
	return nil
}

// noteFirstDiscrepancy records the discrepancy that fails the audit. It removes the details if they could reveal a
// confidential case to a caller who is not an auditor.
func (a *audit) noteFirstDiscrepancy(discrepancy *auditview.Discrepancy) {
	// A discrepancy can name a case whose procedure is unknown, as when its row or first entry is damaged. That case
	// might be confidential, so name it only if it is known not to be.
	mayNameConfidential := discrepancy.Case != "" && discrepancy.Case != a.failedPublicCase
	if mayNameConfidential && a.HidesConfidential() {
		discrepancy = a.hiddenDiscrepancy()
	}
	a.verdict.FirstDiscrepancy = discrepancy
}

// noteOmitted counts the district's cases that are missing from the audit's statistics because they are damaged, and
// adds the count to a.verdict.Omitted. It is called if the district has a discrepancy.
//
// The audit never sees a case whose database row is lost. To include such cases, noteOmitted counts the case openings
// in the district's log.
func (a *audit) noteOmitted() error {
	var opened int64
	for rec, err := range a.Log(a.district.Name, 0) {
		if errors.Is(err, store.ErrCorrupt) {
			break
		}
		if err != nil {
			return err
		}
		if rec.Seq == 1 {
			opened++
		}
	}

	a.verdict.Omitted += max(a.failedCases, opened-a.passedCases)
	return nil
}
