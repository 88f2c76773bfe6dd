// Package node runs cases for package engine: it loads them, has them decided and commits
// the result, and it does the background work that follows a commit.
//
//	n := node.New(node.Config{Store: s, Log: log, LocalNow: time.Now, Lease: 5 * time.Second})
//	go n.Run(ctx, time.Second)
//	tx, err := n.Load(ctx, node.Request{Key: key, At: now}) // then Decide and Commit
//
// The write path is [Txn]. The commits and row reads of concurrent callers are batched
// into single store calls, and the rows that the node wrote last are cached.
//
// Background work ([Node.Run], [Node.RunOnce]) goes district by district: it corrects open
// cases after a change of the register, fires timers, delivers messages between cases and
// writes summaries. A lease gives each district to one of the nodes that share a store,
// and all nodes use the store's clock. A node that does not believe the clock holds: see
// [HoldError]. One that finds its store gone back in time begins an epoch: see [Node.Guard].
//
// Recurring work that needs no lease is a [Job]. Run and RunOnce both call the jobs.
//
// A [Subscription] hands the entries of logs to a function of the program, beside that work and
// under a lease of its own.
//
// One district's trouble stays its own. A district whose calls are slow or fail is batched apart,
// no round of background work waits for a district, and whatever reads many districts goes
// through [Gather]. It reads their outlines and not their registers: see [Node.Outlines].
//
// A [Projector] over an [Overlay] does the same work in memory, to answer as of an instant.
//
// The package holds no rules of procedures, which are in package casefile, and presents
// nothing to people.
package node

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/internal/batch"
	"github.com/motcua/motcua/engine/internal/cache"
	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/store"
)

// Config says what a Node works with.
type Config struct {
	Store store.Store
	// Attachments stores uploaded files. It is nil if there are none or they must not be touched.
	Attachments store.Attachments
	// Machines, Districts and Directory are caches that another node may share. Nil creates new ones.
	Machines  *Machines
	Districts *Districts
	Directory *Directory
	Log       *slog.Logger
	// LocalNow is this machine's clock. Skew is how far the store's clock may differ from
	// it; with a negative Skew the store's clock is ignored.
	LocalNow func() time.Time
	Skew     time.Duration
	// Virtual is set if the store has a virtual clock, which never moves by itself.
	Virtual bool
	// InstantDelivery makes a message between cases arrive at the instant it was sent,
	// instead of the instant it is delivered.
	InstantDelivery bool
	// Lease is how long a district's lease lasts.
	Lease time.Duration
}

// Node is one process's share of the engine over a store. It is safe for concurrent use.
type Node struct {
	Config
	// Caches is the group of the caches of whoever uses the node. It is cleared when the store has gone
	// back in time.
	Caches cache.Group
	// IsTrial marks a node that tries a draft in a scratch store. It must be set before the node is used.
	IsTrial bool

	id                 uuid.UUID // identifies this node as the owner of leases
	clock              *clock
	trust              trust
	rollbacks          rollbacks
	committer          *batch.Committer
	rows               *batch.RowLoader
	cache              rowCache
	journals           journalCache
	caseLocks          caseLocks
	workers            districtWorkers
	subscriptions      subscriptions
	sweepTurns         concurrent.WorkSlots // one for each case whose timers a sweep is firing
	jobs               []Job                // those of AddJob
	runs               atomic.Int32         // calls of Run in progress
	status             status
	stalls             stalls
	wakeup             concurrent.Signal
	wakeAt             atomic.Int64              // when the loop wakes by itself, in Unix microseconds
	attachmentsSweptAt atomic.Pointer[time.Time] // when unattached uploads were last removed
}

// New returns a node. It starts nothing.
func New(config Config) *Node {
	n := &Node{Config: config}
	if n.Machines == nil {
		n.Machines = newMachines(n.Store)
	}
	if n.Districts == nil {
		n.Districts = newDistricts(n.Store)
		n.Districts.linger = n.Linger()
	}
	if n.Directory == nil {
		n.Directory = newDirectory(n.Store)
	}
	n.id = uuid.New()
	n.clock = newClock(n.Store, n.LocalNow, n.Skew)
	n.stalls = stalls{now: n.LocalNow, directory: n.Directory, current: map[stallKey]Stall{}, pending: map[*store.Change]pendingCommit{}}
	n.committer = batch.NewCommitter(n.Store, n.stalls.beginCommit)
	n.rows = batch.NewRowLoader(n.Store)
	n.caseLocks.held = map[store.Key]*caseLock{}
	n.workers = districtWorkers{store: n.Store, byName: map[string]*districtWorker{}}
	n.wakeup = concurrent.NewSignal()
	n.sweepTurns = make(concurrent.WorkSlots, n.parallelism(maxSettling))
	return n
}

// Linger returns how long a node relies on a register or a token that it has read from a server, so
// that a program's every request need not read both again. Whoever changes one waits as long before
// saying that it is done, so no node acts on what is known to be changed. For a store in this
// process, where reading is cheap, it is 0.
func (n *Node) Linger() time.Duration {
	if _, isServer := n.Store.(store.WallClock); isServer {
		return 100 * time.Millisecond
	}
	return 0
}

// maxParallelCases is how many cases of a district are delivered or corrected at a time,
// so that one commit serves many.
const maxParallelCases = 256

// parallelism returns how many pieces of work may run at a time: limit, or 1 on a virtual clock, so that a scenario
// writes the same log every time.
func (n *Node) parallelism(limit int) int {
	if n.Virtual {
		return 1
	}
	return limit
}

// logError logs a failure of background work, unless the cause is that ctx has ended.
func (n *Node) logError(ctx context.Context, message, district string, err error) {
	if ctx.Err() == nil {
		n.Log.ErrorContext(ctx, message, "district", district, "error", err)
	}
}
