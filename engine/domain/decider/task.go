package decider

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/i18n"
)

// This file keeps a unit from ending an internal task that it was given.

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

var (
	textAssignerTransfers = i18n.T("only the person who assigned this task may transfer it to another district; if the task is not yours, ask that person")
	textAssignerVoids     = i18n.T("only the unit that assigned this task may void it; if the task was entered by mistake, tell that unit")
)
