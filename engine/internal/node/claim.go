package node

import (
	"context"
	"errors"
	"sync"
	"time"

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

// claim is the lease of one subscription in one district. The district's own lease will not do: the
// node that holds it need not have the subscription, and would keep out the one that has.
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
		if !sleep(ctx, period/claimPolls) {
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

// Exclusively does some work under a claim of that name in a district, and reports whether it did. It does
// not if a living node has the claim. The context of the work ends if the claim is lost.
func (n *Node) Exclusively(outer context.Context, district, name string, work func(context.Context) error) (isDone bool, err error) {
	c := claim{cursor{store: n.Store, district: district, name: claimPrefix + ":" + name}}
	if err := c.load(outer); err != nil {
		return false, err
	}
	if ok, err := c.await(outer, n.Lease); !ok {
		return false, err
	}
	ctx, stop := context.WithCancelCause(outer)
	defer stop(nil)
	lapse := time.AfterFunc(n.Lease, func() { stop(errClaimLapsed) })
	defer lapse.Stop()
	if err := c.hold(ctx); errors.Is(err, store.ErrFenced) {
		return false, nil
	} else if err != nil {
		return false, err
	}
	var keeper sync.WaitGroup
	ended := make(chan struct{})
	keeper.Go(func() { stop(keepClaim(ctx, n.Lease, ended, lapse, c.hold)) })
	err = work(ctx)
	close(ended)
	keeper.Wait()
	last, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
	defer cancel()
	_ = c.release(last) // on failure the claim runs out
	return true, err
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
