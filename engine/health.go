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

// Health describes the store and the background work, for monitoring. Alerts of package admin says when somebody
// must act.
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

// Health returns the state of the store. It fails if the whole store is unavailable or [Engine.Now] fails. On a real
// clock, it does not fail merely because some districts do not answer. An error comes with what was known before
// it, so that a monitor still gets the counters, such as Commits, while the store is down.
func (e *Engine) Health(ctx context.Context) (health Health, err error) {
	status := e.core.Node.Health.Status()
	health = Health{IsVirtual: e.core.Districts.IsVirtual, Missing: status.Missing, Failures: status.Failures}
	health.Commits, health.CommitTime = e.core.Node.Cases.Commits()

	health.Now, err = e.Now(ctx)
	if err != nil {
		return health, err
	}
	health.UntrustedClock, err = e.core.Districts.UntrustedClock(ctx)
	if err != nil {
		return health, err
	}

	health.Backup, err = storecopy.CopyInfo(ctx, e.core.Store)
	if err != nil {
		return health, errmap.Wrap(err)
	}
	health.Parked, health.DeadLetters, err = e.undelivered(ctx)
	if err != nil {
		return health, err
	}

	// A virtual clock stands still, so its user needs these dates to know when to advance it. On a real clock they
	// come by themselves, and a monitor is spared reading the plans of every district.
	if health.IsVirtual {
		health.Planned, err = e.core.Districts.PlannedDates(ctx, "")
		return health, err
	}

	// Check that the store answers now. Engine.Now does not prove it, because the clock may have been read a while ago.
	_, err = e.core.Node.Directory.Names(ctx)
	return health, errmap.Wrap(err)
}

// undelivered describes the failed cases and the dead letters of this engine's subscriptions, in the districts that
// answer.
func (e *Engine) undelivered(ctx context.Context) (failed, rejected []view.Parked, err error) {
	allParked, err := e.ownParked(ctx)
	if err != nil {
		return nil, nil, err
	}
	subscriptions := e.core.Node.Subscriptions.All()
	if len(subscriptions) == 0 { // no parked case or dead letter is this engine's, so the letters need not be read
		return nil, nil, nil
	}

	for _, parked := range allParked {
		// A handler can also postpone a case, as a notification does until a move can no longer be taken back. Such a
		// case is parked, but nothing is wrong with it.
		if parked.HasFailed() {
			failed = append(failed, districts.DescribeParked(parked, e.core.Config.Language))
		}
	}

	letters, err := e.core.Districts.DeadLetters(ctx, "")
	_, err = directory.Missing(err) // a district that does not answer is no error
	if err != nil {
		return nil, nil, errmap.Wrap(err)
	}
	for _, letter := range letters {
		if subscriptions[letter.Subscription] != nil { // other programs that share the store have letters too
			rejected = append(rejected, districts.DescribeDeadLetter(letter, e.core.Config.Language))
		}
	}
	return failed, rejected, nil
}
