package bench

import (
	"bytes"
	"context"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/store"
)

// writeCounter counts the commits and rows that a benchmark writes.
//
// It also keeps samples of what the engine writes for a transition. The baseline benchmark, which bypasses the engine,
// uses them to write rows of the same size.
type writeCounter struct {
	mu            sync.Mutex
	commits, rows int64
	moved         [2]store.Row // a benchmark case alternates between two states; this is a recent row for each
	entry         store.Record // a recent journal entry of a transition
	entries       average
}

type average struct{ sum, n int }

func (a *average) add(v int) {
	a.sum += v
	a.n++
}

// commit counts one commit that wrote the given number of rows.
//
// For a commit by the engine, the caller also passes the changes that were written; otherwise it passes nil. Samples of
// them are kept, so that a baseline benchmark can write similar rows with plain SQL.
func (t *writeCounter) commit(changes []store.Change, rows int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.commits++
	t.rows += rows

	var latest [2]*store.Change // a case alternates between two states, so keep the last change for each
	for i := range changes {
		change := &changes[i]
		// Sample only the transitions that the benchmark of the bare database imitates. Skip a new case (Expect is 0),
		// and a case that has no timer left (Wake is zero).
		isTransitionOfOpenCase := change.Expect != 0 && !change.Row.Wake.IsZero()
		if !isTransitionOfOpenCase {
			continue
		}
		latest[change.Row.Seq%2] = change
		for j := range change.Entries {
			t.entries.add(len(change.Entries[j].Bytes))
		}
	}

	// Clone the entry's bytes, because a store must not retain the slices that are passed to it.
	for i, change := range latest {
		if change == nil { // keep the earlier sample
			continue
		}
		t.moved[i] = change.Row
		t.entry = change.Entries[0]
		t.entry.Bytes = bytes.Clone(change.Entries[0].Bytes)
	}
}

// reset sets the counts of commits and rows to zero, ready for a new measurement. It keeps the sample rows that
// [writeCounter.typicalTransition] returns.
func (t *writeCounter) reset() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.commits = 0
	t.rows = 0
}

// totals returns the numbers of commits and rows since the last reset.
func (t *writeCounter) totals() (commits, rows int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.commits, t.rows
}

// typicalTransition returns samples of what the engine writes for a transition, so that the benchmark of the bare
// database can imitate them. A benchmark case alternates between two states, so there are two case rows. The entry is
// resized to the average size of the sampled entries.
//
// ok is false until both rows have been sampled. A successful call starts the sampling afresh.
func (t *writeCounter) typicalTransition() (rows [2]store.Row, entry store.Record, ok bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.moved[0].Seq == 0 || t.moved[1].Seq == 0 {
		return rows, entry, false
	}

	rows = t.moved
	entry = t.entry
	entry.Bytes = resize(entry.Bytes, t.entries.sum/t.entries.n)

	t.moved = [2]store.Row{}
	t.entries = average{}
	return rows, entry, true
}

// resize returns a copy of b that is repeated or truncated to n bytes.
func resize(b []byte, n int) []byte {
	out := make([]byte, 0, n+len(b))
	for len(out) < n {
		out = append(out, b...)
	}
	return out[:n]
}

// countingStore wraps a store, and records its commits in a writeCounter.
type countingStore struct {
	store.Store
	counter *writeCounter
	after   func() // runs after each commit; on SQLite, it measures the write-ahead log
	// summarised, if set, is called with each batch of case summaries that is written. It is never called concurrently.
	summarised func([]store.Summary)
}

// Summarise implements [store.Summaries]. It passes the rows to the wrapped store, and then runs two hooks for the
// benchmark's measurements. The c.after hook runs after every write, and c.summarised, if set, receives the rows.
func (c *countingStore) Summarise(
	ctx context.Context, district, reader string, from, to int64, rows []store.Summary,
) error {
	err := c.Store.Summarise(ctx, district, reader, from, to, rows)
	c.after()

	c.counter.mu.Lock()
	defer c.counter.mu.Unlock()
	if c.summarised != nil {
		c.summarised(rows)
	}
	return err
}

// Commit implements [store.Committer]. It passes the changes to the wrapped store, runs the c.after hook, and adds the
// commit and its rows to the counts in c.counter.
func (c *countingStore) Commit(ctx context.Context, changes []store.Change) ([]store.Outcome, error) {
	out, err := c.Store.Commit(ctx, changes)
	c.after()
	c.counter.commit(changes, rowsOf(changes))
	return out, err
}

// rowsOf returns the number of database rows that are written when the changes are committed. Each change writes its
// case's row, its journal entries and its personal values. Each district adds two rows, for its log position and its
// latest timestamp.
func rowsOf(changes []store.Change) (n int64) {
	districts := map[string]bool{}
	for i := range changes {
		n += int64(1 + len(changes[i].Entries) + len(changes[i].Private))
		districts[changes[i].Row.District] = true
	}
	return n + int64(2*len(districts))
}

// countingWallStore is a countingStore that also implements [store.WallClock], for a wrapped store that does so.
type countingWallStore struct{ *countingStore }

// WallTime implements [store.WallClock].
func (c countingWallStore) WallTime(ctx context.Context) (time.Time, error) {
	return c.Store.(store.WallClock).WallTime(ctx)
}

// IsElsewhere implements [store.WallClock].
func (c countingWallStore) IsElsewhere(ctx context.Context) (bool, error) {
	return c.Store.(store.WallClock).IsElsewhere(ctx)
}

// counting returns the *countingStore in s, which must have been returned by newCountingStore.
func counting(s store.Store) *countingStore {
	if wall, ok := s.(countingWallStore); ok {
		return wall.countingStore
	}
	return s.(*countingStore)
}

// reconnect makes the first store use the database connections of the second, so that an engine can get new connections
// and keep its caches. Both stores must come from newCountingStore, and the first must not be in use.
func reconnect(s, other store.Store) { counting(s).Store = counting(other).Store }

// newCountingStore wraps a store so that its commits are counted in t. The wrapper implements [store.WallClock] if the
// store does.
//
// The given function runs after each commit. The SQLite benchmark uses it to measure the growth of the write-ahead log.
func newCountingStore(s store.Store, t *writeCounter, after func()) store.Store {
	c := &countingStore{Store: s, counter: t, after: after}
	if _, ok := s.(store.WallClock); ok {
		return countingWallStore{c}
	}
	return c
}
