package districtconfig

import (
	"context"
	"io"
	"slices"
	"sync/atomic"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/lib/cache"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/runtime/node"
	"github.com/motcua/motcua/engine/internal/runtime/overlay"
	"github.com/motcua/motcua/engine/internal/runtime/scheduler"
	"github.com/motcua/motcua/engine/internal/service/plugin"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view/adminview"
)

// Config holds the dependencies of a [Service], other than its node. Calendars may be nil; all other fields are
// required.
type Config struct {
	// Procedures returns the YAML file of a procedure that a district needs but that has not been published.
	// Procedures, Calendars and Indicators come from the fields of the same names in the engine's configuration.
	Procedures source.Lookup
	// Calendars returns the base calendar that a district's configuration file refers to by name. It is not used if the
	// district supplies its own calendar.
	Calendars func(name string) (*calendar.Calendar, error)
	// Indicators returns the indicator set for a district whose file is being loaded; see [Service.Indicators].
	Indicators func() (*finding.IndicatorSet, error)
	// Random supplies the salts for the hashes of officers' names and of scheduled changes.
	Random io.Reader
	// Callbacks holds functions from packages that this package cannot import.
	Callbacks Callbacks
	// Hooks holds the hooks of the engine's plugins.
	Hooks *plugin.List
}

// Callbacks holds the functions that this package needs from higher layers of the engine, which it cannot import. The
// functions do not check access rights.
type Callbacks struct {
	// OpenCases lists the open cases of a procedure in a district, including the districts merged into it. Confidential
	// cases are omitted.
	OpenCases func(ctx context.Context, district, procedure string) ([]*casefile.Case, error)
	// History turns changes to a district's configuration log into readable sentences, in the language d.Lang. It takes
	// the titles of procedures from the given summaries.
	History func(
		ctx context.Context, d *presenter.District, changes []configlog.Change, runs []*source.Summary,
	) (adminview.ConfigLogHistory, error)
	// Officer looks up an officer of a district by the ID or name that a user typed, and returns the ID.
	Officer func(ctx context.Context, district, typed string) (string, error)
	// Rehearse does a dry run: it calls the given function with a service that writes only to memory.
	Rehearse func(ctx context.Context, change func(stage *Service) error) (*Rehearsed, error)
}

// Service reads and changes the configuration of the districts in one store. It is safe for concurrent use.
//
// An engine has one main Service. Each query derives its own Service with [Service.Over], which sees the store as of
// the query's time.
type Service struct {
	// Store is the database, and Node holds the engine's components for that database. Store equals Node.Store.
	Store store.Store
	Node  *node.Node
	// IsVirtual is true if the clock moves only when it is explicitly advanced. It is always true for a query's
	// service.
	IsVirtual bool
	// IsRehearsal is true in a dry run. The service then writes only to memory, does not update cases after a change of
	// configuration, and does not apply scheduled changes.
	IsRehearsal bool
	// Present is the main service if this service shows a past time. Otherwise it is nil.
	Present *Service

	*shared
	plans         planSchedule
	nextReconcile atomic.Int64 // when ReconcileDue next looks for outdated districts, in Unix microseconds
}

// shared holds the configuration and caches that the main [Service] shares with the services derived from it for
// queries.
type shared struct {
	config     Config
	names      *cache.Cache[string, *cachedNames] // by district
	titles     *cache.Cache[struct{}, cachedTitles]
	lastTitles titleMemory
	lastChange atomic.Int64 // when this engine last changed a configuration log, in Unix microseconds
}

// New returns an engine's main Service, which works on the given node's store. It must be called before the node's
// scheduler starts, because it registers two background jobs. The job "plans" applies scheduled configuration changes.
// The job "standards" copies shared configuration, such as a province's, to the districts that follow it.
func New(n *node.Node, config Config) *Service {
	svc := &Service{Store: n.Store, Node: n, IsVirtual: n.Virtual, shared: &shared{
		config: config,
		names:  cache.New[string, *cachedNames](&n.Caches),
		titles: cache.New[struct{}, cachedTitles](&n.Caches),
	}}

	n.Scheduler.Relay().CatchUp = svc.CatchUp
	n.Scheduler.AddJob(scheduler.Job{
		Name:        "plans",
		Do:          svc.ApplyDuePlans,
		BeforeCases: true,
		MaxInterval: planPollInterval,
	})
	n.Scheduler.AddJob(scheduler.Job{
		Name:        "standards",
		Do:          svc.ReconcileDue,
		BeforeCases: true,
		MaxInterval: planPollInterval,
	})
	return svc
}

// Over returns a service for a single query. The service reads through overlay, an in-memory layer over the store, and
// its writes go only to that layer. It shares the caches of svc. Set isPast if the overlay shows the store as of an
// earlier time.
func (svc *Service) Over(overlay *overlay.Overlay, isPast bool) *Service {
	derived := &Service{Store: overlay, Node: svc.Node.Over(overlay, isPast), IsVirtual: true, shared: svc.shared}
	if isPast {
		derived.Present = svc
	}
	return derived
}

// Items returns the items of a key-value table in one district, or in all districts if district is "". Its errors are
// not converted by [errmap.Wrap].
//
// One unreachable district can make a read of all districts fail or hang. Items then reads each existing district
// separately, and may return a partial result together with a [directory.MissingError].
func (svc *Service) Items(ctx context.Context, table kv.Table, district string) ([]store.Item, error) {
	read := func(ctx context.Context, districts []string) (all []store.Item, err error) {
		for _, district := range districts {
			items, err := table.Items(ctx, svc.Store, district)
			all = append(all, items...)
			if err != nil {
				return all, err
			}
		}
		return all, nil
	}

	// Read without a timeout if there is only one district, or if the clock is virtual. Items is used to read scheduled
	// configuration changes. On a virtual clock the engine does not poll for those, so after a timeout a change might
	// never be applied.
	if district != "" || svc.IsVirtual {
		return read(ctx, []string{district})
	}
	if items, err := directory.Ask(ctx, svc.Node.Directory, "", read); err == nil {
		return items, nil
	}

	// Collect the items of the reachable districts. This misses districts that are scheduled but not yet created.
	names, err := svc.Node.Directory.Names(ctx)
	if err != nil {
		return nil, err
	}
	parts, err := directory.Gather(ctx, svc.Node.Directory, names, read)
	return slices.Concat(parts...), err
}
