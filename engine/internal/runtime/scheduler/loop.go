package scheduler

import (
	"context"
	"errors"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/lib/concurrent"
	"github.com/motcua/motcua/engine/internal/runtime/clock"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/runtime/health"
	"github.com/motcua/motcua/engine/store"
)

const (
	// roundPause is the minimum time between two rounds of the background loop. Commits made during the pause are
	// handled together.
	roundPause = 20 * time.Millisecond
	// maxBusyDistricts is how many districts are normally processed at once. A district whose work is slow stops
	// counting towards that limit, but the total never exceeds maxSlowDistricts.
	maxBusyDistricts = 8
	maxSlowDistricts = 64
)

// runLoop does the background work of all districts until ctx ends. Each round finds the districts that have work, and
// starts a goroutine for each. Between rounds the loop sleeps for at most the poll interval. It wakes earlier if a
// timer is due, a commit creates work, or a district's work finishes.
//
// Before returning, runLoop waits for its goroutines, and tries to release its leases on districts.
func (s *Scheduler) runLoop(ctx context.Context, poll time.Duration) {
	defer s.releaseLeases(context.WithoutCancel(ctx))
	state := loop{
		Scheduler: s,
		slots:     make(chan struct{}, s.Clock.Parallelism(maxSlowDistricts)),
		workSlots: make(concurrent.WorkSlots, s.Clock.Parallelism(maxBusyDistricts)),
		worked:    concurrent.NewSignal(),
	}
	defer state.running.Wait()

	planned := concurrent.NewSignal()
	state.running.Go(func() { s.Subscriptions.Run(ctx, planned) })

	var pollAt time.Time
	isFollowUp := false
	for ctx.Err() == nil {
		// When one district's work finishes, an extra "follow-up" round runs, which skips the districts that were
		// already tried. It must not postpone pollAt, the time of the next full round.
		if !isFollowUp {
			pollAt = time.Now().Add(roundPause + poll)
		}

		// A commit may set a new timer during this round, too late for the round to see it. So publish the time of the
		// next poll in s.wakeAt: a commit with an earlier timer then wakes the loop. If the clock is virtual or
		// unreadable, let any timer wake the loop.
		if now, ok := s.realNow(ctx); ok {
			s.wakeAt.Store(now.Add(time.Until(pollAt)).UnixMicro())
		} else {
			s.wakeAt.Store(math.MaxInt64)
		}

		nextTimer := state.round(ctx, isFollowUp)
		planned.Raise() // the round has read where the logs end, so subscriptions can look for new entries

		if !concurrent.Sleep(ctx, roundPause) {
			return
		}
		isFollowUp = state.wait(ctx, nextTimer, time.Until(pollAt))
	}
}

// realNow returns the current time, for calculating how long the background loop should sleep. It reports false if the
// clock cannot be read, or if it is a virtual clock, which does not advance during a sleep.
func (s *Scheduler) realNow(ctx context.Context) (now time.Time, ok bool) {
	now, err := s.Clock.Now(ctx)
	if err != nil {
		return time.Time{}, false
	}
	return now, !s.Clock.IsVirtual()
}

// loop holds the state of one call of [Scheduler.runLoop], the background loop that starts work in districts. Two
// semaphores limit how many districts are processed at a time, and a district needs a place in both.
type loop struct {
	*Scheduler
	running sync.WaitGroup
	slots   chan struct{} // held until the district's work ends; has maxSlowDistricts places
	// workSlots has fewer places (maxBusyDistricts), but frees a place after a timeout, so that slow districts cannot
	// hold up the others.
	workSlots concurrent.WorkSlots
	queued    atomic.Int64      // the number of districts waiting for a slot
	worked    concurrent.Signal // raised when work has finished, because the district's next timer must then be read
	failures  health.FailureLog
}

// round is one iteration of the background loop. It starts a goroutine for each district that has work and is not
// already being processed, and does not wait for them. It returns the time of the next timer in the districts without
// work, or zero.
//
// Set isFollowUp if the round runs only because some work has finished. Such a round skips districts that were tried
// since the last full round. Otherwise a district whose work keeps failing would be retried without a pause.
func (l *loop) round(ctx context.Context, isFollowUp bool) time.Time {
	// Continue after an error, because todo still lists any districts that could be read.
	todo, nextTimer, err := l.plan(ctx, l.summaryPause())
	if !clock.IsUntrusted(err) { // the clock itself logs that it is untrusted
		l.Health.ReportFailure(ctx, &l.failures, "", err, "cannot read the pending background work")
	}

	for _, w := range todo {
		if !isFollowUp {
			w.wasTried.Store(false)
		}
		if w.wasTried.Load() {
			continue
		}
		if wasBusy := w.isBusy.Swap(true); wasBusy {
			continue
		}

		w.wasTried.Store(true)
		l.queued.Add(1)
		l.running.Go(func() { l.workIn(ctx, w) })
	}
	return nextTimer
}

// workIn does a district's pending background work once, and then signals the background loop to look for more. It
// first waits for a place in both of the semaphores that limit how many districts are processed at a time; see [loop].
// Each call runs on its own goroutine.
func (l *loop) workIn(ctx context.Context, w *districtWorker) {
	l.slots <- struct{}{}
	releaseSlot := l.workSlots.Take()
	l.queued.Add(-1)

	again := false
	// The loop may have been stopped during the wait.
	if ctx.Err() == nil {
		again = l.workUnderLease(ctx, w)
	}

	releaseSlot()
	<-l.slots
	w.isBusy.Store(false)

	// If the pass created more work, wake the loop to check every district. Otherwise just signal that the work has
	// finished, so that the loop reads this district's next timer. If other districts are still queued, they will
	// signal when they finish.
	if again {
		l.Wakeup.Raise()
	} else if l.queued.Load() == 0 {
		l.worked.Raise()
	}
}

// runCases does the background work of all districts, and passes new journal entries to subscribers. It repeats until
// nothing is left to do. The summaryLag parameter is how far out of date the stored case summaries may be left.
//
// It returns only the errors of the last pass, since any lasting failure occurs again in that pass.
func (s *Scheduler) runCases(ctx context.Context, summaryLag time.Duration) error {
	for {
		again, err := s.runDistrictsThenHandlers(ctx, summaryLag)
		if !again {
			return err
		}
		if err == nil {
			continue
		}

		// Continue despite the error while other work is making progress, unless ctx has ended.
		if ctx.Err() != nil {
			return err
		}
	}
}

// runDistrictsThenHandlers does one pass of background work in all districts. If that creates no further work, it calls
// the handlers that have subscribed to new journal entries. The stored case summaries may be left out of date by up to
// summaryLag.
//
// It returns true if either step may have created more work, so the call should be repeated. It returns false if the
// handlers fail.
func (s *Scheduler) runDistrictsThenHandlers(ctx context.Context, summaryLag time.Duration) (again bool, err error) {
	again, err = s.runDistricts(ctx, summaryLag)
	if again {
		return true, err
	}

	handled, handlerErr := s.Subscriptions.RunOnce(ctx)
	err = errors.Join(err, handlerErr)
	if handlerErr != nil {
		return false, err
	}
	return handled, err
}

// runDistricts does one pass of background work, such as firing timers, in all districts, and waits for it to finish.
// It reports whether the pass may have created more work. Unlike the background loop, it does not take the districts'
// leases.
//
// The stored case summaries may be left out of date by up to summaryLag. An error in one district does not stop the
// others, and all errors are returned together.
func (s *Scheduler) runDistricts(ctx context.Context, summaryLag time.Duration) (again bool, err error) {
	// If some districts are unreachable, continue with the others, and return planErr at the end.
	todo, _, planErr := s.plan(ctx, summaryLag)
	if _, err := directory.Missing(planErr); err != nil {
		return false, err
	}

	progressed := make([]bool, len(todo))
	errs := make([]error, len(todo))
	concurrent.Each(len(todo), s.Clock.Parallelism(maxBusyDistricts), func(i int) {
		w := todo[i]
		w.working.Lock()
		defer w.working.Unlock()
		w.fence = 0 // without a fencing token, commits need no lease
		// Retry failed messages now, even if they were postponed, because the caller wants all pending work to be done.
		w.delivery.DelayRetries(0)
		progressed[i], errs[i] = s.work(ctx, w, summaryLag)
	})
	return slices.Contains(progressed, true), errors.Join(append(errs, planErr)...)
}

// NextWork returns the next time at which a timer may fire or a stored case summary must be refreshed, or zero if
// nothing is scheduled. It is used to advance a virtual clock in steps without skipping any work.
//
// Do all pending work first, because NextWork ignores the timers of districts that still have work. It also ignores the
// timers of unreachable districts.
func (s *Scheduler) NextWork(ctx context.Context) (time.Time, error) {
	_, next, planErr := s.plan(ctx, math.MaxInt64)
	if _, err := directory.Missing(planErr); err != nil {
		return time.Time{}, err
	}
	now, err := s.Clock.Now(ctx)
	if err != nil {
		return time.Time{}, err
	}

	for _, w := range s.workers.all() {
		next = calendar.Earliest(next, w.nextRenewal(now))
	}
	return next, nil
}

// plan finds out which districts have background work, and returns their workers, sorted by district. While the
// database servers respond promptly, it needs only one read per server. The summaryLag parameter is how far out of date
// a district's stored case summaries may be before updating them counts as work.
//
// The nextTimer result is the earliest time at which a timer may be due in the districts without work, or zero if they
// have no timers. If some districts are unreachable, plan returns the results for the others together with a
// *directory.MissingError.
func (s *Scheduler) plan(
	ctx context.Context, summaryLag time.Duration,
) (todo []*districtWorker, nextTimer time.Time, err error) {
	now, err := s.Clock.Now(ctx)
	if err != nil {
		s.Health.RecordOutage("")
		return nil, time.Time{}, err
	}
	heads, readErr := s.Districts.Logs(ctx)
	missing, err := directory.Missing(readErr)
	if err != nil { // nothing could be read, so report all known districts as missing
		s.Health.RecordRound(s.Directory.LastNames(), nil)
		s.Health.RecordOutage("")
		return nil, time.Time{}, err
	}

	var allRecords int64
	for _, head := range heads {
		allRecords += head.ConfigLog
	}

	dueTimers := map[string]time.Time{}
	for _, head := range heads {
		s.Health.RecordRead(head.Name, nil)
		if head.MayHaveDue(now) { // the health status shows how long a due timer has been waiting
			dueTimers[head.Name] = head.NextSweep
		}

		// Give the district's worker the log positions that were just read. Also give it allRecords, so that it notices
		// a configuration change in any district. Such a change may let it open a child case that had to wait.
		//
		// NextSweep is the earliest time at which one of the district's timers may be due. Ignore it if there is work
		// to do, because the work may change it.
		w := s.workers.get(head.Name)
		w.observe(head)
		w.observeConfigLogs(allRecords)
		if !s.Clock.IsVirtual() {
			w.observeGrowth(now)
		}
		if w.hasWork(now, summaryLag) {
			todo = append(todo, w)
		} else {
			nextTimer = calendar.Earliest(nextTimer, head.NextSweep)
		}
	}

	s.Health.RecordRound(missing, dueTimers)
	for _, name := range missing {
		s.Health.RecordRead(name, readErr)
		s.Health.RecordOutage(name)
	}
	return todo, nextTimer, readErr
}

// workUnderLease does one pass of a district's background work, if this process can get the district's lease. It
// reports failures to the health monitor, but a lease held by another process is not a failure. The result is true if
// the pass may have created more work.
func (s *Scheduler) workUnderLease(ctx context.Context, w *districtWorker) (again bool) {
	w.working.Lock()
	defer w.working.Unlock()

	again, err := s.leaseAndWork(ctx, w)
	if errors.Is(err, store.ErrFenced) { // another node holds the lease now
		w.fence = 0
		return again
	}
	s.Health.ReportFailure(ctx, &w.failures, w.district, err, "background work failed")
	return again
}

// leaseAndWork takes or renews a district's lease, and then does one pass of the district's background work. It returns
// [store.ErrFenced] if another process holds the lease. The caller must hold w.working.
func (s *Scheduler) leaseAndWork(ctx context.Context, w *districtWorker) (again bool, err error) {
	if err := s.lease(ctx, w); err != nil {
		return false, err
	}
	return s.work(ctx, w, s.summaryPause())
}

// work does one pass of a district's pending background work. A step that fails does not stop the others. The steps
// are, in order:
//
//   - Apply configuration changes to cases.
//   - Open child cases that had to wait.
//   - Fire due timers.
//   - Deliver messages between cases.
//   - Update the stored case summaries, which may be left out of date by up to summaryLag.
//
// It reports whether the pass may have created more work, in this district or another. The caller must hold
// worker.working.
func (s *Scheduler) work(
	ctx context.Context, worker *districtWorker, summaryLag time.Duration,
) (again bool, err error) {
	now, err := s.Clock.Now(ctx)
	if err != nil {
		return false, err
	}
	if s.ConfigLogs.HasLeft(ctx, worker.district) { // the district has been relocated to another database
		return false, nil
	}

	head := worker.knownHead()
	worker.unloadStaleCursors(&head)

	// Apply configuration changes and open children first, so that the later steps handle the timers and messages that
	// they cause.
	mayHaveDue := head.MayHaveDue(now)
	var correctErr, childErr, sweepErr error
	if worker.needsCorrection() {
		_, correctErr = s.correct(ctx, worker, now)
		mayHaveDue = true
	}
	if worker.childrenAreDue(now) {
		childErr = s.retryChildren(ctx, worker, now)
		mayHaveDue = true
		// Ask for another pass, which notices the new children and summarises them. Do not ask after a failure: the
		// children are then due again at once, so the passes would never end.
		again = childErr == nil
	}

	var fired bool
	if mayHaveDue {
		fired, sweepErr = s.sweep(ctx, worker, now)
	}
	// Call deliver unconditionally. Once its cursor is loaded, it does not access the store unless there is work.
	arrived, deliverErr := s.deliver(ctx, worker, head.Log)
	again = again || fired || arrived

	// If summaryLag is zero, the caller repeats this pass until no work is left, so update the summaries only in the
	// last pass.
	//
	// Updating a summary can detect a problem in a case, and flag it with a new journal entry. That entry needs another
	// pass.
	var summaryErr error
	leavesSummariesToNextPass := again && summaryLag <= 0
	if worker.summariesAreStale(now, summaryLag) && !leavesSummariesToNextPass {
		summaryErr = s.summarise(ctx, worker, now)
	}
	flagged := worker.hasFlagged.Swap(false)
	return again || flagged, errors.Join(correctErr, childErr, sweepErr, deliverErr, summaryErr)
}

// wait sleeps between two rounds of the background loop, for at most limit. It returns earlier if nextTimer is reached,
// the loop is woken, a district's work finishes, or ctx ends. A zero nextTimer means that there is no timer.
//
// It returns true only if it was woken because a district's work has finished.
func (l *loop) wait(ctx context.Context, nextTimer time.Time, limit time.Duration) (isFollowUp bool) {
	// Ignore nextTimer on a virtual clock, which does not advance during a sleep.
	if now, ok := l.realNow(ctx); ok {
		if !nextTimer.IsZero() {
			limit = min(limit, nextTimer.Sub(now))
		}
		// Publish when this sleep will end. A commit that adds a timer wakes the loop only if the timer is due before
		// then; see [Scheduler.wakeLoop].
		l.wakeAt.Store(now.Add(limit).UnixMicro())
	}
	// A timer or the next poll is already due, so every district must be checked. Skip the select, which might return
	// true and so cause only a partial round.
	if limit <= 0 {
		return false
	}

	select {
	case <-ctx.Done():
	case <-l.Wakeup:
	case <-time.After(limit):
	case <-l.worked:
		return true
	}
	return false
}

// wakeLoop is called after a commit, and wakes the background loop if the commit has created work that should not wait.
// That is so if the commit contains a message for another case, or if the case's next timer is due before the loop
// would wake anyway.
func (s *Scheduler) wakeLoop(timer time.Time, hasMessage bool) {
	isDueSooner := !timer.IsZero() && timer.UnixMicro() < s.wakeAt.Load()
	if hasMessage || isDueSooner {
		s.Wakeup.Raise()
	}
}
