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

// start begins refreshing the cached result, by calling read in the background. It starts nothing if a read is already
// running. If mayRest is true, it also starts nothing while the cached result is still fresh.
//
// Call the returned function to get the result. That function waits for the running read, or until its context is done.
// It does not wait for a slow read, which is one that began more than surveyWait before this call of start. It returns
// the newest result, or the zero value if no read has finished yet.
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

// run calls read, caches the result, and wakes the callers that are waiting for it. It uses its own context, because
// several callers share the result and none of them should be able to cancel the read.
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
