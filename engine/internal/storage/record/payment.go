package record

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/store"
)

// paymentTimes returns the value for [WorklistRow.Paid].
func paymentTimes(h *history.History) (paid []time.Time) {
	for _, payment := range h.Payments() {
		for _, at := range payment.Times() {
			paid = append(paid, at.UTC())
		}
	}
	if unsettled, isUnsettled := h.UnsettledFee(); isUnsettled {
		paid = append(paid, unsettled.HandedOver.UTC())
	}
	slices.SortFunc(paid, time.Time.Compare)
	return paid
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
