package replay

import (
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view/auditview"
)

// decoyActs returns an act for each correction of a value that had been changed to meet an office's objection, unless
// that office was asked again afterwards. A clerk could otherwise have a decoy approved, such as another address, and
// then put the first one back.
func (ca *caseAudit) decoyActs() (acts []act) {
	objections := map[string]*casefile.Child{}
	latest := map[string]*casefile.Child{}
	children := ca.history.Case.Children
	for i := range children {
		request := &children[i]
		latest[request.Name] = request
		if request.IsAnswer(procedure.Refused) && request.Seen != nil {
			objections[request.Name] = request
		}
	}

	for i := range children {
		agreement := &children[i]
		objection := objections[agreement.Name]
		if objection == nil || latest[agreement.Name] != agreement || !agreement.HasAgreed() || agreement.Seen == nil {
			continue
		}
		for _, entry := range ca.history.Entries[agreement.Requested:] {
			if field := correctedRemedy(entry.Entry, objection, agreement); field != "" {
				what := i18n.T("corrected a value that had been changed after an objection, once the office had agreed")
				corrected := evidenceAct(auditview.CheckCorrection, entry.Entry, entry.Correction.By, what)
				corrected.row = ca.rowOfEntry(entry.Entry, i18n.T("“%s” was corrected after “%s” had agreed to its changed value",
					entry.Machine.Field(field).Title, agreement.OfficeTitle(entry.Machine)))
				acts = append(acts, corrected)
			}
		}
	}
	return mergeActs(acts)
}

// correctedRemedy returns a field that entry corrects, and that had changed between the two requests. It returns "" if
// there is none. The fees and the other items of a list are no concern of the office.
func correctedRemedy(entry *journal.Entry, objection, agreement *casefile.Child) string {
	if entry.Kind != journal.Corrected || entry.Correction == nil {
		return ""
	}
	for _, value := range entry.Data {
		cell, isCell := procedure.ParseCell(value.Name)
		isOtherItem := cell.List == agreement.ForEach && isCell && cell.Item != agreement.Item()
		if isOtherItem || value.IsComputed() || value.Name == procedure.FeeDue || value.Name == procedure.FeePaid {
			continue
		}
		refused := journal.FindFieldValue(objection.Seen.Data, value.Name)
		accepted := journal.FindFieldValue(agreement.Seen.Data, value.Name)
		if refused != nil && accepted != nil && *refused != *accepted {
			return value.Name
		}
	}
	return ""
}
