package access

import (
	"net/netip"
	"sync"
	"time"
)

// rate is how many failures of a kind are borne: so many at once, then one each pause.
type rate struct {
	burst    float64
	interval time.Duration
}

// What is guessed at: one person from one place, anybody from one place, one person from
// everywhere. An office behind one address is not kept out by a few who mistype, nor an
// officer by a stranger elsewhere, unless many places try at once.
var (
	perLoginAndAddress = rate{5, time.Minute}
	perAddress         = rate{50, 10 * time.Second}
	perLogin           = rate{100, time.Minute}
)

// limiter counts failures of this process; several nodes bear as many more. Safe for
// concurrent use.
type limiter struct {
	mu      sync.Mutex
	buckets map[string]bucket
}

type bucket struct {
	rate
	tokens  float64
	updated time.Time
}

// addressKey is an address as guesses are counted by it: of IPv6 the network, for in theirs
// everybody has more addresses than anybody can count.
func addressKey(from string) string {
	a, err := netip.ParseAddr(from)
	if err != nil || !a.Is6() || a.Is4In6() {
		return from
	}
	network, _ := a.Prefix(64) // it has that many bits
	return network.String()
}

// maxBuckets is how many are told apart before those that have recovered are forgotten.
const maxBuckets = 10_000

// take counts a failure beforehand, so that many at once are no way around it. It reports
// false, and counts nothing, when there were too many.
func (g *limiter) take(now time.Time, of map[string]rate) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if len(g.buckets) > maxBuckets {
		for key, a := range g.buckets {
			if a.tokensAt(now) >= a.burst {
				delete(g.buckets, key)
			}
		}
	}
	for key, l := range of {
		if g.available(key, l, now) < 1 {
			return false
		}
	}
	g.add(now, of, -1)
	return true
}

// refund is for what was no failure.
func (g *limiter) refund(now time.Time, of map[string]rate) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.add(now, of, 1)
}

func (g *limiter) add(now time.Time, of map[string]rate, by float64) {
	if g.buckets == nil {
		g.buckets = map[string]bucket{}
	}
	for key, l := range of {
		g.buckets[key] = bucket{l, min(l.burst, g.available(key, l, now)+by), now}
	}
}

// tokensAt is what is left at an instant.
func (a bucket) tokensAt(now time.Time) float64 {
	return min(a.burst, a.tokens+float64(now.Sub(a.updated))/float64(a.interval))
}

// available returns the tokens under key at now. A bucket that was never used is full.
func (g *limiter) available(key string, l rate, now time.Time) float64 {
	if b, ok := g.buckets[key]; ok {
		return b.tokensAt(now)
	}
	return l.burst
}
