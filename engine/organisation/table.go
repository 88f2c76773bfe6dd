package organisation

import (
	"cmp"
	"errors"
	"slices"
	"strings"
)

// table is a list of values sorted by a two-part key, such as procedure and role. A
// simple key has an empty owner. Views share the tables that no change touches.
type table[T any] []row[T]

type row[T any] struct {
	owner, name string
	value       T
}

// find returns the value of a key, or nil.
func (t table[T]) find(owner, name string) *T {
	if at, ok := t.search(owner, name); ok {
		return &t[at].value
	}
	return nil
}

// unshare copies the table, with room for that many changes, unless there are none.
func (t *table[T]) unshare(changes int) {
	if changes > 0 {
		*t = append(make(table[T], 0, len(*t)+changes), *t...)
	}
}

// put inserts or replaces the value of a key.
func (t *table[T]) put(owner, name string, value T) {
	at, found := t.search(owner, name)
	if !found {
		*t = slices.Insert(*t, at, row[T]{owner: owner, name: name})
	}
	(*t)[at].value = value
}

// apply stores the value of a fact's body, or deletes the row if the body is empty.
func (t *table[T]) apply(owner, name, body string) error {
	if body == "" {
		at, found := t.search(owner, name)
		if !found {
			return errors.New("taken back, though it is not there")
		}
		*t = slices.Delete(*t, at, at+1)
		return nil
	}
	value, err := ParseBody[T](body)
	if err == nil {
		t.put(owner, name, value)
	}
	return err
}

func (t table[T]) search(owner, name string) (int, bool) {
	low, high := 0, len(t)
	for low < high {
		mid := (low + high) / 2
		r := &t[mid]
		switch c := cmp.Or(strings.Compare(r.owner, owner), strings.Compare(r.name, name)); {
		case c == 0:
			return mid, true
		case c < 0:
			low = mid + 1
		default:
			high = mid
		}
	}
	return low, false
}
