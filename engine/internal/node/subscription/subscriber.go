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
	isRunning atomic.Bool // the loop has a goroutine for it
	failures  health.FailureLog
	// awaitsEpoch is set while a parked epoch holds up the log.
	awaitsEpoch atomic.Bool

	mu      sync.Mutex
	logEnd  int64
	nextTry time.Time // the earliest of its parked cases, or zero
	// lastLoss is when the latest epoch that it must announce began, and lossQueued is its cursor of epochs.
	lastLoss, lossQueued int64
}

// wantsRecord is Wants for a record. An unreadable record counts, so that its case is parked.
func (s *Subscription) wantsRecord(rec store.Record) bool {
	if s.Wants == nil {
		return true
	}
	e, err := record.DecodeEntry(rec)
	return err != nil || s.Wants(&e)
}

// observe records that the log has reached a position, and returns the furthest that is known.
func (s *subscriber) observe(position int64) int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.logEnd = max(s.logEnd, position)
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
	s.nextTry = calendar.Sooner(s.nextTry, at)
}

// isRetryDue reports whether a parked case is to be tried now. With clear it then discards when the
// others are, so the caller must call retryBy for each.
func (s *subscriber) isRetryDue(now time.Time, clear bool) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	isDue := !s.nextTry.IsZero() && !s.nextTry.After(now)
	if isDue && clear {
		s.nextTry = time.Time{}
	}
	return isDue
}

func (s *subscriber) hasWork(now time.Time) bool {
	hasEntries := s.reader.Progress.IsBehind(s.observe(0)) || s.reader.Progress.NeedsSave()
	return hasEntries && !s.awaitsEpoch.Load() || s.isRetryDue(now, false) || s.hasNewEpoch()
}
