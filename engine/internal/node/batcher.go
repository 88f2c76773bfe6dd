package node

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// callTimeout bounds one call of the store. Stores time out sooner; this is for one that does not.
const callTimeout = 30 * time.Second

// batcher serves the requests of concurrent callers with one call of the store. It takes the
// requests that are queued and never waits for more, so a lone caller pays nothing for batching.
type batcher[Q, A any] struct {
	maxBatch   int // requests in one call
	maxWorkers int // concurrent calls; more than one only under a backlog
	minBacklog int // queued requests that justify another concurrent call
	// keys returns the keys that a request holds while its call runs. A second request with
	// the same key waits for the first. If keys is nil, requests are independent.
	keys func(*Q) []batchKey
	// call sets the result or error of every job. Its context ends when no caller waits any more.
	call func(ctx context.Context, jobs []*job[Q, A])

	mu      sync.Mutex
	queue   []*job[Q, A]
	running int
	busy    map[batchKey]struct{}
}

// batchKey identifies a case or a command within a district.
type batchKey struct {
	district  string
	id        uuid.UUID
	isCommand bool
}

// job is one caller's request and, once done is closed, its result.
type job[Q, A any] struct {
	request   Q
	result    A
	err       error
	done      chan struct{}
	batch     *batch // nil while the job is queued
	abandoned bool   // its caller no longer waits
}

// batch is a running call.
type batch struct {
	keys     []batchKey
	waiting  int // callers
	finished bool
	cancel   context.CancelFunc
}

// do queues a request and waits for its result. When ctx ends, the wait stops but the
// request is still carried out, so its outcome is unknown.
func (b *batcher[Q, A]) do(ctx context.Context, q Q) (A, error) {
	j := &job[Q, A]{request: q, done: make(chan struct{})}
	b.mu.Lock()
	b.queue = append(b.queue, j)
	b.startWorker()
	b.mu.Unlock()
	select {
	case <-j.done:
		return j.result, j.err
	case <-ctx.Done():
		b.abandon(j)
		var none A
		return none, fmt.Errorf("%w: %w", store.ErrUnavailable, ctx.Err())
	}
}

// startWorker starts a worker if none runs, or if the backlog justifies another. The
// caller holds b.mu.
func (b *batcher[Q, A]) startWorker() {
	if len(b.queue) > 0 && (b.running == 0 || b.running < b.maxWorkers && len(b.queue) >= b.minBacklog) {
		b.running++
		go b.work()
	}
}

// abandon records that a job's caller no longer waits. A batch without waiting callers
// counts as finished, so that a hung call blocks nobody.
func (b *batcher[Q, A]) abandon(j *job[Q, A]) {
	b.mu.Lock()
	defer b.mu.Unlock()
	j.abandoned = true
	if bt := j.batch; bt != nil {
		if bt.waiting--; bt.waiting == 0 {
			b.finish(bt)
			b.startWorker()
		}
	}
}

// finish releases the keys and the worker slot of a batch, once. The caller holds b.mu.
func (b *batcher[Q, A]) finish(bt *batch) {
	if bt.finished {
		return
	}
	bt.finished = true
	b.running--
	for _, k := range bt.keys {
		delete(b.busy, k)
	}
	bt.cancel()
}

// work runs batches until no queued job is ready.
func (b *batcher[Q, A]) work() {
	for {
		runtime.Gosched() // let callers that are about to queue join this batch
		b.mu.Lock()
		ctx, bt, jobs := b.nextBatch()
		if bt == nil {
			b.running--
			b.mu.Unlock()
			return
		}
		b.mu.Unlock()
		b.call(ctx, jobs)
		b.mu.Lock()
		replaced := bt.finished // the batch was abandoned, and another worker has this slot
		b.finish(bt)
		if !replaced {
			b.running++
		}
		b.mu.Unlock()
		for _, j := range jobs {
			close(j.done)
		}
		if replaced {
			return
		}
	}
}

// nextBatch takes the jobs whose keys are free from the queue, in order. The caller holds b.mu.
func (b *batcher[Q, A]) nextBatch() (context.Context, *batch, []*job[Q, A]) {
	bt := &batch{}
	var jobs []*job[Q, A]
	rest := b.queue[:0]
	for i, j := range b.queue {
		if len(jobs) == b.maxBatch {
			rest = append(rest, b.queue[i:]...)
			break
		}
		if !b.claim(bt, &j.request) {
			rest = append(rest, j)
			continue
		}
		j.batch = bt
		if !j.abandoned {
			bt.waiting++
		}
		jobs = append(jobs, j)
	}
	clear(b.queue[len(rest):])
	b.queue = rest
	if len(jobs) == 0 {
		return nil, nil, nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
	bt.cancel = cancel
	return ctx, bt, jobs
}

// claim takes all keys of a request, or none.
func (b *batcher[Q, A]) claim(bt *batch, q *Q) bool {
	if b.keys == nil {
		return true
	}
	keys := b.keys(q)
	for _, k := range keys {
		if _, taken := b.busy[k]; taken {
			return false
		}
	}
	if b.busy == nil {
		b.busy = map[batchKey]struct{}{}
	}
	for _, k := range keys {
		b.busy[k] = struct{}{}
	}
	bt.keys = append(bt.keys, keys...)
	return true
}

// retryDelays are the pauses before a batch with an unknown outcome is sent again. After
// the last retry its callers get the error.
var retryDelays = []time.Duration{0, 50 * time.Millisecond, 500 * time.Millisecond}

// Limits of batching. A larger batch takes longer and gains nothing.
const (
	maxBatchChanges = 256
	maxBatchRows    = 256
	// minBacklog is how many requests must be queued to justify a second concurrent call.
	minBacklog = 48
	// maxCommitters is how many batches of changes are committed at a time under load.
	maxCommitters = 2
)

// committer is the only path on which changes of cases reach the store. It commits the
// changes of concurrent callers in one transaction.
type committer struct {
	store store.Committer
	batcher[store.Change, store.Outcome]
}

func newCommitter(s store.Committer, workers int) *committer {
	c := &committer{store: s}
	c.batcher = batcher[store.Change, store.Outcome]{
		maxBatch: maxBatchChanges, maxWorkers: workers, minBacklog: minBacklog, keys: changeKeys, call: c.commitBatch,
	}
	return c
}

// changeKeys holds back a second change of the same case, or with the same command id,
// until the first is durable. In the same batch it could only conflict.
func changeKeys(c *store.Change) []batchKey {
	keys := []batchKey{{district: c.Row.District, id: c.Row.Case}}
	if id := c.Command(); id != uuid.Nil {
		keys = append(keys, batchKey{district: c.Row.District, id: id, isCommand: true})
	}
	return keys
}

// commit makes a change durable. After store.ErrUnavailable the outcome is unknown; any other
// error means that the change can never succeed. When ctx ends, the change may still be committed.
func (c *committer) commit(ctx context.Context, change store.Change) (store.Outcome, error) {
	out, err := c.do(ctx, change)
	if err == nil {
		err = out.Err
	}
	return out, err
}

// commitBatch commits the changes of jobs. If a reachable store rejects the batch, one
// change may be the cause, so each is sent alone.
func (c *committer) commitBatch(ctx context.Context, jobs []*job[store.Change, store.Outcome]) {
	changes := make([]store.Change, len(jobs))
	for i, j := range jobs {
		changes[i] = j.request
	}
	outs, err := c.commitWithRetry(ctx, changes)
	if err != nil && len(jobs) > 1 && !errors.Is(err, store.ErrUnavailable) {
		for i := range jobs {
			c.commitBatch(ctx, jobs[i:i+1])
		}
		return
	}
	for i, j := range jobs {
		if j.err = err; err == nil {
			j.result = outs[i]
		}
	}
}

// commitWithRetry sends the same batch again when the store's answer is lost, as long as a
// caller waits. Nothing is done twice: a change that had won comes back as a replay, or as
// a conflict if it has no command id.
func (c *committer) commitWithRetry(ctx context.Context, changes []store.Change) ([]store.Outcome, error) {
	for try := 0; ; try++ {
		// Callers that give up must not interrupt a commit that has started.
		callCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), callTimeout)
		outs, err := c.store.Commit(callCtx, changes)
		cancel()
		if err == nil && len(outs) != len(changes) {
			return nil, fmt.Errorf("%w: %d answers to %d changes", store.ErrUnavailable, len(outs), len(changes))
		}
		if err == nil || !errors.Is(err, store.ErrUnavailable) || try == len(retryDelays) || !sleep(ctx, retryDelays[try]) {
			return outs, err
		}
	}
}

// sleep pauses, and reports whether ctx is still alive.
func sleep(ctx context.Context, pause time.Duration) bool {
	t := time.NewTimer(pause)
	defer t.Stop()
	select {
	case <-ctx.Done():
		return false
	case <-t.C:
		return ctx.Err() == nil
	}
}
