package directory

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/store"
)

// configLogTTL is how long a register that was read for a query stays valid for that query.
const configLogTTL = time.Second

// configLogCache remembers what one query knows of each register. It is safe for concurrent use.
type configLogCache struct {
	mu     sync.Mutex
	readAt map[configLogKey]time.Time
	pins   []epochPin // only appended to
}

// epochPin is the id of the epoch in which a caller was let in; see PinEpoch.
type epochPin struct {
	configLogKey
	epoch string
}

func (c *configLogCache) isFresh(k configLogKey) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	at, ok := c.readAt[k]
	return ok && time.Since(at) < configLogTTL
}

func (c *configLogCache) noteRead(k configLogKey) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.readAt == nil {
		c.readAt = map[configLogKey]time.Time{}
	}
	c.readAt[k] = time.Now()
}

// configLogCacheKey is the context key of a *configLogCache.
type configLogCacheKey struct{}

// configLogKey identifies a register in one Registers. A query may use several, as of
// different instants.
type configLogKey struct {
	configLogs *ConfigLogs
	name       string
}

// WithConfigLogCache returns a context in which [Registers.Recent] reads each register at
// most once a second. A context that has such a cache keeps it.
func WithConfigLogCache(ctx context.Context) context.Context {
	if _, ok := ctx.Value(configLogCacheKey{}).(*configLogCache); ok {
		return ctx
	}
	return context.WithValue(ctx, configLogCacheKey{}, new(configLogCache))
}

// PinEpoch records that the caller of a request was let in under a register. In a context from
// [WithConfigLogCache], a later command then fails with store.ErrUnavailable if an epoch has begun
// that ends sessions and suspends tokens.
func (rs *ConfigLogs) PinEpoch(ctx context.Context, state *configlog.State) {
	cache, ok := ctx.Value(configLogCacheKey{}).(*configLogCache)
	if !ok {
		return
	}

	cache.mu.Lock()
	defer cache.mu.Unlock()
	key := configLogKey{rs, state.District}
	isPinned := slices.ContainsFunc(cache.pins, func(pin epochPin) bool { return pin.configLogKey == key })
	if !isPinned {
		cache.pins = append(cache.pins, epochPin{configLogKey: key, epoch: state.LastSignOut().ID})
	}
}

// CheckPins fails if an epoch that ends sessions has begun in a district since [Registers.PinEpoch] was called for it.
// It judges by known, the register on which a decision rests, and by the cached registers of other districts.
func (rs *ConfigLogs) CheckPins(ctx context.Context, known *configlog.State) (err error) {
	cache, ok := ctx.Value(configLogCacheKey{}).(*configLogCache)
	if !ok { // pins are kept in the cache, so a context without one has none
		return nil
	}

	cache.mu.Lock()
	pins := cache.pins
	cache.mu.Unlock()

	for _, pin := range pins {
		if pin.configLogs != rs { // the pin is of another node, as in a trial run
			continue
		}

		// The caller may have been let in by another district than that of the case, as when their district has
		// taken the case over from one that it continues.
		state := known
		if pin.name != known.District {
			state, err = rs.Get(ctx, pin.name)
			if err != nil {
				return err
			}
		}
		if state.LastSignOut().ID != pin.epoch {
			return fmt.Errorf("%w: an epoch began in %q during the request", store.ErrUnavailable, pin.name)
		}
	}
	return nil
}

// Recent is Refresh for queries and other callers that can do with a slightly older state: see [WithConfigLogCache].
func (rs *ConfigLogs) Recent(ctx context.Context, name string) (*configlog.State, error) {
	cache, ok := ctx.Value(configLogCacheKey{}).(*configLogCache)
	if !ok {
		return rs.refreshIfExpired(ctx, name)
	}

	key := configLogKey{rs, name}
	if cache.isFresh(key) {
		return rs.Get(ctx, name)
	}

	state, err := rs.refreshIfExpired(ctx, name)
	if err != nil {
		return nil, err
	}
	cache.noteRead(key)
	return state, nil
}

// refreshIfExpired is Refresh, unless a read began less than ttl ago. It still returns every record whose
// Append has returned, if that Append waited for ttl.
func (rs *ConfigLogs) refreshIfExpired(ctx context.Context, name string) (*configlog.State, error) {
	if at, ok := rs.readAt.Load(name); ok && time.Since(at.(time.Time)) < rs.ttl {
		return rs.Get(ctx, name)
	}

	// The ttl counts from before the read, which may miss a record that is appended while it runs.
	began := time.Now()
	state, err := rs.Refresh(ctx, name)
	if err != nil {
		return nil, err
	}
	if rs.ttl > 0 {
		rs.readAt.Store(name, began)
	}
	return state, nil
}

// NoteCurrent records for Recent which cached registers are complete, so that the same query need
// not read them.
func (rs *ConfigLogs) NoteCurrent(ctx context.Context, all []store.District) {
	cache, ok := ctx.Value(configLogCacheKey{}).(*configLogCache)
	if !ok {
		return
	}

	rs.mu.RLock()
	defer rs.mu.RUnlock()
	for _, district := range all {
		if state := rs.known[district.Name]; state != nil && state.Position >= district.ConfigLog {
			cache.noteRead(configLogKey{rs, district.Name})
		}
	}
}
