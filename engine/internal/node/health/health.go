// Package health records which work of a node is failing or late, for alerts and health checks. The other parts of
// the node report the results of commits, reads and background work to a [Monitor]. It turns repeated failures into
// a [Stall], and logs a lasting failure only now and then.
//
// It retries nothing and raises no alert; package admin turns stalls into alerts.
package health

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/store"
)

// Config says what a [Monitor] works with.
type Config struct {
	// Store is written to only to find out whether a full disk has space again.
	Store store.Store
	// Directory tells which districts share a machine.
	Directory *directory.Directory
	// Log gets the failures of background work.
	Log *slog.Logger
	// LocalNow is this machine's clock.
	LocalNow func() time.Time
	// Virtual is set if the store has a virtual clock.
	Virtual bool
}

// Monitor records what goes wrong in the work of one node. It is safe for concurrent use.
type Monitor struct {
	store     store.Store
	directory *directory.Directory
	log       *slog.Logger
	localNow  func() time.Time
	virtual   bool

	runs     atomic.Int32 // see BeginRun
	planned  atomic.Pointer[Status]
	failures atomic.Int64
	awaited  sync.Map // the *awaited work of a district's readers by its name, and each call of a job by itself

	mu       sync.Mutex
	current  map[stallKey]Stall
	pending  map[*store.Change]pendingCommit // by the first change of the call
	probedAt time.Time
}

// New returns a monitor that has seen no failure.
func New(config Config) *Monitor {
	return &Monitor{
		store:     config.Store,
		directory: config.Directory,
		log:       config.Log,
		localNow:  config.LocalNow,
		virtual:   config.Virtual,
		current:   map[stallKey]Stall{},
		pending:   map[*store.Change]pendingCommit{},
	}
}

// BeginRun records that the node's background work is running, until end is called.
func (m *Monitor) BeginRun() (end func()) {
	m.runs.Add(1)
	return func() { m.runs.Add(-1) }
}

// IsRunning reports whether the background work is running, so that every job is called regularly.
func (m *Monitor) IsRunning() bool { return m.runs.Load() > 0 }

// CheckVersion returns [store.ErrNewer] if a newer release has migrated the database since the node opened it.
func (m *Monitor) CheckVersion(ctx context.Context) error {
	if versioned, ok := m.store.(store.Versioned); ok {
		return versioned.CheckVersion(ctx)
	}
	return nil
}

// Status describes the background work of a node.
type Status struct {
	// Missing are the districts that the last round could not read, sorted.
	Missing []string
	// Timers has the earliest timer of each district in which one was due in the last round. It must not be changed.
	Timers map[string]time.Time
	// Failures counts the rounds, the passes over a district and the calls of a job that have failed.
	Failures int64
}

// Status returns what the loop saw last. It asks no store.
func (m *Monitor) Status() (s Status) {
	if planned := m.planned.Load(); planned != nil {
		s = *planned
	}
	s.Failures = m.failures.Load()
	return s
}

// RecordRound records what a round of the loop has seen, for [Monitor.Status]. It keeps both arguments.
func (m *Monitor) RecordRound(missing []string, timers map[string]time.Time) {
	m.planned.Store(&Status{Missing: missing, Timers: timers})
}
