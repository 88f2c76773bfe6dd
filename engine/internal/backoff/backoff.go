// Package backoff computes how long to wait before something that has failed is tried again.
package backoff

import "time"

// Delay returns the wait after a number of consecutive failures, counted from 1. It is first after one
// failure, and doubles with each further one until it reaches most. Both durations must be positive, and
// most must be less than 146 years. There is no jitter, so a scenario on a virtual clock is repeatable.
func Delay(first, most time.Duration, failures int) time.Duration {
	delay := first
	for ; failures > 1 && delay < most; failures-- {
		delay *= 2
	}
	return min(delay, most)
}
