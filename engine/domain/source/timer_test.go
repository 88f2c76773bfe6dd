package source

import (
	"strings"
	"testing"
)

// permitWithTimer returns the permit of the reference, with other keys in place of its timer's starts.
func permitWithTimer(t *testing.T, keys string) string {
	return strings.Replace(example(t, "The long form"), "starts: [check]", keys, 1)
}

func TestTimerOptionsChangeRulesHashAndSurviveFormatting(t *testing.T) {
	keysByHash := map[string]string{}
	for _, keys := range []string{"", "due_at: midnight", "roll_forward: true", "starts: [verify]", "restarts: [verify]"} {
		m, def, diags := Procedure("", []byte(permitWithTimer(t, keys)), nil)
		if m == nil {
			t.Fatalf("Procedure() with %q reports %v, want no error", keys, diags)
		}
		if other, isTaken := keysByHash[m.RulesHash]; isTaken {
			t.Errorf("%q has the hash of %q, want another", keys, other)
		}
		keysByHash[m.RulesHash] = keys

		if again, _, _ := Procedure("", Format(def), nil); again == nil || again.RulesHash != m.RulesHash {
			t.Errorf("Format() = %s, want the same rules, with %q", Format(def), keys)
		}
	}
}

func TestInvalidTimerKeysAreReported(t *testing.T) {
	for _, test := range []struct{ keys, old, new, want string }{
		{keys: "due_at: noon", want: "expected midnight"},
		{keys: "roll_forward: false", want: "expected true"},
		{keys: "restarts: [sign, check]", want: "“check” is a state"},
		{keys: "restarts: [verifi]", want: "did you mean “verify”"},
		{keys: "starts: [submit]", want: "can leave its state"},
		{"due_at: midnight", "working days", "hours", "ends at an exact time"},
		{"starts: [apologise]", "data.kind == 'shop'", "data.doubtful", "C21"},
		{"", "within: 2 working days", "within: as legal", "rest of the total"},
	} {
		text := strings.ReplaceAll(permitWithTimer(t, test.keys), test.old, test.new)
		m, _, diags := Procedure("", []byte(text), nil)
		if m != nil || !strings.Contains(diags.Err().Error(), test.want) {
			t.Errorf("Procedure() with %q and %q reports %v, want an error with %q", test.keys, test.new, diags, test.want)
		}
	}
}

func TestIdleStartsAndRestartsGetWarning(t *testing.T) {
	for keys, want := range map[string]string{
		"starts: [check]":                 "",
		"starts: [verify, sign]":          "", // a case can reach sign without verify, and be sent back
		"starts: [check, verify]":         "“verify” under starts",
		"starts: [check, sign]":           "“sign” under starts",
		"restarts: [verify, submit]":      "",
		"restarts: [sign]":                "“sign” under restarts", // the timer stops in collect
		"restarts: [give_result]":         "“give_result” under restarts",
		"restarts: [supplied, apologise]": "“supplied” under restarts",
	} {
		_, _, diags := Procedure("", []byte(permitWithTimer(t, keys)), nil)
		var got []string
		for _, diag := range diags {
			if diag.Code == "C76" {
				idle, _, _ := strings.Cut(diag.Text().EN, " never")
				got = append(got, idle)
			}
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("the idle entries of %q are %q, want %q", keys, got, want)
		}
	}
}

func TestCopiedTimerLimitIsAdvisedRestOfTotalOnlyIfProcedureHasTotal(t *testing.T) {
	text := strings.NewReplacer(
		"within: 2 working days", "within: as legal",
		"timers:\n", "timers:\n  inner: {title: Inner, basis: [Rule], within: 9 days, stops: [supplement, collect]}\n",
	).Replace(example(t, "The long form"))

	_, _, diags := Procedure("", []byte(text), nil)
	if got := formatDiagnostics(diags); !strings.Contains(got, "C72") || strings.Contains(diags.Err().Error(), "rest of the total") {
		t.Errorf("Procedure() reports %v, want C72 without the advice to write “rest of the total”", diags.Err())
	}
}

func TestStuckStateIsToldWhyEachTransitionIsNoWayOut(t *testing.T) {
	text := strings.NewReplacer(
		"not_by: submit,", "when: data.kind == 'shop',",
		"outcome: lapsed", "outcome: cancelled",
	).Replace(example(t, "The long form"))

	_, _, diags := Procedure("", []byte(text), nil)
	for _, want := range []string{
		"“sign” does not count, because its condition under when may be false",
		"“withdraw” does not count, because it only withdraws or cancels the case",
	} {
		if err := diags.Err(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("Procedure() reports %v, want %q", err, want)
		}
	}
}
