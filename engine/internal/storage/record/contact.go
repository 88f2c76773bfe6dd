package record

import (
	"encoding/json"

	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/store"
)

// setContact sets [WorklistRow.HasContact] in a case's summary, even if the case has ended.
func setContact(summary *store.Summary, h *history.History) error {
	hasContact := journal.FindFieldValue(h.Case.Data, procedure.Phone) != nil && h.HandedOver().IsZero()
	if !hasContact || summary.Group().IsConfidential() {
		return nil
	}

	row, _ := WorklistRowOf(summary) // empty for an ended case without payments
	row.HasContact = true
	text, err := json.Marshal(row)
	summary.WorklistRow = string(text)
	return err
}

// MayHaveContact reports whether a case's summary leaves it possible that its applicant must be rung.
func MayHaveContact(summary *store.Summary) bool {
	row, _ := WorklistRowOf(summary)
	return row.HasContact || summary.Edition < LowestSummaryEdition
}
