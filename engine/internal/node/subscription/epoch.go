package subscription

import (
	"context"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/internal/node/cursor"
	"github.com/motcua/motcua/engine/internal/register"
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

// announceEpochs hands new epochs to the handler, and reports whether the log may be read.
func (p *session) announceEpochs(ctx context.Context) (isDone bool, err error) {
	if !p.sub.WantsEpochs {
		return true, nil
	}
	if err := p.queueEpochs(ctx); err != nil {
		return false, err
	}
	row, isParked := p.parkedRow(uuid.Nil)
	if isParked {
		now, err := p.dispatcher.clock.Trusted(ctx)
		if err != nil {
			return false, err
		}
		p.isRetryDue(now, true) // the end of the session notes all parked cases again
		if p.handlers.Wait(); p.isDue(row, now) {
			p.enqueue(ctx, queueItem{isRetry: true})
			p.handlers.Wait()
		}
		if _, isParked = p.parkedRow(uuid.Nil); !isParked {
			p.retryBy(now)
		}
	}
	p.awaitsEpoch.Store(isParked)
	return !isParked, nil
}

// queueEpochs parks the first new epoch, and then moves the cursor of epochs. Without that cursor, an epoch is new if
// the subscription has read nothing that was written in it.
func (p *session) queueEpochs(ctx context.Context) error {
	state, err := p.dispatcher.registers.Get(ctx, p.district)
	if err != nil {
		return err
	}
	if p.observeLoss(state.LossBefore(register.EndOfLog).At); !p.hasNewEpoch() {
		return nil
	}
	if state, err = p.dispatcher.registers.Refresh(ctx, p.district); err != nil {
		return err
	}
	queued := cursor.New(p.dispatcher.store, p.district, epochCursorPrefix+p.sub.Name)
	if err := queued.Load(ctx); err != nil {
		return err
	}
	first := slices.IndexFunc(state.Epochs(), func(e register.Epoch) bool {
		return e.Cause.IsLoss() && e.At.UnixMicro() > queued.Value() && (queued.Value() > 0 || e.Position >= p.began)
	})
	if _, isParked := p.parkedRow(uuid.Nil); first >= 0 && !isParked {
		now, err := p.dispatcher.clock.Trusted(ctx)
		if err != nil {
			return err
		}
		err = p.putParked(ctx, Parked{Subscription: p.sub.Name, District: p.district, Seq: int64(first) + 1, Since: now, Next: now})
		if err != nil {
			return err
		}
	}
	last := state.LossBefore(register.EndOfLog).At.UnixMicro()
	if err := queued.MoveTo(ctx, last); err != nil {
		return err
	}
	p.noteEpochCursor(last)
	return nil
}

// retryEpochs hands over the parked epoch and all later ones, and reports whether none of them was parked again.
func (p *session) retryEpochs(ctx context.Context, row Parked) (ok bool, err error) {
	state, err := p.dispatcher.registers.Refresh(ctx, p.district)
	if err != nil {
		return false, err
	}
	for i, e := range state.Epochs() {
		if seq := int64(i) + 1; seq >= row.Seq && e.Cause.IsLoss() {
			if ok, err := p.attempt(ctx, Delivery{Record: store.Record{Seq: seq}, Epoch: &e}, row); !ok {
				return false, err
			}
		}
	}
	return true, nil
}
