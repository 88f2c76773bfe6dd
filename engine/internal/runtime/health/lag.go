package health

import (
	"errors"
	"time"

	"github.com/motcua/motcua/engine/internal/lib/concurrent"
)

// awaited describes unfinished background work, which [Monitor.Lags] reports if it takes too long. The work is either a
// district's log that has not been fully processed, or a running call of a periodic job.
type awaited struct {
	district string
	position int64 // for a log, the position up to which it must be processed
	began    time.Time
	err      error // describes the work, for the report
}

var errReadersBehind = errors.New("messages between cases, or summaries, are behind the log")

// AwaitReaders records that background work is behind in a district's log, so that [Monitor.Lags] can report a long
// delay. Pass the position that the work has reached, and the log's last position.
//
// For example, a call with 90 and 100 starts timing how long the work takes to reach 100. Later calls are ignored until
// it gets there, and the next call then restarts the timing. A busy district that keeps up therefore shows no growing
// delay.
func (m *Monitor) AwaitReaders(district string, reached, end int64) {
	if old, ok := m.awaited.Load(district); ok && reached < old.(*awaited).position {
		return // the earlier target has not been reached, so keep its start time
	}
	m.awaited.Store(district, &awaited{district: district, position: end, began: time.Now(), err: errReadersBehind})
}

// EndReadersLag records that background work has caught up with a district's log, so that [Monitor.Lags] no longer
// reports the district.
func (m *Monitor) EndReadersLag(district string) { m.awaited.Delete(district) }

// AwaitCall records that a background job has started, so that [Monitor.Lags] can report the job if it runs for too
// long. unfinished is the error to show in that report. Call the returned function when the job returns.
func (m *Monitor) AwaitCall(unfinished error) (end func()) {
	call := &awaited{began: time.Now(), err: unfinished}
	m.awaited.Store(call, call)
	return func() { m.awaited.Delete(call) }
}

// Lags returns the background work that has been unfinished for more than a second. That covers the district logs
// recorded by [Monitor.AwaitReaders], and the job calls recorded by [Monitor.AwaitCall]. It does not access the store.
func (m *Monitor) Lags() []Stall {
	now := m.LocalNow()

	var lags []Stall
	for _, value := range m.awaited.Range {
		work := value.(*awaited)
		age := time.Since(work.began)
		if age <= concurrent.Timeout {
			continue
		}
		lag := Stall{Work: Lagging, District: work.district, Since: now.Add(-age), Last: now, Err: work.err}
		lags = append(lags, lag)
	}
	return lags
}
