package server

import (
	"context"
	"os"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

// minHeapGrowth is how many bytes the heap may grow between two garbage collections, however small
// it is. A server keeps little and allocates much, so by default it collects many times a second.
const minHeapGrowth = 48 << 20

// PaceCollector adjusts the garbage collector of the process to a server, or to an audit, until ctx ends. It does
// nothing if GOGC is set.
func PaceCollector(ctx context.Context) {
	if os.Getenv("GOGC") != "" {
		return
	}

	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	for {
		// The first adjustment does not wait for a tick, because the audit of a small city is over by then.
		metrics.Read(live)
		debug.SetGCPercent(gcPercent(live[0].Value.Uint64()))

		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

// gcPercent returns the GOGC for a live heap of so many bytes: from Go's default of 100 up to 400.
func gcPercent(live uint64) int {
	return int(min(max(100*minHeapGrowth/max(live, 1), 100), 400))
}
