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
	for _, keys := range []string{"", "due_at: midnight", "roll_forward: true", "starts: [verify]"} {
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
