package subscription

import (
	"context"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/internal/runtime/cursor"
	"github.com/motcua/motcua/engine/store"
)

// An epoch is a break in a district's history, such as a restore from backup. If an epoch may have lost data, it is
// announced to the subscriptions that have WantsEpochs set.
//
// Epochs are delivered as if they were the entries of one more case, whose id is uuid.Nil. An epoch can therefore be
// parked and retried like an entry. Unlike a parked case, a parked epoch blocks the whole log, because a receiver must
// discard the lost events before it gets the events that replace them.

// epochCursorPrefix is the name prefix of the stored cursors that prevent duplicate notices of data loss. Subscribers
// get such a notice after a restore from backup, for example. A subscription's cursor holds the time of the last loss
// for which a notice was queued, in Unix microseconds. Backups omit these cursors.
const epochCursorPrefix = "renewal-epoch:"

// observeLoss records that the district may have lost data at the given time, as in a restore from backup, so that the
// subscription's handler will be told. It does nothing if the time is zero, or if the subscription has not asked for
// such notices.
func (s *subscriber) observeLoss(at time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.sub.WantsEpochs && !at.IsZero() {
		s.lastLoss = max(s.lastLoss, at.UnixMicro())
	}
}

// noteEpochCursor keeps track of which data losses, such as a restore from backup, already have a notice queued for the
// subscription's handler. value is the time up to which all losses are covered. It is in Unix microseconds, and comes
// from a cursor in the store.
func (s *subscriber) noteEpochCursor(value int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.lossQueued = max(s.lossQueued, value)
}

// hasNewEpoch reports whether a notice of possible data loss still has to be queued for the subscription's handler. A
// district may lose data when, for example, it is restored from a backup.
func (s *subscriber) hasNewEpoch() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.lastLoss > s.lossQueued
}

// announceEpochs tells the subscription's handler about any new epochs that may have lost data. An epoch is a break in
// the district's history, such as a restore from backup.
//
// It returns false if an announcement is still waiting for a retry. The caller must then deliver no more entries,
// because the handler must learn of the loss first.
func (s *session) announceEpochs(ctx context.Context) (announced bool, err error) {
	if !s.sub.WantsEpochs {
		return true, nil
	}
	if err := s.queueEpochs(ctx); err != nil {
		return false, err
	}

	row, isParked := s.parkedRow(uuid.Nil)
	if isParked {
		isParked, err = s.tryParkedEpoch(ctx, row)
		if err != nil {
			return false, err
		}
	}
	s.awaitsEpoch.Store(isParked)
	return !isParked, nil
}

// tryParkedEpoch tries to deliver a pending epoch notice, and waits for the result. Such a notice tells the
// subscription's handler that data may have been lost, as in a restore. The given row is the notice's stored record. No
// attempt is made before its retry time. The result is true if a notice is still pending afterwards.
func (s *session) tryParkedEpoch(ctx context.Context, row Parked) (isParked bool, err error) {
	now, err := s.dispatcher.Clock.Trusted(ctx)
	if err != nil {
		return false, err
	}
	// Clear a retry time that has passed, because it would keep restarting delivery while the notice is pending. If the
	// notice stays pending, [session.run] schedules its retry again.
	s.clearDueRetry(now)

	// Entries that are already queued must be handled before the notice.
	s.handlers.Wait()
	if s.isDue(row, now) {
		s.enqueue(ctx, queueItem{isRetry: true}) // its Case is uuid.Nil, which stands for the pending notice
		s.handlers.Wait()
	}

	_, isParked = s.parkedRow(uuid.Nil)
	if !isParked {
		s.retryBy(now) // retries of cases had to wait for the notice, and may be due by now
	}
	return isParked, nil
}

// queueEpochs checks whether the district may have lost data, as in a restore from backup, and schedules a notice for
// the subscription's handler. The configuration log records each such break in the district's history as an epoch.
//
// The notice for the first new loss is stored as a [Parked] delivery, to be tried at once. Delivering it also delivers
// the notices of any later losses. queueEpochs then advances a stored cursor, so that the same losses are not queued
// again.
func (s *session) queueEpochs(ctx context.Context) error {
	// Check the cached configuration log first, because this runs in every round of a session.
	state, err := s.dispatcher.ConfigLogs.Get(ctx, s.district)
	if err != nil {
		return err
	}
	s.observeLoss(state.LossBefore(configlog.EndOfLog).At)
	if !s.hasNewEpoch() {
		return nil
	}

	// Refresh, because the loss may be known from the district's metadata but still be missing from the cache.
	state, err = s.dispatcher.ConfigLogs.Refresh(ctx, s.district)
	if err != nil {
		return err
	}
	queued := cursor.New(s.dispatcher.Store, s.district, epochCursorPrefix+s.sub.Name)
	if err := queued.Load(ctx); err != nil {
		return err
	}

	// The cursor holds the time of the last loss for which a notice was queued. It is zero for a new subscription, or
	// after a restore. Every past loss would then seem new, so count only those at or after the log position where this
	// session began reading.
	hasCursor := queued.Value() > 0
	firstNew := slices.IndexFunc(state.Epochs(), func(e configlog.Epoch) bool {
		isUnqueuedLoss := e.Cause.IsLoss() && e.At.UnixMicro() > queued.Value()
		return isUnqueuedLoss && (hasCursor || e.Position >= s.began)
	})

	// Store a notice for the first new loss, unless a notice is already waiting. A notice belongs to no case, so it is
	// stored under uuid.Nil.
	if _, isParked := s.parkedRow(uuid.Nil); firstNew >= 0 && !isParked {
		if err := s.parkEpoch(ctx, int64(firstNew)+1); err != nil {
			return err
		}
	}

	// Move the cursor past all losses, including those that get no notice. Otherwise hasNewEpoch would stay true, and
	// would keep restarting delivery.
	lastLoss := state.LossBefore(configlog.EndOfLog).At.UnixMicro()
	if err := queued.MoveTo(ctx, lastLoss); err != nil {
		return err
	}
	s.noteEpochCursor(lastLoss)
	return nil
}

// parkEpoch schedules a notice that tells the handler about a new epoch of the district, such as a restore. The notice
// is stored like a failed delivery, with the current time as its retry time. seq is the epoch's number in the district,
// counting from 1.
func (s *session) parkEpoch(ctx context.Context, seq int64) error {
	now, err := s.dispatcher.Clock.Trusted(ctx)
	if err != nil {
		return err
	}
	return s.putParked(ctx, Parked{Subscription: s.sub.Name, District: s.district, Seq: seq, Since: now, Next: now})
}

// retryEpochs delivers the pending notices of possible data loss to the subscription's handler. Each notice describes
// an epoch, which is a break in the district's history such as a restore.
//
// The row parameter is the stored record of the pending notices, and row.Seq is the number of the first epoch to
// announce. If all notices are delivered, retryEpochs deletes that record. If the handler fails, the failed notice is
// stored for another retry, and retryEpochs returns nil.
func (s *session) retryEpochs(ctx context.Context, row Parked) error {
	state, err := s.dispatcher.ConfigLogs.Refresh(ctx, s.district)
	if err != nil {
		return err
	}

	for i, e := range state.Epochs() {
		seq := int64(i) + 1
		// Skip the epochs that were already delivered, and those that lost no data.
		if seq < row.Seq || !e.Cause.IsLoss() {
			continue
		}
		canGoOn, err := s.attempt(ctx, Delivery{Record: store.Record{Seq: seq}, Epoch: &e}, row)
		if err != nil {
			return err
		}
		if !canGoOn {
			return nil
		}
	}
	return s.unpark(ctx, row, 0)
}
