package i18n

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// Capitalise puts the first letter in upper case.
func Capitalise(s string) string {
	_, n := utf8.DecodeRuneInString(s)
	return strings.ToUpper(s[:n]) + s[n:]
}

// Uncapitalise puts the first letter in lower case, for use inside a sentence, unless the first
// word is an acronym.
func Uncapitalise(s string) string {
	_, n := utf8.DecodeRuneInString(s)
	if next, _ := utf8.DecodeRuneInString(s[n:]); unicode.IsUpper(next) {
		return s
	}
	return strings.ToLower(s[:n]) + s[n:]
}
