// Package epoch detects that a store has gone back in time, as after a restore or a failover to a standby that lagged.
//
// The [Keeper] then begins an epoch: a record in a district's register that says that work may be lost, and that keeps
// new case numbers apart from the lost ones. It also stops the node's background work and clears its caches, so that
// nothing of the lost history is written into the new one. While an epoch awaits approval, nothing of the district may
// leave the process: see [Keeper.IsOutboundPaused].
//
// The package copies no data; backup and restore are in package storecopy.
package epoch

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"

	"github.com/motcua/motcua/engine/internal/cache"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/node/catalogue"
	"github.com/motcua/motcua/engine/internal/node/clock"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/store"
)

// Config says what a [Keeper] works with.
type Config struct {
	// Store is the node's own store, which the keeper watches.
	Store store.Store
	// Machines tells which cases are confidential, so that no epoch names their numbers.
	Machines *catalogue.Machines
	// Districts reads where the logs end, and the metadata of districts.
	Districts *directory.Districts
	// ConfigLogs is the node's cache of registers, with which the store is compared.
	ConfigLogs *directory.ConfigLogs
	// Clock dates the epochs.
	Clock *clock.Clock
	// Log gets the failures that are returned to no caller.
	Log *slog.Logger
	// Caches is cleared when the store has gone back in time.
	Caches *cache.Group
}

// Tracker begins the epochs of one node, and remembers what it needs to detect that its store went back in time. It is
// safe for concurrent use.
type Tracker struct {
	store      store.Store
	machines   *catalogue.Machines
	districts  *directory.Districts
	configLogs *directory.ConfigLogs
	clock      *clock.Clock
	log        *slog.Logger
	caches     *cache.Group

	guard   *Guard // nil in a node that only copies or projects
	isTrial bool

	restoring sync.Mutex
	isOwed    atomic.Bool // the item of a backup is still to be acted on

	mu    sync.Mutex
	seen  map[string]highWaterMark
	stops map[*context.CancelCauseFunc]bool // of the background work in progress
}

// New returns a keeper. It detects nothing until [Keeper.Guard] is called.
func New(config Config) *Tracker {
	return &Tracker{
		store:      config.Store,
		machines:   config.Machines,
		districts:  config.Districts,
		configLogs: config.ConfigLogs,
		clock:      config.Clock,
		log:        config.Log,
		caches:     config.Caches,
	}
}

// Guard is what a node tells its owner about a store that went back in time.
type Guard struct {
	// Begun is called for each epoch that the node has begun.
	Begun func(*configlog.State)
}

// Guard makes the node begin an epoch whenever its store turns out to have gone back in time, and
// does so now if it has. It must be called before the node is used. A read-only store is left alone.
func (k *Tracker) Guard(ctx context.Context, guard Guard) error {
	k.guard = &guard
	server, isServer := k.store.(store.Server)
	if !isServer {
		return k.finishRestore(ctx)
	}

	if err := server.OnReconnect(ctx, k.reconnect); err != nil {
		return err
	}
	// The host that keeps the restore item may be down, and that must not keep the node from starting.
	if _, err := ReadRestoreItem(ctx, k.store, restoreItemWait); errors.Is(err, store.ErrUnavailable) {
		return nil
	}
	return k.finishRestore(ctx)
}

// IsGuarding reports whether [Keeper.Guard] has been called, which is not so in a node that only copies or projects.
func (k *Tracker) IsGuarding() bool { return k.guard != nil }

// MarkAsTrial says that the node tries a draft in a scratch store. It must be called before the node is used.
func (k *Tracker) MarkAsTrial() { k.isTrial = true }

// IsTrial reports whether [Keeper.MarkAsTrial] has been called.
func (k *Tracker) IsTrial() bool { return k.isTrial }

// IsOutboundPaused reports whether nothing of a district may leave the process: no notification, no webhook, and no
// call of a handler or worker. That is so while the district, or one that it continues, awaits approval or has left,
// and always in a trial. Whatever sends must ask first. It reads the store only for a register that is not cached, or
// whose cached state is paused. With an error it reports true.
func (k *Tracker) IsOutboundPaused(ctx context.Context, district string) (bool, error) {
	if k.isTrial {
		return true, nil
	}

	// A district that has left sends from its new database. One that awaits approval may be in a copy that is not in
	// use.
	isPaused := func(s *configlog.State) bool { return s.HasLeft() || s.AwaitsApproval() }
	for queue := []string{district}; len(queue) > 0; queue = queue[1:] {
		name := queue[0]
		state, err := k.configLogs.Get(ctx, name)
		if err != nil {
			return true, err
		}

		// The cached register may lack the record that has ended the pause.
		if isPaused(state) {
			state, err = k.configLogs.Refresh(ctx, name)
			if err != nil {
				return true, err
			}
			if isPaused(state) {
				return true, nil
			}
		}

		// The district also sends about the cases that it has taken over, which stay in their own districts' logs. Its
		// list was completed to the whole lineage when its file was loaded, so their lists need not be followed.
		if name == district {
			queue = append(queue, state.Timeline.Latest().Continues()...)
		}
	}
	return false, nil
}

// ErrRolledBack is the cause with which a context of [Keeper.UntilRolledBack] ends.
var ErrRolledBack = fmt.Errorf("%w: the store may have been rolled back", store.ErrUnavailable)

// UntilRolledBack returns a context for background work. It ends when the node clears its caches,
// because work that was read from a lost history must not be written into the new one.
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

func (k *Tracker) stopWork() {
	k.mu.Lock()
	defer k.mu.Unlock()
	for stop := range k.stops {
		(*stop)(ErrRolledBack)
	}
}

// clearCaches drops everything that the node and its owner have cached of the store.
func (k *Tracker) clearCaches() {
	k.stopWork()
	k.caches.Clear()
}
