package loop_test

import (
	"strings"
	"testing"
	"unicode"

	"github.com/motcua/motcua/engine/domain/loop"
)

// Each letter is a unit. The case comes out of a wait at a capital letter.
func TestPathCountsEachComingBackOnce(t *testing.T) {
	for route, want := range map[string]int{
		"": 0, "abc": 0, "aabb": 0, "abAb": 0,
		"aba": 1, "abab": 1, "abca": 1, "abcabc": 1, "abAba": 1,
		"ababab": 2, "abcba": 2, "abaca": 2,
	} {
		var path loop.Path
		for _, letter := range route {
			place := loop.Place{Unit: strings.ToLower(string(letter))}
			if unicode.IsUpper(letter) {
				path.Resume(place)
			} else {
				path.Visit(place)
			}
		}
		if path.Loops != want {
			t.Errorf("%q makes %d loops, want %d", route, path.Loops, want)
		}
	}
}
