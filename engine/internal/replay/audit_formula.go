package replay

import (
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view/auditview"
)

// computedFeeActs returns an act for each officer who changed the case's computed fee, or who completed the case although
// that fee is not recorded as paid.
func (ca *caseAudit) computedFeeActs() (acts []act) {
	for i := range ca.entries {
		entry := &ca.entries[i]
		what := ca.feeChange(entry)
		if what.IsZero() {
			continue
		}

		by := entry.Actor
		if entry.Correction != nil {
			by = entry.Correction.By
		}
		changed := evidenceAct(auditview.CheckFee, entry, by, i18n.T("replaced or lowered a computed fee"))
		changed.row = ca.rowOfEntry(entry, what)
		acts = append(acts, changed)
	}
	acts = mergeActs(acts)

	file := ca.history.Case
	isComputed := file.IsComputed(procedure.FeeDue) && ca.history.Machine.Field(procedure.FeePaid) != nil
	if isComputed && file.Outcome == procedure.Done && !file.Voided && file.Owed() > 0 && file.EndingSeq() > 0 {
		ending := &ca.entries[file.EndingSeq()-1]
		unpaid := evidenceAct(auditview.CheckFee, ending, ending.Actor, i18n.T("completed a case whose computed fee is not recorded as paid"))
		unpaid.row = ca.rowOfEntry(ending, i18n.T("%s of the fee due is not recorded as paid", casefile.AmountText(file.Owed(), ca.history.Calendar.Zone())))
		acts = append(acts, unpaid)
	}
	return acts
}

// feeChange says how an officer's entry replaced a computed fee, lowered it by a correction, or removed it together with
// one of its inputs. It returns the zero Text for any other entry.
func (ca *caseAudit) feeChange(entry *journal.Entry) i18n.Text {
	fee := journal.FindFieldValue(entry.Data, procedure.FeeDue)
	if fee == nil || !journal.IsOfficer(entry.Actor) || entry.Kind.IsAnnotation() {
		return i18n.Text{}
	}
	amount := func(value *journal.FieldValue) i18n.Text {
		return casefile.MoneyText(value.Input().Text, ca.history.Calendar.Zone())
	}

	old := journal.FindFieldValue(ca.replay.CaseBefore(ca.history, entry.Seq).Data, procedure.FeeDue)
	wasComputed := old != nil && old.IsComputed()
	isLowered := wasComputed && entry.Correction != nil && fee.Value.Int < old.Value.Int
	switch {
	case wasComputed && fee.IsRemoval():
		return i18n.T("the fee of %s was removed", amount(old))
	case old == nil && fee.Source == journal.Replaced:
		return i18n.T("the fee was set to %s", amount(fee))
	case fee.Source == journal.Replaced, wasComputed && !fee.IsComputed(), isLowered:
		return i18n.T("the fee was changed from %s to %s", amount(old), amount(fee))
	}
	return i18n.Text{}
}
