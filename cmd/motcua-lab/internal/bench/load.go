package bench

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// sample is the measurement of one contender in one round.
type sample struct {
	measured  int           // transitions acknowledged during the measurement
	duration  time.Duration // of the measurement
	total     int           // transitions including the warm-up
	catchUp   time.Duration // spent afterwards on the summaries of all those transitions
	latencies []time.Duration
	costs
}

// costs are what some work has cost. Each is 0 if the store does not report it.
type costs struct {
	commits, statements int64
	rows                int64 // inserted or updated
	updates, hotUpdates int64 // of cases
	wal                 int64 // bytes
	cpu                 time.Duration
}

// minus returns the costs without a part of them, such as an earlier reading of the same counters.
func (c costs) minus(b costs) costs {
	return costs{
		c.commits - b.commits, c.statements - b.statements, c.rows - b.rows,
		c.updates - b.updates, c.hotUpdates - b.hotUpdates, c.wal - b.wal, c.cpu - b.cpu,
	}
}

// rate returns the actions per second. The measured ones bear their share of the time for summaries.
func (l *sample) rate() float64 {
	seconds := l.duration.Seconds()
	if l.catchUp > 0 {
		seconds += l.catchUp.Seconds() * float64(l.measured) / float64(l.total)
	}
	return float64(l.measured) / seconds
}

// quantile returns a percentile of the latencies, by nearest rank, in milliseconds.
func (l *sample) quantile(p int) float64 {
	if len(l.latencies) == 0 {
		return 0
	}
	slices.Sort(l.latencies)
	return l.latencies[max(0, (p*len(l.latencies)+99)/100-1)].Seconds() * 1000
}

// runLoad has callers act in a closed loop: for warm, and then for measured. The warm-up is extended until every caller
// has acted, and the measurement until an action has completed in it. An action's error or the end of ctx stops both.
// An action's error is returned, but the end of ctx is an error of its own only if nothing has been measured by then.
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

	// A caller's first action can be much slower than the rest, as when it must connect, so the warm-up waits for it.
	sleep(ctx, warm)
	awaitCount(ctx, &load.warmedCallers, int64(callers))

	load.isMeasuring.Store(true)
	began := time.Now()
	sleep(ctx, measured)
	// An action may outlast the whole measurement. Without this wait there would be no latency, and a rate of 0.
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
		return sample{}, context.Cause(ctx) // ctx was cancelled from outside before any action was measured
	}
	return result, nil
}

// loadState is what the callers of a load share with runLoad.
type loadState struct {
	isMeasuring     atomic.Bool
	warmedCallers   atomic.Int64 // those that have completed an action
	measuredActions atomic.Int64
}

// runCaller acts until ctx ends or an action fails. In both cases it returns the caller's total and latencies.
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
		if s.isMeasuring.Load() { // an action counts when it ends, so the two edges cancel out
			own.latencies = append(own.latencies, time.Since(began))
			s.measuredActions.Add(1)
		}
	}
	return own, nil
}

// awaitCount polls until a counter has reached least, or ctx has ended.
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
