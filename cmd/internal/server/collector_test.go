package server

import (
	"context"
	"runtime/debug"
	"testing"
)

// A large heap gets Go's default, so that pacing costs no more than minHeapGrowth.
func TestGCPercentIsRaisedOnlyForSmallHeap(t *testing.T) {
	for live, want := range map[uint64]int{0: 400, 8 << 20: 400, 24 << 20: 200, 48 << 20: 100, 1 << 30: 100} {
		if got := gcPercent(live); got != want {
			t.Errorf("%d bytes: GOGC %d, want %d", live, got, want)
		}
	}
}

func TestPaceCollectorSetsGCPercentBeforeFirstTick(t *testing.T) {
	const unpaced = 99 // less than any result of gcPercent
	t.Setenv("GOGC", "")
	original := debug.SetGCPercent(unpaced)

	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	PaceCollector(ctx)

	if debug.SetGCPercent(original) == unpaced {
		t.Error("the collector was not adjusted before the first tick")
	}
}
