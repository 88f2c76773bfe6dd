package sim

import (
	"strconv"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/view"
)

// till: the rows of a case in the book of fees add up to what the case says was paid. That does not hold for a voided
// case, or for one that has copied its amount from a parent or an earlier case.
type till struct{}

func (*till) afterStep(w *world) {
	for _, label := range sortedKeys(w.cases) {
		c := w.cases[label]
		paid, err := strconv.ParseInt(c.Values.Text(procedure.FeePaid), 10, 64)
		mayHaveCopied := c.Parent != nil || c.Follows != nil || len(c.EarlierCases) > 0
		if err != nil || c.Outcome == view.OutcomeCancelled || mayHaveCopied {
			continue
		}
		if booked := w.booked(c); booked != paid {
			w.fail("case %s has %d paid, and %d in the book of fees", label, paid, booked)
		}
	}
}

func (*till) atEnd(*world) {}

// booked returns the sum of the rows that the book of fees has for c.
func (w *world) booked(c *view.CaseDetail) (sum int64) {
	today := calendar.DateOf(w.now.Date())
	query := engine.SlipQuery{Kind: view.SlipLogbook, From: today - 360, Until: today + 2, OnlyFees: true}
	logbook, err := w.engine.Operator().InDistrict(w.answersFor(c.District).District).Slip(w.ctx, query)
	w.check(err)
	for _, row := range logbook.Fees.Payments {
		if row.Number == c.Number {
			sum += row.Amount.Value
		}
	}
	return sum
}

func TestPaymentAndRefundReachTheBookThroughPagesAndAPI(t *testing.T) {
	w := newWorld(t, sortedKeys(newInvariants()))
	defer w.close()
	for _, s := range []step{
		"open case=1 procedure=permit by=binh floors=3",
		"money case=1 by=binh event=fee.pay amount=2500 via=page",
		"money case=1 by=binh event=fee.refund amount=500",
		"money case=1 by=cuong event=correction.confirm",
		"money case=1 by=binh event=fee.pay_out via=page",
	} {
		w.play(s)
	}
	if got := w.booked(w.cases["1"]); got != 2000 || len(w.violations) > 0 {
		t.Errorf("the book has %d, want 2000; the violations are %v", got, w.violations)
	}
}
