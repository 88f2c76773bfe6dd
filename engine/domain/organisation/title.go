package organisation

import (
	"strings"
	"unicode"

	"github.com/motcua/motcua/engine/i18n"
)

// Abbreviates compares two Vietnamese unit titles, and reports whether the first could be an abbreviation of the
// second. For example, "VH-XH" abbreviates "Phòng Văn hóa - Xã hội". District setup uses it to recognise a unit that is
// written in several ways.
//
// Each word or initial of the short title must match a word of the long title, in the same order. The first words must
// match, except that the short title may omit a leading "Phòng" (office). Both titles need at least two words or
// initials.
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

// wordsOfTitle splits a Vietnamese title into lower-case words without diacritics, and drops the word "và" (and). An
// upper-case abbreviation is split into its letters. For example, "Phòng VH và XH" gives [phong v h x h].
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

// maxSlug is the maximum length of the result of Slug, in bytes.
const maxSlug = 48

// Slug derives an id from a title. For example, "Phường An Hòa" gives "phuong-an-hoa". The id is cut to at most 48
// bytes. It is "" if the title has no Latin letter or digit.
func Slug(title string) string {
	var words []string
	for word := range strings.FieldsSeq(title) {
		words = append(words, strings.FieldsFunc(i18n.Fold(word), func(r rune) bool { return r > 'z' })...)
	}
	id := strings.Join(words, "-")
	return strings.TrimSuffix(id[:min(len(id), maxSlug)], "-")
}
