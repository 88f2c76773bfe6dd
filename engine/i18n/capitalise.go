package i18n

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// Capitalise returns s with its first letter in upper case.
func Capitalise(s string) string {
	_, n := utf8.DecodeRuneInString(s)
	return strings.ToUpper(s[:n]) + s[n:]
}

// Uncapitalise returns s with its first letter in lower case, for use inside a sentence. If the second letter is also
// in upper case, as in an acronym, s is returned unchanged.
func Uncapitalise(s string) string {
	_, n := utf8.DecodeRuneInString(s)
	if next, _ := utf8.DecodeRuneInString(s[n:]); unicode.IsUpper(next) {
		return s
	}
	return strings.ToLower(s[:n]) + s[n:]
}
