package organisation

import (
	"strings"
	"unicode"

	"github.com/motcua/motcua/engine/i18n"
)

// Mentioned returns the sorted IDs of the current officers whose whole name occurs in one of texts. people holds the
// officers' names by ID. Accents, letter case and punctuation are ignored, so "ong LE TRUNG KIEN, can bo" mentions Lê
// Trung Kiên, but "Trần Thị Hoàng" does not mention Trần Thị Hoa. A name of one word is too common to count.
func (v *View) Mentioned(people map[string]Person, texts []string) (officers []string) {
	var folded strings.Builder
	for _, text := range texts {
		folded.WriteString(foldWords(text) + "\n") // a name cannot span two texts
	}

	for _, officer := range v.People() {
		name := people[officer].Name
		words := foldWords(name)
		isWholeName := len(strings.Fields(name)) > 1 && len(strings.Fields(words)) > 1
		if isWholeName && strings.Contains(folded.String(), words) {
			officers = append(officers, officer)
		}
	}
	return officers
}

// foldWords returns the words of text as [i18n.Fold] gives them, with one space before and after each.
func foldWords(text string) string {
	isSeparator := func(r rune) bool { return !unicode.In(r, unicode.Letter, unicode.Mark, unicode.Digit) }

	var words strings.Builder
	words.WriteByte(' ')
	for word := range strings.FieldsFuncSeq(i18n.Plain(text), isSeparator) {
		words.WriteString(i18n.Fold(word) + " ")
	}
	return words.String()
}
