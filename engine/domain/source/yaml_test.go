package source

import (
	"slices"
	"testing"
)

func TestColonWithoutSpaceIsTextInListInsideBraces(t *testing.T) {
	for list, want := range map[string][]string{
		`[west:justice, "west:justice"]`:     {"west:justice", "west:justice"},
		`[1 day cut-off 22:00]`:              {"1 day cut-off 22:00"},
		`[08:00-12:00, 13:00-17:00]`:         {"08:00-12:00", "13:00-17:00"},
		`[Act 5 :2, Mark 3:16 and 4:1, end]`: {"Act 5 :2", "Mark 3:16 and 4:1", "end"},
		"[a:b,\n  c:true]":                   {"a:b", "c:true"},
	} {
		r, root := parseYAML("", []byte("outer: {list: "+list+", next:value}"))
		if len(r.diagnostics) > 0 {
			t.Errorf("%s is refused: %v", list, r.diagnostics)
			continue
		}

		pairs := root.pairs[0].value.pairs
		var got []string
		for _, item := range pairs[0].value.items {
			got = append(got, item.text)
		}
		if !slices.Equal(got, want) || pairs[1].value.text != "value" {
			t.Errorf("%s is read as %q and followed by %q, want %q and \"value\"", list, got, pairs[1].value.text, want)
		}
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
