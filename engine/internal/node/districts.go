package node

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/register"
	"github.com/motcua/motcua/engine/store"
)

// ErrNoDistrict: a district without a register. It is a store.ErrNotFound.
var ErrNoDistrict = fmt.Errorf("no such district: %w", store.ErrNotFound)

// Districts keeps each district's register folded, up to the last record it
// has seen. Safe for concurrent use.
type Districts struct {
	store store.Registers

	mu    sync.RWMutex
	known map[string]*register.State
	last  *register.State // that was kept
}

// newDistricts returns an empty cache over the registers of a store.
func newDistricts(s store.Registers) *Districts {
	return &Districts{store: s, known: map[string]*register.State{}}
}

// Get returns a district as it was last seen. It may lag behind the store:
// the commit of whatever is decided with it tells.
func (d *Districts) Get(ctx context.Context, name string) (*register.State, error) {
	d.mu.RLock()
	found := d.known[name]
	d.mu.RUnlock()
	if found != nil {
		return found, nil
	}
	return d.Refresh(ctx, name)
}

// Refresh reads what was recorded since and returns the district as it is now:
// the same State when nothing was.
func (d *Districts) Refresh(ctx context.Context, name string) (*register.State, error) {
	d.mu.RLock()
	state := d.known[name]
	d.mu.RUnlock()
	if state == nil {
		state = d.Empty(name)
	}
	records, err := d.Records(ctx, name, state.Position)
	if err != nil {
		return nil, err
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
	return d.put(next), nil
}

// Empty is the register of a district before its first record.
func (d *Districts) Empty(name string) *register.State {
	d.mu.RLock()
	defer d.mu.RUnlock()
	return &register.State{District: name, Peer: d.last}
}

// put remembers a district, unless more of it is known already, and returns what is.
func (d *Districts) put(next *register.State) *register.State {
	d.mu.Lock()
	defer d.mu.Unlock()
	if now := d.known[next.District]; now != nil && now.Position >= next.Position {
		return now
	}
	d.known[next.District], d.last = next, next
	return next
}

// registerTTL is how long a register that was read for a question is good for that question.
const registerTTL = time.Second

// registerCache remembers when it read which registers.
type registerCache struct{ readAt sync.Map }

// registerCacheKey finds it in a context.
type registerCacheKey struct{}

// registerKey names a register as one cache knows it.
type registerKey struct {
	districts *Districts
	name      string
}

// WithRegisterCache returns a context for one question, in which Lately reads no register twice
// within a second. One that is part of another question shares what that one has read.
func WithRegisterCache(ctx context.Context) context.Context {
	if _, there := ctx.Value(registerCacheKey{}).(*registerCache); there {
		return ctx
	}
	return context.WithValue(ctx, registerCacheKey{}, new(registerCache))
}

// Recent is Refresh for questions. A command must know what stands in the register now.
func (d *Districts) Recent(ctx context.Context, name string) (*register.State, error) {
	q, there := ctx.Value(registerCacheKey{}).(*registerCache)
	if !there {
		return d.Refresh(ctx, name)
	}
	if at, read := q.readAt.Load(registerKey{d, name}); read && time.Since(at.(time.Time)) < registerTTL {
		return d.Get(ctx, name)
	}
	state, err := d.Refresh(ctx, name)
	if err == nil {
		q.readAt.Store(registerKey{d, name}, time.Now())
	}
	return state, err
}

// All returns the districts of the store. Those whose registers are known to their end
// need not be read for the same question.
func (d *Districts) All(ctx context.Context, s store.Store) ([]store.District, error) {
	all, err := s.Districts(ctx)
	q, there := ctx.Value(registerCacheKey{}).(*registerCache)
	if err != nil || !there {
		return all, err
	}
	now := time.Now()
	d.mu.RLock()
	defer d.mu.RUnlock()
	for _, x := range all {
		if state := d.known[x.Name]; state != nil && state.Position >= x.Register {
			q.readAt.Store(registerKey{d, x.Name}, now)
		}
	}
	return all, nil
}

// Records reads the records of a register after a position; none for a district
// that is not there.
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

// Append records changes after those of state, and returns the district with
// them. It fails with store.ErrConflict when somebody else recorded meanwhile.
func (d *Districts) Append(ctx context.Context, state *register.State, records []register.Record) (*register.State, error) {
	rows := make([]store.RegisterRecord, len(records))
	for i, r := range records {
		rows[i] = store.RegisterRecord{Position: r.Position, At: r.At, Kind: r.Kind, Bytes: r.Bytes, Hash: r.Hash}
	}
	err := d.store.Append(ctx, state.District, state.Position, rows)
	if errors.Is(err, store.ErrUnavailable) {
		// Unknown: it may stand there.
		if now, look := d.Refresh(ctx, state.District); look == nil && now.Position >= records[len(records)-1].Position && now.Head == records[len(records)-1].Hash {
			return now, nil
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

// afterLastRecord moves an instant at which the register was written past that record,
// which else would not count yet.
func afterLastRecord(s *register.State, now time.Time) time.Time {
	if now.Equal(s.At) {
		return now.Add(calendar.Tick)
	}
	return now
}
