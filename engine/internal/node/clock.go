package node

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/store"
)

// Now returns the instant at which a command would be decided, in UTC and truncated to microseconds.
// It returns a *HoldError if the clock is not believed.
func (n *Node) Now(ctx context.Context) (time.Time, error) {
	if n.Virtual {
		now, _, err := n.Store.Now(ctx)
		return calendar.Truncate(now), err
	}
	now, err := n.clock.now(ctx)
	if err != nil {
		return time.Time{}, err
	}
	if n.doubtsClock() {
		if err := n.believe(ctx, now); err != nil {
			return time.Time{}, err
		}
	}
	if n.rollbacks.isOwed.Load() {
		// a hold has ended
		err = n.finishRestore(ctx)
	}
	if err != nil {
		return time.Time{}, err
	}
	return now, nil
}

// QueryTime is [Node.Trusted] for a query, which hides all later entries. The node's clock may be behind that of
// another node, so it asks the store's, which is behind none. A query thus sees every command acknowledged before it.
func (n *Node) QueryTime(ctx context.Context) (time.Time, error) {
	now, err := n.Now(ctx)
	if hold, ok := errors.AsType[*HoldError](err); ok {
		return hold.Trusted, nil
	}
	if err != nil || n.Virtual || n.clock.wall == nil {
		return now, err
	}
	storeTime, err := n.clock.wall.WallTime(ctx)
	return calendar.Later(now, calendar.Truncate(storeTime)), err
}

// A reading of the store's clock is refreshed after clockRefresh, and unusable after clockExpiry.
const (
	clockRefresh = time.Second
	clockExpiry  = 10 * time.Second
)

// maxDrift bounds how fast this machine's clock may run: by one part in maxDrift, ten
// times the drift of the worst real clocks.
const maxDrift = 1000

// SkewError reports that this machine's clock and the store's are too far apart to decide
// anything on this machine. It matches store.ErrUnavailable.
type SkewError struct {
	// By is how far this machine's clock is ahead.
	By time.Duration
}

func (e *SkewError) Error() string {
	return fmt.Sprintf("this machine's clock is %s ahead of the store's", e.By.Round(time.Millisecond))
}

// Is matches store.ErrUnavailable, because the clocks can be corrected.
func (e *SkewError) Is(target error) bool { return target == store.ErrUnavailable }

// clock is the time by which a node decides. If the store has its own clock, the node is never
// ahead of it: it adds slightly less than the elapsed monotonic time to its last reading. If
// the local clock disagrees, one of the two is wrong, and the node decides nothing.
type clock struct {
	local   func() time.Time
	wall    store.WallClock // nil if the local clock decides
	maxSkew time.Duration

	mu   sync.Mutex
	last atomic.Pointer[clockReading]
}

// clockReading is a time of the store's clock, and when it was received.
type clockReading struct {
	storeTime time.Time
	received  time.Time
}

func newClock(s store.Store, local func() time.Time, maxSkew time.Duration) *clock {
	c := &clock{local: local, maxSkew: maxSkew}
	if wall, ok := s.(store.WallClock); ok && maxSkew >= 0 {
		c.wall = wall
	}
	return c
}

// now returns the current instant, in UTC and truncated to microseconds.
func (c *clock) now(ctx context.Context) (time.Time, error) {
	if c.wall == nil {
		return calendar.Truncate(c.local()), nil
	}
	r := c.last.Load()
	if r == nil || time.Since(r.received) > clockRefresh {
		var err error
		if r, err = c.refresh(ctx, r); err != nil {
			return time.Time{}, err
		}
	}
	elapsed := time.Since(r.received)
	now := r.storeTime.Add(elapsed - elapsed/maxDrift)
	if by := c.local().Sub(now); by.Abs() > c.maxSkew {
		return time.Time{}, &SkewError{By: by}
	}
	return calendar.Truncate(now), nil
}

// refresh reads the store's clock. Only one caller does so; the others use the old reading
// until it expires.
func (c *clock) refresh(ctx context.Context, old *clockReading) (*clockReading, error) {
	isUsable := old != nil && time.Since(old.received) < clockExpiry
	if !isUsable {
		c.mu.Lock()
	} else if !c.mu.TryLock() {
		return old, nil
	}
	defer c.mu.Unlock()
	if r := c.last.Load(); r != old {
		return r, nil // another caller has refreshed it
	}
	t, err := c.wall.WallTime(ctx)
	if err != nil && isUsable {
		return old, nil
	}
	if err != nil {
		return nil, err
	}
	r := &clockReading{storeTime: t, received: time.Now()}
	c.last.Store(r)
	return r, nil
}
