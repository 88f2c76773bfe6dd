package signin

import (
	"maps"
	"net/netip"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/internal/backoff"
)

// rate allows a burst of failures, then one per interval.
type rate struct {
	burst    float64
	interval time.Duration
}

// Failures are limited per login and address, per address, and per login. A browser in which the
// officer has signed in before is limited by itself instead, so nobody else's failures count
// against it.
var (
	perLoginAndAddress = rate{5, time.Minute}
	perAddress         = rate{50, 10 * time.Second}
	perLogin           = rate{100, time.Minute}
	perDevice          = rate{5, time.Minute}
)

// attemptSource says whose failures are counted together. Fields that do not matter are empty.
type attemptSource struct {
	rate                   rate
	login, address, device string
	isReceipt              bool // a look-up, whose login is a case number
}

// sourcesOf returns what an attempt counts against. in.Device is the officer's own mark, or "".
// The district plays no part: an officer has one login, with or without it.
func sourcesOf(in Credentials) []attemptSource {
	if in.Device != "" {
		return []attemptSource{{rate: perDevice, device: in.Device}}
	}

	from := addressKey(in.Address)
	return []attemptSource{
		{rate: perLoginAndAddress, login: in.Login, address: from},
		{rate: perAddress, address: from},
		{rate: perLogin, login: in.Login},
	}
}

// limiter counts failed attempts. Each process counts separately, so n nodes allow n times as
// many. It is safe for concurrent use.
type limiter struct {
	mu      sync.Mutex
	buckets map[attemptSource]bucket
	kept    int // how many buckets were left when full ones were last dropped
	codes   map[codeSource]wrongCodes
}

// bucket holds the failures that a source has left.
type bucket struct {
	tokens  float64
	updated time.Time
}

// addressKey returns the key under which failures from an address are counted. For IPv6 it is
// the /64 network, because one user controls all its addresses.
func addressKey(from string) string {
	address, err := netip.ParseAddr(from)
	if err != nil {
		return from
	}
	if !address.Is6() || address.Is4In6() {
		return from
	}

	network, _ := address.Prefix(64) // cannot fail for IPv6
	return network.String()
}

// maxBuckets is the number of buckets up to which full ones are never dropped.
const maxBuckets = 10_000

// take charges an attempt as a failure in advance, so that parallel attempts cannot evade the
// limit. If any bucket is empty, it charges nothing and returns false.
func (l *limiter) take(now time.Time, sources []attemptSource) bool {
	l.mu.Lock()
	defer l.mu.Unlock()

	// Dropping a full bucket loses nothing, because a missing one counts as full. Some take hours to fill, so their
	// number must double before they are all read again, or guessers could make every attempt do that.
	if len(l.buckets) > max(maxBuckets, 2*l.kept) {
		maps.DeleteFunc(l.buckets, func(s attemptSource, _ bucket) bool { return l.available(s, now) >= s.rate.burst })
		l.kept = len(l.buckets)
	}

	for _, s := range sources {
		if l.available(s, now) < 1 {
			return false
		}
	}
	l.add(now, sources, -1)
	return true
}

// refund undoes take for an attempt that did not fail.
func (l *limiter) refund(now time.Time, sources []attemptSource) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.add(now, sources, 1)
}

// add adds delta tokens to the bucket of each source, up to its burst. The caller holds l.mu.
func (l *limiter) add(now time.Time, sources []attemptSource, delta float64) {
	if l.buckets == nil {
		l.buckets = map[attemptSource]bucket{}
	}
	for _, s := range sources {
		l.buckets[s] = bucket{tokens: min(s.rate.burst, l.available(s, now)+delta), updated: now}
	}
}

// available returns the tokens of a source at now. A bucket that was never used is full.
func (l *limiter) available(s attemptSource, now time.Time) float64 {
	b, ok := l.buckets[s]
	if !ok {
		return s.rate.burst
	}

	refilled := float64(now.Sub(b.updated)) / float64(s.rate.interval)
	return min(s.rate.burst, b.tokens+refilled)
}

// With the right password, freeCodes wrong codes are allowed. Each further code is checked only
// after a delay, which begins at factorStep and doubles up to maxCodeDelay.
const (
	freeCodes    = 3
	maxCodeDelay = 24 * time.Hour
)

// codeSource says whose wrong codes are counted together: those sent with one password, named by
// its salt, from one known browser or from all others.
type codeSource struct{ salt, device string }

type wrongCodes struct {
	count int
	next  time.Time // when the next code is looked at
}

// takeCode counts a code as wrong in advance. It returns false if the code comes too soon.
func (l *limiter) takeCode(now time.Time, s codeSource) bool {
	l.mu.Lock()
	defer l.mu.Unlock()

	wrong := l.codes[s]
	if now.Before(wrong.next) {
		return false
	}
	wrong.count++
	if wrong.count > freeCodes {
		wrong.next = now.Add(backoff.Delay(factorStep, maxCodeDelay, wrong.count-freeCodes))
	}

	if l.codes == nil {
		l.codes = map[codeSource]wrongCodes{}
	}
	l.codes[s] = wrong
	return true
}

// resetCodes ends the delay after a right code.
func (l *limiter) resetCodes(s codeSource) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.codes, s)
}
