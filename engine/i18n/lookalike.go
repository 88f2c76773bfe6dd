package i18n

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// foreignLetters maps lower-case Cyrillic and Greek letters to the Latin letters that they resemble. For some letters,
// only the capitals look alike.
var foreignLetters = pairs(
	"аa вb еe кk мm нh оo рp сc тt уy хx іi јj ѕs һh ԁd ԛq ԝw үy " + // Cyrillic
		"αa βb εe ζz ηh ιi κk μm νn οo ρp τt υy χx ϲc") // Greek

// latinLookalikes maps the characters that old fonts and word processors use by mistake to the intended Vietnamese
// letter or hyphen.
//
//i18n:keep vocabulary
var latinLookalikes = pairs("\u00d0Đ \u00f0đ \u0189Đ \u0256đ \u01cdĂ \u01ceă \u0131i \u0251a \u0261g \u2010- \u2011- \u2012- \u2212-")

// pairs builds a map from a space-separated list of two-character words. For example, "ab cd" maps 'a' to 'b', and 'c'
// to 'd'.
func pairs(list string) map[rune]rune {
	m := map[rune]rune{}
	for pair := range strings.FieldsSeq(list) {
		both := []rune(pair)
		m[both[0]] = both[1]
	}
	return m
}

// Plain normalises s so that strings that look the same compare equal. It composes accents (Unicode NFC), removes
// invisible characters other than control codes, and replaces known look-alikes, such as a Cyrillic о for a Latin o. It
// preserves case and accents.
//
// If s has a Cyrillic or Greek letter that resembles no Latin letter, s is assumed to be written in that script. Its
// Cyrillic and Greek letters are then left unchanged.
func Plain(s string) string {
	isASCII := !strings.ContainsFunc(s, func(r rune) bool { return r >= utf8.RuneSelf })
	if isASCII { // fast path: nothing below changes ASCII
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

// plainRune returns the ordinary character that r looks like, such as a space for a no-break space. It returns -1 if r
// is invisible, so that [strings.Map] drops it. Any other character is returned unchanged.
func plainRune(r rune) rune {
	switch {
	case r < utf8.RuneSelf:
		return r
	case latinLookalikes[r] != 0:
		return latinLookalikes[r]
	case '！' <= r && r <= '～': // the full-width forms of ASCII
		return r - '！' + '!'
	case unicode.Is(unicode.Zs, r) || r == '\u2800': // U+2800 is the blank Braille pattern
		return ' '
	case unicode.In(r, unicode.Cf, unicode.Variation_Selector, unicode.Other_Default_Ignorable_Code_Point):
		return -1
	}
	return r
}

// Fold returns a key for comparing names loosely. It converts s to lower case, removes accents, replaces look-alike
// characters, and keeps only letters and digits. For example, "Một cửa", "mot-cua" and "MOT CUA" all become "motcua".
func Fold(s string) string {
	return strings.Map(func(r rune) rune {
		r = unicode.ToLower(plainRune(r))
		switch {
		//i18n:keep vocabulary
		case r == 'đ':
			return 'd' // Unicode does not decompose this letter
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
