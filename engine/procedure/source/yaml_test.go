package source

import (
	"slices"
	"testing"
)

func TestASecondDocumentIsAFault(t *testing.T) {
	for file, want := range map[string]bool{
		"language: 1\n---\nlanguage: 1\n": true,
		"language: 1\n...\nlanguage: 1\n": true,
		"language: 1\n...\n":              false,
		"language: 1\n...\n# the end\n":   false,
	} {
		_, _, faults := Procedure("p", []byte(file), nil)
		if slices.ContainsFunc(faults, func(f Fault) bool { return f.Code == "C38" }) != want {
			t.Errorf("%q gives\n%s", file, formatFaults(faults))
		}
	}
}
