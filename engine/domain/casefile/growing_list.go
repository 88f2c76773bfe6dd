package casefile

import "slices"

// chunkSize is the number of elements in each sealed chunk of a [GrowingList]. An ordinary case never fills one.
const chunkSize = 32

// GrowingList holds a part of a case's state that grows with its journal, such as the past transitions. A case is
// copied for every decision and before every transition, so a plain slice would make a replay take time in the square
// of the journal's length. Copies of a GrowingList share all but the last few elements instead.
//
// The zero value is an empty list. Its larger operations are functions, because Go compiles the methods of a generic
// type again in every package that uses a [Case].
type GrowingList[T any] struct {
	// Sealed holds the oldest elements, in chunks of chunkSize. Copies of a case share it, so neither it nor its chunks
	// are ever modified.
	Sealed [][]T
	// Tail holds the other elements, of which there are at most chunkSize. Each copy has its own.
	Tail []T
}

// Len returns the number of elements.
func (l *GrowingList[T]) Len() int { return len(l.Sealed)*chunkSize + len(l.Tail) }

// At returns element i, which the caller must not modify.
func (l *GrowingList[T]) At(i int) *T {
	if chunk := i / chunkSize; chunk < len(l.Sealed) {
		return &l.Sealed[chunk][i%chunkSize]
	}
	return &l.Tail[i-len(l.Sealed)*chunkSize]
}

// All iterates over the elements, the oldest first. The caller must not modify them.
func (l *GrowingList[T]) All(yield func(*T) bool) {
	for i := range l.Len() {
		if !yield(l.At(i)) {
			return
		}
	}
}

// Backward is like [GrowingList.All], but begins with the latest element.
func (l *GrowingList[T]) Backward(yield func(*T) bool) {
	for i := l.Len() - 1; i >= 0; i-- {
		if !yield(l.At(i)) {
			return
		}
	}
}

// ListContains reports whether an element of l matches.
func ListContains[T any](l *GrowingList[T], matches func(*T) bool) bool {
	for element := range l.All {
		if matches(element) {
			return true
		}
	}
	return false
}

// AddToList appends element to l.
func AddToList[T any](l *GrowingList[T], element T) {
	if len(l.Tail) == chunkSize {
		l.Sealed = append(slices.Clip(l.Sealed), l.Tail)
		l.Tail = make([]T, 0, chunkSize)
	}
	l.Tail = append(l.Tail, element)
}

// EditList calls change for each element of l that matches, from index from onwards. Copies of l do not change.
func EditList[T any](l *GrowingList[T], from int, matches func(*T) bool, change func(*T)) {
	copied := -1 // the last chunk that was copied
	for i := from; i < l.Len(); i++ {
		if !matches(l.At(i)) {
			continue
		}
		if chunk := i / chunkSize; chunk < len(l.Sealed) && chunk != copied {
			if copied < 0 {
				l.Sealed = slices.Clone(l.Sealed)
			}
			l.Sealed[chunk] = slices.Clone(l.Sealed[chunk])
			copied = chunk
		}
		change(l.At(i))
	}
}

func always[T any](*T) bool { return true }
