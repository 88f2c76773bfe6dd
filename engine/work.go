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

// Work registers a worker for a service task. The handler is called for every case in a state with
// that task, including cases that are already waiting. The handler gets the case with its personal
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
// published version of a procedure has is an ErrNotFound. Everything else is as for On.
func (e *Engine) Work(ctx context.Context, task string, h func(context.Context, view.CaseDetail) (Command, error)) error {
	if err := checkSubscription(task, h == nil); err != nil {
		return err
	}
	if err := e.checkTask(ctx, task); err != nil {
		return err
	}
	name := taskPrefix + task
	return e.core.Subscribe(&subscription.Subscription{
		Name: name, Wants: concernsTask, ReadsPresent: true,
		Handle: func(ctx context.Context, d subscription.Delivery) error {
			if isDue, err := e.awaitsTask(ctx, d, task); !isDue {
				return err
			}
			return e.core.CallHandler(ctx, name, d, func(ctx context.Context) error {
				return e.core.Districts.Send(ctx, name, func() error { return e.runTask(ctx, d, task, h) })
			})
		},
	})
}

// checkTask returns ErrNotFound, with the nearest names, unless a published procedure has a task.
func (e *Engine) checkTask(ctx context.Context, task string) error {
	all, err := e.core.Node.Machines.Mentioning(ctx, "task") // compiling a whole catalogue takes seconds
	if err != nil {
		return errmap.Wrap(err)
	}
	var known match.Candidates
	for _, rulesHash := range all {
		m, err := e.core.Node.Machines.Get(ctx, rulesHash)
		if err != nil {
			return errmap.Wrap(err)
		}
		for _, s := range m.States {
			if s.Task == task {
				return nil
			} else if s.Task != "" {
				known.Add(s.Task, false, i18n.Text{})
			}
		}
	}
	return known.Unknown(errs.NounTask, task)
}

// concernsTask reports whether an entry may give a program a task, change its input or end its time.
func concernsTask(e *casefile.Entry) bool {
	return e.Wait == procedure.WaitsForProgram || e.Kind == casefile.Resumed || e.Kind == casefile.TakenBack ||
		e.Kind == casefile.Corrected || e.Kind == casefile.Migrated || e.Kind == casefile.Expired
}

// awaitsTask reports whether the case of a delivery waits for a task now. It reads only the row.
func (e *Engine) awaitsTask(ctx context.Context, d subscription.Delivery, task string) (bool, error) {
	l, err := e.core.LoadCase(ctx, store.Key{District: d.District, Case: d.Case})
	return err == nil && l.Task(l.Machine) == task, err
}

// runTask calls a worker and makes its move, unless the case no longer waits for the task.
func (e *Engine) runTask(ctx context.Context, d subscription.Delivery, task string, h func(context.Context, view.CaseDetail) (Command, error)) error {
	client := e.Operator().Within(d.District)
	var refusal error
	for run, seen := 0, int64(0); ; run++ {
		c, err := client.Case(ctx, d.Case.String())
		switch {
		case err == nil && c.Seq < d.Seq: // a query sees no entry that is later than this engine's clock
			return errs.New(ErrUnavailable, "this engine's clock has not reached the entry yet")
		case err != nil || c.Task != task:
			return err
		case c.Seq == seen || run == maxTaskRuns:
			return refusal
		}
		cmd, err := h(ctx, c)
		if err != nil {
			return err
		}
		cmd.ID = fmt.Sprint("task ", c.ID, " ", c.Seq)
		cmd.Base = c.Base
		cmd.Actor = Program
		_, refusal = client.Do(ctx, c.ID, cmd)
		if !errors.Is(refusal, ErrRefused) && !errors.Is(refusal, ErrConflict) {
			return refusal
		}
		seen = c.Seq
	}
}
