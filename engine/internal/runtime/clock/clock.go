// Package clock provides the current time to a node (one running engine instance), and detects when the system clock is
// wrong. Commands, queries and background work read the time through a [Clock].
//
// If the store is a database server, all nodes use the server's time. A node whose own clock differs too much from the
// server's refuses to work; see [SkewError]. If the time jumps, or is implausible at startup, the node rejects commands
// and pauses timers until the clock is corrected or confirmed; see [UntrustedClockError].
//
// Timers are fired by package scheduler. Working time and due dates are computed by package calendar.
package clock

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/store"
)

// Config holds the dependencies and settings of a [Clock].
type Config struct {
	// Store saves the last time at which the clock was trusted. It may also have its own clock.
	Store store.Store
	// Districts provides the time of the last write to the store, and the time zone for error messages.
	Districts *directory.Districts
	// ConfigLogs provides the calendar with which downtime is counted in working days.
	ConfigLogs *directory.ConfigLogs
	// Log receives a message when the clock stops being trusted, and when it is trusted again.
	Log *slog.Logger
	// LocalNow reads this machine's clock.
	LocalNow func() time.Time
	// Skew is the largest allowed difference between the database server's clock and LocalNow. If Skew is negative,
	// LocalNow is used without any checks.
	Skew time.Duration
	// Virtual means that the store has a simulated clock, which moves only when it is explicitly advanced.
	Virtual bool
	// WhenTrusted, if not nil, finishes work that was postponed while the clock was untrusted. Unless the clock is
	// virtual, [Clock.Now] calls it on every successful reading, and returns its error. It must be cheap when there is
	// no such work.
	WhenTrusted func(context.Context) error
}

// Clock provides the current time to one node. It returns an error instead of a time if the system clock appears to be
// wrong. It is safe for concurrent use.
type Clock struct {
	Config

	source *source
	trust  trust
}

// New returns a Clock. It does not access the store: the time is first checked for plausibility when it is first read.
func New(config Config) *Clock {
	return &Clock{
		Config: config,
		source: newSource(config.Store, config.LocalNow, config.Skew),
	}
}

// Of returns a new Clock with the same settings that reads from a different store.
//
// After the database server is restarted or replaced, the engine blocks its usual store while it checks for lost data.
// That check uses a temporary store, and needs a Clock for it.
//
// The new Clock shares no caches with c, and has no Config.WhenTrusted callback.
func (c *Clock) Of(s store.Store) *Clock {
	configLogs := directory.NewConfigLogs(s, directory.CacheTTL(s))
	return New(Config{
		Store:      s,
		Districts:  directory.NewDistricts(s, directory.New(s), configLogs),
		ConfigLogs: configLogs,
		Log:        c.Log,
		LocalNow:   c.LocalNow,
		Skew:       c.Skew,
		Virtual:    c.Virtual,
	})
}

// IsVirtual reports whether the clock is simulated, and so moves only when it is explicitly advanced.
func (c *Clock) IsVirtual() bool { return c.Virtual }

// Parallelism returns how many tasks the caller may run concurrently. With a real clock, that is the given limit. With
// a virtual clock it is 1, so that a test or simulation writes its entries in the same order on every run.
func (c *Clock) Parallelism(limit int) int {
	if c.Virtual {
		return 1
	}
	return limit
}

// Now returns the current time for timestamping a command, in UTC and truncated to microseconds. It returns an
// *UntrustedClockError if the clock has jumped or is implausible. It returns a *SkewError if the local clock is too far
// from the database server's.
func (c *Clock) Now(ctx context.Context) (time.Time, error) {
	// A virtual clock is kept in the store and jumps on purpose, so it is never checked.
	if c.Virtual {
		now, _, err := c.Store.Now(ctx)
		if err != nil {
			return time.Time{}, err
		}
		return calendar.Truncate(now), nil
	}

	now, err := c.source.now(ctx)
	if err != nil {
		return time.Time{}, err
	}

	if c.checksForJumps() { // false if Config.Skew is negative
		if err := c.checkTrust(ctx, now); err != nil {
			return time.Time{}, err
		}
	}
	// Finish any work that was waiting for a trusted clock, such as recording a restore, before the caller uses the
	// time. A clock from [Clock.Of] has no such callback.
	if c.WhenTrusted != nil {
		if err := c.WhenTrusted(ctx); err != nil {
			return time.Time{}, err
		}
	}
	return now, nil
}

// QueryTime returns the current time for a query. A query ignores journal entries that are dated after its time. If
// this node's clock were slightly behind, the query could miss a command that another node has just completed. So,
// unlike [Clock.Now], QueryTime always asks the database server, if there is one.
//
// While the system clock is untrusted, for example after a jump, QueryTime returns an estimate based on the last
// trusted time.
func (c *Clock) QueryTime(ctx context.Context) (time.Time, error) {
	now, err := c.Now(ctx)
	if untrusted, ok := errors.AsType[*UntrustedClockError](err); ok {
		return untrusted.Trusted, nil
	}
	if err != nil {
		return time.Time{}, err
	}
	if c.Virtual || c.source.wall == nil {
		return now, nil
	}

	storeTime, err := c.source.wall.WallTime(ctx)
	return calendar.Later(now, calendar.Truncate(storeTime)), err
}

// Trusted is like [Clock.Now], but does not fail when the system clock is untrusted, for example after a jump. It then
// returns an estimate: the last trusted time plus the time that this process has measured since.
func (c *Clock) Trusted(ctx context.Context) (time.Time, error) {
	now, err := c.Now(ctx)
	if untrusted, ok := errors.AsType[*UntrustedClockError](err); ok {
		return untrusted.Trusted, nil
	}
	return now, err
}
