package annex

import (
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"

	"github.com/motcua/motcua/engine/i18n"
)

// words normalises a text for matching against keywords. It returns the words in lower case, without diacritics or
// punctuation, separated by single spaces. For example, "Thời hạn: 5 ngày" becomes "thoi han 5 ngay". Only the first
// 600 bytes are used.
func words(s string) string {
	list := strings.FieldsFunc(s[:min(len(s), 600)], isWordBreak)
	for i, w := range list {
		list[i] = i18n.Fold(w)
	}
	return strings.Join(list, " ")
}

// isWordBreak reports whether r is neither a letter, a digit nor a combining accent.
func isWordBreak(r rune) bool { return !unicode.In(r, unicode.L, unicode.N, unicode.Mn) }

// has reports whether text contains any of the phrases as whole words. The text must have been normalised by [words].
func has(text string, phrases ...string) bool {
	text = " " + text + " "
	return slices.ContainsFunc(phrases, func(p string) bool { return strings.Contains(text, " "+p+" ") })
}

// begins reports whether text begins with any of the phrases as whole words. The text must have been normalised by
// [words].
func begins(text string, phrases ...string) bool {
	return slices.ContainsFunc(phrases, func(p string) bool { return text == p || strings.HasPrefix(text, p+" ") })
}

func hasPrefix(s string, prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(s, p) })
}

// shorten truncates s to at most n characters, at a word boundary if possible. A truncated result ends in "…".
func shorten(s string, n int) string {
	if len(s) <= n {
		return s
	}
	letters := []rune(s[:min(len(s), 4*n+4)])
	if len(letters) <= n {
		return s
	}
	s = string(letters[:n-1])
	if words, _, ok := strings.CutLast(s, " "); ok && words != "" {
		s = words
	}
	return strings.TrimRight(s, ",;:-") + "…"
}

// numbering matches a list number or a bullet at the start of a text, such as "2.1.", "b)" or "-".
//
//i18n:keep vocabulary
var numbering = pattern(`^(?:\d{1,3}(?:\.\d{1,2})*(?: ?[.):] ?| )|(?:[IVX]{1,4}|[A-Za-zđ])[.)] ?|[-+*•] ?)`)

// unnumbered removes a leading list number or bullet from text.
func unnumbered(text string) string { return numbering().ReplaceAllString(text, "") }

func beginsWithDigit(text string) bool { return text != "" && '0' <= text[0] && text[0] <= '9' }

// pattern returns a function that compiles the regular expression on first use. This saves start-up time, because most
// commands never use this package.
func pattern(expr string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(expr) })
}
