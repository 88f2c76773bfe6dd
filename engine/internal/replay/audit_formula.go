package replay

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view/auditview"
)

// replacedFeeActs returns an act for each officer who set the case's fee although its formula applied.
func (ca *caseAudit) replacedFeeActs() (acts []act) {
	zone := ca.history.Calendar.Zone()
	for i := range ca.entries {
		entry := &ca.entries[i]
		fee := journal.FindFieldValue(entry.Data, procedure.FeeDue)
		if fee == nil || fee.Source != journal.Replaced || entry.Kind.IsAnnotation() || entry.OpensSuccessor() {
			continue
		}

		by := entry.Actor
		if entry.Correction != nil {
			by = entry.Correction.By
		}
		amount := casefile.MoneyText(fee.Input().Text, zone)
		what := i18n.T("the fee was set to %s", amount)
		if old := journal.FindFieldValue(ca.history.CaseBefore(entry.Seq).Data, procedure.FeeDue); old != nil {
			what = i18n.T("the fee was changed from %s to %s", casefile.MoneyText(old.Input().Text, zone), amount)
		}

		replaced := evidenceAct(auditview.CheckCorrection, entry, by, i18n.T("replaced a computed fee"))
		replaced.row = ca.rowOfEntry(entry, what)
		if k := slices.IndexFunc(acts, func(earlier act) bool { return earlier.actKey == replaced.actKey }); k >= 0 {
			acts[k].row.What = i18n.Join([]i18n.Text{acts[k].row.What, what}, "; ")
			continue
		}
		acts = append(acts, replaced)
	}
	return acts
}
