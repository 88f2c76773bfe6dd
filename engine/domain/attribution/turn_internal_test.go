package attribution

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
)

func TestQueuesOwnTimeLeavesOutTimeInWhichUnitCouldNotWork(t *testing.T) {
	land := Party{Kind: UnitParty, Unit: "land"}
	for reason, want := range map[Reason]bool{Unassigned: true, Ruled: false, Vacant: false, Leave: false} {
		if got := (&Turn{Holder: land}).isOwn(&Span{Cause: Cause{Reason: reason, Party: land}}); got != want {
			t.Errorf("time with the reason %s is the queue's own: %t, want %t", reason, got, want)
		}
	}
}

// Binh began a wait straight from the queue, and the task is now resumed.
func TestOfficerWhoActedFromBriefQueueTakesOverItsTurnAfterWait(t *testing.T) {
	land := Party{Kind: UnitParty, Unit: "land"}
	binh := Party{Kind: OfficerParty, Unit: "land", Officer: "binh"}
	cuc := Party{Kind: OfficerParty, Unit: "land", Officer: "cuc"}
	office := Party{Kind: UnitParty, Unit: "land", Request: "7"}

	for _, c := range []struct {
		name         string
		change       func(row *Row, queue *Turn, resumed *StateVisit)
		holder, want Party
	}{
		{"the queue", func(*Row, *Turn, *StateVisit) {}, land, binh},
		{"a colleague's turn", func(*Row, *Turn, *StateVisit) {}, cuc, cuc},
		{"another office's turn", func(*Row, *Turn, *StateVisit) {}, office, office},
		{"another task", func(_ *Row, _ *Turn, v *StateVisit) { v.task = v }, land, land},
		{"before the wait", func(_ *Row, q *Turn, v *StateVisit) { v.End, q.visit = q.visit.End, v }, land, land},
		{"no officer acted", func(_ *Row, q *Turn, _ *StateVisit) { q.visit.End.HeldBy = "" }, land, land},
		{"he has a turn already", func(r *Row, _ *Turn, v *StateVisit) { r.addTurn(binh, v) }, land, land},
	} {
		first := &StateVisit{End: &history.Entry{Entry: &journal.Entry{HeldBy: "binh"}}}
		first.task = first
		row, resumed := &Row{}, &StateVisit{task: first}
		queue := row.addTurn(c.holder, first)
		c.change(row, queue, resumed)

		if row.takeOverQueues(resumed); queue.Holder != c.want {
			t.Errorf("%s: the turn is that of %v, want %v", c.name, queue.Holder, c.want)
		}
	}
}

// The turn was allowed 40 hours, and has used 50.
func TestRestOfTotalStopsGrowingWhenTotalRunsOut(t *testing.T) {
	for left, want := range map[time.Duration]time.Duration{0: 40 * time.Hour, 5 * time.Hour: 55 * time.Hour} {
		budget := sla.Budget{IsRest: true, Limit: 88 * time.Hour, TotalLeft: left}
		if got := allowanceAfter(budget, 50*time.Hour, 40*time.Hour); got != want {
			t.Errorf("with %v of the total left, the turn is allowed %v, want %v", left, got, want)
		}
	}
}

// The step's budget is 8 hours, and the holder has used 2. The timer has run for 3.
func TestTurnIsAllowedAtLeastWhatItsTimerShowed(t *testing.T) {
	for _, c := range []struct {
		name              string
		edition           int
		timer, late, want time.Duration // in hours
	}{
		{"an earlier date", journal.Edition8, 5, 0, 8},
		{"a later date", journal.Edition8, 13, 0, 12},
		{"unless the holder was late already", journal.Edition8, 13, 1, 8},
		{"a repeated request of edition 7 has the whole limit", journal.Edition7, 5, 0, 10},
	} {
		h := history.New(nil, nil)
		h.Entries, h.Case.Balance.Allowed = []history.Entry{{Entry: &journal.Entry{Rules: c.edition}}}, 10*60
		f := turnFinder{Breakdown: &Breakdown{history: h}, elapsed: 3 * time.Hour}
		span := &Span{
			Turn:  &Turn{Used: 2 * time.Hour, late: c.late * time.Hour},
			Visit: &StateVisit{allowed: c.timer * time.Hour},
		}
		if got := f.allowance(span, sla.Budget{Limit: 8 * time.Hour}); got != c.want*time.Hour {
			t.Errorf("%s: the turn is allowed %v, want %v", c.name, got, c.want*time.Hour)
		}
	}
}
