// Package memory implements [store.Store] in memory. Tests, examples and simulations pass it to the engine in place of
// a database. It meets every guarantee of a store except durability.
//
//	s := memory.New(memory.Config{})
//	defer s.Close()
//
// The store is not a cache, and is not suitable for measuring performance. For example, it scans every case of a
// district to find the timers that are due.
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
	// Virtual gives the store a virtual clock, which lets a test control the time. See [store.Clock].
	Virtual bool
	// Now returns the real time. If Now is nil, the store uses time.Now.
	Now func() time.Time
}

// Store is an in-memory store. It is safe for concurrent use.
type Store struct {
	virtual bool
	wall    func() time.Time

	mu          sync.RWMutex
	closed      bool
	clock       time.Time // the current time, if virtual is set
	districts   map[string]*district
	definitions []store.Definition            // in the order in which they were stored
	items       map[string]map[itemKey][]byte // by district name; items may be stored before their district exists
}

// district holds the data of one district. Store.mu guards all fields.
type district struct {
	epoch     time.Time // when the district's history last had a break, such as a restore
	cases     map[uuid.UUID]*storedCase
	log       []*store.Record // entries of all cases in commit order; position n is at index n-1
	commands  map[uuid.UUID]*store.Record
	configLog []store.ConfigLogRecord
	last      time.Time // latest time of any journal entry or configuration log record
	cursors   map[string]int64
	summaries map[uuid.UUID]store.Summary
	revisions map[string]int64       // for each month, how often its report totals have changed
	numbers   map[string][]uuid.UUID // for each series of case numbers, the case ids in order of numbering
	handles   map[string][]uuid.UUID // case ids by a hash that identifies the applicant; may include erased hashes
	index     []*searchValue         // searchable personal values, sorted by compareSearchValues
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
	_, _ = rand.Read(d.secret) // rand.Read never fails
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

// Close discards all data. Later reads and writes fail with [store.ErrUnavailable].
func (s *Store) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.closed = true
	s.districts = nil
	s.definitions = nil
	s.items = nil
	return nil
}

// checkUsable returns an ErrUnavailable if ctx has ended or the store is closed. The caller must hold s.mu.
func (s *Store) checkUsable(ctx context.Context) error {
	if err := ctx.Err(); err != nil {
		return fmt.Errorf("%w: %w", store.ErrUnavailable, err)
	}
	if s.closed {
		return fmt.Errorf("%w: closed", store.ErrUnavailable)
	}
	return nil
}

// read calls f while holding the store's read lock, and returns the results of f. It fails without calling f if ctx has
// ended or the store is closed.
func read[T any](ctx context.Context, s *Store, f func() (T, error)) (zero T, err error) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if err := s.checkUsable(ctx); err != nil {
		return zero, err
	}
	return f()
}

// emptyDistrict stands in for an unknown district during reads, so that they find no data. It must never be modified.
var emptyDistrict district

func (s *Store) districtOrEmpty(name string) *district {
	return cmp.Or(s.districts[name], &emptyDistrict)
}

// readDistrict calls f with the named district while holding the store's read lock. If the district does not exist, f
// gets an empty district, which it must not modify.
func readDistrict[T any](ctx context.Context, s *Store, name string, f func(*district) (T, error)) (T, error) {
	return read(ctx, s, func() (T, error) { return f(s.districtOrEmpty(name)) })
}

// write calls f while holding the store's write lock. It fails without calling f if ctx has ended or the store is
// closed.
func (s *Store) write(ctx context.Context, f func() error) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.checkUsable(ctx); err != nil {
		return err
	}
	return f()
}

// writeDistrict calls f with the named district while holding the store's write lock. It returns an ErrNotFound if the
// district does not exist.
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

// head returns the district's status for [Store.Districts]: where its logs end, and what background work is pending. It
// scans every case and every case summary. It leaves HasDeferredChildren for the caller to set, because that field
// depends on the store's key-value items.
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

	// Each case summary records the version (Edition) of the code and calendar from which it was computed. The engine
	// recomputes a summary if that version is old, or if its refresh time has come. Report the oldest version among the
	// summaries, and the earliest refresh time within that version.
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
	// Report version 0 as -1, because an Edition of 0 means that the district has no summaries.
	if len(d.summaries) > 0 && head.Edition == 0 {
		head.Edition = -1
	}
	return head
}

// existing filters a list of district names, and keeps the districts that exist. If names is empty, it returns the
// names of all districts. The result is sorted and has no duplicates. The caller must hold s.mu.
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

// advanceClock moves the virtual clock forward to t. It does nothing if t has passed or the store uses the real time.
// The caller must hold s.mu for writing.
func (s *Store) advanceClock(t time.Time) {
	if s.virtual && t.After(s.clock) {
		s.clock = t
	}
}

func (s *Store) wallNow() time.Time { return s.wall().UTC().Truncate(time.Microsecond) }

// Lease implements [store.Leases]. It acquires or renews the right of one engine instance (the owner) to do the named
// district's background work. The result is a fencing token, which increases whenever the lease gets a new owner.
func (s *Store) Lease(
	ctx context.Context, name string, owner uuid.UUID, lifetime time.Duration,
) (fence int64, err error) {
	if err := store.CheckLease(owner, lifetime); err != nil {
		return 0, err
	}

	err = s.writeDistrict(ctx, name, func(d *district) error {
		now := s.wallNow()
		// A new owner must wait until the lease has expired or been released. The previous owner may renew even an
		// expired lease and keep its token, because nobody else has held the lease in between.
		if d.lease.owner != owner {
			if now.Before(d.lease.until) {
				return fmt.Errorf("district %q: %w", name, store.ErrFenced)
			}
			d.lease.owner = owner
			d.lease.fence++ // makes the previous owner's commits fail
		}

		d.lease.until = now.Add(lifetime)
		fence = d.lease.fence
		return nil
	})
	return fence, err
}
