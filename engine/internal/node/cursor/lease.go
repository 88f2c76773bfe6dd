package cursor

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/store"
)

const (
	// leasePrefix begins the name of the cursor that is a subscription's lease in a district. A lease
	// counts renewals, and a store's check takes any cursor not named "renewal-…" for a position in the log.
	leasePrefix = "renewal-lease:"
	// In each period a lease is renewed leaseRenewals times, and a node that waits for
	// it looks leasePolls times.
	leaseRenewals = 3
	leasePolls    = 5
)

// Lease gives one subscription, or other named work, in one district to one node. The district's own lease
// will not do: the node that holds it need not have the subscription, and would keep out the one that has.
//
// It is a counter, moved by compare-and-set, that is odd while it is held. The holder keeps raising
// it. Whoever sees it stand still for a whole period takes over, so no clocks are compared.
type Lease struct {
	cursor Cursor
	period time.Duration
}

// IsHeld reports whether some node had the lease when it was last read.
func (l *Lease) IsHeld() bool { return l.cursor.value%2 == 1 }

// Await reports whether the lease can be taken: it is free, or its holder has not renewed it for a
// period. It gives up as soon as the holder shows a sign of life.
func (l *Lease) Await(ctx context.Context) (bool, error) {
	seen := l.cursor.value
	since := time.Now()

	for l.IsHeld() && l.cursor.value == seen {
		if time.Since(since) > l.period {
			return true, nil
		}
		if !concurrent.Sleep(ctx, l.period/leasePolls) {
			return false, ctx.Err()
		}

		l.cursor.Unload()
		if err := l.cursor.Load(ctx); err != nil {
			return false, err
		}
	}
	return !l.IsHeld(), nil
}

// Acquire takes or renews the lease. It returns store.ErrFenced if another node was faster.
func (l *Lease) Acquire(ctx context.Context) error {
	next := (l.cursor.value + 1) | 1 // the next odd number
	err := l.cursor.store.SetCursor(ctx, l.cursor.district, l.cursor.name, l.cursor.value, next)
	if errors.Is(err, store.ErrConflict) {
		return store.ErrFenced
	}
	return l.cursor.Moved(next, err)
}

// release frees a lease that is held.
func (l *Lease) release(ctx context.Context) error { return l.cursor.MoveTo(ctx, l.cursor.value+1) }

var errLapsed = errors.New("the lease could not be renewed in time")

// Steps are what [Lease.Run] does while it holds the lease. Only Renew runs concurrently with
// another step, which is Work.
type Steps struct {
	// Load, if not nil, comes before the first renewal. If it fails, Work is skipped.
	Load func(context.Context) error
	// Work must return soon after ctx ends, which happens when the lease is lost. It may end ctx itself,
	// with an error, by calling stop.
	Work func(ctx context.Context, stop context.CancelCauseFunc)
	// Renew is called regularly during Work, and must call [Lease.Acquire].
	Renew func(context.Context) error
	// Save, if not nil, comes after the last renewal and before the release, even if another step has
	// failed. It gets a context of its own, with a short timeout.
	Save func(context.Context) error
}

// Run takes the lease, does the steps and releases the lease. The caller must have called Await. The lease is lost a
// period after its last successful renewal began, whether or not the store answers the next.
//
// If the lease cannot be taken, wasHeld is false and err is that of [Lease.Acquire]. Otherwise err is the
// error of Load, or the cause for which the context of Work ended, or the error of Save.
func (l *Lease) Run(ctx context.Context, steps Steps) (wasHeld bool, err error) {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)

	// The timer starts before the lease is taken, so that it fires before another node can take over.
	lapse := time.AfterFunc(l.period, func() { stop(errLapsed) })
	defer lapse.Stop()
	if err := l.Acquire(ctx); err != nil {
		return false, err
	}

	err = steps.loadAndWork(ctx, stop, l.period, lapse)

	// Save and release even if ctx has ended, or the next holder would wait out the period and repeat the work. The
	// lease may be lost by now, which Save must allow for. The minimum gives the store time to answer when the period
	// is very short.
	cleanupTimeout := max(time.Second, l.period/leaseRenewals)
	cleanupCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cleanupTimeout)
	defer cancel()
	if steps.Save != nil {
		saveErr := steps.Save(cleanupCtx)
		err = cmp.Or(err, saveErr)
	}
	_ = l.release(cleanupCtx) // on failure the lease runs out
	return true, err
}

// loadAndWork loads, and then works while it renews the lease. It returns the error of loading, or the cause for which
// the work was stopped.
func (s Steps) loadAndWork(
	ctx context.Context, stop context.CancelCauseFunc, period time.Duration, lapse *time.Timer,
) error {
	if s.Load != nil {
		if err := s.Load(ctx); err != nil {
			return err
		}
	}

	var renewer sync.WaitGroup
	workEnded := make(chan struct{})
	renewer.Go(func() {
		// Without a renewal another node may take the lease over, so the work must not go on.
		if err := keepRenewing(ctx, period, workEnded, lapse, s.Renew); err != nil {
			stop(err)
		}
	})

	s.Work(ctx, stop)
	close(workEnded)
	renewer.Wait()
	return context.Cause(ctx)
}

// keepRenewing calls renew regularly and puts off the timer lapse, until ended is closed or renew fails.
func keepRenewing(
	ctx context.Context, period time.Duration, ended <-chan struct{}, lapse *time.Timer,
	renew func(context.Context) error,
) error {
	ticker := time.NewTicker(period / leaseRenewals)
	defer ticker.Stop()

	for {
		select {
		case <-ended:
			return nil
		case <-ticker.C:
		}

		// Other nodes may see the renewal long before its answer arrives, so the period counts from its start.
		began := time.Now()
		if err := renew(ctx); err != nil {
			return err
		}
		lapse.Reset(period - time.Since(began))
	}
}

// Leases makes the leases of one store. It is safe for concurrent use.
type Leases struct {
	store  store.Store
	period time.Duration
}

// NewLeases returns leases that run out a period after their last renewal.
func NewLeases(s store.Store, period time.Duration) Leases { return Leases{store: s, period: period} }

// RenewalInterval returns how often a lease is renewed.
func (ls Leases) RenewalInterval() time.Duration { return ls.period / leaseRenewals }

// PollInterval returns how often a node that waits for a lease looks at it.
func (ls Leases) PollInterval() time.Duration { return ls.period / leasePolls }

// Among returns the lease of a subscription, given the cursors of its district as the caller has just read them.
func (ls Leases) Among(cursors map[string]int64, district, subscription string) Lease {
	name := leasePrefix + subscription
	return Lease{
		cursor: Cursor{store: ls.store, district: district, name: name, loaded: true, value: cursors[name]},
		period: ls.period,
	}
}

// Exclusively does some work under a lease of that name in a district, and reports whether it did. It does
// not if a living node has the lease. The context of the work ends if the lease is lost. If the work was
// done, the error is the work's own.
func (ls Leases) Exclusively(
	ctx context.Context, district, name string, work func(context.Context) error,
) (isDone bool, err error) {
	// The extra colon sets the name apart from that of a subscription's lease; see [Leases.Among].
	lease := Lease{
		cursor: Cursor{store: ls.store, district: district, name: leasePrefix + ":" + name},
		period: ls.period,
	}
	if err := lease.cursor.Load(ctx); err != nil {
		return false, err
	}

	canTake, err := lease.Await(ctx)
	if err != nil {
		return false, err
	}
	if !canTake {
		return false, nil
	}

	var workErr error
	wasHeld, err := lease.Run(ctx, Steps{
		Work:  func(ctx context.Context, _ context.CancelCauseFunc) { workErr = work(ctx) },
		Renew: lease.Acquire,
	})
	if wasHeld {
		// Here err only says why the work's context ended. Work that was cut short reports that itself, and work that
		// was completed has not failed.
		return true, workErr
	}
	if errors.Is(err, store.ErrFenced) {
		return false, nil // another node was faster
	}
	return false, err
}
