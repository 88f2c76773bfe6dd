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
	// MaxLeap is how far the clock may step, or be behind at start, and still be believed.
	MaxLeap = 5 * time.Minute
	// maxDowntime is how many working days may lie between the last trusted instant and a start.
	maxDowntime = 10
	// trustInterval is how often a running node records that it trusts its clock.
	trustInterval = time.Minute
	// holdRecheck is how often a node that holds looks for a confirmation.
	holdRecheck = time.Second
)

// trustItem is the value of the item of [kv.Clock].
type trustItem struct {
	At time.Time `json:"at"`
	// LeaptTo is what the clock showed when a running node stopped believing it. It keeps a restart,
	// or another process, from believing the same clock.
	LeaptTo time.Time `json:"leapt_to,omitzero"`
}

// HoldError reports that the clock is not believed, so that nothing may be decided. One machine
// cannot tell a leap of its clock from downtime, and an entry that is dated in the future can
// never be undone. It matches store.ErrUnavailable.
type HoldError struct {
	// Seen is what the clock shows. Trusted is the last instant that was believed, plus the time
	// that this process has measured since.
	Seen, Trusted time.Time
	// Zone is the local time for messages.
	Zone calendar.Zone
}

func (e *HoldError) Error() string {
	return fmt.Sprintf("the clock shows %s, but the last trusted time is %s", e.Seen.Format(time.RFC3339), e.Trusted.Format(time.RFC3339))
}

// Is matches store.ErrUnavailable, because the clock can be corrected or confirmed.
func (e *HoldError) Is(target error) bool { return target == store.ErrUnavailable }

// IsHold reports whether an error is a *HoldError.
func IsHold(err error) bool {
	_, ok := errors.AsType[*HoldError](err)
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

// explains reports whether elapsed time accounts for a reading of the clock.
func (a anchor) explains(seen time.Time) bool {
	return seen.Sub(a.at.Add(time.Since(a.set))).Abs() < MaxLeap || seen.Sub(a.now()).Abs() < MaxLeap
}

// trust is what a node believes about its clock.
type trust struct {
	mu        sync.RWMutex
	state     trustState
	anchor    anchor    // the last trusted instant
	checkedAt time.Time // when a hold was last checked against the store
}

type trustState int

const (
	unjudged    trustState = iota
	trusting               // the clock is believed as long as the anchor explains it
	heldAtStart            // the clock has never been believed
	heldSinceLeap
	witnessed // the clock agrees with that of another machine, which is proof enough
)

// believe returns a *HoldError unless a reading of the clock is to be believed.
func (c *Clock) believe(ctx context.Context, seen time.Time) error {
	t := &c.trust
	t.mu.RLock()
	isBelieved := t.state == witnessed || t.state == trusting && t.anchor.explains(seen)
	t.mu.RUnlock()
	if isBelieved {
		return nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if err := c.judge(ctx, seen); err != nil {
		return err
	}
	if t.state == heldAtStart || t.state == heldSinceLeap {
		zone, _ := c.districts.Zone(ctx, "") // UTC will do for a message
		return &HoldError{Seen: seen, Trusted: t.anchor.now(), Zone: zone}
	}
	return nil
}

// judge updates the state of trust for a reading of the clock. The caller holds the lock.
func (c *Clock) judge(ctx context.Context, seen time.Time) error {
	t := &c.trust
	switch t.state {
	case witnessed:
		return nil
	case trusting, heldSinceLeap:
		if t.state = heldSinceLeap; t.anchor.explains(seen) {
			t.state = trusting
			return nil
		}
	case unjudged:
		if c.source.wall != nil {
			if isElsewhere, err := c.source.wall.IsElsewhere(ctx); err != nil || isElsewhere {
				if isElsewhere {
					t.state = witnessed
				}
				return err
			}
		}
	}
	if t.state != unjudged && time.Since(t.checkedAt) < holdRecheck {
		return nil
	}
	item, last, err := c.readTrust(ctx)
	if err != nil {
		return err
	}
	t.checkedAt = time.Now()
	// Somebody has confirmed the clock, or another node sees the same and believes it.
	isBelieved := item.LeaptTo.IsZero() && seen.Sub(item.At).Abs() < MaxLeap
	if t.state != heldSinceLeap && !isBelieved {
		if isBelieved, err = c.mayStart(ctx, seen, item, last); err != nil {
			return err
		}
	}
	switch {
	case isBelieved:
		t.state, t.anchor = trusting, newAnchor(seen)
	case t.state == unjudged:
		t.state, t.anchor = heldAtStart, newAnchor(item.At)
	}
	return nil
}

// readTrust returns the store's last trusted instant, which is zero for an empty store, and the
// district that was written to last. Every entry and record was made at a trusted instant, so a
// later one replaces the item.
func (c *Clock) readTrust(ctx context.Context) (item trustItem, last store.District, err error) {
	districts, err := c.districts.Logs(ctx)
	missing, err := directory.Missing(err)
	if err != nil || len(districts) == 0 {
		return trustItem{}, last, err
	}
	read := func(ctx context.Context, _ []string) ([]byte, error) {
		return kv.Clock.Bytes(ctx, c.store, kv.WholeStore, "")
	}
	var value []byte
	if len(missing) == 0 {
		value, err = read(ctx, nil)
	} else if value, err = directory.ReadInTime(ctx, kv.WholeStore, read); errors.Is(err, store.ErrUnavailable) {
		value, err = nil, nil // it is kept on a host that is down, so the entries must do
	}
	if err != nil {
		return item, last, err
	}
	if value != nil {
		if err := json.Unmarshal(value, &item); err != nil {
			return item, last, fmt.Errorf("%w: the last trusted time: %w", store.ErrCorrupt, err)
		}
	}
	if last = slices.MaxFunc(districts, func(a, b store.District) int { return a.Last.Compare(b.Last) }); last.Last.After(item.At) {
		item = trustItem{At: last.Last}
	}
	return item, last, nil
}

// mayStart reports whether a process that has measured no time yet may believe the clock. Downtime
// is counted in the calendar of the district last.
func (c *Clock) mayStart(ctx context.Context, seen time.Time, item trustItem, last store.District) (bool, error) {
	switch gap := seen.Sub(item.At); {
	case item.At.IsZero():
		return true, nil
	case gap <= -MaxLeap, item.LeaptTo.After(item.At) && !seen.Before(item.LeaptTo):
		return false, nil
	case gap <= maxDowntime*24*time.Hour:
		return true, nil
	}
	reg, err := c.registers.Refresh(ctx, last.Name)
	if err != nil {
		return false, err
	}
	days, beyond := reg.LatestCalendar().OpenDays(item.At, seen)
	return beyond == nil && days <= maxDowntime, nil
}

func (c *Clock) writeTrust(ctx context.Context, item trustItem) error {
	return kv.Clock.Put(ctx, c.store, kv.WholeStore, "", item)
}

// Trust ends a hold, here and in every node of the store, because somebody has confirmed that
// the clock was right when it showed seen.
func (c *Clock) Trust(ctx context.Context, seen time.Time) error {
	if err := c.writeTrust(ctx, trustItem{At: seen}); err != nil {
		return err
	}
	c.trust.mu.Lock()
	defer c.trust.mu.Unlock()
	c.trust.state, c.trust.anchor = trusting, newAnchor(seen)
	return nil
}

// Distrust makes the next reading be judged like the first one after a start.
func (c *Clock) Distrust() {
	c.trust.mu.Lock()
	defer c.trust.mu.Unlock()
	c.trust.state = unjudged
}

// Watch records the trusted instant each minute, and logs and records a hold, until ctx ends.
// It looks at the clock once in every poll.
func (c *Clock) Watch(ctx context.Context, poll time.Duration) {
	var recordedAt, loggedAt time.Time // loggedAt is zero unless the node holds
	for c.isDoubted() && ctx.Err() == nil {
		now, err := c.Now(ctx)
		hold, isHeld := errors.AsType[*HoldError](err)
		switch {
		case isHeld && time.Since(loggedAt) >= health.LogRepeatInterval:
			c.log.ErrorContext(ctx, "the system clock has jumped, so timers are paused and commands are rejected; correct the clock, or confirm it if it is right",
				"clock", hold.Seen, "trusted", hold.Trusted)
			if loggedAt.IsZero() {
				c.recordLeap(ctx, hold)
			}
			loggedAt, recordedAt = time.Now(), time.Time{}
		case err == nil && time.Since(recordedAt) >= trustInterval:
			if !loggedAt.IsZero() {
				c.log.InfoContext(ctx, "the system clock is trusted again", "clock", now)
			}
			loggedAt, recordedAt = time.Time{}, time.Now()
			c.renewTrust(ctx, now)
		}
		concurrent.Sleep(ctx, poll)
	}
}

// renewTrust moves the anchor to a believed reading, so that a clock may be corrected in small
// steps, and records the reading.
func (c *Clock) renewTrust(ctx context.Context, now time.Time) {
	c.trust.mu.Lock()
	c.trust.anchor = newAnchor(now)
	c.trust.mu.Unlock()
	if err := c.writeTrust(ctx, trustItem{At: now}); err != nil {
		health.LogError(ctx, c.log, "cannot record the last trusted time", "", err)
	}
}

// recordLeap records a hold that began while the node ran.
func (c *Clock) recordLeap(ctx context.Context, hold *HoldError) {
	c.trust.mu.RLock()
	hasLeapt := c.trust.state == heldSinceLeap
	c.trust.mu.RUnlock()
	if !hasLeapt {
		return
	}
	if err := c.writeTrust(ctx, trustItem{At: hold.Trusted, LeaptTo: hold.Seen}); err != nil {
		health.LogError(ctx, c.log, "cannot record that the system clock has jumped", "", err)
	}
}

// isDoubted reports whether the node can hold at all. A virtual clock is not doubted, nor one
// that the configuration says to follow blindly.
func (c *Clock) isDoubted() bool { return !c.virtual && c.skew >= 0 }
