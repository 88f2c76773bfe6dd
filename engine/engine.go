package engine

import (
	"context"
	"crypto/rand"
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/indicators"
	"github.com/motcua/motcua/engine/internal/hook"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Engine runs the cases of every district in one store. It keeps the clock and does the
// background work; everything else is asked through a [Client]. It is safe for concurrent
// use, and any number of engines in any number of processes may share a store.
type Engine struct {
	config Config
	// registry has the districts. store and node are its own, repeated here because nearly every method needs them.
	registry *tenant.Registry
	store    store.Store
	node     *node.Node
	hooks    hook.List
	// isTrial is set in an engine that tries a draft, which may be dated in the future.
	isTrial bool
	*caches
	uploads *uploadLedger
	sealing chan struct{} // semaphore of one slot
	scans   scanSchedule
	noticeSchedule
	// projector is set in the engine that serves one query.
	projector *node.Projector
	// present is set in an engine that shows the past: the engine it was derived from.
	present *Engine
}

// Open returns an engine over a store. It starts nothing: timers fire and child cases open
// only while [Engine.Run] runs or when [Engine.Settle] is called. It writes nothing but what
// Config.Files, Config.Definitions and Config.Notices add, unless the store has gone back in time; see [Engine.BeginEpoch].
// A faulty file gives an ErrInvalid that carries its faults, as a *source.Error.
func Open(ctx context.Context, config Config) (*Engine, error) {
	own, err := readOwnFiles(&config)
	if err != nil {
		return nil, err
	}
	own.offer(&config)
	e, err := openUnguarded(ctx, config)
	if err != nil {
		return nil, err
	}
	if err := e.node.Guard(ctx, e.guard()); err != nil {
		return nil, tenant.Wrap(err)
	}
	if err := e.loadOwnFiles(ctx, own); err != nil {
		return nil, err
	}
	if err := e.subscribeNotices(ctx); err != nil {
		return nil, err
	}
	return e, nil
}

// openUnguarded is Open for a store that is only read.
func openUnguarded(ctx context.Context, config Config) (*Engine, error) {
	config = config.withDefaults()
	if err := config.validate(); err != nil {
		return nil, err
	}
	_, virtual, err := config.Store.Now(ctx)
	if err != nil {
		return nil, tenant.Wrap(err)
	}
	if config.Papers != nil {
		config.Papers = &markedPapers{Papers: config.Papers, notes: config.Store}
	}
	n := node.New(node.Config{
		Store: config.Store, Papers: config.Papers, Log: config.Log,
		LocalNow: config.Now, Skew: config.Skew, Virtual: virtual, Lease: config.Lease,
	})
	e := &Engine{config: config, store: config.Store, node: n, caches: newCaches(&n.Caches), uploads: new(uploadLedger), sealing: make(chan struct{}, 1)}
	e.registry = tenant.New(n, tenant.Config{
		Procedures: config.Procedures, Calendars: config.Calendars, Indicators: config.Indicators, Random: config.Random,
		Above: tenant.Above{OpenCases: e.openCases, History: e.describeHistory, Officer: e.findOfficer}, Hooks: &e.hooks,
	})
	e.hooks = append(e.hooks, hook.Set{Appended: e.alertOfPowers, Renaming: e.alertsOfNames, Wake: func(district string) { e.rounds.Delete(district) }})
	n.AddJob(node.Job{Name: "subscriptions", Do: e.scanIfChanged, BeforeCases: true})
	return e, nil
}

// Now returns the instant at which a command would be decided, in UTC and truncated to
// microseconds. It comes from the wall clock, from the store's clock if the store is on
// another machine, or from the store's virtual clock. It returns ErrUnavailable if the
// clocks of this machine and the store differ by more than Config.Skew. While the engine
// holds, it is the trusted instant; see [Engine.Hold].
func (e *Engine) Now(ctx context.Context) (time.Time, error) { return e.registry.Now(ctx) }

// Advance moves a virtual clock to an instant, records the district files that are planned
// up to then, and settles everything that is due by then. Handlers get what was committed before
// the clock moves.
//
// If the engine has handlers or webhooks, it stops on the way at each timer, and whenever a parked case
// is to be tried again. So they run at the times at which they would on a real clock. After 100 retries,
// each wait for the next is at least twice as long as the last, so that a handler that always fails does
// not make a long jump slow.
//
// It leaves summaries to Settle or Run; until then, queries compute what the summaries
// lack. It returns ErrInvalid for a store without a virtual clock.
func (e *Engine) Advance(ctx context.Context, to time.Time) error {
	err := e.settleSubscriptions(ctx)
	if err == nil && e.registry.IsVirtual {
		err = e.advanceThroughStops(ctx, to)
	}
	return errors.Join(err, e.jump(ctx, to))
}

// exactRetryStops is how often one Advance stops at the very instant of a retry.
const exactRetryStops = 100

// advanceThroughStops moves a virtual clock from one timer or retry to the next, while they are before end.
func (e *Engine) advanceThroughStops(ctx context.Context, end time.Time) error {
	var minLeg time.Duration
	for retries := 0; ; {
		now, err := e.Now(ctx)
		if err != nil {
			return err
		}
		parked, err := e.ownParked(ctx)
		if err != nil {
			return err
		}
		stop := end
		for _, p := range parked { // one that is due already is another engine's work
			if at := calendar.Later(p.NextTry, now.Add(minLeg)); p.NextTry.After(now) && at.Before(stop) {
				stop = at
			}
		}
		timer, err := e.nextHandledTimer(ctx)
		switch {
		case err != nil:
			return err
		case timer.After(now) && timer.Before(stop):
			stop = timer
		case stop.Equal(end):
			return nil
		default:
			if retries++; retries >= exactRetryStops {
				minLeg = 2 * stop.Sub(now)
			}
		}
		if err := e.jump(ctx, stop); err != nil {
			return err
		}
	}
}

// nextHandledTimer settles what is due, and returns when the next timer may be. It returns zero if there is
// none, or no handler to see it. Notices do not count: they say only what is true when they are sent.
func (e *Engine) nextHandledTimer(ctx context.Context) (time.Time, error) {
	for name := range e.node.Subscriptions() {
		if name != noticeSubscription {
			_ = e.settle(ctx, math.MaxInt64) // the last jump meets the error again
			next, err := e.node.NextTimer(ctx)
			return next, tenant.Wrap(err)
		}
	}
	return time.Time{}, nil
}

// jump moves a virtual clock straight to an instant, and settles what is due by then.
func (e *Engine) jump(ctx context.Context, to time.Time) error {
	_, planErr := e.registry.ApplyPlans(ctx, to)
	if err := e.store.Advance(ctx, calendar.Truncate(to)); err != nil {
		return tenant.Wrap(err)
	}
	return errors.Join(planErr, e.settle(ctx, math.MaxInt64))
}

// Run does the background work of all districts until ctx ends. It fires timers, opens and
// joins child cases, records planned district files, applies register changes to open
// cases, writes summaries, sends [Notices] and calls the handlers of [Engine.On] and [Engine.Work]. It returns nil once all its
// work has stopped.
//
// Engines that share a store divide the districts by leases, and take over from a dead engine
// once its leases have run out. An error in one district or case is logged and stops no other, and
// no district waits for one that is slow. While an error lasts, it is logged again every quarter of
// an hour.
func (e *Engine) Run(ctx context.Context) error {
	var background sync.WaitGroup
	defer background.Wait()
	background.Go(func() { e.node.WatchClock(ctx, e.config.Poll) })
	e.node.Run(ctx, e.config.Poll)
	return nil
}

// Settle does the work of [Engine.Run] once, until nothing is left. Whether and when it is
// called affects only when entries are written, never the dues that they state. It
// continues after an error and returns all errors together.
func (e *Engine) Settle(ctx context.Context) error {
	if _, err := e.node.Now(ctx); err != nil {
		return tenant.Wrap(err)
	}
	return e.settle(ctx, 0)
}

// settle works until nothing is left. Summaries may be left as old as summaryLag. A failure that several
// steps meet, such as a district that does not answer, is reported once.
func (e *Engine) settle(ctx context.Context, summaryLag time.Duration) error {
	var errs []error
	for _, err := range e.node.Settle(ctx, summaryLag) {
		err = tenant.Wrap(err)
		if !slices.ContainsFunc(errs, func(seen error) bool { return seen.Error() == err.Error() }) {
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

// NewID returns a UUID v7 for Command.ID. Create it before the first attempt and reuse it
// for retries.
func (e *Engine) NewID(ctx context.Context) (string, error) {
	now, err := e.Now(ctx)
	if err != nil {
		return "", err
	}
	id, err := node.NewID(now, e.config.Random)
	return id.String(), err
}

// Health describes the store and the background work, for monitoring.
type Health struct {
	// Now is [Engine.Now]. IsVirtual reports that the store has a virtual clock, which moves
	// only through [Engine.Advance] and commands that carry an instant.
	Now       time.Time
	IsVirtual bool
	// Hold is [Engine.Hold].
	Hold *view.ClockHold
	// Missing are the districts that [Engine.Run] could not read when it last tried, sorted.
	// OldestTimer is the earliest timer that was due and not yet fired then, or zero.
	Missing     []string
	OldestTimer time.Time
	// Failures counts the failures of the background work of Run.
	Failures int64
	// FailedNotices counts this engine's attempts to send a notice that have failed.
	FailedNotices int64
	// Commits counts this engine's calls to commit a batch of changes, and CommitTime is what they
	// have taken in all.
	Commits    int64
	CommitTime time.Duration
	// Planned are the dates of the district files that are not recorded yet, of all districts. They
	// are read only on a virtual clock, where they tell when Advance is needed.
	Planned []calendar.Date
	// Backup describes the store if it is a backup that nobody has written to since.
	Backup store.Copy
	// Parked are the cases that this engine's subscriptions have failed to handle, on any engine.
	Parked []view.Parked
}

// Lag says how far a reader has come in a district's log. Readers do the work that follows
// a commit: they open and join child cases, and write summaries.
type Lag struct {
	District, Reader string
	// Position is the last entry that it has done. Behind is the number of entries after it.
	Position, Behind int64
}

// Health returns the state of the store. It needs no district to answer, so it fails only if the
// store does as a whole.
func (e *Engine) Health(ctx context.Context) (h Health, err error) {
	status := e.node.Status()
	h = Health{IsVirtual: e.registry.IsVirtual, Missing: status.Missing, OldestTimer: status.OldestTimer, Failures: status.Failures}
	h.Commits, h.CommitTime = e.node.Commits()
	h.FailedNotices = e.failedNotices.Load()
	if h.Now, err = e.Now(ctx); err != nil {
		return h, err
	}
	if h.Hold, err = e.Hold(ctx); err != nil {
		return h, err
	}
	if h.Backup, err = node.CopyInfo(ctx, e.store); err != nil {
		return h, tenant.Wrap(err)
	}
	if h.Parked, err = e.ownParked(ctx); err != nil {
		return h, err
	}
	if e.registry.IsVirtual {
		h.Planned, err = e.registry.PlannedDates(ctx, "")
		return h, err
	}
	_, err = e.node.Directory.Names(ctx) // the clock may have been read a while ago
	return h, tenant.Wrap(err)
}

// Progress says where the logs of districts end, and how far their readers have come.
type Progress struct {
	// Positions are the ends of the logs, by district.
	Positions map[string]int64
	Lags      []Lag
	// Missing are the districts that failed, or did not answer within a second, sorted.
	Missing []string
}

// Progress returns the progress of the named districts, or of all if none is named. It reads no
// case, and fails only if none of them answers.
func (e *Engine) Progress(ctx context.Context, districts ...string) (p Progress, err error) {
	logs, err := e.node.Progress(ctx, districts...)
	p.Positions = make(map[string]int64, len(logs))
	for _, l := range logs {
		p.Positions[l.District] = l.End
		p.Lags = append(p.Lags, Lag{l.District, "deliver", l.Delivered, l.End - l.Delivered}, Lag{l.District, "summary", l.Summarised, l.End - l.Summarised})
	}
	p.Missing, err = node.Missing(err)
	return p, tenant.Wrap(err)
}

// Defaults of Config.
const (
	// DefaultPoll is the longest that Run sleeps before it checks the store for commits of
	// other processes.
	DefaultPoll = time.Second
	// DefaultLease is how long an engine holds a district's background work before it must
	// renew the lease.
	DefaultLease = 5 * time.Second
	// DefaultSkew is how far the clocks of this machine and the store may differ.
	DefaultSkew = 2 * time.Second
	// DefaultHandlerTimeout is how long a handler may take for one call.
	DefaultHandlerTimeout = time.Minute
)

// Config configures an Engine. Only Store is required.
type Config struct {
	// Store holds all data. The engine does not close it.
	Store store.Store
	// Files are the program's own procedures, calendars, indicator frameworks and districts: every file
	// that ends in .yaml or .yml, in any folder. Open publishes the procedures, and refuses one that was
	// changed without a new version.
	//
	// It loads a district's file only if the store lacks the district, or if the file's key revision
	// (by default 1) is higher than any that the district has had. So an older replica undoes nothing. To
	// have an edit of the file or its calendar take effect, raise the revision; until then Open warns
	// through Log, or through slog's default logger. A file that lists no officer leaves the staff to
	// [Client.SetStaff]: officers, heads and leave stay as they are, and so do the units that it does not name.
	Files fs.FS
	// Definitions are procedures as Go values, which are published like those of Files.
	Definitions []*procedure.Definition
	// Papers stores uploaded papers. If it is nil, only the commitments to them are kept,
	// which suits simulations.
	Papers store.Papers
	// UploadQuota is how many bytes of one officer's uploads may wait to be handed in; the default is
	// DefaultUploadQuota. A file counts as at least a 512th of it. Each engine counts what it has received.
	UploadQuota int64
	// Procedures returns the file of a procedure that the store does not hold yet. If there
	// is none, it returns nil bytes or an error that matches fs.ErrNotExist. If Procedures
	// is nil, only published procedures are known.
	Procedures func(name string) ([]byte, error)
	// Calendars returns a base calendar by the name that district files use. If it is nil, a
	// district file can be loaded only with its calendar beside it.
	Calendars func(name string) (*calendar.Calendar, error)
	// Indicators returns an indicator framework by the name that district files use, or by
	// "" if they name none. The default is [Framework]. If it returns nil, the district keeps
	// the framework that it has; without one, its cases have no findings.
	Indicators func(name string) (*finding.Framework, error)
	// Language is that of a client's documents, unless [Client.In] names another. The default
	// is Vietnamese.
	Language i18n.Lang
	// OperatorChannel is recorded with the commands of [Engine.Operator]. A command line sets
	// it to CommandLine; a program that embeds the engine leaves it empty.
	OperatorChannel Channel
	// Now is the wall clock, read once for each command; the default is time.Now. A virtual
	// clock of the store replaces it. If the store is on another machine, the store's clock
	// decides and is only compared with Now.
	Now func() time.Time
	// Skew is how far those two clocks may differ before the engine refuses to decide; the
	// default is DefaultSkew. If it is negative, Now decides and is always believed: the store's
	// clock is ignored, and the engine never holds.
	Skew time.Duration
	// Log receives the failures that no caller sees, such as those of Run, and a record of each
	// look at personal values: who, through which channel, at which case. The engine gives it no personal
	// data, but a handler's error is logged as it is.
	// If it is nil, they are discarded.
	Log *slog.Logger
	// OnEpoch, if set, is called for each epoch that this engine begins, perhaps concurrently. It must
	// not use the engine.
	OnEpoch func(view.Epoch)
	// Observe, if set, is called after each command and each call of a handler, on the goroutine that
	// waited for it. It must be fast and safe for concurrent use.
	Observe func(Observation)
	// Webhooks posts to the webhooks of all districts while the engine runs; see [Client.AddWebhook]. If it
	// is nil, that is left to other engines.
	Webhooks WebhookSender
	// Notices tells officers and applicants what they need to know. If it has no sender, that is left to other engines.
	Notices Notices
	// HandlerTimeout is how long a handler of [Engine.On] or [Engine.Work] may take; the default is
	// DefaultHandlerTimeout. Its context then ends. If it still does not return, it is left behind.
	HandlerTimeout time.Duration
	// Random supplies ids and salts; the default is crypto/rand. Any other source makes
	// salts guessable, and is only for simulations that must be repeatable.
	Random io.Reader
	// Poll is the longest that Run sleeps; the default is DefaultPoll.
	Poll time.Duration
	// Lease is how long the lease for a district's background work lasts; the default is
	// DefaultLease. It should be about a second or more.
	Lease time.Duration
}

func (c Config) withDefaults() Config {
	if c.Procedures == nil {
		c.Procedures = func(string) ([]byte, error) { return nil, nil }
	}
	if c.Indicators == nil {
		c.Indicators = indicators.Framework
	}
	if c.Language == "" {
		c.Language = i18n.VI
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
	if c.UploadQuota == 0 {
		c.UploadQuota = DefaultUploadQuota
	}
	if c.Poll == 0 {
		c.Poll = DefaultPoll
	}
	if c.Lease == 0 {
		c.Lease = DefaultLease
	}
	if c.HandlerTimeout == 0 {
		c.HandlerTimeout = DefaultHandlerTimeout
	}
	if c.Skew == 0 {
		c.Skew = DefaultSkew
	}
	return c
}

func (c Config) validate() error {
	if c.Store == nil {
		return errs.New(ErrInvalid, "thiếu nơi lưu trữ", "no store is configured").WithHint("đặt Config.Store", "set Config.Store")
	}
	if c.Language != i18n.VI && c.Language != i18n.EN {
		return tenant.LanguageError(c.Language)
	}
	if c.Poll < 0 || c.Lease < 0 || c.HandlerTimeout < 0 {
		return errs.New(ErrInvalid, "Poll, Lease, HandlerTimeout không được âm", "Poll, Lease and HandlerTimeout cannot be negative")
	}
	return nil
}
