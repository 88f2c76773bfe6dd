package memory

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"iter"
	"slices"

	"github.com/motcua/motcua/engine/store"
)

// Append implements [store.ConfigLogs]. It atomically adds records to the named district's log of configuration
// changes, and creates the district if necessary.
//
// The caller passes the number of records that it expects the log to have, and gets store.ErrConflict if that is wrong.
// Records must not go back in time: Append returns a *store.PastError if one is dated before the preceding record, or
// before the district's latest journal entry.
func (s *Store) Append(
	ctx context.Context, name string, expect int64, records []store.ConfigLogRecord, items ...store.Item,
) error {
	if err := store.CheckConfigLog(name, expect, records); err != nil {
		return err
	}
	if err := store.CheckItems(name, items); err != nil {
		return err
	}

	return s.write(ctx, func() error {
		district := s.districts[name]
		if district == nil { // the first append creates the district, which is stored only if the append succeeds
			district = newDistrict()
		}
		if size := int64(len(district.configLog)); size != expect {
			return fmt.Errorf("configuration log of %q is at %d, not %d: %w", name, size, expect, store.ErrConflict)
		}

		// Check all the records before adding any, because this store cannot roll back.
		last := district.last
		for _, record := range records {
			// Reject a backdated record, because it could change the basis of decisions that have already been made.
			if record.At.Before(last) {
				return &store.PastError{District: name, NotBefore: last}
			}
			last = record.At
		}

		for _, record := range records {
			record.Bytes = bytes.Clone(record.Bytes)
			district.configLog = append(district.configLog, record)
			// An epoch record marks a break such as a restore from backup. Remember its time, so that knewConfigLog can
			// reject changes that were built before the break.
			if record.Kind == store.EpochKind {
				district.epoch = record.At
			}
		}

		district.last = last
		s.advanceClock(last)
		s.districts[name] = district
		s.putItems(name, items)
		return nil
	})
}

// ConfigLog implements [store.ConfigLogs]. It yields the named district's configuration changes in order, starting
// after the given position. Pass 0 for the whole log.
func (s *Store) ConfigLog(ctx context.Context, name string, after int64) iter.Seq2[store.ConfigLogRecord, error] {
	return func(yield func(store.ConfigLogRecord, error) bool) {
		// Records never change, so the slice can be read after the lock is released.
		records, err := readDistrict(ctx, s, name, func(d *district) ([]store.ConfigLogRecord, error) {
			skipped := min(max(after, 0), int64(len(d.configLog)))
			return d.configLog[skipped:], nil
		})
		if err != nil {
			yield(store.ConfigLogRecord{}, err)
			return
		}

		for _, record := range records {
			record.Bytes = bytes.Clone(record.Bytes)
			if !yield(record, nil) {
				return
			}
		}
	}
}

// PutDefinitions implements [store.Definitions].
func (s *Store) PutDefinitions(ctx context.Context, definitions []store.Definition) error {
	if err := store.CheckDefinitions(definitions); err != nil {
		return err
	}

	return s.write(ctx, func() error {
		all := slices.Clone(s.definitions) // so that a conflict stores nothing
		for _, def := range definitions {
			isSameVersion := func(d store.Definition) bool {
				return d.Procedure == def.Procedure && d.Version == def.Version
			}
			isSame := func(d store.Definition) bool {
				return d.RulesHash == def.RulesHash && d.TextsHash == def.TextsHash
			}
			switch {
			case !slices.ContainsFunc(s.definitions, isSameVersion):
				def.Source = bytes.Clone(def.Source)
				all = append(all, def)
			case !slices.ContainsFunc(s.definitions, isSame):
				return fmt.Errorf("procedure %q, version %s: %w", def.Procedure, def.Version, store.ErrConflict)
			}
		}

		s.definitions = all
		return nil
	})
}

// ListDefinitions implements [store.Definitions]. It returns the published procedure files in the order in which they
// were stored, skipping the given number of files at the start.
func (s *Store) ListDefinitions(ctx context.Context, after int) ([]store.Definition, error) {
	return read(ctx, s, func() (all []store.Definition, _ error) {
		for _, d := range s.definitions[min(after, len(s.definitions)):] {
			d.Source = bytes.Clone(d.Source)
			all = append(all, d)
		}
		return all, nil
	})
}

type itemKey struct{ kind, name string }

// PutItems implements [store.Items]. It atomically writes items to the district's key-value store. An item with an
// empty Value deletes the stored item.
func (s *Store) PutItems(ctx context.Context, district string, items []store.Item) error {
	if err := store.CheckItems(district, items); err != nil {
		return err
	}

	return s.write(ctx, func() error {
		s.putItems(district, items)
		return nil
	})
}

// SwapItems implements [store.Swapper].
func (s *Store) SwapItems(ctx context.Context, district string, swaps []store.Swap) ([]bool, error) {
	if err := store.CheckSwaps(district, swaps); err != nil {
		return nil, err
	}

	swapped := make([]bool, len(swaps))
	err := s.write(ctx, func() error {
		for i, swap := range swaps {
			swapped[i] = bytes.Equal(s.items[district][itemKey{swap.Kind, swap.Name}], swap.Seen)
			if swapped[i] {
				s.putItems(district, []store.Item{swap.Item})
			}
		}
		return nil
	})
	return swapped, err
}

// putItems writes or deletes items. The caller must hold the write lock.
func (s *Store) putItems(district string, items []store.Item) {
	if s.items[district] == nil {
		s.items[district] = map[itemKey][]byte{}
	}

	for _, item := range items {
		key := itemKey{item.Kind, item.Name}
		if len(item.Value) == 0 {
			delete(s.items[district], key)
		} else {
			s.items[district][key] = bytes.Clone(item.Value)
		}
	}
}

// Item implements [store.Items]. It returns one value from the key-value store, or store.ErrNotFound.
func (s *Store) Item(ctx context.Context, kind, district, name string) ([]byte, error) {
	return read(ctx, s, func() ([]byte, error) {
		if value, ok := s.items[district][itemKey{kind, name}]; ok {
			return bytes.Clone(value), nil
		}
		return nil, store.ErrNotFound
	})
}

// Items implements [store.Items]. It returns the key-value items of one kind in a district, sorted by district, kind
// and name. An empty kind matches all kinds, and an empty district matches all districts.
func (s *Store) Items(ctx context.Context, kind, district string) ([]store.Item, error) {
	return read(ctx, s, func() (all []store.Item, _ error) {
		for name, items := range s.items {
			if !matches(district, name) {
				continue
			}
			for key, value := range items {
				if matches(kind, key.kind) {
					item := store.Item{District: name, Kind: key.kind, Name: key.name, Value: bytes.Clone(value)}
					all = append(all, item)
				}
			}
		}

		slices.SortFunc(all, func(a, b store.Item) int {
			return cmp.Or(cmp.Compare(a.District, b.District), cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name))
		})
		return all, nil
	})
}
