package replay

import (
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view/auditview"
)

// computedFeeActs returns an act for each officer who replaced, lowered or removed the case's fee, or who completed the
// case although that fee is not recorded as paid.
func (ca *caseAudit) computedFeeActs() (acts []act) {
	hasFee, isOnPaper := false, false
	for i := range ca.entries {
		entry := &ca.entries[i]
		what, by := ca.feeChange(entry, isOnPaper), entry.Actor
		switch {
		case entry.Migration != nil && isOnPaper:
			what, by = ca.migratedFee(entry), entry.Migration.By
		case entry.Correction != nil:
			by = entry.Correction.By
		}
		hasFee = hasFee || (journal.FindFieldValue(entry.Data, procedure.FeeDue) != nil && !entry.Kind.IsAnnotation())
		isOnPaper = isOnPaper || (hasFee && (entry.Issues(procedure.Receipt) || entry.Issues(procedure.Notice)))
		if what.IsZero() {
			continue
		}

		changed := evidenceAct(auditview.CheckFee, entry, by, i18n.T("replaced, lowered or removed a fee"))
		changed.row = ca.rowOfEntry(entry, what)
		acts = append(acts, changed)
	}
	acts = mergeActs(acts)

	file := ca.history.Case
	if ca.history.Machine.TakesPayments() && file.Outcome == procedure.Done && !file.Voided && file.Owed() > 0 && file.EndingSeq() > 0 {
		ending := &ca.entries[file.EndingSeq()-1]
		unpaid := evidenceAct(auditview.CheckFee, ending, ending.Actor, i18n.T("completed a case whose fee is not recorded as paid"))
		unpaid.row = ca.rowOfEntry(ending, i18n.T("%s of the fee due is not recorded as paid", casefile.AmountText(file.Owed(), ca.history.Calendar.Zone())))
		acts = append(acts, unpaid)
	}
	return acts
}

// migratedFee says how the migration in entry lowered the fee, or returns the zero Text.
func (ca *caseAudit) migratedFee(entry *journal.Entry) i18n.Text {
	fee := journal.FindFieldValue(entry.Data, procedure.FeeDue)
	if fee == nil || fee.IsRemoval() {
		return i18n.Text{}
	}
	old := journal.FindFieldValue(ca.replay.CaseBefore(ca.history, entry.Seq).Data, procedure.FeeDue)
	if old == nil || !fee.Value.IsLess(old.Value) {
		return i18n.Text{}
	}
	return i18n.T("a migration lowered the fee from %s to %s after a paper had shown it", ca.feeText(old), ca.feeText(fee))
}

func (ca *caseAudit) feeText(fee *journal.FieldValue) i18n.Text {
	return casefile.MoneyText(fee.Input().Text, ca.history.Calendar.Zone())
}

// feeChange says how an officer's entry replaced a computed fee, lowered a typed one, or removed either. If isOnPaper
// is true, a receipt or a notice has shown the fee, and an entry that lowers it through its formula counts too. The
// result is the zero Text for any other entry.
func (ca *caseAudit) feeChange(entry *journal.Entry, isOnPaper bool) i18n.Text {
	fee := journal.FindFieldValue(entry.Data, procedure.FeeDue)
	if fee == nil || !fee.Commitment.IsZero() || !journal.IsOfficer(entry.Actor) || entry.Kind.IsAnnotation() {
		return i18n.Text{}
	}
	amount := ca.feeText

	before := ca.replay.CaseBefore(ca.history, entry.Seq)
	then := &ca.history.Entries[entry.Seq-1]
	if formula := then.Machine.Formula(procedure.FeeDue); formula != nil && fee.Source == journal.Replaced {
		facts := casefile.Facts{Case: before, Draft: entry, Instant: entry.EffectiveAt(), Calendar: then.DayCalendar}
		lawful, err := formula.Eval(&facts)
		switch {
		case err != nil: // the formula gives no amount to compare with
		case lawful == fee.Value: // it replaces nothing, but it may still be lower than the fee on the paper
			fee = &journal.FieldValue{Name: fee.Name, Value: fee.Value, Source: journal.Computed}
		default:
			return i18n.T("the fee was set to %s, but its formula gives %s", amount(fee), amount(&journal.FieldValue{Value: lawful}))
		}
	}

	old := journal.FindFieldValue(before.Data, procedure.FeeDue)
	wasComputed := old != nil && old.IsComputed()
	isLowered := old != nil && fee.Value.IsLess(old.Value)
	switch {
	case old != nil && fee.IsRemoval():
		return i18n.T("the fee of %s was removed", amount(old))
	case old == nil && fee.Source == journal.Replaced:
		return i18n.T("the fee was set to %s", amount(fee))
	case fee.Source == journal.Replaced, !fee.IsComputed() && (wasComputed || isLowered):
		return i18n.T("the fee was changed from %s to %s", amount(old), amount(fee))
	case isLowered && isOnPaper && entry.Correction != nil:
		return i18n.T("a correction lowered the fee from %s to %s after a paper had shown it", amount(old), amount(fee))
	case isLowered && isOnPaper && entry.IsTransition():
		return i18n.T("new values lowered the fee from %s to %s after a paper had shown it", amount(old), amount(fee))
	}
	return i18n.Text{}
}
