package replay

import (
	"errors"

	"github.com/motcua/motcua/engine/audit/auditview"
	"github.com/motcua/motcua/engine/store"
)

// goOnAfter keeps the first discrepancy for the verdict, so that the other cases can still be reported. It returns err
// if the audit must stop, and otherwise nil.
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

// noteFirstDiscrepancy makes a discrepancy the verdict.
func (a *audit) noteFirstDiscrepancy(discrepancy *auditview.Discrepancy) {
	// Damage can name a case whose procedure is not known: in its row or opening, in the log, or from a relative.
	// That case may be confidential, so only one that is known not to be is named to every caller.
	mayNameConfidential := discrepancy.Case != "" && discrepancy.Case != a.failedPublicCase
	if mayNameConfidential && a.HidesConfidential() {
		discrepancy = a.hiddenDiscrepancy()
	}
	a.verdict.FirstDiscrepancy = discrepancy
}

// noteOmitted counts the cases that the report on a district with a discrepancy leaves out. Only the log knows of a
// case whose row is lost or cannot be read.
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
