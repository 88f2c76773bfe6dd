// Package concurrent provides small concurrency helpers for the engine's internal packages: a bounded parallel loop, a
// semaphore with a timeout, a wake-up signal, and an error collector. It also defines the retry limit for conflicting
// writes.
package concurrent

import (
	"context"
	"sync"
	"time"
)

// Timeout is how long an operation on many districts or cases waits for a slow one before it continues with the others.
const Timeout = time.Second

// Each calls f(0) to f(count-1) concurrently, with at most limit calls running at a time. It returns when all calls
// have finished.
func Each(count, limit int, f func(i int)) {
	var calls sync.WaitGroup
	slots := make(chan struct{}, limit)
	for i := range count {
		slots <- struct{}{}
		calls.Go(func() {
			defer func() { <-slots }()
			f(i)
		})
	}
	calls.Wait()
}

// WorkSlots is a semaphore that limits concurrent work across districts. The channel's capacity is the number of slots.
// A slot is released automatically after [Timeout], so a district that hangs cannot block the others.
type WorkSlots chan struct{}

// Take waits for a free slot in the semaphore, and returns a function that releases it. After [Timeout] the slot is
// released automatically, so that work that hangs cannot block other work. The function then does nothing.
func (s WorkSlots) Take() (free func()) {
	s <- struct{}{}
	overdue := time.AfterFunc(Timeout, func() { <-s })
	return func() {
		if overdue.Stop() { // otherwise the timer has freed the slot
			<-s
		}
	}
}

// Signal is a channel for waking a goroutine. If it is raised several times before the goroutine receives from it, the
// goroutine wakes only once.
type Signal chan struct{}

// NewSignal returns a signal that is not raised.
func NewSignal() Signal { return make(Signal, 1) }

// Raise wakes the goroutine that is waiting on the signal. If none is waiting, the next receive from the signal returns
// at once. Raise never blocks.
func (s Signal) Raise() {
	select {
	case s <- struct{}{}:
	default:
	}
}

// Clear discards a pending wake-up, if there is one. It never blocks.
func (s Signal) Clear() {
	select {
	case <-s:
	default:
	}
}

// Sleep waits for the given duration, or until ctx is done. It returns false if ctx is done.
func Sleep(ctx context.Context, pause time.Duration) bool {
	t := time.NewTimer(pause)
	defer t.Stop()
	select {
	case <-ctx.Done():
		return false
	case <-t.C:
		return ctx.Err() == nil
	}
}
