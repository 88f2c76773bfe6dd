package decider

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/i18n"
)

// This file keeps a unit from ending an internal task that it was given, or moving its date.

// isAssignersTask reports whether the case is an internal task, which its assignee may neither transfer nor void.
func (d *env) isAssignersTask() bool { return d.m.IsInternal() && d.rules().KeepsTasksWithAssigner() }

// authoriseTransfer checks that the actor may transfer the case to another district, and returns the officer on whose
// behalf they act, or "". An application is transferred by its assignee, and an internal task by whoever assigned it.
func (d *env) authoriseTransfer(now time.Time) (string, error) {
	if d.isAssignersTask() {
		return d.requirePrincipal(now, d.isAssigner, textAssignerTransfers)
	}
	return d.authoriseAssignee(now)
}

// isAssigner reports whether person opened the task, and may still assign tasks. Nobody here opened a task that came
// from another district, so anybody who may assign tasks can send it back.
func (d *env) isAssigner(person string) bool {
	hasOpened := slices.Contains(d.c.Fold.Actions, casefile.Action{Event: journal.EventOpen, Person: person})
	return (hasOpened || d.c.CameByTransfer()) && d.received(person)
}

// isTaskDate reports whether the case is an internal task, and field holds the due date that it was assigned with.
func (d *env) isTaskDate(field string) bool {
	return d.isAssignersTask() && d.c.Parent.Case == "" && d.m.IsDueDate(field) && d.m.Open.AcceptsInput(field)
}

// checkNewTaskDate refuses e, a transition, if it moves the due date of a running task to a time that has passed. The
// assignee would be late at once, and a later date would not undo that. A task can still be opened with such a date.
//
// Other procedures are not checked, because their date may be a fact that the office learns afterwards.
func (d *env) checkNewTaskDate(e *journal.Entry) error {
	for timer := range d.c.TimersAndPeriods {
		field := timer.Limit.Until
		given := journal.FindFieldValue(e.Data, field)
		isMoved := timer.Active && given != nil && given.Value != d.c.Value(field)
		if !isMoved || timer.Limit.Lead.N != 0 || !d.isTaskDate(field) {
			continue
		}

		due, err := d.dateDue(timer.Limit, given.Value)
		if err != nil {
			return err
		}
		if !due.IsZero() && due.Before(e.At) {
			return d.refuse(casefile.CodePastDate, textPastDate(d.titleOf(field)), field)
		}
	}
	return nil
}

// checkTaskDate refuses e, the request for a correction, if it changes the date that a task was assigned with, and
// comes from outside the assigning unit. The unit that does the task must ask for another date instead.
func (d *env) checkTaskDate(e *journal.Entry) error {
	isAssignedDate := func(v journal.FieldValue) bool { return d.isTaskDate(v.Name) }
	if slices.ContainsFunc(e.Data, isAssignedDate) && !d.received(cmp.Or(e.For, e.Actor)) {
		return d.refuse(casefile.CodeNotYours, textAssignerDates)
	}
	return nil
}

var (
	textAssignerDates     = i18n.T("only the unit that assigned this task may correct its due date; ask that unit for another date")
	textAssignerTransfers = i18n.T("only the person who assigned this task may transfer it to another district; if the task is not yours, ask that person")
	textAssignerVoids     = i18n.T("only the unit that assigned this task may void it; if the task was entered by mistake, tell that unit")
)
