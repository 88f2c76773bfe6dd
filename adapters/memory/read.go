package memory

import (
	"bytes"
	"context"
	"fmt"
	"iter"
	"maps"
	"slices"
	"sort"
	"strings"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// Rows implements [store.Cases].
func (s *Store) Rows(ctx context.Context, keys []store.Key) ([]store.Row, error) {
	unlock, err := s.read(ctx)
	if err != nil {
		return nil, err
	}
	defer unlock()
	rows := make([]store.Row, len(keys))
	for i, k := range keys {
		if d := s.districts[k.District]; d != nil && d.cases[k.Case] != nil {
			rows[i] = copyRow(d.cases[k.Case].row)
		}
	}
	return rows, nil
}

// List implements [store.Cases].
func (s *Store) List(ctx context.Context, q store.Query) ([]store.Row, error) {
	if q.Limit < 1 {
		return nil, fmt.Errorf("%w: limit %d", store.ErrInvalid, q.Limit)
	}
	unlock, err := s.read(ctx)
	if err != nil {
		return nil, err
	}
	defer unlock()
	var rows []store.Row
	for _, id := range s.ids(q.District, func(f *file) bool { return matches(&q, &f.row) }) {
		if len(rows) == q.Limit {
			break
		}
		rows = append(rows, copyRow(s.districts[q.District].cases[id].row))
	}
	return rows, nil
}

func matches(q *store.Query, r *store.Row) bool {
	return bytes.Compare(r.Case[:], q.After[:]) > 0 &&
		(q.Unit == "" || q.Unit == r.Unit) &&
		(q.Officer == "" || q.Officer == r.Officer) &&
		(q.Status == store.AnyStatus || (q.Status == store.Ended) == (r.Outcome != ""))
}

// ids returns the ids of the cases that are chosen, ascending.
func (s *Store) ids(name string, chosen func(*file) bool) []uuid.UUID {
	d := s.districts[name]
	if d == nil {
		return nil
	}
	var ids []uuid.UUID
	for id, f := range d.cases {
		if chosen(f) {
			ids = append(ids, id)
		}
	}
	sort.Slice(ids, func(i, j int) bool { return bytes.Compare(ids[i][:], ids[j][:]) < 0 })
	return ids
}

// Followers implements [store.Cases].
func (s *Store) Followers(ctx context.Context, name string, id uuid.UUID) ([]uuid.UUID, error) {
	unlock, err := s.read(ctx)
	if err != nil {
		return nil, err
	}
	defer unlock()
	return s.ids(name, func(f *file) bool { return id != uuid.Nil && f.row.Follows == id }), nil
}

// CaseByNumber implements [store.Cases].
func (s *Store) CaseByNumber(ctx context.Context, name string, n store.Number) (uuid.UUID, error) {
	unlock, err := s.read(ctx)
	if err != nil {
		return uuid.Nil, err
	}
	defer unlock()
	if d := s.districts[name]; d != nil && n.Count > 0 && n.Count <= int64(len(d.numbers[n.Series])) {
		return d.numbers[n.Series][n.Count-1], nil
	}
	return uuid.Nil, fmt.Errorf("number %s in %q: %w", n, name, store.ErrNotFound)
}

// CasesByNumberEnd implements [store.Cases].
func (s *Store) CasesByNumberEnd(ctx context.Context, name string, n store.Number, limit int) (ids []uuid.UUID, err error) {
	unlock, err := s.read(ctx)
	if err != nil {
		return nil, err
	}
	defer unlock()
	if d := s.districts[name]; d != nil && n.Count > 0 {
		for _, series := range slices.Backward(slices.Sorted(maps.Keys(d.numbers))) {
			if cases := d.numbers[series]; strings.HasSuffix(series, n.Series) && n.Count <= int64(len(cases)) && len(ids) < limit {
				ids = append(ids, cases[n.Count-1])
			}
		}
	}
	return ids, nil
}

// Journal implements [store.Cases].
func (s *Store) Journal(ctx context.Context, name string, id uuid.UUID, after int64) iter.Seq2[store.Record, error] {
	return stream(ctx, s, name, after, func(d *district) []*store.Record {
		if f := d.cases[id]; f != nil {
			return f.entries
		}
		return nil
	}, copyEntry)
}

// Log implements [store.Cases].
func (s *Store) Log(ctx context.Context, name string, after int64) iter.Seq2[store.Record, error] {
	return stream(ctx, s, name, after, func(d *district) []*store.Record { return d.log }, copyEntry)
}

func copyEntry(r *store.Record) store.Record { return copyRecord(*r) }

// stream yields copies of the elements of an append-only list that stand after
// n, each read on its own.
func stream[E, T any](ctx context.Context, s *Store, name string, after int64, list func(*district) []E, clone func(E) T) iter.Seq2[T, error] {
	next := func(n int64) (v T, more bool, err error) {
		unlock, err := s.read(ctx)
		if err != nil {
			return v, false, err
		}
		defer unlock()
		d := s.districts[name]
		if d == nil {
			return v, false, nil
		}
		all := list(d)
		if n >= int64(len(all)) {
			return v, false, nil
		}
		return clone(all[n]), true, nil
	}
	return func(yield func(T, error) bool) {
		for n := max(after, 0); ; n++ {
			v, more, err := next(n)
			if err != nil {
				yield(v, err)
				return
			}
			if !more || !yield(v, nil) {
				return
			}
		}
	}
}

// Command implements [store.Cases].
func (s *Store) Command(ctx context.Context, name string, command uuid.UUID) (store.Record, error) {
	unlock, err := s.read(ctx)
	if err != nil {
		return store.Record{}, err
	}
	defer unlock()
	if d := s.districts[name]; d != nil && d.commands[command] != nil {
		return copyRecord(*d.commands[command]), nil
	}
	return store.Record{}, fmt.Errorf("command %s in district %q: %w", command, name, store.ErrNotFound)
}
