package bench

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// A slow start is no part of the measure, and an act counts in the time in
// which it ends: the rate is that of the store, whatever is under way at
// either edge.
func TestDriveMeasuresTheSteadyRate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const callers, each = 8, 40 * time.Millisecond
		var first [callers]atomic.Bool
		l, err := runLoad(t.Context(), callers, 0, 400*time.Millisecond, func(w int) error {
			if !first[w].Swap(true) {
				time.Sleep(300*time.Millisecond + 500*time.Microsecond) // not as the measure begins
			}
			time.Sleep(each)
			return nil
		})
		if want := callers / each.Seconds(); err != nil || l.rate() != want {
			t.Errorf("%.0f a second, want %.0f; %v", l.rate(), want, err)
		}
		if l.total <= l.measured || l.quantile(99) != 40 || l.quantile(50) != 40 {
			t.Errorf("%d of %d count, p50 %.0f, p99 %.0f", l.measured, l.total, l.quantile(50), l.quantile(99))
		}
	})
}

// What takes longer than the time given is measured all the same.
func TestDriveWaitsForTheFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, err := runLoad(t.Context(), 1, 0, time.Millisecond, func(int) error { time.Sleep(50 * time.Millisecond); return nil })
		if err != nil || l.measured != 1 || l.duration < 49*time.Millisecond || l.duration > 51*time.Millisecond {
			t.Errorf("%d done in %s: %v", l.measured, l.duration, err)
		}
	})
}

func TestDriveEndsWithItsContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := runLoad(ctx, 2, time.Minute, time.Minute, func(int) error { return nil }); !errors.Is(err, context.Canceled) {
		t.Errorf("%v", err)
	}
}
