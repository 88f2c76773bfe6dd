package decider

import (
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
)

func TestTransitionReliesOnAnEarlierAnswerIfItHasAConditionOrItsStateAsksNothing(t *testing.T) {
	m := machine(t, "permit")
	consult, earlier := m.State("consult"), &casefile.Child{Name: "earlier"}
	if !reliesOn(consult, consult.Transition("objection"), earlier) {
		t.Error("a transition with a condition does not rely on the answer")
	}
	if !reliesOn(m.State("check"), m.State("check").Transition("plan"), earlier) {
		t.Error("a transition of a state without requests does not rely on the answer")
	}
}

func TestSameQuestionIsAskedAgainOnlyOfAnotherUnit(t *testing.T) {
	w, _ := askingSafety(t)
	merged := district
	merged.Continues = []string{"former"}
	w.org = timeline(t, merged)
	for _, tt := range []struct {
		askedIn, named string // the unit fire of the district askedIn has the question
		isSame         bool
	}{
		{"d1", "fire", true},
		{"d1", "north", false},
		{"former", "fire", true},
		{"hill", "hill:fire", true},
		{"hill", "fire", false},
	} {
		d := w.commandDecider("02 10:00", "duc note")
		d.c.Children[0].District = tt.askedIn
		choice := unitChoice{children: []ChildUnit{{"safety", tt.named}}}
		if got := d.hasSameQuestion(w.m.State("consult").Child("safety"), choice); got != tt.isSame {
			t.Errorf("%+v: hasSameQuestion() = %v", tt, got)
		}
	}
}

func TestOnlyTheObjectorIsAskedAgainWhileItHasTheRole(t *testing.T) {
	w, _ := askingSafety(t)
	bound := []string{"fire", "hill:fire"}
	w.org = timeline(t, organisation.File{
		District: "d1", Continues: []string{"former"}, Units: district.Units,
		Roles: []organisation.Binding{{Role: "fire", Units: bound}},
	})
	for objectedIn, want := range map[string][]string{"former": {"fire"}, "hill": {"hill:fire"}, "valley": bound} {
		d := w.commandDecider("02 10:00", "duc note")
		d.c.Children[0].District, d.c.Children[0].Outcome = objectedIn, procedure.Refused
		if got := d.unitsToAsk(w.m.State("consult").Child("safety")); !slices.Equal(got, want) {
			t.Errorf("fire of %s objected: the case may ask %q, want %q", objectedIn, got, want)
		}
	}
}

func TestDelegatedStepsGoBackToTheUnitThatHadThem(t *testing.T) {
	w := newWorld(t, strings.Replace(boundary, "at: place", "at: expert", 1))
	w.do(t, "2026-03-02 08:00", "dao open place=hill")
	w.do(t, "2026-03-02 09:00", "dao send unit.measure=south")
	office := w.openLastRequest(t)
	office.do(t, "2026-03-02 09:30", "sinh give_back reason=no")
	w.hearFrom(t, "2026-03-02 09:30", office)
	if got := w.do(t, "2026-03-02 10:00", "dao send").ChildRequests[0].Unit; got != "south" {
		t.Errorf("the steps go to %s, want south", got)
	}
}
