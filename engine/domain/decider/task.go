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

// checkTaskDate refuses e, the request for a correction, if it changes the date that a task was assigned with, and
// comes from outside the assigning unit. The unit that does the task must ask for another date instead.
func (d *env) checkTaskDate(e *journal.Entry) error {
	isAssignedDate := func(v journal.FieldValue) bool { return d.m.IsDueDate(v.Name) && d.m.Open.AcceptsInput(v.Name) }
	isTask := d.isAssignersTask() && d.c.Parent.Case == ""
	if isTask && slices.ContainsFunc(e.Data, isAssignedDate) && !d.received(cmp.Or(e.For, e.Actor)) {
		return d.refuse(casefile.CodeNotYours, textAssignerDates)
	}
	return nil
}

var (
	textAssignerDates     = i18n.T("only the unit that assigned this task may correct its due date; ask that unit for another date")
	textAssignerTransfers = i18n.T("only the person who assigned this task may transfer it to another district; if the task is not yours, ask that person")
	textAssignerVoids     = i18n.T("only the unit that assigned this task may void it; if the task was entered by mistake, tell that unit")
)
