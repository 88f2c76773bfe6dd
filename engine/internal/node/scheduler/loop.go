package scheduler

import (
	"context"
	"errors"
	"math"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/node/clock"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/node/health"
	"github.com/motcua/motcua/engine/store"
)

const (
	// roundPause is the least time between two rounds. Commits made meanwhile are handled together.
	roundPause = 20 * time.Millisecond
	// maxBusyDistricts is how many districts are worked on at a time. Work that takes long makes
	// room for more, up to maxSlowDistricts.
	maxBusyDistricts = 8
	maxSlowDistricts = 64
)

// runLoop does the background work of all districts until ctx ends. Between rounds it sleeps
// until the next timer, a commit that gives it work, or the end of the poll interval. It
// returns once its work has stopped and its leases are released.
func (s *Scheduler) runLoop(ctx context.Context, poll time.Duration) {
	defer s.releaseLeases(context.WithoutCancel(ctx))
	l := loop{
		Scheduler: s,
		slots:     make(chan struct{}, s.clock.Parallelism(maxSlowDistricts)),
		workSlots: make(concurrent.WorkSlots, s.clock.Parallelism(maxBusyDistricts)),
		worked:    concurrent.NewSignal(),
	}
	defer l.running.Wait()
	planned := concurrent.NewSignal()
	l.running.Go(func() { s.subscriptions.Run(ctx, planned) })
	var pollAt time.Time
	for isFollowUp := false; ctx.Err() == nil; {
		if !isFollowUp {
			pollAt = time.Now().Add(roundPause + poll)
		}
		// The round may miss a timer that is committed meanwhile. It wakes the loop again, unless the
		// next poll comes first.
		if now, err := s.clock.Now(ctx); err == nil && !s.clock.IsVirtual() {
			s.wakeAt.Store(now.Add(time.Until(pollAt)).UnixMicro())
		} else {
			s.wakeAt.Store(math.MaxInt64)
		}
		next := l.round(ctx, isFollowUp)
		if planned.Raise(); !concurrent.Sleep(ctx, roundPause) {
			return
		}
		isFollowUp = l.wait(ctx, next, time.Until(pollAt))
	}
}

// loop is the state of [Scheduler.runLoop].
type loop struct {
	*Scheduler
	running   sync.WaitGroup
	slots     chan struct{}
	workSlots concurrent.WorkSlots
	queued    atomic.Int64      // districts that wait for a work slot
	worked    concurrent.Signal // signals that work has ended, so that its district's next timer is not known
	failures  health.FailureLog
}

// round starts work in every district that has some, and waits for none. It returns when the next
// timer of the others falls due, or zero if none is set. A round that only follows up on ended work
// leaves out the districts in which that achieved nothing; they are tried again in the next.
func (l *loop) round(ctx context.Context, isFollowUp bool) time.Time {
	todo, next, err := l.plan(ctx, summaryPause)
	if !clock.IsUntrusted(err) { // the clock logs that it is untrusted
		l.health.ReportFailure(ctx, &l.failures, "", err, "cannot read the pending background work")
	}
	for _, w := range todo {
		if !isFollowUp {
			w.isSpent.Store(false)
		}
		if !w.isSpent.Load() && !w.isBusy.Swap(true) {
			w.isSpent.Store(true)
			l.queued.Add(1)
			l.running.Go(func() { l.workIn(ctx, w) })
		}
	}
	return next
}

// workIn works in a district once it has a work slot, and then has the loop plan again.
func (l *loop) workIn(ctx context.Context, w *districtWorker) {
	l.slots <- struct{}{}
	releaseSlot := l.workSlots.Take()
	l.queued.Add(-1)
	again := ctx.Err() == nil && l.workUnderLease(ctx, w)
	releaseSlot()
	<-l.slots
	w.isBusy.Store(false)
	if again {
		l.wakeup.Raise()
	} else if l.queued.Load() == 0 {
		l.worked.Raise()
	}
}

// runCases works in all districts and calls handlers, until neither has anything left to do. It returns
// the errors of the last pass, which include every failure that lasts.
func (s *Scheduler) runCases(ctx context.Context, summaryLag time.Duration) error {
	for {
		again, err := s.runDistricts(ctx, summaryLag)
		if !again {
			handled, handlerErr := s.subscriptions.RunOnce(ctx)
			again = handled && handlerErr == nil
			err = errors.Join(err, handlerErr)
		}
		if !again || err != nil && ctx.Err() != nil {
			return err
		}
	}
}

// runDistricts works once in every district that has work, without leases. again reports whether
// that may have caused more work. An error in one district stops no other; all errors are
// returned together. Summaries may be left as old as summaryLag.
func (s *Scheduler) runDistricts(ctx context.Context, summaryLag time.Duration) (again bool, err error) {
	todo, _, planErr := s.plan(ctx, summaryLag)
	if _, err := directory.Missing(planErr); err != nil {
		return false, err
	}
	progressed := make([]bool, len(todo))
	errs := make([]error, len(todo))
	concurrent.Each(len(todo), s.clock.Parallelism(maxBusyDistricts), func(i int) {
		w := todo[i]
		w.working.Lock()
		defer w.working.Unlock()
		w.fence = 0
		progressed[i], errs[i] = s.work(ctx, w, summaryLag)
	})
	return slices.Contains(progressed, true), errors.Join(append(errs, planErr)...)
}

// NextTimer returns an instant after now before which no other timer falls due, or zero if none is set.
// It leaves out the districts that do not answer, and those with a timer that is due already.
func (s *Scheduler) NextTimer(ctx context.Context) (time.Time, error) {
	_, next, err := s.plan(ctx, math.MaxInt64)
	_, err = directory.Missing(err)
	return next, err
}

// plan returns the districts that have work, sorted, and the next instant at which a timer falls
// due in any other. As a rule it makes a few store calls, however many districts there are. With a
// *directory.MissingError it returns the plan of the districts that answer.
func (s *Scheduler) plan(ctx context.Context, summaryLag time.Duration) (todo []*districtWorker, next time.Time, err error) {
	now, err := s.clock.Now(ctx)
	if err != nil {
		return nil, next, err
	}
	names, err := s.directory.Names(ctx)
	if err != nil {
		return nil, next, err
	}
	parts, err := directory.Gather(ctx, s.directory, names, func(ctx context.Context, names []string) ([]districtBacklog, error) {
		return s.lookAt(ctx, names, now)
	})
	timers := map[string]time.Time{}
	for _, o := range slices.Concat(parts...) {
		isDue := !o.timer.IsZero() && !o.timer.After(now)
		if isDue {
			timers[o.Name] = o.timer
		}
		s.health.RecordRead(o.Name, nil)
		if o.worker.observe(o.District, now, summaryLag) || isDue {
			todo = append(todo, o.worker)
		} else {
			next = calendar.Sooner(next, o.timer)
		}
	}
	slices.SortFunc(todo, func(a, b *districtWorker) int { return strings.Compare(a.district, b.district) })
	if missing, failure := directory.Missing(err); failure == nil {
		s.health.RecordRound(missing, timers)
		for _, name := range missing {
			s.health.RecordRead(name, err)
		}
	} else {
		s.health.RecordRound(names, nil)
	}
	return todo, next, err
}

// districtBacklog is what planning reads of a district.
type districtBacklog struct {
	store.District
	worker *districtWorker
	timer  time.Time // the earliest sweep bound, or zero
}

// lookAt reads the backlogs of districts.
func (s *Scheduler) lookAt(ctx context.Context, names []string, now time.Time) ([]districtBacklog, error) {
	districts, err := s.store.Districts(ctx, names...)
	if err != nil {
		return nil, err
	}
	all := make([]districtBacklog, len(districts))
	sweeps := make([]store.Sweep, len(districts))
	for i, d := range districts {
		all[i] = districtBacklog{District: d, worker: s.workers.get(d.Name)}
		sweeps[i] = store.Sweep{District: d.Name, After: s.sweepStart(all[i].worker, now)}
	}
	if err := s.startWorkers(ctx, all); err != nil {
		return nil, err
	}
	timers, err := s.store.NextSweeps(ctx, sweeps)
	if err != nil {
		return nil, err
	}
	for i := range all {
		all[i].timer = timers[i]
	}
	return all, nil
}

// workUnderLease works in a district if it can get the lease.
func (s *Scheduler) workUnderLease(ctx context.Context, w *districtWorker) (again bool) {
	w.working.Lock()
	defer w.working.Unlock()
	again, err := s.leaseAndWork(ctx, w)
	if errors.Is(err, store.ErrFenced) { // another node holds the lease now
		w.fence = 0
	} else {
		s.health.ReportFailure(ctx, &w.failures, w.district, err, "background work failed")
	}
	return again
}

// leaseAndWork does the work of a district if the node gets its lease. The caller holds w.working.
func (s *Scheduler) leaseAndWork(ctx context.Context, w *districtWorker) (again bool, err error) {
	if err := s.lease(ctx, w); err != nil {
		return false, err
	}
	return s.work(ctx, w, summaryPause)
}

// work makes one pass over a district: it corrects open cases, fires timers, delivers
// messages and writes summaries. again reports whether that may have caused more work, in
// this district or another.
func (s *Scheduler) work(ctx context.Context, w *districtWorker, summaryLag time.Duration) (again bool, err error) {
	now, err := s.clock.Now(ctx)
	if err != nil || s.registers.HasLeft(ctx, w.district) {
		return false, err
	}
	_, correctErr := s.correct(ctx, w, now)
	childErr := s.retryChildren(ctx, w, now)
	fired, sweepErr := s.sweep(ctx, w, now)
	arrived, deliverErr := s.deliver(ctx, w, w.end())
	again = fired || arrived
	var summaryErr error
	// A caller that allows no lag repeats until nothing is left, so it summarises only then.
	if w.summariesAreStale(now, summaryLag) && (!again || summaryLag > 0) {
		summaryErr = s.summarise(ctx, w, now)
	}
	return again, errors.Join(correctErr, childErr, sweepErr, deliverErr, summaryErr)
}

// wait sleeps until the next timer, a wakeup, the end of some work or the end of ctx, and no longer
// than limit. It reports whether the end of some work was the reason.
func (l *loop) wait(ctx context.Context, next time.Time, limit time.Duration) (isFollowUp bool) {
	// Sleeping does not bring a timer of a virtual clock any nearer.
	if now, err := l.clock.Now(ctx); err == nil && !l.clock.IsVirtual() {
		if !next.IsZero() {
			limit = min(limit, next.Sub(now))
		}
		l.wakeAt.Store(now.Add(limit).UnixMicro())
	}
	if limit <= 0 {
		return false
	}
	select {
	case <-ctx.Done():
	case <-l.wakeup:
	case <-time.After(limit):
	case <-l.worked:
		return true
	}
	return false
}

// wakeLoop wakes the loop if a commit holds a message, or sets a timer that falls due
// before the loop would wake by itself.
func (s *Scheduler) wakeLoop(timer time.Time, hasMessage bool) {
	if !hasMessage && (timer.IsZero() || timer.UnixMicro() >= s.wakeAt.Load()) {
		return
	}
	s.wakeup.Raise()
}
