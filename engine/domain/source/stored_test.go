package source

import (
	"regexp"
	"slices"
	"strings"
	"testing"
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

func TestStoredRestoresEveryShippedProcedureFromItsOldSpelling(t *testing.T) {
	respelt := 0
	for name, text := range shipped(t) {
		old := withOldKeys(string(text))
		if old != string(text) {
			respelt++
		}
		if got := Stored([]byte(old)); !slices.Equal(got, text) {
			t.Errorf("%s became\n%s", name, got)
		}
	}
	if respelt == 0 {
		t.Fatal("no shipped procedure has timers or transitions")
	}
}

func TestStoredChangesOnlyKeys(t *testing.T) {
	// TIMERS and TRANSITIONS mark the keys. Every other "clocks" and "moves" must stay.
	const file = "\ufeff# clocks: and moves: were renamed\r\n" + `title: "Chuyển | It moves: fast"
data: {moves: {title: removes}, clocks: {}}
"TIMERS" :
  moves: {title: clocks}
states:
  moves:
    duty: |
      moves:
    TRANSITIONS:
      moves: {when: clocks.moves.expired, to: clocks}
  clocks: {duty: Kiểm tra 𝄞, 'TRANSITIONS': {moves: {to: moves}}}
`
	old := strings.NewReplacer("TIMERS", "clocks", "TRANSITIONS", "moves").Replace(file)
	want := strings.NewReplacer("TIMERS", "timers", "TRANSITIONS", "transitions").Replace(file)
	for _, text := range []string{old, want} {
		if got := string(Stored([]byte(text))); got != want {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
	}

	if damaged := "moves: ["; string(Stored([]byte(damaged))) != damaged {
		t.Errorf("%q was changed", damaged)
	}
}

func TestOldKeysAreUnknownInANewFile(t *testing.T) {
	machine, _, diags := Procedure("x.yaml", []byte(withOldKeys(baseProcedure(t))), nil)
	for _, path := range []string{"clocks", "states.check.moves"} {
		isUnknownKey := func(d Diagnostic) bool { return d.Code == "C01" && d.Path == path }
		if machine != nil || !slices.ContainsFunc(diags, isUnknownKey) {
			t.Errorf("got the diagnostics %v, want C01 at %s", diags, path)
		}
	}
}
