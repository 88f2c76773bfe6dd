// Package scheduler does the engine's background work, such as firing timers and delivering messages between parent and
// child cases. The engine's Run and RunOnce methods call it. Queries reuse its [Relay] to deliver pending messages in
// memory.
//
// [Scheduler.Run] works in rounds. Each round finds the districts that have work, and starts one pass over each without
// waiting for it. A pass has these steps:
//
//   - apply configuration changes to cases (correct.go);
//   - open child cases that had to wait for their district (deferred.go);
//   - fire the timers that are due (sweep.go);
//   - deliver messages between cases (deliver.go);
//   - update the stored case summaries (summarise.go).
//
// Several nodes can share a store. A lease ensures that only one node's loop works in a district at a time.
// [Scheduler.RunOnce] does the same work without leases, and returns when nothing is left.
//
// Other recurring work is registered as a [Job]. Run and RunOnce call the jobs, and also run the subscriptions.
//
// This package contains no rules about cases: every change goes through package txn.
package scheduler

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/internal/lib/concurrent"
	"github.com/motcua/motcua/engine/internal/runtime/subscription"
	"github.com/motcua/motcua/engine/internal/runtime/summary"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/store"
)

// maxParallelCases is how many cases of one district are processed at once when delivering messages or applying a
// configuration change. Concurrent changes are batched, so one commit serves many cases.
const maxParallelCases = 256

// Config holds the dependencies and settings of a [Scheduler].
type Config struct {
	// The scheduler works with the same components as the dispatcher that it runs.
	subscription.Config
	// Summaries builds the summaries that the scheduler stores.
	Summaries *summary.Summariser
	// Subscriptions delivers journal entries to subscribers. The scheduler runs it, and tells it about new entries.
	Subscriptions *subscription.Dispatcher
	// Log gets a warning for each child case that cannot be opened.
	Log *slog.Logger
	// InstantDelivery makes each message between cases arrive at the time when it was sent. It is set for queries,
	// which simulate delivery in memory.
	InstantDelivery bool
	// LeasePeriod is how long a district's lease lasts.
	LeasePeriod time.Duration
}

// Scheduler does the background work of one engine instance, such as firing timers and delivering messages between
// cases. It is safe for concurrent use.
type Scheduler struct {
	Config

	id         uuid.UUID // identifies this instance as the owner of leases
	workers    districtWorkers
	relay      *Relay
	sweepSlots concurrent.WorkSlots // limits how many cases have their timers fired at once
	jobs       []Job                // registered with AddJob
	wakeAt     atomic.Int64         // when the loop will next wake by itself, in Unix microseconds
}

// New returns a Scheduler. No background work starts until [Scheduler.Run] or [Scheduler.RunOnce] is called.
func New(config Config) *Scheduler {
	s := &Scheduler{
		Config:     config,
		id:         uuid.New(),
		sweepSlots: make(concurrent.WorkSlots, config.Clock.Parallelism(maxFiring)),
		workers: districtWorkers{
			store:         config.Store,
			subscriptions: config.Subscriptions,
			byName:        map[string]*districtWorker{},
		},
	}
	s.relay = &Relay{Config: config, workers: &s.workers}
	return s
}

// Relay returns the [Relay] that the scheduler uses to deliver messages between cases.
func (s *Scheduler) Relay() *Relay { return s.relay }

// ClearCache discards the in-memory state, such as read positions, that the scheduler and the subscriptions keep for
// each district.
func (s *Scheduler) ClearCache() { s.workers.clear() }

// Run does all background work until ctx ends, and returns once that work has stopped. It fires timers, delivers
// messages between cases, and calls each [Job] on its own goroutine. The poll parameter is the usual interval between
// checks for new work.
//
// Run also watches for a rollback of the database, such as a restore from backup. After a rollback, it discards its
// state for each district and restarts its loop.
func (s *Scheduler) Run(ctx context.Context, poll time.Duration) {
	end := s.Health.BeginRun()
	defer end()

	var running sync.WaitGroup
	defer running.Wait()
	running.Go(func() { s.Epochs.Watch(ctx, poll) })
	for _, job := range s.allJobs() {
		running.Go(func() { s.repeat(ctx, job, poll) })
	}

	for ctx.Err() == nil {
		untilRollback, stop := s.Epochs.UntilRolledBack(ctx)
		s.runLoop(untilRollback, poll)
		stop()
		s.workers.clear() // the loop may have created new workers while it was stopping
	}
}

// NoteCommit is called after each commit that this process makes. It passes the new entries to message delivery,
// summary updates and subscriptions, so that they need not read the entries back from the store. It wakes the
// background loop if the commit contains a message for another case, or sets a timer that is due soon.
func (s *Scheduler) NoteCommit(commit *txn.Committed) {
	hasParent := commit.After.Parent.Case != ""
	var messages []store.Record
	for i := range commit.Entries {
		if IsMessage(&commit.Entries[i], hasParent) || txn.ChangesLinks(&commit.Entries[i]) {
			messages = append(messages, commit.Record(i))
		}
	}

	// Updating a summary needs only the case and its last entry, not the contents of the entries.
	changed := []store.Record{{Case: commit.Case, Seq: commit.After.Seq, Position: commit.Last()}}

	w := s.workers.get(commit.District)
	w.delivery.Progress.AddOwn(commit.First, commit.Last(), messages)
	w.summary.Progress.AddOwn(commit.First, commit.Last(), changed)
	w.subscribers.Feed(commit)
	s.wakeLoop(commit.Wake, len(messages) > 0)
}

// NoteDamage tells the scheduler that a case's journal is damaged and cannot be replayed. The scheduler's next round
// stores a provisional summary for the case, so that lists and alerts in every process show the damage.
func (s *Scheduler) NoteDamage(key store.Key) { s.workers.get(key.District).noteDamage(key.Case) }
