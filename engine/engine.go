package engine

import (
	"context"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/attachment"
	"github.com/motcua/motcua/engine/internal/cache"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/internal/hook"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Engine runs the cases of every district in one store. It keeps the clock and does the background work; commands and
// queries go through a [Client]. It is safe for concurrent use, and any number of engines in any number of processes
// may share a store.
type Engine struct {
	config Config
	// registry has the districts. store and node are its own, repeated here because nearly every method needs them.
	registry *tenant.Registry
	store    store.Store
	node     *node.Node
	hooks    hook.List
	*caches
	uploads *uploadLedger
	scans   scanSchedule
	// projector is set in the engine that serves one query.
	projector *node.Projector
	// present is set in an engine that shows the past: the engine it was derived from.
	present *Engine
}

// caches are shared by an engine and those that serve its queries. A new epoch clears them all.
type caches struct {
	secrets   *cache.Cache[string, []byte] // by district
	labels    *cache.Cache[*procedure.Machine, *describe.Labels]
	districts *cache.Cache[districtKey, *cachedDistrict]
}

func newCaches(g *cache.Group) *caches {
	return &caches{
		secrets:   cache.New[string, []byte](g),
		labels:    cache.New[*procedure.Machine, *describe.Labels](g),
		districts: cache.New[districtKey, *cachedDistrict](g),
	}
}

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
	if err := e.node.Guard(ctx, e.guard()); err != nil {
		return nil, tenant.Wrap(err)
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

// Now returns the time at which a command would be decided, in UTC and truncated to microseconds. It comes from the
// wall clock, from the store's clock if the store is on another machine, or from the store's virtual clock. It
// returns ErrUnavailable if the clocks of this machine and the store differ by more than Config.Skew. During a clock
// hold it returns the last trusted time; see Hold of package admin.
func (e *Engine) Now(ctx context.Context) (time.Time, error) { return e.registry.Now(ctx) }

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

// openUnguarded is Open for a store that is only read.
func openUnguarded(ctx context.Context, config Config) (*Engine, error) {
	config = config.withDefaults()
	_, virtual, err := config.Store.Now(ctx)
	if err != nil {
		return nil, tenant.Wrap(err)
	}
	if config.Attachments != nil {
		config.Attachments = &attachment.Marked{Attachments: config.Attachments, Items: config.Store}
	}
	n := node.New(node.Config{
		Store: config.Store, Attachments: config.Attachments, Log: config.Log,
		LocalNow: config.Now, Skew: config.Skew, Virtual: virtual, Lease: config.Lease,
	})
	e := &Engine{config: config, store: config.Store, node: n, caches: newCaches(&n.Caches), uploads: new(uploadLedger)}
	e.registry = tenant.New(n, tenant.Config{
		Procedures: config.Procedures, Calendars: config.Calendars, Indicators: config.Indicators, Random: config.Random,
		Above: tenant.Above{OpenCases: e.openCases, History: e.describeHistory, Officer: e.findOfficer}, Hooks: &e.hooks,
	})
	n.AddJob(node.Job{Name: "subscriptions", Do: e.scanIfChanged, BeforeCases: true})
	return e, nil
}

// openCases implements [tenant.Above].OpenCases.
func (e *Engine) openCases(ctx context.Context, district, procedure string, at, openedBefore time.Time) (open []*casefile.Case, err error) {
	ctx, q, err := e.Operator().Within(district).At(at).beginQuery(ctx)
	if err != nil {
		return nil, err
	}
	err = q.Each(ctx, district, Query{Procedure: procedure, Open: true, Own: true, Opened: Span{Until: openedBefore}}, func(d *describe.Case, _ *describe.ExternalCase) bool {
		open = append(open, d.File)
		return true
	})
	return open, err
}

// describeHistory implements [tenant.Above].History.
func (e *Engine) describeHistory(ctx context.Context, d *describe.District, changes []register.Change, runs []*procedure.Machine) (view.RegisterHistory, error) {
	ctx, q, _ := e.Operator().In(d.Lang).begin(ctx) // the operator is never refused
	return q.History(ctx, d, changes, runs)
}

// findOfficer implements [tenant.Above].Officer.
func (e *Engine) findOfficer(ctx context.Context, district, typed string) (string, error) {
	return e.Operator().Within(district).Resolve(ctx, NounOfficer, Scope{}, typed)
}
