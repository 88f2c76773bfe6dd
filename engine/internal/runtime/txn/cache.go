package txn

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/internal/lib/cache"
	"github.com/motcua/motcua/engine/store"
)

const (
	// writtenGeneration is the number of cases in one generation of the write cache. A case takes about 16 KB with its
	// journal, so the two generations take about 130 MB. A case counts once more for every entriesPerCase entries.
	writtenGeneration = 4096
	entriesPerCase    = 24
	// sharedPause is how long caching stops for a district after another node has changed one of its cases. While
	// several nodes write to a district, each stale cached case would cost a failed commit.
	sharedPause = time.Minute
)

// writtenCase is the cached state of a case after this node's latest commit to it.
type writtenCase struct {
	file   *casefile.Case
	number store.Number
	head   [32]byte // the hash of the last entry
	// records is the whole journal, or nil if it has [MinLongJournal] entries or more. See [Cases.LoadWritten].
	records []store.Record
}

// writeCache caches the state of the cases that this node has recently written, so that the next command on such a case
// needs no read from the store, and the case's summary needs no read of its journal.
//
// A cached case is stale if another node has changed it, and only a commit detects that. A result that commits nothing,
// such as a refusal, must therefore be verified against the store. When a commit finds a stale case, the caching of
// that district's cases is paused for a while.
type writeCache struct {
	*cache.Recent[store.Key, writtenCase]

	mu          sync.Mutex
	sharedUntil map[string]time.Time // by district, when the pause in caching ends
}

func newWriteCache() *writeCache {
	return &writeCache{Recent: cache.NewRecent[store.Key, writtenCase](writtenGeneration)}
}

// remember caches the state of a case that has just been committed. It evicts the case instead if another node has
// recently been writing to the district; see markShared.
func (c *writeCache) remember(key store.Key, written writtenCase, now time.Time) {
	c.mu.Lock()
	isShared := now.Before(c.sharedUntil[key.District])
	c.mu.Unlock()

	if isShared {
		c.Delete(key)
		return
	}
	c.Put(key, written, 1+len(written.records)/entriesPerCase)
}

// markShared stops the caching of a district's cases for sharedPause. It is called when another node has changed one of
// those cases, because further cached cases would probably become stale too.
func (c *writeCache) markShared(district string, now time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.sharedUntil == nil {
		c.sharedUntil = map[string]time.Time{}
	}
	c.sharedUntil[district] = now.Add(sharedPause)
}

// caseLocks provides a lock for each case, so that this process runs only one transaction on a case at a time. Without
// it, concurrent transactions would conflict and have to be retried.
type caseLocks struct {
	mu   sync.Mutex
	held map[store.Key]*caseLock
}

// caseLock is the lock for one case. It exists only while a goroutine holds it or waits for it.
type caseLock struct {
	refs  int // the number of goroutines that hold or wait for the lock
	token chan struct{}
}

// lock waits for the lock on a case, and returns the function that releases it. If ctx is done first, it returns an
// error that wraps [store.ErrUnavailable].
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

// ref returns the lock for a case, creating it if necessary, and increments its reference count. It does not acquire
// the lock. The caller must call unref afterwards, so that an unused lock can be deleted.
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
