package record

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/store"
)

// setPaymentTimes adds [WorklistRow.Paid] to the summary of a case that concerns the book of fees, even if the case has
// ended.
func setPaymentTimes(summary *store.Summary, h *history.History) error {
	unsettled, isUnsettled := h.UnsettledFee()
	if (len(h.Payments()) == 0 && !isUnsettled) || summary.Group().IsConfidential() {
		return nil
	}

	row, _ := WorklistRowOf(summary) // empty for an ended case
	for _, payment := range h.Payments() {
		for _, at := range payment.Times() {
			row.Paid = append(row.Paid, at.UTC())
		}
	}
	if isUnsettled {
		row.Paid = append(row.Paid, unsettled.HandedOver.UTC())
	}
	slices.SortFunc(row.Paid, time.Time.Compare)

	text, err := json.Marshal(row)
	summary.WorklistRow = string(text)
	return err
}

// MayHavePaymentIn reports whether a case's summary leaves it possible that the case has, or once had, a payment in
// period, or was then handed over with an unsettled fee.
func MayHavePaymentIn(summary *store.Summary, period store.TimeRange) bool {
	if summary.Edition < LowestSummaryEdition {
		return true
	}
	row, _ := WorklistRowOf(summary) // empty for an ended case without payments
	return slices.ContainsFunc(row.Paid, period.Contains)
}
