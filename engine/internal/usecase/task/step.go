package task

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/runtime/subscription"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/internal/usecase/command"
	"github.com/motcua/motcua/engine/store"
)

const (
	// suspendedPause is how often the task of a suspended case is looked at. Resuming the case makes it due at once.
	suspendedPause = time.Hour
	// maxRetryAfter is the longest delay that a worker can ask for.
	maxRetryAfter = time.Hour
	// saveTimeout limits taking or ending a lease, so that a store that hangs cannot keep Run from returning.
	saveTimeout = 20 * time.Second
)

// detach returns a context for taking or ending a lease, which the end of ctx does not interrupt. A lease that nobody
// holds would run out, and cost an attempt.
func detach(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.WithoutCancel(ctx), saveTimeout)
}

var errLeaseRanOut = i18n.NewError("the worker's lease ran out")

// step is one change to a task, together with the case and the time on which the change is based.
type step struct {
	subscription.Task
	file txn.StoredCase
	now  time.Time
	// state is the case's state if the case now waits for the task, and otherwise nil.
	state *procedure.State
	// isOver means that the task is to be deleted.
	isOver bool
}

// begin loads the case of t, and starts a step that has brought t up to date with the case.
func (q *Queue) begin(ctx context.Context, t subscription.Task) (*step, error) {
	file, err := q.eng.LoadCase(ctx, t.Key())
	if err != nil {
		return nil, err
	}
	now, err := q.eng.Node.Clock.Now(ctx)
	if err != nil {
		return nil, err
	}

	s := &step{Task: t, file: file, now: now}
	state := file.Machine.State(file.State)
	isInState := !file.Ended() && state.Task == t.Name && !state.IsPayment()
	switch {
	case isInState && file.Wait == procedure.WaitsForProgram && !file.Suspended():
		s.state = state
		if s.Visit != file.Visits { // the attempts and the lease were those of an earlier visit
			s.Task = subscription.Task{
				Name: t.Name, District: t.District, Case: t.Case, Stored: t.Stored, Seq: t.Seq, Next: now,
				Visit: file.Visits, Procedure: file.Machine.Name, IsConfidential: file.Machine.Confidential,
			}
		}
		s.followInput(file.TaskID(t.Name))
		s.HasGivenUp = s.HasGivenUp && state.FailureTransition() != nil // a migration may have removed the transition
		return s, q.followSuspension(ctx, s)
	case t.Stored == nil || file.Ended() || file.Visits > t.Visit:
		s.isOver = true
	case s.IsLeased(now): // the case was suspended or taken back, and may return while its worker is still running
	case isInState: // suspended; keep the count of attempts
		s.Lease = subscription.Lease{}
		s.Next = now.Add(suspendedPause)
	default:
		s.isOver = true
	}
	return s, nil
}

// followInput forgets the failed attempts if the case's values or documents have changed, because the worker has yet to
// try the new ones. input is the case's current TaskID.
func (s *step) followInput(input string) {
	if s.Input != "" && s.Input != input {
		s.Attempts = 0
		s.HasGivenUp = false
		s.Lease.IsOutdated = s.Lease.ID != ""
	}
	s.Input = input
}

// followSuspension marks the lease of s as outdated if the case was suspended and resumed during it, because the
// worker's result may have been refused meanwhile. The task's feed does that too, but may lag, or run on no engine.
func (q *Queue) followSuspension(ctx context.Context, s *step) error {
	if s.Lease.ID == "" || s.Lease.IsOutdated || s.file.Seq <= s.Lease.Seq {
		return nil
	}
	wasSuspended, err := history.HasSuspension(q.eng.Journal(ctx, s.Key(), s.Lease.Seq))
	s.Lease.IsOutdated = wasSuspended
	return err
}

// save stores the task of s, and returns false if somebody else has changed the task since it was read.
func (q *Queue) save(ctx context.Context, s *step) (bool, error) {
	item := kv.Task.JSON(s.ItemName(), s.Task)
	if s.isOver {
		item.Value = nil
	}
	if bytes.Equal(item.Value, s.Stored) {
		return true, nil
	}

	isSaved, err := q.swapper.Swap(ctx, s.District, store.Swap{Item: item, Seen: s.Stored})
	if err != nil {
		if !errors.Is(ctx.Err(), context.Canceled) { // a caller that leaves is no outage
			q.eng.Node.Health.RecordOutage(s.District)
		}
		return false, err
	}
	s.Stored = item.Value
	if isSaved {
		q.saved.Put(taskKey{s.Name, s.Key()}, item.Value, 1)
	}
	return isSaved, nil
}

// take leases t, which was due when it was read, for the given time. It returns nil if there is nothing to run, because
// another worker was faster, the case no longer waits, or the task has given up or must wait for its retry. With a
// duration of 0, take only does that bookkeeping.
func (q *Queue) take(ctx context.Context, t subscription.Task, duration time.Duration, isRemote bool) (*step, error) {
	ctx, cancel := detach(ctx)
	defer cancel()

	// Run nothing for a district that has been relocated, or that awaits approval after a restore.
	isPaused, err := q.eng.Node.Epochs.IsOutboundPaused(ctx, t.District)
	if isPaused || err != nil {
		return nil, err
	}
	s, err := q.begin(ctx, t)
	if err != nil {
		return nil, err
	}

	hasRunOut := s.state != nil && s.Lease.ID != ""
	usesAttempt := hasRunOut && !s.Lease.IsOutdated && !q.hadOutage(s) && !q.hasRestarted(s)
	if hasRunOut {
		s.fail(errLeaseRanOut, usesAttempt)
		s.Next = s.now // the lease has delayed the task already
	}
	isTaken := s.grant(duration, isRemote)

	isSaved, err := q.save(ctx, s)
	if !isSaved {
		return nil, err
	}
	if hasRunOut {
		q.eng.Config.Log.WarnContext(ctx, "the lease of a task ran out before its worker reported",
			"task", s.Name, "district", s.District, "case", s.Case.String(),
			"attempts", s.Attempts, "used_attempt", usesAttempt)
	}
	if !isTaken {
		return nil, q.giveUp(ctx, s)
	}
	return s, nil
}

// grant gives the task a new lease if it can run now and duration is positive, and reports whether it did. A task that
// has given up, or whose retry is not due, is postponed.
func (s *step) grant(duration time.Duration, isRemote bool) bool {
	switch {
	case s.state == nil:
	case s.HasGivenUp: // try the transition again later if it fails now
		s.Next = s.now.Add(s.Backoff())
	case s.earliestRetry().After(s.now): // as when a resumption or a migration has made the task due
		s.Next = s.earliestRetry()
	case duration > 0:
		s.Lease = subscription.Lease{ID: record.RandomID(), Seq: s.file.Seq, IsRemote: isRemote}
		s.renew(duration)
		return true
	}
	return false
}

// earliestRetry returns the time before which the state's "retry_after" keeps the task from running, or zero if there
// is none. It is derived each time, so that it follows a migration, and ends when a correction resets the attempts.
func (s *step) earliestRetry() time.Time {
	if s.state == nil || s.HasGivenUp || s.state.RetryDelay(s.Attempts) == 0 {
		return time.Time{}
	}
	return s.AttemptFailed.Add(s.state.RetryDelay(s.Attempts))
}

// hadOutage reports whether the store has failed since the lease of s was last renewed. The worker may then have been
// unable to deliver its result. On a virtual clock, the age of a lease says nothing about when that was.
func (q *Queue) hadOutage(s *step) bool {
	return !q.eng.Districts.IsVirtual && q.eng.Node.Health.HadOutage(s.District, s.now.Sub(s.Lease.Renewed))
}

// hasRestarted reports whether the lease of s is older than this engine, and its worker needed an engine to report to.
func (q *Queue) hasRestarted(s *step) bool {
	isOlder := s.now.Sub(s.Lease.Renewed) > q.eng.Config.Now().Sub(q.opened)
	return !q.eng.Districts.IsVirtual && s.Lease.IsRemote && isOlder
}

// renew makes the lease last for duration from now.
func (s *step) renew(duration time.Duration) {
	s.Lease.Renewed = s.now
	s.Next = s.now.Add(duration)
}

// fail ends the lease after a failed run, and schedules the next run or gives up. The case must wait for the task.
func (s *step) fail(failure error, usesAttempt bool) {
	if s.Reason.Error == "" {
		s.Since = s.now
	}
	s.Lease = subscription.Lease{}
	s.Reason = subscription.ReasonOf(failure)
	s.Failures++
	if usesAttempt {
		s.Attempts++
		s.HasGivenUp = s.state.Attempts > 0 && s.Attempts >= s.state.Attempts
		s.AttemptFailed = s.now
		if s.Next.Before(s.now) { // the lease ran out some time ago
			s.AttemptFailed = s.Next
		}
	}
	s.Next = s.now.Add(s.Backoff())
}

// errLeaseLost reports that a lease has run out, or has ended because the case has moved on.
var errLeaseLost = errs.New(errs.ErrConflict, "this lease has ended").
	WithHint("stop working on the case, and lease tasks again")

// extend makes the lease of held last for duration from now. It returns errLeaseLost if the lease has ended.
func (q *Queue) extend(ctx context.Context, held subscription.Task, duration time.Duration) (*step, error) {
	return q.update(ctx, held.Name, held.Key(), func(s *step) error {
		if s.isOver || !s.isHeldBy(held.Lease) {
			return errLeaseLost
		}
		s.renew(duration)
		return nil
	})
}

// isHeldBy reports whether lease is still the task's lease. A handler in an engine may be late, as long as nobody has
// noticed, because the engine chose the length of its lease.
func (s *step) isHeldBy(lease subscription.Lease) bool {
	return s.Lease.ID != "" && s.Lease.ID == lease.ID && (s.IsLeased(s.now) || !s.Lease.IsRemote)
}

// errInterrupted is the outcome of a run that was stopped through no fault of its own, and can be repeated at once.
var errInterrupted = errors.New("the run was interrupted")

// finish ends the lease of held with the outcome of its run, which is nil if the worker had nothing more to do. It
// returns errLeaseLost if the lease has ended already.
func (q *Queue) finish(ctx context.Context, held subscription.Task, outcome error) (*step, error) {
	ctx, cancel := detach(ctx)
	defer cancel()

	s, err := q.update(ctx, held.Name, held.Key(), func(s *step) error {
		if !s.isHeldBy(held.Lease) {
			return errLeaseLost
		}
		s.record(outcome, q.hadOutage(s))
		if !s.isOver || s.state == nil {
			return nil
		}

		// The task was rejected. Store the dead letter first, because nothing else will remember the case.
		return q.eng.Node.Subscriptions.PutDeadLetter(ctx, subscription.TaskPrefix+s.Name, s.delivery(), outcome)
	})
	if err != nil {
		return nil, err
	}
	return s, q.giveUp(ctx, s)
}

// record ends the lease, and decides from the outcome of its run what becomes of the task. If hadOutage is true,
// an ordinary error may be our own fault, and uses no attempt.
func (s *step) record(outcome error, hadOutage bool) {
	isOutdated := s.Lease.IsOutdated
	s.Lease = subscription.Lease{}
	postponed, isPostponed := errors.AsType[*subscription.PostponedError](outcome)
	unreachable, isUnreachable := errors.AsType[*errs.UnreachableError](outcome)
	_, isRejected := errors.AsType[*errs.RejectedError](outcome)

	switch {
	case s.state == nil || errors.Is(outcome, errInterrupted):
		s.Next = s.now
	case outcome == nil: // the worker saw the effect of a timer that has not been stored yet
		s.Next = s.now.Add(s.Backoff())
	case !subscription.WasTried(outcome): // the task's destination is paused
		s.Since = cmp.Or(s.Since, s.now)
		s.Reason = postponed.Reason
		s.Next = postponed.Until
	case isUnreachable:
		s.fail(outcome, false)
		s.Next = calendar.Later(s.Next, s.now.Add(min(unreachable.RetryAfter, maxRetryAfter)))
		if isPostponed {
			s.Next = calendar.Later(s.Next, postponed.Until)
		}
	case isOutdated: // the worker may have failed on a value that has since been corrected
		s.fail(outcome, false)
	case isRejected:
		s.fail(outcome, true)
		s.HasGivenUp = s.state.FailureTransition() != nil
		s.isOver = !s.HasGivenUp
	default:
		s.fail(outcome, !hadOutage && !errors.Is(outcome, errs.ErrUnavailable))
	}
	if isOutdated && !isPostponed && !isUnreachable {
		s.Next = s.now
	}
	s.Next = calendar.Later(s.Next, s.earliestRetry())
}

// giveUp makes the failure transition if the task of s has given up. Otherwise it does nothing.
func (q *Queue) giveUp(ctx context.Context, s *step) error {
	if s.state == nil || !s.HasGivenUp {
		return nil
	}

	cmd := command.Command{
		ID:    fmt.Sprint("failed task ", s.Case, " ", s.file.Seq),
		Event: s.state.FailureTransition().Event, Actor: journal.Program, IfMatch: s.file.ETag.String(),
	}
	_, err := command.Do(ctx, q.eng.Operator().ConfinedTo(s.District), s.Case.String(), cmd)
	if err != nil && !errors.Is(err, errs.ErrRefused) && !errors.Is(err, errs.ErrConflict) {
		return err
	}
	q.runs.Add(1)

	// This deletes the task if the case has moved on. Otherwise it keeps the refusal, for the operator to see.
	_, updateErr := q.update(ctx, s.Name, s.Key(), func(s *step) error {
		s.Reason = cmp.Or(subscription.ReasonOf(err), s.Reason)
		return nil
	})
	return updateErr
}

// delivery describes the next run of the task, for logs and metrics.
func (s *step) delivery() subscription.Delivery {
	return subscription.Delivery{
		Record: store.Record{Case: s.Case, Seq: s.Seq}, District: s.District, Attempt: s.Failures + 1,
	}
}
