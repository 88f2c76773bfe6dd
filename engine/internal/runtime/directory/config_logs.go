package directory

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/lib/concurrent"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/store"
)

// ErrNoDistrict is returned for a district that does not exist in the store, that is, whose configuration log is empty.
// It matches store.ErrNotFound.
var ErrNoDistrict = fmt.Errorf("no such district: %w", store.ErrNotFound)

// ConfigLogs reads, caches and appends to the configuration logs of districts. A configuration log records every change
// to a district's staff, calendar and procedure versions. The cache holds the [configlog.State] that results from
// replaying each log, and a small summary of it called metadata.
//
// ConfigLogs is safe for concurrent use.
type ConfigLogs struct {
	store  store.ConfigLogs
	ttl    time.Duration  // see CacheTTL
	readAt concurrent.Map // district → the time.Time at which Recent last began a read

	bulkRead chan struct{} // a semaphore with one slot; see readAllMetadata

	mu              sync.RWMutex
	known           map[string]*configlog.State
	metadata        map[string]*configlog.Metadata
	cacheGeneration int // incremented by ClearCache
}

// sharedPool wraps a [configlog.Pool], which parses calendars and indicator sets and caches the results, to make it
// safe for concurrent use.
type sharedPool struct {
	mu   sync.Mutex
	pool configlog.Pool
}

// parser parses calendars and indicator sets, and caches the results for the whole process. A cache per node would not
// be enough, because each query about a past time creates a temporary node.
var parser sharedPool

func (p *sharedPool) Calendar(body string) (*calendar.Calendar, i18n.Text) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.pool.Calendar(body)
}

func (p *sharedPool) IndicatorSet(body string) (*finding.IndicatorSet, i18n.Text) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.pool.IndicatorSet(body)
}

// CacheTTL returns how long a node may use a cached district configuration or access token without checking the store.
// Caching saves round trips to a database server. For an in-process store, where reads are cheap, it returns 0.
//
// Code that changes a configuration or a token must wait this long before it reports success. No later request can then
// see the old value.
func CacheTTL(s store.Store) time.Duration {
	if _, isServer := s.(store.WallClock); isServer {
		return 100 * time.Millisecond
	}
	return 0
}

// NewConfigLogs returns an empty cache of the district configurations in the store s.
//
// The ttl argument is how long [ConfigLogs.Recent] may reuse an earlier read, and how long [ConfigLogs.Append] waits
// for other nodes' copies to expire. Pass the store's [CacheTTL], or 0 to turn off both behaviours.
func NewConfigLogs(s store.ConfigLogs, ttl time.Duration) *ConfigLogs {
	return &ConfigLogs{
		readAt:   new(sync.Map),
		store:    s,
		ttl:      ttl,
		bulkRead: make(chan struct{}, 1),
		known:    map[string]*configlog.State{},
		metadata: map[string]*configlog.Metadata{},
	}
}

// Get returns the configuration of the named district from the cache. It reads the store only if the district is not
// cached, so the result may be out of date. A command can still use it, because a commit based on an outdated
// configuration is rejected as a conflict.
func (rs *ConfigLogs) Get(ctx context.Context, name string) (*configlog.State, error) {
	if cached := rs.Cached(name); cached != nil {
		return cached, nil
	}
	return rs.Refresh(ctx, name)
}

// Refresh returns the current configuration of the named district. It reads any new configuration log records from the
// store, and updates the cache. If nothing has changed, it returns the same pointer as before. It returns
// [ErrNoDistrict] for an unknown district.
func (rs *ConfigLogs) Refresh(ctx context.Context, name string) (*configlog.State, error) {
	return rs.read(ctx, name, true)
}

// Peek returns the current configuration of the named district, like [ConfigLogs.Refresh], but does not add a new
// district to the cache. Use it when scanning many districts, to save memory.
func (rs *ConfigLogs) Peek(ctx context.Context, name string) (*configlog.State, error) {
	return rs.read(ctx, name, false)
}

// read returns the current configuration of the named district. It starts from the cached configuration, if any, and
// applies the newer records from the store. The result is cached if shouldCache is true or the district was already
// cached.
func (rs *ConfigLogs) read(ctx context.Context, name string, shouldCache bool) (*configlog.State, error) {
	rs.mu.RLock()
	state := rs.known[name]
	generation := rs.cacheGeneration
	rs.mu.RUnlock()

	if state == nil {
		state = rs.Empty(name)
	} else {
		shouldCache = true // it is in memory anyway, and the next call need not reread the same records
	}

	records, err := rs.Records(ctx, name, state.Position)
	if err != nil {
		return nil, err
	}
	// The cache is cleared when the database may have been rolled back. If that happened during the read, the new
	// records may not follow on from the cached configuration, so start again.
	if rs.currentCacheGeneration() != generation {
		return rs.read(ctx, name, shouldCache)
	}
	if len(records) == 0 {
		if state.Position == 0 {
			return nil, fmt.Errorf("%q: %w", name, ErrNoDistrict)
		}
		return state, nil
	}

	next, err := state.With(records)
	if err != nil {
		return nil, fmt.Errorf("%w: configuration log of %q: %w", store.ErrCorrupt, name, err)
	}
	if shouldCache {
		return rs.put(next, generation), nil
	}
	return next, nil
}

// Empty returns the initial configuration of the named district, to which no records have been applied.
func (rs *ConfigLogs) Empty(name string) *configlog.State {
	return &configlog.State{District: name, Parser: &parser}
}

// put caches a district's configuration and returns it. If the cache already has a configuration that is at least as
// new, put returns the cached one instead.
//
// The generation argument is the value that rs.cacheGeneration had before the caller accessed the store. If the cache
// has been cleared since then, put returns the given configuration without caching it.
func (rs *ConfigLogs) put(next *configlog.State, generation int) *configlog.State {
	rs.mu.Lock()
	defer rs.mu.Unlock()

	// The database may have been rolled back, so the given configuration may contain records that no longer exist.
	if rs.cacheGeneration != generation {
		return next
	}
	if known := rs.known[next.District]; known != nil && known.Position >= next.Position {
		return known
	}
	rs.known[next.District] = next
	return next
}

// AllCached returns the configurations that are currently cached, in a new map keyed by district.
func (rs *ConfigLogs) AllCached() map[string]*configlog.State {
	rs.mu.RLock()
	defer rs.mu.RUnlock()
	return maps.Clone(rs.known)
}

// StartFrom copies the contents of another cache into rs. A dry run uses it to start from the live engine's cache,
// instead of rereading every district's configuration.
//
// Call StartFrom before rs is used. Both caches must read from the same underlying database.
func (rs *ConfigLogs) StartFrom(other *ConfigLogs) {
	other.mu.RLock()
	defer other.mu.RUnlock()
	rs.known = maps.Clone(other.known)
	rs.metadata = maps.Clone(other.metadata)
}

// ClearCache empties the cache. It is called when the database may have been rolled back. Any read of a configuration
// log that is in progress starts again.
func (rs *ConfigLogs) ClearCache() {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	clear(rs.known)
	clear(rs.metadata)
	rs.cacheGeneration++
}

// Cached returns the cached configuration of the named district, or nil if there is none. It does not access the store.
func (rs *ConfigLogs) Cached(name string) *configlog.State {
	rs.mu.RLock()
	defer rs.mu.RUnlock()
	return rs.known[name]
}

// Records reads and decodes the records of the named district's configuration log that come after the given position.
// Pass 0 to read the whole log. It bypasses the cache, and returns nil for an unknown district.
func (rs *ConfigLogs) Records(ctx context.Context, name string, after int64) ([]configlog.Record, error) {
	var records []configlog.Record
	for rec, err := range rs.store.ConfigLog(ctx, name, after) {
		if err != nil {
			return nil, err
		}
		r, err := configlog.Decode(rec.Bytes)
		if err != nil {
			return nil, fmt.Errorf("%w: configuration log of %q, record %d: %w", store.ErrCorrupt, name, rec.Position, err)
		}
		records = append(records, r)
	}
	return records, nil
}

// Append adds records to a district's configuration log, and returns the resulting configuration. The state argument is
// the configuration on which the records are based. Append returns store.ErrConflict if the log has grown since state
// was read. The items are stored in the same transaction.
//
// Before returning, Append waits for the cached copies on other nodes to expire; see [CacheTTL]. A query that begins
// afterwards therefore sees the new records on any node.
func (rs *ConfigLogs) Append(
	ctx context.Context, state *configlog.State, records []configlog.Record, items ...store.Item,
) (_ *configlog.State, err error) {
	items, err = kv.Prepare(items)
	if err != nil {
		return nil, err
	}

	// Before returning, sleep until the cached copies on all nodes have expired. No wait is needed for a new district,
	// which nobody has cached, or after a conflict, which changed nothing. After any other error, the records may have
	// been stored.
	defer func() {
		if state.Position > 0 && !errors.Is(err, store.ErrConflict) {
			time.Sleep(rs.ttl)
		}
	}()

	generation := rs.currentCacheGeneration()
	rows := make([]store.ConfigLogRecord, len(records))
	for i, r := range records {
		rows[i] = store.ConfigLogRecord{Position: r.Position, At: r.At, Kind: r.Kind, Bytes: r.Bytes, Hash: r.Hash}
	}

	err = rs.store.Append(ctx, state.District, state.Position, rows, items...)
	// If the outcome is unknown, check whether the records were stored after all. That would not show whether erased
	// personal data is gone from the store's files, so an erasure keeps its error.
	isErasure := func(item store.Item) bool { return item.IsErasure && len(item.Value) == 0 }
	if errors.Is(err, store.ErrUnavailable) && !slices.ContainsFunc(items, isErasure) {
		if latest, ok := rs.endsWith(ctx, state.District, &records[len(records)-1]); ok {
			return latest, nil
		}
	}
	if err != nil {
		return nil, err
	}

	next, err := state.With(records)
	if err != nil {
		return nil, err
	}
	return rs.put(next, generation), nil
}

// endsWith rereads the named district's configuration, and reports whether its log ends with the given record.
// [ConfigLogs.Append] uses it to find out whether a write with an unknown outcome succeeded. It returns false if the
// read fails.
func (rs *ConfigLogs) endsWith(ctx context.Context, name string, last *configlog.Record) (*configlog.State, bool) {
	latest, err := rs.Refresh(ctx, name)
	if err != nil {
		return nil, false
	}
	return latest, latest.Position >= last.Position && latest.Head == last.Hash
}

// AfterLastRecord adjusts a time so that a lookup in a district's configuration sees the latest change. A change takes
// effect only after its own timestamp, so a lookup at exactly that timestamp would miss it. If the given time equals
// the timestamp of the last change, AfterLastRecord adds one microsecond. Otherwise it returns the time unchanged.
func AfterLastRecord(s *configlog.State, now time.Time) time.Time {
	if now.Equal(s.ChangedAt) {
		return now.Add(calendar.Tick)
	}
	return now
}

// HasLeft reports whether a district has been relocated to another database, and is therefore closed in this one. It
// returns false if the district's configuration cannot be read. A false result may come from the cache, but a true
// result is always confirmed with the store.
func (rs *ConfigLogs) HasLeft(ctx context.Context, district string) bool {
	cached, err := rs.Get(ctx, district)
	if err != nil {
		return false
	}
	if !cached.HasLeft() {
		return false
	}

	// The district may have been reopened since it was cached.
	latest, err := rs.Refresh(ctx, district)
	if err != nil {
		return false
	}
	return latest.HasLeft()
}
