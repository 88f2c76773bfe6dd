package scheduler

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/internal/lib/concurrent"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// cursorSaveInterval is how often the background loop saves its progress in delivering a district's messages. After a
// restart, messages since the last save are delivered again, which is harmless.
const cursorSaveInterval = time.Second

// The otherDistrictTimeout constant limits the time for delivering a message to another district, so that a slow
// recipient cannot hold up the sending district. The otherDistrictPause constant is how long the sender waits after
// such a timeout before it retries failed messages.
const (
	otherDistrictTimeout = 2 * time.Second
	otherDistrictPause   = 10 * time.Second
)

// deliverAll delivers all pending messages that a district's cases have sent to other cases. It is for callers outside
// the background loop, and does not take the district's lease.
func (s *Scheduler) deliverAll(ctx context.Context, district string) error {
	w := s.workers.get(district)
	w.working.Lock()
	defer w.working.Unlock()
	_, err := s.deliver(ctx, w, math.MaxInt64)
	return err
}

// deliver reads a district's log, at least up to the given position, and delivers the entries that are messages to
// other cases. It reports whether any message reached a recipient, which may have created more work. Failed messages
// are listed in the error, and are retried by a later call. The caller must hold w.working.
//
// Progress is saved on every call, unless this node holds the district's lease (w.fence is not 0). It is then saved at
// most once per cursorSaveInterval.
func (s *Scheduler) deliver(ctx context.Context, w *districtWorker, end int64) (arrived bool, err error) {
	reader := w.delivery
	var messageErrs concurrent.Errors
	err = reader.CatchUp(ctx, end, func(page []store.Record) error {
		pageArrived := s.deliverPage(ctx, w, page, &messageErrs)
		arrived = arrived || pageArrived
		return nil
	})

	isSaveDue := w.fence == 0 || time.Since(reader.SavedAt()) >= cursorSaveInterval
	if reader.IsLoaded() && isSaveDue {
		err = errors.Join(err, reader.Save(ctx))
	}
	return arrived, errors.Join(messageErrs.Join(), err)
}

// deliveryAttempt holds a log record that may be a message to another case, together with the result of trying to
// deliver it.
type deliveryAttempt struct {
	store.Record
	isBlocked bool // an earlier message from the same case has failed
	arrived   bool // the message reached a recipient, and need not be delivered again
	err       error
}

// deliverPage delivers the messages in one page of a district's log. Messages from the same case are delivered in
// order, and messages from different cases in parallel. It reports whether any message reached a recipient.
//
// Failed messages are added to errs, and marked in worker.delivery to be retried.
func (s *Scheduler) deliverPage(
	ctx context.Context, worker *districtWorker, page []store.Record, errs *concurrent.Errors,
) (arrived bool) {
	attempts := make([]deliveryAttempt, len(page))
	var cases []uuid.UUID
	byCase := map[uuid.UUID][]*deliveryAttempt{}
	for i, rec := range page {
		attempts[i].Record = rec
		if byCase[rec.Case] == nil {
			cases = append(cases, rec.Case)
		}
		byCase[rec.Case] = append(byCase[rec.Case], &attempts[i])
	}

	firstFailures := worker.delivery.FirstFailures()
	concurrent.Each(len(cases), s.Clock.Parallelism(maxParallelCases), func(i int) {
		id := cases[i]
		s.deliverInOrder(ctx, store.Key{District: worker.district, Case: id}, byCase[id], firstFailures)
	})

	for _, attempt := range attempts {
		arrived = arrived || attempt.arrived
		if attempt.err == nil && !attempt.isBlocked {
			continue
		}

		worker.delivery.Fail(attempt.Position, attempt.Case)
		// If ctx is still live, a timeout points to a slow district at the other end. Delay the retries, or every pass
		// would wait for that district again.
		if errors.Is(attempt.err, context.DeadlineExceeded) && ctx.Err() == nil {
			worker.delivery.DelayRetries(otherDistrictPause)
		}
		// A message that is only blocked by an earlier failure has no error of its own.
		if attempt.err != nil {
			errs.Add(fmt.Errorf("position %d: %w", attempt.Position, attempt.err))
		}
	}
	return arrived
}

// deliverInOrder delivers the messages that one case has sent to related cases, and stores each result in attempts. The
// firstFailures map gives, for each case, the log position of its earliest message that failed in a previous call.
//
// After a failure, the case's later messages wait, because they may make no sense without the failed message. Two kinds
// of message cannot wait, because data stays readable until they arrive: erasing personal data, and barring an officer
// from a confidential case. These are delivered at once, and again in their turn.
func (s *Scheduler) deliverInOrder(
	ctx context.Context, from store.Key, attempts []*deliveryAttempt, firstFailures map[uuid.UUID]int64,
) {
	failedAt, hasFailed := firstFailures[from.Case]
	for _, attempt := range attempts {
		// A message that comes before the failed one is not blocked by it.
		attempt.isBlocked = hasFailed && failedAt < attempt.Position
		acted, err := s.deliverRecord(ctx, from, attempt.Record, attempt.isBlocked)
		attempt.err = err

		// A blocked message stays queued, so do not report it as progress. The scheduler repeats its work for as long
		// as there is progress, and would never stop.
		if attempt.isBlocked {
			continue
		}
		if err != nil {
			failedAt = attempt.Position
			hasFailed = true
			continue
		}
		attempt.arrived = acted
	}
}

// deliverRecord decodes a journal entry and delivers it to the related cases that it affects. It reports whether there
// was a recipient.
//
// Set onlyIfUrgent while an earlier message from the same case is waiting for a retry. The entry is then delivered only
// if it protects data, by erasing personal values or barring an officer from a confidential case.
func (s *Scheduler) deliverRecord(
	ctx context.Context, from store.Key, rec store.Record, onlyIfUrgent bool,
) (acted bool, err error) {
	entry, err := record.DecodeEntry(rec)
	if err != nil {
		return false, err
	}

	msg := Message{From: from, Entry: entry}
	if onlyIfUrgent && !msg.isUrgent() {
		return false, nil
	}
	acted, err = s.relay.Deliver(ctx, &msg)
	if err != nil {
		return false, err
	}

	// If this entry opens a case that was transferred here, store a link to it in the district that it came from. That
	// district may be slow, so use a timeout. Deliver cannot store the link, because read-only queries call it too.
	updateLinks := func(ctx context.Context) error { return s.Cases.UpdateLinks(ctx, from, &entry) }
	return acted, s.relay.withTimeout(ctx, updateLinks)
}

// FireDescendants brings a case's open children and their descendants up to date. It fires their timers up to and
// including the given time, and delivers the resulting messages. Cases that do not exist yet are skipped.
//
// It is needed with a virtual clock, where a command can move the time forward. No background work runs during that
// jump, so the command would otherwise see children that are out of date.
func (s *Scheduler) FireDescendants(ctx context.Context, key store.Key, now time.Time) error {
	children, err := s.Cases.Children(ctx, key)
	if err != nil {
		return ignoreNotFound(err)
	}

	for _, ref := range children {
		if !ref.Open() {
			continue
		}
		child, err := record.RelativeKey(key, ref.District, ref.ID)
		if err != nil {
			return err
		}

		// If the child has been requested but not opened, deliver the parent's messages to open it. Other errors can be
		// ignored here, because the recursive call reads the row again.
		if _, err := s.Cases.CaseRow(ctx, child); errors.Is(err, store.ErrNotFound) {
			if err := s.deliverAll(ctx, key.District); err != nil {
				return err
			}
		}

		// Handle the child's own children first, because their messages may change its timers.
		err = s.FireDescendants(ctx, child, now)
		if errors.Is(err, store.ErrCorrupt) { // a damaged child must not block a command on its parent
			continue
		}
		if err != nil {
			return err
		}
		// The child still does not exist if its district has not accepted it yet.
		if _, err := s.Cases.FireTimers(ctx, child, now); ignoreNotFound(err) != nil {
			return err
		}
		if err := s.deliverAll(ctx, child.District); err != nil {
			return err
		}
	}
	return nil
}
