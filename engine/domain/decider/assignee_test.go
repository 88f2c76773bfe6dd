package decider

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
)

func TestAssigneeCarriesTheDivisionAndLevelOfItsUnit(t *testing.T) {
	want := journal.Assignee{Unit: "north", Division: "works", Level: "commune", Role: "expert"}
	if got := opened(t, "floors=3").c.Assignee; got != want {
		t.Errorf("the assignee is %+v, want %+v", got, want)
	}
}
