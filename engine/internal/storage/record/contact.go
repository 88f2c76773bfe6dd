package record

import (
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/store"
)

// hasContact returns the value for [WorklistRow.HasContact].
func hasContact(h *history.History) bool {
	return journal.FindFieldValue(h.Case.Data, procedure.Phone) != nil && h.HandedOver().IsZero()
}

// MayHaveContact reports whether a case's summary leaves it possible that its applicant must be rung.
func MayHaveContact(summary *store.Summary) bool {
	row, _ := WorklistRowOf(summary)
	return row.HasContact || summary.Edition < LowestSummaryEdition
}
