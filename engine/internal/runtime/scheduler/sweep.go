package scheduler

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/motcua/motcua/engine/internal/lib/concurrent"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/batch"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

const (
	// maxFiring is the maximum number of cases whose timers are fired concurrently, across all districts. It allows two
	// batches, so that one can be prepared while the other is committed.
	maxFiring = 2 * batch.MaxChanges
)

// sweep fires all timers in a district that are due at or before now, and reports whether any case changed. A failing
// case does not stop the others, and is named in the returned error.
func (s *Scheduler) sweep(ctx context.Context, w *districtWorker, now time.Time) (fired bool, err error) {
	pass := &sweepPass{
		scheduler: s,
		worker:    w,
		now:       now,
		slots:     make(chan struct{}, s.Clock.Parallelism(maxFiring)),
	}
	startErr := pass.startDueCases(ctx)
	pass.firing.Wait()
	return pass.changed.Load(), errors.Join(pass.errs.Join(), startErr)
}

// sweepPass holds the state of one call to [Scheduler.sweep], which fires a district's due timers with one goroutine
// per case.
type sweepPass struct {
	scheduler *Scheduler
	worker    *districtWorker
	now       time.Time
	// slots limits the number of goroutines in this pass. The scheduler's shared sweepSlots is not enough for that,
	// because it releases a slot after a timeout even if the goroutine is still running.
	slots chan struct{}

	firing  sync.WaitGroup
	changed atomic.Bool // at least one case got new entries
	fenced  atomic.Bool // a commit failed because this node lost the district's lease
	errs    concurrent.Errors
}

// startDueCases starts a goroutine for each of the district's cases that has a due timer. The caller must wait for the
// goroutines with p.firing. No further page of cases is read once ctx is done or this node has lost its lease on the
// district.
func (p *sweepPass) startDueCases(ctx context.Context) error {
	var after store.PageKey
	for ctx.Err() == nil && !p.fenced.Load() {
		// Renew the lease for each page, because a long sweep could otherwise outlast it.
		if err := p.scheduler.keepLease(ctx, p.worker); err != nil {
			return err
		}
		due, next, more, err := p.scheduler.Store.Due(ctx, p.worker.district, after, p.now, txn.PageSize)
		if err != nil {
			return err
		}

		fence := p.worker.fence // copied, because the next page may renew the lease while these goroutines run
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
	return nil // fireTimers has reported any lost lease, and the remaining cases stay due
}

// fireTimers fires the due timers of one case, and records any change or error in p. The fence parameter is the fencing
// token of this node's lease on the district. The store rejects the commit if another node has taken the lease.
func (p *sweepPass) fireTimers(ctx context.Context, row *store.Row, fence int64) {
	target := txn.Target{Key: record.KeyOf(row), At: p.now, Fence: fence}
	result, err := p.scheduler.Cases.Execute(ctx, target, nil, nil)
	if len(result.Entries) > 0 {
		p.changed.Store(true)
	}
	if err == nil {
		return
	}

	// A lost lease fails every case in progress, so report it only once.
	if errors.Is(err, store.ErrFenced) {
		if wasReported := p.fenced.Swap(true); wasReported {
			return
		}
	}
	p.errs.Add(fmt.Errorf("case %s: %w", row.Case, err))
}
