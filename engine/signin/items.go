package signin

import (
	"bytes"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/store"
)

// newCachedItems wraps the engine's key-value store with a short-lived read cache, and converts the store's errors to
// those of package errs. It caches only the given kinds of item, such as API tokens, which are read on every request.
// An in-process store is not cached, because reading it is cheap.
//
// A cached value expires after 100 ms. A write to an item of a cached kind blocks for that long, so that no server
// still has the old value when the write returns. Every process that writes to the store must therefore pass the same
// kinds.
func newCachedItems(host *apicall.Engine, frequent ...string) store.Items {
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

// cachedItems wraps a key-value store with a short-lived read cache. It caches only the kinds of item that are read
// often, such as API tokens. A cached value expires after cacheTTL. Create it with newCachedItems.
type cachedItems struct {
	store    store.Items
	frequent []string
	cacheTTL time.Duration

	mu     sync.Mutex
	copies map[itemKey]itemCopy
}

type itemKey struct{ kind, district, name string }

// itemCopy is a cached value, with the time at which the read from the store began.
type itemCopy struct {
	value  []byte
	readAt time.Time
}

// maxItemCopies is the maximum number of cached values. When the cache is full, it is emptied.
const maxItemCopies = 4096

func (c *cachedItems) PutItems(ctx context.Context, district string, items []store.Item) error {
	err := c.store.PutItems(ctx, district, items)

	// Wait until the old value has expired from every server's cache. Wait even after an error, because the write may
	// have succeeded anyway.
	isCached := func(item store.Item) bool { return slices.Contains(c.frequent, item.Kind) }
	if slices.ContainsFunc(items, isCached) {
		time.Sleep(c.cacheTTL)
	}
	return errmap.Wrap(err)
}

// Item returns a value from the key-value store. For the frequently read kinds of item that c.frequent lists, the value
// may come from the cache. A cached value is never older than c.cacheTTL.
func (c *cachedItems) Item(ctx context.Context, kind, district, name string) ([]byte, error) {
	// Do not cache other kinds. PutItems waits for cached values to expire only after writing a frequent kind, so a
	// cached value of another kind could be stale.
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

	// Measure the cached value's age from before the read. Otherwise a slow read could keep an old value for longer
	// than PutItems waits.
	began := time.Now()
	value, err := c.store.Item(ctx, kind, district, name)
	if err != nil {
		return nil, errmap.Wrap(err)
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	// Expired values stay in the map, so limit its size. Values expire so quickly that dropping all of them costs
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
