package signin

import (
	"maps"
	"net/netip"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/internal/lib/backoff"
)

// rate configures a token bucket. It allows up to burst failed attempts at once, and then one more per interval.
type rate struct {
	burst    float64
	interval time.Duration
}

// Rate limits for failed sign-ins. For example, rate{5, time.Minute} allows five failures at once, and then one more
// per minute.
//
// If the officer has signed in from the same browser before, an attempt counts only against perDevice. Other people's
// failures therefore cannot lock the officer out of that browser. Any other attempt counts against each of the first
// three limits.
var (
	perLoginAndAddress = rate{5, time.Minute}
	perAddress         = rate{50, 10 * time.Second}
	perLogin           = rate{100, time.Minute}
	perDevice          = rate{5, time.Minute}
)

// attemptSource is the key of one rate-limit bucket. It identifies a group of attempts whose failures are counted
// together, such as all attempts from one IP address. Fields that do not define the group are empty.
type attemptSource struct {
	rate                   rate
	login, address, device string
	isReceipt              bool // the attempts are to look up a case with its receipt, and login holds the case number
}

// sourcesOf returns the keys of the rate limits that apply to a sign-in attempt. Attempts are normally limited by login
// and by IP address.
//
// A browser in which the officer has used their password before has a single limit of its own instead. The Device field
// identifies that browser. The caller must have verified the field, and cleared it if the browser is unknown.
//
// The keys do not include the district, because an officer can sign in with or without naming the district.
func sourcesOf(in Credentials) []attemptSource {
	if in.Device != "" {
		return []attemptSource{{rate: perDevice, device: in.Device}}
	}

	from := addressKey(in.Address)
	login := organisation.FoldLogin(in.Login) // or each spelling would get its own guesses
	return []attemptSource{
		{rate: perLoginAndAddress, login: login, address: from},
		{rate: perAddress, address: from},
		{rate: perLogin, login: login},
	}
}

// limiter rate-limits guesses at passwords, one-time codes and the codes on receipts. It is safe for concurrent use.
// The counts are kept in memory, so n server processes allow n times as many guesses.
type limiter struct {
	mu      sync.Mutex
	buckets map[attemptSource]bucket
	kept    int // the size of buckets after its last clean-up; decides when the next is due
	codes   map[codeSource]wrongCodes
}

// bucket is a token bucket. Each token allows one more failed attempt.
type bucket struct {
	tokens  float64
	updated time.Time
}

// addressKey returns the rate-limit key for a client's IP address. An IPv6 address is reduced to its /64 network,
// because one user controls all the addresses in that network. Any other text is returned unchanged.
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

// maxBuckets is the number of token buckets above which the rate limiter saves memory by deleting those that have
// completely refilled.
const maxBuckets = 10_000

// take reports whether the rate limits allow an attempt to sign in or to look up a case. Each source, such as an IP
// address or a login, has a token bucket. An allowed attempt removes one token from every source's bucket. If any
// bucket is empty, take removes none and returns false.
//
// Call take before checking the attempt, so that parallel attempts cannot exceed the limit. Call refund afterwards
// unless the attempt was a wrong guess.
func (l *limiter) take(now time.Time, sources []attemptSource) bool {
	l.mu.Lock()
	defer l.mu.Unlock()

	// Delete full buckets to save memory. Nothing is lost, because a missing bucket counts as full. Some buckets take
	// hours to refill, so wait until the map has doubled before scanning it again. Otherwise an attacker could force a
	// scan on every attempt.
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

// refund undoes a call of take, so that an attempt does not count against the rate limits. It is called when the
// attempt turns out not to be a wrong guess.
func (l *limiter) refund(now time.Time, sources []attemptSource) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.add(now, sources, 1)
}

// add changes how many attempts each source, such as an IP address, has left in its token bucket. A delta of -1 uses up
// an attempt, and 1 refunds it. No bucket grows beyond its capacity. The caller must hold l.mu.
func (l *limiter) add(now time.Time, sources []attemptSource, delta float64) {
	if l.buckets == nil {
		l.buckets = map[attemptSource]bucket{}
	}
	for _, s := range sources {
		l.buckets[s] = bucket{tokens: min(s.rate.burst, l.available(s, now)+delta), updated: now}
	}
}

// available returns how many attempts a source, such as an IP address, has left in its token bucket. It includes the
// tokens that were refilled since the last update. A bucket that is not in the map is full. The caller must hold l.mu.
func (l *limiter) available(s attemptSource, now time.Time) float64 {
	b, ok := l.buckets[s]
	if !ok {
		return s.rate.burst
	}

	refilled := float64(now.Sub(b.updated)) / float64(s.rate.interval)
	return min(s.rate.burst, b.tokens+refilled)
}

// Backoff for a client that sends the right password with wrong one-time codes. The first freeCodes wrong codes cause
// no delay. After the next wrong code the client must wait 30 seconds (factorStep). The wait then doubles with each
// wrong code, up to maxCodeDelay.
const (
	freeCodes    = 3
	maxCodeDelay = 24 * time.Hour
)

// codeSource is the key under which wrong one-time codes are counted. The salt identifies an officer's current
// password. The device identifies a browser in which the officer has signed in before, and is "" for all other
// browsers.
type codeSource struct{ salt, device string }

type wrongCodes struct {
	count int
	next  time.Time // codes that arrive before this time are rejected unchecked
}

// takeCode reports whether a one-time code for an officer's sign-in may be checked now. It returns false while the
// client must still wait because of earlier wrong codes.
//
// An allowed code is counted as wrong in advance. Call resetCodes if the code turns out to be right.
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

// resetCodes forgets a client's wrong one-time codes, and ends the delay that they caused. It is called after a right
// code.
func (l *limiter) resetCodes(s codeSource) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.codes, s)
}
