package epoch

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/internal/lib/concurrent"
	"github.com/motcua/motcua/engine/internal/runtime/catalogue"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/runtime/health"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/store"
)

const (
	// restoreItemWait is how long a starting node waits for a database server to say whether an epoch is pending in
	// [kv.Restore]. The wait is short because that host may be down.
	restoreItemWait = 2 * time.Second
	// pollsPerComparison is the number of polls between two of Watch's checks that no district's log has become
	// shorter.
	pollsPerComparison = 10
)

// highWaterMark is the furthest position that this node has seen in a district's log, with the district's configuration
// at that time. If the stored log is later found to be shorter, the database has lost data.
type highWaterMark struct {
	log       int64
	configLog *configlog.State
}

// reconnect is called when the database server has been restarted or replaced; it implements [store.Reconnect]. If the
// server may have lost data, reconnect records an epoch in the affected districts. It also stops background work and
// clears the node's caches.
func (k *Tracker) reconnect(ctx context.Context, db store.Store, rewind store.Rewind) error {
	// Background work may be using data that this server has lost, and must not write that data back.
	k.stopWork()

	// Occasion is the id of a suspected loss of data. It is empty if the store saw no sign of one, or if another node
	// has handled it. This node may still remember data that is now gone, so compare the logs with what it has seen.
	if rewind.Occasion == "" {
		// Only log an error, so that one failed host does not block the others.
		if err := k.compare(ctx, db, true); err != nil {
			health.LogError(ctx, k.Log, "cannot compare the logs with what this node has seen", "", err)
		}
		// Clear the caches even if no loss was found. The comparison may have failed, or another node may already have
		// handled the rollback.
		k.clearCaches()
		return nil
	}

	cause, err := k.causeOf(ctx, db, rewind)
	if err != nil {
		return err
	}
	epoch := configlog.Epoch{Cause: cause, Since: rewind.Since, Occasion: rewind.Occasion}
	if err := k.beginEpochs(ctx, db, epoch); err != nil {
		return err // keep the remembered log positions and the caches, which the retry needs
	}

	// Forget the log positions that this node has seen. They may refer to lost entries, and the next commit would then
	// look like another rollback.
	k.takeHighWaterMarks()
	k.clearCaches()
	return nil
}

// causeOf classifies a replacement of the database server. It returns:
//
//   - Restored if the new database is a copy, such as a backup;
//   - FailedOver if a standby took over, and lacks data that this node has seen;
//   - Promoted if a standby took over, and this node finds nothing missing.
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

// LastSeen returns the furthest position that this node has seen in a district's log, or 0 if it remembers none. Call
// it before a commit, and pass the result to [Tracker.CheckPosition].
func (k *Tracker) LastSeen(district string) int64 {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.seen[district].log
}

// see records that a district's log has reached the given position, so that a later rollback of the database can be
// detected. The state argument is the district's configuration at that time. A position lower than the recorded one is
// ignored.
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

// takeHighWaterMarks removes and returns the furthest log positions that this node has seen in the named districts, or
// in all districts if none is named. It is called after a database rollback, when those positions may no longer exist.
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

// compare checks whether db has lost any data that this node has already seen. It records an epoch in each affected
// district. It continues after errors, and returns them joined.
//
// It looks for logs that have become shorter. If isThorough is true, it also detects a shortened log that has since
// grown back; see [Tracker.losses].
func (k *Tracker) compare(ctx context.Context, db store.Store, isThorough bool) error {
	lost, err := k.losses(ctx, db, isThorough)
	for _, known := range lost {
		err = errors.Join(err, k.handleRollback(ctx, db, known))
	}
	return err
}

// losses finds the districts in which db has lost data. The node remembers how far each district's logs have reached,
// so a shorter log reveals a loss. For each affected district, losses returns the configuration that the node knew
// before the loss. After an error, it still returns the losses that it has found.
//
// New writes can make a shortened log long enough again. If isThorough is true, losses detects that too, at the cost of
// reading each district's configuration log.
//
// For the intact districts, losses also updates the remembered positions.
func (k *Tracker) losses(ctx context.Context, db store.Store, isThorough bool) (lost []*configlog.State, err error) {
	// Copy what the node has seen before reading the store, so that a concurrent commit cannot look like a loss.
	k.mu.Lock()
	marks := maps.Clone(k.seen)
	k.mu.Unlock()
	cached := k.ConfigLogs.AllCached()
	if len(cached) == 0 && len(marks) == 0 { // nothing to compare yet
		return nil, nil
	}

	// After the first error, here or in isLost, compare only the lengths, which needs no more reads.
	districts, err := db.Districts(ctx)
	isLost := func(mark highWaterMark, stored store.District) bool {
		if mark.configLog == nil { // the node has nothing to compare for this district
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
		// The node remembers two things about a district: its cached configuration, and the mark (the furthest log
		// position seen). They are recorded at different times, so either may reveal a loss.
		switch {
		case isLost(highWaterMark{configLog: state}, stored):
			lost = append(lost, state)
		case isLost(mark, stored):
			lost = append(lost, mark.configLog)
		case state != nil && state.Position == stored.ConfigLog:
			// The district is intact, so remember its new log position. Do that only if the cached configuration is up
			// to date. Otherwise isOverwritten could mistake an old switch to a standby database for a new one, and
			// report a false loss.
			k.see(state, stored.Log)
		}
	}
	return lost, err
}

// isOverwritten detects a loss of data that new writes have concealed. A rollback shortens a district's logs, but they
// may grow back before this node looks. isOverwritten reports whether db shows either of two signs:
//
//   - The last configuration record that the node saw is missing, or has a different hash.
//   - A standby database has since taken over, and at that moment it had fewer log entries than the node had seen.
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

// CheckConfigLog checks whether a commit conflict was caused by a rollback of the database. Pass the district
// configuration on which the commit was based. If the store has lost the last record of that configuration,
// CheckConfigLog records an epoch and clears the node's caches.
//
// It does nothing unless [Tracker.Guard] has turned on rollback detection.
func (k *Tracker) CheckConfigLog(ctx context.Context, known *configlog.State) error {
	if k.guard == nil {
		return nil
	}

	isStored, err := k.Districts.IsStored(ctx, known)
	if err != nil {
		return err
	}
	if isStored {
		return nil
	}
	return k.handleRollback(ctx, k.Store, known)
}

// CheckPosition is called after each successful commit, to detect a rollback of the database. If the commit has reused
// a log position that the node had already seen, the log has shrunk. CheckPosition then records an epoch. Errors are
// only logged, because the commit itself has succeeded.
//
// The arguments are:
//
//   - known: the district configuration on which the commit was based
//   - before: the result of [Tracker.LastSeen] just before the commit
//   - first, last: the range of log positions that the commit wrote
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
		return // a concurrent call has taken the mark, and is handling the rollback
	}
	if err := k.handleRollback(ctx, k.Store, mark.configLog); err != nil {
		health.LogError(ctx, k.Log, "the log is shorter than this node has seen it, and no epoch could be begun", known.District, err)
	}
}

// handleRollback is called when a district has lost data that this node has seen. Pass the district's configuration
// from before the loss. It stops background work and clears the node's caches. It also records an epoch in the
// district, unless another node has done so.
//
// If the loss came from a switch to a standby database, revoked credentials may be valid again in any district.
// handleRollback then records a failover, which signs out all users, in every district that has not been relocated.
func (k *Tracker) handleRollback(ctx context.Context, db store.Store, known *configlog.State) error {
	ctx = context.WithoutCancel(ctx) // the caller may be background work, which the next line cancels
	k.stopWork()

	// Get the time for the epoch. Cases opened on the epoch's date get an extra tag in their numbers, to keep them
	// distinct from lost cases. If the clock is untrusted, the time is only an estimate, and is never corrected. If it
	// is too early, new cases may miss the tag.
	now, _, err := k.instantIn(ctx, db)
	if err != nil {
		return err
	}

	// isNew reports whether an epoch is absent from the configuration that this node had before the loss. It is false
	// for the zero Epoch, which stands for no epoch.
	isNew := func(epoch configlog.Epoch) bool {
		isSame := func(old configlog.Epoch) bool { return old.ID == epoch.ID }
		return epoch.ID != "" && !slices.ContainsFunc(known.Epochs(), isSame)
	}
	state, err := k.beginEpoch(ctx, db, catalogue.New(db), epochRequest{
		district: known.District,
		epoch:    configlog.Epoch{Cause: configlog.Shrunk},
		now:      now,
		// A relocated district stays closed, and a district that has a new epoch does not need a second one.
		isNeeded: func(state *configlog.State) bool { return !state.HasLeft() && !isNew(state.Epoch()) },
	})
	if err != nil {
		return err
	}

	// Record a failover in all districts if either of these holds:
	//
	//   - The latest epoch is a switch to a standby that seemed to lose nothing (Promoted).
	//   - Another node has just recorded a failover here, and may not have reached the other districts yet.
	latest := state.Epoch()
	isNewFailover := latest.Cause == configlog.FailedOver && isNew(latest)
	if latest.Cause == configlog.Promoted || isNewFailover {
		failover := configlog.Epoch{Cause: configlog.FailedOver, Occasion: latest.Occasion}
		if err := k.beginEpochs(ctx, db, failover); err != nil {
			return err
		}
	}

	// The remembered log position and the caches refer to lost data. If the position were kept, the next commit would
	// look like another rollback.
	k.takeHighWaterMarks(known.District)
	k.clearCaches()

	// A whole district may have been lost too, and may be created again later. Store a flag that tells
	// [Tracker.Inherited] to give such a district this epoch. Do this last, and only log a failure, because the flag
	// may be on another host whose outage must not block this district.
	if err := kv.Restore.Put(ctx, db, kv.WholeStore, inheritableItem, true); err != nil {
		k.Log.ErrorContext(ctx, "an epoch has begun, but a new district may not inherit it",
			"district", known.District, "error", err)
	}
	return nil
}

// answering wraps a store so that its Districts method tolerates districts that are down. That method returns the
// readable districts, together with a *directory.MissingError for the rest.
type answering struct {
	store.Store
	districts *directory.Districts
}

func (db answering) Districts(ctx context.Context, names ...string) ([]store.District, error) {
	return db.districts.Logs(ctx, names...)
}

// Watch periodically checks whether the database server has been replaced or has lost data, until ctx is done. It
// catches rollbacks that no commit or new connection would reveal. It returns immediately if the store is not a
// database server.
//
// Errors are ignored, because the scheduler already logs an unreachable store.
func (k *Tracker) Watch(ctx context.Context, poll time.Duration) {
	server, isServer := k.Store.(store.Server)
	if !isServer {
		return
	}

	for polls := 1; concurrent.Sleep(ctx, poll); polls++ {
		if err := server.CheckServer(ctx); err != nil {
			continue
		}
		if polls%pollsPerComparison == 0 {
			_ = k.compare(ctx, answering{k.Store, k.Districts}, false)
		}
	}
}
