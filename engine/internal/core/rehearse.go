package core

import (
	"context"
	"crypto/rand"
	"log/slog"

	"github.com/motcua/motcua/engine/internal/core/snapshot"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/node/overlay"
)

// Rehearse makes a change in an engine that reads the store of live, has no plugins and writes only to memory. It
// starts with copies of live's caches, so live learns nothing of the change. The result tells the change's effects.
func Rehearse(ctx context.Context, live *snapshot.Source, change func(*Engine) error) (*districts.Rehearsed, error) {
	now, err := live.Now(ctx)
	if err != nil {
		return nil, err
	}
	written := overlay.NewRehearsal(live.Store, now)

	config := *live.Config
	config.Store = written
	config.Attachments = nil
	config.Random = rand.Reader // with a seeded source, a dry run must not change the ids that follow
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
	return &districts.Rehearsed{Live: live.Districts, Stage: stage.Districts, Written: written}, nil
}

// rehearse implements [districts.Above].Rehearse.
func (e *Engine) rehearse(ctx context.Context, change func(*districts.Service) error) (*districts.Rehearsed, error) {
	return Rehearse(ctx, e.Source, func(stage *Engine) error { return change(stage.Districts) })
}
