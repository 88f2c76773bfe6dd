package directory

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/store"
)

// ErrNoDistrict is returned for a district without a register. It matches
// store.ErrNotFound.
var ErrNoDistrict = fmt.Errorf("no such district: %w", store.ErrNotFound)

// ConfigLogs caches the folded registers and the metadata of districts. It is safe for concurrent use.
type ConfigLogs struct {
	store  store.ConfigLogs
	ttl    time.Duration // see CacheTTL
	readAt sync.Map      // by district: the time.Time at which the last read by Recent began

	bulkRead chan struct{} // semaphore of one slot; see readAllMetadata

	mu              sync.RWMutex
	known           map[string]*configlog.State
	metadata        map[string]*configlog.Metadata
	cacheGeneration int // counts the calls of ClearCache
}

// sharedPool is a register.Pool that is safe for concurrent use.
type sharedPool struct {
	mu   sync.Mutex
	pool configlog.Pool
}

// parser serves all nodes of the process, because each query about the past has a node of its own.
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

// CacheTTL returns how long a node relies on a register or a token that it has read from a server, so
// that a program's every request need not read both again. Whoever changes one waits as long before
// saying that it is done, so a request that begins after that does not get the old one. For a store in this
// process, where reading is cheap, it is 0.
func CacheTTL(s store.Store) time.Duration {
	if _, isServer := s.(store.WallClock); isServer {
		return 100 * time.Millisecond
	}
	return 0
}

// NewConfigLogs returns an empty cache of the registers in a store. ttl is the store's [CacheTTL], or 0 if
// [Registers.Recent] is not to rely on an earlier read and [Registers.Append] is not to wait.
func NewConfigLogs(s store.ConfigLogs, ttl time.Duration) *ConfigLogs {
	return &ConfigLogs{
		store:    s,
		ttl:      ttl,
		bulkRead: make(chan struct{}, 1),
		known:    map[string]*configlog.State{},
		metadata: map[string]*configlog.Metadata{},
	}
}

// Get returns the cached register of a district, and reads it only if there is none. It
// may lag behind the store; a commit that rests on it detects that.
func (rs *ConfigLogs) Get(ctx context.Context, name string) (*configlog.State, error) {
	if cached := rs.Cached(name); cached != nil {
		return cached, nil
	}
	return rs.Refresh(ctx, name)
}

// Refresh reads the new records of a register and returns its current state. If there are
// none, it returns the same *State as before.
func (rs *ConfigLogs) Refresh(ctx context.Context, name string) (*configlog.State, error) {
	return rs.read(ctx, name, true)
}

// Peek is Refresh, but caches no register that is not cached yet.
func (rs *ConfigLogs) Peek(ctx context.Context, name string) (*configlog.State, error) {
	return rs.read(ctx, name, false)
}

// read brings a register up to date. It caches the result if shouldCache is set, or if the register was cached before.
func (rs *ConfigLogs) read(ctx context.Context, name string, shouldCache bool) (*configlog.State, error) {
	rs.mu.RLock()
	state := rs.known[name]
	generation := rs.cacheGeneration
	rs.mu.RUnlock()

	if state == nil {
		state = rs.Empty(name)
	} else {
		shouldCache = true // it takes up memory already, and the next call need not read the same records again
	}

	records, err := rs.Records(ctx, name, state.Position)
	if err != nil {
		return nil, err
	}
	// The cache is cleared when the store may have gone back in time. If that happened meanwhile, the records may
	// continue another history than that of state.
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

// Empty returns the register of a district before its first record.
func (rs *ConfigLogs) Empty(name string) *configlog.State {
	return &configlog.State{District: name, Parser: &parser}
}

// put caches a register unless a longer one is cached, and returns the longer of the two. generation is that of the
// cache when the caller began to read or write.
func (rs *ConfigLogs) put(next *configlog.State, generation int) *configlog.State {
	rs.mu.Lock()
	defer rs.mu.Unlock()

	// The cache was cleared meanwhile, so next may belong to a history that the database has lost.
	if rs.cacheGeneration != generation {
		return next
	}
	if known := rs.known[next.District]; known != nil && known.Position >= next.Position {
		return known
	}
	rs.known[next.District] = next
	return next
}

// AllCached returns the registers that are cached now.
func (rs *ConfigLogs) AllCached() map[string]*configlog.State {
	rs.mu.RLock()
	defer rs.mu.RUnlock()
	return maps.Clone(rs.known)
}

// StartFrom fills an unused cache with a copy of another, whose store has the beginnings of the same registers.
func (rs *ConfigLogs) StartFrom(other *ConfigLogs) {
	other.mu.RLock()
	defer other.mu.RUnlock()
	rs.known = maps.Clone(other.known)
	rs.metadata = maps.Clone(other.metadata)
}

// ClearCache drops all registers and metadata. A read that is under way starts over.
func (rs *ConfigLogs) ClearCache() {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	clear(rs.known)
	clear(rs.metadata)
	rs.cacheGeneration++
}

// Cached returns the cached register of a district, or nil. It asks no store.
func (rs *ConfigLogs) Cached(name string) *configlog.State {
	rs.mu.RLock()
	defer rs.mu.RUnlock()
	return rs.known[name]
}

// Records reads the records of a register after a position. An unknown district has none.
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

// Append appends records to the register that ends at state, and returns the new state. It fails with
// store.ErrConflict if someone else has appended meanwhile. If rs has the store's [CacheTTL], a query that begins after
// a successful Append has returned sees the records, on whichever node it runs.
func (rs *ConfigLogs) Append(
	ctx context.Context, state *configlog.State, records []configlog.Record,
) (_ *configlog.State, err error) {
	// Wait until Recent has to read the register again on every node; see CacheTTL. Nobody has a copy of an empty
	// register, and after a conflict nothing was changed. Another error may have left the records stored.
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

	err = rs.store.Append(ctx, state.District, state.Position, rows)
	if errors.Is(err, store.ErrUnavailable) {
		// The outcome is unknown: the records may have been stored.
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

// endsWith reads the register of a district, and reports whether it could be read and ends with a record.
func (rs *ConfigLogs) endsWith(ctx context.Context, name string, last *configlog.Record) (*configlog.State, bool) {
	latest, err := rs.Refresh(ctx, name)
	if err != nil {
		return nil, false
	}
	return latest, latest.Position >= last.Position && latest.Head == last.Hash
}

// AfterLastRecord returns now, or one tick later if the register's last change has that
// very instant. A record counts only after its instant.
func AfterLastRecord(s *configlog.State, now time.Time) time.Time {
	if now.Equal(s.ChangedAt) {
		return now.Add(calendar.Tick)
	}
	return now
}

// HasLeft reports whether a district is closed here. It reads the store only if the register is not cached, or is
// cached as closed. It reports false if the register cannot be read.
func (rs *ConfigLogs) HasLeft(ctx context.Context, district string) bool {
	cached, err := rs.Get(ctx, district)
	if err != nil {
		return false
	}
	if !cached.HasLeft() {
		return false
	}

	// The district may have been reopened since its register was cached.
	latest, err := rs.Refresh(ctx, district)
	if err != nil {
		return false
	}
	return latest.HasLeft()
}
