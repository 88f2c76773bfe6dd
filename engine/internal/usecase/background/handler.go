package background

import (
	"cmp"
	"context"
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/runtime/subscription"
	"github.com/motcua/motcua/engine/internal/service/deliveries"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/view"
)

// maxSubscriptionName is the maximum length of a subscription's name, in bytes.
const maxSubscriptionName = 64

var subscriptionName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]*$`)

// On subscribes a handler to the journal entries of all cases. The subscription's progress is stored under the given
// name, so delivery resumes after a restart. On implements engine.Engine.On.
func On(ctx context.Context, eng *apicall.Engine, name string, h func(context.Context, view.Event) error) error {
	if err := CheckSubscription(name, h == nil); err != nil {
		return err
	}
	// Record the starting point before calling Subscribe. Otherwise a running engine could deliver all past entries to
	// a new subscription.
	if err := eng.Node.Subscriptions.Begin(ctx, name); err != nil {
		return errmap.Wrap(err)
	}

	// deliver turns a journal entry into an event that includes officers' names, and passes it to h. Two failures pause
	// the whole subscription:
	//
	//   - h reports that its destination is unreachable; see Deliveries.Send.
	//   - h rejects an event that announces a database restore (a new epoch). Later events must not overtake that one.
	deliver := func(ctx context.Context, delivery subscription.Delivery) error {
		event, err := eng.EventOf(ctx, delivery, true)
		if err != nil {
			return err
		}
		return eng.Deliveries.Send(ctx, name, func() error {
			return deliveries.RetryRejectedEpoch(delivery, h(ctx, event))
		})
	}

	return eng.Subscribe(&subscription.Subscription{
		Name:        name,
		WantsEpochs: true,
		Handle: func(ctx context.Context, delivery subscription.Delivery) error {
			if ctx.Err() != nil { // the grace period is only for an event that is being handled already
				return ctx.Err()
			}
			ctx, cancel := eng.WithGrace(ctx)
			defer cancel()
			return eng.CallHandler(ctx, name, delivery, func(ctx context.Context) error {
				return deliver(ctx, delivery)
			})
		},
	})
}

// CheckSubscription validates the arguments of a new subscription. It returns ErrInvalid if the name is malformed, or
// if lacksHandler is true, which means that the caller passed a nil handler.
func CheckSubscription(name string, lacksHandler bool) error {
	switch {
	case len(name) > maxSubscriptionName || !subscriptionName.MatchString(name):
		return errs.New(errs.ErrInvalid, "“%s” is not a valid name", name).
			WithHint("use 1 to 64 letters, digits, dots, hyphens or underscores")
	case lacksHandler:
		return errs.New(errs.ErrInvalid, "“%s” has no handler", name)
	}
	return nil
}

// Retry makes the failed deliveries to the named event handler or task worker due immediately. That includes deliveries
// that await an automatic retry ("parked") and deliveries that the handler rejected ("dead letters"). If this engine is
// not running in the background, Retry also makes the deliveries before it returns. It implements engine.Engine.Retry.
func Retry(ctx context.Context, eng *apicall.Engine, name string) error {
	if err := checkRetried(ctx, eng, name); err != nil {
		return err
	}

	// Fail if a district is unreachable, because its cases could not be retried.
	allParked, parkedErr := eng.Deliveries.ParkedWithTasks(ctx)
	letters, lettersErr := eng.Deliveries.DeadLetters(ctx, "")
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

	// The name may belong to a handler, a task or both, so try both subscription names. Skip a name that has nothing to
	// retry, because Deliveries.Retry would also resume a subscription that is paused.
	for _, storedName := range []string{name, subscription.TaskPrefix + name} {
		logs := logsBySubscription[storedName]
		if len(logs) == 0 {
			continue
		}
		slices.Sort(logs)
		if err := eng.Deliveries.Retry(ctx, storedName, slices.Compact(logs)); err != nil {
			return err
		}
	}

	if err := eng.Tasks.Retry(ctx, strings.TrimPrefix(name, subscription.TaskPrefix)); err != nil {
		return err
	}

	// The subscription may run on other engines. Tell them to look for the retries.
	if err := eng.AnnounceSubscriptions(ctx); err != nil {
		return err
	}
	if eng.Node.Health.IsRunning() {
		return nil // Run sees the announcement at its next poll
	}
	return eng.RunSubscriptions(ctx)
}

// checkRetried returns ErrNotFound unless name is that of a task, or of a subscription that any engine has registered.
// It also accepts the names under which Health lists them, such as "task:registry".
func checkRetried(ctx context.Context, eng *apicall.Engine, name string) error {
	if CheckSubscription(name, false) == nil {
		isSubscribed, err := kv.Subscribed.Has(ctx, eng.Store, kv.WholeStore, name)
		if isSubscribed || err != nil {
			return errmap.Wrap(err)
		}
	}
	if eng.Node.Subscriptions.All()[name] != nil {
		return nil
	}

	err := eng.Tasks.Check(ctx, strings.TrimPrefix(name, subscription.TaskPrefix))
	if errors.Is(err, errs.ErrNotFound) {
		return errs.New(errs.ErrNotFound, "no subscription or task “%s”", name).
			WithHint("use the name that was given to Engine.On or Engine.Work")
	}
	return err
}

// ownParked returns the cases that are parked by the subscriptions registered on this engine. It leaves out unreachable
// districts, and the subscriptions of other programs that share the store.
func ownParked(ctx context.Context, eng *apicall.Engine) ([]subscription.Parked, error) {
	subscriptions := eng.Node.Subscriptions.All()
	if len(subscriptions) == 0 {
		return nil, nil
	}

	all, err := eng.Deliveries.ParkedWithTasks(ctx)
	_, err = directory.Missing(err) // ignore unreachable districts
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	isForeign := func(parked subscription.Parked) bool { return subscriptions[parked.Subscription] == nil }
	return slices.DeleteFunc(all, isForeign), nil
}

// Undelivered returns the delivery problems of this engine's subscriptions, for the health report. The first result
// lists the cases that await a retry after a failed delivery. The second lists the dead letters: events that a handler
// refused and that are not retried automatically. Unreachable districts are left out.
func Undelivered(ctx context.Context, eng *apicall.Engine) (failed, rejected []view.Parked, err error) {
	allParked, err := ownParked(ctx, eng)
	if err != nil {
		return nil, nil, err
	}
	subscriptions := eng.Node.Subscriptions.All()
	if len(subscriptions) == 0 { // nothing can belong to this engine, so skip reading the dead letters
		return nil, nil, nil
	}

	for _, parked := range allParked {
		// Leave out deliveries that a handler has merely postponed, such as a notification that waits while an officer
		// can still undo a step.
		if parked.HasFailed() {
			failed = append(failed, deliveries.DescribeParked(parked, eng.Config.Language))
		}
	}

	letters, err := eng.Deliveries.DeadLetters(ctx, "")
	_, err = directory.Missing(err) // ignore unreachable districts
	if err != nil {
		return nil, nil, errmap.Wrap(err)
	}
	for _, letter := range letters {
		if subscriptions[letter.Subscription] != nil { // skip those of other programs that share the store
			rejected = append(rejected, deliveries.DescribeDeadLetter(letter, eng.Config.Language))
		}
	}
	return failed, rejected, nil
}
