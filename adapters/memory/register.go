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

// Append implements [store.Registers].
func (s *Store) Append(ctx context.Context, name string, expect int64, records []store.RegisterRecord) error {
	if err := store.CheckRegister(name, expect, records); err != nil {
		return err
	}
	return s.write(ctx, func() error {
		d := s.districts[name]
		if d == nil {
			d = newDistrict()
		}
		if size := int64(len(d.register)); size != expect {
			return fmt.Errorf("register of %q is at %d, not %d: %w", name, size, expect, store.ErrConflict)
		}
		last := d.last
		for _, r := range records {
			if r.At.Before(last) {
				return &store.PastError{District: name, NotBefore: last}
			}
			last = r.At
		}
		for _, r := range records {
			r.Bytes = bytes.Clone(r.Bytes)
			d.register = append(d.register, r)
			if r.Kind == store.EpochKind {
				d.epoch = r.At
			}
		}
		d.last = last
		s.advanceClock(last)
		s.districts[name] = d
		return nil
	})
}

// Register implements [store.Registers].
func (s *Store) Register(ctx context.Context, name string, after int64) iter.Seq2[store.RegisterRecord, error] {
	return func(yield func(store.RegisterRecord, error) bool) {
		records, err := readDistrict(ctx, s, name, func(d *district) ([]store.RegisterRecord, error) {
			return d.register[min(max(after, 0), int64(len(d.register))):], nil // records never change
		})
		if err != nil {
			yield(store.RegisterRecord{}, err)
		}
		for _, r := range records {
			r.Bytes = bytes.Clone(r.Bytes)
			if !yield(r, nil) {
				return
			}
		}
	}
}

// PutDefinitions implements [store.Definitions].
func (s *Store) PutDefinitions(ctx context.Context, ds []store.Definition) error {
	if err := store.CheckDefinitions(ds); err != nil {
		return err
	}
	return s.write(ctx, func() error {
		all := slices.Clone(s.definitions)
		for _, d := range ds {
			if slices.ContainsFunc(all, d.Contradicts) {
				return fmt.Errorf("procedure %q, version %s: %w", d.Procedure, d.Version, store.ErrConflict)
			}
			if !slices.ContainsFunc(all, func(o store.Definition) bool { return o.RulesHash == d.RulesHash && o.TextsHash == d.TextsHash }) {
				d.Source = bytes.Clone(d.Source)
				all = append(all, d)
			}
		}
		s.definitions = all
		return nil
	})
}

// ListDefinitions implements [store.Definitions].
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

// PutItems implements [store.Items].
func (s *Store) PutItems(ctx context.Context, district string, items []store.Item) error {
	if err := store.CheckItems(district, items); err != nil {
		return err
	}
	return s.write(ctx, func() error {
		if s.items[district] == nil {
			s.items[district] = map[itemKey][]byte{}
		}
		for _, n := range items {
			if key := (itemKey{n.Kind, n.Name}); len(n.Value) == 0 {
				delete(s.items[district], key)
			} else {
				s.items[district][key] = bytes.Clone(n.Value)
			}
		}
		return nil
	})
}

// Item implements [store.Items].
func (s *Store) Item(ctx context.Context, kind, district, name string) ([]byte, error) {
	return read(ctx, s, func() ([]byte, error) {
		if value, ok := s.items[district][itemKey{kind, name}]; ok {
			return bytes.Clone(value), nil
		}
		return nil, store.ErrNotFound
	})
}

// Items implements [store.Items].
func (s *Store) Items(ctx context.Context, kind, district string) ([]store.Item, error) {
	return read(ctx, s, func() (all []store.Item, _ error) {
		for name, items := range s.items {
			if !matches(district, name) {
				continue
			}
			for key, value := range items {
				if matches(kind, key.kind) {
					all = append(all, store.Item{District: name, Kind: key.kind, Name: key.name, Value: bytes.Clone(value)})
				}
			}
		}
		slices.SortFunc(all, func(a, b store.Item) int {
			return cmp.Or(cmp.Compare(a.District, b.District), cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name))
		})
		return all, nil
	})
}
