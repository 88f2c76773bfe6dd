package officefile

import (
	"bytes"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	xunicode "golang.org/x/text/encoding/unicode"

	"github.com/motcua/motcua/engine/i18n"
)

// Decode converts the content of a text file to a string, and removes any byte order mark. It detects UTF-8 and UTF-16.
// Without a mark, it recognises UTF-16 by a zero in one of the first two bytes. Any other content is decoded as
// Windows-1258, the old Vietnamese code page.
func Decode(b []byte) string {
	order := xunicode.LittleEndian
	half := len(b) / 2
	switch {
	case bytes.HasPrefix(b, []byte("\xEF\xBB\xBF")):
		return string(b[3:])
	case bytes.HasPrefix(b, []byte("\xFE\xFF")), half > 0 && b[0] == 0 && b[1] != 0:
		order = xunicode.BigEndian
	case bytes.HasPrefix(b, []byte("\xFF\xFE")), half > 0 && b[1] == 0 && b[0] != 0:
	case utf8.Valid(b[:len(b)-partialRuneLen(b)]):
		return string(b)
	default:
		b, _ = charmap.Windows1258.NewDecoder().Bytes(b) // cannot fail: every byte decodes
		return string(b)
	}
	b, _ = xunicode.UTF16(order, xunicode.UseBOM).NewDecoder().Bytes(b) // invalid input becomes U+FFFD
	return string(b)
}

// partialRuneLen returns the length of the incomplete UTF-8 sequence at the end of b, or 0 if there is no such
// sequence. [Decode] uses it to recognise a UTF-8 file that was cut off in the middle of a character.
func partialRuneLen(b []byte) int {
	for i := 1; i <= min(len(b), utf8.UTFMax-1); i++ {
		if utf8.RuneStart(b[len(b)-i]) {
			if utf8.FullRune(b[len(b)-i:]) {
				return 0
			}
			return i
		}
	}
	return 0
}

// Clean normalises the text of a cell for display and comparison. It trims and collapses white space, removes control
// and invisible characters, and composes accents (Unicode NFC). It also replaces look-alike characters, such as a
// Cyrillic о in a Latin word.
func Clean(s string) string {
	if isCleanASCII(s) { // the common case
		return s
	}

	s = strings.Map(func(r rune) rune {
		if unicode.In(r, unicode.Cc, unicode.Cf) && !unicode.IsSpace(r) {
			return -1
		}
		return r
	}, s)
	return strings.Join(strings.Fields(i18n.Plain(s)), " ")
}

// isCleanASCII reports whether s consists of printable ASCII characters without leading, trailing or repeated spaces.
// [Clean] can return such a string unchanged.
func isCleanASCII(s string) bool {
	for i := range len(s) {
		if isVisible := s[i] > ' ' && s[i] < 0x7f; isVisible {
			continue
		}
		isInner := i > 0 && i < len(s)-1
		if s[i] != ' ' || !isInner || s[i-1] == ' ' {
			return false
		}
	}
	return true
}
