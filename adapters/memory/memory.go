// Package memory keeps cases in memory, for tests, trials and examples. It meets every guarantee of
// a store except durability.
//
// It is not a cache, and says nothing about cost: a sweep looks at every case.
//
//	s := memory.New(memory.Config{})
//	defer s.Close()
//
// Version 1 will keep [New] and [Config]. The rest of this package may change in any release.
package memory

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/store"
)

var _ store.Store = (*Store)(nil)

// Config configures a Store.
type Config struct {
	// Virtual gives the store a virtual clock.
	Virtual bool
	// Now is the wall clock; nil means time.Now.
	Now func() time.Time
}

// Store is an in-memory store. It is safe for concurrent use.
type Store struct {
	virtual bool
	wall    func() time.Time

	mu          sync.RWMutex
	closed      bool
	clock       time.Time // the virtual clock
	districts   map[string]*district
	definitions []store.Definition            // in the order they were put
	items       map[string]map[itemKey][]byte // by district, which need not exist
}

type district struct {
	epoch     time.Time // of the last register record of store.EpochKind
	cases     map[uuid.UUID]*storedCase
	log       []*store.Record // position n is at index n-1
	commands  map[uuid.UUID]*store.Record
	configLog []store.ConfigLogRecord
	last      time.Time // latest instant of any entry or record
	cursors   map[string]int64
	summaries map[uuid.UUID]store.Summary
	revisions map[string]int64       // of the totals, by month
	numbers   map[string][]uuid.UUID // cases by series
	handles   map[string][]uuid.UUID // cases by handle, including handles erased since
	index     []*searchValue         // sorted by compareSearchValues
	lease     lease
	secret    []byte
}

func newDistrict() *district {
	d := &district{
		cases:     map[uuid.UUID]*storedCase{},
		commands:  map[uuid.UUID]*store.Record{},
		cursors:   map[string]int64{},
		summaries: map[uuid.UUID]store.Summary{},
		revisions: map[string]int64{},
		numbers:   map[string][]uuid.UUID{},
		handles:   map[string][]uuid.UUID{},
		secret:    make([]byte, 32),
	}
	_, _ = rand.Read(d.secret) // never fails
	return d
}

type storedCase struct {
	row     store.Row
	entries []*store.Record
	private []store.PrivateValue
}

type lease struct {
	owner uuid.UUID
	until time.Time
	fence int64
}

// New returns an empty store.
func New(config Config) *Store {
	if config.Now == nil {
		config.Now = time.Now
	}
	return &Store{
		virtual:   config.Virtual,
		wall:      config.Now,
		districts: map[string]*district{},
		items:     map[string]map[itemKey][]byte{},
	}
}

// Close discards all data.
func (s *Store) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.closed = true
	s.districts = nil
	s.definitions = nil
	s.items = nil
	return nil
}

// checkUsable fails if ctx has ended or the store is closed. The caller holds the lock.
func (s *Store) checkUsable(ctx context.Context) error {
	if err := ctx.Err(); err != nil {
		return fmt.Errorf("%w: %w", store.ErrUnavailable, err)
	}
	if s.closed {
		return fmt.Errorf("%w: closed", store.ErrUnavailable)
	}
	return nil
}

// read calls f under the read lock.
func read[T any](ctx context.Context, s *Store, f func() (T, error)) (zero T, err error) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if err := s.checkUsable(ctx); err != nil {
		return zero, err
	}
	return f()
}

// emptyDistrict is what a read sees of an unknown district. It is never written to.
var emptyDistrict district

func (s *Store) districtOrEmpty(name string) *district {
	return cmp.Or(s.districts[name], &emptyDistrict)
}

// readDistrict calls f under the read lock. An unknown district reads as an empty one.
func readDistrict[T any](ctx context.Context, s *Store, name string, f func(*district) (T, error)) (T, error) {
	return read(ctx, s, func() (T, error) { return f(s.districtOrEmpty(name)) })
}

// write calls f under the write lock.
func (s *Store) write(ctx context.Context, f func() error) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.checkUsable(ctx); err != nil {
		return err
	}
	return f()
}

// writeDistrict calls f under the write lock. An unknown district is an error.
func (s *Store) writeDistrict(ctx context.Context, name string, f func(*district) error) error {
	return s.write(ctx, func() error {
		d := s.districts[name]
		if d == nil {
			return unknownDistrict(name)
		}
		return f(d)
	})
}

func unknownDistrict(name string) error {
	return fmt.Errorf("district %q: %w", name, store.ErrNotFound)
}

// Directory implements [store.Store].
func (s *Store) Directory(ctx context.Context) ([]store.Listing, error) {
	return read(ctx, s, func() (all []store.Listing, _ error) {
		for _, name := range s.existing(nil) {
			all = append(all, store.Listing{Name: name})
		}
		return all, nil
	})
}

// Districts implements [store.Store].
func (s *Store) Districts(ctx context.Context, names ...string) ([]store.District, error) {
	return read(ctx, s, func() (all []store.District, _ error) {
		for _, name := range s.existing(names) {
			head := s.districts[name].head(name)
			for key := range s.items[name] {
				head.HasDeferredChildren = head.HasDeferredChildren || key.kind == store.DeferredChildKind
			}
			all = append(all, head)
		}
		return all, nil
	})
}

// head returns the head of a district, without HasDeferredChildren. It looks at every case and every summary.
func (d *district) head(name string) store.District {
	head := store.District{
		Name:       name,
		Log:        int64(len(d.log)),
		ConfigLog:  int64(len(d.configLog)),
		Last:       d.last,
		Delivered:  d.cursors[store.DeliveryCursor],
		Summarised: d.cursors[store.SummaryCursor],
		Corrected:  d.cursors[store.CorrectionCursor],
		Renewed:    d.cursors[store.RenewalCursor],
	}
	for _, stored := range d.cases {
		head.NextSweep = calendar.Earliest(head.NextSweep, stored.sweepBound())
	}

	// The head has the lowest edition and the earliest refresh within it. From these two, HasOutdated tells whether any
	// summary needs renewal.
	isFirst := true
	for _, summary := range d.summaries {
		switch {
		case isFirst || summary.Edition < head.Edition:
			head.Edition = summary.Edition
			head.NextRenewal = summary.RefreshAt
		case summary.Edition == head.Edition:
			head.NextRenewal = calendar.Earliest(head.NextRenewal, summary.RefreshAt)
		}
		isFirst = false
	}
	// In a head, edition 0 means that there are no summaries, and so nothing to renew. A summary that was stored
	// without an edition would then hide the outdated ones, so it counts as -1.
	if len(d.summaries) > 0 && head.Edition == 0 {
		head.Edition = -1
	}
	return head
}

// existing returns those of the named districts that exist, or all if none is named, sorted.
func (s *Store) existing(names []string) []string {
	if len(names) == 0 {
		return slices.Sorted(maps.Keys(s.districts))
	}
	names = slices.Compact(slices.Sorted(slices.Values(names)))
	return slices.DeleteFunc(names, func(name string) bool { return s.districts[name] == nil })
}

// Now implements [store.Clock].
func (s *Store) Now(ctx context.Context) (now time.Time, virtual bool, err error) {
	now, err = read(ctx, s, func() (time.Time, error) {
		if s.virtual {
			return s.clock, nil
		}
		return s.wallNow(), nil
	})
	if err != nil {
		return time.Time{}, false, err
	}
	return now, s.virtual, nil
}

// Advance implements [store.Clock].
func (s *Store) Advance(ctx context.Context, to time.Time) error {
	return s.write(ctx, func() error {
		if !s.virtual {
			return store.ErrNotVirtual
		}
		s.advanceClock(to)
		return nil
	})
}

// advanceClock moves a virtual clock forward to t. It never moves it back.
func (s *Store) advanceClock(t time.Time) {
	if s.virtual && t.After(s.clock) {
		s.clock = t
	}
}

func (s *Store) wallNow() time.Time { return s.wall().UTC().Truncate(time.Microsecond) }

// Lease implements [store.Leases].
func (s *Store) Lease(ctx context.Context, name string, owner uuid.UUID, life time.Duration) (fence int64, err error) {
	if err := store.CheckLease(owner, life); err != nil {
		return 0, err
	}

	err = s.writeDistrict(ctx, name, func(d *district) error {
		now := s.wallNow()
		// Another owner must wait until the lease has expired or been released. The same owner keeps its fence even
		// after that, because nobody else has held the lease in between.
		if d.lease.owner != owner {
			if now.Before(d.lease.until) {
				return fmt.Errorf("district %q: %w", name, store.ErrFenced)
			}
			d.lease.owner = owner
			d.lease.fence++ // changes with the previous fence fail from now on
		}

		d.lease.until = now.Add(life)
		fence = d.lease.fence
		return nil
	})
	return fence, err
}
