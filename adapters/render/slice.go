package render

import (
	"iter"
	"maps"
	"slices"
	"strings"
)

// textIf returns text if cond is true, and "" otherwise.
func textIf(cond bool, text string) string {
	if cond {
		return text
	}
	return ""
}

// deref returns *p, or the zero value if p is nil.
func deref[T any](p *T) (v T) {
	if p != nil {
		v = *p
	}
	return v
}

// nonNil returns s, or an empty slice for nil, so that it encodes as a JSON array.
func nonNil[T any](s []T) []T {
	if s == nil {
		return []T{}
	}
	return s
}

// mapSlice applies f to each element. The result is never nil, so it encodes as a JSON array.
func mapSlice[T, U any](s []T, f func(T) U) []U {
	out := make([]U, len(s))
	for i, v := range s {
		out[i] = f(v)
	}
	return out
}

// joinMapped applies f to each element and joins the results with sep.
func joinMapped[T any](s []T, sep string, f func(T) string) string {
	return strings.Join(mapSlice(s, f), sep)
}

// firstN returns at most the first n elements.
func firstN[T any](s []T, n int) []T { return s[:min(len(s), n)] }

// inParentheses joins items with sep and returns them in parentheses after a space, as in " (a; b)". It returns "" if
// there are no items.
func inParentheses(items []string, sep string) string {
	return textIf(len(items) > 0, " ("+strings.Join(items, sep)+")")
}

// sortedByKey iterates over m in key order.
func sortedByKey[T any](m map[string]T) iter.Seq2[string, T] {
	return func(yield func(string, T) bool) {
		for _, name := range slices.Sorted(maps.Keys(m)) {
			if !yield(name, m[name]) {
				return
			}
		}
	}
}
