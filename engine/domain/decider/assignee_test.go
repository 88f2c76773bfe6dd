package decider

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
)

func TestCaseSentToADissolvedUnitGoesToItsSuccessor(t *testing.T) {
	w := opened(t, "floors=3")
	w.staff(t, "2026-03-02 10:00", theDesk, "works<north han:expert")
	next := transitionPlan{route: route{to: w.m.State("inspect")}}
	got, err := w.commandDecider("02 11:00", "han plan").nextAssignee(next, "north")
	if err != nil || got.Unit != "works" {
		t.Errorf("the case goes to %+v (%v), want the unit works", got, err)
	}
}

func TestAssigneeCarriesTheDivisionAndLevelOfItsUnit(t *testing.T) {
	want := journal.Assignee{Unit: "north", Division: "works", Level: "commune", Role: "expert"}
	if got := opened(t, "floors=3").c.Assignee; got != want {
		t.Errorf("the assignee is %+v, want %+v", got, want)
	}
}

func TestNobodyHasToChooseTheUnitThatWaitsForAnotherOffice(t *testing.T) {
	text := strings.Replace(boundary, "at: place\n    owner: desk", "at: place\n    owner: expert", 1)
	if got := atOffice(t, text, "hill").c.Assignee.Unit; got != "north" {
		t.Errorf("%s waits, want north, the first unit with the role", got)
	}

	w := newWorld(t, text)
	w.org = nil
	w.staff(t, "2026-03-01 08:00", theDesk)
	w.do(t, "2026-03-02 08:00", "dao open place=hill")
	w.refused(t, "2026-03-02 09:00", "dao send", casefile.CodeNameTheUnit) // no unit has the role
}

func TestOnlyAnAutomaticMoveMayBringAConfidentialCaseWhereNobodyCanReadIt(t *testing.T) {
	w := newComplaint(t)
	w.staff(t, "2026-03-02 09:30", theDesk, "board ma:signer")
	for _, isAutomatic := range []bool{false, true} {
		next := transitionPlan{route: route{to: w.m.State("sign")}, choice: unitChoice{isAutomatic: isAutomatic}}
		if _, err := w.commandDecider("02 10:00", "duc pass").nextAssignee(next, ""); (err == nil) != isAutomatic {
			t.Errorf("automatic = %v: got %v", isAutomatic, err)
		}
	}
}

func TestCaseStaysInItsUnitForAnotherRankOfTheSameBody(t *testing.T) {
	both := []string{"north", "south"}
	for _, tt := range []struct {
		name, held, role string
		bound            []string
		want             string // South has the case, and North last had it in the next role
	}{
		{"from an officer to a head", "officer@land", "head@land", both, "south"},
		{"back from a signer", "signer@land", "head@land", both, "north"},
		{"back to a unit that has lost the role", "signer@land", "head@land", []string{"south"}, "south"},
		{"from a unit without the next role", "officer@land", "head@land", []string{"north"}, "north"},
		{"from another body", "officer@tax", "head@land", both, "north"},
		{"between roles of no body", "officer", "expert", both, "north"},
	} {
		d := opened(t, "floors=3").commandDecider("02 10:00", "han forward")
		for _, holder := range []journal.Assignee{{Unit: "north", Role: tt.role}, {Unit: "south", Role: tt.held}} {
			e := d.draft(inMarch("02 10:00"), journal.Forwarded)
			e.Assignee = holder
			if err := casefile.Apply(d.c, e); err != nil {
				t.Fatal(err)
			}
		}
		if got := d.defaultUnit(tt.role, tt.bound); got != tt.want {
			t.Errorf("%s: the default unit is %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestUnitMustBeChosenIfTheLastOneHasLostTheRole(t *testing.T) {
	d := opened(t, "floors=3").commandDecider("02 10:00", "han checked")
	unit, err := d.pickUnit("unit", []string{"north", "south"}, "", "fire", "expert", unitChoice{})
	if !isRefusal(err) {
		t.Errorf("got the unit %q (%v), want a refusal", unit, err)
	}
}
