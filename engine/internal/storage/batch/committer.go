package batch

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/internal/lib/concurrent"
	"github.com/motcua/motcua/engine/store"
)

// retryDelays lists the delays before each retry of a commit that failed with store.ErrUnavailable. If the last retry
// fails too, the callers get the error.
var retryDelays = []time.Duration{0, 50 * time.Millisecond, 500 * time.Millisecond}

const (
	// MaxChanges is the maximum number of changes in one batch. Larger batches take longer and gain nothing.
	MaxChanges = 256
	// maxCommitters is the maximum number of batches that are committed concurrently from one queue.
	maxCommitters = 2
)

// Committer writes changes of cases to the store with group commit: the changes of concurrent callers share one
// transaction. Its batcher collects the changes, and its observe function reports each transaction for monitoring; see
// [NewCommitter]. It is safe for concurrent use.
type Committer struct {
	store              store.Committer
	batcher            doer[store.Change, store.Outcome]
	calls, nanoseconds atomic.Int64 // the number and total duration of calls to store.Commit
	observe            func([]store.Change) (end func(error))
}

// NewCommitter returns a Committer that writes to s. The observe function is for monitoring, and must not be nil. It is
// called before each commit, and the function that it returns is called with the commit's error.
func NewCommitter(s store.Committer, observe func([]store.Change) (end func(error))) *Committer {
	return newCommitter(s, maxCommitters, observe)
}

func newCommitter(s store.Committer, workers int, observe func([]store.Change) (end func(error))) *Committer {
	c := &Committer{store: s, observe: observe}
	c.batcher = &batcher[store.Change, store.Outcome]{
		maxBatch:   MaxChanges,
		maxWorkers: workers,
		minBacklog: minBacklog,
		mixes:      s.MixesDistricts(),
		gathers:    true,
		keys:       changeKeys,
		call: func(ctx context.Context, jobs []*job[store.Change, store.Outcome], isMixed bool) error {
			return commitBatch(ctx, c, jobs, isMixed)
		},
	}
	return c
}

// Totals returns the number of commit calls made to the store so far, and their total duration.
func (c *Committer) Totals() (calls int64, took time.Duration) {
	return c.calls.Load(), time.Duration(c.nanoseconds.Load())
}

// changeKeys returns the keys that a change locks while it is being committed: its case and, if it has one, its command
// id. Another change with one of these keys waits for a later batch, because the two would conflict in one transaction.
func changeKeys(c *store.Change) []batchKey {
	keys := []batchKey{{district: c.Row.District, id: c.Row.Case}}
	if id := c.Command(); id != uuid.Nil {
		keys = append(keys, batchKey{district: c.Row.District, id: id, isCommand: true})
	}
	return keys
}

// Commit writes a change to the store, batched with the changes of concurrent callers, and waits until it is durable.
//
// If Commit returns store.ErrUnavailable, as it does when ctx is done, the change may or may not be committed. Any
// other error is the store's rejection of the change, which Commit does not retry.
func (c *Committer) Commit(ctx context.Context, change store.Change) (store.Outcome, error) {
	outcome, err := c.batcher.do(ctx, change.Row.District, change)
	if err != nil {
		return store.Outcome{}, err
	}
	return outcome, outcome.Err
}

// commitBatch commits the changes of all the jobs in one transaction, and sets each job's result. isMixed means that
// the jobs belong to several districts.
//
// If the store rejects a batch from a single district, one bad change may be the cause. commitBatch then commits each
// change separately, and sets each job's own error.
func commitBatch(ctx context.Context, c *Committer, jobs []*job[store.Change, store.Outcome], isMixed bool) error {
	changes := make([]store.Change, len(jobs))
	for i, j := range jobs {
		changes[i] = j.request
	}

	// Do not retry a batch of several districts, because the healthy districts would wait for one that may be down. If
	// the batch fails, the batcher sends each district separately.
	delays := retryDelays
	if isMixed {
		delays = nil
	}

	outcomes, err := c.commitWithRetry(ctx, changes, delays)
	if err != nil {
		// Do not split the batch if the store is unavailable, because every change would fail again.
		canSplit := !isMixed && len(jobs) > 1
		if !canSplit || errors.Is(err, store.ErrUnavailable) {
			return err
		}
		for i, j := range jobs {
			j.err = commitBatch(ctx, c, jobs[i:i+1], false)
		}
		return nil
	}

	for i, j := range jobs {
		j.result = outcomes[i]
	}
	return nil
}

// commitWithRetry commits a batch of changes. If the store returns ErrUnavailable, it retries once after each of the
// delays, until ctx is done.
//
// Retrying is safe even if an earlier attempt was committed and only the response was lost. The store then reports each
// change as a repeated command, or as a conflict if the change has no command id.
func (c *Committer) commitWithRetry(
	ctx context.Context, changes []store.Change, delays []time.Duration,
) ([]store.Outcome, error) {
	for try := 0; ; try++ {
		outcomes, err := c.commitOnce(ctx, changes)
		if err != nil {
			mayRetry := errors.Is(err, store.ErrUnavailable) && try < len(delays)
			if !mayRetry {
				return nil, err
			}
			if isAwaited := concurrent.Sleep(ctx, delays[try]); !isAwaited {
				return nil, err
			}
			continue
		}

		// Outcomes are matched to changes by position. If the counts differ, every outcome is unknown.
		if len(outcomes) != len(changes) {
			return nil, fmt.Errorf("%w: %d answers to %d changes", store.ErrUnavailable, len(outcomes), len(changes))
		}
		return outcomes, nil
	}
}

// commitOnce makes a single attempt to commit the changes. For monitoring, it reports the attempt to c.observe, and
// adds it to the count and total duration of calls.
func (c *Committer) commitOnce(ctx context.Context, changes []store.Change) ([]store.Outcome, error) {
	// Callers that give up must not interrupt a commit that has started.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), callTimeout)
	defer cancel()

	began := time.Now()
	end := c.observe(changes)
	outcomes, err := c.store.Commit(ctx, changes)
	end(err)

	c.calls.Add(1)
	c.nanoseconds.Add(int64(time.Since(began)))
	return outcomes, err
}
