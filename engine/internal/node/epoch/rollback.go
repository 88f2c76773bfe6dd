package epoch

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node/catalogue"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/node/health"
	"github.com/motcua/motcua/engine/store"
)

const (
	// restoreItemWait is how long a start waits for the item of [kv.Restore] from a server. Its host may be down.
	restoreItemWait = 2 * time.Second
	// pollsPerComparison is how seldom the ends of all logs are compared with what the node has seen.
	pollsPerComparison = 10
)

// highWaterMark is a position that a district's log has reached, and the register at that time.
type highWaterMark struct {
	log       int64
	configLog *configlog.State
}

// reconnect implements [store.Reconnect]. It begins the epochs that a restarted or replaced server calls for.
func (k *Tracker) reconnect(ctx context.Context, db store.Store, rewind store.Rewind) error {
	// Background work may hold what it has read from a lost history, and must not write that to this server.
	k.stopWork()

	// The store has no sign of a rollback, but this node may have seen entries or records that it lacks.
	if rewind.Occasion == "" {
		if err := k.compare(ctx, db, true); err != nil { // one host that is down must not close the others
			health.LogError(ctx, k.log, "cannot compare the logs with what this node has seen", "", err)
		}
		// Even if no loss was found, the caches may be of a lost history: the comparison may have failed, or another
		// node may have handled the rollback.
		k.clearCaches()
		return nil
	}

	cause, err := k.causeOf(ctx, db, rewind)
	if err != nil {
		return err
	}
	epoch := configlog.Epoch{Cause: cause, Since: rewind.Since, Occasion: rewind.Occasion}
	if err := k.beginEpochs(ctx, db, epoch); err != nil {
		return err // keep the high-water marks and the caches, because the next call needs them
	}

	// Drop the marks. They may be of the lost history, and the next commit would then look like another rollback.
	k.takeHighWaterMarks()
	k.clearCaches()
	return nil
}

// causeOf returns the cause of the epochs for a rewind: the database is a copy, or a standby has taken over with or
// without all that this node has seen.
func (k *Tracker) causeOf(ctx context.Context, db store.Store, rewind store.Rewind) (configlog.Cause, error) {
	if rewind.IsCopy {
		return configlog.Restored, nil
	}

	lost, err := k.losses(ctx, db, true)
	if err != nil {
		return "", err
	}
	if len(lost) > 0 {
		return configlog.FailedOver, nil
	}
	return configlog.Promoted, nil
}

// LastSeen returns the furthest position that the node has seen in a district's log.
func (k *Tracker) LastSeen(district string) int64 {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.seen[district].log
}

// see records that a district's log has reached a position.
func (k *Tracker) see(state *configlog.State, position int64) {
	k.mu.Lock()
	defer k.mu.Unlock()

	if k.seen == nil {
		k.seen = map[string]highWaterMark{}
	}
	if position >= k.seen[state.District].log {
		k.seen[state.District] = highWaterMark{log: position, configLog: state}
	}
}

// takeHighWaterMarks returns and drops the high-water marks of some districts, or of all if none is named.
func (k *Tracker) takeHighWaterMarks(districts ...string) map[string]highWaterMark {
	k.mu.Lock()
	defer k.mu.Unlock()

	if len(districts) == 0 {
		all := k.seen
		k.seen = nil
		return all
	}

	taken := map[string]highWaterMark{}
	for _, name := range districts {
		taken[name] = k.seen[name]
		delete(k.seen, name)
	}
	return taken
}

// compare begins an epoch in each district in which [Keeper.losses] finds a loss, even if others cannot be read.
func (k *Tracker) compare(ctx context.Context, db store.Store, isThorough bool) error {
	lost, err := k.losses(ctx, db, isThorough)
	for _, known := range lost {
		err = errors.Join(err, k.handleRollback(ctx, db, known))
	}
	return err
}

// losses returns those districts of db whose log or register is shorter than the node has seen it, each with its
// register as the node knew it then. With isThorough it also looks for those that other nodes have made long enough
// again, which takes a read of each register. It raises the high-water marks of the other districts whose cached
// register is as long as the stored one. With an error it still returns the losses that it has found.
func (k *Tracker) losses(ctx context.Context, db store.Store, isThorough bool) (lost []*configlog.State, err error) {
	// Copy what the node knows before the ends are read, so that none of it can be ahead of them.
	k.mu.Lock()
	marks := maps.Clone(k.seen)
	k.mu.Unlock()
	cached := k.configLogs.AllCached()
	if len(cached) == 0 && len(marks) == 0 { // a node that has seen nothing yet has nothing to compare
		return nil, nil
	}

	// After the first error, here or in isLost, only lengths are compared, which needs no more reads.
	districts, err := db.Districts(ctx)
	isLost := func(mark highWaterMark, stored store.District) bool {
		if mark.configLog == nil { // the node has no such mark or cached register for this district
			return false
		}
		if stored.ConfigLog < mark.configLog.Position || stored.Log < mark.log {
			return true
		}
		if err != nil {
			return false
		}

		isOverwritten := false
		if isThorough {
			isOverwritten, err = mark.isOverwritten(ctx, db)
		}
		return isOverwritten
	}

	for _, stored := range districts {
		state := cached[stored.Name]
		mark := marks[stored.Name]
		// The cached register and the high-water mark are recorded at different times, so either may show a loss.
		switch {
		case isLost(highWaterMark{configLog: state}, stored):
			lost = append(lost, state)
		case isLost(mark, stored):
			lost = append(lost, mark.configLog)
		case state != nil && state.Position == stored.ConfigLog:
			// A cached register that is behind will not do. It may lack a promotion that precedes this end of the log,
			// which isOverwritten would then take for a loss.
			k.see(state, stored.Log)
		}
	}
	return lost, err
}

// isOverwritten reports whether db has another record in the place of the last one that was seen, or has since
// recorded a promotion which the log survived only up to an earlier position.
func (mark highWaterMark) isOverwritten(ctx context.Context, db store.Store) (bool, error) {
	known := mark.configLog
	records, err := directory.NewConfigLogs(db, 0).Records(ctx, known.District, known.Position-1)
	if err != nil {
		return false, err
	}
	if len(records) == 0 || records[0].Hash != known.Head {
		return true, nil
	}

	current, err := known.With(records[1:])
	if err != nil {
		return false, err
	}
	return slices.ContainsFunc(current.Epochs(), func(epoch configlog.Epoch) bool {
		isLaterPromotion := epoch.Cause == configlog.Promoted && epoch.Record > known.Position
		return isLaterPromotion && epoch.Position < mark.log
	}), nil
}

// CheckConfigLog is called after a conflict that a change of the case does not explain. If the store no longer has the
// register on which the decision rested, that history is lost, and CheckConfigLog begins an epoch.
func (k *Tracker) CheckConfigLog(ctx context.Context, known *configlog.State) error {
	if k.guard == nil {
		return nil
	}

	isStored, err := k.districts.IsStored(ctx, known)
	if err != nil {
		return err
	}
	if isStored {
		return nil
	}
	return k.handleRollback(ctx, k.store, known)
}

// CheckPosition records a commit that won at the log positions first to last. before is what LastSeen returned before
// the commit was sent. If the commit does not lie beyond that, the log has shrunk, and CheckPosition begins an epoch.
// It only logs a failure, because the commit is durable.
func (k *Tracker) CheckPosition(ctx context.Context, known *configlog.State, before, first, last int64) {
	if k.guard == nil {
		return
	}
	if first > before {
		k.see(known, last)
		return
	}

	mark := k.takeHighWaterMarks(known.District)[known.District]
	if mark.configLog == nil {
		return // a concurrent call has taken the mark, and handles the rollback
	}
	if err := k.handleRollback(ctx, k.store, mark.configLog); err != nil {
		health.LogError(ctx, k.log, "the log is shorter than this node has seen it, and no epoch could be begun", known.District, err)
	}
}

// handleRollback begins an epoch in a district that has lost what the node has seen, unless the district has left or
// somebody else has begun one since. known is the register as the node knew it then.
//
// If that other epoch is a promotion, the standby did lag. It may then lack a revocation in any district, so an epoch
// that needs approval begins in all that have not left.
func (k *Tracker) handleRollback(ctx context.Context, db store.Store, known *configlog.State) error {
	ctx = context.WithoutCancel(ctx) // the caller may be background work, which is stopped now
	k.stopWork()

	// An untrusted clock does not hold up the epoch, which is then dated at the trusted instant. Unlike in beginEpochs,
	// no second epoch is arranged for when the clock is trusted again, so the numbers of a later day get no mark.
	now, _, err := k.instantIn(ctx, db)
	if err != nil {
		return err
	}

	// A register without an epoch gives the zero Epoch. known does not list that either, but it is not a new one.
	isNew := func(epoch configlog.Epoch) bool {
		isSame := func(old configlog.Epoch) bool { return old.ID == epoch.ID }
		return epoch.ID != "" && !slices.ContainsFunc(known.Epochs(), isSame)
	}
	state, err := k.beginEpoch(ctx, db, catalogue.New(db), epochRequest{
		district: known.District,
		epoch:    configlog.Epoch{Cause: configlog.Shrunk},
		now:      now,
		// A district that has moved to another database stays closed, and one with a new epoch needs no second.
		isNeeded: func(state *configlog.State) bool { return !state.HasLeft() && !isNew(state.Epoch()) },
	})
	if err != nil {
		return err
	}

	// A failover that another node has recorded here may not have reached all districts yet. A promotion needs no
	// test for being new: after an old one, the call above has begun an epoch, which is then the latest.
	latest := state.Epoch()
	isNewFailover := latest.Cause == configlog.FailedOver && isNew(latest)
	if latest.Cause == configlog.Promoted || isNewFailover {
		failover := configlog.Epoch{Cause: configlog.FailedOver, Occasion: latest.Occasion}
		if err := k.beginEpochs(ctx, db, failover); err != nil {
			return err
		}
	}

	// The mark and the caches are of the lost history. With the mark, the next commit would look like another rollback.
	k.takeHighWaterMarks(known.District)
	k.clearCaches()

	// A district that is created next may have existed in the lost time, and the item makes it look for an epoch to
	// inherit. The item may be on a host that is down, which must not keep this district from going on. So it comes
	// last, and a failure is only logged.
	if err := kv.Restore.Put(ctx, db, kv.WholeStore, inheritableItem, true); err != nil {
		k.log.ErrorContext(ctx, "an epoch has begun, but a new district may not inherit it",
			"district", known.District, "error", err)
	}
	return nil
}

// answering is a node's store, of which Districts leaves out those that do not answer.
type answering struct {
	store.Store
	districts *directory.Districts
}

func (db answering) Districts(ctx context.Context, names ...string) ([]store.District, error) {
	return db.districts.Logs(ctx, names...)
}

// Watch looks for signs of a rollback that neither a commit nor a new connection would show, until ctx ends. It
// ignores errors, because the scheduler logs that the store does not answer.
func (k *Tracker) Watch(ctx context.Context, poll time.Duration) {
	server, isServer := k.store.(store.Server)
	if !isServer {
		return
	}

	for polls := 1; concurrent.Sleep(ctx, poll); polls++ {
		if err := server.CheckServer(ctx); err != nil {
			continue
		}
		if polls%pollsPerComparison == 0 {
			_ = k.compare(ctx, answering{k.store, k.districts}, false)
		}
	}
}
