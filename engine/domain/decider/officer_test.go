package decider

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
)

func TestOfficerKeepsACaseOnlyWhileItStaysInTheSameRoleAndUnit(t *testing.T) {
	d := env{c: &casefile.Case{Assignee: journal.Assignee{Unit: "north", Role: "expert"}}}
	for next, want := range map[journal.Assignee]string{
		{Unit: "north", Role: "expert"}: "han",
		{Unit: "north", Role: "signer"}: "",
		{Unit: "south", Role: "expert"}: "",
	} {
		if got := d.lastOfficerIn(transitionPlan{departure: departure{heldBy: "han"}, assignee: next}); got != want {
			t.Errorf("the %s in %s is %q, want %q", next.Role, next.Unit, got, want)
		}
	}
}

func TestOfficerIsBarredFromTheNextStepOnlyByAnActionThatItsRuleNames(t *testing.T) {
	d := env{c: &casefile.Case{}}
	sign := &procedure.State{Transitions: []*procedure.Transition{{NotBy: []string{"draft"}}}}
	for event, want := range map[string]bool{"draft": true, "file": false} {
		next := transitionPlan{
			route:     route{transition: &procedure.Transition{Event: event}, to: sign},
			departure: departure{makers: [2]string{"hoa"}},
		}
		if got := d.isBarred("hoa", next); got != want {
			t.Errorf("the officer who makes %q is barred = %v, want %v", event, got, want)
		}
	}
}

func TestOfficersAreCandidatesOnlyIfAPersonBringsTheCaseAndTheyDidNotAskForIt(t *testing.T) {
	byWorkload := district
	byWorkload.Units = slices.Clone(district.Units)
	for i := range byWorkload.Units {
		byWorkload.Units[i].Assignment = organisation.LeastLoaded
	}
	view := timeline(t, byWorkload).At(inMarch("02 09:00"))
	experts := journal.Assignee{Unit: "north", Role: "expert"}
	next := transitionPlan{route: route{to: &procedure.State{}}, assignee: experts}
	for _, tt := range []struct {
		actor        string
		askers, want []string
	}{
		{"dao", nil, []string{"han", "hoa"}},
		{journal.Applicant, nil, []string{"han", "hoa"}},
		{journal.Parent, nil, nil},
		{"dao", []string{"han"}, []string{"hoa"}},
	} {
		c := &casefile.Case{Askers: tt.askers}
		d := decider{env: env{m: machine(t, "permit"), view: view, c: c, cmd: &Command{Actor: tt.actor}}}
		if got := d.candidatesFor(next); !slices.Equal(got, tt.want) {
			t.Errorf("brought by %s, asked for by %q: candidates %q, want %q", tt.actor, tt.askers, got, tt.want)
		}
	}
}

// Le heads the leaders, and Duc stands in for Le from 9 to 13 March.
func TestSubstituteMayChooseAnOfficerOnlyWhileTheHeadIsOnLeave(t *testing.T) {
	w := newWorld(t, "permit")
	for when, want := range map[string]bool{"06 09:00": false, "10 09:00": true} {
		d := env{m: w.m, view: w.org.At(inMarch(when)), c: w.c, cmd: &Command{Actor: "duc"}}
		if got := d.mayAssignIn("leaders", inMarch(when)); got != want {
			t.Errorf("on %s the substitute may assign = %v, want %v", when, got, want)
		}
	}
}
