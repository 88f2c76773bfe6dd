// Package backoff computes exponential backoff delays. It is used to retry event deliveries, and to slow down repeated
// wrong sign-in codes.
package backoff

import "time"

// Delay returns how long to wait after the given number of consecutive failures. The two durations are the initial
// delay and the maximum delay. The delay doubles with each further failure: with 5s and 30s, failures 1 to 4 give 5s,
// 10s, 20s and 30s.
//
// Both durations must be positive, and the maximum must be under 146 years to avoid overflow. There is no jitter, so
// that a run on a virtual clock is repeatable.
func Delay(first, most time.Duration, failures int) time.Duration {
	delay := first
	for ; failures > 1 && delay < most; failures-- {
		delay *= 2
	}
	return min(delay, most)
}
