package engine

import (
	"context"
	"errors"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/errmap"
)

// Run does the background work of all districts until ctx ends. It fires timers, opens and joins child cases, records
// planned district files, applies register changes to open cases, writes summaries, runs the jobs of Config.Plugins
// and calls the handlers of [Engine.On] and [Engine.Work]. It returns nil once all its work has stopped.
//
// Engines that share a store divide the districts by leases, and take over from a dead engine
// once its leases have run out. An error in one district or case is logged and stops no other, and
// no district waits for one that is slow. While an error lasts, it is logged again every quarter of
// an hour.
func (e *Engine) Run(ctx context.Context) error {
	var background sync.WaitGroup
	defer background.Wait()
	background.Go(func() { e.core.Node.Clock.Watch(ctx, e.poll) })

	e.core.Node.Scheduler.Run(ctx, e.poll)
	return nil
}

// RunOnce does the work of [Engine.Run] once, until nothing is left. A timer takes effect at its own time, however late
// RunOnce is called, but a message between cases, such as a child's ending, normally does so when it is delivered.
// RunOnce continues after an error and returns all errors together.
func (e *Engine) RunOnce(ctx context.Context) error {
	if _, err := e.core.Node.Clock.Now(ctx); err != nil {
		return errmap.Wrap(err)
	}
	return e.runOnce(ctx, 0)
}

// runOnce works until nothing is left. Summaries may be left as old as summaryLag. A failure that several
// steps meet, such as a district that does not answer, is reported once.
func (e *Engine) runOnce(ctx context.Context, summaryLag time.Duration) error {
	var failures []error
	for _, err := range e.core.Node.Scheduler.RunOnce(ctx, summaryLag) {
		err = errmap.Wrap(err)
		isRepeat := slices.ContainsFunc(failures, func(seen error) bool { return seen.Error() == err.Error() })
		if !isRepeat {
			failures = append(failures, err)
		}
	}
	return errors.Join(failures...)
}

// Advance moves a virtual clock forward to a time, records the district files that are planned up to then, and does
// all the work that is due by then. Handlers get what was committed before the clock moves.
//
// If the engine has handlers or webhooks, Advance stops at each timer and each retry of a parked
// case, so that handlers run at the same times as on a real clock. After 100 retries, each wait for
// the next is at least twice as long as the last, so that a handler that always fails does not make
// a long jump slow.
//
// It leaves summaries to [Engine.RunOnce] or [Engine.Run]; until then, queries compute what the summaries lack. It
// returns ErrInvalid for a store without a virtual clock.
func (e *Engine) Advance(ctx context.Context, to time.Time) error {
	// An error does not keep the clock from moving: every path ends with the jump.
	if err := e.core.RunSubscriptions(ctx); err != nil {
		return errors.Join(err, e.jump(ctx, to))
	}

	var err error
	if e.core.Districts.IsVirtual {
		// A plan that fails is not tried again at once. If it failed in nextHandledTimer, its error would be lost.
		_, planErr := e.core.Districts.ApplyDuePlans(ctx)
		err = errors.Join(planErr, e.advanceThroughStops(ctx, to))
	}
	return errors.Join(err, e.jump(ctx, to))
}

// exactRetryStops is how often one Advance stops at the exact time of a retry.
const exactRetryStops = 100

// anySummaryLag, as the summaryLag of runOnce, leaves the summaries as they are.
const anySummaryLag time.Duration = math.MaxInt64

// advanceThroughStops moves a virtual clock from one timer or retry to the next, while they are before end. It stops at
// timers only if a subscription heeds them.
func (e *Engine) advanceThroughStops(ctx context.Context, end time.Time) error {
	var (
		retryStops   int
		minRetryWait time.Duration
	)
	for {
		now, err := e.Now(ctx)
		if err != nil {
			return err
		}
		allParked, err := e.ownParked(ctx)
		if err != nil {
			return err
		}

		// Find the next retry. One that is due already needs no move of the clock.
		stop := end
		for _, parked := range allParked {
			retryAt := calendar.Later(parked.Next, now.Add(minRetryWait))
			if parked.Next.After(now) && retryAt.Before(stop) {
				stop = retryAt
			}
		}

		// Only a timer after now is a stop. Jumping to any other would not move the clock, and the loop might never
		// end.
		timer, err := e.nextHandledTimer(ctx)
		if err != nil {
			return err
		}
		switch {
		case timer.After(now) && timer.Before(stop): // timer is zero if there is none to stop at
			stop = timer
		case stop.Equal(end): // no stop is left before end, and the caller makes the last jump
			return nil
		default:
			// The stop is a retry. A handler that always fails must not make a long jump slow.
			retryStops++
			if retryStops >= exactRetryStops {
				minRetryWait = 2 * stop.Sub(now)
			}
		}

		if err := e.jump(ctx, stop); err != nil {
			return err
		}
	}
}

// nextHandledTimer does the work that is due, and returns when the next timer may be. It returns zero if there is
// none, or no handler to see it.
func (e *Engine) nextHandledTimer(ctx context.Context) (time.Time, error) {
	for _, sub := range e.core.Node.Subscriptions.All() {
		if !sub.IgnoresTimers {
			_ = e.runOnce(ctx, anySummaryLag) // the last jump meets the error again
			next, err := e.core.Node.Scheduler.NextTimer(ctx)
			return next, errmap.Wrap(err)
		}
	}
	return time.Time{}, nil
}

// jump moves a virtual clock straight to a time, and does the work that is due by then. A planned district file that
// cannot be recorded is reported, but does not stop the clock.
func (e *Engine) jump(ctx context.Context, to time.Time) error {
	_, planErr := e.core.Districts.ApplyPlans(ctx, to)
	if err := e.core.Store.Advance(ctx, calendar.Truncate(to)); err != nil {
		return errmap.Wrap(err)
	}
	return errors.Join(planErr, e.runOnce(ctx, anySummaryLag))
}
