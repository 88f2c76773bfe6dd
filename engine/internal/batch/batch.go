// Package batch serves the requests of concurrent callers with one call of the store. A [Committer] does that for the
// changes of cases, and a [RowLoader] for reading their rows.
//
// A batch is whatever has queued during the previous call, so a lone caller never waits. A district whose calls are
// slow or fail is batched apart, and holds up no other. The package decides nothing about a change and caches nothing.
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

// callTimeout bounds one call of the store. Stores time out sooner; this is for one that does not.
const callTimeout = 30 * time.Second

// slowCall is how long a call may hold up the districts that are not in it.
const slowCall = 100 * time.Millisecond

// minBacklog is how many requests must be queued to justify a second concurrent call.
const minBacklog = 48

// batcher serves the requests of concurrent callers with one call of the store. It takes the
// requests that are queued and never waits for more, so a lone caller pays nothing for batching.
//
// Requests queue in lanes, and lanes do not wait for each other. If the store mixes districts, they
// share one lane. A district leaves it when a call that it is in is slow or fails, and returns after
// a call that went well. Otherwise each district has its own.
type batcher[Q, A any] struct {
	maxBatch   int  // requests in one call
	maxWorkers int  // concurrent calls of a lane; more than one only under a backlog
	minBacklog int  // queued requests that justify another concurrent call
	mixes      bool // see store.Committer.MixesDistricts
	// keys returns the keys that a request holds while its call runs. A second request with
	// the same key waits for the first. If keys is nil, requests are independent.
	keys func(*Q) []batchKey
	// call sets the result or error of every job, or returns the error of all. Jobs of several
	// districts are then sent again, each district alone. Its context ends when no caller waits any more.
	call func(ctx context.Context, jobs []*job[Q, A], isMixed bool) error

	mu     sync.Mutex
	shared lane[Q, A]
	own    map[string]*lane[Q, A] // by district
	busy   map[batchKey]struct{}
}

// lane is a queue of jobs.
type lane[Q, A any] struct {
	queue      []*job[Q, A]
	running    int  // calls
	isTroubled bool // the last call of its one district did not go well
}

// batchKey identifies a case or a command within a district.
type batchKey struct {
	district  string
	id        uuid.UUID
	isCommand bool
}

// job is one caller's request and, once done is closed, its result.
type job[Q, A any] struct {
	district  string
	request   Q
	result    A
	err       error
	done      chan struct{}
	batch     *batch[Q, A] // nil while the job is queued
	abandoned bool         // its caller no longer waits
}

// batch is a running call.
type batch[Q, A any] struct {
	jobs     []*job[Q, A]
	lanes    []*lane[Q, A] // in which it counts as running
	keys     []batchKey
	isMixed  bool
	isSlow   bool
	waiting  int // callers
	finished bool
	cancel   context.CancelFunc
}

// do queues a request and waits for its result. When ctx ends, the wait stops but the
// request may still be carried out, so its outcome is unknown.
func (b *batcher[Q, A]) do(ctx context.Context, district string, q Q) (A, error) {
	j := &job[Q, A]{district: district, request: q, done: make(chan struct{})}
	b.mu.Lock()
	l := &b.shared
	if !b.mixes || b.own[district] != nil {
		l = b.ownLane(district)
	}
	l.queue = append(l.queue, j)
	b.startWorker(l)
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

// ownLane returns the lane of a district, and makes it if there is none. The caller holds b.mu.
func (b *batcher[Q, A]) ownLane(district string) *lane[Q, A] {
	if b.own == nil {
		b.own = map[string]*lane[Q, A]{}
	}
	if b.own[district] == nil {
		b.own[district] = &lane[Q, A]{}
	}
	return b.own[district]
}

// startWorker starts a worker in a lane if none runs, or if the backlog justifies another. The
// caller holds b.mu.
func (b *batcher[Q, A]) startWorker(l *lane[Q, A]) {
	if len(l.queue) > 0 && (l.running == 0 || l.running < b.maxWorkers && len(l.queue) >= b.minBacklog) {
		l.running++
		go b.work(l)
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
			b.finish(bt, !bt.isSlow)
		}
	}
}

// work runs one batch of a lane, if a queued job is ready.
func (b *batcher[Q, A]) work(l *lane[Q, A]) {
	runtime.Gosched() // let callers that are about to queue join this batch
	b.mu.Lock()
	ctx, bt := b.nextBatch(l)
	if bt == nil {
		l.running--
		b.mu.Unlock()
		return
	}
	b.mu.Unlock()
	slow := time.AfterFunc(slowCall, func() { b.setAside(bt) })
	err := b.call(ctx, bt.jobs, bt.isMixed)
	slow.Stop()
	b.mu.Lock()
	defer b.mu.Unlock()
	if err != nil && bt.isMixed {
		b.sendApart(bt)
	} else {
		for _, j := range bt.jobs {
			j.err = cmp.Or(err, j.err)
			close(j.done)
		}
	}
	// A slow call of several districts has shown that none of them is stuck.
	b.finish(bt, err == nil && (bt.isMixed || !bt.isSlow))
}

// setAside moves a slow call out of the shared lane, into those of its districts.
func (b *batcher[Q, A]) setAside(bt *batch[Q, A]) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if bt.isSlow = true; bt.finished || bt.lanes[0] != &b.shared {
		return
	}
	b.shared.running--
	bt.lanes = nil
	for _, j := range bt.jobs {
		if l := b.ownLane(j.district); !slices.Contains(bt.lanes, l) {
			l.running++
			bt.lanes = append(bt.lanes, l)
		}
	}
	b.leaveSharedLane()
	b.startWorker(&b.shared)
}

// sendApart queues the jobs of a failed call again, first in the lanes of their districts. The
// caller holds b.mu.
func (b *batcher[Q, A]) sendApart(bt *batch[Q, A]) {
	for _, j := range slices.Backward(bt.jobs) {
		l := b.ownLane(j.district)
		j.batch = nil
		l.queue = slices.Insert(l.queue, 0, j)
		l.isTroubled = true
	}
	b.leaveSharedLane()
	for _, j := range bt.jobs {
		b.startWorker(b.own[j.district])
	}
}

// leaveSharedLane moves the queued jobs of districts that have a lane of their own into it. The
// caller holds b.mu.
func (b *batcher[Q, A]) leaveSharedLane() {
	b.shared.queue = slices.DeleteFunc(b.shared.queue, func(j *job[Q, A]) bool {
		l := b.own[j.district]
		if l != nil {
			l.queue = append(l.queue, j)
		}
		return l != nil
	})
}

// finish releases the keys and the lanes of a batch, once, and starts the work that waited for
// them. The caller holds b.mu.
func (b *batcher[Q, A]) finish(bt *batch[Q, A], wentWell bool) {
	if bt.finished {
		return
	}
	bt.finished = true
	bt.cancel()
	for _, k := range bt.keys {
		delete(b.busy, k)
	}
	for _, l := range bt.lanes {
		l.running--
		l.isTroubled = !wentWell && l != &b.shared
	}
	for _, j := range bt.jobs {
		switch l := b.own[j.district]; {
		case l == nil:
		case l.running == 0 && !l.isTroubled && (b.mixes || len(l.queue) == 0):
			b.shared.queue = append(b.shared.queue, l.queue...)
			delete(b.own, j.district)
		default:
			b.startWorker(l)
		}
	}
	b.startWorker(&b.shared)
}

// nextBatch takes the jobs whose keys are free from a lane, in order. A troubled lane drops those
// for which nobody waits, so that they cannot pile up. The caller holds b.mu.
func (b *batcher[Q, A]) nextBatch(l *lane[Q, A]) (ctx context.Context, bt *batch[Q, A]) {
	bt = &batch[Q, A]{lanes: []*lane[Q, A]{l}}
	l.queue = slices.DeleteFunc(l.queue, func(j *job[Q, A]) bool {
		if j.abandoned && l.isTroubled {
			return true
		}
		if len(bt.jobs) == b.maxBatch || !b.reserveKeys(bt, &j.request) {
			return false
		}
		if j.batch = bt; !j.abandoned {
			bt.waiting++
		}
		bt.jobs = append(bt.jobs, j)
		bt.isMixed = bt.isMixed || j.district != bt.jobs[0].district
		return true
	})
	if len(bt.jobs) == 0 {
		return nil, nil
	}
	ctx, bt.cancel = context.WithTimeout(context.Background(), callTimeout)
	return ctx, bt
}

// reserveKeys takes all keys of a request, or none.
func (b *batcher[Q, A]) reserveKeys(bt *batch[Q, A], q *Q) bool {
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
