package health

import (
	"errors"
	"time"

	"github.com/motcua/motcua/engine/internal/concurrent"
)

// awaited is background work that should end.
type awaited struct {
	district string
	position int64 // of the log, which the district's readers must pass
	began    time.Time
	err      error // says what it is
}

var errReadersBehind = errors.New("messages between cases, or summaries, are behind the log")

// AwaitReaders records that the readers of a district have reached a position of its log, short of its end. They lag
// until they pass that end, however far the log has grown by then.
func (m *Monitor) AwaitReaders(district string, reached, end int64) {
	if old, ok := m.awaited.Load(district); ok && reached < old.(*awaited).position {
		return // the earlier lag goes on
	}
	m.awaited.Store(district, &awaited{district: district, position: end, began: time.Now(), err: errReadersBehind})
}

// EndReadersLag records that the readers of a district have nothing left to do.
func (m *Monitor) EndReadersLag(district string) { m.awaited.Delete(district) }

// AwaitCall records that a call of a job is in progress, until end is called. unfinished is the error of its lag.
func (m *Monitor) AwaitCall(unfinished error) (end func()) {
	call := &awaited{began: time.Now(), err: unfinished}
	m.awaited.Store(call, call)
	return func() { m.awaited.Delete(call) }
}

// Lags returns the readers and the calls that have been awaited for more than a second. It asks no store.
func (m *Monitor) Lags() []Stall {
	now := m.localNow()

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
