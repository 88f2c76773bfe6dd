package engine

import (
	"context"
	"crypto/rand"
	"errors"
	"io"
	"log/slog"
	"math"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/store"
)

// Engine runs the cases of every district in one store. Safe for concurrent
// use; any number of engines, in any number of processes, may share a store.
type Engine struct {
	config  Config
	store   store.Store
	node    *node.Node
	virtual bool
	secrets sync.Map  // by district
	names   *sync.Map // by district, *Names; shared with the engines of AsOf
	lists   *listCache
	plans   planSchedule
	// projector is set where questions are asked as of an instant, see AsOf.
	projector *node.Projector
	// present is the engine that was asked for it, nil if that instant is now.
	present *Engine
}

// Open returns an engine over a store. It starts nothing: timers fire and
// children open while Run runs, or when Settle is called.
func Open(ctx context.Context, config Config) (*Engine, error) {
	config = config.withDefaults()
	if err := config.validate(); err != nil {
		return nil, err
	}
	_, virtual, err := config.Store.Now(ctx)
	if err != nil {
		return nil, wrap(err)
	}
	return &Engine{config: config, store: config.Store, virtual: virtual, names: new(sync.Map), lists: new(listCache), node: node.New(node.Config{
		Store: config.Store, Papers: config.Papers, Log: config.Log, LocalNow: config.Now, Skew: config.Skew, Virtual: virtual,
		Lease: config.Lease,
	})}, nil
}

// Now is the instant at which a command would be decided: the wall clock, the
// store's if it is on a machine of its own, or the last instant of a store with
// a virtual one. UTC, cut to microseconds. ErrUnavailable when the clocks of
// this machine and of the store's are further apart than Config.Skew.
func (e *Engine) Now(ctx context.Context) (time.Time, error) {
	now, err := e.node.Now(ctx)
	return now, wrap(err)
}

// nowFor returns now, or the instant of the case's last entry if that is later.
func (e *Engine) nowFor(ctx context.Context, c *casefile.Case) (time.Time, error) {
	now, err := e.Now(ctx)
	if now.Before(c.At) {
		now = c.At
	}
	return now, err
}

// IsVirtual reports whether the store has a virtual clock, which moves only by
// Advance and by commands that bear an instant.
func (e *Engine) IsVirtual() bool { return e.virtual }

// Advance moves a virtual clock to an instant and settles everything due by
// then. Summaries wait for Settle or Run; until then each question reckons what they
// lack. On any other store it is an ErrInvalid.
func (e *Engine) Advance(ctx context.Context, to time.Time) error {
	_, begun := e.applyPlans(ctx, to)
	if err := e.store.Advance(ctx, calendar.Truncate(to)); err != nil {
		return wrap(err)
	}
	return errors.Join(begun, e.settle(ctx, math.MaxInt64))
}

// Run does the background work of all districts until ctx ends: it fires
// timers, opens and joins children, records district files whose date has come,
// and brings what a register changes to open cases. Engines that share a store divide the districts among them by leases;
// what a dead one held is taken over once its lease has run out. It returns nil
// once everything it began has stopped. A fault of one district or case is
// logged and stops no other.
func (e *Engine) Run(ctx context.Context) error {
	var all sync.WaitGroup
	defer all.Wait()
	all.Go(func() { e.watchPlans(ctx) })
	e.node.Loop(ctx, e.config.Poll)
	return nil
}

// Settle does now, once and to the end, what Run does all the time. Whether,
// and when, it is called makes no difference to what any journal says of
// dues; only to when it is written. It tries everything and returns all that
// failed.
func (e *Engine) Settle(ctx context.Context) error {
	now, err := e.Now(ctx)
	if err == nil {
		_, err = e.applyPlans(ctx, now)
	}
	return errors.Join(err, e.settle(ctx, 0))
}

// settle works until there is nothing more to do. Summaries may lag behind by patience.
func (e *Engine) settle(ctx context.Context, patience time.Duration) error {
	for {
		again, err := e.node.Settle(ctx, patience)
		if !again || err != nil && ctx.Err() != nil {
			return wrap(err)
		}
	}
}

// NewID makes an id for a command: a UUID v7. Make it before the first try and
// keep it over retries.
func (e *Engine) NewID(ctx context.Context) (string, error) {
	now, err := e.Now(ctx)
	if err != nil {
		return "", err
	}
	id, err := node.NewID(now, e.config.Random)
	return id.String(), err
}

// Defaults of Config.
const (
	// DefaultPoll is how long Run sleeps at most before it looks at the store
	// again: what another process committed is seen by then.
	DefaultPoll = time.Second
	// DefaultLease is how long an engine has a district's background work to
	// itself before it must say again that it is alive.
	DefaultLease = 5 * time.Second
	// DefaultSkew is how far apart the clocks of this machine and of the
	// store's may be.
	DefaultSkew = 2 * time.Second
)

// Config says what an Engine works with.
type Config struct {
	// Store keeps everything. Required. The engine does not close it.
	Store store.Store
	// Papers keeps the documents that people hand in. Nil: only commitments to them are
	// kept, as simulations want it.
	Papers store.Papers
	// Procedures finds the file of a procedure by name, for those that the
	// store does not hold yet. It returns an error that is fs.ErrNotExist, or
	// nil bytes, when there is none. Nil: only what was published is known.
	Procedures func(name string) ([]byte, error)
	// Calendars finds a base calendar by the name that district files use. Nil:
	// no district file can be loaded.
	Calendars func(name string) (*calendar.Calendar, error)
	// Indicators finds an indicator framework by the name that district files
	// use, "" where they name none. Nil: nothing is looked for in cases.
	Indicators func(name string) (*finding.Framework, error)
	// Now is the wall clock. It is read once for each command, in UTC, cut to
	// microseconds. A store with a virtual clock is asked instead; with one on a
	// machine of its own, decisions go by its wall clock and this is what it is
	// compared with. Nil: time.Now.
	Now func() time.Time
	// Skew is how far apart the two may be before nothing is decided here. 0:
	// DefaultSkew. Negative: the store's is not looked at, and Now decides.
	Skew time.Duration
	// Log gets one record for each failure that nobody is told of otherwise
	// (those of Run), without personal data. Nil: silence.
	Log *slog.Logger
	// Random makes ids and salts. Nil: crypto/rand. With anything else salts
	// can be guessed: only for simulations that must repeat.
	Random io.Reader
	// Poll is how long Run sleeps at most. 0: DefaultPoll.
	Poll time.Duration
	// Lease is how long a district's lease for background work lasts, at least
	// a second or so. 0: DefaultLease.
	Lease time.Duration
}

func (c Config) withDefaults() Config {
	if c.Procedures == nil {
		c.Procedures = func(string) ([]byte, error) { return nil, nil }
	}
	if c.Now == nil {
		c.Now = time.Now
	}
	if c.Log == nil {
		c.Log = slog.New(slog.DiscardHandler)
	}
	if c.Random == nil {
		c.Random = rand.Reader
	}
	if c.Poll == 0 {
		c.Poll = DefaultPoll
	}
	if c.Lease == 0 {
		c.Lease = DefaultLease
	}
	if c.Skew == 0 {
		c.Skew = DefaultSkew
	}
	return c
}

func (c Config) validate() error {
	if c.Store == nil {
		return newError(ErrInvalid, "thiếu nơi lưu trữ", "no store").withHint("đặt Config.Store", "set Config.Store")
	}
	if c.Poll < 0 || c.Lease < 0 {
		return newError(ErrInvalid, "Poll, Lease không được âm", "Poll and Lease cannot be negative")
	}
	return nil
}
