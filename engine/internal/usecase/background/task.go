package background

import (
	"context"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/namematch"
	"github.com/motcua/motcua/engine/internal/runtime/subscription"
	"github.com/motcua/motcua/engine/store"
)

// taskPrefix is put before a task's name to form the name of its worker's subscription.
const taskPrefix = "task:"

// Work registers a function as the worker for a task, which is a step that a program performs instead of an officer.
// The engine calls the function for each case that waits for the task. Work implements engine.Engine.Work.
func Work(
	ctx context.Context, eng *apicall.Engine, task string, run func(context.Context, subscription.Delivery) error,
) error {
	if err := checkTask(ctx, eng, task); err != nil {
		return err
	}

	name := taskPrefix + task
	handle := func(ctx context.Context, delivery subscription.Delivery) error {
		// The subscription also receives entries for other tasks, and for cases that have since moved on. Drop those
		// first, so that they never count as calls of the worker, and are not queued for a retry.
		isWaiting, err := awaitsTask(ctx, eng, delivery, task)
		if err != nil {
			return err
		}
		if !isWaiting {
			return nil
		}
		// CallHandler applies the timeout. If the worker reports that an outside system is unreachable, Deliveries.Send
		// pauses this task for all cases.
		return eng.CallHandler(ctx, name, delivery, func(ctx context.Context) error {
			return eng.Deliveries.Send(ctx, name, func() error { return run(ctx, delivery) })
		})
	}

	return eng.Subscribe(&subscription.Subscription{
		Name:         name,
		Wants:        concernsTask,
		ReadsPresent: true,
		Handle:       handle,
	})
}

// checkTask verifies the name of a task before a worker function is registered for it.
//
// It returns ErrNotFound, suggesting similar names, if no published procedure has the task. A worker for a misspelt
// task would otherwise sit idle unnoticed.
//
// It returns ErrInvalid if the name is used only by steps that wait for a payment. A worker for such a step would run
// before the applicant has paid.
func checkTask(ctx context.Context, eng *apicall.Engine, task string) error {
	// Compile only the procedures whose source contains the word "task", because compiling a whole catalogue takes
	// seconds.
	candidates, err := eng.Node.Machines.Mentioning(ctx, "task")
	if err != nil {
		return errmap.Wrap(err)
	}

	var known namematch.Candidates
	isPayment := false
	for _, rulesHash := range candidates {
		machine, err := eng.Node.Machines.Get(ctx, rulesHash)
		if err != nil {
			return errmap.Wrap(err)
		}
		for _, state := range machine.States {
			switch {
			case state.IsPayment(): // keep searching, because an automated step may use the same task name
				isPayment = isPayment || state.Task == task
			case state.Task == task:
				return nil
			case state.Task != "":
				known.Add(state.Task, false, i18n.Text{})
			}
		}
	}

	if isPayment {
		return errs.New(errs.ErrInvalid, "the task “%s” waits for the applicant to pay, so no worker can do it", task).
			WithHint("when the bank confirms the payment, send the step's transition as a command from your program")
	}
	return known.Unknown(errs.NounTask, task)
}

// concernsTask reports whether a journal entry should be delivered to the worker functions that perform tasks. That is
// so if the entry may start a task, change a task's input, or end the time allowed for a task.
func concernsTask(entry *journal.Entry) bool {
	switch entry.Kind {
	case journal.Resumed, journal.TakenBack, journal.Corrected, journal.Migrated, journal.Expired:
		return true
	default:
		return entry.Wait == procedure.WaitsForProgram
	}
}

// awaitsTask reports whether a case is currently waiting for a program to perform the named task. The delivery
// identifies the case.
func awaitsTask(ctx context.Context, eng *apicall.Engine, delivery subscription.Delivery, task string) (bool, error) {
	stored, err := eng.LoadCase(ctx, store.Key{District: delivery.District, Case: delivery.Case})
	if err != nil {
		return false, err
	}
	return stored.Wait == procedure.WaitsForProgram && stored.Task(stored.Machine) == task, nil
}
