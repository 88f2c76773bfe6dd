package subscription

import (
	"runtime"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/motcua/motcua/engine/internal/lib/concurrent"
)

func TestHandlerPoolRunsQuickTasksSequentially(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var p handlerPool
		var running, done atomic.Int32
		for i := range int32(100) {
			p.add(func() {
				if running.Add(1) > 1 || done.Load() != i {
					t.Errorf("task %d ran out of turn", i)
				}
				time.Sleep(maxQueueDelay / 200)
				running.Add(-1)
				done.Add(1)
			})
		}
		time.Sleep(maxQueueDelay)
		if done.Load() != 100 {
			t.Errorf("%d tasks are done", done.Load())
		}
	})
}

func TestHandlerPoolStartsMoreTasksWhenOthersHang(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var p handlerPool
		var begun atomic.Int32
		release := make(chan struct{})
		defer close(release)
		for range 3 * maxHandlers {
			p.add(func() { begun.Add(1); <-release })
		}
		for _, step := range []struct {
			after time.Duration
			begun int32
		}{
			{0, 1},
			{maxQueueDelay, maxHandlers},
			{concurrent.Timeout - 2*maxQueueDelay, maxHandlers},
			{4 * maxQueueDelay, 2 * maxHandlers},
			{concurrent.Timeout + 2*maxQueueDelay, 3 * maxHandlers},
		} {
			time.Sleep(step.after)
			if synctest.Wait(); begun.Load() != step.begun {
				t.Fatalf("after another %s, %d tasks have begun, want %d", step.after, begun.Load(), step.begun)
			}
		}
	})
}

func TestHandlerPoolSurvivesGoexitInTask(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var p handlerPool
		for range 2 * maxHandlers {
			p.add(runtime.Goexit)
		}
		done := make(chan struct{})
		p.add(func() { close(done) })
		<-done // synctest reports a deadlock if nothing can close it
	})
}

func TestPacerDelaysWakeUpsThatArriveWithinMinimumPause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var p pacer
		var delays []time.Duration
		for _, after := range []time.Duration{0, wakePause / 5, wakePause / 5, 3 * wakePause / 5, 2 * wakePause} {
			time.Sleep(after)
			delays = append(delays, p.delay())
		}
		if want := []time.Duration{0, 4 * wakePause / 5, 3 * wakePause / 5, wakePause, 0}; !slices.Equal(delays, want) {
			t.Errorf("the delays are %v, want %v", delays, want)
		}
	})
}
