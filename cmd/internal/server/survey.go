package server

import (
	"context"
	"sync"
	"time"
)

// Limits of a survey.
const (
	surveyRest    = 50              // a result is kept this many times as long as its reading took, up to maxRest
	surveyWait    = 3 * time.Second // a caller waits this long for a new result, and then gets the previous one
	surveyTimeout = 2 * time.Minute
)

// survey holds the result of a reading that is costly or may hang. A ward's results are always fresh, and a country's
// are not read for each caller. At most one reading runs at a time. It is safe for concurrent use.
type survey[T any] struct {
	maxRest time.Duration // however long a reading took

	mu      sync.Mutex
	result  T
	running chan struct{} // closed when the running reading ends; nil if none runs
	began   time.Time
	next    time.Time
}

// start begins a reading, unless one runs or, with mayRest, the last is recent. It returns a function that waits for
// the reading until its context ends, and returns the latest result, which is zero until a reading has finished. That
// function does not wait for a reading that had already run for longer than surveyWait when start was called.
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
	if time.Since(s.began) > surveyWait { // a reading that is slow or hangs must not hold up each later caller too
		running = nil
	}
	return func(ctx context.Context) T {
		if running != nil { // nil while the survey rests, or if its reading is that slow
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

// run makes the reading that start has begun. It has a context of its own, because several callers share the result.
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

// runningFor returns how long the present reading has run, or 0.
func (s *survey[T]) runningFor() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.running == nil {
		return 0
	}
	return time.Since(s.began)
}
