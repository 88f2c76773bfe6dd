package bench

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// A slow start is not measured, and an action counts when it ends, so the edges do not distort the rate.
func TestRunLoadExcludesSlowStartFromMeasuredRateAndLatency(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const callers, each = 8, 40 * time.Millisecond
		var first [callers]atomic.Bool
		l, err := runLoad(t.Context(), callers, 0, 400*time.Millisecond, func(w int) error {
			if !first[w].Swap(true) {
				time.Sleep(300*time.Millisecond + 500*time.Microsecond) // avoids ending exactly when the measurement starts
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

// Of 1,000 transitions, 800 were measured in one second. Each summary takes 0.75 ms, so those 800 are charged 0.6
// seconds, however many cases they changed. The rate is therefore 800 in 1.6 seconds.
func TestTransitionRatePaysForOneSummaryWithEachTransition(t *testing.T) {
	for changed, spent := range map[int]time.Duration{1000: 750 * time.Millisecond, 400: 300 * time.Millisecond} {
		round := sample{measured: 800, total: 1000, duration: time.Second}
		round.chargeSummaries(spent, changed)
		if got := round.rate(); got != 500 {
			t.Errorf("%d changed cases: %v transitions a second, want 500", changed, got)
		}
	}
}

func TestRunLoadMeasuresActionLongerThanMeasurementWindow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, err := runLoad(t.Context(), 1, 0, time.Millisecond, func(int) error { time.Sleep(50 * time.Millisecond); return nil })
		if err != nil || l.measured != 1 || l.duration < 49*time.Millisecond || l.duration > 51*time.Millisecond {
			t.Errorf("%d done in %s: %v", l.measured, l.duration, err)
		}
	})
}

func TestRunLoadEndsWithItsContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := runLoad(ctx, 2, time.Minute, time.Minute, func(int) error { return nil }); !errors.Is(err, context.Canceled) {
		t.Errorf("runLoad after cancelling: %v; want context.Canceled", err)
	}
}
