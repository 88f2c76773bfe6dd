package source

import (
	"slices"
	"testing"
)

func TestNameWithColonGetsQuotingHint(t *testing.T) {
	r, root := parseYAML("", []byte(`roles: {bare: [west:justice], quoted: ["west:justice"]}`))
	roles := root.pairs[0].value.pairs

	if got := r.names(roles[1].value, "roles.quoted"); !slices.Equal(got, []string{"west:justice"}) {
		t.Errorf("the quoted name is read as %q", got)
	}
	r.names(roles[0].value, "roles.bare")
	if len(r.diagnostics) != 1 || r.diagnostics[0].Hint.EN != hintColon.EN {
		t.Errorf("the faults are %v", r.diagnostics)
	}
}

func TestSecondYAMLDocumentIsAnError(t *testing.T) {
	for file, want := range map[string]bool{
		"language: 1\n---\nlanguage: 1\n": true,
		"language: 1\n...\nlanguage: 1\n": true,
		"language: 1\n...\n":              false,
		"language: 1\n...\n# the end\n":   false,
	} {
		_, _, diags := Procedure("p", []byte(file), nil)
		if slices.ContainsFunc(diags, func(f Diagnostic) bool { return f.Code == "C38" }) != want {
			t.Errorf("%q gives\n%s", file, formatDiagnostics(diags))
		}
	}
}
