package memory

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// Private implements [store.PrivateValues].
func (s *Store) Private(ctx context.Context, name string, ids []uuid.UUID) ([][]store.PrivateValue, error) {
	return readDistrict(ctx, s, name, func(d *district) ([][]store.PrivateValue, error) {
		values := make([][]store.PrivateValue, len(ids))
		for i, id := range ids {
			values[i] = d.private(id)
		}
		return values, nil
	})
}

// private returns copies of the personal values that are stored for a case, sorted by entry number and name. It returns
// nil for an unknown case.
func (d *district) private(id uuid.UUID) (values []store.PrivateValue) {
	stored := d.cases[id]
	if stored == nil {
		return nil
	}

	for _, value := range stored.private {
		values = append(values, copyPrivate(value))
	}
	slices.SortFunc(values, func(a, b store.PrivateValue) int {
		return cmp.Or(cmp.Compare(a.Seq, b.Seq), cmp.Compare(a.Name, b.Name))
	})
	return values
}

func copyPrivate(p store.PrivateValue) store.PrivateValue {
	p.Salt = bytes.Clone(p.Salt)
	p.Value = bytes.Clone(p.Value)
	return p
}

// Erase implements [store.PrivateValues].
func (s *Store) Erase(
	ctx context.Context, name string, id uuid.UUID, first, last int64, names ...string,
) (erased int, err error) {
	isNamed := func(name string) bool { return len(names) == 0 || slices.Contains(names, name) }
	err = s.write(ctx, func() error {
		d := s.districtOrEmpty(name)
		stored := d.cases[id]
		if stored == nil { // erasing an unknown case is not an error
			return nil
		}

		stored.private = slices.DeleteFunc(stored.private, func(value store.PrivateValue) bool {
			if value.Seq < first || value.Seq > last {
				return false
			}
			// A search value is a searchable copy of a personal value. Delete it together with its source, but do not
			// count it. Overwriting its bytes would gain nothing, because the index has a copy in a string.
			if source, isSearchValue := searchSource(value.Name); isSearchValue && isNamed(source) {
				return true
			}
			if !isNamed(value.Name) {
				return false
			}

			// Overwrite the bytes, so that they do not stay in memory until garbage collection.
			clear(value.Salt)
			clear(value.Value)
			erased++
			return true
		})

		// Rebuild the case's part of the search index. The index does not record the values' names, so the erased ones
		// cannot be picked out.
		d.index = slices.DeleteFunc(d.index, func(v *searchValue) bool { return v.id == id })
		for _, value := range stored.private {
			d.addToIndex(id, value)
		}
		return nil
	})
	return erased, err
}

// searchSource takes the name of a searchable copy of a personal value, and returns the name of the original. For
// example, "@find>phone" gives "phone": it removes [store.SearchPrefix] and the byte after that. The second result is
// false if the prefix is missing.
func searchSource(name string) (source string, ok bool) {
	marked, ok := strings.CutPrefix(name, store.SearchPrefix)
	if !ok {
		return "", false
	}
	markLength := min(len(marked), 1)
	return marked[markLength:], true
}

// searchValue is one element of a district's search index. It maps a searchable text, such as an applicant's name, to a
// case id.
type searchValue struct {
	text string
	id   uuid.UUID
}

func compareSearchValues(a, b *searchValue) int {
	return cmp.Or(strings.Compare(a.text, b.text), compareIDs(a.id, b.id))
}

// addToIndex inserts one of a case's personal values into the sorted index that [Store.Search] reads. It ignores a
// value that is not searchable, that is, whose name does not begin with [store.SearchPrefix].
func (d *district) addToIndex(id uuid.UUID, private store.PrivateValue) {
	if !strings.HasPrefix(private.Name, store.SearchPrefix) {
		return
	}

	value := &searchValue{text: string(private.Value), id: id}
	at, _ := slices.BinarySearchFunc(d.index, value, compareSearchValues)
	d.index = slices.Insert(d.index, at, value)
}

// Search implements [store.PrivateValues].
func (s *Store) Search(ctx context.Context, name, text string, limit int) ([]uuid.UUID, error) {
	return readDistrict(ctx, s, name, func(d *district) (ids []uuid.UUID, _ error) {
		first, _ := slices.BinarySearchFunc(d.index, &searchValue{text: text}, compareSearchValues)
		for _, v := range d.index[first:] {
			if text == "" || !strings.HasPrefix(v.text, text) {
				break
			}
			ids = append(ids, v.id)
		}

		return store.Distinct(ids, limit), nil
	})
}

// SearchAny implements [store.PrivateValues].
func (s *Store) SearchAny(ctx context.Context, name string, texts []string, limit int) ([]uuid.UUID, error) {
	return store.SearchEach(ctx, s.Search, name, texts, limit)
}

// CasesByHandle implements [store.PrivateValues]. It finds an applicant's cases in a district by their handle, a keyed
// hash that identifies the applicant.
func (s *Store) CasesByHandle(ctx context.Context, name string, handle []byte, limit int) ([]uuid.UUID, error) {
	isHandle := func(p store.PrivateValue) bool { return p.Name == store.HandleName && bytes.Equal(p.Value, handle) }
	return readDistrict(ctx, s, name, func(d *district) (ids []uuid.UUID, _ error) {
		// Check each case's values, because d.handles still lists a case after its handle has been erased.
		for _, id := range d.handles[string(handle)] {
			if slices.ContainsFunc(d.cases[id].private, isHandle) {
				ids = append(ids, id)
			}
		}

		slices.SortFunc(ids, func(a, b uuid.UUID) int { return compareIDs(b, a) })
		return truncate(ids, limit), nil
	})
}

// Secret implements [store.PrivateValues].
func (s *Store) Secret(ctx context.Context, name string) ([]byte, error) {
	return readDistrict(ctx, s, name, func(d *district) ([]byte, error) {
		if d == &emptyDistrict {
			return nil, unknownDistrict(name)
		}
		return bytes.Clone(d.secret), nil
	})
}

// SetSecret implements [store.PrivateValues].
func (s *Store) SetSecret(ctx context.Context, name string, secret []byte) error {
	if err := store.CheckSecret(secret); err != nil {
		return err
	}

	return s.writeDistrict(ctx, name, func(d *district) error {
		if len(d.log) > 0 {
			return fmt.Errorf("district %q has entries: %w", name, store.ErrConflict)
		}
		d.secret = bytes.Clone(secret)
		return nil
	})
}
