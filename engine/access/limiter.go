package access

import (
	"net/netip"
	"sync"
	"time"
)

// rate allows a burst of failures, then one per interval.
type rate struct {
	burst    float64
	interval time.Duration
}

// Failures are limited per login and address, per address, and per login. A few typos do not
// lock out an office behind one address, and a stranger cannot lock out an officer except from
// many addresses at once.
var (
	perLoginAndAddress = rate{5, time.Minute}
	perAddress         = rate{50, 10 * time.Second}
	perLogin           = rate{100, time.Minute}
)

// limiter counts failed attempts in token buckets. Each process counts separately, so n nodes
// allow n times as many. It is safe for concurrent use.
type limiter struct {
	mu      sync.Mutex
	buckets map[string]bucket
}

type bucket struct {
	rate
	tokens  float64
	updated time.Time
}

// addressKey returns the key under which failures from an address are counted. For IPv6 it is
// the /64 network, because one user controls all its addresses.
func addressKey(from string) string {
	a, err := netip.ParseAddr(from)
	if err != nil || !a.Is6() || a.Is4In6() {
		return from
	}
	network, _ := a.Prefix(64) // cannot fail for IPv6
	return network.String()
}

// maxBuckets is the number of buckets above which full ones are dropped.
const maxBuckets = 10_000

// take charges an attempt as a failure in advance, so that parallel attempts cannot evade the
// limit. If any bucket is empty, it charges nothing and returns false.
func (l *limiter) take(now time.Time, rates map[string]rate) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.buckets) > maxBuckets {
		for key, b := range l.buckets {
			if b.tokensAt(now) >= b.burst {
				delete(l.buckets, key)
			}
		}
	}
	for key, r := range rates {
		if l.available(key, r, now) < 1 {
			return false
		}
	}
	l.add(now, rates, -1)
	return true
}

// refund undoes take for an attempt that did not fail.
func (l *limiter) refund(now time.Time, rates map[string]rate) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.add(now, rates, 1)
}

func (l *limiter) add(now time.Time, rates map[string]rate, delta float64) {
	if l.buckets == nil {
		l.buckets = map[string]bucket{}
	}
	for key, r := range rates {
		l.buckets[key] = bucket{r, min(r.burst, l.available(key, r, now)+delta), now}
	}
}

func (b bucket) tokensAt(now time.Time) float64 {
	return min(b.burst, b.tokens+float64(now.Sub(b.updated))/float64(b.interval))
}

// available returns the tokens under key at now. A bucket that was never used is full.
func (l *limiter) available(key string, r rate, now time.Time) float64 {
	if b, ok := l.buckets[key]; ok {
		return b.tokensAt(now)
	}
	return r.burst
}
