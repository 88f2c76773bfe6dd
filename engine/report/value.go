package report

import (
	"slices"
	"time"
)

// orNull returns a pointer to v, or nil if v is the zero value.
func orNull[T comparable](v T) *T {
	var zero T
	if v == zero {
		return nil
	}
	return &v
}

// timeOrNull returns a pointer to t, or nil if t is zero.
func timeOrNull(t time.Time) *time.Time {
	if t.IsZero() {
		return nil
	}
	return &t
}

// deref returns *p, or the zero value if p is nil.
func deref[T any](p *T) (v T) {
	if p != nil {
		v = *p
	}
	return v
}

// nonNil returns a copy of s that is never nil, so that it encodes as a JSON array.
func nonNil[T any](s []T) []T { return append([]T{}, s...) }

// mapSlice returns the results of applying f to each element of s. The returned slice is never nil.
func mapSlice[T, U any](s []T, f func(T) U) []U {
	out := make([]U, len(s))
	for i, v := range s {
		out[i] = f(v)
	}
	return out
}

// indexOrLen is slices.IndexFunc, but returns len(s) if nothing matches.
func indexOrLen[T any](s []T, match func(T) bool) int {
	if i := slices.IndexFunc(s, match); i >= 0 {
		return i
	}
	return len(s)
}
