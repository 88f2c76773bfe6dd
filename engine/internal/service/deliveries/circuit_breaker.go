package deliveries

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/lib/backoff"
	"github.com/motcua/motcua/engine/internal/runtime/subscription"
	"github.com/motcua/motcua/engine/internal/storage/kv"
)

const (
	// An unreachable destination is first paused for firstPause. The pause doubles after each further failure, up to
	// lastPause.
	firstPause = 5 * time.Second
	lastPause  = 10 * time.Minute
	// maxRetryAfter is the longest pause that a destination can ask for.
	maxRetryAfter = time.Hour
	// pauseMemory is how long the failures are remembered after a pause has ended, if no message has been tried since.
	pauseMemory = 2 * time.Hour
	// pauseRefresh is how long a pause that another engine has set may go unnoticed. It is also the timeout for reading
	// or writing a pause, so that a database host that is down does not hold up the deliveries of other districts.
	pauseRefresh = time.Second
)

// Pause is the state of an open circuit breaker: a destination, such as a webhook, is unreachable, and gets no messages
// for a while. It is stored in the table kv.Pause until the destination responds again. The zero value means that there
// is no pause.
type Pause struct {
	// Since is when the destination first failed.
	Since time.Time
	// Until is when the destination may be tried again.
	Until time.Time
	// Failures counts the consecutive failures. It is 0 if there is no pause.
	Failures int
	// IsStopped means that the pause lasts until [Service.Retry] ends it; see [ErrStopped].
	IsStopped bool `json:",omitempty"`
	subscription.Reason
}

// ErrStopped, as the cause of an *errs.UnreachableError, stops all deliveries to a destination until [Service.Retry] is
// called. The messages are kept.
var ErrStopped = i18n.NewError("the receiver answered 410 Gone, so nothing more is sent to it")

// Stopped returns the set of the names of the destinations that were stopped by [ErrStopped].
func (svc *Service) Stopped(ctx context.Context) (map[string]bool, error) {
	pauses, err := kv.All[Pause](ctx, svc.districts.Store, kv.Pause, kv.WholeStore)
	stopped := map[string]bool{}
	for _, item := range pauses {
		stopped[item.Name] = item.Value.IsStopped
	}
	return stopped, err
}

// IsCurrent reports whether a destination whose deliveries were paused should still be regarded as failing. It is true
// until pauseMemory has elapsed since the end of the pause. It is false for the zero Pause.
func (p Pause) IsCurrent(now time.Time) bool { return now.Before(p.Until.Add(pauseMemory)) }

// destination is this engine's circuit breaker for one receiver of messages, such as a webhook.
type destination struct {
	probe chan struct{} // a semaphore, so that only one message is tried after a pause

	mu     sync.Mutex
	pause  Pause
	readAt time.Time // when pause was last read from the store, by the system clock
}

// Send delivers one message through the circuit breaker of the named destination. It calls send unless the destination
// is paused. A handler of a [subscription.Subscription] can return the result unchanged:
//
//   - nil if the message was accepted;
//   - a *subscription.PostponedError if the destination was already paused, or if send returned an
//     *errs.UnreachableError, which pauses it;
//   - an error that matches subscription.ErrRejected if send returned an *errs.RejectedError;
//   - otherwise the error from send, ctx or the clock, which affects only this attempt.
func (svc *Service) Send(ctx context.Context, name string, send func() error) error {
	dest := svc.destinationNamed(name)
	pause := svc.pauseOf(ctx, name, dest)

	// After a failure, one message at a time probes the destination, and the others wait for its result.
	if pause.Failures > 0 {
		select {
		case dest.probe <- struct{}{}:
		case <-ctx.Done():
			return ctx.Err()
		}
		release := sync.OnceFunc(func() { <-dest.probe })
		defer release()
		stopWatching := context.AfterFunc(ctx, release) // release on cancellation too, because send may never return
		defer stopWatching()

		now, err := svc.districts.Now(ctx)
		if err != nil {
			return err
		}
		pause = svc.pauseOf(ctx, name, dest) // the probe before this one may have extended or ended the pause
		if pause.IsStopped {                 // no time ends the pause, so the message is merely postponed again then
			pause.Until = now.Add(maxRetryAfter)
		}
		if pause.Until.After(now) {
			return &subscription.PostponedError{Until: pause.Until, Reason: pause.Reason}
		}
		if pause.Failures == 0 { // the destination has answered, so the other messages need not wait for this one
			release()
		}
	}

	// If ctx was cancelled, the failure says nothing about the destination, so it causes no pause. If ctx timed out,
	// the destination is paused. Storing that pause needs a context that has not ended.
	err := send()
	unreachable, isUnreachable := errors.AsType[*errs.UnreachableError](err)
	if isUnreachable && !errors.Is(ctx.Err(), context.Canceled) {
		return svc.pause(context.WithoutCancel(ctx), name, dest, unreachable.RetryAfter, err)
	}

	// Any other outcome of a probe ends the pause, because a rejection or another error concerns this message and not
	// the destination. If ctx has ended, the probe may have been cut short, so the pause stays.
	if pause.Failures > 0 && ctx.Err() == nil {
		dest.mu.Lock()
		svc.setPause(ctx, name, dest, Pause{})
		dest.mu.Unlock()
	}

	if _, isRejected := errors.AsType[*errs.RejectedError](err); isRejected {
		return rejection{err}
	}
	return err
}

// destinationNamed returns the circuit breaker for the named destination, creating it on first use.
func (svc *Service) destinationNamed(name string) *destination {
	known, ok := svc.destinations.Load(name)
	if !ok {
		known, _ = svc.destinations.LoadOrStore(name, &destination{probe: make(chan struct{}, 1)})
	}
	return known.(*destination)
}

// RetryRejectedEpoch stops a receiver from skipping an epoch event, which announces that the database was restored from
// a backup. The event tells the receiver to discard the entries that were lost. Without it, the receiver could mistake
// new entries for the lost ones.
//
// Pass the error from an attempt to deliver d. If the receiver rejected an epoch event, the result is an
// *errs.UnreachableError, which pauses all deliveries to that receiver. Otherwise the error is returned unchanged.
func RetryRejectedEpoch(d subscription.Delivery, err error) error {
	rejected, isRejected := errors.AsType[*errs.RejectedError](err)
	if !isRejected || d.Epoch == nil {
		return err
	}
	reason := i18n.NewError("the receiver rejected the event district.epoch, and gets no other events until it accepts this one: %v", rejected.Text())
	return &errs.UnreachableError{Err: reason}
}

// rejection wraps an error so that it matches subscription.ErrRejected, without changing its message.
type rejection struct{ error }

func (r rejection) Unwrap() []error { return []error{subscription.ErrRejected, r.error} }

// pauseOf returns the state of a destination's circuit breaker, which pauses deliveries after failures. All engines
// share this state through the store. If the store cannot be read, pauseOf returns the last state that this engine
// knew.
func (svc *Service) pauseOf(ctx context.Context, name string, dest *destination) Pause {
	dest.mu.Lock()
	defer dest.mu.Unlock()

	// Use the cached state only if it shows no pause. Another engine may have ended a pause, and a cached copy would
	// then delay messages needlessly. With a virtual clock, as in tests, always read the store.
	mayUseCache := !svc.districts.IsVirtual && dest.pause.Failures <= 0
	if mayUseCache && time.Since(dest.readAt) < pauseRefresh {
		return dest.pause
	}

	ctx, cancel := context.WithTimeout(ctx, pauseRefresh)
	defer cancel()
	if stored, _, err := kv.Get[Pause](ctx, svc.districts.Store, kv.Pause, kv.WholeStore, name); err == nil {
		dest.pause = stored
	}
	dest.readAt = time.Now()
	return dest.pause
}

// pause records a failed delivery, and stops further deliveries to the destination for a while, with exponential
// backoff. The retryAfter parameter is the delay that the destination asked for, or 0.
//
// It returns a *subscription.PostponedError that says when to retry. If the clock cannot be read, it sets no pause and
// returns the delivery's own error.
func (svc *Service) pause(
	ctx context.Context, name string, dest *destination, retryAfter time.Duration, failure error,
) error {
	now, err := svc.districts.Now(ctx)
	if err != nil { // no pause can be set without the time, and the failed delivery is the error that matters
		return failure
	}

	dest.mu.Lock()
	defer dest.mu.Unlock()

	pause := dest.pause
	if !pause.IsCurrent(now) { // a first failure, or one long after the last, begins with the shortest pause
		pause = Pause{Since: now}
	}
	// A message that was already under way may fail during the pause. That does not count as a further failure.
	if isPaused := pause.Until.After(now); !isPaused {
		pause.Failures++
		pause.Until = now.Add(backoff.Delay(firstPause, lastPause, pause.Failures))
	}
	// The destination may ask for a longer pause. The limit keeps a wrong value from stopping deliveries for days.
	pause.Until = calendar.Later(pause.Until, now.Add(min(retryAfter, maxRetryAfter)))
	if !pause.IsStopped {
		pause.Reason = subscription.ReasonOf(failure)
		pause.IsStopped = errors.Is(failure, ErrStopped)
	}

	svc.setPause(ctx, name, dest, pause)
	return &subscription.PostponedError{Until: pause.Until, Reason: pause.Reason, Err: failure}
}

// setPause saves the state of a destination's circuit breaker, in dest and in the store. The zero Pause ends a pause.
// The caller must hold dest.mu.
//
// Store errors are ignored. At worst, messages are tried more often, and each case's deliveries still have their own
// backoff.
func (svc *Service) setPause(ctx context.Context, name string, dest *destination, pause Pause) {
	ctx, cancel := context.WithTimeout(ctx, pauseRefresh)
	defer cancel()

	dest.pause = pause
	item := kv.Pause.Deletion(name)
	if pause.Failures > 0 {
		item = kv.Pause.JSON(name, pause)
	}
	_ = kv.Write(ctx, svc.districts.Store, kv.WholeStore, item)
}
