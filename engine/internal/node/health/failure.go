package health

import (
	"context"
	"log/slog"
	"maps"
	"strings"
	"sync"
	"time"
)

// LogRepeatInterval is how often a failure that lasts is logged. The work is retried much more often.
const LogRepeatInterval = 15 * time.Minute

// ReportFailure records the result of background work in a district, or in none for "". It counts a failure in
// [Status], and logs it with the given attributes unless recent shows that it was logged lately. It does nothing if
// ctx has ended.
func (m *Monitor) ReportFailure(
	ctx context.Context, recent *FailureLog, district string, err error, message string, attrs ...any,
) {
	if ctx.Err() != nil { // the work was cut off, so its result says nothing about the node's health
		return
	}

	// A success is recorded too, because it ends a stall.
	m.record(stallKey{work: Background, district: district, source: recent}, 0, err)
	if err == nil {
		return
	}

	if district != "" {
		attrs = append(attrs, "district", district)
	}
	m.failures.Add(1)
	if isNew := recent.add(err); isNew {
		m.log.ErrorContext(ctx, message, append(attrs, "error", err)...)
	}
}

// FailureLog remembers which failures of one piece of background work were logged lately. The zero value
// is ready to use, and it is safe for concurrent use.
type FailureLog struct {
	mu       sync.Mutex
	loggedAt map[string]time.Time // by the text of the failure
}

// add reports whether err holds a failure that was not logged lately, and counts it as logged.
// Joined errors have a line each, in any order.
func (l *FailureLog) add(err error) (isNew bool) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if l.loggedAt == nil {
		l.loggedAt = map[string]time.Time{}
	}
	maps.DeleteFunc(l.loggedAt, func(_ string, at time.Time) bool { return time.Since(at) >= LogRepeatInterval })

	for line := range strings.SplitSeq(err.Error(), "\n") {
		if l.loggedAt[line].IsZero() {
			l.loggedAt[line] = time.Now()
			isNew = true
		}
	}
	return isNew
}

// LogError logs a failure of background work, unless ctx has ended.
func LogError(ctx context.Context, log *slog.Logger, message, district string, err error) {
	if ctx.Err() == nil {
		log.ErrorContext(ctx, message, "district", district, "error", err)
	}
}
