package subscription

import (
	"context"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/node/cursor"
	"github.com/motcua/motcua/engine/store"
)

// A subscription gets the epochs of a district as the entries of one more case, whose id is uuid.Nil. So an epoch
// is parked and retried like an entry. Unlike a case, a parked epoch holds up the whole log, because a
// receiver must drop what was lost before it gets what has taken its place.

// epochCursorPrefix begins the name of the cursor that says up to which instant, in microseconds, a district's epochs
// have been queued for a subscription. A backup does not keep it.
const epochCursorPrefix = "renewal-epoch:"

// observeLoss records that an epoch which may have lost work began at an instant.
func (s *subscriber) observeLoss(at time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.sub.WantsEpochs && !at.IsZero() {
		s.lastLoss = max(s.lastLoss, at.UnixMicro())
	}
}

// noteEpochCursor records a value of the stored cursor of epochs.
func (s *subscriber) noteEpochCursor(value int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.lossQueued = max(s.lossQueued, value)
}

// hasNewEpoch reports whether an epoch is still to be queued.
func (s *subscriber) hasNewEpoch() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.lastLoss > s.lossQueued
}

// announceEpochs hands new epochs to the handler. It reports whether the log may be read, which is so unless an epoch
// stays parked.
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

// tryParkedEpoch retries the parked epoch if it is due, waits for the result, and reports whether an epoch is still
// parked.
func (s *session) tryParkedEpoch(ctx context.Context, row Parked) (isParked bool, err error) {
	now, err := s.dispatcher.clock.Trusted(ctx)
	if err != nil {
		return false, err
	}
	// A retry that stayed due would start one session after another while the epoch waits. If the epoch stays parked,
	// [session.run] schedules it again.
	s.clearDueRetry(now)

	// The entries that are queued already come before the epoch.
	s.handlers.Wait()
	if s.isDue(row, now) {
		s.enqueue(ctx, queueItem{isRetry: true}) // its Case is uuid.Nil, which stands for the epochs
		s.handlers.Wait()
	}

	_, isParked = s.parkedRow(uuid.Nil)
	if !isParked {
		s.retryBy(now) // the parked cases have waited for the epoch, and may be due
	}
	return isParked, nil
}

// queueEpochs parks the first new epoch that may have lost work, unless one is parked already, and then moves the
// cursor of epochs. Without that cursor, an epoch is new if the session began at or before its position in the log.
func (s *session) queueEpochs(ctx context.Context) error {
	// Every round of a session comes here, so the cached register decides whether to ask the store.
	state, err := s.dispatcher.configLogs.Get(ctx, s.district)
	if err != nil {
		return err
	}
	s.observeLoss(state.LossBefore(configlog.EndOfLog).At)
	if !s.hasNewEpoch() {
		return nil
	}

	// The loss may be known from the district's metadata, and still be missing from the cached register.
	state, err = s.dispatcher.configLogs.Refresh(ctx, s.district)
	if err != nil {
		return err
	}
	queued := cursor.New(s.dispatcher.store, s.district, epochCursorPrefix+s.sub.Name)
	if err := queued.Load(ctx); err != nil {
		return err
	}

	// The cursor is missing until the subscription has met its first loss, and after a restore. The position in the log
	// then stands in for it, or the handler would be told of every loss in the district's past.
	hasCursor := queued.Value() > 0
	firstNew := slices.IndexFunc(state.Epochs(), func(e configlog.Epoch) bool {
		isUnqueuedLoss := e.Cause.IsLoss() && e.At.UnixMicro() > queued.Value()
		return isUnqueuedLoss && (hasCursor || e.Position >= s.began)
	})

	// There may be no new epoch after all, as when the losses are older than a new subscription. One parked epoch is
	// enough, because its retry hands over the later losses too.
	if _, isParked := s.parkedRow(uuid.Nil); firstNew >= 0 && !isParked {
		if err := s.parkEpoch(ctx, int64(firstNew)+1); err != nil {
			return err
		}
	}

	// The cursor also passes the losses that were not parked, because they are old or follow the parked epoch. Otherwise
	// hasNewEpoch would stay true, and sessions would be started for them again and again.
	lastLoss := state.LossBefore(configlog.EndOfLog).At.UnixMicro()
	if err := queued.MoveTo(ctx, lastLoss); err != nil {
		return err
	}
	s.noteEpochCursor(lastLoss)
	return nil
}

// parkEpoch parks the epoch with a number, counted from 1, so that it is due at once.
func (s *session) parkEpoch(ctx context.Context, seq int64) error {
	now, err := s.dispatcher.clock.Trusted(ctx)
	if err != nil {
		return err
	}
	return s.putParked(ctx, Parked{Subscription: s.sub.Name, District: s.district, Seq: seq, Since: now, Next: now})
}

// retryEpochs hands over the parked epoch and all later ones that may have lost work, and then unparks the epoch. It
// stops early at an error, or if an attempt parks one of them.
func (s *session) retryEpochs(ctx context.Context, row Parked) error {
	state, err := s.dispatcher.configLogs.Refresh(ctx, s.district)
	if err != nil {
		return err
	}

	for i, e := range state.Epochs() {
		seq := int64(i) + 1
		// The epochs before the parked one are dealt with. One that has lost nothing leaves a receiver nothing to drop.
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
