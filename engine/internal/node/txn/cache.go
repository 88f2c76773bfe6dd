package txn

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

const (
	// generationSize is how many rows a generation holds. At about 1.5 KB a row, the two
	// generations take at most 25 MB.
	generationSize = 8192
	// sharedPause is how long the rows of a district are not cached after another node has
	// changed one of them. Each stale row would cost a failed commit.
	sharedPause = time.Minute
)

// rowCache keeps the rows that this node wrote last, so that the next command to a case needs
// no read. A cached row may be stale. Only a commit detects that, so a decision that
// commits nothing must be verified against the store.
type rowCache struct {
	mu          sync.Mutex
	young, old  map[store.Key]store.Row
	sharedUntil map[string]time.Time // by district; see sharedPause
}

// get returns the row of a case as this node wrote it last.
func (c *rowCache) get(k store.Key) (store.Row, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	row, ok := c.young[k]
	if !ok {
		row, ok = c.old[k]
	}
	return row, ok
}

// put caches a committed row, unless its case has ended and so is unlikely to change again.
func (c *rowCache) put(row store.Row, now time.Time) {
	key := record.KeyOf(&row)
	c.mu.Lock()
	defer c.mu.Unlock()

	hasEnded := row.Outcome != ""
	isShared := now.Before(c.sharedUntil[row.District])
	if hasEnded || isShared {
		c.removeLocked(key)
		return
	}

	// A full generation replaces the old one, which evicts the rows that were not written since.
	if c.young == nil || len(c.young) >= generationSize {
		c.old = c.young
		c.young = make(map[store.Key]store.Row, generationSize)
	}
	c.young[key] = row
}

// remove drops a row that may be stale.
func (c *rowCache) remove(k store.Key) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.removeLocked(k)
}

func (c *rowCache) clear() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.young = nil
	c.old = nil
}

// markShared stops caching the rows of a district for a while, because another node
// has replaced one of them.
func (c *rowCache) markShared(district string, now time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.sharedUntil == nil {
		c.sharedUntil = map[string]time.Time{}
	}
	c.sharedUntil[district] = now.Add(sharedPause)
}

func (c *rowCache) removeLocked(k store.Key) {
	delete(c.young, k)
	delete(c.old, k)
}

// caseLocks allows one transaction per case in this process. A second one would decide on
// a case that is about to change, and would have to decide again.
type caseLocks struct {
	mu   sync.Mutex
	held map[store.Key]*caseLock
}

// caseLock is the lock of one case. It exists only while it is held or waited for.
type caseLock struct {
	refs  int // the holder and the waiters
	token chan struct{}
}

// lock waits for the lock of a case, or for the end of ctx.
func (ls *caseLocks) lock(ctx context.Context, key store.Key) (unlock func(), err error) {
	lock := ls.ref(key)
	select {
	case lock.token <- struct{}{}:
		return func() {
			<-lock.token
			ls.unref(key, lock)
		}, nil
	case <-ctx.Done():
		ls.unref(key, lock)
		return nil, fmt.Errorf("%w: %w", store.ErrUnavailable, ctx.Err())
	}
}

// ref returns the lock of a case, and keeps it in existence until unref is called.
func (ls *caseLocks) ref(key store.Key) *caseLock {
	ls.mu.Lock()
	defer ls.mu.Unlock()

	lock := ls.held[key]
	if lock == nil {
		lock = &caseLock{token: make(chan struct{}, 1)}
		ls.held[key] = lock
	}
	lock.refs++
	return lock
}

func (ls *caseLocks) unref(key store.Key, lock *caseLock) {
	ls.mu.Lock()
	defer ls.mu.Unlock()

	lock.refs--
	if lock.refs == 0 {
		delete(ls.held, key)
	}
}
