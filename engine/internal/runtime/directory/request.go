package directory

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/store"
)

// configLogTTL is how long one request may reuse a district's configuration without checking the store again.
const configLogTTL = time.Second

// configLogCache is kept in a request's context. It records when the request last checked each district's configuration
// against the store, so that repeated checks can be skipped. It is safe for concurrent use.
type configLogCache struct {
	mu     sync.Mutex
	readAt map[configLogKey]time.Time
	pins   []epochPin // append-only; see PinEpoch
}

// epochPin lets a request notice a database restore that happens while the request is running. A restore begins a new
// epoch, which signs out all users. The pin holds the id of the epoch in which the request's caller was authenticated.
// See [ConfigLogs.PinEpoch].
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

// configLogKey identifies one district in one [ConfigLogs] cache. A query may use several such caches, for views as of
// different times.
type configLogKey struct {
	configLogs *ConfigLogs
	name       string
}

// WithConfigLogCache returns a context for one request, in which [ConfigLogs.Recent] checks each district's
// configuration against the store at most once a second. If ctx is already such a context, it is returned unchanged.
func WithConfigLogCache(ctx context.Context) context.Context {
	if _, ok := ctx.Value(configLogCacheKey{}).(*configLogCache); ok {
		return ctx
	}
	return context.WithValue(ctx, configLogCacheKey{}, new(configLogCache))
}

// PinEpoch keeps a request from committing if its user is signed out by a database restore in the meantime. A restore
// that signs users out leaves a record, called an epoch, in the district's configuration. PinEpoch saves the id of the
// latest such epoch in ctx. Before each commit, [ConfigLogs.CheckPins] checks that it is still the latest.
//
// Call PinEpoch with the district configuration that is used to authenticate the user. Only the first call for each
// district counts. PinEpoch does nothing unless ctx comes from [WithConfigLogCache].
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

// CheckPins is called before a commit, to check that the request's user is still signed in. It returns
// store.ErrUnavailable if a database restore, or a similar event, has signed out all users since the user was
// authenticated.
//
// It checks the districts that authenticated the user, as noted in ctx by [ConfigLogs.PinEpoch]. Pass the configuration
// of the district being written to. Other districts' configurations come from the cache.
func (rs *ConfigLogs) CheckPins(ctx context.Context, known *configlog.State) (err error) {
	cache, ok := ctx.Value(configLogCacheKey{}).(*configLogCache)
	if !ok { // PinEpoch records nothing in such a context
		return nil
	}

	cache.mu.Lock()
	pins := cache.pins
	cache.mu.Unlock()

	for _, pin := range pins {
		if pin.configLogs != rs { // the pin belongs to another node in this process
			continue
		}

		// The user may have signed in to one district and be working on a case of another, for example after a merger.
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

// Recent returns the configuration of the named district, for callers such as queries that can accept a slightly
// outdated result. Unlike [ConfigLogs.Refresh], it skips reading the store if the district was checked within
// [CacheTTL]. In a context from [WithConfigLogCache], it also reuses a check that the same request made within the last
// second.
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

// refreshIfExpired returns the configuration of the named district. It uses the cache if its last read of that district
// began less than rs.ttl ago, and otherwise reads the store. The cache cannot hide a completed change: after writing,
// [ConfigLogs.Append] waits for rs.ttl, so older copies have expired by the time it returns.
func (rs *ConfigLogs) refreshIfExpired(ctx context.Context, name string) (*configlog.State, error) {
	if at, ok := rs.readAt.Load(name); ok && time.Since(at.(time.Time)) < rs.ttl {
		return rs.Get(ctx, name)
	}

	// Count the TTL from before the read, because the read may miss a record that is appended while it runs.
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

// NoteCurrent lets the current request skip some reads in [ConfigLogs.Recent]. The caller passes districts whose log
// positions it has just read from the store. If a district's cached configuration has reached that position,
// NoteCurrent marks it in ctx as up to date.
//
// It does nothing unless ctx comes from [WithConfigLogCache].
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
