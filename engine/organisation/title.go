package organisation

import (
	"strings"
	"unicode"

	"github.com/motcua/motcua/engine/i18n"
)

// Abbreviates reports whether one title of a unit may be short for another: its words, or their initials, occur in
// the other in the same order. Both must begin alike, apart from the word "Phòng".
func Abbreviates(short, long string) bool {
	unmatched := wordsOfTitle(short)
	all := wordsOfTitle(long)
	if len(unmatched) < 2 || len(all) < 2 {
		return false
	}
	beginsAlike := isAlike(unmatched[0], all[0]) || (all[0] == "phong" && isAlike(unmatched[0], all[1]))
	if !beginsAlike {
		return false
	}

	for _, word := range all {
		if len(unmatched) > 0 && isAlike(unmatched[0], word) {
			unmatched = unmatched[1:]
		}
	}
	return len(unmatched) == 0
}

// wordsOfTitle returns the folded words of a title, without "và". Each letter of an abbreviation such as "HĐND" is a
// word.
//
//i18n:keep vocabulary
func wordsOfTitle(title string) (words []string) {
	isSeparator := func(r rune) bool { return !unicode.In(r, unicode.L, unicode.M, unicode.N) }
	for word := range strings.FieldsFuncSeq(title, isSeparator) {
		folded := i18n.Fold(word)
		isAbbreviation := strings.Trim(word, "ABCDĐEFGHIJKLMNOPQRSTUVWXYZ") == ""
		switch {
		case isAbbreviation:
			words = append(words, strings.Split(folded, "")...)
		case folded != "va" && folded != "":
			words = append(words, folded)
		}
	}
	return words
}

// isAlike reports whether two words are equal, or one is the initial of the other.
func isAlike(a, b string) bool {
	hasInitial := len(a) == 1 || len(b) == 1
	return a == b || (hasInitial && a[0] == b[0])
}

// maxSlug is the most bytes of an id that is made of a title.
const maxSlug = 48

// Slug makes an id of a title, such as "phuong-an-hoa". It is "" if the title has no Latin letter or digit.
func Slug(title string) string {
	var words []string
	for word := range strings.FieldsSeq(title) {
		words = append(words, strings.FieldsFunc(i18n.Fold(word), func(r rune) bool { return r > 'z' })...)
	}
	id := strings.Join(words, "-")
	return strings.TrimSuffix(id[:min(len(id), maxSlug)], "-")
}
