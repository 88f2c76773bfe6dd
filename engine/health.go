package engine

import (
	"context"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/storecopy"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Health describes the store and the background work, for monitoring. Alerts of package admin says when somebody must act.
type Health struct {
	// Now is [Engine.Now]. IsVirtual reports that the store has a virtual clock, which moves
	// only through [Engine.Advance] and commands that carry a time.
	Now       time.Time
	IsVirtual bool
	// UntrustedClock says that the engine rejects commands because the system clock has jumped. It
	// is nil if the clock is trusted.
	UntrustedClock *view.UntrustedClock
	// Missing are the districts that [Engine.Run] could not read when it last tried, sorted.
	Missing []string
	// Failures counts the failures of the background work of [Engine.Run], including its jobs.
	Failures int64
	// Commits counts this engine's calls to commit a batch of changes, and CommitTime is their
	// total duration.
	Commits    int64
	CommitTime time.Duration
	// Planned are the dates of the district files that are not recorded yet, of all districts. They
	// are read only on a virtual clock, where they tell when Advance is needed.
	Planned []calendar.Date
	// Backup describes the store if it is a backup that has not been written to since.
	Backup store.Copy
	// Parked are the cases that this engine's subscriptions have failed to handle, on any engine.
	Parked []view.Parked
	// DeadLetters are the cases with a message that the destination of such a subscription has
	// rejected permanently.
	DeadLetters []view.Parked
}

// Health returns the state of the store. It fails only if the whole store is unavailable, not if
// some districts are.
func (e *Engine) Health(ctx context.Context) (h Health, err error) {
	status := e.core.Node.Health.Status()
	h = Health{IsVirtual: e.core.Districts.IsVirtual, Missing: status.Missing, Failures: status.Failures}
	h.Commits, h.CommitTime = e.core.Node.Cases.Commits()
	if h.Now, err = e.Now(ctx); err != nil {
		return h, err
	}
	if h.UntrustedClock, err = e.core.Districts.UntrustedClock(ctx); err != nil {
		return h, err
	}
	if h.Backup, err = storecopy.CopyInfo(ctx, e.core.Store); err != nil {
		return h, errmap.Wrap(err)
	}
	if h.Parked, h.DeadLetters, err = e.undelivered(ctx); err != nil {
		return h, err
	}
	if e.core.Districts.IsVirtual {
		h.Planned, err = e.core.Districts.PlannedDates(ctx, "")
		return h, err
	}
	_, err = e.core.Node.Directory.Names(ctx) // the clock may have been read a while ago
	return h, errmap.Wrap(err)
}

// undelivered describes the failed cases and the dead letters of this engine's subscriptions, in the districts that
// answer.
func (e *Engine) undelivered(ctx context.Context) (parked, rejected []view.Parked, err error) {
	all, err := e.ownParked(ctx)
	subs := e.core.Node.Subscriptions.All()
	if err != nil || len(subs) == 0 {
		return nil, nil, err
	}
	for _, p := range all {
		if p.HasFailed() {
			parked = append(parked, districts.DescribeParked(p, e.core.Config.Language))
		}
	}
	letters, err := e.core.Districts.DeadLetters(ctx, "")
	for _, l := range letters {
		if subs[l.Subscription] != nil {
			rejected = append(rejected, districts.DescribeDeadLetter(l, e.core.Config.Language))
		}
	}
	_, err = directory.Missing(err)
	return parked, rejected, errmap.Wrap(err)
}
