package signin

import (
	"bytes"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/store"
)

// newCachedItems returns the items of an engine's store, with methods that return the errors of package errs.
//
// frequent are kinds that are read far more often than written; every writer must name them. On a database server,
// Item then keeps a copy for 100 ms, and PutItems returns only when no engine has one of the old value.
func newCachedItems(host *core.Engine, frequent ...string) store.Items {
	cache := &cachedItems{
		store:    host.Store,
		cacheTTL: directory.CacheTTL(host.Node.Store),
		copies:   map[itemKey]itemCopy{},
	}
	if cache.cacheTTL > 0 {
		cache.frequent = frequent
	}
	return cache
}

type cachedItems struct {
	store    store.Items
	frequent []string
	cacheTTL time.Duration

	mu     sync.Mutex
	copies map[itemKey]itemCopy
}

type itemKey struct{ kind, district, name string }

// itemCopy is the value of an item, and the time at which reading it began.
type itemCopy struct {
	value  []byte
	readAt time.Time
}

// maxItemCopies is the number of copies at which all are dropped.
const maxItemCopies = 4096

func (c *cachedItems) PutItems(ctx context.Context, district string, items []store.Item) error {
	err := c.store.PutItems(ctx, district, items)

	// Wait until every engine's copy of the old value has expired. A write that reports an
	// error may have been stored all the same.
	isCached := func(item store.Item) bool { return slices.Contains(c.frequent, item.Kind) }
	if slices.ContainsFunc(items, isCached) {
		time.Sleep(c.cacheTTL)
	}
	return errmap.Wrap(err)
}

// Item returns the value of an item. For a frequent kind, it reuses a value that was read less than cacheTTL ago.
func (c *cachedItems) Item(ctx context.Context, kind, district, name string) ([]byte, error) {
	// PutItems waits for copies to expire only if it writes a frequent kind, so a copy of another could be stale.
	if !slices.Contains(c.frequent, kind) {
		value, err := c.store.Item(ctx, kind, district, name)
		return value, errmap.Wrap(err)
	}

	key := itemKey{kind, district, name}
	c.mu.Lock()
	known, ok := c.copies[key]
	c.mu.Unlock()
	if ok && time.Since(known.readAt) < c.cacheTTL {
		return bytes.Clone(known.value), nil
	}

	// The copy ages from before the read. Otherwise a slow read could keep an old value
	// beyond the time that PutItems waits.
	began := time.Now()
	value, err := c.store.Item(ctx, kind, district, name)
	if err != nil {
		return nil, errmap.Wrap(err)
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	// An expired copy stays in the map, so the map needs a bound. Copies expire so soon that dropping all of them costs
	// little.
	if len(c.copies) == maxItemCopies {
		clear(c.copies)
	}
	c.copies[key] = itemCopy{value: bytes.Clone(value), readAt: began}
	return value, nil
}

func (c *cachedItems) Items(ctx context.Context, kind, district string) ([]store.Item, error) {
	items, err := c.store.Items(ctx, kind, district)
	return items, errmap.Wrap(err)
}
