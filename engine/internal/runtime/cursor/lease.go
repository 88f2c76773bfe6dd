package cursor

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/internal/lib/concurrent"
	"github.com/motcua/motcua/engine/store"
)

const (
	// leasePrefix begins the name of every cursor that implements a lease. The name must start with "renewal-", because
	// a lease counts renewals, and a store's consistency check treats any other cursor as a position in the log.
	leasePrefix = "renewal-lease:"
	// In each lease period, the holder renews the lease leaseRenewals times, and a waiting node reads it leasePolls
	// times.
	leaseRenewals = 3
	leasePolls    = 5
)

// Lease gives one node at a time the right to run a named task in one district, such as feeding journal entries to an
// application's handler. Each task has its own lease, because not every node has every handler.
//
// A lease is a stored counter, updated by compare-and-set, that is odd while the lease is held. The holder renews the
// lease by increasing the counter. Another node may take over after seeing no change for a whole period, so the nodes'
// clocks need not agree.
type Lease struct {
	cursor Cursor
	period time.Duration
}

// IsHeld reports whether any node held the lease when the lease was last read or written. It does not access the store.
func (l *Lease) IsHeld() bool { return l.cursor.value%2 == 1 }

// Await reports whether the lease can be taken. If another node holds the lease, Await polls the store for up to one
// lease period. It returns true if the lease is free, or was not renewed during that period. It returns false as soon
// as it sees a renewal or a new holder.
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

// Acquire takes or renews the lease. It returns store.ErrFenced if another node has changed the lease since l last read
// or wrote it. Before taking a lease, call [Lease.Await].
func (l *Lease) Acquire(ctx context.Context) error {
	next := (l.cursor.value + 1) | 1 // the next odd number; an odd counter means that the lease is held
	err := l.cursor.store.SetCursor(ctx, l.cursor.district, l.cursor.name, l.cursor.value, next)
	if errors.Is(err, store.ErrConflict) {
		return store.ErrFenced
	}
	return l.cursor.Moved(next, err)
}

// release frees the lease by making its counter even. The caller must have acquired the lease.
func (l *Lease) release(ctx context.Context) error { return l.cursor.MoveTo(ctx, l.cursor.value+1) }

var errLapsed = errors.New("the lease could not be renewed in time")

// Steps holds the callbacks that [Lease.Run] calls while it holds the lease. Load, Work and Save are called in that
// order. Renew runs concurrently with Work.
type Steps struct {
	// Load, if not nil, is called once the lease has been taken, before any renewal. If Load fails, Work is skipped.
	Load func(context.Context) error
	// Work does the task. It must return soon after ctx is cancelled, which happens if the lease is lost. Work may
	// cancel ctx itself by calling stop with an error.
	Work func(ctx context.Context, stop context.CancelCauseFunc)
	// Renew is called periodically during Work, and must call [Lease.Acquire].
	Renew func(context.Context) error
	// Save, if not nil, is called after the last renewal and before the lease is released, even if another step has
	// failed. It gets its own context, with a short timeout.
	Save func(context.Context) error
}

// Run takes the lease, calls the functions in steps, and releases the lease. Call it only after [Lease.Await] has
// returned true. Run cancels the work if a renewal fails, or if a whole lease period passes after the start of the last
// successful renewal.
//
// If the lease cannot be taken, wasHeld is false and err comes from [Lease.Acquire]. Otherwise, err is the first of
// these that is not nil: the error from steps.Load, the cause of the work's cancellation, and the error from
// steps.Save.
func (l *Lease) Run(ctx context.Context, steps Steps) (wasHeld bool, err error) {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)

	// Start the timer before taking the lease, so that it fires before another node can take over.
	lapse := time.AfterFunc(l.period, func() { stop(errLapsed) })
	defer lapse.Stop()
	if err := l.Acquire(ctx); err != nil {
		return false, err
	}

	err = steps.loadAndWork(ctx, stop, l.period, lapse)

	// Save and release even if ctx is done, because otherwise the next holder would wait a whole period and then repeat
	// the work. Another node may have taken the lease by now, and steps.Save must be safe in that case. The timeout is
	// at least one second, so that the store has time to respond even if the period is very short.
	cleanupTimeout := max(time.Second, l.period/leaseRenewals)
	cleanupCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cleanupTimeout)
	defer cancel()
	if steps.Save != nil {
		saveErr := steps.Save(cleanupCtx)
		err = cmp.Or(err, saveErr)
	}
	_ = l.release(cleanupCtx) // if this fails, the lease simply expires
	return true, err
}

// loadAndWork calls s.Load, and then runs s.Work while another goroutine keeps renewing the lease. The given timer
// fires when the lease expires, and each renewal resets it. A failed renewal cancels ctx by calling stop(err).
//
// It returns the error from s.Load, or else the cause of ctx's cancellation, if any.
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
		// Without a renewal, another node may take over the lease, so the work must stop.
		if err := keepRenewing(ctx, period, workEnded, lapse, s.Renew); err != nil {
			stop(err)
		}
	})

	s.Work(ctx, stop)
	close(workEnded)
	renewer.Wait()
	return context.Cause(ctx)
}

// keepRenewing renews a lease several times per lease period, until the given channel is closed or a renewal fails.
// After each successful renewal it resets the given timer, which fires when the lease expires.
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

		// Count the period from the start of the renewal, because other nodes may see the renewal long before its reply
		// arrives here.
		began := time.Now()
		if err := renewWithin(ctx, period, renew); err != nil {
			return err
		}
		lapse.Reset(period - time.Since(began))
	}
}

// renewWithin calls renew. If ctx has already ended, the work is still finishing, as in the grace period of a
// shutdown. It must keep its lease meanwhile, so renew then gets a context that lasts for period.
func renewWithin(ctx context.Context, period time.Duration, renew func(context.Context) error) error {
	if ctx.Err() == nil {
		return renew(ctx)
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), period)
	defer cancel()
	return renew(ctx)
}

// Leases creates the [Lease] values for one store, all with the same period. It is safe for concurrent use.
type Leases struct {
	store  store.Store
	period time.Duration
}

// NewLeases returns a factory for leases in the store s. Each lease expires if it is not renewed within period.
func NewLeases(s store.Store, period time.Duration) Leases { return Leases{store: s, period: period} }

// RenewalInterval returns how often the holder of a lease renews it.
func (ls Leases) RenewalInterval() time.Duration { return ls.period / leaseRenewals }

// PollInterval returns how often a node that is waiting for a lease checks it.
func (ls Leases) PollInterval() time.Duration { return ls.period / leasePolls }

// Among returns the lease for running the named subscription in a district. A subscription feeds journal entries to a
// handler, and only one node may run it at a time.
//
// A lease is stored as one of the district's cursors. The caller passes the cursor values that it has just read, so
// Among does not read the store.
func (ls Leases) Among(cursors map[string]int64, district, subscription string) Lease {
	name := leasePrefix + subscription
	return Lease{
		cursor: Cursor{store: ls.store, district: district, name: name, loaded: true, value: cursors[name]},
		period: ls.period,
	}
}

// Exclusively calls the given function while holding the named lease in a district, so that only one node runs the task
// at a time. The function's context is cancelled if the lease is lost.
//
// If the function was called, Exclusively returns true and the function's error. If another live node holds the lease,
// it returns false and nil. Finding that out can take up to one lease period.
func (ls Leases) Exclusively(
	ctx context.Context, district, name string, work func(context.Context) error,
) (isDone bool, err error) {
	// The extra colon keeps the name distinct from the names that [Leases.Among] builds with the same prefix.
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
		// Ignore err, which only says why the work's context was cancelled. Interrupted work reports that itself, and
		// completed work has not failed.
		return true, workErr
	}
	if errors.Is(err, store.ErrFenced) {
		return false, nil // another node took the lease first
	}
	return false, err
}
