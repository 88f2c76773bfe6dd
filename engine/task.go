package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/usecase/background"
	"github.com/motcua/motcua/engine/internal/usecase/task"
	"github.com/motcua/motcua/engine/view"
)

// Work registers the function h as the worker for an automated step. An automated step is a state in which a program,
// instead of an officer, performs the named task. Time spent in the state counts against no officer.
//
// [Engine.Run] calls the worker for each case that waits for the task, including cases that are already waiting. The
// worker gets the case with its personal data, and returns a command. The command must name a transition that the
// procedure declares with "by: program". The engine sets the command's ID, IfMatch and Actor. If the case has left the
// state in the meantime, the command is dropped. The case's Next has no built-in commands.
//
// The engine holds the task's lease while the worker runs, so any number of engines and of callers of
// [Client.LeaseTasks] can share a task. Each engine runs up to Config.MaxHandlers calls at once.
//
// The transition is committed only once, but the worker may run again after a crash, a failure, a suspension or a
// correction of the case. So pass the case's TaskID to other systems as an idempotency key.
//
// Work returns ErrNotFound if no published procedure has the task, and ErrConflict if this engine already has a worker
// for it. A step that waits for the applicant to pay also names a task, but no worker is called for it. Work returns
// ErrInvalid if only such steps have the task. Send their transition with [Client.Do] when the bank confirms the
// payment; see cmd/motcua/docs/payment.md.
//
// # Failures
//
// A task that fails is retried with exponential backoff from 5 seconds to an hour, for as long as the case stays in the
// state. This engine's [Engine.Health] lists it under the name "task:<task>". If the state has the key "attempts", the
// engine makes the state's transition with "after: failure" once they are used up. [Attempt] tells the worker which one
// it is using. The state's key "retry_after" sets a longer delay after each failed attempt, which only new values or
// documents and [Engine.Retry] cut short.
//
//   - An ordinary error, a refused command, a panic, exceeding Config.HandlerTimeout, and the death of the process each
//     use an attempt.
//   - An [errs.UnreachableError] uses none, and pauses the task for all cases.
//   - [errs.ErrUnavailable], an outage of the store, a suspension of the case and the end of [Engine.Run] use none.
//   - An [errs.RejectedError] makes the transition with "after: failure" at once. If the state has none, the task
//     becomes a dead letter, as described for [Engine.On].
//
// The text of the worker's error is logged, and stored until the task ends, so it must not contain personal data. It is
// not written to the journal.
func (e *Engine) Work(
	ctx context.Context, name string, h func(context.Context, view.CaseDetail) (Command, error),
) error {
	if err := background.CheckSubscription(name, h == nil); err != nil {
		return err
	}

	limit := cmp.Or(e.limits[name], DefaultMaxHandlers)
	return e.tasks.Work(ctx, name, limit, func(ctx context.Context, attempt task.Attempt) (bool, error) {
		return e.runTask(context.WithValue(ctx, attemptKey{}, attempt.Number), attempt, name, h)
	})
}

// attemptKey is the context key of the result of [Attempt].
type attemptKey struct{}

// Attempt returns which attempt at its task a worker of [Engine.Work] is making, counted from 1. Pass the worker's
// context. For any other context, Attempt returns 0.
func Attempt(ctx context.Context) int {
	number, _ := ctx.Value(attemptKey{}).(int)
	return number
}

// maxTaskRuns is the most times that runTask sends a command in one attempt, if the case keeps changing.
const maxTaskRuns = 3

// runTask performs an automated step for attempt.Case. It calls handler, a worker registered with [Engine.Work], and
// sends the resulting command. It does nothing if the case no longer waits for the named task.
//
// If the command is refused or conflicts, and the case has changed meanwhile, runTask sends it again, up to maxTaskRuns
// times in all. If the case's TaskID has changed too, it first calls the handler again.
func (e *Engine) runTask(
	ctx context.Context,
	attempt task.Attempt,
	name string,
	handler func(context.Context, view.CaseDetail) (Command, error),
) (isCommitted bool, _ error) {
	client := e.Operator().InDistrict(attempt.District)
	var (
		cmd       Command // the handler's latest result
		taskID    string  // the case's TaskID in that call
		refusal   error   // why the command last failed
		refusedAt int64   // the case's Seq at that time
	)
	for run := 0; ; run++ {
		current, err := e.tasks.ReadCase(ctx, client.scope(), attempt.Case)
		if err != nil {
			return false, err
		}

		// A state that waits for the applicant to pay may name the same task, and must not run the worker.
		awaitsProgram := current.WaitsFor == view.WaitsForProgram
		switch {
		case current.Seq < attempt.Seq:
			// The query did not see the journal entry that triggered this call. Queries hide entries dated in the
			// future, and the engine that wrote this one may have a fast clock. Fail so that the call is retried;
			// otherwise the task could be missed.
			return false, errs.New(errs.ErrUnavailable, "the journal entry is dated later than this server's clock, so it cannot be processed yet")
		case current.Task != name || !awaitsProgram:
			return false, nil
		case current.Seq == refusedAt || run == maxTaskRuns:
			// Running again now would not help: either the case is unchanged, or it keeps changing. Return the error,
			// so that the task is retried later.
			return false, refusal
		}

		if current.TaskID != taskID { // otherwise the result still holds, as after a note or a claim
			taskID = current.TaskID
			cmd, err = handler(ctx, current)
		}
		if err != nil {
			return false, err
		}
		if attempt.Commit.Err() != nil { // the handler was abandoned
			return false, attempt.Commit.Err()
		}

		// Derive the ID from the case's latest entry, so that the same command from another run on the same entry
		// counts as a retry.
		cmd.ID = fmt.Sprint("task ", current.ID, " ", current.Seq)
		cmd.IfMatch = current.ETag
		cmd.Actor = ActorProgram

		// A refusal or a conflict may mean that the case changed while the worker ran. The next iteration checks that.
		_, err = client.Do(attempt.Commit, current.ID, cmd)
		if !errors.Is(err, errs.ErrRefused) && !errors.Is(err, errs.ErrConflict) {
			return err == nil, err
		}
		refusal = err
		refusedAt = current.Seq
	}
}

// LeaseTasks leases up to limit of the cases that wait for the named task, for the given duration. It is for workers
// that are not registered with [Engine.Work], such as those of the HTTP API. It does not wait for work, and may return
// fewer cases than are waiting. No other worker gets a case until its lease ends.
//
// Complete a task with [Client.Do], and the case's ETag as IfMatch. Otherwise call [Client.ExtendLease] or
// [Client.FailTask]. A lease that runs out is logged. It uses an attempt, unless the store or the engine was down
// meanwhile, or the case was suspended or corrected.
//
// The caller must be the operator, or a [view.Service] that has the task and acts for no officer. A service gets only
// the cases that it may see, and so no confidential ones. A payment or a suspended case is never leased. LeaseTasks
// returns ErrInvalid unless limit is from 1 to 100, and duration from one second to 24 hours.
func (c *Client) LeaseTasks(
	ctx context.Context, name string, limit int, duration time.Duration,
) (view.TaskLeases, error) {
	leases, err := c.engine.tasks.Lease(ctx, c.scope(), name, limit, duration)
	return view.TaskLeases{Leases: leases}, err
}

// ExtendLease makes a lease of the named task last for duration from now. It returns ErrConflict if the lease has run
// out, or the case has left the task's state.
func (c *Client) ExtendLease(ctx context.Context, name, lease string, duration time.Duration) (view.Lease, error) {
	return c.engine.tasks.Extend(ctx, c.scope(), name, lease, duration)
}

// FailTask ends a lease of the named task because the work has failed. The cause has the same effect as the error of a
// worker of [Engine.Work], except that an [errs.UnreachableError] delays only this case. FailTask returns ErrConflict
// if the lease has ended.
func (c *Client) FailTask(ctx context.Context, name, lease string, cause error) (view.TaskFailure, error) {
	return c.engine.tasks.Fail(ctx, c.scope(), name, lease, cause)
}
