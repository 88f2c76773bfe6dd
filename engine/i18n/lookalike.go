package i18n

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// foreignLetters maps lower-case Cyrillic and Greek letters to the Latin letter that they, or
// their capitals, look like.
var foreignLetters = pairs(
	"аa вb еe кk мm нh оo рp сc тt уy хx іi јj ѕs һh ԁd ԛq ԝw үy " + // Cyrillic
		"αa βb εe ζz ηh ιi κk μm νn οo ρp τt υy χx ϲc") // Greek

// latinLookalikes maps characters that old fonts and word processors put in place of Vietnamese
// letters, hyphens and spaces.
//
//i18n:keep vocabulary
var latinLookalikes = pairs("\u00d0Đ \u00f0đ \u0189Đ \u0256đ \u01cdĂ \u01ceă \u0131i \u0251a \u0261g \u2010- \u2011- \u2012- \u2212-")

func pairs(list string) map[rune]rune {
	m := map[rune]rune{}
	for pair := range strings.FieldsSeq(list) {
		both := []rune(pair)
		m[both[0]] = both[1]
	}
	return m
}

// Plain returns the text that a reader sees in s, for comparing texts by their look. It keeps case and accents,
// composes them (NFC), drops invisible characters other than control codes, and replaces known look-alikes, such as the
// Icelandic Ð or a Cyrillic о. Cyrillic and Greek letters stay if some of them look like no Latin letter, because the
// text is then taken to be written in that script.
func Plain(s string) string {
	isASCII := !strings.ContainsFunc(s, func(r rune) bool { return r >= utf8.RuneSelf })
	if isASCII { // a shortcut: nothing below changes ASCII
		return s
	}

	// Compose first, or a decomposed ё would be taken for the look-alike е with an accent.
	s = norm.NFC.String(s)
	isForeign := strings.ContainsFunc(s, func(r rune) bool {
		return unicode.In(r, unicode.Cyrillic, unicode.Greek) && foreignLetters[unicode.ToLower(r)] == 0
	})

	replaced := strings.Map(func(r rune) rune {
		switch latin := foreignLetters[unicode.ToLower(r)]; {
		case latin == 0 || isForeign:
			return plainRune(r)
		case unicode.IsUpper(r):
			return unicode.ToUpper(latin)
		default:
			return latin
		}
	}, s)
	// A replaced letter, or a dropped character, may have left an accent that still has to be composed.
	return norm.NFC.String(replaced)
}

// plainRune returns the usual character that looks like r, or -1 if r is invisible.
func plainRune(r rune) rune {
	switch {
	case r < utf8.RuneSelf:
		return r
	case latinLookalikes[r] != 0:
		return latinLookalikes[r]
	case '！' <= r && r <= '～': // the full-width forms of ASCII
		return r - '！' + '!'
	case unicode.Is(unicode.Zs, r) || r == '\u2800': // the latter is the blank of Braille
		return ' '
	case unicode.In(r, unicode.Cf, unicode.Variation_Selector, unicode.Other_Default_Ignorable_Code_Point):
		return -1
	}
	return r
}

// Fold reduces a name to lower-case letters and digits without diacritics or look-alikes, for
// comparison. "Một cửa", "mot-cua" and "MOT CUA" fold to the same string.
func Fold(s string) string {
	return strings.Map(func(r rune) rune {
		r = unicode.ToLower(plainRune(r))
		switch {
		//i18n:keep vocabulary
		case r == 'đ':
			return 'd' // Unicode has no decomposition for it
		case r > unicode.MaxASCII && foreignLetters[r] != 0:
			return foreignLetters[r]
		case r == 'ʼ':
			return -1 // Unicode counts this apostrophe as a letter
		case unicode.IsLetter(r) || unicode.IsDigit(r):
			return r
		}
		return -1
	}, norm.NFKD.String(s))
}
