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

// callTimeout is how long one call of the store is waited for. Stores give up
// sooner; this is for one that does not.
const callTimeout = 30 * time.Second

// batcher has one call of the store answer what many callers ask at the same
// time. It takes what has queued and never waits for more: alone, a caller
// pays nothing for the others who might have come.
type batcher[Q, A any] struct {
	maxBatch   int // asks in one call
	maxWorkers int // calls under way; more than one only while a backlog waits
	minBacklog int // asks waiting that are worth a further call
	// keys are what an ask has to itself while it is under way: of two asks of
	// one key the second waits for the first. Nil: they do not mind each other.
	keys func(*Q) []batchKey
	// call answers every ask. Its context ends when nobody waits any more.
	call func(ctx context.Context, asked []*job[Q, A])

	mu      sync.Mutex
	queue   []*job[Q, A]
	running int
	busy    map[batchKey]struct{}
}

// batchKey names a case, or a command, of a district.
type batchKey struct {
	district  string
	id        uuid.UUID
	isCommand bool
}

// job is one caller's question and, once done is closed, its answer.
type job[Q, A any] struct {
	request   Q
	result    A
	err       error
	done      chan struct{}
	batch     *batch // the call it is part of; nil while it is queued
	abandoned bool   // its caller has given up
}

// batch is a call under way.
type batch struct {
	keys     []batchKey
	waiting  int // callers
	finished bool
	cancel   context.CancelFunc
}

// do puts a question and waits for its answer. When ctx ends it stops the
// waiting, not the call: the outcome is then unknown.
func (g *batcher[Q, A]) do(ctx context.Context, q Q) (A, error) {
	a := &job[Q, A]{request: q, done: make(chan struct{})}
	g.mu.Lock()
	g.queue = append(g.queue, a)
	g.startWorker()
	g.mu.Unlock()
	select {
	case <-a.done:
		return a.result, a.err
	case <-ctx.Done():
		g.abandon(a)
		var none A
		return none, fmt.Errorf("%w: %w", store.ErrUnavailable, ctx.Err())
	}
}

// startWorker starts a worker if there is one to be had and enough to do.
func (g *batcher[Q, A]) startWorker() {
	if len(g.queue) > 0 && (g.running == 0 || g.running < g.maxWorkers && len(g.queue) >= g.minBacklog) {
		g.running++
		go g.work()
	}
}

// abandon takes a caller away. A call that nobody waits for any more counts as
// over, so that one which hangs holds up nobody.
func (g *batcher[Q, A]) abandon(a *job[Q, A]) {
	g.mu.Lock()
	defer g.mu.Unlock()
	a.abandoned = true
	if f := a.batch; f != nil {
		if f.waiting--; f.waiting == 0 {
			g.finish(f)
			g.startWorker()
		}
	}
}

// finish ends a call's hold on its keys and its place among the workers, once.
func (g *batcher[Q, A]) finish(f *batch) {
	if f.finished {
		return
	}
	f.finished = true
	g.running--
	for _, k := range f.keys {
		delete(g.busy, k)
	}
	f.cancel()
}

// work makes calls as long as there is something to ask.
func (g *batcher[Q, A]) work() {
	for {
		runtime.Gosched() // whoever is about to ask comes along
		g.mu.Lock()
		ctx, f, asked := g.nextBatch()
		if f == nil {
			g.running--
			g.mu.Unlock()
			return
		}
		g.mu.Unlock()
		g.call(ctx, asked)
		g.mu.Lock()
		given := f.finished // another has taken this worker's place
		g.finish(f)
		if !given {
			g.running++
		}
		g.mu.Unlock()
		for _, a := range asked {
			close(a.done)
		}
		if given {
			return
		}
	}
}

// nextBatch takes from the queue what may go now, in order.
func (g *batcher[Q, A]) nextBatch() (context.Context, *batch, []*job[Q, A]) {
	f := &batch{}
	var asked []*job[Q, A]
	rest := g.queue[:0]
	for i, a := range g.queue {
		if len(asked) == g.maxBatch {
			rest = append(rest, g.queue[i:]...)
			break
		}
		if !g.claim(f, &a.request) {
			rest = append(rest, a)
			continue
		}
		a.batch = f
		if !a.abandoned {
			f.waiting++
		}
		asked = append(asked, a)
	}
	clear(g.queue[len(rest):])
	g.queue = rest
	if len(asked) == 0 {
		return nil, nil, nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
	f.cancel = cancel
	return ctx, f, asked
}

// claim takes the keys of an ask, all or none.
func (g *batcher[Q, A]) claim(f *batch, q *Q) bool {
	if g.keys == nil {
		return true
	}
	keys := g.keys(q)
	for _, k := range keys {
		if _, taken := g.busy[k]; taken {
			return false
		}
	}
	if g.busy == nil {
		g.busy = map[batchKey]struct{}{}
	}
	for _, k := range keys {
		g.busy[k] = struct{}{}
	}
	f.keys = append(f.keys, keys...)
	return true
}

// retryDelays are the pauses after which a batch whose outcome is unknown is sent
// again before its callers are told so.
var retryDelays = []time.Duration{0, 50 * time.Millisecond, 500 * time.Millisecond}

// Bounds of a batch. Beyond them a batch takes longer and gains nothing.
const (
	maxBatchChanges = 256
	maxBatchRows    = 256
	// minBacklog is how many must wait before a second call is worth its commit.
	minBacklog = 48
	// maxCommitters is how many batches of changes are committed at a time under load.
	maxCommitters = 2
)

// committer is the one way in which changes of cases reach the store: those of
// all callers who are there at the time in one transaction.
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

// changeKeys hold back a second change of a case, or under a command id, until
// the first is durable: in one batch with it it could only conflict.
func changeKeys(c *store.Change) []batchKey {
	keys := []batchKey{{district: c.Row.District, id: c.Row.Case}}
	if id := c.Command(); id != uuid.Nil {
		keys = append(keys, batchKey{district: c.Row.District, id: id, isCommand: true})
	}
	return keys
}

// commit makes a change durable, or says why not. An error is
// store.ErrUnavailable (the outcome is unknown), or says that this change can
// never win. When ctx ends the change may still be made.
func (c *committer) commit(ctx context.Context, change store.Change) (store.Outcome, error) {
	out, err := c.do(ctx, change)
	if err == nil {
		err = out.Err
	}
	return out, err
}

// commitBatch commits a batch. When the store says that it cannot take the batch, and
// not because it is away, one change may be to blame: each is sent alone.
func (c *committer) commitBatch(ctx context.Context, asked []*job[store.Change, store.Outcome]) {
	changes := make([]store.Change, len(asked))
	for i, a := range asked {
		changes[i] = a.request
	}
	outs, err := c.commitWithRetry(ctx, changes)
	if err != nil && len(asked) > 1 && !errors.Is(err, store.ErrUnavailable) {
		for i := range asked {
			c.commitBatch(ctx, asked[i:i+1])
		}
		return
	}
	for i, a := range asked {
		if a.err = err; err == nil {
			a.result = outs[i]
		}
	}
}

// commitWithRetry commits, and when the store's answer is lost sends the very same
// batch again, as long as somebody waits: what had won is then a replay, or a
// conflict if no command made it, so nothing is done twice.
func (c *committer) commitWithRetry(ctx context.Context, changes []store.Change) ([]store.Outcome, error) {
	for try := 0; ; try++ {
		// Whoever gives up ends the waiting, not what was begun.
		one, cancel := context.WithTimeout(context.WithoutCancel(ctx), callTimeout)
		outs, err := c.store.Commit(one, changes)
		cancel()
		if err == nil && len(outs) != len(changes) {
			return nil, fmt.Errorf("%w: %d answers to %d changes", store.ErrUnavailable, len(outs), len(changes))
		}
		if err == nil || !errors.Is(err, store.ErrUnavailable) || try == len(retryDelays) || !sleep(ctx, retryDelays[try]) {
			return outs, err
		}
	}
}

// sleep waits, and reports whether it could to the end.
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
