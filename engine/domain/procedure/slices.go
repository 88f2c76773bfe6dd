package procedure

import (
	"slices"
	"strings"
)

// find returns a pointer to the first item that matches, or nil.
func find[T any](list []T, match func(T) bool) *T {
	if i := slices.IndexFunc(list, match); i >= 0 {
		return &list[i]
	}
	return nil
}

func findNamed(list []Named, name string) *Named {
	for i := range list {
		if list[i].Name == name {
			return &list[i]
		}
	}
	return nil
}

func hasDocument(list []Document, name string) bool {
	return slices.ContainsFunc(list, func(d Document) bool { return d.Name == name })
}

func mapSlice[T, R any](list []T, f func(T) R) []R {
	out := make([]R, len(list))
	for i, x := range list {
		out[i] = f(x)
	}
	return out
}

func toStrings[T ~string](named []T) []string {
	return mapSlice(named, func(w T) string { return string(w) })
}

// sortedByName returns a copy of list, stably sorted by the name of each item.
func sortedByName[T any](list []T, name func(T) string) []T {
	out := slices.Clone(list)
	slices.SortStableFunc(out, func(a, b T) int { return strings.Compare(name(a), name(b)) })
	return out
}

// sortedSet returns a sorted copy of set without duplicates.
func sortedSet[T ~string](set []T) []T {
	out := slices.Clone(set)
	slices.Sort(out)
	return slices.Compact(out)
}
