package decider

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

func TestVisitsShareOneBudgetUnlessTheCaseLeavesTheStepAtItsExpiry(t *testing.T) {
	for _, tt := range []struct {
		name    string
		trigger procedure.TriggerKind
		to      string
		want    bool
	}{
		{"it leaves at the expiry", procedure.TriggerExpiry, "done", false},
		{"it stays at the expiry", procedure.TriggerExpiry, "", true},
		{"it leaves when its children end", procedure.TriggerAllChildren, "done", true},
	} {
		trigger := &procedure.Trigger{Kind: tt.trigger}
		automatic := procedure.Transition{After: trigger, Branches: []procedure.Branch{{To: tt.to}}}
		if got := hasOneBudget(&procedure.State{Transitions: []*procedure.Transition{&automatic}}); got != tt.want {
			t.Errorf("%s: one budget: %t, want %t", tt.name, got, tt.want)
		}
	}
}

// The case comes back to the step on 17 March at 9:00.
func TestRestOfTheTotalDependsOnEarlierVisitsOnlyIfNothingElseGivesItTime(t *testing.T) {
	own := &procedure.State{Name: "rest"}
	elsewhere := &procedure.State{Name: "rest", At: "agency", WaitsFor: procedure.WaitsForAgency}
	for _, tt := range []struct {
		name     string
		rules    int
		step     *procedure.State
		isActive bool
		due      string
		counts   bool
	}{
		{"an officer gets a minimum", journal.Edition8, own, true, "16 17:00", false},
		{"edition 7 has no minimum", journal.Edition7, own, true, "16 17:00", true},
		{"another office has no minimum", journal.Edition8, elsewhere, true, "16 17:00", true},
		{"the total has time left", journal.Edition8, elsewhere, true, "17 09:01", false},
		{"the total is due at that moment", journal.Edition8, elsewhere, true, "17 09:00", true},
		{"the total has stopped", journal.Edition8, own, false, "20 17:00", true},
	} {
		d := timerDecider(t, timerProcedure, "wait")
		d.c.Timers[0].Active, d.c.Timers[0].Due = tt.isActive, inMarch(tt.due)
		d.c.Fold.Visits = []sla.StateVisit{{Step: "rest"}}
		e := &journal.Entry{At: inMarch("17 09:00"), To: "rest", Rules: tt.rules}
		if got := d.visitsToCount(e, sla.Limit{IsRest: true}, tt.step) != nil; got != tt.counts {
			t.Errorf("%s: earlier visits count: %t, want %t", tt.name, got, tt.counts)
		}
	}
}
