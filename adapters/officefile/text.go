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
	s = strings.Map(func(r rune) rune {
		if unicode.In(r, unicode.Cc, unicode.Cf) && !unicode.IsSpace(r) {
			return -1
		}
		return r
	}, s)
	return strings.Join(strings.Fields(i18n.Plain(s)), " ")
}

// IsDitto reports whether a cell says "same as above": "Như trên", "nt", "ditto", or a quotation mark on its own.
func IsDitto(cell string) bool {
	const maxDitto = 40 // in bytes
	return len(cell) <= maxDitto && (slices.Contains([]string{"nhutren", "nt", "ditto"}, i18n.Fold(cell)) ||
		slices.Contains([]string{`"`, "”", "“", "〃", "''"}, strings.Trim(Clean(cell), "-–. ")))
}
