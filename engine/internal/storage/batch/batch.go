// Package batch combines the requests of concurrent callers into single calls to the store. Package txn uses a
// [Committer] to write changes to cases, and a [Loader] to read cases.
//
// A batch consists of the requests that were queued during the previous call, so a lone caller never waits for a batch
// to fill. A commit of a few concurrent callers may wait briefly; see gather.go. A district whose calls are slow or fail
// gets separate batches, so that it does not delay other districts. The package neither validates changes nor caches
// anything.
package batch

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// callTimeout limits one call to the store. It is a safety net: a store normally times out sooner by itself.
const callTimeout = 30 * time.Second

// slowCall is how long a batched call to the store may hold up the queue that districts share. After that, other
// districts' requests are sent without waiting for it.
const slowCall = 100 * time.Millisecond

// minBacklog is how many requests must be queued before a second concurrent call is started.
const minBacklog = 48

// batcher combines the requests of concurrent callers into single calls to the store. Q is the type of a request, and A
// the type of its result. A batch takes the requests that are already queued, so batching adds no delay for a lone
// caller.
//
// Requests wait in independent queues, called lanes. If the store can serve several districts in one call, the
// districts share one lane. A district moves to its own lane when its call is slow, or when a call that it shares with
// other districts fails. It moves back after a successful call. With any other store, each district always has its own
// lane.
type batcher[Q, A any] struct {
	maxBatch   int  // maximum requests per call
	maxWorkers int  // maximum concurrent calls per lane
	minBacklog int  // queue length at which a lane starts another concurrent call
	mixes      bool // see store.Committer.MixesDistricts
	gathers    bool // the shared lane waits for returning callers; see gather.go
	// keys returns the keys that a request locks while its call runs. A later request with one of the same keys waits
	// for that call. If keys is nil, requests never wait for each other.
	keys func(*Q) []batchKey
	// call sends one batch to the store. It either sets the result or error of each job, or returns an error for the
	// whole batch. isMixed means that the jobs belong to several districts; if such a batch fails, each district's jobs
	// are sent again separately. The context is cancelled when all callers have stopped waiting.
	call func(ctx context.Context, jobs []*job[Q, A], isMixed bool) error

	mu     sync.Mutex
	shared lane[Q, A]
	own    map[string]*lane[Q, A] // by district
	busy   map[batchKey]struct{}
}

// doer is the part of batcher that [Committer] and [Loader] use. They hold this interface instead of the generic type
// to shorten builds, because Go recompiles the methods of a generic field in every importing package.
type doer[Q, A any] interface {
	do(ctx context.Context, district string, request Q) (A, error)
}

// lane is a queue of jobs that wait to be sent to the store. It is either shared by many districts or belongs to one.
type lane[Q, A any] struct {
	queue      []*job[Q, A]
	running    int  // number of calls in progress
	isTroubled bool // the last call was slow or failed; never set on the shared lane
	// expected is the number of jobs for which the next batch waits, until the timer patience fires.
	expected  int
	patience  *time.Timer
	busyCalls int // how many calls in a row have succeeded while the lane had several callers
}

// batchKey identifies a case or a command within a district. Two requests with the same key would conflict, so they are
// never sent to the store at the same time.
type batchKey struct {
	district  string
	id        uuid.UUID
	isCommand bool
}

// job is one caller's request. Its result and err fields are valid once the done channel is closed.
type job[Q, A any] struct {
	district  string
	request   Q
	result    A
	err       error
	done      chan struct{}
	batch     *batch[Q, A] // nil while the job is queued
	abandoned bool         // the caller has stopped waiting
}

// batch is a group of requests (jobs) that are being sent to the store in one call. Its keys name the cases and
// commands that the jobs use, and no other batch may use those until this one has finished. A batch is mixed if its
// jobs belong to several districts, and slow once it has run for longer than slowCall.
type batch[Q, A any] struct {
	jobs     []*job[Q, A]
	lanes    []*lane[Q, A] // the job queues that count this batch as one of their running calls
	keys     []batchKey
	isMixed  bool
	isSlow   bool
	waiting  int // number of callers still waiting for a result
	finished bool
	cancel   context.CancelFunc
}

// do queues a request for the next batch, and waits for its result. If ctx is done first, do returns
// store.ErrUnavailable. The request may then still be carried out, so its outcome is unknown.
func (b *batcher[Q, A]) do(ctx context.Context, district string, request Q) (A, error) {
	j := &job[Q, A]{district: district, request: request, done: make(chan struct{})}
	b.enqueue(j)

	select {
	case <-j.done:
		return j.result, j.err
	case <-ctx.Done():
		b.abandon(j)
		var none A
		return none, fmt.Errorf("%w: %w", store.ErrUnavailable, ctx.Err())
	}
}

// enqueue adds a job to its district's own lane, or to the lane that districts share. It starts a worker for that lane
// if necessary.
func (b *batcher[Q, A]) enqueue(j *job[Q, A]) {
	b.mu.Lock()
	defer b.mu.Unlock()

	lane := &b.shared
	if !b.mixes || b.own[j.district] != nil {
		lane = b.ownLane(j.district)
	}
	lane.queue = append(lane.queue, j)
	b.startWorker(lane)
}

// ownLane returns the job queue that is reserved for one district, creating it if necessary. The caller must hold b.mu.
func (b *batcher[Q, A]) ownLane(district string) *lane[Q, A] {
	if b.own == nil {
		b.own = map[string]*lane[Q, A]{}
	}
	if b.own[district] == nil {
		b.own[district] = &lane[Q, A]{}
	}
	return b.own[district]
}

// startWorker starts a goroutine to send the next batch from the lane's queue, if one is needed. That is so if jobs are
// queued and no call is running, or if the queue is long enough to justify another concurrent call. The caller must
// hold b.mu.
func (b *batcher[Q, A]) startWorker(lane *lane[Q, A]) {
	if len(lane.queue) == 0 || len(lane.queue) < lane.expected {
		return
	}
	lane.stopExpecting()

	isIdle := lane.running == 0
	needsAnother := lane.running < b.maxWorkers && len(lane.queue) >= b.minBacklog
	if isIdle || needsAnother {
		lane.running++
		go b.work(lane)
	}
}

// abandon records that a job's caller has stopped waiting for the result. Once all callers of a running batch have
// stopped waiting, the batch is treated as finished, so that a hung call to the store does not block later jobs.
func (b *batcher[Q, A]) abandon(j *job[Q, A]) {
	b.mu.Lock()
	defer b.mu.Unlock()

	j.abandoned = true
	batch := j.batch
	if batch == nil {
		return // still queued; nextBatch will send or drop the job
	}

	batch.waiting--
	if batch.waiting == 0 {
		b.finish(batch, !batch.isSlow)
	}
}

// work takes one batch of jobs from the lane's queue, sends it to the store, and gives the callers their results. It
// runs in its own goroutine. It does not loop, because finish starts a new worker for the next batch.
func (b *batcher[Q, A]) work(lane *lane[Q, A]) {
	runtime.Gosched() // let callers that are about to queue join this batch

	b.mu.Lock()
	ctx, batch := b.nextBatch(lane)
	// There is no batch if the queue has been emptied in the meantime, or if running calls have locked the cases or
	// commands of all queued jobs.
	if batch == nil {
		lane.running--
		b.mu.Unlock()
		return
	}
	b.mu.Unlock()

	slowTimer := time.AfterFunc(slowCall, func() { b.setAside(batch) })
	began := time.Now()
	err := b.call(ctx, batch.jobs, batch.isMixed)
	took := time.Since(began)
	slowTimer.Stop()

	b.mu.Lock()
	defer b.mu.Unlock()
	failed := err != nil
	if failed && batch.isMixed { // one district may be the cause, and the others must not fail with it
		b.sendApart(batch)
	} else {
		for _, j := range batch.jobs {
			j.err = cmp.Or(err, j.err)
			close(j.done)
		}
	}

	if b.gathers && lane == &b.shared {
		b.expectReturns(len(batch.jobs), took, !failed && !batch.isSlow)
	}

	// Districts normally share a queue, but a slow or failing district is isolated in its own. An isolated district
	// stays there if the call failed, or if it was slow and served only one district. A slow call for several districts
	// is forgiven, because its success shows that none of them is stuck.
	wasSlowAlone := batch.isSlow && !batch.isMixed
	b.finish(batch, !failed && !wasSlowAlone)
}

// setAside keeps a slow batch from delaying other districts. It is called when the batch has run for longer than
// slowCall. If the batch came from the lane that districts share, each district in the batch gets its own lane. The
// shared lane can then start its next batch.
func (b *batcher[Q, A]) setAside(batch *batch[Q, A]) {
	b.mu.Lock()
	defer b.mu.Unlock()

	batch.isSlow = true
	// The batch may have finished already, if the timer fired just as the call returned or all callers have given up. A
	// batch in a district's own lane is already isolated.
	if batch.finished || batch.lanes[0] != &b.shared {
		return
	}

	b.shared.running--
	batch.lanes = nil
	for _, j := range batch.jobs {
		lane := b.ownLane(j.district)
		if !slices.Contains(batch.lanes, lane) {
			lane.running++
			batch.lanes = append(batch.lanes, lane)
		}
	}

	b.leaveSharedLane()
	b.startWorker(&b.shared)
}

// sendApart requeues the jobs of a failed batch that covered several districts. Each job goes to the front of its
// district's own lane, so that one failing district cannot make the others fail again. The caller must hold b.mu.
func (b *batcher[Q, A]) sendApart(batch *batch[Q, A]) {
	for _, j := range slices.Backward(batch.jobs) { // go backwards, so that inserting at the front keeps the order
		lane := b.ownLane(j.district)
		j.batch = nil
		lane.queue = slices.Insert(lane.queue, 0, j)
		lane.isTroubled = true
	}

	b.leaveSharedLane()
	for _, j := range batch.jobs {
		b.startWorker(b.own[j.district])
	}
}

// leaveSharedLane moves waiting jobs out of the lane that districts share, if their district has a lane of its own. It
// is called after the districts of a slow or failed batch have been given their own lanes. The caller must hold b.mu.
func (b *batcher[Q, A]) leaveSharedLane() {
	b.shared.queue = slices.DeleteFunc(b.shared.queue, func(j *job[Q, A]) bool {
		lane := b.own[j.district]
		if lane == nil {
			return false
		}
		lane.queue = append(lane.queue, j)
		return true
	})
}

// finish cleans up after a call to the store. It unlocks the batch's cases and commands, and starts workers for the
// jobs that were waiting. Calling finish again for the same batch does nothing. The caller must hold b.mu.
//
// A slow or failing district is isolated in its own lane. If the batch came from such a lane, the district can leave it
// only if wentWell is true.
func (b *batcher[Q, A]) finish(batch *batch[Q, A], wentWell bool) {
	if batch.finished { // both abandon and work may finish the same batch
		return
	}
	batch.finished = true
	batch.cancel()

	for _, key := range batch.keys {
		delete(b.busy, key)
	}
	for _, lane := range batch.lanes {
		lane.running--
		// isTroubled keeps a district in its own lane, so it has no meaning for the shared lane.
		lane.isTroubled = !wentWell && lane != &b.shared
	}

	for _, j := range batch.jobs {
		b.resumeOwnLane(j.district)
	}
	b.startWorker(&b.shared)
}

// resumeOwnLane is called for each district of a finished batch. A district's jobs wait either in a shared lane or in a
// lane of its own. resumeOwnLane acts only in the second case.
//
// If the district's lane is idle and healthy, it is removed and its jobs move to the shared lane. Otherwise its next
// batch is started when possible. The caller must hold b.mu.
func (b *batcher[Q, A]) resumeOwnLane(district string) {
	lane := b.own[district]
	if lane == nil {
		return
	}

	// If the store cannot mix districts, jobs must not move to the shared lane, so remove only an empty lane.
	isAtRest := lane.running == 0 && !lane.isTroubled
	canMoveQueue := b.mixes || len(lane.queue) == 0
	if isAtRest && canMoveQueue {
		b.shared.queue = append(b.shared.queue, lane.queue...)
		delete(b.own, district)
		return
	}
	b.startWorker(lane)
}

// nextBatch removes up to maxBatch jobs from a lane, in order, and returns them as a batch with a context for the call
// to the store. A job stays queued while another job is using its case or command id. The batch is nil if no job is
// ready. The caller must hold b.mu.
//
// If the lane's last call was slow or failed, nextBatch also discards jobs whose callers have stopped waiting, so that
// they cannot pile up.
func (b *batcher[Q, A]) nextBatch(from *lane[Q, A]) (ctx context.Context, next *batch[Q, A]) {
	next = &batch[Q, A]{lanes: []*lane[Q, A]{from}}
	from.queue = slices.DeleteFunc(from.queue, func(j *job[Q, A]) (leavesQueue bool) {
		// Normally a job is sent even if its caller has stopped waiting. Dropping it is safe too, because the caller
		// was told that the outcome is unknown.
		if j.abandoned && from.isTroubled {
			return true
		}
		if len(next.jobs) == b.maxBatch {
			return false
		}
		if !b.reserveKeys(next, &j.request) {
			return false
		}
		next.add(j)
		return true
	})
	if len(next.jobs) == 0 {
		return nil, nil
	}

	// The call serves several callers, so it cannot use the context of any one of them.
	ctx, next.cancel = context.WithTimeout(context.Background(), callTimeout)
	return ctx, next
}

func (b *batch[Q, A]) add(j *job[Q, A]) {
	j.batch = b
	b.jobs = append(b.jobs, j)
	if !j.abandoned {
		b.waiting++
	}
	if j.district != b.jobs[0].district {
		b.isMixed = true
	}
}

// reserveKeys locks the case and the command id that a request uses, so that no conflicting request is sent until the
// batch finishes. If either is already locked, it locks nothing and returns false, and the request must wait for a
// later batch. The caller must hold b.mu.
func (b *batcher[Q, A]) reserveKeys(batch *batch[Q, A], request *Q) bool {
	if b.keys == nil {
		return true
	}

	keys := b.keys(request)
	for _, key := range keys {
		if _, taken := b.busy[key]; taken {
			return false
		}
	}

	if b.busy == nil {
		b.busy = map[batchKey]struct{}{}
	}
	for _, key := range keys {
		b.busy[key] = struct{}{}
	}
	batch.keys = append(batch.keys, keys...)
	return true
}
