package casefile

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/journal"
)

// Upsert adds an item to a list that is sorted by name, and returns the updated list. The item replaces any element
// with the same name. The nameOf function returns an element's name. The list may be modified in place.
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

// withValue returns list with value in place of the field's earlier value, or without the field if value is a removal.
// The list may be modified in place.
func withValue(list []journal.FieldValue, value journal.FieldValue) []journal.FieldValue {
	if value.IsRemoval() {
		return slices.DeleteFunc(list, func(old journal.FieldValue) bool { return old.Name == value.Name })
	}
	return Upsert(list, value.Name, value, NameOfFieldValue)
}

// NameOfFieldValue returns d.Name. Pass it to [Upsert] as nameOf.
func NameOfFieldValue(d *journal.FieldValue) string { return d.Name }

// NameOfDocument returns d.Name. Pass it to [Upsert] as nameOf.
func NameOfDocument(d *journal.Document) string { return d.Name }

// Increment adds one to the count for name in list, and returns the updated list. A new name is inserted with a count
// of 1. list must be sorted by name, and may be modified in place.
func Increment(list []journal.Tally, name string) []journal.Tally {
	for i := range list {
		if list[i].Name == name {
			list[i].N++
			return list
		}
	}
	return Upsert(list, name, journal.Tally{Name: name, N: 1}, func(t *journal.Tally) string { return t.Name })
}

// CountOf returns the count for name in list, or 0 if list has no such name.
func CountOf(list []journal.Tally, name string) int64 {
	for i := range list {
		if list[i].Name == name {
			return list[i].N
		}
	}
	return 0
}
