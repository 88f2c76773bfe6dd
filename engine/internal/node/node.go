// Package node assembles what one process needs to run the cases of a store. A [Node] does no work itself: it builds
// its parts, connects them, and holds them in named fields.
//
//	n := node.New(node.Config{Store: s, Log: log, LocalNow: time.Now, Lease: 5 * time.Second})
//	go n.Scheduler.Run(ctx, time.Second)
//	tx, err := n.Cases.Load(ctx, txn.Target{Key: key, At: now}) // then Decide and Commit
//
// The parts are in the packages below this one. Each imports only those that are listed before it:
//
//   - catalogue compiles, caches and publishes the versions of procedures.
//   - directory lists the districts, caches their registers, and reads many districts without waiting for a slow one.
//   - health records which work is failing or late.
//   - clock tells the time, and whether to trust it.
//   - epoch detects a store that went back in time.
//   - cursor keeps positions in logs, and leases on named work.
//   - txn loads one case, has a command decided, and commits the result.
//   - logtree builds the Merkle trees for seals.
//   - summary builds and counts the summaries that lists and reports read.
//   - subscription hands entries to the handlers of a program.
//   - scheduler fires timers, delivers messages between cases and corrects cases, under a district's lease.
//   - projection does the scheduler's work in memory, for a query.
//
// Three things must reach a later part from an earlier one, and [New] connects them. Commits and damaged cases are
// reported to the scheduler. A clock that is trusted again lets package epoch finish a restore. And a store that went
// back in time clears the caches of all parts, through Node.Caches.
//
// A node knows no caller and checks no right. It holds no rules of procedures, which are in package casefile, and
// presents nothing to people.
package node

import (
	"context"
	"log/slog"
	"time"

	"github.com/motcua/motcua/engine/internal/cache"
	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/node/catalogue"
	"github.com/motcua/motcua/engine/internal/node/clock"
	"github.com/motcua/motcua/engine/internal/node/cursor"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/node/epoch"
	"github.com/motcua/motcua/engine/internal/node/health"
	"github.com/motcua/motcua/engine/internal/node/overlay"
	"github.com/motcua/motcua/engine/internal/node/scheduler"
	"github.com/motcua/motcua/engine/internal/node/subscription"
	"github.com/motcua/motcua/engine/internal/node/summary"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/store"
)

// Config says what a Node works with.
type Config struct {
	// Store is the database of the node's districts.
	Store store.Store
	// Attachments stores uploaded files. It is nil if there are none or they must not be touched.
	Attachments store.Attachments
	// Log gets the failures of background work.
	Log *slog.Logger
	// LocalNow is this machine's clock.
	LocalNow func() time.Time
	// Skew is how far the store's clock may differ from LocalNow. If it is negative, the store's clock is ignored.
	Skew time.Duration
	// Virtual is set if the store has a virtual clock, which never moves by itself.
	Virtual bool
	// Lease is how long a lease lasts.
	Lease time.Duration
}

// Node is one process's share of the engine over a store. It is safe for concurrent use, and its fields must not be
// changed.
type Node struct {
	Config
	// Caches is the group of the caches of the node and of whoever uses it. It is cleared when the store has gone
	// back in time.
	Caches cache.Group

	Machines      *catalogue.Machines
	Directory     *directory.Directory
	ConfigLogs    *directory.ConfigLogs
	Districts     *directory.Districts
	Health        *health.Monitor
	Clock         *clock.Clock
	Epochs        *epoch.Tracker
	Leases        cursor.Leases
	Cases         *txn.Cases
	Summaries     *summary.Summariser
	Subscriptions *subscription.Dispatcher
	Scheduler     *scheduler.Scheduler
	Relay         *scheduler.Relay
	Previewer     *overlay.Previewer
}

// New returns a node that shares nothing with another. It starts nothing.
func New(config Config) *Node {
	n := &Node{Config: config}
	n.build(nil)
	return n
}

// Over returns a node for one query, which reads through an overlay of n's store and writes only to that overlay. Its
// clock stands at the overlay's instant, and its messages between cases arrive at the instant they were sent.
//
// It shares n's procedures and directory. It shares n's registers too, unless isPast says that the overlay shows an
// earlier time, when they were shorter. It has no attachments, no subscriptions and none of the cases that n wrote last.
func (n *Node) Over(overlay *overlay.Overlay, isPast bool) *Node {
	derived := &Node{
		Config:    Config{Store: overlay, Log: n.Log, LocalNow: n.LocalNow, Virtual: true, Lease: n.Lease},
		Machines:  n.Machines,
		Directory: n.Directory,
	}
	if !isPast {
		derived.ConfigLogs = n.ConfigLogs
	}
	derived.build(n.Cases)
	return derived
}

// ForCopy returns a node over a store into which n's is being copied. It shares only n's procedures.
func (n *Node) ForCopy(to store.Store) *Node {
	target := &Node{
		Config:   Config{Store: to, Log: n.Log, LocalNow: n.LocalNow, Skew: -1, Virtual: true},
		Machines: n.Machines,
	}
	target.build(nil)
	return target
}

// NewProjector returns a projector for a node from [Node.Over]. until and isPast are those of its overlay.
func NewProjector(n *Node, until time.Time, isPast bool) *overlay.Projector {
	config := overlay.Config{
		Store:      n.Store,
		Districts:  n.Districts,
		ConfigLogs: n.ConfigLogs,
		Cases:      n.Cases,
		Scheduler:  n.Scheduler,
		Relay:      n.Relay,
	}
	return overlay.NewProjector(config, until, isPast)
}

// build makes the parts that the node does not share with another; the shared ones are set already. [Node.Over] calls
// it for a single query, so it must stay cheap. below are then the cases of the node that is asked, and otherwise nil.
func (n *Node) build(below *txn.Cases) {
	// In a query, a message between cases that is still undelivered arrives at the instant it was sent.
	instantDelivery := below != nil

	if n.Machines == nil {
		n.Machines = catalogue.New(n.Store)
	}
	if n.Directory == nil {
		n.Directory = directory.New(n.Store)
	}
	if n.ConfigLogs == nil {
		n.ConfigLogs = directory.NewConfigLogs(n.Store, directory.CacheTTL(n.Store))
	}
	n.Districts = directory.NewDistricts(n.Store, n.Directory, n.ConfigLogs)

	n.Health = health.New(health.Config{
		Store:     n.Store,
		Directory: n.Directory,
		Log:       n.Log,
		LocalNow:  n.LocalNow,
		Virtual:   n.Virtual,
	})
	n.Clock = clock.New(clock.Config{
		Store:      n.Store,
		Districts:  n.Districts,
		ConfigLogs: n.ConfigLogs,
		Log:        n.Log,
		LocalNow:   n.LocalNow,
		Skew:       n.Skew,
		Virtual:    n.Virtual,
		// This is a closure because n.Epochs is not built yet.
		WhenTrusted: func(ctx context.Context) error { return n.Epochs.FinishOwedRestore(ctx) },
	})
	n.Epochs = epoch.New(epoch.Config{
		Store:      n.Store,
		Machines:   n.Machines,
		Districts:  n.Districts,
		ConfigLogs: n.ConfigLogs,
		Clock:      n.Clock,
		Log:        n.Log,
		Caches:     &n.Caches,
	})
	n.Leases = cursor.NewLeases(n.Store, n.Lease)

	n.Cases = txn.New(txn.Config{
		Store:           n.Store,
		Attachments:     n.Attachments,
		Machines:        n.Machines,
		ConfigLogs:      n.ConfigLogs,
		Districts:       n.Districts,
		Health:          n.Health,
		Clock:           n.Clock,
		Epochs:          n.Epochs,
		Log:             n.Log,
		LocalNow:        n.LocalNow,
		InstantDelivery: instantDelivery,
		OnCommit:        func(c txn.Committed) { n.Scheduler.NoteCommit(&c) },
		OnDamage:        func(key store.Key) { n.Scheduler.NoteDamage(key) },
		Below:           below,
	})
	n.Summaries = summary.New(n.Store, n.Machines, n.Cases)

	wakeup := concurrent.NewSignal()
	n.Subscriptions = subscription.New(subscription.Config{
		Store:      n.Store,
		Machines:   n.Machines,
		Directory:  n.Directory,
		Districts:  n.Districts,
		ConfigLogs: n.ConfigLogs,
		Health:     n.Health,
		Clock:      n.Clock,
		Epochs:     n.Epochs,
		Leases:     n.Leases,
		Cases:      n.Cases,
		Wakeup:     wakeup,
	})
	n.Scheduler = scheduler.New(scheduler.Config{
		Store:           n.Store,
		Machines:        n.Machines,
		Directory:       n.Directory,
		Districts:       n.Districts,
		ConfigLogs:      n.ConfigLogs,
		Health:          n.Health,
		Clock:           n.Clock,
		Epochs:          n.Epochs,
		Cases:           n.Cases,
		Summaries:       n.Summaries,
		Subscriptions:   n.Subscriptions,
		Log:             n.Log,
		InstantDelivery: instantDelivery,
		LeasePeriod:     n.Lease,
		Wakeup:          wakeup,
	})
	n.Relay = n.Scheduler.Relay()
	n.Previewer = overlay.NewPreviewer(n.Cases, n.Scheduler)

	// These join first, so they are empty by the time that the caches which are computed from them are cleared.
	n.Caches.Add(
		n.Scheduler.ClearCache,
		n.ConfigLogs.ClearCache,
		n.Machines.ClearCache,
		n.Cases.ClearCache,
		n.Subscriptions.ClearJournals,
	)
}
