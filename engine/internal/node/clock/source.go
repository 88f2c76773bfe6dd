package clock

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/store"
)

// A reading of the store's clock is refreshed after refreshAfter, and unusable after expireAfter. refreshAfter is
// longer than a poll, so that an idle node does not read the clock for each.
const (
	refreshAfter = 2 * time.Second
	expireAfter  = 10 * time.Second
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

// source is the time by which a node decides. If the store has its own clock, the node is never
// ahead of it: it adds slightly less than the elapsed monotonic time to its last reading. If
// the local clock disagrees, one of the two is wrong, and the node decides nothing.
type source struct {
	local   func() time.Time
	wall    store.WallClock // nil if the local clock decides
	maxSkew time.Duration

	mu   sync.Mutex
	last atomic.Pointer[reading]
}

// reading is a time of the store's clock, and when it was received.
type reading struct {
	storeTime time.Time
	received  time.Time
}

func newSource(st store.Store, local func() time.Time, maxSkew time.Duration) *source {
	s := &source{local: local, maxSkew: maxSkew}
	if wall, ok := st.(store.WallClock); ok && maxSkew >= 0 {
		s.wall = wall
	}
	return s
}

// now returns the current instant, in UTC and truncated to microseconds. It returns a *SkewError if the local clock is
// too far from the store's.
func (s *source) now(ctx context.Context) (_ time.Time, err error) {
	if s.wall == nil {
		return calendar.Truncate(s.local()), nil
	}

	last := s.last.Load()
	if last == nil || time.Since(last.received) > refreshAfter {
		last, err = s.refresh(ctx, last)
		if err != nil {
			return time.Time{}, err
		}
	}

	// Count a little less than has elapsed, so that a fast machine does not get ahead of the store.
	elapsed := time.Since(last.received)
	now := last.storeTime.Add(elapsed - elapsed/maxDrift)
	if skew := s.local().Sub(now); skew.Abs() > s.maxSkew {
		return time.Time{}, &SkewError{By: skew}
	}
	return calendar.Truncate(now), nil
}

// refresh reads the store's clock. Only one caller does so at a time. A caller whose old reading has not expired uses
// it instead of waiting for another, and also if the read fails. old is nil until the first read has succeeded.
func (s *source) refresh(ctx context.Context, old *reading) (*reading, error) {
	oldIsUsable := old != nil && time.Since(old.received) < expireAfter
	if !oldIsUsable {
		s.mu.Lock()
	} else if !s.mu.TryLock() {
		return old, nil // another caller is refreshing it
	}
	defer s.mu.Unlock()

	if latest := s.last.Load(); latest != old {
		return latest, nil // another caller has refreshed it
	}

	storeTime, err := s.wall.WallTime(ctx)
	if err != nil {
		if oldIsUsable {
			return old, nil
		}
		return nil, err
	}

	fresh := &reading{storeTime: storeTime, received: time.Now()}
	s.last.Store(fresh)
	return fresh, nil
}
