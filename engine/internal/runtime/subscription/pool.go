package subscription

import (
	"maps"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/internal/lib/concurrent"
)

const (
	// maxHandlers is the maximum number of cases that one subscription handles concurrently. A case that has taken
	// longer than concurrent.Timeout no longer counts towards this limit.
	maxHandlers = 32
	// maxQueueDelay is how long a case may wait in a handlerPool's queue before the pool starts more goroutines.
	maxQueueDelay = 5 * time.Millisecond
)

// handlerPool is a goroutine pool that runs one subscription's tasks, starting them in order of arrival. Quick tasks
// run one after another on a single goroutine. That costs half as much as a goroutine per task, and leaves the other
// processors free for commands. If a task has waited for maxQueueDelay, the pool starts more goroutines.
//
// The zero value is ready for use, and it is safe for concurrent use. An idle pool has no goroutines.
type handlerPool struct {
	mu        sync.Mutex
	queue     []queuedTask
	workers   map[*poolWorker]struct{} // the workers that count towards maxHandlers
	isWatched bool                     // a call to reinforce is scheduled
}

type queuedTask struct {
	run   func()
	since time.Time
}

// poolWorker represents one goroutine of a handlerPool. It records when the goroutine started its current task.
type poolWorker struct{ since time.Time }

// add queues a task to run on one of the pool's goroutines, and returns without waiting. The pool keeps working even if
// the task hangs or calls runtime.Goexit.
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

// reinforce adds goroutines to the pool, up to maxHandlers, if the oldest queued task has waited for maxQueueDelay. It
// is called by a timer, and reschedules itself for as long as tasks are queued.
func (p *handlerPool) reinforce() {
	p.mu.Lock()
	defer p.mu.Unlock()

	p.isWatched = len(p.queue) > 0
	if !p.isWatched {
		return
	}
	// The task that set this timer may have started already, and the oldest remaining task may not have waited long
	// enough.
	if remaining := maxQueueDelay - time.Since(p.queue[0].since); remaining > 0 {
		time.AfterFunc(remaining, p.reinforce)
		return
	}

	// Stop counting slow workers, so that handlers that hang cannot fill the pool.
	isSlow := func(w *poolWorker, _ struct{}) bool { return time.Since(w.since) > concurrent.Timeout }
	maps.DeleteFunc(p.workers, isSlow)
	for range min(len(p.queue), maxHandlers-len(p.workers)) {
		p.startWorker()
	}
	time.AfterFunc(maxQueueDelay, p.reinforce)
}

// startWorker starts a goroutine that runs queued tasks until [handlerPool.next] returns nil. The caller must hold
// p.mu.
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

// next removes the oldest task from the queue, and returns it for worker w to run. It returns nil if the worker should
// exit. That happens if the queue is empty, or if the pool dropped the worker because its last task took too long.
func (p *handlerPool) next(w *poolWorker) func() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if _, counts := p.workers[w]; !counts || len(p.queue) == 0 {
		delete(p.workers, w)
		return nil
	}

	task := p.queue[0].run
	p.queue[0] = queuedTask{} // let the garbage collector free the task
	p.queue = p.queue[1:]
	w.since = time.Now()
	return task
}

// wakePause is the minimum interval between the wakeups that a pacer allows.
const wakePause = 10 * time.Millisecond

// pacer limits how often a subscription wakes up to read new entries. The subscription's readers in all districts wake
// together, at most once per wakePause. A single entry is thus handled at once, while a steady stream is handled in
// batches, which is far cheaper.
//
// The zero value is ready for use, and it is safe for concurrent use.
type pacer struct {
	mu     sync.Mutex
	latest time.Time // the time of the last wakeup, or of the next if one is scheduled
}

// delay returns how long the caller must sleep before it reads new entries, so that wakeups are at least wakePause
// apart. It returns 0 if the last wakeup was long enough ago. Callers that arrive during the same pause all wake at the
// same time.
func (p *pacer) delay() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()

	// Schedule a wakeup, unless there is already one in the future.
	now := time.Now()
	if !p.latest.After(now) {
		restOfPause := max(0, wakePause-now.Sub(p.latest))
		p.latest = now.Add(restOfPause)
	}
	return p.latest.Sub(now)
}
