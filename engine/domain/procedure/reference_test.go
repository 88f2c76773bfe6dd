package procedure

import (
	"os"
	"slices"
	"strings"
	"testing"
)

// Package source checks the keys of the reference, and runs its examples.
func TestLanguageReferenceListsEveryDiagnosticCodeAndKeyword(t *testing.T) {
	b, err := os.ReadFile("../../../procedures/LANGUAGE.md")
	if err != nil {
		t.Fatal(err)
	}
	reference := string(b)
	var want []string
	for code := range messages {
		code, _, _ = strings.Cut(code, " ")
		want = append(want, "\n- "+code)
	}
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
