package scheduler

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/internal/runtime/health"
)

// Job is a recurring background task, such as sending notifications. [Scheduler.Run] calls it once per poll interval,
// and [Scheduler.RunOnce] calls it too, so a job needs no loop or ticker of its own. The scheduler takes no lease for a
// job, so every process runs its jobs.
type Job struct {
	// Name identifies the job in the server log.
	Name string
	// Do performs the work that is due, and returns when that work is finished. It must be safe for concurrent use,
	// because RunOnce may be called while Run is active.
	//
	// Do returns true if it may have created more work. Run then calls Do again at once, and RunOnce starts again from
	// its first job. The value is ignored if err is not nil.
	//
	// Run counts and logs an error, and RunOnce returns it. An alert is raised if Do keeps failing for 15 minutes, or
	// if one call takes 30 minutes. Do should not return an error from [clock.Clock.Now], because the scheduler already
	// reports those.
	Do func(ctx context.Context) (again bool, err error)

	// BeforeCases makes RunOnce call the job before it processes cases and calls subscription handlers. By default the
	// job is called afterwards, and sees their results.
	BeforeCases bool
	// OncePerPoll makes Run wait for the next poll even if Do returns true. A long queue of slow work then does not
	// look like one call that hangs.
	OncePerPoll bool
	// MaxInterval, if positive, makes Run call the job at least this often, even if the poll interval is longer.
	MaxInterval time.Duration
	// MaxCalls limits the number of concurrent calls that Run makes to Do. The default is 1. With a higher value, a
	// slow call does not delay work that becomes due in the meantime.
	MaxCalls int
}

// AddJob registers a recurring background task. It must be called before [Scheduler.Run] and [Scheduler.RunOnce], and
// is not safe for concurrent use.
func (s *Scheduler) AddJob(job Job) { s.jobs = append(s.jobs, job) }

// allJobs returns the built-in recurring jobs, followed by those registered with [Scheduler.AddJob], in order.
func (s *Scheduler) allJobs() []Job {
	return append([]Job{
		{Name: "probe", Do: s.Directory.Probe, BeforeCases: true},
		{Name: "space", Do: s.Health.ProbeSpace, BeforeCases: true},
		{Name: "attachments", Do: s.Cases.RemoveUnusedUploads},
	}, s.jobs...)
}

// repeat runs a background job immediately, and then once per poll interval, or per job.MaxInterval if that is set and
// shorter. Each run has its own goroutine, and job.MaxCalls limits how many runs overlap. repeat returns when ctx has
// ended and all runs have finished.
func (s *Scheduler) repeat(ctx context.Context, job Job, poll time.Duration) {
	interval := min(poll, cmp.Or(job.MaxInterval, poll))
	ticker := time.NewTicker(interval)
	defer ticker.Stop()

	var calls sync.WaitGroup
	defer calls.Wait()
	var failures health.FailureLog
	unfinished := fmt.Errorf("the job %q has not returned", job.Name)
	slots := make(chan struct{}, max(job.MaxCalls, 1))

	for ctx.Err() == nil {
		slots <- struct{}{}
		calls.Go(func() {
			defer func() { <-slots }()
			// Register the call with the health monitor first, because a call that hangs would never report a failure.
			end := s.Health.AwaitCall(unfinished)
			defer end()

			err := job.doUntilDone(ctx)
			s.Health.ReportFailure(ctx, &failures, "", err, "a background job failed", "job", job.Name)
		})

		select {
		case <-ctx.Done():
		case <-ticker.C:
		}
	}
}

// doUntilDone calls job.Do repeatedly, until it fails or reports that there is no more work, or until ctx ends. If
// job.OncePerPoll is set, Do is called only once.
func (job Job) doUntilDone(ctx context.Context) error {
	for ctx.Err() == nil {
		again, err := job.Do(ctx)
		if err != nil {
			return err
		}
		if !again || job.OncePerPoll {
			return nil
		}
	}
	return nil
}

// RunOnce does all pending background work, and returns when nothing is left. Unlike [Scheduler.Run], it takes no
// leases on districts. The steps are, in order:
//
//   - Call the jobs that set [Job.BeforeCases].
//   - Process the cases, and pass their new journal entries to subscribers.
//   - Call the other jobs.
//
// The summaryLag parameter is how far out of date the stored case summaries may be left. Zero brings them up to date.
//
// A step that fails does not stop the others. RunOnce returns the latest error of each failed step, in order.
func (s *Scheduler) RunOnce(ctx context.Context, summaryLag time.Duration) []error {
	var before, after []Job
	for _, job := range s.allJobs() {
		if job.BeforeCases {
			before = append(before, job)
		} else {
			after = append(after, job)
		}
	}
	// runCases loops by itself until nothing is left, so this step always returns false.
	cases := Job{Do: func(ctx context.Context) (bool, error) { return false, s.runCases(ctx, summaryLag) }}
	steps := slices.Concat(before, []Job{cases}, after)

	errs := make([]error, len(steps))
	for i := 0; i < len(steps); {
		again, err := steps[i].Do(ctx)
		switch {
		case err != nil:
			errs[i] = err
			i++
		case again && ctx.Err() == nil: // start again, because the new work may belong to an earlier step
			i = 0
		default:
			i++
		}
	}
	return slices.DeleteFunc(errs, func(err error) bool { return err == nil })
}
