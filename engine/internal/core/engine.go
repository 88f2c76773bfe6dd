package core

import (
	"context"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/admin/adminview"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/attachment"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/core/snapshot"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/node/scheduler"
	"github.com/motcua/motcua/engine/internal/node/subscription"
	"github.com/motcua/motcua/engine/internal/plugin"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
)

// Engine is an engine without a caller. No method checks a right. It is safe for concurrent use.
type Engine struct {
	*snapshot.Source
	// OnDelivery, if set, is called after each call of a handler. It must be set before the engine runs.
	OnDelivery func(ctx context.Context, name string, d subscription.Delivery, start time.Time, err error)

	scans scanSchedule
}

// Open returns an engine over a store. It writes nothing, and starts nothing.
func Open(ctx context.Context, config snapshot.Config) (*Engine, error) {
	if config.Store == nil {
		return nil, errs.New(errs.ErrInvalid, "no store is configured; set Config.Store")
	}
	_, isVirtual, err := config.Store.Now(ctx)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	// Attachments are optional. Wrapping nil would make the engine believe that it has a place for files.
	if config.Attachments != nil {
		config.Attachments = &attachment.Marked{Attachments: config.Attachments, Items: config.Store}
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
	above := districts.Callbacks{
		OpenCases: e.openCases,
		History:   e.describeHistory,
		Officer:   e.findOfficer,
		Rehearse:  e.rehearse,
	}
	e.Source = snapshot.NewSource(n, &config, above)

	// The scan comes first in RunOnce, so that the deliveries of the same run know what other engines have stored.
	n.Scheduler.AddJob(scheduler.Job{Name: "subscriptions", Do: e.scanIfChanged, BeforeCases: true})
	return e, nil
}

// AddHooks adds the hooks of a plugin. It may be called only from the plugin's Attach method.
func (e *Engine) AddHooks(hooks plugin.Hooks) { e.Hooks = append(e.Hooks, hooks) }

// openCases implements [districts.Above].OpenCases. With an error it returns the cases found until then, which some
// callers still count.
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

// describeHistory implements [districts.Above].History.
func (e *Engine) describeHistory(
	ctx context.Context, d *presenter.District, changes []configlog.Change, runs []*source.Summary,
) (adminview.ConfigLogHistory, error) {
	ctx, call, err := Begin(ctx, e.Operator().In(d.Lang), Present)
	if err != nil {
		return adminview.ConfigLogHistory{}, err
	}
	return call.History(ctx, d, changes, runs)
}

// findOfficer implements [districts.Above].Officer.
func (e *Engine) findOfficer(ctx context.Context, district, typed string) (string, error) {
	ctx, call, err := Begin(ctx, e.Operator().ConfinedTo(district), Present)
	if err != nil {
		return "", err
	}
	return call.Find.Officer(ctx, district, strings.TrimSpace(typed))
}
