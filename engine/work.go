package engine

import (
	"context"
	"errors"
	"fmt"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/match"
	"github.com/motcua/motcua/engine/internal/node/subscription"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

const (
	// taskPrefix begins the name of a worker's subscription.
	taskPrefix = "task:"
	// maxTaskRuns is how often in a row a task is run again because somebody changed its case meanwhile.
	maxTaskRuns = 3
)

// Work registers a worker for a service task. The handler is called for the cases that wait for
// that task, including those that are already waiting. The handler gets the case with its personal
// values, and returns one of the state's moves "by: program", with its values. The engine sets the
// command's ID, Base and Actor, which is [Program].
//
// The move is committed once, but the handler may run again: after a crash, after a failure, or if
// somebody changed the case while it ran. Give Case.TaskID to other systems as an idempotency key.
// If the case has left the state meanwhile, the result is dropped.
//
// A failure, or a move that the procedure refuses, parks the case as in [Engine.On], under the name
// "task:" and the task. A dead letter is deleted when a later run succeeds. The error's text is
// stored and logged, so it must quote no personal value. Retries end when the state's time limit
// fires its move "after: expiry". The time in the state is charged to no officer. A task that no
// published version of a procedure has is an ErrNotFound. The other errors are as for On.
//
// A payment, whose state has a task but waits for the applicant, is an ErrInvalid, and no worker is ever called for
// one. Its program sends the move with [Client.Do] when the bank confirms; see the guide cmd/motcua/docs/payment.md.
func (e *Engine) Work(
	ctx context.Context, task string, h func(context.Context, view.CaseDetail) (Command, error),
) error {
	if err := checkSubscription(task, h == nil); err != nil {
		return err
	}
	if err := e.checkTask(ctx, task); err != nil {
		return err
	}

	name := taskPrefix + task
	handle := func(ctx context.Context, delivery subscription.Delivery) error {
		// The subscription also gets the entries of other tasks, and of cases that have moved on. They are dropped here
		// by a cheap read, so that they are neither reported as deliveries nor postponed while the worker is paused.
		isWaiting, err := e.awaitsTask(ctx, delivery, task)
		if err != nil {
			return err
		}
		if !isWaiting {
			return nil
		}
		// CallHandler limits the worker's time. Send pauses the task for all cases if the worker reports that its
		// destination is unreachable.
		return e.core.CallHandler(ctx, name, delivery, func(ctx context.Context) error {
			return e.core.Districts.Send(ctx, name, func() error { return e.runTask(ctx, delivery, task, h) })
		})
	}

	return e.core.Subscribe(&subscription.Subscription{
		Name:         name,
		Wants:        concernsTask,
		ReadsPresent: true,
		Handle:       handle,
	})
}

// checkTask returns ErrNotFound, with the nearest names, unless a published procedure has the task. A worker for a
// misspelt task would otherwise wait unnoticed. It returns ErrInvalid if the task is only that of payments, for which a
// worker would run at once, before anybody has paid.
func (e *Engine) checkTask(ctx context.Context, task string) error {
	// Only the files that contain the word "task" are compiled, because compiling a whole catalogue takes seconds.
	candidates, err := e.core.Node.Machines.Mentioning(ctx, "task")
	if err != nil {
		return errmap.Wrap(err)
	}

	var known match.Candidates
	isPayment := false
	for _, rulesHash := range candidates {
		machine, err := e.core.Node.Machines.Get(ctx, rulesHash)
		if err != nil {
			return errmap.Wrap(err)
		}
		for _, state := range machine.States {
			switch {
			case state.IsPayment(): // the search goes on, because a program's step elsewhere may have the same task
				isPayment = isPayment || state.Task == task
			case state.Task == task:
				return nil
			case state.Task != "":
				known.Add(state.Task, false, i18n.Text{})
			}
		}
	}

	if isPayment {
		return errs.New(ErrInvalid, "the task «%s» waits for the applicant to pay, so no worker can do it", task).
			WithHint("send its move as the program when the bank confirms the payment")
	}
	return known.Unknown(errs.NounTask, task)
}

// concernsTask reports whether an entry may give a program a task, change its input or end its time.
func concernsTask(entry *casefile.Entry) bool {
	switch entry.Kind {
	case casefile.Resumed, casefile.TakenBack, casefile.Corrected, casefile.Migrated, casefile.Expired:
		return true
	default:
		return entry.Wait == procedure.WaitsForProgram
	}
}

// awaitsTask reports whether the case of a delivery waits for the program of a task now.
func (e *Engine) awaitsTask(ctx context.Context, delivery subscription.Delivery, task string) (bool, error) {
	stored, err := e.core.LoadCase(ctx, store.Key{District: delivery.District, Case: delivery.Case})
	if err != nil {
		return false, err
	}
	return stored.Wait == procedure.WaitsForProgram && stored.Task(stored.Machine) == task, nil
}

// runTask calls a worker and makes its move, unless the case no longer waits for the task. If the move is refused or
// conflicts, and the case has changed meanwhile, it calls the worker again, up to maxTaskRuns times in all.
func (e *Engine) runTask(
	ctx context.Context,
	delivery subscription.Delivery,
	task string,
	handler func(context.Context, view.CaseDetail) (Command, error),
) error {
	client := e.Operator().Within(delivery.District)
	var (
		refusal   error // of the last run
		refusedAt int64 // the case's last entry in that run
	)
	for run := 0; ; run++ {
		current, err := client.Case(ctx, delivery.Case.String())
		if err != nil {
			return err
		}

		// A payment may have the same task as a program's step.
		awaitsProgram := current.WaitsFor != nil && *current.WaitsFor == string(procedure.WaitsForProgram)
		switch {
		case current.Seq < delivery.Seq:
			// A query sees no entry that is later than this engine's clock, and another engine's may be ahead. The
			// delivery must be retried, because the older state could lack the task, which would then be dropped.
			return errs.New(ErrUnavailable, "this engine's clock has not reached the entry yet")
		case current.Task != task || !awaitsProgram:
			return nil
		case current.Seq == refusedAt || run == maxTaskRuns:
			// Either the case is unchanged, so the refusal was not caused by a change, or the case keeps changing. The
			// error parks it for a later retry.
			return refusal
		}

		cmd, err := handler(ctx, current)
		if err != nil {
			return err
		}

		// The id derives from what the worker saw, so the same command from a run that saw the same entry is a retry.
		cmd.ID = fmt.Sprint("task ", current.ID, " ", current.Seq)
		cmd.Base = current.Base
		cmd.Actor = Program

		// A refusal or a conflict may come from a change to the case while the worker ran. The next round finds out.
		_, err = client.Do(ctx, current.ID, cmd)
		if !errors.Is(err, ErrRefused) && !errors.Is(err, ErrConflict) {
			return err
		}
		refusal = err
		refusedAt = current.Seq
	}
}
