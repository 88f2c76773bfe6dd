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
	if s.clock.IsVirtual() || w.sweptAt.IsZero() || now.Sub(w.fullySweptAt) >= sweepOverlap {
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
	var (
		firing          sync.WaitGroup
		changed, fenced atomic.Bool
		errs            concurrent.Errors
	)
	slots := make(chan struct{}, s.clock.Parallelism(maxFiring)) // these do not pass on, as work slots do
	fireTimers := func(row *store.Row, fence int64, releaseSlot func()) {
		defer func() { releaseSlot(); <-slots }()
		res, err := s.cases.Execute(ctx, txn.Request{Key: record.KeyOf(row), Row: row, At: now, Fence: fence}, nil, nil)
		if len(res.Entries) > 0 {
			changed.Store(true)
		}
		if err != nil && !(errors.Is(err, store.ErrFenced) && fenced.Swap(true)) { // a lost lease is reported once
			errs.Add(fmt.Errorf("case %s: %w", row.Case, err))
		}
	}
	from := s.sweepStart(w, now)
	after, more := from, true
	for more && ctx.Err() == nil && !fenced.Load() {
		if w.fence != 0 {
			if err = s.lease(ctx, w); err != nil {
				break
			}
		}
		var due []store.Row
		if due, after, more, err = s.store.Due(ctx, w.district, after, now, CasePage); err != nil {
			break
		}
		fence := w.fence // the next page may renew the lease while the timers of these cases fire
		for i := range due {
			slots <- struct{}{}
			releaseSlot := s.sweepSlots.Take()
			firing.Go(func() { fireTimers(&due[i], fence, releaseSlot) })
		}
	}
	firing.Wait()
	if err = errors.Join(errs.Join(), err); err == nil && !more {
		w.recordSweep(from, now)
	}
	return changed.Load(), err
}
