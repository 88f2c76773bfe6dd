package apicall

import (
	"context"
	"crypto/rand"
	"log/slog"

	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/runtime/overlay"
	"github.com/motcua/motcua/engine/internal/service/districtconfig"
)

// Rehearse does a dry run of a configuration change. It calls the given function with a temporary engine that reads the
// live engine's store, but writes only to memory. The result shows the districts with and without the change.
//
// The temporary engine has no plugins and uses copies of the caches, so the live engine is not affected.
func Rehearse(ctx context.Context, live *snapshot.Source, change func(*Engine) error) (*districtconfig.Rehearsed, error) {
	now, err := live.Now(ctx)
	if err != nil {
		return nil, err
	}
	written := overlay.NewRehearsal(live.Store, now)

	config := *live.Config
	config.Store = written
	config.Attachments = nil
	config.Random = rand.Reader // do not consume a seeded source, which would change later ids
	config.Log = slog.New(slog.DiscardHandler)
	config.AccessLog = nil
	stage, err := Open(ctx, config)
	if err != nil {
		return nil, err
	}
	stage.Node.Machines.StartFrom(live.Node.Machines)
	stage.Node.ConfigLogs.StartFrom(live.Node.ConfigLogs)
	stage.Node.Directory.StartFrom(live.Node.Directory)
	stage.Districts.IsRehearsal = true

	if err := change(stage); err != nil {
		return nil, err
	}
	return &districtconfig.Rehearsed{Live: live.Districts, Stage: stage.Districts, Written: written}, nil
}

// rehearse does a dry run of a change to districts; see [Rehearse]. It implements [districtconfig.Callbacks].Rehearse.
func (e *Engine) rehearse(ctx context.Context, change func(*districtconfig.Service) error) (*districtconfig.Rehearsed, error) {
	return Rehearse(ctx, e.Source, func(stage *Engine) error { return change(stage.Districts) })
}
