package procedure

import (
	"slices"
	"testing"
)

// See [licence] for the procedure that these tests change.

func TestBranchIsOnwardIfItLeadsTowardsDecision(t *testing.T) {
	observe := func(l *licence) any {
		m := l.machine()
		act := m.State("sign").Transition("act")
		return m.IsOnward(m.State("sign"), act, &act.Branches[0])
	}
	act := func(l *licence, to string) *TransitionDef { return l.on(l.sign, "act", to) }
	runLicence(t, observe, []licenceCase{
		{"towards the result", func(l *licence) { act(l, l.work("seal", "granted").Name) }, true},
		{"it stays in the state", func(l *licence) { act(l, "") }, false},
		{"a return", func(l *licence) { act(l, "check").SendsBack = true }, false},
		{"a request for documents", func(l *licence) {
			ask := act(l, l.work("seal", "granted").Name)
			ask.Issues, ask.Needs = []IssuedDocument{SupplementRequest}, needs("reason", "lacks")
		}, false},
		{"to a refusal, while the case can be granted", func(l *licence) {
			act(l, l.end("refused", Refused).Name)
		}, false},
		{"to a refusal, if nothing else is left", func(l *licence) {
			l.grant.To, l.granted.Name, l.granted.Outcome = "refused", "refused", Refused
			act(l, "refused")
		}, true},
		{"to a withdrawal", func(l *licence) { act(l, l.end("withdrawn", Withdrawn).Name) }, false},
	})
}

// A child case uses the form, a condition uses large, and a limit uses day, which only pass provides. Nothing uses the
// note, and urgent is optional.
func TestStateAssumesValuesThatEveryPathProvidesAndRulesUse(t *testing.T) {
	l := newLicence()
	l.Open.Needs, l.pass.Needs = needs("form", "note", "large", "urgent?"), needs("day")
	l.sign.Within, l.grant.When = onlyLimit(untilDay), "data.large && has(data.urgent)"
	l.consult(l.sign)
	l.awaitChildren(l.sign, "granted")
	m := l.machine()
	for state, want := range map[string][]string{
		"check": {"form", "large"}, "sign": {"day", "form", "large"}, "nowhere": nil,
	} {
		if got := m.Assumes(state); !slices.Equal(got, want) {
			t.Errorf("%s assumes %q, want %q", state, got, want)
		}
	}
}
