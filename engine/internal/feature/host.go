package feature

import (
	"context"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/node/subscription"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/plugin"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Host is an engine as a feature sees it, without a caller. It is safe for concurrent use.
type Host struct {
	Runner
	// Districts has the store, the node and the districts. It is not embedded, so that every use of them is visible.
	Districts *districts.Service
	// Engine gives access to the public API.
	Engine *engine.Engine
	// Config is the engine's configuration, with its defaults filled in. It must not be changed.
	Config *engine.Config
}

// HostOf returns the host of an engine.
func HostOf(e *engine.Engine) *Host {
	runner := plugin.Host(e).(engineRunner)
	registry, config := runner.Parts()
	return &Host{Runner: runner, Districts: registry, Engine: e, Config: config}
}

// engineRunner is what [plugin.Host] returns.
type engineRunner interface {
	Runner
	// Parts returns the service and the configuration of the engine.
	Parts() (*districts.Service, *engine.Config)
}

// Runner is what a feature may ask of the core without a caller. No method checks a right.
type Runner interface {
	// LoadCase reads the row of a case, with everything that has fallen due if the host serves a query.
	// An unknown case is an ErrNotFound.
	LoadCase(ctx context.Context, k store.Key) (txn.StoredCase, error)
	// Numbers returns the numbers of those cases that exist, by case id.
	Numbers(ctx context.Context, keys []store.Key) (map[string]string, error)
	// ProjectDistrict brings all cases of a district up to the time of a query, in memory. It does nothing
	// outside a query.
	ProjectDistrict(ctx context.Context, district string) error

	// AddHooks adds a plugin's hooks. It may be called only from the plugin's Attach method.
	AddHooks(plugin.Hooks)
	// Hooks returns the hooks of all plugins.
	Hooks() plugin.List
	// Subscribe adds a subscription. A name that is in use is an ErrConflict.
	Subscribe(*subscription.Subscription) error
	// CallHandler calls h for a delivery to the named subscription. It limits the call to Config.HandlerTimeout,
	// turns a panic into an error, and reports the call to Config.Observe.
	CallHandler(ctx context.Context, name string, d subscription.Delivery, h func(context.Context) error) error
	// EventOf describes a delivered entry or epoch, with the ids of officers in place of their names.
	EventOf(ctx context.Context, d subscription.Delivery) (view.Event, error)
	// AnnounceSubscriptions makes every running engine call its Scan hooks within Config.Poll.
	AnnounceSubscriptions(ctx context.Context) error

	// Sandbox opens an engine for invented cases in a scratch store. It decides as this engine does, but
	// has no plugins, callbacks or log, and accepts procedures that are dated in the future.
	Sandbox(ctx context.Context, scratch store.Store) (*engine.Engine, error)
	// Reader opens an engine over a store that is only going to be read, such as a backup. It begins no
	// epoch there. attachments may be nil.
	Reader(ctx context.Context, s store.Store, attachments store.Attachments) (*engine.Engine, error)
}

// PluginOf returns the engine's plugin of type P, and whether it has one.
func PluginOf[P engine.Plugin](h *Host) (plugin P, ok bool) {
	for _, p := range h.Config.Plugins {
		if found, ok := p.(P); ok {
			return found, true
		}
	}
	return plugin, false
}
