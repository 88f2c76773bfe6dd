package subscription

import (
	"maps"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/internal/concurrent"
)

const (
	// maxHandlers is how many cases a subscription handles at a time, not counting those that have
	// taken longer than concurrent.Timeout.
	maxHandlers = 32
	// maxQueueDelay is how long a case waits for those before it, until it is handled beside them.
	maxQueueDelay = 5 * time.Millisecond
)

// handlerPool runs the tasks of one subscription in order of arrival. Quick tasks follow each other on one
// goroutine, which costs half as much as a goroutine each and leaves the other processors to commands.
// Once a task has waited for maxQueueDelay, more goroutines join.
//
// The zero value is ready for use. It is safe for concurrent use, and has no goroutine while it has no task.
type handlerPool struct {
	mu        sync.Mutex
	queue     []queuedTask
	workers   map[*poolWorker]struct{} // those that count towards maxHandlers
	isWatched bool                     // a call of reinforce is to come
}

type queuedTask struct {
	run   func()
	since time.Time
}

// poolWorker is a goroutine of a pool. since is when it took its task.
type poolWorker struct{ since time.Time }

// add queues a task, which may end its goroutine.
func (p *handlerPool) add(task func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.queue = append(p.queue, queuedTask{task, time.Now()})
	if len(p.workers) == 0 {
		p.startWorker()
	}
	if !p.isWatched {
		p.isWatched = true
		time.AfterFunc(maxQueueDelay, p.reinforce)
	}
}

// reinforce starts workers, up to maxHandlers, if a task has waited too long. It calls itself again later as long as
// any task waits.
func (p *handlerPool) reinforce() {
	p.mu.Lock()
	defer p.mu.Unlock()

	p.isWatched = len(p.queue) > 0
	if !p.isWatched {
		return
	}
	// The task for which this call was timed may have started, so that the oldest one left has not waited long enough.
	if remaining := maxQueueDelay - time.Since(p.queue[0].since); remaining > 0 {
		time.AfterFunc(remaining, p.reinforce)
		return
	}

	// Slow workers stop counting, so that handlers which hang cannot take up the whole pool.
	isSlow := func(w *poolWorker, _ struct{}) bool { return time.Since(w.since) > concurrent.Timeout }
	maps.DeleteFunc(p.workers, isSlow)
	for range min(len(p.queue), maxHandlers-len(p.workers)) {
		p.startWorker()
	}
	time.AfterFunc(maxQueueDelay, p.reinforce)
}

// startWorker starts a goroutine that runs tasks. The caller holds p.mu.
func (p *handlerPool) startWorker() {
	if p.workers == nil {
		p.workers = map[*poolWorker]struct{}{}
	}
	w := &poolWorker{since: time.Now()}
	p.workers[w] = struct{}{}

	go func() {
		for task := p.next(w); task != nil; task = p.next(w) {
			task()
		}
	}()
}

// next returns the next task of a worker, or nil if it must end: nothing waits, or it was slow and no
// longer counts.
func (p *handlerPool) next(w *poolWorker) func() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if _, counts := p.workers[w]; !counts || len(p.queue) == 0 {
		delete(p.workers, w)
		return nil
	}

	task := p.queue[0].run
	p.queue[0] = queuedTask{} // so that the array does not keep the task alive
	p.queue = p.queue[1:]
	w.since = time.Now()
	return task
}

// wakePause is the least time between two wakings of a subscription.
const wakePause = 10 * time.Millisecond

// pacer lets the readers of one subscription go on together, at most once in a wakePause. So a lone entry is
// handled at once, and a stream of them in bursts, which is far cheaper.
//
// The zero value is ready for use. It is safe for concurrent use.
type pacer struct {
	mu     sync.Mutex
	latest time.Time // the last waking, or the one that is to come
}

// delay returns how long a reader must wait for the next waking.
func (p *pacer) delay() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()

	// If a waking is to come, the reader joins it. Otherwise it sets the next one.
	now := time.Now()
	if !p.latest.After(now) {
		restOfPause := max(0, wakePause-now.Sub(p.latest))
		p.latest = now.Add(restOfPause)
	}
	return p.latest.Sub(now)
}
