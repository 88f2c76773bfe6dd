package bench

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// sample is one run of one contender.
type sample struct {
	measured  int           // transitions acknowledged while it was measured
	duration  time.Duration // the measure
	total     int           // with those of the warm-up
	latencies []time.Duration
	commits   int64
	rows      int64
	wal       int64
	cpu       time.Duration
}

func (l *sample) rate() float64 { return float64(l.measured) / l.duration.Seconds() }

// quantile of the waits, by nearest rank, in milliseconds.
func (l *sample) quantile(p int) float64 {
	if len(l.latencies) == 0 {
		return 0
	}
	slices.Sort(l.latencies)
	return l.latencies[max(0, (p*len(l.latencies)+99)/100-1)].Seconds() * 1000
}

// runLoad has callers act without pause: a warm-up, in which each acts at least
// once and caches fill, then the measure, which goes on until something was done.
func runLoad(ctx context.Context, callers int, warm, measured time.Duration, act func(caller int) error) (sample, error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var l sample
	var mu sync.Mutex
	var failed error
	var measuring atomic.Bool
	var warmed, counted atomic.Int64 // callers that have acted; acts that count
	var all sync.WaitGroup
	for w := range callers {
		all.Go(func() {
			var waits []time.Duration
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
				if measuring.Load() { // what ends within counts: as much was begun before as ends after
					waits = append(waits, time.Since(from))
					counted.Add(1)
				}
			}
			mu.Lock()
			defer mu.Unlock()
			l.total += total
			l.latencies = append(l.latencies, waits...)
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
		failed = context.Cause(ctx) // it was ended from outside
	}
	return l, failed
}

func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}
