package decider

import (
	"testing"
)

func TestOpinionForWhichNoUnitIsNamedGoesToTheFirstUnitWithTheRole(t *testing.T) {
	_, safety := askingSafety(t)
	next := transitionPlan{route: route{to: safety.m.State(safety.c.State)}}
	got, err := safety.commandDecider("02 10:00", "parent open").askedAssignee(next, "")
	if err != nil || got.Unit != "fire" {
		t.Errorf("the opinion goes to %+v (%v), want the unit fire", got, err)
	}
}
