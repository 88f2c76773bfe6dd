package bench

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// sample is the result of one timed run of a load, such as the engine making transitions for a second.
type sample struct {
	measured  int           // operations completed during the measurement
	duration  time.Duration // length of the measurement
	total     int           // all completed operations, including the warm-up
	catchUp   time.Duration // time spent afterwards on background work for all those operations
	latencies []time.Duration
	costs
}

// costs holds the resources that some work has used. A field is 0 if the store does not report it.
type costs struct {
	commits, statements int64
	rows                int64 // rows inserted or updated
	updates, hotUpdates int64 // updates of case rows, and those among them that wrote to no index
	wal                 int64 // bytes of write-ahead log
	cpu                 time.Duration
}

// minus returns c - b, field by field.
func (c costs) minus(b costs) costs {
	return costs{
		c.commits - b.commits, c.statements - b.statements, c.rows - b.rows,
		c.updates - b.updates, c.hotUpdates - b.hotUpdates, c.wal - b.wal, c.cpu - b.cpu,
	}
}

// chargeSummaries sets l.catchUp to the time for updating one summary for each operation. spent is the time that it
// took to update the summaries of the changed cases.
//
// In an office, a case's transitions are minutes apart, so each causes an update. A benchmark moves many cases twice
// before it updates any summary. For example, if 1,000 transitions changed 800 cases, whose summaries took 0.4 seconds,
// the transitions are charged 0.5 seconds.
func (l *sample) chargeSummaries(spent time.Duration, changed int) {
	l.catchUp = spent * time.Duration(l.total) / time.Duration(changed)
}

// rate returns the number of operations per second. The time includes the measured operations' share of l.catchUp, the
// background work that ran afterwards. For example, if 80 of 100 operations were measured, 80% of l.catchUp is added to
// l.duration.
func (l *sample) rate() float64 {
	seconds := l.duration.Seconds()
	if l.catchUp > 0 {
		seconds += l.catchUp.Seconds() * float64(l.measured) / float64(l.total)
	}
	return float64(l.measured) / seconds
}

// quantile returns the pth percentile of the latencies in milliseconds, by the nearest-rank method, or 0 if there are
// no latencies. It sorts l.latencies.
func (l *sample) quantile(p int) float64 {
	if len(l.latencies) == 0 {
		return 0
	}
	slices.Sort(l.latencies)
	return l.latencies[max(0, (p*len(l.latencies)+99)/100-1)].Seconds() * 1000
}

// runLoad measures the throughput and latency of the act function. It starts the given number of goroutines, called
// callers. Each calls act repeatedly, and passes its own index.
//
// The two durations are the lengths of the warm-up and of the measurement. The warm-up is extended until every caller
// has completed a call. The measurement is extended until at least one call has completed.
//
// If act fails, runLoad stops and returns the error. If ctx ends, runLoad stops early, and returns the context's error
// if nothing has been measured yet.
func runLoad(
	ctx context.Context, callers int, warm, measured time.Duration, act func(caller int) error,
) (sample, error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()

	var (
		load    loadState
		running sync.WaitGroup
		mu      sync.Mutex // guards result and failed while callers run
		result  sample
		failed  error
	)
	for caller := range callers {
		running.Go(func() {
			own, err := load.runCaller(ctx, caller, act)

			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				failed = errors.Join(failed, err)
				stop()
			}
			result.total += own.total
			result.latencies = append(result.latencies, own.latencies...)
		})
	}

	// Wait for every caller's first call, which can be much slower than the rest because it may have to connect.
	sleep(ctx, warm)
	awaitCount(ctx, &load.warmedCallers, int64(callers))

	load.isMeasuring.Store(true)
	began := time.Now()
	sleep(ctx, measured)
	// Wait for at least one call, which may take longer than the whole measurement. Otherwise the rate would be 0 and
	// there would be no latency.
	awaitCount(ctx, &load.measuredActions, 1)
	result.duration = time.Since(began)
	load.isMeasuring.Store(false)

	stop()
	running.Wait()
	if failed != nil {
		return sample{}, failed
	}
	result.measured = len(result.latencies)
	if result.measured == 0 {
		return sample{}, context.Cause(ctx) // ctx ended before any call was measured
	}
	return result, nil
}

// loadState is the state that runLoad shares with the goroutines that generate the load.
type loadState struct {
	isMeasuring     atomic.Bool
	warmedCallers   atomic.Int64 // the number of goroutines that have completed at least one call
	measuredActions atomic.Int64
}

// runCaller is one goroutine of a load test. It calls act repeatedly until ctx ends or act fails. It returns the number
// of completed calls, and the latencies of those that ended while s.isMeasuring was set. That result is valid even if
// there is an error.
func (s *loadState) runCaller(ctx context.Context, caller int, act func(caller int) error) (own sample, err error) {
	for ctx.Err() == nil {
		began := time.Now()
		if err := act(caller); err != nil {
			return own, err
		}

		own.total++
		if own.total == 1 {
			s.warmedCallers.Add(1)
		}
		// Count a call when it ends, so that partial calls at the start and the end of the measurement cancel out.
		if s.isMeasuring.Load() {
			own.latencies = append(own.latencies, time.Since(began))
			s.measuredActions.Add(1)
		}
	}
	return own, nil
}

// awaitCount blocks until the counter reaches the given minimum, or until ctx ends.
func awaitCount(ctx context.Context, counter *atomic.Int64, least int64) {
	for ctx.Err() == nil && counter.Load() < least {
		sleep(ctx, time.Millisecond)
	}
}

func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}
