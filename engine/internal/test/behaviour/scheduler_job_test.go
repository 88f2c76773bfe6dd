package behaviour

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	enginenode "github.com/motcua/motcua/engine/internal/runtime/node"
	"github.com/motcua/motcua/engine/internal/runtime/scheduler"
)

// nodeWithJobs returns a node over an empty store, and its server log.
func nodeWithJobs(jobs ...scheduler.Job) (*enginenode.Node, *bytes.Buffer) {
	logged := new(bytes.Buffer)
	n := enginenode.New(enginenode.Config{
		Store: memory.New(memory.Config{}), Log: slog.New(slog.NewTextHandler(logged, nil)),
		LocalNow: time.Now, Skew: -1, Lease: 5 * time.Second,
	})
	for _, job := range jobs {
		n.Scheduler.AddJob(job)
	}
	return n, logged
}

func runFor(t *testing.T, n *enginenode.Node, poll, duration time.Duration) {
	ctx, cancel := context.WithTimeout(t.Context(), duration)
	defer cancel()
	n.Scheduler.Run(ctx, poll)
}

func TestSchedulerCallsJobsInOrderUntilNoneHasMoreWork(t *testing.T) {
	var calls []string
	job := func(name string, beforeCases bool, repeats int, err error) scheduler.Job {
		return scheduler.Job{Name: name, BeforeCases: beforeCases, Do: func(context.Context) (bool, error) {
			calls, repeats = append(calls, name), repeats-1
			return repeats >= 0, err
		}}
	}
	broken := errors.New("broken")
	n, _ := nodeWithJobs(job("fails", false, 9, broken), job("repeats", false, 1, nil), job("last", false, 0, nil), job("first", true, 0, nil))
	if errs := n.Scheduler.RunOnce(t.Context(), 0); !slices.Equal(errs, []error{broken}) {
		t.Errorf("errors: %v", errs)
	}
	if got, want := strings.Join(calls, " "), "first fails repeats first fails repeats last"; got != want {
		t.Errorf("calls: %s, want %s", got, want)
	}
}

func TestRunCallsEachSchedulerJobAccordingToItsIntervalAndConcurrencyLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var plain, frequent, repeating, hanging, overlapping, queued atomic.Int64
		hang := func(calls *atomic.Int64) func(context.Context) (bool, error) {
			return func(ctx context.Context) (bool, error) {
				calls.Add(1)
				<-ctx.Done()
				return false, ctx.Err()
			}
		}
		n, logged := nodeWithJobs(
			scheduler.Job{Do: hang(&hanging)},
			scheduler.Job{Do: hang(&overlapping), MaxCalls: 3},
			scheduler.Job{Do: func(context.Context) (bool, error) { plain.Add(1); return false, nil }},
			scheduler.Job{Do: func(context.Context) (bool, error) { frequent.Add(1); return false, nil }, MaxInterval: 10 * time.Second},
			scheduler.Job{Do: func(context.Context) (bool, error) { return repeating.Add(1)%2 == 1, nil }},
			scheduler.Job{Do: func(context.Context) (bool, error) { return queued.Add(1) < 99, nil }, OncePerPoll: true},
		)
		runFor(t, n, time.Minute, 4*time.Minute+time.Second)
		got := []int64{hanging.Load(), overlapping.Load(), plain.Load(), frequent.Load(), repeating.Load(), queued.Load()}
		if want := []int64{1, 3, 5, 25, 10, 5}; !slices.Equal(got, want) {
			t.Errorf("calls: %v, want %v", got, want)
		}
		if n.Health.IsRunning() || logged.Len() > 0 {
			t.Errorf("running: %v, log: %s", n.Health.IsRunning(), logged)
		}
	})
}

func TestEveryFailureOfSchedulerJobIsCountedButLoggingIsRateLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, logged := nodeWithJobs(scheduler.Job{Name: "mail", Do: func(context.Context) (bool, error) { return true, errors.New("broken") }})
		runFor(t, n, time.Minute, 20*time.Minute+time.Second)
		if counted, lines := n.Health.Status().Failures, strings.Count(logged.String(), "job=mail error=broken"); counted != 21 || lines != 2 {
			t.Errorf("counted %d times, want 21; logged %d times, want 2:\n%s", counted, lines, logged)
		}
	})
}
