package finding

import (
	"fmt"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

func TestPeriodsBalanceIncludesBothOfItsEnds(t *testing.T) {
	from, to := march(9, 0), march(13, 17)
	var never time.Time
	for _, c := range []struct {
		name            string
		received, ended time.Time
		result          Settlement
		want            Flow
	}{
		{"received as it begins", from, never, Settlement{}, Flow{IsNew: true, IsRemaining: true}},
		{"received after it", march(16, 8), never, Settlement{}, Flow{}},
		{"withdrawn as it begins", march(2, 8), from, Settlement{}, Flow{IsCarriedOver: true, IsDropped: true}},
		{"late", from, to, Settlement{At: to, IsLate: true}, Flow{IsNew: true, IsResolved: true, IsLate: true}},
		{"ended before its receipt", march(16, 8), to, Settlement{At: to}, Flow{IsNew: true, IsResolved: true}},
	} {
		wantEqual(t, c.name, flowOf(c.received, c.ended, c.result, from, to), c.want)
	}
}

// receivedOnThe2nd returns the history, until 20 March, of a case that is due on the 13th at 17:00. The case is open if
// outcome is empty, and otherwise has ended on the given day at 09:00.
func receivedOnThe2nd(t *testing.T, outcome procedure.Outcome, day int) *History {
	h := searchIn(t, "").History
	timer := sla.Timer{Name: "legal", Active: outcome == "", Started: march(2, 8), Due: march(13, 17)}
	timer.Limit.Limit = workingDays(9)
	if outcome != "" {
		h.Resolved, timer.Stopped = march(day, 9), march(day, 9)
	}
	h.Until, h.Case.Arrived, h.Case.Outcome, h.Case.Timers = march(20, 17), march(2, 8), outcome, []sla.Timer{timer}
	return h
}

func TestCaseCountsAsResultIfItWasDecidedUnderLimitOrEndedLate(t *testing.T) {
	result := func(day int, isLate bool) Settlement { return Settlement{march(day, 9), isLate, "2026-03"} }
	ended := func(outcome procedure.Outcome, day int) *History { return receivedOnThe2nd(t, outcome, day) }
	withoutLimit, child := ended(procedure.Done, 10), ended(procedure.Done, 10)
	withoutLimit.Case.Timers = nil
	child.Case.Parent.Case = "parent"

	for _, c := range []struct {
		name    string
		history *History
		result  Settlement
		counts  Outcomes
		decided int
		isEarly bool
	}{
		{"granted early", ended(procedure.Done, 10), result(10, false), Outcomes{Early: 1}, 1, true},
		{"refused on the day", ended(procedure.Refused, 13), result(13, false), Outcomes{InTime: 1}, 1, false},
		{"withdrawn in time", ended(procedure.Withdrawn, 10), Settlement{}, Outcomes{Stopped: 1}, 0, false},
		{"withdrawn when late", ended(procedure.Withdrawn, 16), result(16, true), Outcomes{Late: 1}, 0, false},
		{"open and late", receivedOnThe2nd(t, "", 0), Settlement{}, Outcomes{Overdue: 1}, 0, false},
		{"granted without a limit", withoutLimit, Settlement{}, Outcomes{Unlimited: 1}, 1, false},
		{"a child case", child, Settlement{}, Outcomes{Early: 1}, 1, true},
	} {
		row := RowOf(c.history, NotReplaced, march(1, 0), march(31, 17))
		var tally Tally
		tally.add(&row)
		wantEqual(t, c.name+": result", row.Result, c.result)
		wantEqual(t, c.name+": counts", tally.Due, c.counts)
		wantEqual(t, c.name+": decided", tally.Results, c.decided)
		wantEqual(t, c.name+": is early", row.IsEarly(), c.isEarly)
		wantEqual(t, c.name+": remains late", row.RemainsLate(), c.counts.Overdue > 0)
	}
}

func TestPromisedDateDoesNotHelpCaseThatIsAbandonedWhenLate(t *testing.T) {
	h := receivedOnThe2nd(t, procedure.Withdrawn, 16)
	h.Case.Timers[0].Promised = march(18, 17)
	wantEqual(t, "verdict", RowOf(h, NotReplaced, march(1, 0), march(31, 17)).promised, endedLate)
}

func TestOpenCaseHasAgeFromItsFirstDayAsFarAsCalendarReaches(t *testing.T) {
	for received, want := range map[time.Time][]int{march(2, 8): {0}, march(2, 8).AddDate(-80, 0, 0): nil} {
		h := receivedOnThe2nd(t, "", 0)
		h.Case.Arrived = received
		row := RowOf(h, NotReplaced, march(1, 0), march(2, 17))
		var tally Tally
		tally.add(&row)
		wantEqual(t, fmt.Sprint("ages if received in ", received.Year()), tally.Ages, want)
		wantEqual(t, "remains late", row.RemainsLate(), false)
	}
}
