// Package presenter converts cases and district configuration into the response types of package view, with display
// names and texts in the reader's language. The engine's queries, commands, reports and notifications call it to build
// their responses.
//
// The package does no I/O of its own. The caller loads the journals, configuration logs and procedures into a [Case] or
// a [District]. The package does not check permissions either, so it shows every personal value that it is given.
//
//	district := &District{Lang: i18n.EN, ConfigLog: configLog, Names: names}
//	c := &Case{District: district, File: folded, Machine: m, Number: number, Now: now}
//	doc := c.Summary()
package presenter

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// OrNull returns a pointer to v, or nil if v is the zero value.
func OrNull[T comparable](v T) *T {
	var zero T
	if v == zero {
		return nil
	}
	return &v
}

// TimeOrNull returns a pointer to t, or nil if t is zero.
func TimeOrNull(t time.Time) *time.Time {
	if t.IsZero() {
		return nil
	}
	return &t
}

// Deref returns *p, or the zero value if p is nil.
func Deref[T any](p *T) (v T) {
	if p != nil {
		v = *p
	}
	return v
}

// NonNil returns a copy of s that is never nil, so that it encodes as a JSON array.
func NonNil[T any](s []T) []T { return append([]T{}, s...) }

// MapSlice returns the results of applying f to each element of s. The result is never nil.
func MapSlice[T, U any](s []T, f func(T) U) []U {
	out := make([]U, len(s))
	for i, v := range s {
		out[i] = f(v)
	}
	return out
}

// joinMapped applies f to each element and joins the results with sep.
func joinMapped[T any](s []T, sep string, f func(T) string) string {
	return strings.Join(MapSlice(s, f), sep)
}

// IndexOrLen is like [slices.IndexFunc], but returns len(s) if nothing matches.
func IndexOrLen[T any](s []T, match func(T) bool) int {
	if i := slices.IndexFunc(s, match); i >= 0 {
		return i
	}
	return len(s)
}

// textIf returns text if cond is true, and "" otherwise.
func textIf(cond bool, text string) string {
	if cond {
		return text
	}
	return ""
}

// inParentheses joins items with sep and returns them in parentheses after a space, as in " (a; b)". It returns "" if
// there are no items.
func inParentheses(items []string, sep string) string {
	return textIf(len(items) > 0, " ("+strings.Join(items, sep)+")")
}

// titleOf returns titles[name], or name itself if there is no such title.
func titleOf(titles map[string]string, name string) string { return cmp.Or(titles[name], name) }
