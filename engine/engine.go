package engine

import (
	"context"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/record"
)

// Engine runs the cases of every district in one store. It keeps the clock and does the background work; commands and
// queries go through a [Client]. It is safe for concurrent use, and any number of engines in any number of processes
// may share a store.
type Engine struct {
	engineHandle
	core *core.Engine // what the handle holds

	poll        time.Duration     // Config.Poll
	observe     func(Observation) // Config.Observe
	uploadQuota int64             // Config.UploadQuota
	isDiskLow   func() bool       // Config.IsDiskLow
	uploads     uploadLedger
	filings     filingLocks
}

// engineHandle lets the features reach the core. It is an alias so that the embedded field is not exported.
type engineHandle = core.Handle[*core.Engine]

// Open returns an engine over a store. It starts nothing: background work, such as firing timers and opening child
// cases, is left to [Engine.Run] and [Engine.RunOnce]. It writes only what Config.Files, Config.Definitions and
// Config.Plugins add, unless the store has been rolled back, in which case it begins an epoch; see package backup.
// Open reports the invalid fields of the configuration together, in one ErrInvalid, and checks the procedures and
// districts only after that. The error for a file with invalid content carries a *source.Error, which lists the
// problems.
func Open(ctx context.Context, config Config) (*Engine, error) {
	// The files are read before the defaults are set, because their warnings must not go to the silent default log.
	own, filesErr := readOwnFiles(&config)
	config = config.withDefaults()
	if err := config.validate(filesErr); err != nil {
		return nil, err
	}
	own.offer(&config)

	impl, err := core.Open(ctx, config.shared())
	if err != nil {
		return nil, err
	}
	eng := &Engine{
		engineHandle: core.NewHandle(impl),
		core:         impl,
		poll:         config.Poll,
		observe:      config.Observe,
		uploadQuota:  config.UploadQuota,
		isDiskLow:    config.IsDiskLow,
	}
	impl.OnDelivery = eng.observeDelivery

	// This precedes the plugins and the files, so that a rollback of the store is noticed before they write to it.
	if err := impl.Node.Epochs.Guard(ctx, config.guard()); err != nil {
		return nil, errmap.Wrap(err)
	}

	for _, plugin := range config.Plugins {
		if err := plugin.Attach(ctx, eng); err != nil {
			return nil, err
		}
	}
	if err := eng.loadOwnFiles(ctx, own); err != nil {
		return nil, err
	}
	return eng, nil
}

// Language returns Config.Language, or its default.
func (e *Engine) Language() i18n.Lang { return e.core.Config.Language }

// Now returns the time at which a command would be decided, in UTC and truncated to microseconds. It comes from the
// wall clock, from the store's clock if the store is on another machine, or from the store's virtual clock. It
// returns ErrUnavailable if the clocks of this machine and the store differ by more than Config.Skew. While the clock
// is untrusted, it returns the last trusted time; see UntrustedClock of package admin.
func (e *Engine) Now(ctx context.Context) (time.Time, error) { return e.core.Now(ctx) }

// Zone returns the time zone of a district. For "" it returns the zone of the first district
// by id, or UTC if the store has none. An unknown district is an ErrNotFound.
func (e *Engine) Zone(ctx context.Context, district string) (calendar.Zone, error) {
	return e.core.Zone(ctx, district)
}

// NewID returns a UUID v7 for Command.ID. Create it before the first attempt and reuse it
// for retries.
func (e *Engine) NewID(ctx context.Context) (string, error) {
	now, err := e.Now(ctx)
	if err != nil {
		return "", err
	}
	id, err := record.NewID(now, e.core.Config.Random)
	return id.String(), err
}
