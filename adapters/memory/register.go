package memory

import (
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"iter"
	"maps"
	"sort"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// Append implements [store.Registers].
func (s *Store) Append(ctx context.Context, name string, expect int64, records []store.RegisterRecord) error {
	if err := store.CheckRegister(name, expect, records); err != nil {
		return err
	}
	unlock, err := s.write(ctx)
	if err != nil {
		return err
	}
	defer unlock()
	d := s.districts[name]
	if d == nil {
		d = &district{
			cases: map[uuid.UUID]*file{}, commands: map[uuid.UUID]*store.Record{}, cursors: map[string]int64{},
			bearers: map[string][]uuid.UUID{}, summaries: map[uuid.UUID]store.Summary{}, numbers: map[string][]uuid.UUID{}, secret: make([]byte, 32),
		}
		_, _ = rand.Read(d.secret) // never fails
	}
	if at := int64(len(d.register)); at != expect {
		return fmt.Errorf("register of %q at %d, not %d: %w", name, at, expect, store.ErrConflict)
	}
	last := d.last
	for _, r := range records {
		if r.At.Before(last) {
			return &store.PastError{District: name, NotBefore: last}
		}
		last = r.At
	}
	for _, r := range records {
		d.register = append(d.register, copyRegister(r))
	}
	d.last = last
	s.lift(last)
	s.districts[name] = d
	return nil
}

// Register implements [store.Registers].
func (s *Store) Register(ctx context.Context, name string, after int64) iter.Seq2[store.RegisterRecord, error] {
	return func(yield func(store.RegisterRecord, error) bool) {
		unlock, err := s.read(ctx)
		if err != nil {
			yield(store.RegisterRecord{}, err)
			return
		}
		var all []store.RegisterRecord
		if d := s.districts[name]; d != nil {
			all = d.register[min(max(after, 0), int64(len(d.register))):]
		}
		unlock()
		for _, r := range all {
			if !yield(copyRegister(r), nil) {
				return
			}
		}
	}
}

func copyRegister(r store.RegisterRecord) store.RegisterRecord {
	r.Bytes = bytes.Clone(r.Bytes)
	return r
}

// Cursor implements [store.Cursors].
func (s *Store) Cursor(ctx context.Context, name, reader string) (int64, error) {
	unlock, err := s.read(ctx)
	if err != nil {
		return 0, err
	}
	defer unlock()
	if d := s.districts[name]; d != nil {
		return d.cursors[reader], nil
	}
	return 0, nil
}

// Cursors implements [store.Cursors].
func (s *Store) Cursors(ctx context.Context) (map[string]map[string]int64, error) {
	unlock, err := s.read(ctx)
	if err != nil {
		return nil, err
	}
	defer unlock()
	all := map[string]map[string]int64{}
	for name, d := range s.districts {
		if len(d.cursors) > 0 {
			all[name] = maps.Clone(d.cursors)
		}
	}
	return all, nil
}

// SetCursor implements [store.Cursors].
func (s *Store) SetCursor(ctx context.Context, name, reader string, from, to int64) error {
	if err := store.CheckCursor(name, reader, from, to); err != nil {
		return err
	}
	unlock, err := s.write(ctx)
	if err != nil {
		return err
	}
	defer unlock()
	d := s.districts[name]
	if d == nil {
		return fmt.Errorf("district %q: %w", name, store.ErrNotFound)
	}
	if at := d.cursors[reader]; at != from {
		return fmt.Errorf("cursor %q of district %q at %d, not %d: %w", reader, name, at, from, store.ErrConflict)
	}
	d.cursors[reader] = to
	return nil
}

// Due implements [store.Timers]. The sweep bound of this store is the wake
// itself, lifted to the case's last instant.
func (s *Store) Due(ctx context.Context, name string, after store.PageKey, now time.Time, limit int) ([]store.Row, store.PageKey, bool, error) {
	if limit < 1 {
		return nil, after, false, fmt.Errorf("%w: limit %d", store.ErrInvalid, limit)
	}
	unlock, err := s.read(ctx)
	if err != nil {
		return nil, after, false, err
	}
	defer unlock()
	ids := s.ids(name, func(f *file) bool {
		m := mark(&f.row)
		return !f.row.Wake.IsZero() && !m.At.After(now) && before(after, m)
	})
	sort.SliceStable(ids, func(i, j int) bool {
		d := s.districts[name]
		return before(mark(&d.cases[ids[i]].row), mark(&d.cases[ids[j]].row))
	})
	more := len(ids) > limit
	ids = ids[:min(limit, len(ids))]
	var due []store.Row
	for _, id := range ids {
		row := &s.districts[name].cases[id].row
		due = append(due, copyRow(*row))
		after = mark(row)
	}
	return due, after, more, nil
}

// NextSweeps implements [store.Timers].
func (s *Store) NextSweeps(ctx context.Context, sweeps []store.Sweep) ([]time.Time, error) {
	unlock, err := s.read(ctx)
	if err != nil {
		return nil, err
	}
	defer unlock()
	next := make([]time.Time, len(sweeps))
	for i, w := range sweeps {
		d := s.districts[w.District]
		if d == nil {
			continue
		}
		for _, f := range d.cases {
			m := mark(&f.row)
			if !f.row.Wake.IsZero() && before(w.After, m) && (next[i].IsZero() || m.At.Before(next[i])) {
				next[i] = m.At
			}
		}
	}
	return next, nil
}

func mark(r *store.Row) store.PageKey {
	if r.Wake.Before(r.At) {
		return store.PageKey{At: r.At, Case: r.Case}
	}
	return store.PageKey{At: r.Wake, Case: r.Case}
}

func before(a, b store.PageKey) bool {
	if a.At.Equal(b.At) {
		return bytes.Compare(a.Case[:], b.Case[:]) < 0
	}
	return a.At.Before(b.At)
}

// lease is who does the background work of a district, and until when.
type lease struct {
	owner uuid.UUID
	until time.Time
	fence int64
}

// Lease implements [store.Leases].
func (s *Store) Lease(ctx context.Context, name string, owner uuid.UUID, life time.Duration) (int64, error) {
	if owner == uuid.Nil || life < 0 {
		return 0, fmt.Errorf("%w: a lease needs an owner and a life of at least 0", store.ErrInvalid)
	}
	unlock, err := s.write(ctx)
	if err != nil {
		return 0, err
	}
	defer unlock()
	d := s.districts[name]
	if d == nil {
		return 0, fmt.Errorf("district %q: %w", name, store.ErrNotFound)
	}
	now := s.wallNow()
	if d.lease.owner != owner {
		if now.Before(d.lease.until) {
			return 0, fmt.Errorf("district %q: %w", name, store.ErrFenced)
		}
		d.lease.owner = owner
		d.lease.fence++
	}
	d.lease.until = now.Add(life)
	return d.lease.fence, nil
}
