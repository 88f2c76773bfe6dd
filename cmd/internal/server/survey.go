package server

import (
	"context"
	"sync"
	"time"
)

// These constants set the timing of a [survey], which caches the result of a slow read.
const (
	surveyRest    = 50              // a read that took 1 second stays fresh for this many seconds, up to survey.maxRest
	surveyWait    = 3 * time.Second // how long a caller waits for a new result before using the previous result
	surveyTimeout = 2 * time.Minute
)

// survey caches the result of a read that is expensive or may hang, such as counting all open cases for the metrics. At
// most one read runs at a time, in the background. A survey is safe for concurrent use.
//
// The longer a read takes, the longer its result is reused. A small database therefore gives fresh results, and a large
// database is not read for every caller.
type survey[T any] struct {
	maxRest time.Duration // the longest time for which a result stays fresh

	mu      sync.Mutex
	result  T
	running chan struct{} // closed when the current read ends; nil if no read is running
	began   time.Time
	next    time.Time
}

// start refreshes the cached result in the background, by calling the given function. It starts no refresh if one is
// already running, or if mayRest is true and the cached result is still fresh.
//
// The returned function waits until any running refresh ends or its own context is done. It then returns the cached
// result, which is the zero value until the first refresh ends. It skips the wait if the refresh had already run for
// more than surveyWait when start was called.
func (s *survey[T]) start(read func(context.Context) T, mayRest bool) (latest func(context.Context) T) {
	s.mu.Lock()
	defer s.mu.Unlock()

	now := time.Now()
	isResting := mayRest && now.Before(s.next)
	if s.running == nil && !isResting {
		s.running = make(chan struct{})
		s.began = now
		go s.run(read)
	}

	running := s.running
	if time.Since(s.began) > surveyWait { // a slow or hung read must not delay every later caller
		running = nil
	}
	return func(ctx context.Context) T {
		if running != nil { // nil if the cached result is fresh, or the read is too slow to wait for
			select {
			case <-running:
			case <-ctx.Done():
			}
		}

		s.mu.Lock()
		defer s.mu.Unlock()
		return s.result
	}
}

// run calls the given function, caches its result, and wakes the callers that are waiting for it. It uses its own
// context, because several callers share the result and none of them should be able to cancel the call.
func (s *survey[T]) run(read func(context.Context) T) {
	ctx, cancel := context.WithTimeout(context.Background(), surveyTimeout)
	defer cancel()
	result := read(ctx)

	s.mu.Lock()
	defer s.mu.Unlock()
	close(s.running)
	s.result = result
	s.running = nil
	s.next = time.Now().Add(min(surveyRest*time.Since(s.began), s.maxRest))
}

// runningFor returns how long the current read has been running, or 0 if no read is running.
func (s *survey[T]) runningFor() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.running == nil {
		return 0
	}
	return time.Since(s.began)
}
