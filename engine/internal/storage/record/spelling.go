package record

import (
	"slices"
	"strings"
	"unicode"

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
	for _, value := range private {
		isItsRecord := func(p store.PrivateValue) bool {
			return p.Seq == value.Seq && p.Name == store.SearchPrefix+">"+value.Name
		}
		if slices.ContainsFunc(private, isItsRecord) {
			spaced = append(spaced, SearchValues(value.Name, Spaced(string(value.Value)))...)
		}

		// A searchable field is no personal value, but one of its records has its exact text; see [FieldSearchText].
		field, isExact := strings.CutPrefix(value.Name, store.SearchPrefix+fieldExactMark)
		text, isOfField := strings.CutPrefix(string(value.Value), "\x02"+field+"\x00")
		if isExact && isOfField {
			spaced = append(spaced, SearchValues(field, Spaced(text))...)
		}
	}
	return spaced
}
