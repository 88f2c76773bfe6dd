package procedure

import (
	"slices"
	"testing"
)

// See [licence] for the procedure that these tests change.

func TestBranchIsOnwardIfItLeadsTowardsDecision(t *testing.T) {
	observe := func(l *licence) any {
		m := l.machine()
		pass := m.State("check").Transition("pass")
		return m.IsOnward(m.State("check"), pass, &pass.Branches[0])
	}
	request := []IssuedDocument{SupplementRequest}
	runLicence(t, observe, []licenceCase{
		{"towards the result", nil, true},
		{"a return", func(l *licence) { l.pass.SendsBack = true }, false},
		{"a request for documents", func(l *licence) { l.pass.Issues = request }, false},
		{"a branch that requests documents", func(l *licence) {
			l.branch(l.pass, BranchDef{To: "sign", Issues: request})
		}, false},
		{"a branch that lists missing documents", func(l *licence) {
			l.branch(l.pass, BranchDef{To: "sign", Needs: needs("lacks")})
		}, false},
		{"towards a refusal, if nothing else is left", func(l *licence) { l.granted.Outcome = Refused }, true},
		{"to the refusal, if nothing else is left", func(l *licence) {
			l.pass.To = l.end("refused", Refused).Name
		}, true},
		{"to a withdrawal", func(l *licence) { l.pass.To = l.end("withdrawn", Withdrawn).Name }, false},
		{"to a state that can only send back", func(l *licence) {
			l.on(l.check, "skip", "granted")
			l.grant.To, l.grant.SendsBack = "check", true
		}, false},
	})
}

// A child case uses the form, a condition uses large, and a limit uses day, which only pass provides. Nothing uses the
// note, and urgent is optional.
func TestStateAssumesValuesThatEveryPathProvidesAndRulesUse(t *testing.T) {
	l := newLicence()
	l.Open.Needs, l.pass.Needs = needs("form", "note", "large", "urgent?"), needs("day")
	l.sign.Within, l.grant.When = onlyLimit(untilDay), "data.large && has(data.urgent)"
	l.consult(l.sign)
	m := l.machine()
	for state, want := range map[string][]string{
		"check": {"form", "large"}, "sign": {"day", "form", "large"}, "nowhere": nil,
	} {
		if got := m.Assumes(state); !slices.Equal(got, want) {
			t.Errorf("%s assumes %q, want %q", state, got, want)
		}
	}
}
