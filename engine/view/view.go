// Package view shows what the engine knows: one document and one text for each
// noun (case, entry, finding, district, report, procedure, calendar). The
// command line, the API and screens show these and nothing else.
//
// A document is a plain struct whose JSON is what `--json` prints. Its names are
// stable; instants are RFC 3339 in UTC; what there is not is null. Its Text says
// the same to people and is written from the document alone, so that programs
// get whatever people can read.
//
// The package decides nothing and writes nothing: it asks the engine.
//
//	doc, err := view.ShowCase(ctx, eng, i18n.EN, "ward", id)
//	json.NewEncoder(w).Encode(doc)    // for programs
//	fmt.Print(doc.Text(i18n.EN))      // for people
package view

import (
	"iter"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/i18n"
)

// Document is something to be shown.
type Document interface {
	// Text says it to people. Words that the document bears in one language
	// stay in that language.
	Text(i18n.Lang) string
}

// textIf gives a text only if something holds.
func textIf(holds bool, text string) string {
	if holds {
		return text
	}
	return ""
}

// orNull is a text, or null for none.
func orNull[T comparable](v T) *T {
	var zero T
	if v == zero {
		return nil
	}
	return &v
}

// timeOrNull is an instant, or null for none.
func timeOrNull(t time.Time) *time.Time {
	if t.IsZero() {
		return nil
	}
	return &t
}

// nonNil is a list that is never null.
func nonNil[T any](s []T) []T {
	if s == nil {
		return []T{}
	}
	return s
}

// deref is a text that may be null.
func deref[T any](p *T) (v T) {
	if p != nil {
		v = *p
	}
	return v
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

// textsIn returns each text in lang.
func textsIn(texts []i18n.Text, lang i18n.Lang) []string {
	return mapSlice(texts, func(t i18n.Text) string { return t.In(lang) })
}

// inParentheses returns " (a; b)" for the items a and b, and "" for none.
func inParentheses(items []string, sep string) string {
	return textIf(len(items) > 0, " ("+strings.Join(items, sep)+")")
}

// uncapitalise puts the first letter in lower case, for use inside a sentence.
func uncapitalise(s string) string {
	_, n := utf8.DecodeRuneInString(s)
	return strings.ToLower(s[:n]) + s[n:]
}

// capitalise puts the first letter in upper case.
func capitalise(s string) string {
	_, n := utf8.DecodeRuneInString(s)
	return strings.ToUpper(s[:n]) + s[n:]
}

// sortedByKey walks a map in the order of its keys.
func sortedByKey[T any](m map[string]T) iter.Seq2[string, T] {
	return func(yield func(string, T) bool) {
		for _, name := range slices.Sorted(maps.Keys(m)) {
			if !yield(name, m[name]) {
				return
			}
		}
	}
}

// inputError refuses what somebody asked for.
type inputError struct{ message i18n.Text }

func (e inputError) Error() string   { return e.message.EN }
func (e inputError) Text() i18n.Text { return e.message }

func invalid(vi, en string) error { return inputError{i18n.Text{VI: vi, EN: en}} }
