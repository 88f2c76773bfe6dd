package engine

import (
	"context"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/attachment"
	"github.com/motcua/motcua/engine/internal/cache"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/node/scheduler"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// Open returns an engine over a store. It starts nothing: timers fire and child cases open only while [Engine.Run]
// runs or when [Engine.RunOnce] is called. It writes only what Config.Files, Config.Definitions and Config.Plugins
// add, unless the store has been rolled back, in which case it begins an epoch; see package backup. Open reports all
// errors of the configuration together, in one ErrInvalid. The error for an invalid file carries a *source.Error,
// which lists the problems.
func Open(ctx context.Context, config Config) (*Engine, error) {
	own, err := readOwnFiles(&config)
	if err = config.withDefaults().validate(err); err != nil {
		return nil, err
	}
	own.offer(&config)
	e, err := openUnguarded(ctx, config)
	if err != nil {
		return nil, err
	}
	if err := e.node.Epochs.Guard(ctx, e.guard()); err != nil {
		return nil, errmap.Wrap(err)
	}
	for _, plugin := range config.Plugins {
		if err := plugin.Attach(ctx, e); err != nil {
			return nil, err
		}
	}
	if err := e.loadOwnFiles(ctx, own); err != nil {
		return nil, err
	}
	return e, nil
}

// openUnguarded is Open for a store that is only read.
func openUnguarded(ctx context.Context, config Config) (*Engine, error) {
	config = config.withDefaults()
	_, virtual, err := config.Store.Now(ctx)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	if config.Attachments != nil {
		config.Attachments = &attachment.Marked{Attachments: config.Attachments, Items: config.Store}
	}
	n := node.New(node.Config{
		Store: config.Store, Attachments: config.Attachments, Log: config.Log,
		LocalNow: config.Now, Skew: config.Skew, Virtual: virtual, Lease: config.Lease,
	})
	e := &Engine{config: config, store: config.Store, node: n, caches: newCaches(&n.Caches), uploads: new(uploadLedger)}
	e.districts = districts.New(n, districts.Config{
		Procedures: config.Procedures, Calendars: config.Calendars, Indicators: config.Indicators, Random: config.Random,
		Above: districts.Above{OpenCases: e.openCases, History: e.describeHistory, Officer: e.findOfficer}, Hooks: &e.hooks,
	})
	n.Scheduler.AddJob(scheduler.Job{Name: "subscriptions", Do: e.scanIfChanged, BeforeCases: true})
	return e, nil
}

func newCaches(g *cache.Group) *caches {
	return &caches{
		secrets:       cache.New[string, []byte](g),
		labels:        cache.New[*procedure.Machine, *presenter.Labels](g),
		districtCache: cache.New[districtKey, *cachedDistrict](g),
	}
}

// openCases implements [districts.Above].OpenCases.
func (e *Engine) openCases(ctx context.Context, district, procedure string, at, openedBefore time.Time) (open []*casefile.Case, err error) {
	ctx, q, err := e.Operator().Within(district).At(at).beginQuery(ctx)
	if err != nil {
		return nil, err
	}
	err = q.Each(ctx, district, Query{Procedure: procedure, Open: true, Own: true, Opened: view.TimeRange{Until: openedBefore}}, func(d *presenter.Case, _ *presenter.ExternalCase) bool {
		open = append(open, d.File)
		return true
	})
	return open, err
}
