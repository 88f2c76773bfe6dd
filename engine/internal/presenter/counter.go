package presenter

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/decider"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// Queue returns what the case waits for at the counter, or "".
func (c *Case) Queue() view.Queue {
	return view.Queue(record.QueueOf(c.Machine, c.File))
}

// PreviewDue returns the due date that the receipt would show if the case were opened and accepted now. The opening may
// be incomplete. The result is nil if there is no such date, or if one of the two moves fails on the values given.
func (c *Case) PreviewDue(opening decider.Command, now time.Time) *time.Time {
	// The form may be half filled in, and one actor tries both moves, so missing inputs and roles are not checked.
	const waived = decider.WaiveNeeds | decider.WaiveBy
	try := func(before *casefile.Case, cmd *decider.Command) (*casefile.Case, error) {
		var decision decider.Decision
		err := decider.DecideWaiving(c.Machine, c.Calendar(), c.ConfigLog.Timeline, before, cmd, now, waived, &decision)
		if err != nil {
			return nil, err
		}
		return decision.After(), nil
	}

	// A form that is still being filled in may well be refused. There is then no date to show, so errors are dropped.
	opening.Event = journal.EventOpen
	file, err := try(c.File, &opening)
	if err != nil {
		return nil
	}

	// If the opening issues no receipt, also try the move that accepts the application and issues one, if there is any.
	transitions := c.Machine.State(file.State).Transitions
	accept := slices.IndexFunc(transitions, (*procedure.Transition).IssuesReceipt)
	if accept >= 0 && !c.Machine.Open.IssuesReceipt() {
		file, err = try(file, &decider.Command{ID: opening.ID, Event: transitions[accept].Event, Actor: opening.Actor})
		if err != nil {
			return nil
		}
	}

	due, _ := PromisedDue(file.Timers)
	return timeOrNull(due)
}
