package subscription

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/lib/concurrent"
	"github.com/motcua/motcua/engine/internal/runtime/cursor"
	"github.com/motcua/motcua/engine/internal/runtime/health"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// subscriber tracks the progress of one subscription through one district's log of entries. It delivers the entries in
// sessions. A session is one period during which this node holds the lease for the subscription and district.
//
// Sessions run separately from the scheduler and from other subscribers, so a slow handler delays neither timers nor
// other subscriptions.
type subscriber struct {
	sub      *Subscription
	district string

	// This mutex is held during a session, and guards subscriber.reader. The counter below it is the number of
	// goroutines blocked on the mutex.
	working sync.Mutex
	waiting atomic.Int32
	reader  *cursor.Reader

	wakeup     concurrent.Signal
	isRunning  atomic.Bool // [Dispatcher.Run] has a goroutine for this subscriber
	holdsLease atomic.Bool // a session of this node is delivering entries
	failures   health.FailureLog
	// awaitsEpoch is set while delivery is blocked because the notice of an epoch has not reached the handler.
	awaitsEpoch atomic.Bool

	mu         sync.Mutex
	logEnd     int64     // the highest known position in the log
	nextTry    time.Time // the earliest time at which a retry is due, or zero
	lastLoss   int64     // the time of the latest epoch to announce, in Unix microseconds
	lossQueued int64     // the time of the latest epoch already queued; see epochCursorPrefix
}

// wantsRecord reports whether the subscription wants the journal entry in a stored log record. It returns true if the
// record cannot be decoded, so that the delivery fails visibly instead of being skipped.
func (s *Subscription) wantsRecord(rec store.Record) bool {
	if s.Wants == nil {
		return true
	}
	e, err := record.DecodeEntry(rec)
	if err != nil {
		return true
	}
	return s.Wants(&e)
}

// observe records that the district's log extends at least to the given position.
func (s *subscriber) observe(position int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.logEnd = max(s.logEnd, position)
}

// knownLogEnd returns the highest known position in the district's log. It does not read the store.
func (s *subscriber) knownLogEnd() int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.logEnd
}

// noteCursors updates the subscriber's in-memory progress from its stored cursors, which another node may have
// advanced. The map holds all the district's cursors, keyed by name.
func (s *subscriber) noteCursors(cursors map[string]int64) {
	s.noteEpochCursor(cursors[epochCursorPrefix+s.sub.Name])
	s.reader.Progress.AdvanceTo(cursors[s.reader.Name()])
	s.reader.Progress.SetSaved(cursors[s.reader.Name()])
}

// retryBy makes sure that the subscriber checks for due retries no later than the given time.
func (s *subscriber) retryBy(at time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.nextTry = calendar.Earliest(s.nextTry, at)
}

// isRetryDue reports whether the time has come to retry at least one failed or postponed delivery.
func (s *subscriber) isRetryDue(now time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.isRetryDueLocked(now)
}

// clearDueRetry reports whether the time has come to retry a failed or postponed delivery. If so, it clears the
// scheduled time. The subscriber keeps only one such time for all cases, so the caller must then call retryBy for each
// case that still needs a retry.
func (s *subscriber) clearDueRetry(now time.Time) (wasDue bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.isRetryDueLocked(now) {
		return false
	}
	s.nextTry = time.Time{}
	return true
}

func (s *subscriber) isRetryDueLocked(now time.Time) bool {
	return !s.nextTry.IsZero() && !s.nextTry.After(now)
}

// hasWork reports whether the subscriber has anything to do. It does not read the store. The work may be unread
// entries, progress to save, a retry that is due, or telling the handler that the database may have lost data.
//
// If a notice of data loss is waiting for a retry, unread entries and unsaved progress do not count, because the
// handler must get that notice first.
func (s *subscriber) hasWork(now time.Time) bool {
	isBehind := s.reader.Progress.IsBehind(s.knownLogEnd()) || s.reader.Progress.NeedsSave()
	if isBehind && !s.awaitsEpoch.Load() {
		return true
	}
	return s.isRetryDue(now) || s.hasNewEpoch()
}
