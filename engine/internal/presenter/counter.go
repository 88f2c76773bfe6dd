package presenter

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// Queue returns what the case waits for at the counter, or "".
func (c *Case) Queue() view.Queue {
	if c.File.Ended() || c.File.Suspended() {
		return ""
	}
	m := c.Machine
	state := m.State(c.File.State)
	if state.WaitsFor != procedure.WaitsForApplicant {
		isFirst := slices.ContainsFunc(m.Open.Branches, func(b procedure.Branch) bool { return b.To == state.Name })
		if isFirst && slices.ContainsFunc(state.Moves, (*procedure.Move).IssuesReceipt) {
			return view.QueueApplications
		}
		return ""
	}
	continues := func(mv *procedure.Move) bool { return m.NextOpenState(mv) != nil }
	completes := func(mv *procedure.Move) bool {
		return slices.ContainsFunc(mv.Branches, func(b procedure.Branch) bool {
			return b.To != "" && m.State(b.To).Outcome == procedure.Done
		})
	}
	if slices.ContainsFunc(state.Moves, continues) && !slices.ContainsFunc(state.Moves, completes) {
		return view.QueueSupplements
	}
	return view.QueueResults
}

// PreviewDue returns the due date that the receipt would show if the case were opened and accepted now. The opening may
// be incomplete. The result is nil if there is no such date, or if it depends on a value that the opening lacks.
func (c *Case) PreviewDue(opening casefile.Command, now time.Time) *time.Time {
	try := func(before *casefile.Case, cmd *casefile.Command) (*casefile.Case, error) {
		var decision casefile.Decision
		err := casefile.DecideObserved(c.Machine, c.Calendar(), c.Register.Timeline, before, cmd, now, casefile.WaiveNeeds|casefile.WaiveBy, &decision)
		return decision.After(), err
	}
	opening.Event = casefile.EventOpen
	file, err := try(c.File, &opening)
	if err != nil {
		return nil
	}
	moves := c.Machine.State(file.State).Moves
	accept := slices.IndexFunc(moves, (*procedure.Move).IssuesReceipt)
	if accept >= 0 && !c.Machine.Open.IssuesReceipt() {
		file, err = try(file, &casefile.Command{ID: opening.ID, Event: moves[accept].Event, Actor: opening.Actor})
		if err != nil {
			return nil
		}
	}
	due, _ := PromisedDue(file.Clocks)
	return timeOrNull(due)
}
