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
	// maxFiring is how many cases all sweeps together work on at a time: two batches, one
	// being decided while the other is committed.
	maxFiring = 2 * batch.MaxChanges
)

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
	startErr := pass.startDueCases(ctx)
	pass.firing.Wait()
	return pass.changed.Load(), errors.Join(pass.errs.Join(), startErr)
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

// startDueCases starts a goroutine for each case that is due. Those that the node has not cached are loaded together,
// like the cases of any concurrent callers. It reads no further page once ctx has ended or the lease is lost.
func (p *sweepPass) startDueCases(ctx context.Context) error {
	var after store.PageKey
	for ctx.Err() == nil && !p.fenced.Load() {
		// A sweep of many pages may take longer than the lease lasts.
		if err := p.scheduler.keepLease(ctx, p.worker); err != nil {
			return err
		}
		due, next, more, err := p.scheduler.store.Due(ctx, p.worker.district, after, p.now, txn.PageSize)
		if err != nil {
			return err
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
			return nil
		}
		after = next
	}
	return nil // fireTimers has reported a lost lease already, and the cases that were not reached stay due
}

// fireTimers fires the timers of one case, and records the result in the pass.
func (p *sweepPass) fireTimers(ctx context.Context, row *store.Row, fence int64) {
	target := txn.Target{Key: record.KeyOf(row), At: p.now, Fence: fence}
	result, err := p.scheduler.cases.Execute(ctx, target, nil, nil)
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
