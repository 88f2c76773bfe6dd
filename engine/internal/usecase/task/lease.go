package task

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/lib/concurrent"
	"github.com/motcua/motcua/engine/internal/runtime/subscription"
	"github.com/motcua/motcua/engine/view"
)

// The limits of a request for leases.
const (
	maxLeases        = 100
	minLeaseDuration = time.Second
	maxLeaseDuration = 24 * time.Hour
)

// offerKey identifies the backlog from which one caller leases one task in one district.
type offerKey struct{ task, district, caller string }

// Lease implements engine.Client.LeaseTasks.
func (q *Queue) Lease(
	ctx context.Context, scope snapshot.Scope, name string, limit int, duration time.Duration,
) ([]view.TaskLease, error) {
	checked, call, err := beginCall(ctx, scope, name)
	if err != nil {
		return nil, err
	}
	if limit < 1 || limit > maxLeases {
		return nil, errs.New(errs.ErrInvalid, "ask for 1 to %d tasks at a time", maxLeases)
	}
	if err := checkDuration(duration); err != nil {
		return nil, err
	}
	logs, err := workersLogs(checked, call)
	if err != nil {
		return nil, err
	}
	feed, err := q.feed(ctx, name)
	if err != nil {
		return nil, err
	}

	// Use up the tasks that earlier calls have read before reading the queue again, so that a call costs no more than
	// the tasks that it returns.
	offered := q.offered(offerKey{name, cmp.Or(call.Within, call.Who.District), call.Who.Key()})
	leases := []view.TaskLease{}
	for isFresh := false; len(leases) < limit && err == nil; {
		due := offered.pop(limit - len(leases))
		if len(due) == 0 && isFresh {
			break
		}

		if len(due) == 0 {
			isFresh = true
			err = q.refill(ctx, offered, call.Who, feed, logs)
		} else {
			leases, err = q.leaseAll(ctx, scope, due, duration, leases)
		}
	}
	if err != nil && len(leases) == 0 { // otherwise the caller must learn of the leases that it holds
		return nil, errmap.Wrap(err)
	}
	return leases, nil
}

// beginCall starts a call by a worker of the named task. Only the operator, and a service that has the task and acts
// for nobody, are such workers.
func beginCall(ctx context.Context, scope snapshot.Scope, name string) (context.Context, *apicall.Call, error) {
	ctx, call, err := apicall.Begin(ctx, scope.WithOutsiders(), apicall.Change)
	if err != nil {
		return ctx, nil, err
	}
	if isWorker := call.Who.IsOutsider() && call.Who.HasTask(name); !isWorker && !call.IsOperator {
		return ctx, nil, errs.New(errs.ErrDenied, "only a service that has been given the task “%s” can lease it", name).
			WithHint("use a service token for this task, check the task's name, and do not name an officer")
	}
	return ctx, call, nil
}

func checkDuration(duration time.Duration) error {
	if duration < minLeaseDuration || duration > maxLeaseDuration {
		return errs.New(errs.ErrInvalid, "a lease must last from 1 second to 24 hours")
	}
	return nil
}

// workersLogs returns the districts whose tasks the caller asks for, and may perform.
func workersLogs(ctx context.Context, call *apicall.Call) ([]string, error) {
	if _, err := call.Rights.DistrictsFor(ctx, auth.OpCaseDo); err != nil {
		return nil, err
	}
	logs, err := call.LogsInScope(ctx, call.Source, cmp.Or(call.Within, call.Who.District))
	if err != nil {
		return nil, err
	}
	return call.Rights.Allowed(ctx, auth.OpCaseDo, logs)
}

func (q *Queue) offered(key offerKey) *backlog {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.offers[key] == nil {
		q.offers[key] = new(backlog)
	}
	return q.offers[key]
}

// refill reads into offered the due tasks of feed in the districts logs, as far as who may see them.
func (q *Queue) refill(
	ctx context.Context, offered *backlog, who snapshot.Caller, feed *subscription.Subscription, logs []string,
) error {
	if len(logs) == 0 {
		return nil
	}
	if err := q.eng.Node.Subscriptions.CatchUp(ctx, feed, logs); err != nil {
		return err
	}

	var all []subscription.Task
	for _, log := range logs {
		tasks, err := q.eng.Deliveries.Tasks(ctx, log)
		if err != nil {
			return err
		}
		all = append(all, tasks...)
	}
	now, err := q.eng.Node.Clock.Now(ctx)
	if err != nil {
		return err
	}

	offered.refill(all, now, func(t *subscription.Task) bool {
		return subscription.TaskPrefix+t.Name == feed.Name && (who.Service == nil || who.Covers(t.Procedure, t.IsConfidential))
	})
	return nil
}

// leaseAll leases those of due that are still free, and appends them to leases, even if others fail.
func (q *Queue) leaseAll(
	ctx context.Context, scope snapshot.Scope, due []subscription.Task, duration time.Duration, leases []view.TaskLease,
) ([]view.TaskLease, error) {
	taken := make([]view.TaskLease, len(due))
	failures := make([]error, len(due))
	concurrent.Each(len(due), q.eng.Node.Clock.Parallelism(maxParallel), func(i int) {
		taken[i], failures[i] = q.leaseOne(ctx, scope, due[i], duration)
	})
	taken = slices.DeleteFunc(taken, func(lease view.TaskLease) bool { return lease.ID == "" })
	return append(leases, taken...), cmp.Or(failures...)
}

// leaseOne leases t, and reads its case with the caller's rights. It returns the zero lease if t is not to be had.
func (q *Queue) leaseOne(
	ctx context.Context, scope snapshot.Scope, t subscription.Task, duration time.Duration,
) (view.TaskLease, error) {
	if ctx.Err() != nil {
		return view.TaskLease{}, ctx.Err()
	}
	s, err := q.take(ctx, t, duration, true)
	if errors.Is(err, errs.ErrCorrupt) { // a damaged case has its own alert, and must not stop the others
		return view.TaskLease{}, nil
	}
	if s == nil {
		return view.TaskLease{}, err
	}

	doc, err := q.ReadCase(ctx, scope, s.Case)
	isWaiting := doc.Task == s.Name && doc.WaitsFor == view.WaitsForProgram // a payment may name the same task
	if err == nil && isWaiting && doc.Seq >= s.Seq {
		return view.TaskLease{Lease: s.describe(), Case: doc}, nil
	}

	// The caller does not get the lease, so it must not run out and cost an attempt.
	_, _ = q.finish(ctx, s.Task, nil) // if this fails, the outage excuses the lease
	if errors.Is(err, errs.ErrNotFound) {
		return view.TaskLease{}, nil
	}
	return view.TaskLease{}, err
}

// describe returns the public form of the task's lease. Its id begins with that of the case, to find the task again.
func (s *step) describe() view.Lease {
	return view.Lease{ID: s.Case.String() + "_" + s.Lease.ID, Attempt: s.Attempts + 1, Expires: s.Next}
}

// findLease returns the task to which the lease with the given id belongs, if the caller may work on its case.
func findLease(ctx context.Context, scope snapshot.Scope, name, id string) (subscription.Task, error) {
	ctx, call, err := beginCall(ctx, scope, name)
	if err != nil {
		return subscription.Task{}, err
	}
	ref, lease, _ := strings.Cut(id, "_")
	if lease == "" {
		return subscription.Task{}, errs.New(errs.ErrNotFound, "no such lease").WithHint("send the lease's “id” unchanged")
	}

	key, err := call.Find.Case(ctx, ref, auth.OpCaseDo)
	return subscription.Task{Name: name, District: key.District, Case: key.Case, Lease: subscription.Lease{ID: lease}}, err
}

// Extend implements engine.Client.ExtendLease.
func (q *Queue) Extend(
	ctx context.Context, scope snapshot.Scope, name, id string, duration time.Duration,
) (view.Lease, error) {
	held, err := findLease(ctx, scope, name, id)
	if err := cmp.Or(err, checkDuration(duration)); err != nil {
		return view.Lease{}, err
	}
	s, err := q.extend(ctx, held, duration)
	if err != nil {
		return view.Lease{}, errmap.Wrap(err)
	}
	return s.describe(), nil
}

// Fail implements engine.Client.FailTask.
func (q *Queue) Fail(ctx context.Context, scope snapshot.Scope, name, id string, cause error) (view.TaskFailure, error) {
	held, err := findLease(ctx, scope, name, id)
	if err != nil {
		return view.TaskFailure{}, err
	}
	if cause == nil || cause.Error() == "" {
		return view.TaskFailure{}, errs.New(errs.ErrInvalid, "say why the task failed")
	}
	s, err := q.finish(ctx, held, cause)
	if err != nil {
		return view.TaskFailure{}, errmap.Wrap(err)
	}
	q.eng.Config.Log.WarnContext(ctx, "a task failed",
		"task", name, "district", s.District, "case", s.Case.String(), "attempts", s.Attempts, "error", cause)

	doc := view.TaskFailure{Attempts: s.Attempts}
	if s.state != nil && !s.HasGivenUp && !s.isOver {
		doc.NextTry = &s.Next
	}
	return doc, nil
}
