package casefile

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/journal"
)

// Upsert replaces or inserts the named item in a list sorted by name.
func Upsert[T any](list []T, name string, item T, nameOf func(*T) string) []T {
	for i := range list {
		switch order := strings.Compare(nameOf(&list[i]), name); {
		case order == 0:
			list[i] = item
			return list
		case order > 0:
			return slices.Insert(list, i, item)
		}
	}
	return append(list, item)
}

// NameOfFieldValue returns the name of a value, as a key for [Upsert].
func NameOfFieldValue(d *journal.FieldValue) string { return d.Name }

// NameOfDocument returns the name of a document, as a key for [Upsert].
func NameOfDocument(d *journal.Document) string { return d.Name }

// Increment adds one to the tally with the name, and returns the updated list.
func Increment(list []journal.Tally, name string) []journal.Tally {
	for i := range list {
		if list[i].Name == name {
			list[i].N++
			return list
		}
	}
	return Upsert(list, name, journal.Tally{Name: name, N: 1}, func(t *journal.Tally) string { return t.Name })
}

// CountOf returns the tally with the name, or 0.
func CountOf(list []journal.Tally, name string) int64 {
	for i := range list {
		if list[i].Name == name {
			return list[i].N
		}
	}
	return 0
}
