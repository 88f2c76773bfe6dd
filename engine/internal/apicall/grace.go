package apicall

import (
	"context"

	"github.com/motcua/motcua/engine/internal/lib/concurrent"
)

// runKey is the context key under which [Running] stores its context.
type runKey struct{}

// Running marks ctx as the context of Engine.Run, whose end is a graceful stop; see [Engine.WithGrace].
func Running(ctx context.Context) context.Context { return context.WithValue(ctx, runKey{}, ctx) }

// WithGrace returns the context for one call of a program's handler. If ctx ends because the engine is stopping, the
// result lasts for another Config.GracePeriod. If ctx ends for any other reason, the result ends with it.
func (e *Engine) WithGrace(ctx context.Context) (context.Context, context.CancelFunc) {
	run, isRunning := ctx.Value(runKey{}).(context.Context)
	if !isRunning {
		return context.WithCancel(ctx)
	}

	graceful, cancel := context.WithCancel(context.WithoutCancel(ctx))
	stopWatching := context.AfterFunc(ctx, func() {
		if run.Err() != nil {
			concurrent.Sleep(graceful, e.Config.GracePeriod)
		}
		cancel()
	})
	return graceful, func() {
		stopWatching()
		cancel()
	}
}
