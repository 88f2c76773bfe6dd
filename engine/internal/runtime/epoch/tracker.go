// Package epoch detects that the database has been rolled back, as after a restore from backup or a failover to a
// lagging standby. A node uses it at startup, after each commit and in the background.
//
// After a rollback, the [Tracker] begins an epoch: it adds a record to the district's configuration log which says that
// data may have been lost. The epoch keeps new case numbers from repeating lost ones. The Tracker also stops background
// work and clears the node's caches, so that lost data is not written back. The district may then have to wait for an
// administrator's approval before it sends messages; see [Tracker.IsOutboundPaused].
//
// The package copies no data. Backup and restore are in package storecopy.
package epoch

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/internal/lib/cache"
	"github.com/motcua/motcua/engine/internal/runtime/catalogue"
	"github.com/motcua/motcua/engine/internal/runtime/clock"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/store"
)

// Config holds the dependencies of a [Tracker].
type Config struct {
	// Store is the store to watch for rollbacks.
	Store store.Store
	// Machines provides the procedures, which say whether a case is confidential. The record of a rollback must not
	// name confidential cases.
	Machines *catalogue.Machines
	// Districts reads where each district's logs end, and the summaries of their configurations.
	Districts *directory.Districts
	// ConfigLogs is the node's cache of district configurations. It is compared with the store to detect lost records.
	ConfigLogs *directory.ConfigLogs
	// Clock provides the timestamps for the records of rollbacks.
	Clock *clock.Clock
	// Log receives the errors that cannot be returned to a caller.
	Log *slog.Logger
	// Caches is cleared after a rollback.
	Caches *cache.Group
}

// Tracker detects that the database has been rolled back, for example by a restore. It remembers the furthest position
// that this node has seen in each district's log, so a shorter log reveals a rollback. It records each rollback as an
// epoch in the affected districts.
//
// In a sandbox for draft procedures, isTrial is set, which blocks all outgoing messages.
//
// A Tracker is safe for concurrent use. Calls of finishRestore are serialised by [Tracker.restoring].
type Tracker struct {
	Config

	guard   *Guard // the callback for new epochs; nil while detection is off (see [Tracker.Guard])
	isTrial bool

	restoring sync.Mutex
	isOwed    atomic.Bool // a restore has yet to be recorded in some districts; see FinishOwedRestore

	mu    sync.Mutex
	seen  map[string]highWaterMark
	stops map[*context.CancelCauseFunc]bool // the cancel functions of running background work
}

// New returns a Tracker. Call [Tracker.Guard] to turn on the detection of database rollbacks.
func New(config Config) *Tracker {
	return &Tracker{
		Config: config,
	}
}

// Guard holds the callback through which a [Tracker] reports breaks in a district's history, such as database restores.
type Guard struct {
	// Begun is called with the district's new configuration each time that this node records an epoch.
	Begun func(*configlog.State)
}

// Guard turns on the detection of database rollbacks, such as restores and failovers. It also checks immediately for a
// rollback that has already happened. Each rollback is recorded as an epoch, and reported to guard.Begun. Nothing is
// recorded in a read-only store.
//
// Guard must be called before the node is used.
func (k *Tracker) Guard(ctx context.Context, guard Guard) error {
	k.guard = &guard
	server, isServer := k.Store.(store.Server)
	if !isServer {
		if err := separateCopy(ctx, k.Store); err != nil {
			return err
		}
		return k.finishRestore(ctx)
	}

	if err := server.OnReconnect(ctx, k.reconnect); err != nil {
		return err
	}
	// A backup contains a marker, which finishRestore looks for. If the host that would hold the marker is down, skip
	// the check so that the node can still start.
	if _, err := ReadRestoreItem(ctx, k.Store, restoreItemWait); errors.Is(err, store.ErrUnavailable) {
		return nil
	}
	return k.finishRestore(ctx)
}

// IsGuarding reports whether [Tracker.Guard] has turned on the detection of database rollbacks. It is false for a
// temporary node, such as one that copies a store or answers a single query.
func (k *Tracker) IsGuarding() bool { return k.guard != nil }

// MarkAsTrial marks the node as a sandbox for trying out a draft procedure, so that it sends no messages; see
// [Tracker.IsOutboundPaused]. It must be called before the node is used.
func (k *Tracker) MarkAsTrial() { k.isTrial = true }

// IsTrial reports whether the node is a sandbox for trying out a draft procedure; see [Tracker.MarkAsTrial].
func (k *Tracker) IsTrial() bool { return k.isTrial }

// IsOutboundPaused reports whether a district must not contact the outside world. Any code that sends notifications or
// webhooks, or calls handlers or workers, must check it first. If there is an error, the result is true.
//
// A district is paused in these situations:
//
//   - After an event such as a restore or a failover, no administrator has confirmed yet that this database is the one
//     in use.
//   - The district has been relocated to another database, and sends from there.
//   - The district has taken over the cases of another district, which is paused.
//   - The engine is a sandbox for trying out a draft procedure (k.isTrial).
//
// A false result may come from the cache, but a pause is always confirmed with the store.
func (k *Tracker) IsOutboundPaused(ctx context.Context, district string) (bool, error) {
	if k.isTrial {
		return true, nil
	}

	// A relocated district sends from its new database. A district that awaits approval may be in a copy of the
	// database that is not in use.
	isPaused := func(s *configlog.State) bool { return s.HasLeft() || s.AwaitsApproval() }
	for queue := []string{district}; len(queue) > 0; queue = queue[1:] {
		name := queue[0]
		state, err := k.ConfigLogs.Get(ctx, name)
		if err != nil {
			return true, err
		}

		// The cached configuration may lack the record that ended the pause.
		if isPaused(state) {
			state, err = k.ConfigLogs.Refresh(ctx, name)
			if err != nil {
				return true, err
			}
			if isPaused(state) {
				return true, nil
			}
		}

		// Also check the districts that this one has taken over, because it sends the messages about their cases. The
		// list already includes indirect takeovers, so no recursion is needed.
		if name == district {
			queue = append(queue, state.Timeline.Latest().Continues()...)
		}
	}
	return false, nil
}

// ErrRolledBack is the cancellation cause of a context from [Tracker.UntilRolledBack] when the database may have been
// rolled back.
var ErrRolledBack = fmt.Errorf("%w: the store may have been rolled back", store.ErrUnavailable)

// UntilRolledBack returns a context for background work. The context is cancelled with [ErrRolledBack] if the database
// may have been rolled back, so that the work does not write results based on lost data. The caller must call the
// returned function when the work ends.
func (k *Tracker) UntilRolledBack(ctx context.Context) (context.Context, func()) {
	ctx, stop := context.WithCancelCause(ctx)

	k.mu.Lock()
	defer k.mu.Unlock()
	if k.stops == nil {
		k.stops = map[*context.CancelCauseFunc]bool{}
	}
	k.stops[&stop] = true

	return ctx, func() {
		stop(nil)
		k.mu.Lock()
		defer k.mu.Unlock()
		delete(k.stops, &stop)
	}
}

// stopWork cancels all background work that uses a context from [Tracker.UntilRolledBack]. It does not wait for the
// work to end.
func (k *Tracker) stopWork() {
	k.mu.Lock()
	defer k.mu.Unlock()
	for stop := range k.stops {
		(*stop)(ErrRolledBack)
	}
}

// clearCaches cancels running background work, and drops everything that has been cached from the store. It is called
// when the database may have been rolled back.
func (k *Tracker) clearCaches() {
	k.stopWork()
	k.Caches.Clear()
}
