package apicall

import (
	"context"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/runtime/node"
	"github.com/motcua/motcua/engine/internal/runtime/scheduler"
	"github.com/motcua/motcua/engine/internal/runtime/subscription"
	"github.com/motcua/motcua/engine/internal/service/attachment"
	"github.com/motcua/motcua/engine/internal/service/districtconfig"
	"github.com/motcua/motcua/engine/internal/service/plugin"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/adminview"
)

// Engine is the implementation behind the public type engine.Engine. It does the work that is not tied to a caller,
// such as delivering events to handlers, so its methods check no permissions. It is safe for concurrent use.
type Engine struct {
	*snapshot.Source
	// OnDelivery, if not nil, is called after each attempt to deliver an event to a handler. It must be set before the
	// engine runs.
	OnDelivery func(ctx context.Context, name string, d subscription.Delivery, start time.Time, err error)
	// Tasks runs the tasks that programs perform. It must be set before the engine runs.
	Tasks TaskRunner

	scans scanSchedule
}

// TaskRunner is what background work needs of the queue of tasks, which package task implements.
type TaskRunner interface {
	// Run runs tasks until ctx ends, and returns when their handlers have finished or been abandoned.
	Run(ctx context.Context, poll time.Duration)
	// RunOnce runs the tasks that are due now, and reports whether there were any.
	RunOnce(ctx context.Context) (ran bool, err error)
	// Retry makes the failed cases of the named task due now.
	Retry(ctx context.Context, name string) error
	// Check returns an error unless a published procedure has a task of that name that a program can perform.
	Check(ctx context.Context, name string) error
}

// Open returns an engine that uses config.Store. It writes nothing to the store, and starts no background work.
func Open(ctx context.Context, config snapshot.Config) (*Engine, error) {
	if config.Store == nil {
		return nil, errs.New(errs.ErrInvalid, "no store is configured; set Config.Store")
	}
	_, isVirtual, err := config.Store.Now(ctx)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	// Attachments are optional. Do not wrap a nil value, because the engine would then assume that it can store files.
	if config.Attachments != nil {
		config.Attachments = &attachment.Marked{Attachments: config.Attachments, Store: config.Store}
	}

	n := node.New(node.Config{
		Store:       config.Store,
		Attachments: config.Attachments,
		Log:         config.Log,
		LocalNow:    config.Now,
		Skew:        config.Skew,
		Virtual:     isVirtual,
		Lease:       config.Lease,
	})

	e := new(Engine)
	above := districtconfig.Callbacks{
		OpenCases: e.openCases,
		History:   e.describeHistory,
		Officer:   e.findOfficer,
		Rehearse:  e.rehearse,
	}
	e.Source = snapshot.NewSource(n, &config, above)

	// Reload the subscriptions before processing cases, so that deliveries take account of changes by other engines.
	n.Scheduler.AddJob(scheduler.Job{Name: "subscriptions", Do: e.scanIfChanged, BeforeCases: true})
	return e, nil
}

// AddHooks registers a plugin's callbacks with the engine. It may be called only from the plugin's Attach method.
func (e *Engine) AddHooks(hooks plugin.Hooks) { e.Hooks = append(e.Hooks, hooks) }

// openCases returns a district's open cases of one procedure, so that they can be counted by version. Like other
// statistics, it omits confidential cases. After an error, it also returns the cases found so far. It implements
// [districtconfig.Callbacks].OpenCases.
func (e *Engine) openCases(ctx context.Context, district, procedure string) ([]*casefile.Case, error) {
	ctx, call, err := Begin(ctx, e.Operator().ConfinedTo(district), Query)
	if err != nil {
		return nil, err
	}

	var open []*casefile.Case
	query := view.Query{Procedure: procedure, Open: true}
	err = call.List.Each(ctx, district, query, func(own *presenter.Case) bool {
		open = append(open, own.File)
		return true
	})
	return open, err
}

// describeHistory turns changes to a district's configuration into a readable history, in the language d.Lang.
// procedures lists the district's procedures, so that the history can show their titles. It implements
// [districtconfig.Callbacks].History.
func (e *Engine) describeHistory(
	ctx context.Context, d *presenter.District, changes []configlog.Change, procedures []*source.Summary,
) (adminview.ConfigLogHistory, error) {
	ctx, call, err := Begin(ctx, e.Operator().In(d.Lang), Present)
	if err != nil {
		return adminview.ConfigLogHistory{}, err
	}
	return call.History(ctx, d, changes, procedures)
}

// findOfficer returns the id of one of a district's officers, given a name or id that a user entered. It implements
// [districtconfig.Callbacks].Officer.
func (e *Engine) findOfficer(ctx context.Context, district, typed string) (string, error) {
	ctx, call, err := Begin(ctx, e.Operator().ConfinedTo(district), Present)
	if err != nil {
		return "", err
	}
	return call.Find.Officer(ctx, district, strings.TrimSpace(typed))
}
