package task

import (
	"context"
	"errors"
	"maps"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/lib/concurrent"
	"github.com/motcua/motcua/engine/internal/runtime/clock"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/runtime/health"
	"github.com/motcua/motcua/engine/internal/runtime/subscription"
)

const (
	// maxParallel is how many tasks are leased or tidied up at once.
	maxParallel = 32
	// idlePolls is the number of polls between two scans by an engine that has no workers, and has seen no tasks.
	idlePolls = 30
	// scanShare limits scanning to about one part in this many of the time, however long the queue is.
	scanShare = 20
	// leaseRenewals is how often a handler's lease is renewed in each lease period.
	leaseRenewals = 3
)

// Attempt is one run of a task by a handler in this process.
type Attempt struct {
	subscription.Delivery
	// Number is the attempt that the run uses if it fails, counted from 1.
	Number int
	// Commit is the context in which to commit the result. It outlasts the handler's context, so that a finished task
	// is not thrown away, and ends when the engine stops waiting for the handler.
	Commit context.Context
}

// Handler performs a task, and commits its result. It returns false and nil if the case no longer waits for the task.
type Handler func(context.Context, Attempt) (isCommitted bool, err error)

// errCommitted is the outcome of a run whose result is in the journal.
var errCommitted = errors.New("the result was committed")

// worker runs the handler of one task in this process.
type worker struct {
	name     string
	handle   Handler
	slots    chan struct{} // one place for each handler that may run at once
	backlog  backlog
	wakeup   concurrent.Signal // raised when the backlog has grown
	running  concurrent.Map    // the store.Key of each case that is being leased or run
	failures health.FailureLog
}

// Work registers handle as the worker of the named task. At most limit calls of handle run at once.
func (q *Queue) Work(ctx context.Context, name string, limit int, handle Handler) error {
	if _, err := q.feed(ctx, name); err != nil {
		return err
	}

	q.mu.Lock()
	defer q.mu.Unlock()
	if q.workers[name] != nil {
		return errs.New(errs.ErrConflict, "the task “%s” already has a handler", name)
	}
	q.workers[name] = &worker{
		name: name, handle: handle, slots: make(chan struct{}, limit), wakeup: concurrent.NewSignal(),
		running: new(sync.Map),
	}
	q.wakeup.Raise()
	return nil
}

// worker returns this engine's worker for the named task, or nil.
func (q *Queue) worker(name string) *worker {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.workers[name]
}

// allWorkers returns this engine's workers, sorted by task. isUsed reports whether the engine has handled any task.
func (q *Queue) allWorkers() (all []*worker, isUsed bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(q.workers)) {
		all = append(all, q.workers[name])
	}
	return all, len(q.feeds) > 0 || !q.isIdle.Load()
}

// Run runs the workers until ctx ends, and returns when their handlers have finished or been abandoned.
func (q *Queue) Run(ctx context.Context, poll time.Duration) {
	var running sync.WaitGroup
	defer running.Wait()
	started := map[*worker]bool{}
	var failures health.FailureLog

	for polls := 0; ctx.Err() == nil; polls++ {
		workers, isUsed := q.allWorkers()
		for _, w := range workers {
			if !started[w] {
				started[w] = true
				running.Go(func() { q.serve(ctx, w) })
			}
		}

		pause := poll
		if isUsed || polls%idlePolls == 0 {
			took, err := q.scan(ctx, workers)
			q.eng.Node.Health.ReportFailure(ctx, &failures, "", err, "cannot check the queue of tasks")
			pause = max(poll, scanShare*took)
		}
		select {
		case <-ctx.Done():
		case <-q.wakeup:
		case <-time.After(pause):
		}
	}
}

// RunOnce runs the tasks that are due now, and reports whether any task was run or gave up.
func (q *Queue) RunOnce(ctx context.Context) (bool, error) {
	workers, isUsed := q.allWorkers()
	if !isUsed {
		return false, nil
	}
	before := q.runs.Load()
	_, err := q.scan(ctx, workers)

	var failures concurrent.Errors
	for _, w := range workers {
		due := w.backlog.pop(math.MaxInt)
		concurrent.Each(len(due), q.eng.Node.Clock.Parallelism(cap(w.slots)), func(i int) {
			w.slots <- struct{}{}
			defer func() { <-w.slots }()
			if err := q.run(ctx, w, due[i]); err != nil {
				failures.Add(err)
			}
		})
	}
	return q.runs.Load() > before, errors.Join(err, failures.Join())
}

// scan reads the tasks of all districts, and refills the backlogs of workers. Of the other tasks, it ends the leases
// that have run out, and makes the failure transitions that are due, because their workers may never come back.
//
// It returns how long reading took. Like the scheduler, which reports these problems, it skips unreachable districts,
// and does nothing while the clock is untrusted.
func (q *Queue) scan(ctx context.Context, workers []*worker) (took time.Duration, err error) {
	began := time.Now()
	all, readErr := q.eng.Deliveries.Tasks(ctx, "")
	missing, err := directory.Missing(readErr)
	if err != nil {
		return 0, err
	}
	if len(missing) == 0 { // otherwise the time was spent waiting
		took = time.Since(began)
	}
	q.isIdle.Store(len(all) == 0)
	if len(all) == 0 {
		return took, nil
	}

	now, err := q.eng.Node.Clock.Now(ctx)
	if clock.IsUntrusted(err) {
		return took, nil
	}
	if err != nil {
		return took, err
	}
	for _, w := range workers {
		w.backlog.refill(all, now, func(t *subscription.Task) bool { return t.Name == w.name })
		w.wakeup.Raise()
	}

	var stale backlog
	stale.refill(all, now, func(t *subscription.Task) bool {
		return (t.Lease.ID != "" || t.HasGivenUp) && q.worker(t.Name) == nil
	})
	var failures concurrent.Errors
	concurrent.Each(len(stale.tasks), q.eng.Node.Clock.Parallelism(maxParallel), func(i int) {
		if _, err := q.take(ctx, stale.tasks[i], 0, false); err != nil {
			failures.Add(err)
		}
	})
	return took, failures.Join()
}

// serve runs the tasks in the backlog of w until ctx ends, and then waits for those that are running. It leases a task
// only when a handler is free, so that other engines can take the rest.
func (q *Queue) serve(ctx context.Context, w *worker) {
	var running sync.WaitGroup
	defer running.Wait()

	for {
		select {
		case <-ctx.Done():
			return
		case w.slots <- struct{}{}:
		}

		next := w.backlog.pop(1)
		if len(next) == 0 {
			<-w.slots
			select {
			case <-ctx.Done():
			case <-w.wakeup:
			}
			continue
		}

		running.Go(func() {
			defer func() { <-w.slots }()
			err := q.run(ctx, w, next[0])
			q.eng.Node.Health.ReportFailure(ctx, &w.failures, "", err, "cannot run a task", "task", w.name)
		})
		if q.eng.Districts.IsVirtual { // keep simulations repeatable
			running.Wait()
		}
	}
}

// run leases t, calls the handler of w, and records the outcome. The handler's failure is stored, and is not returned.
func (q *Queue) run(ctx context.Context, w *worker, t subscription.Task) error {
	// A lease can run out while its handler is still running, as when a virtual clock jumps.
	if _, isRunning := w.running.LoadOrStore(t.Key(), true); isRunning {
		return nil
	}
	defer w.running.Delete(t.Key())
	if ctx.Err() != nil {
		return nil
	}

	s, err := q.take(ctx, t, q.eng.Config.Lease, false)
	if s == nil {
		return err
	}

	q.runs.Add(1)
	outcome := errInterrupted
	if ctx.Err() == nil {
		outcome = q.call(ctx, w, s)
	}
	if errors.Is(outcome, errCommitted) { // free the handler's slot now, because the new entry deletes the task anyway
		return nil
	}
	_, err = q.finish(ctx, s.Task, outcome)
	if errors.Is(err, errLeaseLost) {
		return nil
	}
	if err != nil {
		q.eng.Node.Health.RecordOutage(t.District)
	}
	return err
}

// call runs the handler of w for the leased task s, keeps the lease alive meanwhile, and returns the outcome.
func (q *Queue) call(ctx context.Context, w *worker, s *step) error {
	commit, endCommit := context.WithCancel(context.WithoutCancel(ctx))
	defer endCommit()
	ctx, done := q.eng.Node.Epochs.UntilRolledBack(ctx)
	defer done()
	ctx, cancel := q.eng.WithGrace(ctx)
	defer cancel()

	var renewer sync.WaitGroup
	renewer.Go(func() { q.keepLease(commit, s.Task, cancel) })

	// CallHandler never returns if the handler hangs, so it needs a goroutine of its own.
	outcomes := make(chan error, 1)
	attempt := Attempt{Delivery: s.delivery(), Number: s.Attempts + 1, Commit: commit}
	attempt.Abandon = func(err error) { outcomes <- err }
	name := subscription.TaskPrefix + w.name
	go func() {
		isCommitted := false
		err := q.eng.CallHandler(ctx, name, attempt.Delivery, func(ctx context.Context) error {
			// If the handler reports that an outside system is unreachable, Send pauses the task for all cases.
			return q.eng.Deliveries.Send(ctx, name, func() (err error) {
				isCommitted, err = w.handle(ctx, attempt)
				return err
			})
		})
		if isCommitted {
			err = errCommitted
		}
		outcomes <- err
	}()

	outcome := <-outcomes
	_, isRejected := errors.AsType[*errs.RejectedError](outcome)
	if outcome != nil && ctx.Err() != nil && !isRejected && !errors.Is(outcome, errCommitted) {
		outcome = errInterrupted
	}
	endCommit()
	renewer.Wait()
	return outcome
}

// keepLease renews the lease of held until ctx ends. It calls stop if the lease has ended, or is about to run out
// because the store does not respond.
func (q *Queue) keepLease(ctx context.Context, held subscription.Task, stop func()) {
	period := q.eng.Config.Lease
	lapse := time.AfterFunc(period, func() {
		q.eng.Node.Health.RecordOutage(held.District)
		stop()
	})
	defer lapse.Stop()

	for concurrent.Sleep(ctx, period/leaseRenewals) {
		began := time.Now()
		_, err := q.extend(ctx, held, period)
		if errors.Is(err, errLeaseLost) {
			stop()
			return
		}
		if err == nil {
			lapse.Reset(period - time.Since(began))
		}
	}
}
