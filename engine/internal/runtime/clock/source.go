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

// The time that is read from the database server is cached. The refreshAfter constant is the age at which it is read
// again. The expireAfter constant is the age up to which the old value may be used, if the new read is slow or fails.
//
// Keep refreshAfter longer than the scheduler's polling interval, so that an idle node does not ask for the time on
// every poll.
const (
	refreshAfter = 2 * time.Second
	expireAfter  = 10 * time.Second
)

// maxDrift is the assumed bound on how fast this machine's clock can run: it gains at most 1/maxDrift of the elapsed
// time. That is ten times the drift of the worst real clocks.
const maxDrift = 1000

// SkewError reports that this machine's clock is too far from the database server's clock. One of the two must be
// wrong, so this machine refuses commands. The error matches store.ErrUnavailable.
type SkewError struct {
	// By is how far this machine's clock is ahead. It is negative if the clock is behind.
	By time.Duration
}

func (e *SkewError) Error() string {
	return fmt.Sprintf("this machine's clock is %s ahead of the store's", e.By.Round(time.Millisecond))
}

// Is reports whether target is store.ErrUnavailable. The failure is temporary, because the clocks can be corrected.
func (e *SkewError) Is(target error) bool { return target == store.ErrUnavailable }

// source provides the current time, from the database server's clock if there is one, and otherwise from the local
// clock.
//
// To avoid a round trip on every call, it caches the server's time and adds the time elapsed since. It adds slightly
// less than it has measured, so that it never gets ahead of the server.
type source struct {
	local   func() time.Time
	wall    store.WallClock // nil if only the local clock is used
	maxSkew time.Duration

	mu   sync.Mutex
	last atomic.Pointer[reading]
}

// reading is a time reported by the database server, together with the local time at which the reply arrived.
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

// now returns the current time, in UTC and truncated to microseconds. If the store has its own clock, the result is
// extrapolated from a recent reading of that clock. It returns a *SkewError if the local clock differs from the result
// by more than s.maxSkew.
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

	// Add a little less than the elapsed time, so that a machine with a fast clock does not get ahead of the store.
	elapsed := time.Since(last.received)
	now := last.storeTime.Add(elapsed - elapsed/maxDrift)
	if skew := s.local().Sub(now); skew.Abs() > s.maxSkew {
		return time.Time{}, &SkewError{By: skew}
	}
	return calendar.Truncate(now), nil
}

// refresh reads the database server's clock and caches the result. Only one goroutine reads at a time.
//
// The caller passes its cached reading, or nil if there is none yet. If that reading has not expired, refresh falls
// back on it when another goroutine is already reading the clock, or when the read fails.
func (s *source) refresh(ctx context.Context, old *reading) (*reading, error) {
	oldIsUsable := old != nil && time.Since(old.received) < expireAfter
	if !oldIsUsable {
		s.mu.Lock()
	} else if !s.mu.TryLock() {
		return old, nil // another goroutine is refreshing the reading
	}
	defer s.mu.Unlock()

	if latest := s.last.Load(); latest != old {
		return latest, nil // another goroutine has just refreshed the reading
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
