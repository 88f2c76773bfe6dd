package scheduler

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/motcua/motcua/engine/internal/batch"
	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

const (
	// sweepOverlap is how far before the end of the last sweep the next one starts. No
	// commit takes so long that it writes an earlier timer. To be safe, a sweep starts at
	// the very beginning once in every sweepOverlap.
	sweepOverlap = 10 * time.Minute
	// maxFiring is how many cases all sweeps together work on at a time: two batches, one
	// being decided while the other is committed.
	maxFiring = 2 * batch.MaxChanges
	// CasePage is how many case rows are read at a time.
	CasePage = 500
)

// sweepStart returns where the next sweep of a district starts. Skipping the part that
// was swept spares the store a walk over the dead entries of its index.
func (s *Scheduler) sweepStart(w *districtWorker, now time.Time) store.PageKey {
	w.mu.Lock()
	defer w.mu.Unlock()

	needsFullSweep := w.sweptAt.IsZero() || now.Sub(w.fullySweptAt) >= sweepOverlap
	if s.clock.IsVirtual() || needsFullSweep {
		return store.PageKey{}
	}
	return store.PageKey{At: w.sweptAt.Add(-sweepOverlap)}
}

// recordSweep records a sweep that was completed without an error.
func (w *districtWorker) recordSweep(from store.PageKey, now time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.sweptAt = now
	if from.At.IsZero() {
		w.fullySweptAt = now
	}
}

// sweep fires the timers of every case of a district in which something is due at or before now, and
// reports whether it changed any. A case that fails is named in the error and does not
// hold back the others.
func (s *Scheduler) sweep(ctx context.Context, w *districtWorker, now time.Time) (fired bool, err error) {
	pass := &sweepPass{
		scheduler: s,
		worker:    w,
		now:       now,
		slots:     make(chan struct{}, s.clock.Parallelism(maxFiring)),
	}
	from := s.sweepStart(w, now)
	isComplete, startErr := pass.startDueCases(ctx, from)
	pass.firing.Wait()

	// The next sweep may skip this part only if no timer was left in it.
	fired = pass.changed.Load()
	if err := errors.Join(pass.errs.Join(), startErr); err != nil {
		return fired, err
	}
	if isComplete {
		w.recordSweep(from, now)
	}
	return fired, nil
}

// sweepPass is the state of one call of [Scheduler.sweep].
type sweepPass struct {
	scheduler *Scheduler
	worker    *districtWorker
	now       time.Time
	// slots limits the goroutines of this pass. The scheduler's sweepSlots cannot, because one of those passes to
	// the next case after a timeout.
	slots chan struct{}

	firing  sync.WaitGroup
	changed atomic.Bool // a case has got new entries
	fenced  atomic.Bool // a commit has found that the lease is lost
	errs    concurrent.Errors
}

// startDueCases starts a goroutine for each case that is due, after a key. It reports whether it came to the last one.
// It reads no further page once ctx has ended or the lease is lost.
func (p *sweepPass) startDueCases(ctx context.Context, after store.PageKey) (isComplete bool, err error) {
	for ctx.Err() == nil && !p.fenced.Load() {
		if err := p.scheduler.keepLease(ctx, p.worker); err != nil {
			return false, err
		}
		due, next, more, err := p.scheduler.store.Due(ctx, p.worker.district, after, p.now, CasePage)
		if err != nil {
			return false, err
		}

		fence := p.worker.fence // the next page may renew the lease while the timers of these cases fire
		for i := range due {
			p.slots <- struct{}{}
			releaseSlot := p.scheduler.sweepSlots.Take()
			p.firing.Go(func() {
				defer func() { <-p.slots }()
				defer releaseSlot()
				p.fireTimers(ctx, &due[i], fence)
			})
		}

		if !more {
			return true, nil
		}
		after = next
	}
	return false, nil
}

// fireTimers fires the timers of one case, and records the result in the pass.
func (p *sweepPass) fireTimers(ctx context.Context, row *store.Row, fence int64) {
	req := txn.Request{Key: record.KeyOf(row), Row: row, At: p.now, Fence: fence}
	result, err := p.scheduler.cases.Execute(ctx, req, nil, nil)
	if len(result.Entries) > 0 {
		p.changed.Store(true)
	}
	if err == nil {
		return
	}

	// A lost lease fails every case that is under way, and is reported once.
	if errors.Is(err, store.ErrFenced) {
		if wasReported := p.fenced.Swap(true); wasReported {
			return
		}
	}
	p.errs.Add(fmt.Errorf("case %s: %w", row.Case, err))
}
