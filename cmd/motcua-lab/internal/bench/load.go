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

// since returns the costs that have been added since an earlier reading of the same counters.
func (c costs) since(b costs) costs {
	return costs{
		c.commits - b.commits, c.statements - b.statements, c.rows - b.rows,
		c.updates - b.updates, c.hotUpdates - b.hotUpdates, c.wal - b.wal, c.cpu - b.cpu,
	}
}

func (l *sample) rate() float64 { return float64(l.measured) / l.duration.Seconds() }

// quantile returns a percentile of the latencies, by nearest rank, in milliseconds.
func (l *sample) quantile(p int) float64 {
	if len(l.latencies) == 0 {
		return 0
	}
	slices.Sort(l.latencies)
	return l.latencies[max(0, (p*len(l.latencies)+99)/100-1)].Seconds() * 1000
}

// runLoad has callers act in a closed loop. The warm-up lasts until every caller has acted at least once, and the
// measurement until at least one action has completed.
func runLoad(ctx context.Context, callers int, warm, measured time.Duration, act func(caller int) error) (sample, error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var l sample
	var mu sync.Mutex
	var failed error
	var measuring atomic.Bool
	var warmed, counted atomic.Int64 // callers that have acted; measured actions
	var all sync.WaitGroup
	for w := range callers {
		all.Go(func() {
			var latencies []time.Duration
			total := 0
			for ctx.Err() == nil {
				from := time.Now()
				if err := act(w); err != nil {
					mu.Lock()
					failed = errors.Join(failed, err)
					mu.Unlock()
					stop()
					break
				}
				if total++; total == 1 {
					warmed.Add(1)
				}
				if measuring.Load() { // an action counts when it ends, so the two edges cancel out
					latencies = append(latencies, time.Since(from))
					counted.Add(1)
				}
			}
			mu.Lock()
			defer mu.Unlock()
			l.total += total
			l.latencies = append(l.latencies, latencies...)
		})
	}
	for sleep(ctx, warm); ctx.Err() == nil && warmed.Load() < int64(callers); {
		sleep(ctx, time.Millisecond)
	}
	measuring.Store(true)
	from := time.Now()
	for sleep(ctx, measured); ctx.Err() == nil && counted.Load() == 0; {
		sleep(ctx, time.Millisecond)
	}
	l.duration = time.Since(from)
	measuring.Store(false)
	stop()
	all.Wait()
	l.measured = len(l.latencies)
	if failed == nil && l.measured == 0 {
		failed = context.Cause(ctx) // the caller cancelled
	}
	return l, failed
}

func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}
