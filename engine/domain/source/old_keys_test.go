package source

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/i18n"
)

// withOldKeys spells the keys of a procedure file as in many published files.
func withOldKeys(text string) string {
	text = regexp.MustCompile(`(?m)^timers:`).ReplaceAllString(text, "clocks:")
	return regexp.MustCompile(`\btransitions:`).ReplaceAllString(text, "moves:")
}

func baseProcedure(t *testing.T) string {
	t.Helper()
	return string(readFile(t, "../../../procedures/testdata/base.yaml"))
}

func TestDeprecatedKeyNamesGiveSameHashesAsCurrentOnes(t *testing.T) {
	current, old := shipped(t), map[string][]byte{}
	respelt := 0
	for name, text := range current {
		old[name] = []byte(withOldKeys(string(text)))
		if !slices.Equal(old[name], text) {
			respelt++
		}
	}
	if respelt == 0 {
		t.Fatal("no shipped procedure has timers or transitions")
	}

	for name := range current {
		want, _, wantDiags := Procedure(name+".yaml", current[name], lookupIn(current))
		got, _, gotDiags := Procedure(name+".yaml", old[name], lookupIn(old))
		if want == nil || got == nil || len(gotDiags) != len(wantDiags) {
			t.Errorf("%s: got the diagnostics %v with the old keys, and %v with the new keys", name, gotDiags, wantDiags)
			continue
		}
		if got.RulesHash != want.RulesHash || got.TextsHash != want.TextsHash {
			t.Errorf("%s: the old keys give the hashes %s and %s, want %s and %s",
				name, got.RulesHash, got.TextsHash, want.RulesHash, want.TextsHash)
		}
	}
}

func TestStateMayHaveSameNameAsDeprecatedKey(t *testing.T) {
	for _, name := range []string{"moves", "clocks"} {
		text := strings.NewReplacer("\n  check:\n", "\n  "+name+":\n", "to: check", "to: "+name).Replace(baseProcedure(t))
		for _, text := range []string{text, withOldKeys(text)} {
			m, _, diags := Procedure("x.yaml", []byte(text), nil)
			if m == nil || m.State(name) == nil {
				t.Errorf("the state %s was not loaded: %v", name, diags)
			}
		}
	}
}

func TestDeprecatedAndCurrentNameOfKeyTogetherAreReportedAsDuplicate(t *testing.T) {
	for _, test := range []struct{ path, key, oldKey string }{
		{"timers", "\ntimers:\n", "\nclocks: {}"},
		{"states.check.transitions", "\n    transitions:\n", "\n    moves: {}"},
	} {
		text := strings.Replace(baseProcedure(t), test.key, test.oldKey+test.key, 1)
		_, _, diags := Procedure("x.yaml", []byte(text), nil)
		if !slices.ContainsFunc(diags, func(d Diagnostic) bool { return d.Code == "C02" && d.Path == test.path }) {
			t.Errorf("got the diagnostics %v, want C02 at %s", diags, test.path)
		}
	}
}

func TestWriteCellsAppliesEditAndConvertsDeprecatedKeysToCurrentNames(t *testing.T) {
	current := baseProcedure(t)
	old := []byte(withOldKeys(current))
	if cells := ReadCells(old, i18n.EN); cells == nil || len(cells.Timers) != 1 {
		t.Fatalf("got the cells %+v, want one timer", cells)
	}

	// An edit also converts the file to the new keys.
	edit := map[string]string{"timers.legal.within": "7 working days"}
	got, want := string(WriteCells(old, edit)), string(WriteCells([]byte(current), edit))
	if got != want || !strings.Contains(got, "7 working days") {
		t.Errorf("got the file\n%s\nwant\n%s", got, want)
	}
}
