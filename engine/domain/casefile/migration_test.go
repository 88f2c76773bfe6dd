package casefile

import (
	"reflect"
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
)

// A migration merges the state check into assess. A request for steps is named after its state, but an opinion keeps
// its own name.
func TestRenamedStateKeepsItsVisitsAndTheRequestThatDoesItsSteps(t *testing.T) {
	c := Case{
		StateCounts: []journal.Tally{{Name: "assess", N: 2}, {Name: "check", N: 3}},
		Children:    []Child{{Name: "check", State: "check", IsSteps: true}, {Name: "check", State: "check"}},
	}
	c.RenameStates(journal.StateMap{{From: "check", To: "assess"}})

	if want := []journal.Tally{{Name: "assess", N: 5}}; !slices.Equal(c.StateCounts, want) {
		t.Errorf("the visits are %v, want %v", c.StateCounts, want)
	}
	want := []Child{{Name: "assess", State: "assess", IsSteps: true}, {Name: "check", State: "assess"}}
	if !reflect.DeepEqual(c.Children, want) {
		t.Errorf("the requests are %+v, want %+v", c.Children, want)
	}
}
