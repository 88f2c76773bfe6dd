package history_test

import (
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

func feePaid(total int64) []journal.FieldValue {
	return []journal.FieldValue{{Name: procedure.FeePaid, Value: procedure.Value{Type: procedure.Money, Int: total}}}
}

// paymentsOf returns the amounts that count in a journal that was written under rules, one entry a day.
func paymentsOf(t *testing.T, rules journal.Edition, entries ...journal.Entry) (amounts []int64) {
	t.Helper()
	h := history.New(newDistrict(t), nil)
	for i, e := range entries {
		e.Seq, e.At, e.Rules = int64(i+1), begin.Add(time.Duration(i)*24*time.Hour), rules
		if err := h.Append(&e); err != nil {
			t.Fatal(err)
		}
	}
	for _, payment := range h.Payments() {
		amounts = append(amounts, payment.Amount)
	}
	return amounts
}

func TestPaymentIsAnIncreaseThatTheCaseItselfRecorded(t *testing.T) {
	desk := journal.Assignee{Unit: "ward", Role: "ward"}
	opening := func(actor string, data []journal.FieldValue) journal.Entry {
		return journal.Entry{Kind: journal.Opened, Actor: actor, To: "a", Assignee: desk, Opening: &journal.Opening{}, Data: data}
	}
	step := func(total int64) journal.Entry {
		return journal.Entry{Kind: journal.Moved, Actor: "ward", To: "b", Assignee: desk, Data: feePaid(total)}
	}
	handOver := journal.Entry{Kind: journal.Moved, Actor: "ward", To: "done", Outcome: procedure.Done, Data: feePaid(100)}
	reopening := journal.Entry{
		Kind: journal.Reopened, Actor: "ward", To: "a", Assignee: desk, TakesBack: 2,
		Correction: &journal.Correction{Event: journal.EventReopen, By: "ward", Alone: true},
	}
	enteredTwice := []journal.Entry{opening("ward", nil), handOver, reopening, handOver}

	for story, test := range map[string]struct {
		rules   journal.Edition
		entries []journal.Entry
		want    []int64
	}{
		"two instalments":         {journal.Edition11, []journal.Entry{opening("ward", feePaid(30)), step(50), step(50)}, []int64{30, 20}},
		"a copy from the parent":  {journal.Edition11, []journal.Entry{opening(journal.Parent, feePaid(30)), step(50)}, []int64{20}},
		"a reopening":             {journal.Edition11, enteredTwice, []int64{100}},
		"a reopening of 0.11.0":   {journal.Edition10, enteredTwice, []int64{0, 100}},
		"a lower total of 0.11.0": {journal.Edition10, []journal.Entry{opening("ward", feePaid(30)), step(10)}, []int64{10}},
	} {
		if got := paymentsOf(t, test.rules, test.entries...); !slices.Equal(got, test.want) {
			t.Errorf("%s gives the payments %v, want %v", story, got, test.want)
		}
	}
}
