package casefile

import (
	"slices"
	"sort"
	"strings"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// Upsert adds an item to a list that is sorted by name, and returns the updated list. The item replaces any element
// with the same name. The nameOf function returns an element's name. The list may be modified in place.
func Upsert[T any](list []T, name string, item T, nameOf func(*T) string) []T {
	first := 0
	if strings.Contains(name, ".") { // a case may have thousands of cells
		first = sort.Search(len(list), func(i int) bool { return nameOf(&list[i]) >= name })
	}
	for i := first; i < len(list); i++ {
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
//
// A case has cells only for the items that it has. So a removed item takes its cells with it, and a late answer about
// that item is ignored.
func withValue(list []journal.FieldValue, value journal.FieldValue) []journal.FieldValue {
	cell, isCell := procedure.ParseCell(value.Name)
	switch {
	case value.IsRemoval():
		return slices.DeleteFunc(list, func(old journal.FieldValue) bool { return old.Name == value.Name })
	case isCell && !valueIn(list, cell.List).Value.HasItem(cell.Item):
		return list
	case value.Value.Type == procedure.List:
		list = slices.DeleteFunc(list, func(old journal.FieldValue) bool {
			cell, isCell := procedure.ParseCell(old.Name)
			return isCell && cell.List == value.Name && !value.Value.HasItem(cell.Item)
		})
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
