package signin

import (
	"strconv"
	"testing"
	"time"
)

// At the first sweep, none of the 10,001 buckets is full. So the next comes when there are more than 20,002.
func TestRateLimiterDropsRefilledBucketsOnceBucketCountHasDoubled(t *testing.T) {
	var l limiter
	guessers := 0
	guess := func(at time.Time, times int) {
		for range times {
			guessers++
			l.take(at, []attemptSource{{rate: reservePerAddress, address: strconv.Itoa(guessers)}})
		}
	}

	first := time.Date(2027, time.January, 11, 9, 0, 0, 0, time.UTC)
	guess(first, 20_000)
	guess(first.Add(time.Hour), 3)
	if len(l.buckets) != 20_003 {
		t.Errorf("%d buckets before the sweep", len(l.buckets))
	}
	guess(first.Add(time.Hour), 1)
	if len(l.buckets) != 4 {
		t.Errorf("%d buckets after the sweep", len(l.buckets))
	}
}
