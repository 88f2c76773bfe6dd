package node

import (
	"context"
	"errors"
	"maps"
	"math"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/motcua/motcua/engine/store"
)

const (
	// roundPause is the least time between two rounds. Commits made meanwhile are handled together.
	roundPause = 20 * time.Millisecond
	// maxBusyDistricts is how many districts are worked on at a time.
	maxBusyDistricts = 8
	// logRepeatInterval is how often a failure that lasts is logged. It is retried in every round.
	logRepeatInterval = 15 * time.Minute
)

// Loop does the background work of all districts until ctx ends. Between rounds it sleeps
// until the next timer, a commit that gives it work, or the end of the poll interval. It
// returns once its work has stopped and its leases are released.
func (n *Node) Loop(ctx context.Context, poll time.Duration) {
	defer n.releaseLeases(context.WithoutCancel(ctx))
	for ctx.Err() == nil {
		n.wakeAt.Store(math.MaxInt64) // any timer committed during the round wakes the loop again
		next := n.round(ctx)
		n.sweepPapers(ctx)
		if sleep(ctx, roundPause) {
			n.waitForWork(ctx, next, poll)
		}
	}
}

// round works in every district that has work, under its lease, until none makes progress.
// It returns when the next timer falls due, or zero if none is set. An error in one
// district is logged and stops no other.
func (n *Node) round(ctx context.Context) time.Time {
	for progressed := true; ctx.Err() == nil; {
		todo, next, err := n.plan(ctx, summaryPause)
		if err != nil && !isHold(err) { // WatchClock logs that
			n.logError(ctx, "cannot read the pending background work", "", err)
		}
		if err != nil || len(todo) == 0 || !progressed {
			return next // whatever cannot be done now is tried again after the poll interval
		}
		var again atomic.Bool
		n.parallel(len(todo), maxBusyDistricts, func(i int) {
			if n.workUnderLease(ctx, todo[i]) {
				again.Store(true)
			}
		})
		progressed = again.Load()
	}
	return time.Time{}
}

// Settle works once in every district that has work, without leases. again reports whether
// that may have caused more work. An error in one district stops no other; all errors are
// returned together. Summaries may be left as old as summaryLag.
func (n *Node) Settle(ctx context.Context, summaryLag time.Duration) (again bool, err error) {
	todo, _, err := n.plan(ctx, summaryLag)
	if err != nil {
		return false, err
	}
	progressed, errs := make([]bool, len(todo)), make([]error, len(todo))
	n.parallel(len(todo), maxBusyDistricts, func(i int) {
		w := todo[i]
		w.working.Lock()
		defer w.working.Unlock()
		w.fence = 0
		progressed[i], errs[i] = n.work(ctx, w, summaryLag)
	})
	n.sweepPapers(ctx)
	return slices.Contains(progressed, true), errors.Join(errs...)
}

// plan returns the districts that have work, and the next instant at which a timer falls
// due in any other. It makes a few store calls, however many districts there are.
func (n *Node) plan(ctx context.Context, summaryLag time.Duration) (todo []*districtWorker, next time.Time, err error) {
	now, err := n.Now(ctx)
	if err != nil {
		return nil, next, err
	}
	districts, err := n.Store.Districts(ctx)
	if err != nil {
		return nil, next, err
	}
	workers := make([]*districtWorker, len(districts))
	sweeps := make([]store.Sweep, len(districts))
	for i, d := range districts {
		workers[i] = n.workers.get(d.Name)
		sweeps[i] = store.Sweep{District: d.Name, After: n.sweepStart(workers[i], now)}
	}
	if err := n.startWorkers(ctx, districts, workers); err != nil {
		return nil, next, err
	}
	timers, err := n.Store.NextSweeps(ctx, sweeps)
	if err != nil {
		return nil, next, err
	}
	for i, at := range timers {
		if workers[i].observe(districts[i], now, summaryLag) || !at.IsZero() && !at.After(now) {
			todo = append(todo, workers[i])
		} else if !at.IsZero() && (next.IsZero() || at.Before(next)) {
			next = at
		}
	}
	return todo, next, nil
}

// workUnderLease works in a district if it can get the lease.
func (n *Node) workUnderLease(ctx context.Context, w *districtWorker) (again bool) {
	w.working.Lock()
	defer w.working.Unlock()
	err := n.lease(ctx, w)
	if err == nil {
		again, err = n.work(ctx, w, summaryPause)
	}
	switch {
	case errors.Is(err, store.ErrFenced): // another node holds the lease now
		w.fence = 0
	case err != nil && w.shouldLog(err):
		n.logError(ctx, "background work failed", w.district, err)
	}
	return again
}

// shouldLog reports whether err holds a failure that was not logged lately, and counts it
// as logged. Joined errors have a line each, in any order.
func (w *districtWorker) shouldLog(err error) (isNew bool) {
	maps.DeleteFunc(w.loggedAt, func(_ string, at time.Time) bool { return time.Since(at) >= logRepeatInterval })
	for line := range strings.SplitSeq(err.Error(), "\n") {
		if w.loggedAt[line].IsZero() {
			w.loggedAt[line], isNew = time.Now(), true
		}
	}
	return isNew
}

// work makes one pass over a district: it corrects open cases, fires timers, delivers
// messages and writes summaries. again reports whether that may have caused more work, in
// this district or another.
func (n *Node) work(ctx context.Context, w *districtWorker, summaryLag time.Duration) (again bool, err error) {
	now, err := n.Now(ctx)
	if err != nil || n.hasLeft(ctx, w.district) {
		return false, err
	}
	_, correctErr := n.correct(ctx, w, now)
	fired, sweepErr := n.sweep(ctx, w, now)
	arrived, deliverErr := n.deliver(ctx, w, w.end())
	again = fired || arrived
	var summaryErr error
	// A caller that allows no lag repeats until nothing is left, so it summarises only then.
	if w.summariesAreStale(now, summaryLag) && (!again || summaryLag > 0) {
		summaryErr = n.summarise(ctx, w, now)
	}
	return again, errors.Join(correctErr, sweepErr, deliverErr, summaryErr)
}

// waitForWork sleeps until the next timer, a wakeup, the end of the poll interval or the end of ctx.
func (n *Node) waitForWork(ctx context.Context, next time.Time, poll time.Duration) {
	wait := poll
	// Sleeping does not bring a timer of a virtual clock any nearer.
	if now, err := n.Now(ctx); err == nil && !n.Virtual {
		if !next.IsZero() {
			wait = min(wait, max(0, next.Sub(now)))
		}
		n.wakeAt.Store(now.Add(wait).UnixMicro())
	}
	select {
	case <-ctx.Done():
	case <-n.wakeup:
	case <-time.After(wait):
	}
}

// wakeLoop wakes the loop if a commit holds a message, or sets a timer that falls due
// before the loop would wake by itself.
func (n *Node) wakeLoop(timer time.Time, hasMessage bool) {
	if !hasMessage && (timer.IsZero() || timer.UnixMicro() >= n.wakeAt.Load()) {
		return
	}
	select {
	case n.wakeup <- struct{}{}:
	default:
	}
}
