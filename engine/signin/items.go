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
	n := &cachedItems{store: host.Store, cacheTTL: directory.CacheTTL(host.Node.Store), copies: map[itemKey]itemCopy{}}
	if n.cacheTTL > 0 {
		n.frequent = frequent
	}
	return n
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

func (n *cachedItems) PutItems(ctx context.Context, district string, all []store.Item) error {
	err := n.store.PutItems(ctx, district, all)
	if slices.ContainsFunc(all, func(item store.Item) bool { return slices.Contains(n.frequent, item.Kind) }) {
		time.Sleep(n.cacheTTL)
	}
	return errmap.Wrap(err)
}

func (n *cachedItems) Item(ctx context.Context, kind, district, name string) ([]byte, error) {
	if !slices.Contains(n.frequent, kind) {
		value, err := n.store.Item(ctx, kind, district, name)
		return value, errmap.Wrap(err)
	}
	k := itemKey{kind, district, name}
	n.mu.Lock()
	known, ok := n.copies[k]
	n.mu.Unlock()
	if ok && time.Since(known.readAt) < n.cacheTTL {
		return bytes.Clone(known.value), nil
	}
	began := time.Now()
	value, err := n.store.Item(ctx, kind, district, name)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if len(n.copies) == maxItemCopies {
		clear(n.copies)
	}
	n.copies[k] = itemCopy{bytes.Clone(value), began}
	return value, nil
}

func (n *cachedItems) Items(ctx context.Context, kind, district string) ([]store.Item, error) {
	all, err := n.store.Items(ctx, kind, district)
	return all, errmap.Wrap(err)
}
