package clock

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/node/health"
	"github.com/motcua/motcua/engine/store"
)

const (
	// MaxJump is how far the clock may step, or be behind at start, and still be trusted.
	MaxJump = 5 * time.Minute
	// maxDowntime is how many working days may lie between the last trusted instant and a start.
	maxDowntime = 10
	// trustInterval is how often a running node records that it trusts its clock.
	trustInterval = time.Minute
	// confirmationInterval is how often a node with an untrusted clock looks for a confirmation.
	confirmationInterval = time.Second
)

// trustItem is the value of the item of [kv.Clock].
type trustItem struct {
	At time.Time `json:"at"`
	// JumpedTo is what the clock showed when a running node stopped trusting it. It keeps a restart,
	// or another process, from trusting the same clock.
	JumpedTo time.Time `json:"jumped_to,omitzero"`
}

// UntrustedClockError reports that the clock is not trusted, so that nothing may be decided. One machine
// cannot tell a jump of its clock from downtime, and an entry that is dated in the future can
// never be undone. It matches store.ErrUnavailable.
type UntrustedClockError struct {
	// Seen is what the clock shows. Trusted is the last instant that was trusted, plus the time
	// that this process has measured since.
	Seen, Trusted time.Time
	// Zone is the local time for messages.
	Zone calendar.Zone
}

func (e *UntrustedClockError) Error() string {
	return fmt.Sprintf("the clock shows %s, but the last trusted time is %s",
		e.Seen.Format(time.RFC3339), e.Trusted.Format(time.RFC3339))
}

// Is matches store.ErrUnavailable, because the clock can be corrected or confirmed.
func (e *UntrustedClockError) Is(target error) bool { return target == store.ErrUnavailable }

// IsUntrusted reports whether an error is an *UntrustedClockError.
func IsUntrusted(err error) bool {
	_, ok := errors.AsType[*UntrustedClockError](err)
	return ok
}

// anchor ties an instant to this machine's measures of elapsed time, which no setting of its
// clock changes.
type anchor struct {
	at     time.Time
	set    time.Time // for its monotonic reading, which may stand still while the machine sleeps
	uptime time.Duration
}

func newAnchor(at time.Time) anchor { return anchor{at: at, set: time.Now(), uptime: uptime()} }

// now returns the instant that elapsed time has led to.
func (a anchor) now() time.Time {
	return a.at.Add(max(time.Since(a.set), uptime()-a.uptime)).Truncate(time.Microsecond)
}

// explains reports whether elapsed time accounts for a reading of the clock, with or without the time for which the
// machine has slept.
func (a anchor) explains(seen time.Time) bool {
	isNear := func(expected time.Time) bool { return seen.Sub(expected).Abs() < MaxJump }
	withoutSleep := a.at.Add(time.Since(a.set))
	return isNear(withoutSleep) || isNear(a.now())
}

// trust is what a node knows about its clock.
type trust struct {
	mu        sync.RWMutex
	state     trustState
	anchor    anchor    // the last trusted instant
	checkedAt time.Time // when an untrusted clock was last checked against the store
}

type trustState int

const (
	unjudged         trustState = iota
	trusting                    // the clock is trusted as long as the anchor explains it
	untrustedAtStart            // the clock has never been trusted
	untrustedSinceJump
	witnessed // the clock agrees with that of another machine, which is proof enough
)

// checkTrust returns nil if a reading of the clock is to be trusted, and an *UntrustedClockError if it is not. Other
// errors come from reading the store.
func (c *Clock) checkTrust(ctx context.Context, seen time.Time) error {
	trust := &c.trust

	// Each reading is checked, so the usual case takes only the read lock.
	trust.mu.RLock()
	isTrusted := trust.state == witnessed || (trust.state == trusting && trust.anchor.explains(seen))
	trust.mu.RUnlock()
	if isTrusted {
		return nil
	}

	trust.mu.Lock()
	defer trust.mu.Unlock()
	if err := c.judge(ctx, seen); err != nil {
		return err
	}
	if trust.state == untrustedAtStart || trust.state == untrustedSinceJump {
		zone, _ := c.districts.Zone(ctx, "") // UTC will do for a message
		return &UntrustedClockError{Seen: seen, Trusted: trust.anchor.now(), Zone: zone}
	}
	return nil
}

// judge updates the state of trust for a reading of the clock. The caller holds the lock.
func (c *Clock) judge(ctx context.Context, seen time.Time) error {
	trust := &c.trust
	// untrustedAtStart has no case: its anchor is a stored instant that leaves out the downtime, so the store decides.
	switch trust.state {
	case witnessed: // another caller has found that out while this one waited for the lock
		return nil
	case trusting, untrustedSinceJump:
		// A clock that has jumped is trusted again as soon as it is set right.
		if trust.anchor.explains(seen) {
			trust.state = trusting
			return nil
		}
		trust.state = untrustedSinceJump
	case unjudged:
		// The source has found that the local clock agrees with the store's. If that is another machine's, it is a
		// witness, and no further evidence is needed.
		if c.source.wall != nil {
			isElsewhere, err := c.source.wall.IsElsewhere(ctx)
			// A yes can only have come from the store, so it counts even if the call failed after reading it. The error
			// then fails only this reading.
			if isElsewhere {
				trust.state = witnessed
				return err
			}
			if err != nil {
				return err
			}
		}
	}

	// Every command comes here while the clock is untrusted, so the store is asked for a confirmation only at
	// intervals. In between, the state stays as it is. An unjudged clock cannot wait, even just after [Clock.Distrust],
	// because checkTrust would let its reading pass.
	checkedLately := trust.state != unjudged && time.Since(trust.checkedAt) < confirmationInterval
	if checkedLately {
		return nil
	}
	return c.judgeByStore(ctx, seen)
}

// judgeByStore updates the state of trust from the last trusted instant in the store. The caller holds the lock.
func (c *Clock) judgeByStore(ctx context.Context, seen time.Time) error {
	trust := &c.trust
	item, lastWritten, err := c.readTrust(ctx)
	if err != nil {
		return err
	}
	trust.checkedAt = time.Now()

	// A reading near the last trusted instant is trusted, as when somebody has confirmed the clock, or another node
	// sees the same and trusts it. The record of a jump is no such evidence: a clock that was set back by ten minutes
	// soon comes near the At of that record, and is still wrong.
	isTrusted := item.JumpedTo.IsZero() && seen.Sub(item.At).Abs() < MaxJump

	// A gap may be downtime, unless this process has seen the clock jump.
	if !isTrusted && trust.state != untrustedSinceJump {
		isTrusted, err = c.mayStart(ctx, seen, item, lastWritten)
		if err != nil {
			return err
		}
	}

	// A clock that was untrusted before and still is keeps its state and its anchor, from which the trusted instant
	// goes on running. One that was unjudged takes the stored instant as its anchor.
	switch {
	case isTrusted:
		trust.state = trusting
		trust.anchor = newAnchor(seen)
	case trust.state == unjudged:
		trust.state = untrustedAtStart
		trust.anchor = newAnchor(item.At)
	}
	return nil
}

// readTrust returns the store's last trusted instant, which is zero for an empty store, and the district that was
// written to last. Entries and records are taken to have been made at trusted instants, so a later one replaces the
// item.
func (c *Clock) readTrust(ctx context.Context) (trustItem, store.District, error) {
	// A host that is down must not keep the clock from being judged, so the districts that answer have to do. If none
	// answers, the error is not a *directory.MissingError, and is returned.
	districts, err := c.districts.Logs(ctx)
	missing, err := directory.Missing(err)
	if err != nil {
		return trustItem{}, store.District{}, err
	}
	if len(districts) == 0 { // a new store has no entry that a wrong clock could contradict
		return trustItem{}, store.District{}, nil
	}

	value, err := c.readTrustBytes(ctx, len(missing) > 0)
	if err != nil {
		return trustItem{}, store.District{}, err
	}
	var item trustItem
	if value != nil { // otherwise none is recorded or its host is down, and the last write stands in for it below
		if err := json.Unmarshal(value, &item); err != nil {
			return trustItem{}, store.District{}, fmt.Errorf("%w: the last trusted time: %w", store.ErrCorrupt, err)
		}
	}

	lastWritten := slices.MaxFunc(districts, func(a, b store.District) int { return a.Last.Compare(b.Last) })
	if lastWritten.Last.After(item.At) {
		item = trustItem{At: lastWritten.Last}
	}
	return item, lastWritten, nil
}

// readTrustBytes returns the stored trustItem, or nil if there is none. If some districts are missing, the item may be
// on a host that is down. It then waits only briefly, and returns nil without an answer, so that the entries must do.
func (c *Clock) readTrustBytes(ctx context.Context, someAreMissing bool) ([]byte, error) {
	read := func(ctx context.Context, _ []string) ([]byte, error) {
		return kv.Clock.Bytes(ctx, c.store, kv.WholeStore, "")
	}
	if !someAreMissing {
		return read(ctx, nil)
	}

	value, err := directory.ReadInTime(ctx, kv.WholeStore, read)
	if errors.Is(err, store.ErrUnavailable) {
		return nil, nil
	}
	return value, err
}

// mayStart reports whether a process that has no trusted reading of its own may trust the clock. Downtime is counted
// in the calendar of last, which is the district that was written to last.
func (c *Clock) mayStart(ctx context.Context, seen time.Time, item trustItem, last store.District) (bool, error) {
	if item.At.IsZero() {
		return true, nil // an empty store has nothing to compare with
	}

	// Downtime cannot explain a clock that is behind. It could explain one that is ahead, but not if a running node saw
	// it jump there and it has not been set back since: a restart must not pass that jump off as downtime. The test
	// leaves out a jump backwards, because the corrected clock is past its JumpedTo too.
	gap := seen.Sub(item.At)
	isBehind := gap <= -MaxJump
	stillShowsJump := item.JumpedTo.After(item.At) && !seen.Before(item.JumpedTo)
	if isBehind || stillShowsJump {
		return false, nil
	}
	if gap <= maxDowntime*24*time.Hour {
		return true, nil // that cannot be too many working days, whatever the calendar
	}

	reg, err := c.configLogs.Refresh(ctx, last.Name)
	if err != nil {
		return false, err
	}
	days, err := reg.LatestCalendar().OpenDays(item.At, seen)
	if err != nil {
		return false, nil // the calendar does not cover the gap, so it cannot vouch for the clock
	}
	return days <= maxDowntime, nil
}

func (c *Clock) writeTrust(ctx context.Context, item trustItem) error {
	return kv.Clock.Put(ctx, c.store, kv.WholeStore, "", item)
}

// Trust makes the clock trusted again, here and in the nodes of the store whose clocks agree with it, because somebody
// has confirmed that the clock was right when it showed seen.
func (c *Clock) Trust(ctx context.Context, seen time.Time) error {
	if err := c.writeTrust(ctx, trustItem{At: seen}); err != nil {
		return err
	}

	c.trust.mu.Lock()
	defer c.trust.mu.Unlock()
	c.trust.state = trusting
	c.trust.anchor = newAnchor(seen)
	return nil
}

// Distrust makes the next reading be judged like the first one after a start.
func (c *Clock) Distrust() {
	c.trust.mu.Lock()
	defer c.trust.mu.Unlock()
	c.trust.state = unjudged
}

// Watch records the trusted instant each minute, logs an untrusted clock, and records a jump that this process has
// seen, until ctx ends. It looks at the clock once in every poll. It returns at once if the clock is virtual or
// Config.Skew is negative, because such a clock is never doubted.
func (c *Clock) Watch(ctx context.Context, poll time.Duration) {
	var recordedAt time.Time // when the trusted instant was last recorded; zero if that is due at once
	var loggedAt time.Time   // when the untrusted clock was last logged; zero while the clock is trusted

	for c.isDoubted() && ctx.Err() == nil {
		now, err := c.Now(ctx)
		isTrusted := err == nil
		untrusted, isUntrusted := errors.AsType[*UntrustedClockError](err)

		// After any other error, nothing is known about the clock until the next poll.
		switch {
		case isUntrusted && time.Since(loggedAt) >= health.LogRepeatInterval:
			c.log.ErrorContext(ctx, "the system clock has jumped, so timers are paused and commands are rejected; correct the clock, or confirm it if it is right",
				"clock", untrusted.Seen, "trusted", untrusted.Trusted)
			// A jump that this process has seen is recorded when it is first logged. Clearing recordedAt makes the
			// first trusted reading replace that record at once.
			if loggedAt.IsZero() {
				c.recordJump(ctx, untrusted)
			}
			loggedAt = time.Now()
			recordedAt = time.Time{}
		case isTrusted && time.Since(recordedAt) >= trustInterval:
			if !loggedAt.IsZero() {
				c.log.InfoContext(ctx, "the system clock is trusted again", "clock", now)
			}
			loggedAt = time.Time{}
			recordedAt = time.Now()
			c.renewTrust(ctx, now)
		}

		concurrent.Sleep(ctx, poll)
	}
}

// renewTrust moves the anchor to a trusted reading, so that a clock may be corrected in small
// steps, and records the reading.
func (c *Clock) renewTrust(ctx context.Context, now time.Time) {
	c.trust.mu.Lock()
	c.trust.anchor = newAnchor(now)
	c.trust.mu.Unlock()

	if err := c.writeTrust(ctx, trustItem{At: now}); err != nil {
		health.LogError(ctx, c.log, "cannot record the last trusted time", "", err)
	}
}

// recordJump records a jump of the clock that happened while the node ran.
func (c *Clock) recordJump(ctx context.Context, untrusted *UntrustedClockError) {
	c.trust.mu.RLock()
	hasJumped := c.trust.state == untrustedSinceJump
	c.trust.mu.RUnlock()
	if !hasJumped {
		return
	}

	if err := c.writeTrust(ctx, trustItem{At: untrusted.Trusted, JumpedTo: untrusted.Seen}); err != nil {
		health.LogError(ctx, c.log, "cannot record that the system clock has jumped", "", err)
	}
}

// isDoubted reports whether the clock can become untrusted at all. A virtual clock is not doubted, nor one
// that the configuration says to follow blindly.
func (c *Clock) isDoubted() bool { return !c.virtual && c.skew >= 0 }
