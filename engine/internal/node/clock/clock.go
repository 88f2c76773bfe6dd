// Package clock tells a node the time, and whether to trust it.
//
// All nodes of a store use the store's clock, and a node whose own clock differs too much decides nothing: see
// [SkewError]. If the time jumps, or is implausible at a start, the node rejects commands and pauses timers until the
// clock is corrected or confirmed: see [UntrustedClockError].
//
// The package fires no timer; that is package scheduler. Working time and due dates are in package calendar.
package clock

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/store"
)

// Config says what a [Clock] works with.
type Config struct {
	// Store keeps the last trusted instant, and may have a clock of its own.
	Store store.Store
	// Districts tells when the store was last written to, and the local time for messages.
	Districts *directory.Districts
	// ConfigLogs provides the calendar in which downtime is counted.
	ConfigLogs *directory.ConfigLogs
	// Log is told when the clock stops being trusted, and when it is trusted again.
	Log *slog.Logger
	// LocalNow is this machine's clock.
	LocalNow func() time.Time
	// Skew is how far the store's clock may differ from LocalNow. If it is negative, the store's clock is ignored.
	Skew time.Duration
	// Virtual is set if the store has a virtual clock, which never moves by itself.
	Virtual bool
	// WhenTrusted, if not nil, is called before [Clock.Now] returns a reading of a real clock, and can make it fail. It
	// finishes the work that had to wait while the clock was in doubt, and must be cheap when there is none.
	WhenTrusted func(context.Context) error
}

// Clock is the time of one node. It is safe for concurrent use.
type Clock struct {
	store       store.Store
	districts   *directory.Districts
	configLogs  *directory.ConfigLogs
	log         *slog.Logger
	localNow    func() time.Time
	skew        time.Duration
	virtual     bool
	whenTrusted func(context.Context) error

	source *source
	trust  trust
}

// New returns a clock. It decides whether to trust the time when it is first read.
func New(config Config) *Clock {
	return &Clock{
		store:       config.Store,
		districts:   config.Districts,
		configLogs:  config.ConfigLogs,
		log:         config.Log,
		localNow:    config.LocalNow,
		skew:        config.Skew,
		virtual:     config.Virtual,
		whenTrusted: config.WhenTrusted,
		source:      newSource(config.Store, config.LocalNow, config.Skew),
	}
}

// Of returns a new clock for another store, with the same settings except Config.WhenTrusted. It shares no cache with
// c, and reads nothing but s.
func (c *Clock) Of(s store.Store) *Clock {
	configLogs := directory.NewConfigLogs(s, directory.CacheTTL(s))
	return New(Config{
		Store:      s,
		Districts:  directory.NewDistricts(s, directory.New(s), configLogs),
		ConfigLogs: configLogs,
		Log:        c.log,
		LocalNow:   c.localNow,
		Skew:       c.skew,
		Virtual:    c.virtual,
	})
}

// IsVirtual reports whether the clock moves only when it is advanced.
func (c *Clock) IsVirtual() bool { return c.virtual }

// Parallelism returns how many pieces of work may run at a time: limit, or 1 on a virtual clock, so that a scenario
// writes the same log every time.
func (c *Clock) Parallelism(limit int) int {
	if c.virtual {
		return 1
	}
	return limit
}

// Now returns the instant at which a command would be decided, in UTC and truncated to microseconds.
// It returns an *UntrustedClockError if the clock is not trusted.
func (c *Clock) Now(ctx context.Context) (time.Time, error) {
	// A virtual clock is kept in the store and is moved on purpose, so a jump is no reason to doubt it.
	if c.virtual {
		now, _, err := c.store.Now(ctx)
		if err != nil {
			return time.Time{}, err
		}
		return calendar.Truncate(now), nil
	}

	now, err := c.source.now(ctx)
	if err != nil {
		return time.Time{}, err
	}

	if c.isDoubted() { // with a negative Config.Skew, the local clock is followed even if it jumps
		if err := c.checkTrust(ctx, now); err != nil {
			return time.Time{}, err
		}
	}
	// Work that had to wait for a trusted clock, such as the epochs of a restore, is done before anything is decided.
	// A clock from [Clock.Of] has no such function.
	if c.whenTrusted != nil {
		if err := c.whenTrusted(ctx); err != nil {
			return time.Time{}, err
		}
	}
	return now, nil
}

// QueryTime is [Clock.Trusted] for a query, which hides all later entries. The node's clock may be behind that of
// another node, so it asks the store's, which is behind none. A query thus sees every command acknowledged before it.
func (c *Clock) QueryTime(ctx context.Context) (time.Time, error) {
	now, err := c.Now(ctx)
	if untrusted, ok := errors.AsType[*UntrustedClockError](err); ok {
		return untrusted.Trusted, nil
	}
	if err != nil {
		return time.Time{}, err
	}
	if c.virtual || c.source.wall == nil {
		return now, nil
	}

	storeTime, err := c.source.wall.WallTime(ctx)
	return calendar.Later(now, calendar.Truncate(storeTime)), err
}

// Trusted is [Clock.Now] for reading. While the clock is untrusted, it returns the trusted instant.
func (c *Clock) Trusted(ctx context.Context) (time.Time, error) {
	now, err := c.Now(ctx)
	if untrusted, ok := errors.AsType[*UntrustedClockError](err); ok {
		return untrusted.Trusted, nil
	}
	return now, err
}
