package bench

import (
	"bytes"
	"context"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/store"
)

// writeCounter records what a store was asked to write.
type writeCounter struct {
	mu            sync.Mutex
	commits, rows int64
	moved         [2]store.Row // the latest rows with an even and an odd sequence number
	entry         store.Record // the latest entry of a move
	entries       average
}

type average struct{ sum, n int }

func (a *average) add(v int) {
	a.sum += v
	a.n++
}

// commit counts a commit, and samples its moves for typicalTransition. The ceiling passes no changes.
func (t *writeCounter) commit(changes []store.Change, rows int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.commits++
	t.rows += rows

	var latest [2]*store.Change // with an even and an odd sequence number
	for i := range changes {
		change := &changes[i]
		// Expect is 0 for an opening, and a case without a wake time has no timer left. The ceiling imitates neither.
		isTransitionOfOpenCase := change.Expect != 0 && !change.Row.Wake.IsZero()
		if !isTransitionOfOpenCase {
			continue
		}
		latest[change.Row.Seq%2] = change
		for j := range change.Entries {
			t.entries.add(len(change.Entries[j].Bytes))
		}
	}

	// Keep copies, because a store must not retain the byte slices that are passed to it.
	for i, change := range latest {
		if change == nil { // this commit has no move of that parity, so the earlier sample stays
			continue
		}
		t.moved[i] = change.Row
		t.entry = change.Entries[0]
		t.entry.Bytes = bytes.Clone(change.Entries[0].Bytes)
	}
}

// reset sets the counts of commits and rows to zero. It keeps the samples for typicalTransition.
func (t *writeCounter) reset() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.commits = 0
	t.rows = 0
}

// totals returns the commits and rows since the last reset.
func (t *writeCounter) totals() (commits, rows int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.commits, t.rows
}

// typicalTransition returns the two rows that a moved case alternates between, and an entry, resized to the average since
// its last successful call. It returns false until both rows have been seen.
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

// resize repeats or truncates b to n bytes.
func resize(b []byte, n int) []byte {
	out := make([]byte, 0, n+len(b))
	for len(out) < n {
		out = append(out, b...)
	}
	return out[:n]
}

// countingStore reports the commits of a store to a writeCounter.
type countingStore struct {
	store.Store
	counter *writeCounter
	after   func() // called after each commit
	// summarised, if set, is called with the summaries that are written. Its calls do not overlap.
	summarised func([]store.Summary)
}

// Summarise implements [store.Summaries].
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

// Commit implements [store.Committer].
func (c *countingStore) Commit(ctx context.Context, changes []store.Change) ([]store.Outcome, error) {
	out, err := c.Store.Commit(ctx, changes)
	c.after()
	c.counter.commit(changes, rowsOf(changes))
	return out, err
}

// rowsOf returns the number of rows that a batch writes: the case, entries and private values of each change, and for
// each district its log position and the instant.
func rowsOf(changes []store.Change) (n int64) {
	districts := map[string]bool{}
	for i := range changes {
		n += int64(1 + len(changes[i].Entries) + len(changes[i].Private))
		districts[changes[i].Row.District] = true
	}
	return n + int64(2*len(districts))
}

// countingWallStore is a countingStore whose store has a wall clock.
type countingWallStore struct{ *countingStore }

// WallTime implements [store.WallClock].
func (c countingWallStore) WallTime(ctx context.Context) (time.Time, error) {
	return c.Store.(store.WallClock).WallTime(ctx)
}

// IsElsewhere implements [store.WallClock].
func (c countingWallStore) IsElsewhere(ctx context.Context) (bool, error) {
	return c.Store.(store.WallClock).IsElsewhere(ctx)
}

// counting returns the countingStore within a result of newCountingStore.
func counting(s store.Store) *countingStore {
	if wall, ok := s.(countingWallStore); ok {
		return wall.countingStore
	}
	return s.(*countingStore)
}

// reconnect makes an idle counting store use the connections of another one.
func reconnect(s, other store.Store) { counting(s).Store = counting(other).Store }

// newCountingStore wraps a store. It calls after at the end of each commit.
func newCountingStore(s store.Store, t *writeCounter, after func()) store.Store {
	c := &countingStore{Store: s, counter: t, after: after}
	if _, ok := s.(store.WallClock); ok {
		return countingWallStore{c}
	}
	return c
}
