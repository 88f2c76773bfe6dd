package casefile

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
)

func TestOnlyTheLastTransitionCanBeTakenBackAndOnlyIfItIsNotFinal(t *testing.T) {
	now := march(3, 9)
	for _, tt := range []struct {
		name               string
		last               LastTransition
		isOffered, isValid bool
	}{
		{"the last transition", LastTransition{Seq: 4, At: now}, true, true},
		{"an earlier transition", LastTransition{Seq: 5, At: now}, true, false},
		{"a final transition", LastTransition{Seq: 4, At: now, IsFinal: true}, false, false},
		{"no transition", LastTransition{At: now}, false, false},
	} {
		c := &Case{Fold: FoldState{LastTransition: tt.last}}
		if got := c.MayTakeBack(now); got != tt.isOffered {
			t.Errorf("%s: MayTakeBack() = %v, want %v", tt.name, got, tt.isOffered)
		}
		if problem := checkTakenBackEntry(c, &journal.Entry{TakesBack: 4}); (problem == "") != tt.isValid {
			t.Errorf("%s: taking back entry 4 has the problem %q, want valid = %v", tt.name, problem, tt.isValid)
		}
	}
}

func TestTakingBackGivesTheCaseToTheAssigneeThatTheEntryRecords(t *testing.T) {
	var c Case
	c.Fold.LastTransition.Before = &Case{Seq: 3, Assignee: journal.Assignee{Unit: "north", Division: "works"}}
	want := journal.Assignee{Unit: "north", Division: "economy"}
	c.takeBack(&journal.Entry{Seq: 5, Kind: journal.TakenBack, Assignee: want})
	if c.Assignee != want {
		t.Errorf("the assignee is %+v, want %+v", c.Assignee, want)
	}
}
