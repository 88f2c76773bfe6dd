package record

import (
	"iter"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
)

// People type a space for the apostrophe or hyphen in a name, and the other way round. The search index has "H'Lan Niê"
// as "hlan nie", but "H Lan Niê" as "h lan nie". Its records are never rebuilt, and audits verify them, so a search
// bridges the difference in two steps:
//
//  1. It also looks up the keys from [OtherSpellings].
//  2. It compares the [Spaced] text with the [SpacedSearchValues] of each case that it found. Otherwise "Tú An" would
//     find everybody named Tuấn.

// joiners are the apostrophes and hyphens that can join two parts of a name.
const joiners = "'’‘ʼ`´-‐‑–—"

// maxNameParts limits the work of [OtherSpellings]. A name with six parts has 13 spellings.
const maxNameParts = 6

// Spaced returns text with a space for each apostrophe and hyphen.
func Spaced(text string) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune(joiners, r) {
			return ' '
		}
		return r
	}, i18n.Plain(text))
}

// OtherSpellings returns the search index keys, other than [SearchText], under which a name may have been stored. Each
// part of the name may be joined to one of its neighbours. For example, "H Lan Niê" gives "h lannie" and "hlan nie".
//
// It returns nil for a text that has digits or is too long to be a name.
func OtherSpellings(name string) []string {
	parts := SearchWords(Spaced(name))
	if len(parts) < 2 || len(parts) > maxNameParts || strings.ContainsFunc(name, unicode.IsDigit) {
		return nil
	}

	typed := SearchText(name)
	return slices.DeleteFunc(spellingsOf(parts), func(key string) bool { return key == typed })
}

func spellingsOf(parts []string) (keys []string) {
	for n := 1; n <= min(2, len(parts)); n++ {
		first := strings.Join(parts[:n], "")
		if n == len(parts) {
			return append(keys, first)
		}
		for _, rest := range spellingsOf(parts[n:]) {
			keys = append(keys, first+" "+rest)
		}
	}
	return keys
}

// SpacedSearchValues returns the search index records that a case would have if its indexed texts were [Spaced]. The
// slice private holds the case's personal values together with its search index records.
func SpacedSearchValues(private []store.PrivateValue) (spaced []store.PrivateValue) {
	for name, text := range indexedTexts(private) {
		spaced = append(spaced, SearchValues(name, Spaced(text))...)
	}
	return spaced
}

// HasName reports whether one of a case's indexed texts is the whole of name. private is as for [SpacedSearchValues].
//
// Names with different marks, such as "Văn Hùng" and "Văn Hưng", belong to different people. A name that was typed
// without any marks matches both. Letter case and the choice between a space and a hyphen do not matter, and neither
// does the vowel that carries a tone mark, as in "Hòa" and "Hoà".
func HasName(private []store.PrivateValue, name string) bool {
	letters, spaced, marks := SearchText(name), SearchText(Spaced(name)), marksOf(name)
	for _, text := range indexedTexts(private) {
		hasSameLetters := SearchText(text) == letters || SearchText(Spaced(text)) == spaced
		if !hasSameLetters {
			continue
		}
		if other := marksOf(text); marks == "" || other == "" || marks == other {
			return true
		}
	}
	return false
}

// HasMarks reports whether text has any diacritical marks.
func HasMarks(text string) bool { return marksOf(text) != "" }

// HasMarkedWords reports whether one of a case's indexed texts has every word of part, with the same diacritical marks.
// It returns false if part has no marks, because people often leave them out. private is as for [SpacedSearchValues].
func HasMarkedWords(private []store.PrivateValue, part string) bool {
	if marksOf(part) == "" {
		return false
	}
	wanted := markedWords(part)
	for _, text := range indexedTexts(private) {
		words := markedWords(text)
		if !slices.ContainsFunc(wanted, func(word string) bool { return !slices.Contains(words, word) }) {
			return true
		}
	}
	return false
}

// markedWords returns a key for each word of text. Words have the same key if they have the same letters and marks.
func markedWords(text string) (keys []string) {
	for word := range strings.FieldsSeq(Spaced(text)) {
		keys = append(keys, i18n.Fold(word)+" "+marksOf(word))
	}
	return keys
}

// marksOf returns the diacritical marks of name, or "" if it has none. Each mark is followed by the number of runs of
// vowels up to it. That tells "Thanh Hòa" from "Thành Hoa", but not "Hòa" from "Hoà", and does not depend on spaces.
func marksOf(name string) string {
	var marks strings.Builder
	syllable, inVowels := 0, false
	for _, r := range norm.NFD.String(strings.ToLower(i18n.Plain(name))) {
		//i18n:keep vocabulary
		if r == 'đ' || unicode.Is(unicode.Mn, r) { // Unicode does not decompose this letter
			marks.WriteString(string(r) + strconv.Itoa(syllable))
		}
		if unicode.IsLetter(r) {
			isVowel := strings.ContainsRune("aeiouy", r)
			if isVowel && !inVowels {
				syllable++
			}
			inVowels = isVowel
		}
	}
	return marks.String()
}

// indexedTexts yields the name and the original text of each value of a case that is in the search index.
func indexedTexts(private []store.PrivateValue) iter.Seq2[string, string] {
	return func(yield func(name, text string) bool) {
		for _, value := range private {
			isItsRecord := func(p store.PrivateValue) bool {
				return p.Seq == value.Seq && p.Name == store.SearchPrefix+">"+value.Name
			}
			if slices.ContainsFunc(private, isItsRecord) && !yield(value.Name, string(value.Value)) {
				return
			}

			// A searchable field is no personal value, but one of its records has its exact text; see
			// [FieldSearchText].
			field, isExact := strings.CutPrefix(value.Name, store.SearchPrefix+fieldExactMark)
			text, isOfField := strings.CutPrefix(string(value.Value), "\x02"+field+"\x00")
			if isExact && isOfField && !yield(field, text) {
				return
			}
		}
	}
}
