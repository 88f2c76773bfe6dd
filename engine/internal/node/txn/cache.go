package txn

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/cache"
	"github.com/motcua/motcua/engine/store"
)

const (
	// writtenGeneration is how many cases a generation of the write cache holds. At about 5 KB a case, the two
	// generations take some 40 MB.
	writtenGeneration = 4096
	// sharedPause is how long the cases of a district are not cached after another node has
	// changed one of them. Each stale case would cost a failed commit.
	sharedPause = time.Minute
)

// writtenCase is a case as this node wrote it last.
type writtenCase struct {
	file   *casefile.Case
	number store.Number
	head   [32]byte // the hash of the last entry
}

// writeCache keeps the cases that this node wrote last, folded, so that the next command to a case needs
// no read. A cached case may be stale. Only a commit detects that, so a decision that
// commits nothing must be verified against the store.
type writeCache struct {
	*cache.Recent[store.Key, writtenCase]

	mu          sync.Mutex
	sharedUntil map[string]time.Time // by district; see sharedPause
}

func newWriteCache() *writeCache {
	return &writeCache{Recent: cache.NewRecent[store.Key, writtenCase](writtenGeneration)}
}

// remember caches a committed case, unless it has ended and so is unlikely to change again, or markShared has paused
// its district.
func (c *writeCache) remember(key store.Key, written writtenCase, now time.Time) {
	c.mu.Lock()
	isShared := now.Before(c.sharedUntil[key.District])
	c.mu.Unlock()

	if written.file.Ended() || isShared {
		c.Delete(key)
		return
	}
	c.Put(key, written, 1)
}

// markShared stops caching the cases of a district for a while, because another node
// has changed one of them.
func (c *writeCache) markShared(district string, now time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.sharedUntil == nil {
		c.sharedUntil = map[string]time.Time{}
	}
	c.sharedUntil[district] = now.Add(sharedPause)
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
