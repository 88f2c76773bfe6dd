package server

import (
	"context"
	"os"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

// minHeapGrowth is the number of bytes by which [PaceCollector] tries to let a small heap grow between garbage
// collections. The server has a small live heap but allocates a lot, so with Go's default setting it would collect many
// times a second.
const minHeapGrowth = 48 << 20

// PaceCollector makes garbage collection less frequent while the heap is small, which saves CPU time in a server or an
// audit. It adjusts the process's GOGC setting every second until ctx is cancelled, so run it in its own goroutine. It
// returns immediately if the environment variable GOGC is set.
func PaceCollector(ctx context.Context) {
	if os.Getenv("GOGC") != "" {
		return
	}

	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	for {
		// Adjust once before the first tick, because a small audit finishes in less than a second.
		metrics.Read(live)
		debug.SetGCPercent(gcPercent(live[0].Value.Uint64()))

		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

// gcPercent returns the GOGC value that lets a heap with the given number of live bytes grow by minHeapGrowth before
// the next collection. The result is kept between 100 (Go's default) and 400. For example, a live heap of half of
// minHeapGrowth gives 200.
func gcPercent(live uint64) int {
	return int(min(max(100*minHeapGrowth/max(live, 1), 100), 400))
}
