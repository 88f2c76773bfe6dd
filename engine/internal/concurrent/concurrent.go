// Package concurrent has the small tools with which a node does many things at once: a bounded parallel loop, a
// semaphore that a hung holder cannot block, a wake-up signal, and a list of errors. It knows nothing of stores
// or cases.
package concurrent

import (
	"context"
	"sync"
	"time"
)

// Timeout is how long work for many districts or cases waits for one of them, before it goes on with the others.
const Timeout = time.Second

// Each calls f for 0 to count-1, at most limit at a time, and waits for all calls.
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

// WorkSlots is a semaphore for work that districts share. Its capacity is the number of slots. A slot passes to the
// next caller after [Timeout], so a district that hangs cannot keep the others from working.
type WorkSlots chan struct{}

// Take waits for a slot, and returns the function that frees it.
func (s WorkSlots) Take() (free func()) {
	s <- struct{}{}
	overdue := time.AfterFunc(Timeout, func() { <-s })
	return func() {
		if overdue.Stop() { // otherwise the timer has freed the slot
			<-s
		}
	}
}

// Signal wakes a goroutine that receives from it. Signals that are raised before it receives count as one.
type Signal chan struct{}

// NewSignal returns a signal that is not raised.
func NewSignal() Signal { return make(Signal, 1) }

// Raise raises the signal. It never waits.
func (s Signal) Raise() {
	select {
	case s <- struct{}{}:
	default:
	}
}

// Clear takes back a signal that nobody has received.
func (s Signal) Clear() {
	select {
	case <-s:
	default:
	}
}

// Sleep pauses, and reports whether ctx is still alive.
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
