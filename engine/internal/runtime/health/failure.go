package health

import (
	"context"
	"log/slog"
	"maps"
	"strings"
	"sync"
	"time"
)

// LogRepeatInterval is how often a persistent failure is logged. The failing work is retried much more often.
const LogRepeatInterval = 15 * time.Minute

// ReportFailure records the result of one attempt at a background task. Call it after a success too, with a nil err, to
// clear the task's failing state. The district is "" for a task that concerns no single district. ReportFailure does
// nothing if ctx is done.
//
// A failure is counted in [Status], and is logged with the given message and attributes. Each task passes its own
// [FailureLog], which keeps the same error from being logged on every retry.
func (m *Monitor) ReportFailure(
	ctx context.Context, recent *FailureLog, district string, err error, message string, attrs ...any,
) {
	if ctx.Err() != nil { // the work was cancelled, so its result says nothing about the node's health
		return
	}

	// Record a success too, because it ends a series of failures.
	m.record(stallKey{work: Background, district: district, source: recent}, 0, err)
	if err == nil {
		return
	}

	if district != "" {
		attrs = append(attrs, "district", district)
	}
	m.failures.Add(1)
	if isNew := recent.add(err); isNew {
		m.Log.ErrorContext(ctx, message, append(attrs, "error", err)...)
	}
}

// FailureLog remembers which errors of one background task were logged recently, so that retries do not flood the log.
// The zero value is ready to use. It is safe for concurrent use.
type FailureLog struct {
	mu       sync.Mutex
	loggedAt map[string]time.Time // by line of the error message
}

// add reports whether err should be logged, and notes it as logged. An error should be logged if any line of its
// message has not been logged within LogRepeatInterval. Lines are compared separately because joined errors can come in
// any order.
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

// LogError logs a failure of background work. It logs nothing if ctx is done, because the failure is then probably due
// to the cancellation.
func LogError(ctx context.Context, log *slog.Logger, message, district string, err error) {
	if ctx.Err() == nil {
		log.ErrorContext(ctx, message, "district", district, "error", err)
	}
}
