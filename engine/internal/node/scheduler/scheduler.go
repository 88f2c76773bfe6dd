// Package scheduler does the work that no caller asks for. It fires timers, and delivers the messages between cases.
//
// [Scheduler.Run] works in rounds. A round reads which districts have work, and makes one pass over each, in this
// order: it corrects open cases after a change of the register (correct.go), opens the child cases that had to wait
// (deferred.go), fires the timers that are due (sweep.go), has the [Courier] deliver messages (deliver.go), and writes
// summaries (summarise.go). A lease gives each district to one of the nodes that share a store, and no round waits for
// a district. [Scheduler.RunOnce] does the same without leases, until nothing is left.
//
// Recurring work that needs no lease is a [Job]. Run and RunOnce call the jobs, and run the subscriptions too.
//
// The package decides nothing about a case: every change goes through package txn.
package scheduler

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/node/catalogue"
	"github.com/motcua/motcua/engine/internal/node/clock"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/node/epoch"
	"github.com/motcua/motcua/engine/internal/node/health"
	"github.com/motcua/motcua/engine/internal/node/subscription"
	"github.com/motcua/motcua/engine/internal/node/summary"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/store"
)

// maxParallelCases is how many cases of a district are delivered or corrected at a time,
// so that one commit serves many.
const maxParallelCases = 256

// Config says what a [Scheduler] works with.
type Config struct {
	// Store holds the cases, and the leases and cursors of districts.
	Store store.Store
	// Machines says from when the procedure version of a child case applies.
	Machines *catalogue.Machines
	// Directory lists the districts, and knows which of them do not answer.
	Directory *directory.Directory
	// Districts stores the metadata of registers, and checks that another district answers.
	Districts *directory.Districts
	// ConfigLogs supplies the organisation and calendar of each district.
	ConfigLogs *directory.ConfigLogs
	// Health is told of each round, and of work that fails or lags.
	Health *health.Monitor
	// Clock is the time by which timers fall due.
	Clock *clock.Clock
	// Epochs stops the loop when the store has gone back in time.
	Epochs *epoch.Tracker
	// Cases reads cases, and makes every change to them.
	Cases *txn.Cases
	// Summaries builds the summaries that the scheduler stores.
	Summaries *summary.Summariser
	// Subscriptions is run by the scheduler, and told of commits and of the ends of logs.
	Subscriptions *subscription.Dispatcher
	// Log gets a warning for each child case that cannot be opened.
	Log *slog.Logger
	// InstantDelivery is the same as in [txn.Config].
	InstantDelivery bool
	// LeasePeriod is how long a district's lease lasts.
	LeasePeriod time.Duration
	// Wakeup makes the loop plan a round without waiting for the next poll.
	Wakeup concurrent.Signal
}

// Scheduler does the background work of one node. It is safe for concurrent use.
type Scheduler struct {
	store         store.Store
	directory     *directory.Directory
	districts     *directory.Districts
	configLogs    *directory.ConfigLogs
	health        *health.Monitor
	clock         *clock.Clock
	epochs        *epoch.Tracker
	cases         *txn.Cases
	summaries     *summary.Summariser
	subscriptions *subscription.Dispatcher
	leasePeriod   time.Duration
	wakeup        concurrent.Signal

	id         uuid.UUID // identifies this node as the owner of leases
	workers    districtWorkers
	relay      *Relay
	sweepSlots concurrent.WorkSlots // one for each case whose timers a sweep is firing
	jobs       []Job                // those of AddJob
	wakeAt     atomic.Int64         // when the loop wakes by itself, in Unix microseconds
}

// New returns a scheduler. It starts nothing.
func New(config Config) *Scheduler {
	s := &Scheduler{
		store:         config.Store,
		directory:     config.Directory,
		districts:     config.Districts,
		configLogs:    config.ConfigLogs,
		health:        config.Health,
		clock:         config.Clock,
		epochs:        config.Epochs,
		cases:         config.Cases,
		summaries:     config.Summaries,
		subscriptions: config.Subscriptions,
		leasePeriod:   config.LeasePeriod,
		wakeup:        config.Wakeup,
		id:            uuid.New(),
		sweepSlots:    make(concurrent.WorkSlots, config.Clock.Parallelism(maxFiring)),
		workers: districtWorkers{
			store:         config.Store,
			subscriptions: config.Subscriptions,
			byName:        map[string]*districtWorker{},
		},
	}
	s.relay = newRelay(config, &s.workers)
	return s
}

// Relay returns the courier with which the scheduler delivers messages.
func (s *Scheduler) Relay() *Relay { return s.relay }

// ClearCache drops what the scheduler and the subscriptions know of each district.
func (s *Scheduler) ClearCache() { s.workers.clear() }

// Run does all background work until ctx ends, and returns once that work has stopped. It runs
// the loop, which it restarts whenever the store has gone back in time, and calls each [Job] on a
// goroutine of its own. It also looks for signs of a rollback that neither a commit nor a new connection
// would show.
func (s *Scheduler) Run(ctx context.Context, poll time.Duration) {
	end := s.health.BeginRun()
	defer end()

	var running sync.WaitGroup
	defer running.Wait()
	running.Go(func() { s.epochs.Watch(ctx, poll) })
	for _, job := range s.allJobs() {
		running.Go(func() { s.repeat(ctx, job, poll) })
	}

	for ctx.Err() == nil {
		untilRollback, stop := s.epochs.UntilRolledBack(ctx)
		s.runLoop(untilRollback, poll)
		stop()
		s.workers.clear() // the loop may have made new workers while it stopped
	}
}

// NoteCommit hands a commit of this node to the readers of its district, so that they need not read it back. It wakes
// the loop if the commit gives it work.
func (s *Scheduler) NoteCommit(commit *txn.Committed) {
	hasParent := commit.After.Parent.Case != ""
	var messages []store.Record
	for i := range commit.Entries {
		if IsMessage(&commit.Entries[i], hasParent) || txn.ChangesLinks(&commit.Entries[i]) {
			messages = append(messages, commit.Record(i))
		}
	}

	// The summary reader needs to know only which case has changed, and up to which entry.
	changed := []store.Record{{Case: commit.Case, Seq: commit.After.Seq, Position: commit.Last()}}

	w := s.workers.get(commit.District)
	w.delivery.Progress.AddOwn(commit.First, commit.Last(), messages)
	w.summary.Progress.AddOwn(commit.First, commit.Last(), changed)
	w.subscribers.Feed(commit)
	s.wakeLoop(commit.Wake, len(messages) > 0)
}

// NoteDamage tells the scheduler that the journal of a case cannot be folded. Its next round gives the case a
// provisional summary, by which every node's lists and alerts learn of the damage.
func (s *Scheduler) NoteDamage(key store.Key) { s.workers.get(key.District).noteDamage(key.Case) }
