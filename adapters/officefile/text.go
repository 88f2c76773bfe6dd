package officefile

import (
	"slices"
	"strings"
	"unicode"

	"github.com/motcua/motcua/engine/i18n"
)

// Clean normalises the text of a cell for display and comparison. It trims and collapses white space, removes control
// and invisible characters, and composes accents (Unicode NFC). It also replaces look-alike characters, such as a
// Cyrillic о in a Latin word.
func Clean(s string) string {
	if isCleanASCII(s) { // the common case
		return s
	}

	s = strings.Map(func(r rune) rune {
		if unicode.In(r, unicode.Cc, unicode.Cf) && !unicode.IsSpace(r) {
			return -1
		}
		return r
	}, s)
	return strings.Join(strings.Fields(i18n.Plain(s)), " ")
}

// isCleanASCII reports whether s consists of printable ASCII characters without leading, trailing or repeated spaces.
// [Clean] can return such a string unchanged.
func isCleanASCII(s string) bool {
	for i := range len(s) {
		if isVisible := s[i] > ' ' && s[i] < 0x7f; isVisible {
			continue
		}
		isInner := i > 0 && i < len(s)-1
		if s[i] != ' ' || !isInner || s[i-1] == ' ' {
			return false
		}
	}
	return true
}

// IsDitto reports whether a cell says "same as above": "Như trên", "nt", "ditto", or a quotation mark on its own.
func IsDitto(cell string) bool {
	const maxDitto = 40 // in bytes
	return len(cell) <= maxDitto && (slices.Contains([]string{"nhutren", "nt", "ditto"}, i18n.Fold(cell)) ||
		slices.Contains([]string{`"`, "”", "“", "〃", "''"}, strings.Trim(Clean(cell), "-–. ")))
}
