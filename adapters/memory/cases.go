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

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/store"
)

// Rows implements [store.Cases]. It returns one case row for each key, in the same order. The row is zero if there is
// no such case.
func (s *Store) Rows(ctx context.Context, keys []store.Key) ([]store.Row, error) {
	return read(ctx, s, func() ([]store.Row, error) {
		rows := make([]store.Row, len(keys))
		for i, key := range keys {
			if stored := s.districtOrEmpty(key.District).cases[key.Case]; stored != nil {
				rows[i] = stored.row
			}
		}
		return rows, nil
	})
}

// List implements [store.Cases]. It returns one page of a district's case rows, in order of case id.
func (s *Store) List(ctx context.Context, query store.Query) ([]store.Row, error) {
	if err := store.CheckLimit(query.Limit); err != nil {
		return nil, err
	}

	return readDistrict(ctx, s, query.District, func(d *district) (rows []store.Row, _ error) {
		ids := d.caseIDs(func(row *store.Row) bool {
			return compareIDs(row.Case, query.After) > 0 && hasStatus(query.Status, row.Outcome)
		})
		for _, id := range truncate(ids, query.Limit) {
			rows = append(rows, d.cases[id].row)
		}
		return rows, nil
	})
}

// caseIDs returns the ids of the district's cases for which filter returns true, in ascending order.
func (d *district) caseIDs(filter func(*store.Row) bool) (ids []uuid.UUID) {
	for id, c := range d.cases {
		if filter(&c.row) {
			ids = append(ids, id)
		}
	}
	slices.SortFunc(ids, compareIDs)
	return ids
}

// Followers implements [store.Cases]. It returns the ids of the cases in the named district that correct, repeat or
// appeal the given case.
func (s *Store) Followers(ctx context.Context, name string, id uuid.UUID) ([]uuid.UUID, error) {
	return readDistrict(ctx, s, name, func(d *district) ([]uuid.UUID, error) {
		return d.caseIDs(func(r *store.Row) bool { return id != uuid.Nil && r.Follows == id }), nil
	})
}

// CaseByNumber implements [store.Cases]. It returns the id of the case with the given public case number in the named
// district, or store.ErrNotFound.
func (s *Store) CaseByNumber(ctx context.Context, name string, number store.Number) (uuid.UUID, error) {
	return readDistrict(ctx, s, name, func(d *district) (uuid.UUID, error) {
		id, found := d.caseByNumber(number)
		if !found {
			return uuid.Nil, fmt.Errorf("number %s in %q: %w", number, name, store.ErrNotFound)
		}
		return id, nil
	})
}

// caseByNumber returns the id of the case to which the store assigned the given public case number. It returns false if
// there is no such case.
func (d *district) caseByNumber(number store.Number) (uuid.UUID, bool) {
	cases := d.numbers[number.Series]
	if number.Count < 1 || number.Count > int64(len(cases)) {
		return uuid.Nil, false
	}
	return cases[number.Count-1], true
}

// CasesByNumberEnd implements [store.Cases]. It finds cases in the named district by the last part of their public case
// number, such as "1201-0001". It returns at most limit ids.
func (s *Store) CasesByNumberEnd(ctx context.Context, name string, end store.Number, limit int) ([]uuid.UUID, error) {
	return readDistrict(ctx, s, name, func(d *district) (ids []uuid.UUID, _ error) {
		allSeries := slices.Sorted(maps.Keys(d.numbers))
		for _, series := range slices.Backward(allSeries) {
			if !strings.HasSuffix(series, end.Series) {
				continue
			}
			if id, found := d.caseByNumber(store.Number{Series: series, Count: end.Count}); found {
				ids = append(ids, id)
			}
		}
		return truncate(ids, limit), nil
	})
}

// Journal implements [store.Cases]. It yields a case's entries in order, starting after the given sequence number. Pass
// 0 for the whole journal.
func (s *Store) Journal(ctx context.Context, name string, id uuid.UUID, after int64) iter.Seq2[store.Record, error] {
	return s.stream(ctx, name, after, func(d *district) []*store.Record {
		if c := d.cases[id]; c != nil {
			return c.entries
		}
		return nil
	})
}

// Load implements [store.Cases]. It returns the row and a copy of the whole journal for each key, in the same order.
// The result is zero for an unknown case.
func (s *Store) Load(ctx context.Context, keys []store.Key) ([]store.Loaded, error) {
	return read(ctx, s, func() ([]store.Loaded, error) {
		all := make([]store.Loaded, len(keys))
		for i, key := range keys {
			stored := s.districtOrEmpty(key.District).cases[key.Case]
			if stored == nil {
				continue
			}

			journal := make([]store.Record, len(stored.entries))
			for j, entry := range stored.entries {
				journal[j] = copyRecord(*entry)
			}
			all[i] = store.Loaded{Row: stored.row, Journal: journal}
		}
		return all, nil
	})
}

// Dependents implements [store.Cases]. It returns the data that is stored alongside each case's journal, such as the
// case's personal values and its summary for lists. An audit checks this data against the journal.
func (s *Store) Dependents(ctx context.Context, name string, ids []uuid.UUID) ([]store.Dependents, error) {
	return readDistrict(ctx, s, name, func(d *district) ([]store.Dependents, error) {
		all := make([]store.Dependents, len(ids))
		for i, id := range ids {
			all[i] = store.Dependents{Private: d.private(id), Summary: d.summaries[id]}
			if stored := d.cases[id]; stored != nil {
				numbered, found := d.caseByNumber(stored.row.Number)
				all[i].NumberResolves = found && numbered == id
			}
		}
		return all, nil
	})
}

// Log implements [store.Cases]. It yields the entries of all the named district's cases in commit order, starting after
// the given position. Pass 0 for the whole log.
func (s *Store) Log(ctx context.Context, name string, after int64) iter.Seq2[store.Record, error] {
	return s.stream(ctx, name, after, func(d *district) []*store.Record { return d.log })
}

// stream returns an iterator over copies of journal entries in the named district. The callback selects an append-only
// slice of entries, such as one case's journal. The iterator skips the given number of entries at the start.
//
// The store's lock is released before each entry is yielded, so the caller may write to the store while iterating.
func (s *Store) stream(
	ctx context.Context, name string, after int64, list func(*district) []*store.Record,
) iter.Seq2[store.Record, error] {
	return func(yield func(store.Record, error) bool) {
		for i := max(after, 0); ; i++ {
			found := false
			entry, err := readDistrict(ctx, s, name, func(d *district) (store.Record, error) {
				entries := list(d)
				if i >= int64(len(entries)) {
					return store.Record{}, nil
				}
				found = true
				return copyRecord(*entries[i]), nil
			})
			if err != nil {
				yield(store.Record{}, err)
				return
			}

			if !found || !yield(entry, nil) {
				return
			}
		}
	}
}

// Command implements [store.Cases]. It returns the journal entry that was created by the command with the given id, or
// store.ErrNotFound.
func (s *Store) Command(ctx context.Context, name string, command uuid.UUID) (store.Record, error) {
	return readDistrict(ctx, s, name, func(d *district) (store.Record, error) {
		if entry := d.commands[command]; entry != nil {
			return copyRecord(*entry), nil
		}
		return store.Record{}, fmt.Errorf("command %s in district %q: %w", command, name, store.ErrNotFound)
	})
}

// Due implements [store.Timers]. It returns one page of the named district's cases that have a timer due at or before
// the given time. Pass the zero key for the first page, and then the key that the previous call returned.
func (s *Store) Due(
	ctx context.Context, name string, after store.PageKey, now time.Time, limit int,
) (due []store.Row, next store.PageKey, more bool, err error) {
	if err := store.CheckLimit(limit); err != nil {
		return nil, after, false, err
	}

	next = after
	due, err = readDistrict(ctx, s, name, func(d *district) (rows []store.Row, _ error) {
		keys := slices.DeleteFunc(d.sweepKeys(after), func(key store.PageKey) bool { return key.At.After(now) })
		slices.SortFunc(keys, store.PageKey.Compare)

		more = len(keys) > limit
		for _, key := range truncate(keys, limit) {
			rows = append(rows, d.cases[key.Case].row)
			next = key
		}
		return rows, nil
	})
	return due, next, more, err
}

// sweepKeys returns a pagination key for each case that has a pending timer, in no particular order. A key holds the
// case's id and the time at which to check its timers. Only keys that sort after the given key are included; the zero
// key selects them all.
func (d *district) sweepKeys(after store.PageKey) (keys []store.PageKey) {
	isFirstPage := after.At.IsZero() // handled separately, because Compare sorts the zero time last
	for id, stored := range d.cases {
		key := store.PageKey{At: stored.sweepBound(), Case: id}
		if key.At.IsZero() {
			continue
		}
		if isFirstPage || after.Compare(key) < 0 {
			keys = append(keys, key)
		}
	}
	return keys
}

// sweepBound returns the time at which to check the case's timers, or the zero time if no timer is pending. As
// [store.Timers] specifies, this is the later of two times: when the next timer fires (Wake), and when the case's last
// entry was recorded (At).
func (c *storedCase) sweepBound() time.Time {
	if c.row.Wake.IsZero() {
		return time.Time{}
	}
	return calendar.Later(c.row.Wake, c.row.At)
}

func compareIDs(a, b uuid.UUID) int { return bytes.Compare(a[:], b[:]) }

// matches reports whether value equals filter. An empty filter matches every value.
func matches(filter, value string) bool { return filter == "" || filter == value }

// hasStatus reports whether a case passes a filter for open or ended cases. The outcome parameter says how the case
// ended, and is "" while the case is open.
func hasStatus(status store.Status, outcome string) bool {
	if status == store.AnyStatus {
		return true
	}
	hasEnded := outcome != ""
	return hasEnded == (status == store.Ended)
}

func truncate[T any](s []T, limit int) []T { return s[:min(len(s), max(limit, 0))] }

// copyRecord returns a deep copy of r, so that the store never shares a byte slice with its callers.
func copyRecord(r store.Record) store.Record {
	r.Bytes = bytes.Clone(r.Bytes)
	return r
}
