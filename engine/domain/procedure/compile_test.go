package procedure

import (
	"testing"

	"github.com/motcua/motcua/engine/calendar"
)

// See [licence] for the procedure that these tests change, and [reported] for the notation of diagnostics.

// The state sign has an unknown owner. In each case, the parser has already reported another error.
func TestParserDiagnosticHidesOnlyErrorsWithinUnreadableValue(t *testing.T) {
	observe := func(l *licence) any {
		l.sign.Owner = "nobody"
		return reported()(l)
	}
	const fault = "C03 role states.sign.owner [nobody]"
	runLicence(t, observe, []licenceCase{
		{"an invalid text", func(l *licence) { l.read = []Diagnostic{{Code: "C05", Path: "states.sign"}} }, ""},
		{"an ambiguous value", func(l *licence) { l.read = []Diagnostic{{Code: "C38", Path: "states.sign"}} }, ""},
		{"a repeated key", func(l *licence) { l.read = []Diagnostic{{Code: "C02", Path: "states.sign"}} }, fault},
		{"another value", func(l *licence) { l.unreadable("states.check") }, fault},
	})
}

func TestReceiptAddsContactDetailsThatProcedureDoesNotDeclare(t *testing.T) {
	runLicence(t, func(l *licence) any { return l.machine().Open.Contact }, []licenceCase{
		{"no receipt", nil, needs()},
		{"a receipt", func(l *licence) {
			l.pass.Issues = []IssuedDocument{Receipt}
		}, needs("address?", "phone?", "result_by?")},
		{"a field and a document of those names", func(l *licence) {
			l.pass.Issues, l.Documents[1].Name = []IssuedDocument{Receipt}, Phone
			l.declare(Address, String)
		}, needs("result_by?")},
	})
}

func TestOnlyManualTransitionDefaultsToAssignee(t *testing.T) {
	runLicence(t, func(l *licence) any { return l.machine().State("check").Transition("pass").By }, []licenceCase{
		{"manual", nil, []string{ByAssignee}},
		{"automatic", func(l *licence) { l.pass.After = &Trigger{Kind: TriggerExpiry} }, "[]"},
	})
}

// The two procedures differ in whether "same day" has the amount 1 or 0, in the spaces around a condition, in how "ê"
// is encoded, and in the order of a list.
func TestEquivalentSpellingsGiveSameHashes(t *testing.T) {
	spell := func(sameDay int64, guard string, issuers ...string) *Machine {
		l := newLicence()
		l.Documents[0].ResultOf, l.Open.When, l.Open.Needs = issuers, guard, needs("note")
		l.check.Within = Within(sameDay, calendar.SameDay)
		return l.machine()
	}
	plain, other := spell(1, "data.note == '\u00ea'", "a", "b"), spell(0, " data.note == 'e\u0302'\n", "b", "a")
	if plain.RulesHash != other.RulesHash {
		t.Errorf("the rules differ:\n%s\n%s", plain.Canonical(), other.Canonical())
	}
	if plain.TextsHash != other.TextsHash {
		t.Errorf("the texts differ:\n%s\n%s", plain.Texts(), other.Texts())
	}
}
