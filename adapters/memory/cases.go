package memory

import (
	"bytes"
	"context"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// Rows implements [store.Cases].
func (s *Store) Rows(ctx context.Context, keys []store.Key) ([]store.Row, error) {
	return read(ctx, s, func() ([]store.Row, error) {
		rows := make([]store.Row, len(keys))
		for i, k := range keys {
			if d := s.districts[k.District]; d != nil && d.cases[k.Case] != nil {
				rows[i] = copyRow(d.cases[k.Case].row)
			}
		}
		return rows, nil
	})
}

// List implements [store.Cases].
func (s *Store) List(ctx context.Context, q store.Query) ([]store.Row, error) {
	if err := store.CheckLimit(q.Limit); err != nil {
		return nil, err
	}
	return readDistrict(ctx, s, q.District, func(d *district) (rows []store.Row, _ error) {
		ids := d.caseIDs(func(r *store.Row) bool {
			return compareIDs(r.Case, q.After) > 0 && hasStatus(q.Status, r.Outcome)
		})
		for _, id := range truncate(ids, q.Limit) {
			rows = append(rows, copyRow(d.cases[id].row))
		}
		return rows, nil
	})
}

// caseIDs returns the ids of the cases that pass a filter, in ascending order.
func (d *district) caseIDs(filter func(*store.Row) bool) (ids []uuid.UUID) {
	for id, c := range d.cases {
		if filter(&c.row) {
			ids = append(ids, id)
		}
	}
	slices.SortFunc(ids, compareIDs)
	return ids
}

// Followers implements [store.Cases].
func (s *Store) Followers(ctx context.Context, name string, id uuid.UUID) ([]uuid.UUID, error) {
	return readDistrict(ctx, s, name, func(d *district) ([]uuid.UUID, error) {
		return d.caseIDs(func(r *store.Row) bool { return id != uuid.Nil && r.Follows == id }), nil
	})
}

// CaseByNumber implements [store.Cases].
func (s *Store) CaseByNumber(ctx context.Context, name string, n store.Number) (uuid.UUID, error) {
	return readDistrict(ctx, s, name, func(d *district) (uuid.UUID, error) {
		if cases := d.numbers[n.Series]; n.Count > 0 && n.Count <= int64(len(cases)) {
			return cases[n.Count-1], nil
		}
		return uuid.Nil, fmt.Errorf("number %s in %q: %w", n, name, store.ErrNotFound)
	})
}

// CasesByNumberEnd implements [store.Cases].
func (s *Store) CasesByNumberEnd(ctx context.Context, name string, n store.Number, limit int) ([]uuid.UUID, error) {
	return readDistrict(ctx, s, name, func(d *district) (ids []uuid.UUID, _ error) {
		for _, series := range slices.Backward(slices.Sorted(maps.Keys(d.numbers))) {
			if cases := d.numbers[series]; strings.HasSuffix(series, n.Series) && n.Count > 0 && n.Count <= int64(len(cases)) {
				ids = append(ids, cases[n.Count-1])
			}
		}
		return truncate(ids, limit), nil
	})
}

// Journal implements [store.Cases].
func (s *Store) Journal(ctx context.Context, name string, id uuid.UUID, after int64) iter.Seq2[store.Record, error] {
	return s.stream(ctx, name, after, func(d *district) []*store.Record {
		if c := d.cases[id]; c != nil {
			return c.entries
		}
		return nil
	})
}

// Journals implements [store.Cases].
func (s *Store) Journals(ctx context.Context, name string, ids []uuid.UUID) ([][]store.Record, error) {
	return readDistrict(ctx, s, name, func(d *district) ([][]store.Record, error) {
		journals := make([][]store.Record, len(ids))
		for i, id := range ids {
			if c := d.cases[id]; c != nil {
				for _, rec := range c.entries {
					journals[i] = append(journals[i], copyRecord(*rec))
				}
			}
		}
		return journals, nil
	})
}

// Dependents implements [store.Cases].
func (s *Store) Dependents(ctx context.Context, name string, ids []uuid.UUID) ([]store.Dependents, error) {
	return readDistrict(ctx, s, name, func(d *district) ([]store.Dependents, error) {
		all := make([]store.Dependents, len(ids))
		for i, id := range ids {
			all[i] = store.Dependents{Private: d.private(id), Summary: d.summaries[id]}
			if c := d.cases[id]; c != nil {
				cases := d.numbers[c.row.Number.Series]
				n := c.row.Number.Count
				all[i].NumberResolves = n > 0 && n <= int64(len(cases)) && cases[n-1] == id
			}
		}
		return all, nil
	})
}

// Log implements [store.Cases].
func (s *Store) Log(ctx context.Context, name string, after int64) iter.Seq2[store.Record, error] {
	return s.stream(ctx, name, after, func(d *district) []*store.Record { return d.log })
}

// stream yields copies of the entries of an append-only list, skipping the first after of them.
// It takes the lock for each entry, so that the caller may write between two.
func (s *Store) stream(ctx context.Context, name string, after int64, list func(*district) []*store.Record) iter.Seq2[store.Record, error] {
	return func(yield func(store.Record, error) bool) {
		for i := max(after, 0); ; i++ {
			found := false
			entry, err := readDistrict(ctx, s, name, func(d *district) (store.Record, error) {
				entries := list(d)
				if found = i < int64(len(entries)); !found {
					return store.Record{}, nil
				}
				return copyRecord(*entries[i]), nil
			})
			if err != nil {
				yield(entry, err)
			}
			if !found || !yield(entry, nil) {
				return
			}
		}
	}
}

// Command implements [store.Cases].
func (s *Store) Command(ctx context.Context, name string, command uuid.UUID) (store.Record, error) {
	return readDistrict(ctx, s, name, func(d *district) (store.Record, error) {
		if entry := d.commands[command]; entry != nil {
			return copyRecord(*entry), nil
		}
		return store.Record{}, fmt.Errorf("command %s in district %q: %w", command, name, store.ErrNotFound)
	})
}

// Due implements [store.Timers].
func (s *Store) Due(ctx context.Context, name string, after store.PageKey, now time.Time, limit int) ([]store.Row, store.PageKey, bool, error) {
	if err := store.CheckLimit(limit); err != nil {
		return nil, after, false, err
	}
	more := false
	due, err := readDistrict(ctx, s, name, func(d *district) (due []store.Row, _ error) {
		keys := slices.DeleteFunc(d.sweepKeys(after), func(k store.PageKey) bool { return k.At.After(now) })
		slices.SortFunc(keys, store.PageKey.Compare)
		more = len(keys) > limit
		for _, after = range truncate(keys, limit) {
			due = append(due, copyRow(d.cases[after.Case].row))
		}
		return due, nil
	})
	return due, after, more, err
}

// NextSweeps implements [store.Timers].
func (s *Store) NextSweeps(ctx context.Context, sweeps []store.Sweep) ([]time.Time, error) {
	return read(ctx, s, func() ([]time.Time, error) {
		next := make([]time.Time, len(sweeps))
		for i, w := range sweeps {
			if keys := s.districtOrEmpty(w.District).sweepKeys(w.After); len(keys) > 0 {
				next[i] = slices.MinFunc(keys, store.PageKey.Compare).At
			}
		}
		return next, nil
	})
}

// sweepKeys returns the keys after the given one of all cases with a wake time, in no order. The
// sweep bound in this store is the wake time itself, or the last entry's instant if that is later.
func (d *district) sweepKeys(after store.PageKey) (keys []store.PageKey) {
	for id, c := range d.cases {
		key := store.PageKey{At: c.row.Wake, Case: id}
		if key.At.Before(c.row.At) {
			key.At = c.row.At
		}
		if !c.row.Wake.IsZero() && (after.At.IsZero() || after.Compare(key) < 0) {
			keys = append(keys, key)
		}
	}
	return keys
}

func compareIDs(a, b uuid.UUID) int { return bytes.Compare(a[:], b[:]) }

// matches reports whether a value passes a filter. The empty filter passes everything.
func matches(filter, value string) bool { return filter == "" || filter == value }

func hasStatus(status store.Status, outcome string) bool {
	return status == store.AnyStatus || (status == store.Ended) == (outcome != "")
}

func truncate[T any](s []T, limit int) []T { return s[:min(len(s), max(limit, 0))] }

// The store and its callers never share bytes.

func copyRow(r store.Row) store.Row {
	r.Doc = bytes.Clone(r.Doc)
	return r
}

func copyRecord(r store.Record) store.Record {
	r.Bytes = bytes.Clone(r.Bytes)
	return r
}
