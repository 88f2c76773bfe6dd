package organisation

import (
	"slices"
	"strings"
	"unicode"

	"github.com/motcua/motcua/engine/i18n"
)

// UnitsTitled returns the ids of the units that have the given title, in either language and in any case. If there are
// none, it looks for Vietnamese titles that are the same word for word, in full or by initials, with or without a
// leading "Phòng". If there are none of those either, one of the titles may end where the other goes on with a comma or
// a dash, like "Phòng Kinh tế, Hạ tầng và Đô thị". Such an inexact match needs at least two words or initials, and the
// result is nil if several units match in the same way.
//
// Nobody confirms an inexact match, so unlike [Abbreviates] it lets no other word but "và" (and) be left out: "Văn
// phòng" is not "Văn phòng đăng ký đất đai".
func UnitsTitled(units []Unit, title string) []string {
	var exact []string
	for _, unit := range units {
		// An empty title would otherwise match each unit that lacks a title in one language.
		if title != "" && (strings.EqualFold(unit.Title.VI, title) || strings.EqualFold(unit.Title.EN, title)) {
			exact = append(exact, unit.ID)
		}
	}
	if exact != nil {
		return exact
	}

	var wholly, partly []string
	words := wordsOfTitle(title)
	firstWords := wordsOfTitle(firstField(title))
	for _, unit := range units {
		own := wordsOfTitle(unit.Title.VI)
		switch {
		case isSameTitle(own, words):
			wholly = append(wholly, unit.ID)
		case isSameTitle(own, firstWords) || isSameTitle(wordsOfTitle(firstField(unit.Title.VI)), words):
			partly = append(partly, unit.ID)
		}
	}

	// An inexact match is a guess, so it counts only if it is the only one of its kind. Otherwise the cases of an
	// official list could be attributed to the wrong unit.
	matches := wholly
	if matches == nil {
		matches = partly
	}
	if len(matches) > 1 {
		return nil
	}
	return matches
}

// isSameTitle reports whether two titles of at least two words are alike word for word, apart from a leading "Phòng"
// (office) in the longer one.
func isSameTitle(a, b []string) bool {
	if len(a) < len(b) {
		return isSameTitle(b, a)
	}
	if len(b) < 2 {
		return false
	}
	return slices.EqualFunc(a, b, isAlike) || (a[0] == "phong" && slices.EqualFunc(a[1:], b, isAlike))
}

// firstField returns a title up to its first comma or dash.
func firstField(title string) string {
	if i := strings.IndexAny(title, ",-–"); i >= 0 {
		return title[:i]
	}
	return title
}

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
