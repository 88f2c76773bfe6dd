package node

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
)

// ErrNoDistrict is returned for a district without a register. It matches
// store.ErrNotFound.
var ErrNoDistrict = fmt.Errorf("no such district: %w", store.ErrNotFound)

// Districts caches the folded registers and the outlines of districts. It is safe for concurrent use.
type Districts struct {
	store store.Registers
	// linger is [Node.Linger].
	linger time.Duration
	readAt sync.Map // by district: the time.Time at which the last read by Recent began

	outlining chan struct{} // semaphore of one slot; see readAllOutlines

	mu       sync.RWMutex
	known    map[string]*register.State
	outlines map[string]*register.Outline
	era      int // counts the calls of forget
}

// sharedPool is a register.Pool that is safe for concurrent use.
type sharedPool struct {
	mu   sync.Mutex
	pool register.Pool
}

// parser serves all nodes of the process, because each query about the past has a node of its own.
var parser sharedPool

func (p *sharedPool) Calendar(body string) (*calendar.Calendar, i18n.Text) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.pool.Calendar(body)
}

func (p *sharedPool) Framework(body string) (*finding.Framework, i18n.Text) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.pool.Framework(body)
}

func newDistricts(s store.Registers) *Districts {
	return &Districts{store: s, known: map[string]*register.State{}, outlines: map[string]*register.Outline{}, outlining: make(chan struct{}, 1)}
}

// Get returns the cached register of a district, and reads it only if there is none. It
// may lag behind the store; a commit that rests on it detects that.
func (d *Districts) Get(ctx context.Context, name string) (*register.State, error) {
	d.mu.RLock()
	found := d.known[name]
	d.mu.RUnlock()
	if found != nil {
		return found, nil
	}
	return d.Refresh(ctx, name)
}

// Refresh reads the new records of a register and returns its current state. If there are
// none, it returns the same *State as before.
func (d *Districts) Refresh(ctx context.Context, name string) (*register.State, error) {
	return d.read(ctx, name, true)
}

// Peek is Refresh, but caches no register that is not cached yet.
func (d *Districts) Peek(ctx context.Context, name string) (*register.State, error) {
	return d.read(ctx, name, false)
}

func (d *Districts) read(ctx context.Context, name string, keeps bool) (*register.State, error) {
	d.mu.RLock()
	state, era := d.known[name], d.era
	d.mu.RUnlock()
	if keeps = keeps || state != nil; state == nil {
		state = d.Empty(name)
	}
	records, err := d.Records(ctx, name, state.Position)
	if err != nil {
		return nil, err
	}
	if d.currentEra() != era { // the records may continue another history
		return d.read(ctx, name, keeps)
	}
	if len(records) == 0 && state.Position == 0 {
		return nil, fmt.Errorf("%q: %w", name, ErrNoDistrict)
	}
	if len(records) == 0 {
		return state, nil
	}
	next, err := state.With(records)
	if err != nil {
		return nil, fmt.Errorf("%w: register of %q: %w", store.ErrCorrupt, name, err)
	}
	if keeps {
		return d.put(next), nil
	}
	return next, nil
}

// Empty returns the register of a district before its first record.
func (d *Districts) Empty(name string) *register.State {
	return &register.State{District: name, Parser: &parser}
}

// put caches a register unless a longer one is cached, and returns the cached one.
func (d *Districts) put(next *register.State) *register.State {
	d.mu.Lock()
	defer d.mu.Unlock()
	if known := d.known[next.District]; known != nil && known.Position >= next.Position {
		return known
	}
	d.known[next.District] = next
	return next
}

// cached returns the registers that are cached now.
func (d *Districts) cached() map[string]*register.State {
	d.mu.RLock()
	defer d.mu.RUnlock()
	return maps.Clone(d.known)
}

func (d *Districts) forget() {
	d.mu.Lock()
	defer d.mu.Unlock()
	clear(d.known)
	clear(d.outlines)
	d.era++
}

// registerTTL is how long a register that was read for a query stays valid for that query.
const registerTTL = time.Second

// registerCache remembers what one query knows of each register. It is safe for concurrent use.
type registerCache struct {
	mu     sync.Mutex
	readAt map[registerKey]time.Time
	pins   []epochPin // only appended to
}

// epochPin is the id of the epoch in which a caller was let in; see PinEpoch.
type epochPin struct {
	registerKey
	epoch string
}

func (c *registerCache) isFresh(k registerKey) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	at, ok := c.readAt[k]
	return ok && time.Since(at) < registerTTL
}

func (c *registerCache) noteRead(k registerKey) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.readAt == nil {
		c.readAt = map[registerKey]time.Time{}
	}
	c.readAt[k] = time.Now()
}

// registerCacheKey is the context key of a *registerCache.
type registerCacheKey struct{}

// registerKey identifies a register in one Districts. A query may use several, as of
// different instants.
type registerKey struct {
	districts *Districts
	name      string
}

// WithRegisterCache returns a context in which [Districts.Recent] reads each register at
// most once a second. A context that has such a cache keeps it.
func WithRegisterCache(ctx context.Context) context.Context {
	if _, ok := ctx.Value(registerCacheKey{}).(*registerCache); ok {
		return ctx
	}
	return context.WithValue(ctx, registerCacheKey{}, new(registerCache))
}

// PinEpoch records that the caller of a request was let in under a register. In a context from
// [WithRegisterCache], a later command then fails with store.ErrUnavailable if an epoch has begun
// that ends sessions and suspends tokens.
func (d *Districts) PinEpoch(ctx context.Context, state *register.State) {
	cache, ok := ctx.Value(registerCacheKey{}).(*registerCache)
	if !ok {
		return
	}
	cache.mu.Lock()
	defer cache.mu.Unlock()
	k := registerKey{d, state.District}
	if !slices.ContainsFunc(cache.pins, func(p epochPin) bool { return p.registerKey == k }) {
		cache.pins = append(cache.pins, epochPin{k, state.LastSignOut().ID})
	}
}

// checkPins fails if a district has left the epoch that was pinned. known is the register on which
// a decision rests.
func (d *Districts) checkPins(ctx context.Context, known *register.State) (err error) {
	cache, ok := ctx.Value(registerCacheKey{}).(*registerCache)
	if !ok {
		return nil
	}
	cache.mu.Lock()
	pins := cache.pins
	cache.mu.Unlock()
	for _, pin := range pins {
		if pin.districts != d { // such as those of a trial run
			continue
		}
		name, state := pin.name, known
		if name != known.District {
			if state, err = d.Get(ctx, name); err != nil {
				return err
			}
		}
		if state.LastSignOut().ID != pin.epoch {
			return fmt.Errorf("%w: an epoch began in %q during the request", store.ErrUnavailable, name)
		}
	}
	return nil
}

// Recent is Refresh for queries: see [WithRegisterCache]. Commands must use Refresh.
func (d *Districts) Recent(ctx context.Context, name string) (*register.State, error) {
	cache, ok := ctx.Value(registerCacheKey{}).(*registerCache)
	if !ok {
		return d.lately(ctx, name)
	}
	if cache.isFresh(registerKey{d, name}) {
		return d.Get(ctx, name)
	}
	state, err := d.lately(ctx, name)
	if err != nil {
		return state, err
	}
	cache.noteRead(registerKey{d, name})
	return state, nil
}

// lately is Refresh, unless a read began less than linger ago. It still returns every record whose
// Append has returned.
func (d *Districts) lately(ctx context.Context, name string) (*register.State, error) {
	if at, ok := d.readAt.Load(name); ok && time.Since(at.(time.Time)) < d.linger {
		return d.Get(ctx, name)
	}
	began := time.Now()
	state, err := d.Refresh(ctx, name)
	if err != nil {
		return state, err
	}
	if d.linger > 0 {
		d.readAt.Store(name, began)
	}
	return state, nil
}

// noteCurrent records for Recent which cached registers are complete, so that the same query need
// not read them.
func (d *Districts) noteCurrent(ctx context.Context, all []store.District) {
	cache, ok := ctx.Value(registerCacheKey{}).(*registerCache)
	if !ok {
		return
	}
	d.mu.RLock()
	defer d.mu.RUnlock()
	for _, district := range all {
		if state := d.known[district.Name]; state != nil && state.Position >= district.Register {
			cache.noteRead(registerKey{d, district.Name})
		}
	}
}

// Cached returns the cached register of a district, or nil. It asks no store.
func (d *Districts) Cached(name string) *register.State {
	d.mu.RLock()
	defer d.mu.RUnlock()
	return d.known[name]
}

// Records reads the records of a register after a position. An unknown district has none.
func (d *Districts) Records(ctx context.Context, name string, after int64) ([]register.Record, error) {
	var records []register.Record
	for rec, err := range d.store.Register(ctx, name, after) {
		if err != nil {
			return nil, err
		}
		r, err := register.Decode(rec.Bytes)
		if err != nil {
			return nil, fmt.Errorf("%w: register of %q, record %d: %w", store.ErrCorrupt, name, rec.Position, err)
		}
		records = append(records, r)
	}
	return records, nil
}

// Append appends records to the register that ends at state, and returns the new state. It
// fails with store.ErrConflict if someone else has appended meanwhile. It returns once no node
// relies on the old state any more.
func (d *Districts) Append(ctx context.Context, state *register.State, records []register.Record) (_ *register.State, err error) {
	defer func() {
		if state.Position > 0 && !errors.Is(err, store.ErrConflict) { // nobody has a copy of an empty register
			time.Sleep(d.linger)
		}
	}()
	rows := make([]store.RegisterRecord, len(records))
	for i, r := range records {
		rows[i] = store.RegisterRecord{Position: r.Position, At: r.At, Kind: r.Kind, Bytes: r.Bytes, Hash: r.Hash}
	}
	err = d.store.Append(ctx, state.District, state.Position, rows)
	if errors.Is(err, store.ErrUnavailable) {
		// The outcome is unknown: the records may have been stored.
		last := &records[len(records)-1]
		if latest, readErr := d.Refresh(ctx, state.District); readErr == nil && latest.Position >= last.Position && latest.Head == last.Hash {
			return latest, nil
		}
		return nil, err
	}
	if err != nil {
		return nil, err
	}
	next, err := state.With(records)
	if err != nil {
		return nil, err
	}
	return d.put(next), nil
}

// AfterLastRecord returns now, or one tick later if the register's last change has that
// very instant. A record counts only after its instant.
func AfterLastRecord(s *register.State, now time.Time) time.Time {
	if now.Equal(s.ChangedAt) {
		return now.Add(calendar.Tick)
	}
	return now
}
