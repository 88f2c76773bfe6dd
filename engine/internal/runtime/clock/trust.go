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
	"github.com/motcua/motcua/engine/internal/lib/concurrent"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/runtime/health"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/store"
)

const (
	// MaxJump is the limit on how far the system clock may jump, or be behind at startup, and still be trusted.
	MaxJump = 5 * time.Minute
	// maxDowntime is the longest plausible downtime, in working days. After a longer gap since the last trusted time, a
	// starting node suspects that its clock is wrong.
	maxDowntime = 10
	// trustInterval is how often a running node saves the current time as the last trusted time.
	trustInterval = time.Minute
	// confirmationInterval is how often a node with an untrusted clock checks the store to see whether someone has
	// confirmed the time.
	confirmationInterval = time.Second
)

// trustItem is the stored record of the last time at which the system clock was known to be right. A starting node
// compares its clock with At. The record is kept in [kv.Clock].
type trustItem struct {
	At time.Time `json:"at"`
	// JumpedTo is what the clock showed when a running node saw it jump, or zero. It keeps a restarted node, or another
	// process, from trusting the same wrong clock.
	JumpedTo time.Time `json:"jumped_to,omitzero"`
}

// UntrustedClockError reports that the system clock has jumped or shows an implausible time. One machine cannot tell a
// jump from downtime, and a journal entry dated in the future could never be undone. Commands are therefore refused
// until the clock is corrected or confirmed. The error matches store.ErrUnavailable.
type UntrustedClockError struct {
	// Seen is what the clock shows. Trusted is an estimate of the real time: the last trusted time, plus the time that
	// this process has measured since.
	Seen, Trusted time.Time
	// Zone is the time zone in which to show these times.
	Zone calendar.Zone
}

func (e *UntrustedClockError) Error() string {
	return fmt.Sprintf("the clock shows %s, but the last trusted time is %s",
		e.Seen.Format(time.RFC3339), e.Trusted.Format(time.RFC3339))
}

// Is reports whether target is store.ErrUnavailable. The failure is temporary, because the clock can be corrected or
// confirmed.
func (e *UntrustedClockError) Is(target error) bool { return target == store.ErrUnavailable }

// IsUntrusted reports whether err is or wraps an *UntrustedClockError.
func IsUntrusted(err error) bool {
	_, ok := errors.AsType[*UntrustedClockError](err)
	return ok
}

// anchor predicts what the system clock should show, so that a jump can be detected. It holds a trusted time, followed
// by the readings of two monotonic clocks at that moment. Setting the system clock affects neither of them. The uptime
// clock keeps running even while the machine sleeps.
type anchor struct {
	at     time.Time
	set    time.Time // a reading of Go's monotonic clock, which may stop during sleep
	uptime time.Duration
}

func newAnchor(at time.Time) anchor { return anchor{at: at, set: time.Now(), uptime: uptime()} }

// now estimates the current time without using the system clock. It adds the time elapsed since the anchor was made,
// including any time that the machine spent asleep, to a.at.
func (a anchor) now() time.Time {
	return a.at.Add(max(time.Since(a.set), uptime()-a.uptime)).Truncate(time.Microsecond)
}

// explains reports whether a reading of the system clock is within MaxJump of the expected time. A false result means
// that the clock has jumped.
//
// The expected time is the time recorded in the anchor, plus the anchor's age. The machine may have slept meanwhile, so
// the age is measured both with and without sleep. A match with either is enough.
func (a anchor) explains(seen time.Time) bool {
	isNear := func(expected time.Time) bool { return seen.Sub(expected).Abs() < MaxJump }
	withoutSleep := a.at.Add(time.Since(a.set))
	return isNear(withoutSleep) || isNear(a.now())
}

// trust records whether a node currently believes its system clock, and holds the reference time for detecting jumps.
type trust struct {
	mu        sync.RWMutex
	state     trustState
	anchor    anchor    // the last trusted time
	checkedAt time.Time // when the clock was last compared with the store's last trusted time
}

type trustState int

const (
	unjudged         trustState = iota
	trusting                    // trusted for as long as it agrees with the anchor
	untrustedAtStart            // implausible at startup, and not trusted since
	untrustedSinceJump
	witnessed // trusted without more checks, because it agrees with a database server on another machine
)

// checkTrust checks that a reading of the system clock is plausible. It returns an *UntrustedClockError if the clock
// has jumped or was implausible at startup, and has not been corrected or confirmed since. Other errors come from
// reading the store.
func (c *Clock) checkTrust(ctx context.Context, seen time.Time) error {
	trust := &c.trust

	// Every reading is checked, so take only the read lock in the two usual situations:
	//
	//   - A database server on another machine shows the same time ("witnessed").
	//   - The clock was trusted before, and has advanced as expected since then.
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
		zone, _ := c.Districts.Zone(ctx, "") // on error, the message can use UTC
		return &UntrustedClockError{Seen: seen, Trusted: trust.anchor.now(), Zone: zone}
	}
	return nil
}

// judge decides whether to trust the given reading of the system clock, and records the verdict in c.trust.state. An
// error means only that the store could not be read. The caller must hold c.trust.mu for writing.
func (c *Clock) judge(ctx context.Context, seen time.Time) error {
	trust := &c.trust
	// Try to decide without reading the last trusted time from the store. A clock that has been untrusted since startup
	// is not handled here, because there is no earlier trusted reading to compare it with.
	switch trust.state {
	case witnessed: // another goroutine has just found that the clock agrees with a remote database server
		return nil
	case trusting, untrustedSinceJump:
		// The anchor predicts the time from the last trusted reading. A clock that agrees with the prediction is
		// trusted, even if it had jumped and has since been corrected.
		if trust.anchor.explains(seen) {
			trust.state = trusting
			return nil
		}
		trust.state = untrustedSinceJump
	case unjudged:
		// This is the first check. The local clock is already known to agree with the database server's. If the server
		// is on another machine, two independent clocks agree, and no more evidence is needed.
		if c.source.wall != nil {
			isElsewhere, err := c.source.wall.IsElsewhere(ctx)
			// The store may answer true together with an error. Remember the answer for later checks, and fail only
			// this one.
			if isElsewhere {
				trust.state = witnessed
				return err
			}
			if err != nil {
				return err
			}
		}
	}

	// Every command gets here while the clock is untrusted, so limit how often the store is checked for an
	// administrator's confirmation. Never skip the first check, because checkTrust would accept a clock that is still
	// unjudged.
	checkedLately := trust.state != unjudged && time.Since(trust.checkedAt) < confirmationInterval
	if checkedLately {
		return nil
	}
	return c.judgeByStore(ctx, seen)
}

// judgeByStore decides whether to trust the system clock, by comparing the given clock reading with the last trusted
// time in the store.
//
// It is called at startup, and periodically while the clock is untrusted. It updates c.trust, so the caller must hold
// c.trust.mu for writing.
func (c *Clock) judgeByStore(ctx context.Context, seen time.Time) error {
	trust := &c.trust
	item, lastWritten, err := c.readTrust(ctx)
	if err != nil {
		return err
	}
	trust.checkedAt = time.Now()

	// Trust a reading that is close to the last trusted time. The two are close when someone has confirmed the clock,
	// or when another node trusts the same time. After a recorded clock jump, being close is not enough: a clock that
	// was set back by ten minutes soon reaches the last trusted time again, but is still wrong.
	isTrusted := item.JumpedTo.IsZero() && seen.Sub(item.At).Abs() < MaxJump

	// A larger gap may be downtime, unless this process has seen the clock jump.
	if !isTrusted && trust.state != untrustedSinceJump {
		isTrusted, err = c.mayStart(ctx, seen, item, lastWritten)
		if err != nil {
			return err
		}
	}

	// The anchor is the time from which the node estimates the real time. If the clock fails its first check, start
	// from the last trusted time in the store. If the clock was already untrusted, keep the anchor, so that the
	// estimate keeps advancing.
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

// readTrust returns the last time at which the system clock is known to have been right. That is the time saved in the
// store, or the time of the last write to any district if that is later. Writes count because they are assumed to have
// been made with a trusted clock.
//
// It also returns the most recently written district, whose calendar the caller uses to measure downtime. If the store
// has no districts, both results are zero.
func (c *Clock) readTrust(ctx context.Context) (trustItem, store.District, error) {
	// A database host that is down must not block the check, so use the districts that can be read. If no district can
	// be read, the error is not a *directory.MissingError, and is returned.
	districts, err := c.Districts.Logs(ctx)
	missing, err := directory.Missing(err)
	if err != nil {
		return trustItem{}, store.District{}, err
	}
	if len(districts) == 0 { // a new store has no entries that could contradict the clock
		return trustItem{}, store.District{}, nil
	}

	value, err := c.readTrustBytes(ctx, len(missing) > 0)
	if err != nil {
		return trustItem{}, store.District{}, err
	}
	var item trustItem
	if value != nil { // if the item is missing or unreachable, the time of the last write is used below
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

// readTrustBytes returns the stored JSON that records when the clock was last trusted, or nil if there is none.
//
// Set someAreMissing if some districts could not be read. The record may then be on a database host that is down, so
// readTrustBytes waits only briefly, and returns nil if the host is unavailable.
func (c *Clock) readTrustBytes(ctx context.Context, someAreMissing bool) ([]byte, error) {
	read := func(ctx context.Context, _ []string) ([]byte, error) {
		return kv.Clock.Bytes(ctx, c.Store, kv.WholeStore, "")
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

// mayStart reports whether a starting process may trust the given reading of its system clock. It compares the reading
// with item.At, the last trusted time in the store, and rejects the clock in these situations:
//
//   - It is behind the last trusted time by MaxJump or more.
//   - A running node saw it jump forwards, and it has not been set back.
//   - It is more than maxDowntime working days ahead of the last trusted time, or the calendar cannot count those days.
//
// Working days are counted in the calendar of the given district.
func (c *Clock) mayStart(ctx context.Context, seen time.Time, item trustItem, last store.District) (bool, error) {
	if item.At.IsZero() {
		return true, nil // an empty store has nothing to compare with
	}

	// Downtime can explain a clock that is ahead, but not one that is behind.
	//
	// JumpedTo is the wrong time to which a running node saw the clock jump. After a jump forwards, a reading at or
	// past JumpedTo means that the clock is still wrong. The test does not work for a jump backwards, because the
	// correct time is then past JumpedTo too.
	gap := seen.Sub(item.At)
	isBehind := gap <= -MaxJump
	stillShowsJump := item.JumpedTo.After(item.At) && !seen.Before(item.JumpedTo)
	if isBehind || stillShowsJump {
		return false, nil
	}
	if gap <= maxDowntime*24*time.Hour {
		return true, nil // too short to be too many working days in any calendar
	}

	configLog, err := c.ConfigLogs.Refresh(ctx, last.Name)
	if err != nil {
		return false, err
	}
	days, err := configLog.LatestCalendar().OpenDays(item.At, seen)
	if err != nil {
		return false, nil // the calendar does not cover the gap, so the downtime cannot be checked
	}
	return days <= maxDowntime, nil
}

func (c *Clock) writeTrust(ctx context.Context, item trustItem) error {
	return kv.Clock.Put(ctx, c.Store, kv.WholeStore, "", item)
}

// Trust records someone's confirmation that the system clock was right when it showed the given time. It is needed when
// a correct clock has been rejected, for example after a long downtime.
//
// The confirmation is saved in the store, so other nodes also accept commands again if their clocks agree.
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

// Distrust makes the next reading of the clock go through the same plausibility check as at startup. It is called after
// a backup has been restored into the store.
func (c *Clock) Distrust() {
	c.trust.mu.Lock()
	defer c.trust.mu.Unlock()
	c.trust.state = unjudged
}

// Watch checks the system clock once per poll interval, until ctx is done. While the clock is trusted, Watch saves the
// current time every minute, for comparison at the next startup. If the clock becomes untrusted, Watch logs an error,
// and saves any jump so that a restart cannot hide it.
//
// Watch returns immediately if the clock is virtual or Config.Skew is negative, because such a clock is never checked.
func (c *Clock) Watch(ctx context.Context, poll time.Duration) {
	var recordedAt time.Time // when the trusted time was last saved; zero forces a save
	var loggedAt time.Time   // when the untrusted clock was last logged; zero while the clock is trusted

	for c.checksForJumps() && ctx.Err() == nil {
		now, err := c.Now(ctx)
		isTrusted := err == nil
		untrusted, isUntrusted := errors.AsType[*UntrustedClockError](err)

		// After any other error, the clock's state is unknown, so just wait for the next poll.
		switch {
		case isUntrusted && time.Since(loggedAt) >= health.LogRepeatInterval:
			c.Log.ErrorContext(ctx, "the system clock has jumped, so timers are paused and commands are rejected; correct the clock, or confirm it if it is right",
				"clock", untrusted.Seen, "trusted", untrusted.Trusted)
			// Save a jump when it is first logged. Clearing recordedAt makes the next trusted reading overwrite that
			// record immediately.
			if loggedAt.IsZero() {
				c.recordJump(ctx, untrusted)
			}
			loggedAt = time.Now()
			recordedAt = time.Time{}
		case isTrusted && time.Since(recordedAt) >= trustInterval:
			if !loggedAt.IsZero() {
				c.Log.InfoContext(ctx, "the system clock is trusted again", "clock", now)
			}
			loggedAt = time.Time{}
			recordedAt = time.Now()
			c.renewTrust(ctx, now)
		}

		concurrent.Sleep(ctx, poll)
	}
}

// renewTrust saves now in the store as the last trusted time, and makes it the new reference for detecting clock jumps.
// Small corrections of the clock therefore do not add up to a jump. A failure to save is only logged.
func (c *Clock) renewTrust(ctx context.Context, now time.Time) {
	c.trust.mu.Lock()
	c.trust.anchor = newAnchor(now)
	c.trust.mu.Unlock()

	if err := c.writeTrust(ctx, trustItem{At: now}); err != nil {
		health.LogError(ctx, c.Log, "cannot record the last trusted time", "", err)
	}
}

// recordJump saves in the store that the system clock jumped while this node was running, so that a restarted node does
// not mistake the jump for downtime. It does nothing if the clock has been untrusted since startup. A failure is only
// logged.
func (c *Clock) recordJump(ctx context.Context, untrusted *UntrustedClockError) {
	c.trust.mu.RLock()
	hasJumped := c.trust.state == untrustedSinceJump
	c.trust.mu.RUnlock()
	if !hasJumped {
		return
	}

	if err := c.writeTrust(ctx, trustItem{At: untrusted.Trusted, JumpedTo: untrusted.Seen}); err != nil {
		health.LogError(ctx, c.Log, "cannot record that the system clock has jumped", "", err)
	}
}

// checksForJumps reports whether the clock's readings are checked for jumps. The check is off for a virtual clock, and
// if Config.Skew is negative.
func (c *Clock) checksForJumps() bool { return !c.Virtual && c.Skew >= 0 }
