package engine

import (
	"cmp"
	"context"
	"regexp"
	"slices"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/node/subscription"
	"github.com/motcua/motcua/engine/view"
)

// maxSubscriptionName is the most bytes in the name of a subscription.
const maxSubscriptionName = 64

var subscriptionName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]*$`)

// On subscribes a handler to the entries of all cases in all districts: moves, warnings, overdue
// limits, and also take-backs and corrections, whose Entry.TakesBack names what they undo. An event
// has no personal values or reasons. It is in Config.Language, and names the findings that its entry
// proves. It may be of a confidential case; see Event.IsConfidential.
//
// The name identifies a durable subscription, and has up to 64 letters, digits, dots, hyphens and
// underscores. A new subscription starts with the next commit. An existing one resumes where it
// stopped, so no event is missed while the program is down. Handlers are called by [Engine.Run], [Engine.RunOnce],
// [Engine.Advance] and [Engine.Retry], and must not call the first three. Engines that share a store
// divide the districts of a name among those that have subscribed to it.
//
// Each event is delivered at least once, and those of a case in order. After a crash a case may begin
// again at an earlier event; a repeat has the same Event.ID. Handlers that take more than a few
// milliseconds run for up to 32 cases at a time, except on a virtual clock.
//
// After a restore or a failover, the handler gets an event that has only ID, District, Position and NewEpoch: the
// entries that it has seen after that position of the district's log are lost. No later entry of the district is
// delivered until the handler has accepted that event. It cannot be rejected: an [errs.RejectedError] pauses the
// subscription.
//
// The handler's result decides what happens next:
//
//   - nil accepts the event.
//   - An [errs.UnreachableError] pauses the whole subscription, and parks the cases that have events meanwhile.
//   - An [errs.RejectedError] makes the event a dead letter, which the case shows. The case's later events follow.
//   - Any other error, a panic, or outlasting Config.HandlerTimeout parks only this case.
//
// The event of a parked case is retried with exponential backoff from 5 seconds to an hour, and is never dropped.
// Its later events wait. [Engine.Health] lists parked cases and dead letters, and [Engine.Retry] tries them at
// once. The error's text is stored, and goes as it is to Config.Log and Health, so it must hold no personal data.
//
// No handler is called for a district that awaits approval after a restore; see package backup. Its
// events wait, and are delivered after the approval.
//
// A malformed name is an ErrInvalid, and a name already subscribed on this engine an ErrConflict.
func (e *Engine) On(ctx context.Context, name string, h func(context.Context, view.Event) error) error {
	if err := checkSubscription(name, h == nil); err != nil {
		return err
	}
	// This precedes Subscribe, or else a running engine could deliver a new subscription the logs from their beginning.
	if err := e.core.Node.Subscriptions.Begin(ctx, name); err != nil {
		return errmap.Wrap(err)
	}

	// The event has the names of officers, unlike that of a webhook. Send holds it back while the subscription is
	// paused, and turns the handler's result into a pause or a dead letter.
	deliver := func(ctx context.Context, delivery subscription.Delivery) error {
		event, err := e.core.EventOf(ctx, delivery, true)
		if err != nil {
			return err
		}
		return e.core.Districts.Send(ctx, name, func() error {
			return districts.InsistOnEpoch(delivery, h(ctx, event))
		})
	}

	return e.core.Subscribe(&subscription.Subscription{
		Name:        name,
		WantsEpochs: true,
		Handle: func(ctx context.Context, delivery subscription.Delivery) error {
			return e.core.CallHandler(ctx, name, delivery, func(ctx context.Context) error {
				return deliver(ctx, delivery)
			})
		},
	})
}

func checkSubscription(name string, lacksHandler bool) error {
	switch {
	case len(name) > maxSubscriptionName || !subscriptionName.MatchString(name):
		return errs.New(ErrInvalid, "«%s» is not a valid name", name).
			WithHint("use 1 to 64 letters, digits, dots, hyphens or underscores")
	case lacksHandler:
		return errs.New(ErrInvalid, "«%s» has no handler", name)
	}
	return nil
}

// Retry schedules the parked cases and dead letters of a subscription for an immediate retry and, if there are any,
// lifts its pause on every engine. A case with a dead letter restarts at the rejected event. name is the name given to
// [Engine.On], or the task of [Engine.Work]. Running engines retry within Config.Poll. If this engine is not
// running, it runs its own subscriptions before it returns. It is not an error if there is nothing to retry.
func (e *Engine) Retry(ctx context.Context, name string) error {
	// Unlike ownParked, this fails if a district does not answer, because its cases could not be retried.
	allParked, parkedErr := e.core.Districts.Parked(ctx, "")
	letters, lettersErr := e.core.Districts.DeadLetters(ctx, "")
	if err := cmp.Or(parkedErr, lettersErr); err != nil {
		return errmap.Wrap(err)
	}

	logsBySubscription := map[string][]string{}
	for _, parked := range allParked {
		logsBySubscription[parked.Subscription] = append(logsBySubscription[parked.Subscription], parked.District)
	}
	for _, letter := range letters {
		logsBySubscription[letter.Subscription] = append(logsBySubscription[letter.Subscription], letter.District)
	}

	// The name may be that of a handler, of a task, or of both, so both stored names are tried. Usually one does not
	// exist. Districts.Retry would delete its pause even without logs, so a name with nothing to retry is skipped.
	for _, storedName := range []string{name, taskPrefix + name} {
		logs := logsBySubscription[storedName]
		if len(logs) == 0 {
			continue
		}
		slices.Sort(logs)
		if err := e.core.Districts.Retry(ctx, storedName, slices.Compact(logs)); err != nil {
			return err
		}
	}

	// The subscription may run on other engines, which the announcement makes look for the retries.
	if err := e.core.AnnounceSubscriptions(ctx); err != nil {
		return err
	}
	if e.core.Node.Health.IsRunning() {
		return nil // Run sees the announcement at its next poll
	}
	return e.core.RunSubscriptions(ctx)
}

// ownParked returns the parked cases of this engine's subscriptions, in the districts that answer.
func (e *Engine) ownParked(ctx context.Context) ([]subscription.Parked, error) {
	subscriptions := e.core.Node.Subscriptions.All()
	if len(subscriptions) == 0 {
		return nil, nil
	}

	all, err := e.core.Districts.Parked(ctx, "")
	_, err = directory.Missing(err) // a district that does not answer is no error
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	isForeign := func(parked subscription.Parked) bool { return subscriptions[parked.Subscription] == nil }
	return slices.DeleteFunc(all, isForeign), nil
}
