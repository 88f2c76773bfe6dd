package organisation

import (
	"slices"
	"strings"
	"unicode"

	"github.com/motcua/motcua/engine/i18n"
)

// UnitsTitled returns the ids of the units that have a title, in either language and in any case. If there are none, it
// returns the only unit whose title is the same word for word, in full or by initials, with or without a leading "Phòng".
// Failing that, one of the titles may end where the other goes on with a comma or a dash, like "Phòng Kinh tế, Hạ tầng và Đô thị".
// Nobody confirms this match, so unlike [Abbreviates] it lets no other word be left out: "Văn phòng" is not "Văn phòng đăng ký đất đai".
func UnitsTitled(units []Unit, title string) (ids []string) {
	for _, u := range units {
		if title != "" && (strings.EqualFold(u.Title.VI, title) || strings.EqualFold(u.Title.EN, title)) {
			ids = append(ids, u.ID)
		}
	}
	if ids != nil {
		return ids
	}
	isSame := func(a, b []string) bool {
		if len(a) < len(b) {
			a, b = b, a
		}
		return len(b) > 1 && (slices.EqualFunc(a, b, isAlike) || a[0] == "phong" && slices.EqualFunc(a[1:], b, isAlike))
	}
	var partly []string
	words := wordsOfTitle(title)
	first := wordsOfTitle(firstField(title))
	for _, u := range units {
		if own := wordsOfTitle(u.Title.VI); isSame(own, words) {
			ids = append(ids, u.ID)
		} else if isSame(own, first) || isSame(wordsOfTitle(firstField(u.Title.VI)), words) {
			partly = append(partly, u.ID)
		}
	}
	if ids == nil {
		ids = partly
	}
	if len(ids) > 1 {
		return nil
	}
	return ids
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
	some, all := wordsOfTitle(short), wordsOfTitle(long)
	if len(some) < 2 || len(all) < 2 || !isAlike(some[0], all[0]) && (all[0] != "phong" || !isAlike(some[0], all[1])) {
		return false
	}
	for _, word := range all {
		if len(some) > 0 && isAlike(some[0], word) {
			some = some[1:]
		}
	}
	return len(some) == 0
}

// wordsOfTitle returns the folded words of a title, without "và". Each letter of an abbreviation such as "HĐND" is a word.
//
//i18n:keep vocabulary
func wordsOfTitle(title string) (words []string) {
	for word := range strings.FieldsFuncSeq(title, func(r rune) bool { return !unicode.In(r, unicode.L, unicode.M, unicode.N) }) {
		switch folded := i18n.Fold(word); {
		case strings.Trim(word, "ABCDĐEFGHIJKLMNOPQRSTUVWXYZ") == "":
			words = append(words, strings.Split(folded, "")...)
		case folded != "va" && folded != "":
			words = append(words, folded)
		}
	}
	return words
}

// isAlike reports whether two words are equal, or one is the initial of the other.
func isAlike(a, b string) bool { return a == b || (len(a) == 1 || len(b) == 1) && a[0] == b[0] }
