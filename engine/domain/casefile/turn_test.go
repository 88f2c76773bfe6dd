package casefile

import (
	"reflect"
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// Entry 4 handed the case over on 5 March at 09:00, when the step counted as late.
func TestMissedTurnCountsOnlyWhileTheOfficeHasTheCaseAndTheDateStillStands(t *testing.T) {
	for _, tt := range []struct {
		name string
		wait procedure.WaitsFor
		due  int // day of March
		want bool
	}{
		{"missed", "", 4, true},
		{"the case is waiting", procedure.WaitsForApplicant, 4, false},
		{"a corrected calendar has moved the date", "", 5, false},
	} {
		c := Case{Wait: tt.wait, Fold: FoldState{Turn: Turn{lateHandover: 4}}}
		c.StepTimer.Past = []sla.PastLimit{{Seq: 4, Due: march(tt.due, 17), Stopped: march(5, 9)}}
		if got := c.MissedTurn() != nil; got != tt.want {
			t.Errorf("%s: has a missed turn = %v, want %v", tt.name, got, tt.want)
		}
	}
}

func TestEarlierVisitsOfTheQueueCountAgainstWhoeverTakesItsPlace(t *testing.T) {
	queue := sla.Holder{Unit: "land"}
	for kind, next := range map[journal.Kind]journal.Assignee{
		journal.Claimed:     {Unit: "land", Officer: "an"},
		journal.Reorganised: {Unit: "merged"},
		journal.Recomputed:  {Unit: "merged"},
	} {
		c := Case{State: "check", Assignee: journal.Assignee{Unit: "land"}, Fold: FoldState{Turn: Turn{Holder: queue}}}
		c.Fold.Visits = []sla.StateVisit{{Step: "check", Holder: queue}, {Step: "survey", Holder: queue}}
		c.followTurn(&journal.Entry{Kind: kind, Assignee: next})

		want := []sla.StateVisit{{Step: "check", Holder: HolderOf(next)}, {Step: "survey", Holder: queue}}
		if !reflect.DeepEqual(c.Fold.Visits, want) || c.Fold.Turn != (Turn{Holder: HolderOf(next)}) {
			t.Errorf("%s: the turn is %+v and the visits are %+v, want %+v", kind, c.Fold.Turn, c.Fold.Visits, want)
		}
	}
}
