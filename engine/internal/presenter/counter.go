package presenter

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// Queue returns what the case waits for at the counter, or "".
func (c *Case) Queue() view.Queue {
	return view.Queue(record.QueueOf(c.Machine, c.File))
}

// PreviewDue returns the due date that the receipt would show if the case were opened and accepted now. The opening may
// be incomplete. The result is nil if there is no such date, or if one of the two moves fails on the values given.
func (c *Case) PreviewDue(opening casefile.Command, now time.Time) *time.Time {
	// The form may be half filled in, and one actor tries both moves, so missing inputs and roles are not checked.
	const waived = casefile.WaiveNeeds | casefile.WaiveBy
	try := func(before *casefile.Case, cmd *casefile.Command) (*casefile.Case, error) {
		var decision casefile.Decision
		err := casefile.DecideWaiving(c.Machine, c.Calendar(), c.Register.Timeline, before, cmd, now, waived, &decision)
		if err != nil {
			return nil, err
		}
		return decision.After(), nil
	}

	// A form that is still being filled in may well be refused. There is then no date to show, so errors are dropped.
	opening.Event = casefile.EventOpen
	file, err := try(c.File, &opening)
	if err != nil {
		return nil
	}

	// If the opening issues no receipt, also try the move that accepts the application and issues one, if there is any.
	moves := c.Machine.State(file.State).Moves
	accept := slices.IndexFunc(moves, (*procedure.Move).IssuesReceipt)
	if accept >= 0 && !c.Machine.Open.IssuesReceipt() {
		file, err = try(file, &casefile.Command{ID: opening.ID, Event: moves[accept].Event, Actor: opening.Actor})
		if err != nil {
			return nil
		}
	}

	due, _ := PromisedDue(file.Timers)
	return timeOrNull(due)
}
