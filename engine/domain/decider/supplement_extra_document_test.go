package decider

import (
	"strings"
	"testing"
)

// For the notation of times and commands, see world_test.go.

// The office asks for the plan. The wait has two transitions, which each row rewrites: "bring" stays in the wait, and
// "supplied" ends it.
func TestApplicantIsOfferedOnlyATransitionOfTheirOwnThatTakesJustTheRequestedDocuments(t *testing.T) {
	const bring = `by: [applicant, desk], needs: ["plan?", "deed?"]}`
	const supplied = `Supplied, by: [applicant, desk], to: work}`
	suppliedTakesPlan := strings.Replace(supplied, "to:", `needs: ["plan?"], to:`, 1)

	for _, tt := range []struct{ name, bring, supplied, want string }{
		{"one transition takes the plan", bring, supplied, "bring"},
		{"one that stays is preferred", bring, suppliedTakesPlan, "bring"},
		{"only the desk may bring the plan", `by: desk, needs: ["plan?", "deed?"]}`, supplied, ""},
		{"the other transition is the applicant's", `by: desk, needs: ["plan?", "deed?"]}`, suppliedTakesPlan, "supplied"},
		{"the plan is required", `by: [applicant, desk], needs: [plan, "deed?"]}`, supplied, "bring"},
		{"the deed is required too", `by: [applicant, desk], needs: ["plan?", deed]}`, supplied, ""},
	} {
		o := newDesk(t, bring, tt.bring, supplied, tt.supplied)
		o.play("02 09:00", "open")
		if trans := SupplyTransition(o.m, o.c); trans != nil {
			t.Errorf("%s: %s is offered before anything is requested", tt.name, trans.Event)
		}

		o.play("02 10:00", "ask reason=x lacks=plan")
		var got string
		if trans := SupplyTransition(o.m, o.c); trans != nil {
			got = trans.Event
		}
		if got != tt.want {
			t.Errorf("%s: SupplyTransition() = %q, want %q", tt.name, got, tt.want)
		}
	}
}
