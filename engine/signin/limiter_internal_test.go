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

func TestOnlyIPv6AddressesOfOneNetworkShareRateLimit(t *testing.T) {
	for address, want := range map[string]string{
		"2001:db8:0:1::7":  "2001:db8:0:1::/64",
		"192.0.2.1":        "192.0.2.1",
		"::ffff:192.0.2.1": "::ffff:192.0.2.1",
	} {
		if got := addressKey(address); got != want {
			t.Errorf("%s is limited as %s, want %s", address, got, want)
		}
	}
}

// The list has the seconds to wait before each attempt. takeCode counts a code as wrong until resetCodes is called.
func TestWaitDoublesFromFourthWrongCodeUntilCodeIsRight(t *testing.T) {
	var l limiter
	source := codeSource{salt: "salt"}
	now := time.Date(2027, time.January, 11, 9, 0, 0, 0, time.UTC)
	for i, seconds := range []time.Duration{0, 0, 0, 0, 30, 60, 120} {
		wait := seconds * time.Second
		now = now.Add(wait)
		if wait > 0 && l.takeCode(now.Add(-time.Second), source) {
			t.Fatalf("after %d wrong codes, the next is checked before %v have passed", i, wait)
		}
		if !l.takeCode(now, source) {
			t.Fatalf("after %d wrong codes, the next is not checked when %v have passed", i, wait)
		}
	}

	l.resetCodes(source)
	if !l.takeCode(now, source) {
		t.Error("the wait goes on after a right code")
	}
}
