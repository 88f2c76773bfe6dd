// Package health records which work of a node is failing or late, for alerts and health checks. The other parts of the
// node report the results of commits, reads and background work to a [Monitor]. The Monitor describes work that keeps
// failing as a [Stall], and limits how often the same error is logged.
//
// The package does not retry work or raise alerts. Package admin turns stalls into alerts.
package health

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/motcua/motcua/engine/internal/lib/concurrent"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/store"
)

// Config holds the dependencies and settings of a [Monitor].
type Config struct {
	// Store is the node's store. The Monitor writes to it only to test whether a full disk has space again.
	Store store.Store
	// Directory says which database host stores each district.
	Directory *directory.Directory
	// Log receives the errors of background work.
	Log *slog.Logger
	// LocalNow reads this machine's clock.
	LocalNow func() time.Time
	// Virtual means that the store has a simulated clock.
	Virtual bool
}

// Monitor records the failures and delays in the work of one node, for alerts and health checks. It is safe for
// concurrent use.
//
// Its state includes:
//
//   - current: the operations that are failing now
//   - planned: the result of the scheduler's last check of all districts
//   - probedAt: when a full disk was last tested for free space
type Monitor struct {
	Config

	runs     atomic.Int32 // the number of active scheduler runs; see BeginRun
	planned  atomic.Pointer[Status]
	failures atomic.Int64
	awaited  concurrent.Map // unfinished work (*awaited); a log's key is its district, a job call is its own key
	outages  concurrent.Map // by district, the LocalNow at which it was last unreachable; "" stands for all districts

	mu       sync.Mutex
	current  map[stallKey]Stall
	pending  map[*store.Change]pendingCommit // commits in progress, by their first change
	probedAt time.Time
}

// New returns a Monitor with no recorded failures.
func New(config Config) *Monitor {
	return &Monitor{
		Config:  config,
		awaited: new(sync.Map),
		outages: new(sync.Map),
		current: map[stallKey]Stall{},
		pending: map[*store.Change]pendingCommit{},
	}
}

// BeginRun records that the node's background loop has started. Call the returned function when the loop stops. See
// [Monitor.IsRunning].
func (m *Monitor) BeginRun() (end func()) {
	m.runs.Add(1)
	return func() { m.runs.Add(-1) }
}

// IsRunning reports whether the node's background loop is running. If so, callers can rely on periodic jobs being run.
func (m *Monitor) IsRunning() bool { return m.runs.Load() > 0 }

// CheckVersion returns [store.ErrNewer] if a newer release has migrated the database's schema since this node opened
// the database.
func (m *Monitor) CheckVersion(ctx context.Context) error {
	if versioned, ok := m.Store.(store.Versioned); ok {
		return versioned.CheckVersion(ctx)
	}
	return nil
}

// Status is a snapshot of a node's background work. That work runs in rounds, each of which checks every district for
// something to do.
type Status struct {
	// Missing holds the sorted names of the districts that the last round could not read.
	Missing []string
	// Timers lists the districts in which the last round found that a timer may be due. It maps each of them to the
	// time of its earliest timer. It must not be modified.
	Timers map[string]time.Time
	// Failures is the total number of failed attempts at background work.
	Failures int64
}

// Status returns the state of the node's background work, as of the scheduler's last check of the districts. It does
// not access the store.
func (m *Monitor) Status() (s Status) {
	if planned := m.planned.Load(); planned != nil {
		s = *planned
	}
	s.Failures = m.failures.Load()
	return s
}

// RecordRound saves the result of the scheduler's latest check of all districts, for [Monitor.Status]. missing lists
// the districts that could not be read. timers gives the time of the earliest due timer in each district that has one.
// The caller must not modify either afterwards.
func (m *Monitor) RecordRound(missing []string, timers map[string]time.Time) {
	m.planned.Store(&Status{Missing: missing, Timers: timers})
}

// RecordOutage notes that reading or writing district has just failed. An empty district means the whole store.
func (m *Monitor) RecordOutage(district string) { m.outages.Store(district, m.LocalNow()) }

// HadOutage reports whether district was unreachable at any time within the given period before now.
func (m *Monitor) HadOutage(district string, within time.Duration) bool {
	isRecent := func(name string) bool {
		at, ok := m.outages.Load(name)
		return ok && m.LocalNow().Sub(at.(time.Time)) <= within
	}
	return isRecent(district) || isRecent("")
}
