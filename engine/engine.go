package engine

import (
	"context"
	"time"

	"github.com/motcua/motcua/engine/internal/cache"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/node/projection"
	"github.com/motcua/motcua/engine/internal/plugin"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// Engine runs the cases of every district in one store. It keeps the clock and does the background work; commands and
// queries go through a [Client]. It is safe for concurrent use, and any number of engines in any number of processes
// may share a store.
type Engine struct {
	config Config
	// districts reads and changes them. store and node are its own, repeated here because nearly every method needs them.
	districts *districts.Service
	store     store.Store
	node      *node.Node
	hooks     plugin.List
	*caches
	uploads *uploadLedger
	scans   scanSchedule
	// projector is set in the engine that serves one query.
	projector *projection.Projector
	// present is set in an engine that shows the past: the engine it was derived from.
	present *Engine
}

// caches are shared by an engine and those that serve its queries. A new epoch clears them all.
type caches struct {
	secrets       *cache.Cache[string, []byte] // by district
	labels        *cache.Cache[*procedure.Machine, *presenter.Labels]
	districtCache *cache.Cache[districtKey, *cachedDistrict]
}

// Now returns the time at which a command would be decided, in UTC and truncated to microseconds. It comes from the
// wall clock, from the store's clock if the store is on another machine, or from the store's virtual clock. It
// returns ErrUnavailable if the clocks of this machine and the store differ by more than Config.Skew. During a clock
// hold it returns the last trusted time; see Hold of package admin.
func (e *Engine) Now(ctx context.Context) (time.Time, error) { return e.districts.Now(ctx) }

// NewID returns a UUID v7 for Command.ID. Create it before the first attempt and reuse it
// for retries.
func (e *Engine) NewID(ctx context.Context) (string, error) {
	now, err := e.Now(ctx)
	if err != nil {
		return "", err
	}
	id, err := record.NewID(now, e.config.Random)
	return id.String(), err
}

// secret returns a district's secret. It never changes, so it is cached.
func (e *Engine) secret(ctx context.Context, district string) ([]byte, error) {
	if s, ok := e.secrets.Get(district); ok {
		return s, nil
	}
	s, err := e.store.Secret(ctx, district)
	if err != nil {
		return s, err
	}
	e.secrets.Put(district, s)
	return s, nil
}
