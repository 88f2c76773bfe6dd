package listfile

import (
	"slices"
	"strings"
	"unicode"

	"github.com/motcua/motcua/adapters/officefile"
	"github.com/motcua/motcua/cmd/internal/today"
	"github.com/motcua/motcua/engine/i18n"
)

// readBook reads a list of cases in any format.
func readBook(content []byte) (*officefile.Book, error) {
	return officefile.List{HasHeadings: hasHeadings, IsItem: looksLikeCase}.Read(content)
}

// looksLikeCase reports whether a row has a code, or begins with a row number.
func looksLikeCase(cells []string) bool {
	return isNumber(cells[0]) || slices.ContainsFunc(cells, today.IsOfficialCode)
}

// fold reduces a heading to its lower-case letters and digits.
func fold(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, i18n.Plain(s))
}
