package replay

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view/auditview"
)

// decoyActs returns an act for each change to a value that had been changed to meet an office's objection, if the office
// had agreed by then and was not asked again. A clerk could otherwise have a decoy approved, such as another address,
// and then put the first one back.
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
		for _, entry := range ca.history.Entries[agreement.EndedSeq:] {
			field := changedRemedy(entry.Entry, objection, agreement)
			if field == "" {
				continue
			}

			by := entry.Actor
			if entry.Correction != nil {
				by = entry.Correction.By
			}
			changed := evidenceAct(auditview.CheckCorrection, entry.Entry, by,
				i18n.T("changed a value again, after an office had objected and then agreed to its new value"))
			changed.row = ca.rowOfEntry(entry.Entry, i18n.T("“%s” was changed again after “%s” had agreed to it",
				entry.Machine.Field(field).Title, agreement.OfficeTitle(entry.Machine)))
			acts = append(acts, changed)
		}
	}
	return mergeActs(acts)
}

// changedRemedy returns a field that entry changes, and that had changed between the two requests. It returns "" if
// there is none. The fees and the other items of a list are no concern of the office.
func changedRemedy(entry *journal.Entry, objection, agreement *casefile.Child) string {
	if !entry.HasEffect(journal.ReplacesValues) && !entry.IsTransition() {
		return ""
	}
	for _, value := range entry.Data {
		cell, isCell := procedure.ParseCell(value.Name)
		isOtherItem := cell.List == agreement.ForEach && isCell && cell.Item != agreement.Item()
		isFee := value.Name == procedure.FeeDue || value.Name == procedure.FeePaid
		if isOtherItem || isFee || value.IsComputed() || value.Value.Type == procedure.List || slices.Contains(entry.Unchanged, value.Name) {
			continue
		}
		refused := journal.FindFieldValue(objection.Seen.Data, value.Name)
		accepted := journal.FindFieldValue(agreement.Seen.Data, value.Name)
		if refused != nil && accepted != nil && *refused != *accepted && value != *accepted {
			return value.Name
		}
	}
	return ""
}
