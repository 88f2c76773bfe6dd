package procedure

import (
	"os"
	"slices"
	"strings"
	"testing"
)

// Package source checks the keys of the reference, and runs its examples.
func TestLanguageReferenceListsEveryKeyword(t *testing.T) {
	b, err := os.ReadFile("../../../procedures/LANGUAGE.md")
	if err != nil {
		t.Fatal(err)
	}
	reference := string(b)
	var want []string
	for _, root := range roots {
		want = append(want, "\n- `"+root+".")
	}
	words := slices.Concat(toStrings(fieldTypes), toStrings(outcomes), toStrings(waitTargets), toStrings(issuedDocuments), toStrings(legalRules))
	for _, o := range operations {
		if o.name != "@not_strictly_false" { // what all and exists expand to
			words = append(words, strings.NewReplacer("_", "", "@", "").Replace(o.name))
		}
	}
	for _, word := range words {
		want = append(want, "`"+word+"`")
	}
	for _, s := range want {
		if !strings.Contains(reference, s) {
			t.Errorf("the reference lacks %q", s)
		}
	}
}

// Package source makes each of these mistakes, and checks that it is reported.
func TestEveryDiagnosticCodeHasAMistakeThatTriggersIt(t *testing.T) {
	mistakes, err := os.ReadFile("../source/testdata/mistakes.txt")
	if err != nil {
		t.Fatal(err)
	}
	for key := range messages {
		code, _, _ := strings.Cut(key, " ")
		if code != "C40" && !strings.Contains(string(mistakes), "\n"+code+" ") { // only a store can report C40
			t.Errorf("source/testdata/mistakes.txt lacks %s", code)
		}
	}
}
