package node

import (
	"context"
	"maps"
	"strings"
	"sync"
	"time"
)

// logRepeatInterval is how often a failure that lasts is logged. The work is retried much more often.
const logRepeatInterval = 15 * time.Minute

// reportFailure records the result of background work in a district, or in none for "". It counts a failure in
// [Status], and logs it with the given attributes unless recent shows that it was logged lately. It does nothing if
// ctx has ended.
func (n *Node) reportFailure(ctx context.Context, recent *failureLog, district string, err error, message string, attrs ...any) {
	if ctx.Err() != nil {
		return
	}
	if n.stalls.record(stallKey{Background, district, recent}, 0, err); err == nil {
		return
	}
	if district != "" {
		attrs = append(attrs, "district", district)
	}
	n.status.failures.Add(1)
	if recent.add(err) {
		n.Log.ErrorContext(ctx, message, append(attrs, "error", err)...)
	}
}

// failureLog remembers which failures of one piece of background work were logged lately. The zero value
// is ready to use, and it is safe for concurrent use.
type failureLog struct {
	mu       sync.Mutex
	loggedAt map[string]time.Time // by the text of the failure
}

// add reports whether err holds a failure that was not logged lately, and counts it as logged.
// Joined errors have a line each, in any order.
func (l *failureLog) add(err error) (isNew bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.loggedAt == nil {
		l.loggedAt = map[string]time.Time{}
	}
	maps.DeleteFunc(l.loggedAt, func(_ string, at time.Time) bool { return time.Since(at) >= logRepeatInterval })
	for line := range strings.SplitSeq(err.Error(), "\n") {
		if l.loggedAt[line].IsZero() {
			l.loggedAt[line], isNew = time.Now(), true
		}
	}
	return isNew
}
