package annex

import (
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"

	"github.com/motcua/motcua/engine/i18n"
)

// words returns the beginning of a text as lower-case words without diacritics or punctuation.
func words(s string) string {
	list := strings.FieldsFunc(s[:min(len(s), 600)], isWordBreak)
	for i, w := range list {
		list[i] = i18n.Fold(w)
	}
	return strings.Join(list, " ")
}

// isWordBreak reports whether r is no letter, digit or combining accent.
func isWordBreak(r rune) bool { return !unicode.In(r, unicode.L, unicode.N, unicode.Mn) }

// has reports whether any of the phrases stands in text, which comes from words.
func has(text string, phrases ...string) bool {
	text = " " + text + " "
	return slices.ContainsFunc(phrases, func(p string) bool { return strings.Contains(text, " "+p+" ") })
}

// begins reports whether text, which comes from words, begins with any of the phrases.
func begins(text string, phrases ...string) bool {
	return slices.ContainsFunc(phrases, func(p string) bool { return text == p || strings.HasPrefix(text, p+" ") })
}

func hasPrefix(s string, prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(s, p) })
}

// shorten cuts a text to at most n letters, between words if it can, and marks the cut.
func shorten(s string, n int) string {
	if len(s) <= n {
		return s
	}
	letters := []rune(s[:min(len(s), 4*n+4)])
	if len(letters) <= n {
		return s
	}
	s = string(letters[:n-1])
	if i := strings.LastIndexByte(s, ' '); i > 0 {
		s = s[:i]
	}
	return strings.TrimRight(s, ",;:-") + "…"
}

// numbering matches the number or the bullet before a text.
//
//i18n:keep vocabulary
var numbering = pattern(`^(?:\d{1,3}(?:\.\d{1,2})*(?: ?[.):] ?| )|(?:[IVX]{1,4}|[A-Za-zđ])[.)] ?|[-+*•] ?)`)

// unnumbered returns a text without its number or bullet.
func unnumbered(text string) string { return numbering().ReplaceAllString(text, "") }

func beginsWithDigit(text string) bool { return text != "" && '0' <= text[0] && text[0] <= '9' }

// pattern compiles a regular expression on its first use, because most commands read no annex.
func pattern(expr string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(expr) })
}
