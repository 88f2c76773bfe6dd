package node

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
	// claimPrefix begins the name of the cursor that is a subscription's claim in a district. A claim
	// counts renewals, and a store's check takes any cursor not named "renewal-…" for a position in the log.
	claimPrefix = "renewal-claim:"
	// In each period of Config.Lease a claim is renewed claimRenewals times, and a node that waits for
	// it looks claimPolls times.
	claimRenewals = 3
	claimPolls    = 5
)

// claim is the lease of one subscription, or other named work, in one district. The district's own lease
// will not do: the node that holds it need not have the subscription, and would keep out the one that has.
//
// It is a counter, moved by compare-and-set, that is odd while it is held. The holder keeps raising
// it. Whoever sees it stand still for a whole period takes over, so no clocks are compared.
type claim struct{ cursor }

func (c *claim) isHeld() bool { return c.value%2 == 1 }

// await reports whether the claim can be taken: it is free, or its holder has not renewed it for a
// period. It gives up as soon as the holder shows a sign of life.
func (c *claim) await(ctx context.Context, period time.Duration) (bool, error) {
	seen, since := c.value, time.Now()
	for c.isHeld() && c.value == seen {
		if time.Since(since) > period {
			return true, nil
		}
		if !concurrent.Sleep(ctx, period/claimPolls) {
			return false, ctx.Err()
		}
		c.loaded = false
		if err := c.load(ctx); err != nil {
			return false, err
		}
	}
	return !c.isHeld(), nil
}

// hold takes or renews the claim. It returns store.ErrFenced if another node was faster.
func (c *claim) hold(ctx context.Context) error {
	next := (c.value + 1) | 1
	err := c.store.SetCursor(ctx, c.district, c.name, c.value, next)
	if errors.Is(err, store.ErrConflict) {
		return store.ErrFenced
	}
	return c.moved(next, err)
}

// release frees a claim that is held.
func (c *claim) release(ctx context.Context) error { return c.moveTo(ctx, c.value+1) }

var errClaimLapsed = errors.New("the claim could not be renewed in time")

// claimSteps are what [claim.run] does while it holds the claim. Only renew runs concurrently with
// another step, which is work.
type claimSteps struct {
	// load, if not nil, comes before the first renewal. If it fails, work is skipped.
	load func(context.Context) error
	// work must return soon after ctx ends, which happens when the claim is lost. It may end ctx itself,
	// with an error, by calling stop.
	work func(ctx context.Context, stop context.CancelCauseFunc)
	// renew is called regularly during work, and must call [claim.hold].
	renew func(context.Context) error
	// save, if not nil, comes after the last renewal and before the release, even if another step has
	// failed. It gets a context of its own, with a short timeout.
	save func(context.Context) error
}

// run takes the claim, does the steps and releases the claim. The caller must have called await. The
// claim is lost a period after its last renewal began, whether or not the store answers.
//
// If the claim cannot be taken, wasHeld is false and err is that of [claim.hold]. Otherwise err is the
// error of load, or the cause for which the context of work ended, or the error of save.
func (c *claim) run(ctx context.Context, period time.Duration, steps claimSteps) (wasHeld bool, err error) {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	lapse := time.AfterFunc(period, func() { stop(errClaimLapsed) })
	defer lapse.Stop()
	if err := c.hold(ctx); err != nil {
		return false, err
	}
	err = steps.loadAndWork(ctx, stop, period, lapse)
	last, cancel := context.WithTimeout(context.WithoutCancel(ctx), max(time.Second, period/claimRenewals))
	defer cancel()
	if steps.save != nil {
		err = cmp.Or(err, steps.save(last))
	}
	_ = c.release(last) // on failure the claim runs out
	return true, err
}

// loadAndWork loads, and then works while it renews the claim. It returns the error of loading, or the cause for which
// the work was stopped.
func (s claimSteps) loadAndWork(ctx context.Context, stop context.CancelCauseFunc, period time.Duration, lapse *time.Timer) error {
	if s.load != nil {
		if err := s.load(ctx); err != nil {
			return err
		}
	}
	var keeper sync.WaitGroup
	ended := make(chan struct{})
	keeper.Go(func() {
		if err := keepClaim(ctx, period, ended, lapse, s.renew); err != nil {
			stop(err)
		}
	})
	s.work(ctx, stop)
	close(ended)
	keeper.Wait()
	return context.Cause(ctx)
}

// keepClaim calls renew and puts off lapse, until ended is closed or that fails.
func keepClaim(ctx context.Context, period time.Duration, ended <-chan struct{}, lapse *time.Timer, renew func(context.Context) error) error {
	ticker := time.NewTicker(period / claimRenewals)
	defer ticker.Stop()
	for {
		select {
		case <-ended:
			return nil
		case <-ticker.C:
		}
		began := time.Now()
		if err := renew(ctx); err != nil {
			return err
		}
		lapse.Reset(period - time.Since(began))
	}
}

// Exclusively does some work under a claim of that name in a district, and reports whether it did. It does
// not if a living node has the claim. The context of the work ends if the claim is lost. If the work was
// done, the error is the work's own.
func (n *Node) Exclusively(ctx context.Context, district, name string, work func(context.Context) error) (isDone bool, err error) {
	c := claim{cursor{store: n.Store, district: district, name: claimPrefix + ":" + name}}
	if err := c.load(ctx); err != nil {
		return false, err
	}
	if ok, err := c.await(ctx, n.Lease); !ok {
		return false, err
	}
	var workErr error
	isDone, err = c.run(ctx, n.Lease, claimSteps{
		work:  func(ctx context.Context, _ context.CancelCauseFunc) { workErr = work(ctx) },
		renew: c.hold,
	})
	if isDone || errors.Is(err, store.ErrFenced) {
		return isDone, workErr
	}
	return false, err
}
