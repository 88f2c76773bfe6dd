package subscription

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/node/cursor"
	"github.com/motcua/motcua/engine/internal/node/health"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// subscriber is the reader of one subscription in one district. It works in sessions, apart from the
// scheduler, so that a handler holds up neither timers nor other subscriptions.
type subscriber struct {
	sub      *Subscription
	district string

	// working is held during a session, and guards the reader. waiting counts those who want it.
	working sync.Mutex
	waiting atomic.Int32
	reader  *cursor.Reader

	wakeup    concurrent.Signal
	isRunning atomic.Bool // [Dispatcher.Run] has a goroutine for it
	failures  health.FailureLog
	// awaitsEpoch is set while a parked epoch holds up the log.
	awaitsEpoch atomic.Bool

	mu         sync.Mutex
	logEnd     int64     // the furthest position that the log is known to have reached
	nextTry    time.Time // when the earliest of its parked cases is due, or zero
	lastLoss   int64     // when the latest epoch that it must announce began, in Unix microseconds
	lossQueued int64     // its cursor of epochs; see epochCursorPrefix
}

// wantsRecord is Wants for a record. An unreadable record counts, so that its case is parked.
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

// observe records that the log has reached a position.
func (s *subscriber) observe(position int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.logEnd = max(s.logEnd, position)
}

// knownLogEnd returns the furthest position that was observed.
func (s *subscriber) knownLogEnd() int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.logEnd
}

// noteCursors records the values of its stored cursors, which are among those of its district.
func (s *subscriber) noteCursors(cursors map[string]int64) {
	s.noteEpochCursor(cursors[epochCursorPrefix+s.sub.Name])
	s.reader.Progress.AdvanceTo(cursors[s.reader.Name()])
	s.reader.Progress.SetSaved(cursors[s.reader.Name()])
}

// retryBy records when a parked case is to be tried again.
func (s *subscriber) retryBy(at time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.nextTry = calendar.Earliest(s.nextTry, at)
}

// isRetryDue reports whether a parked case is to be tried now.
func (s *subscriber) isRetryDue(now time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.isRetryDueLocked(now)
}

// clearDueRetry is isRetryDue, but clears the time of the next try if it has come. That one time stands for all the
// parked cases, so the caller must then call retryBy for each case that stays parked.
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

// hasWork reports whether a session would have something to do. It does not read the store.
func (s *subscriber) hasWork(now time.Time) bool {
	isBehind := s.reader.Progress.IsBehind(s.knownLogEnd()) || s.reader.Progress.NeedsSave()
	if isBehind && !s.awaitsEpoch.Load() {
		return true
	}
	return s.isRetryDue(now) || s.hasNewEpoch()
}
