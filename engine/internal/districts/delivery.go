package districts

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/backoff"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node/subscription"
)

const (
	// An unreachable destination is paused for firstPause, and twice as long after each further failure, up to lastPause.
	firstPause = 5 * time.Second
	lastPause  = 10 * time.Minute
	// maxRetryAfter is the longest pause that a destination can ask for.
	maxRetryAfter = time.Hour
	// pauseMemory is how long a pause is remembered after its end, if no message was tried since.
	pauseMemory = 2 * time.Hour
	// pauseRefresh is how long a pause by another engine may go unnoticed. It also limits each call of the store, so
	// that a host which is down holds up no delivery of other districts.
	pauseRefresh = time.Second
)

// Pause says that a destination is unreachable. The table kv.Pause holds it until the destination has answered again.
// The zero value is no pause.
type Pause struct {
	// Since is when the destination first failed, and Until when it may be tried again.
	Since, Until time.Time
	Failures     int
	subscription.Reason
}

// IsCurrent reports whether the destination failed when it was last tried, and that was not long ago.
func (p Pause) IsCurrent(now time.Time) bool { return now.Before(p.Until.Add(pauseMemory)) }

// destination is what an engine knows of the receiver of some messages.
type destination struct {
	probe chan struct{} // held by the one message that is tried after a pause

	mu     sync.Mutex
	pause  Pause
	readAt time.Time // by the system clock
}

// Send calls send to deliver one message, unless the named destination is paused. Every message that leaves the engine
// passes through it. The result is one that a handler of a [subscription.Subscription] can return:
//
//   - nil if the message was accepted;
//   - a *subscription.PostponedError if the destination is paused, or if send returns an *errs.UnreachableError, which pauses it;
//   - an error that matches subscription.ErrRejected if send returns an *errs.RejectedError;
//   - any other error of send, which concerns only this attempt.
func (svc *Service) Send(ctx context.Context, name string, send func() error) error {
	known, ok := svc.destinations.Load(name)
	if !ok {
		known, _ = svc.destinations.LoadOrStore(name, &destination{probe: make(chan struct{}, 1)})
	}
	d := known.(*destination)
	pause := svc.pauseOf(ctx, name, d)
	if pause.Failures > 0 {
		select {
		case d.probe <- struct{}{}:
		case <-ctx.Done():
			return ctx.Err()
		}
		release := sync.OnceFunc(func() { <-d.probe })
		defer release()
		defer context.AfterFunc(ctx, release)() // send may never return
		now, err := svc.Now(ctx)
		switch pause = svc.pauseOf(ctx, name, d); {
		case err != nil:
			return err
		case pause.Until.After(now):
			return &subscription.PostponedError{Until: pause.Until, Reason: pause.Reason}
		case pause.Failures == 0:
			release()
		}
	}
	err := send()
	if unreachable, ok := errors.AsType[*errs.UnreachableError](err); ok && !errors.Is(ctx.Err(), context.Canceled) {
		return svc.pause(context.WithoutCancel(ctx), name, d, unreachable.RetryAfter, err)
	}
	if pause.Failures > 0 && ctx.Err() == nil {
		d.mu.Lock()
		svc.setPause(ctx, name, d, Pause{})
		d.mu.Unlock()
	}
	if _, ok := errors.AsType[*errs.RejectedError](err); ok {
		return rejection{err}
	}
	return err
}

// InsistOnEpoch returns the result of sending d, but turns the rejection of an epoch into a pause. If later entries
// overtook an epoch, their receiver would drop them when it finally got that epoch.
func InsistOnEpoch(d subscription.Delivery, err error) error {
	if rejected, ok := errors.AsType[*errs.RejectedError](err); ok && d.Epoch != nil {
		return &errs.UnreachableError{Err: i18n.NewError("the receiver must accept the event district.epoch before it gets any other: %v", rejected.Text())}
	}
	return err
}

// rejection makes an error match subscription.ErrRejected, and keeps its text.
type rejection struct{ error }

func (r rejection) Unwrap() []error { return []error{subscription.ErrRejected, r.error} }

// pauseOf returns the pause of a destination. If the store fails, it returns what this engine knew before.
func (svc *Service) pauseOf(ctx context.Context, name string, d *destination) Pause {
	d.mu.Lock()
	defer d.mu.Unlock()
	if svc.IsVirtual || d.pause.Failures > 0 || time.Since(d.readAt) >= pauseRefresh {
		ctx, cancel := context.WithTimeout(ctx, pauseRefresh)
		defer cancel()
		if stored, _, err := kv.Get[Pause](ctx, svc.Store, kv.Pause, kv.WholeStore, name); err == nil {
			d.pause = stored
		}
		d.readAt = time.Now()
	}
	return d.pause
}

// pause pauses a destination after a failure. Messages that were under way together count as one failure.
func (svc *Service) pause(ctx context.Context, name string, d *destination, retryAfter time.Duration, failure error) error {
	now, err := svc.Now(ctx)
	if err != nil {
		return failure
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	p := d.pause
	if !p.IsCurrent(now) {
		p = Pause{Since: now}
	}
	if !p.Until.After(now) {
		p.Failures++
		p.Until = now.Add(backoff.Delay(firstPause, lastPause, p.Failures))
	}
	p.Until = calendar.Later(p.Until, now.Add(min(retryAfter, maxRetryAfter)))
	p.Reason = subscription.ReasonOf(failure)
	svc.setPause(ctx, name, d, p)
	return &subscription.PostponedError{Until: p.Until, Reason: p.Reason, Err: failure}
}

// setPause stores or ends a pause. It needs d.mu. If the store fails, messages are only tried more often, because
// each parked case has a back-off of its own.
func (svc *Service) setPause(ctx context.Context, name string, d *destination, p Pause) {
	ctx, cancel := context.WithTimeout(ctx, pauseRefresh)
	defer cancel()
	item := kv.Pause.Deletion(name)
	if d.pause = p; p.Failures > 0 {
		item = kv.Pause.JSON(name, p)
	}
	_ = kv.Write(ctx, svc.Store, kv.WholeStore, item)
}

// Parked returns the parked cases of a district, or of all districts for "", sorted by district and subscription.
// Its errors are those of [Service.Items].
func (svc *Service) Parked(ctx context.Context, district string) ([]subscription.Parked, error) {
	items, readErr := svc.Items(ctx, kv.Parked, district)
	all, err := subscription.DecodeParked(items)
	return all, cmp.Or(err, readErr)
}

// DeadLetters returns the dead letters of a district, or of all districts for "", sorted by district. Its errors are
// those of [Service.Items].
func (svc *Service) DeadLetters(ctx context.Context, district string) ([]subscription.DeadLetter, error) {
	items, readErr := svc.Items(ctx, kv.DeadLetter, district)
	all, err := subscription.DecodeDeadLetters(items)
	return all, cmp.Or(err, readErr)
}

// Retry ends the pause of a subscription's destination, and makes its parked cases and dead letters due in some logs.
// A case with a dead letter begins again at the rejected entry, so that its entries arrive in order.
func (svc *Service) Retry(ctx context.Context, name string, logs []string) error {
	now, err := svc.Now(ctx)
	if err != nil {
		return err
	}
	if err := kv.Pause.Delete(ctx, svc.Store, kv.WholeStore, name); err != nil {
		return errmap.Wrap(err)
	}
	for _, log := range logs {
		letters, err := svc.DeadLetters(ctx, log)
		for _, l := range letters {
			if l.Subscription == name && err == nil {
				err = kv.Write(ctx, svc.Store, log, subscription.Requeue(name, l.Case, l.Seq, now), kv.DeadLetter.Deletion(l.Name()))
			}
		}
		if err != nil {
			return errmap.Wrap(err)
		}
		if err := svc.Node.Subscriptions.RequestRetry(ctx, log, name); err != nil {
			return errmap.Wrap(err)
		}
	}
	return nil
}
