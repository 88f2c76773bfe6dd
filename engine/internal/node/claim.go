package node

import (
	"context"
	"errors"
	"time"

	"github.com/motcua/motcua/engine/store"
)

const (
	// claimPrefix begins the name of the cursor that is a subscription's claim in a district.
	claimPrefix = "claim:"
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
