package node

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/store"
)

const (
	// generationSize is how many rows a generation holds. Of some 1.5 KB each, two
	// generations take 25 MB at most.
	generationSize = 8192
	// sharedPause is for how long nothing is remembered of a district in which another
	// node was met: what it did there would be found out by commits in vain.
	sharedPause = time.Minute
)

// cache keeps the rows that this node wrote last, so that the next command to
// a case needs no load. Only a change may rest on it: the store compares what
// it was decided on with what stands there. What is refused, or changes
// nothing, has to be asked of the store.
type cache struct {
	mu          sync.Mutex
	young, old  map[store.Key]store.Row
	sharedUntil map[string]time.Time // districts with other nodes, until when
}

// get returns the row of a case as this node wrote it last.
func (m *cache) get(k store.Key) (store.Row, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	row, ok := m.young[k]
	if !ok {
		row, ok = m.old[k]
	}
	return row, ok
}

// put remembers a row that became durable. Ended cases seldom move again.
func (m *cache) put(row store.Row, now time.Time) {
	k := keyOf(&row)
	m.mu.Lock()
	defer m.mu.Unlock()
	if row.Outcome != "" || now.Before(m.sharedUntil[row.District]) {
		m.removeLocked(k)
		return
	}
	if len(m.young) >= generationSize || m.young == nil {
		m.young, m.old = make(map[store.Key]store.Row, generationSize), m.young
	}
	m.young[k] = row
}

// remove drops a row that may not be the last.
func (m *cache) remove(k store.Key) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.removeLocked(k)
}

// markShared stops caching the rows of a district for a while, because another node
// has replaced one of them.
func (m *cache) markShared(district string, now time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.sharedUntil == nil {
		m.sharedUntil = map[string]time.Time{}
	}
	m.sharedUntil[district] = now.Add(sharedPause)
}

func (m *cache) removeLocked(k store.Key) {
	delete(m.young, k)
	delete(m.old, k)
}

// caseLocks lets one request at a time be decided about a case in this process: a
// second one would be decided on what is about to change, and in vain.
type caseLocks struct {
	mu   sync.Mutex
	held map[store.Key]*caseLock
}

// caseLock is the lock of a case that somebody works on.
type caseLock struct {
	refs  int // by how many, the one who has it included
	token chan struct{}
}

// lock waits for the case's lock and returns how to give it up.
func (t *caseLocks) lock(ctx context.Context, k store.Key) (give func(), err error) {
	t.mu.Lock()
	it := t.held[k]
	if it == nil {
		it = &caseLock{token: make(chan struct{}, 1)}
		t.held[k] = it
	}
	it.refs++
	t.mu.Unlock()
	select {
	case it.token <- struct{}{}:
		return func() {
			<-it.token
			t.unref(k, it)
		}, nil
	case <-ctx.Done():
		t.unref(k, it)
		return nil, fmt.Errorf("%w: %w", store.ErrUnavailable, ctx.Err())
	}
}

func (t *caseLocks) unref(k store.Key, it *caseLock) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if it.refs--; it.refs == 0 {
		delete(t.held, k)
	}
}
