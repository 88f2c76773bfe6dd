package deliveries

import (
	"cmp"
	"context"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/subscription"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/view"
)

// DescribeParked converts a parked case into its API form, with the error message in the given language. A case is
// parked when one of its entries could not be delivered to a subscriber, and is waiting for a retry.
func DescribeParked(p subscription.Parked, lang i18n.Lang) view.Parked {
	return view.Parked{
		Subscription: p.Subscription, District: p.District, Case: p.Case.String(), Seq: p.Seq,
		Attempts: p.Attempts, Since: p.Since, NextTry: p.Next, Error: p.Text().In(lang),
	}
}

// DescribeDeadLetter converts a dead letter into its API form, with the error message in the given language.
func DescribeDeadLetter(letter subscription.DeadLetter, lang i18n.Lang) view.Parked {
	parked := subscription.Parked{
		Subscription: letter.Subscription,
		District:     letter.District,
		Case:         letter.Case,
		Seq:          letter.Seq,
		Attempts:     1,
		Since:        letter.Since,
		Reason:       letter.Reason,
	}
	return DescribeParked(parked, lang)
}

// Parked returns the cases that are waiting for a failed delivery to be retried, sorted by district and subscription.
// If district is "", it covers all districts. If some districts are unreachable, it may return the cases of the others
// together with an error. For the cases that wait for a task to be retried, see [Service.ParkedWithTasks].
func (svc *Service) Parked(ctx context.Context, district string) ([]subscription.Parked, error) {
	items, readErr := svc.districts.Items(ctx, kv.Parked, district)
	all, err := subscription.DecodeParked(items)
	return all, cmp.Or(err, readErr)
}

// ParkedWithTasks is like [Service.Parked] for all districts, but also returns the tasks whose last run failed.
func (svc *Service) ParkedWithTasks(ctx context.Context) ([]subscription.Parked, error) {
	all, parkedErr := svc.Parked(ctx, "")
	tasks, tasksErr := svc.Tasks(ctx, "")
	for i := range tasks {
		if parked := tasks[i].Parked(); parked.HasFailed() {
			all = append(all, parked)
		}
	}
	return all, cmp.Or(parkedErr, tasksErr)
}

// Tasks returns the queued tasks of a district, or of all districts if district is "". If some districts are
// unreachable, it may return the tasks of the others together with an error.
func (svc *Service) Tasks(ctx context.Context, district string) ([]subscription.Task, error) {
	items, readErr := svc.districts.Items(ctx, kv.Task, district)
	all, err := subscription.DecodeTasks(items)
	return all, cmp.Or(err, readErr)
}

// DeadLetters returns the journal entries that subscribers have rejected, sorted by district. If district is "", it
// covers all districts. If some districts are unreachable, it may return the entries of the others together with an
// error.
func (svc *Service) DeadLetters(ctx context.Context, district string) ([]subscription.DeadLetter, error) {
	items, readErr := svc.districts.Items(ctx, kv.DeadLetter, district)
	all, err := subscription.DecodeDeadLetters(items)
	return all, cmp.Or(err, readErr)
}

// Retry schedules an immediate retry of the named subscription's failed deliveries in the given districts. It also ends
// any pause of the subscription's destination.
//
// Dead letters are retried too. Delivery goes back to the rejected entry and continues from there, so that each case's
// entries arrive in order.
func (svc *Service) Retry(ctx context.Context, name string, logs []string) error {
	now, err := svc.districts.Now(ctx)
	if err != nil {
		return err
	}
	if err := kv.Pause.Delete(ctx, svc.districts.Store, kv.WholeStore, name); err != nil {
		return errmap.Wrap(err)
	}

	for _, log := range logs {
		if err := svc.requeueDeadLetters(ctx, name, log, now); err != nil {
			return errmap.Wrap(err)
		}
		if err := svc.districts.Node.Subscriptions.RequestRetry(ctx, log, name); err != nil {
			return errmap.Wrap(err)
		}
	}
	return nil
}

// requeueDeadLetters schedules an immediate retry of each journal entry that the named subscription has rejected in one
// district. log is the district's id. Each [subscription.DeadLetter] is deleted.
func (svc *Service) requeueDeadLetters(ctx context.Context, name, log string, now time.Time) error {
	letters, err := svc.DeadLetters(ctx, log)
	if err != nil {
		return err
	}

	for _, letter := range letters {
		if letter.Subscription != name {
			continue
		}
		parked := subscription.Requeue(name, letter.Case, letter.Seq, now)
		if err := kv.Write(ctx, svc.districts.Store, log, parked, kv.DeadLetter.Deletion(letter.Name())); err != nil {
			return err
		}
	}
	return nil
}
