package presenter

import (
	"slices"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/view"
)

// Queue returns the kind of work that the case needs at the front desk, such as accepting the application or handing
// over the result. It returns "" if the case needs none.
func (c *Case) Queue() view.Queue {
	return view.Queue(record.QueueOf(c.Machine, c.File))
}

// FeeOfOpening returns [view.Options.FeeDue] for a command that opens the case, and may be incomplete. It returns "" if
// the procedure would refuse the command. Nothing is stored.
func (c *Case) FeeOfOpening(opening decider.Command, now time.Time) string {
	if c.Machine.Formula(procedure.FeeDue) == nil {
		return ""
	}

	opening.Event = journal.EventOpen
	var decision decider.Decision
	err := decider.DecideWaiving(c.Machine, c.Calendar(), c.ConfigLog.Timeline, c.File, &opening, now, decider.WaiveNeeds, &decision)
	if err != nil {
		return ""
	}
	owed := decision.After().Owed()
	return textIf(owed > 0, strconv.FormatInt(owed, 10))
}

// PreviewOpening sets doc.ResultDue to the due date that the applicant's receipt would show if the case were opened and
// accepted now, and completes the computed values of doc's only option. It lets a form show them while it is being
// filled in, so the command that opens the case may be incomplete. Nothing is stored.
//
// doc.ResultDue stays nil if there would be no due date, or if the procedure would refuse the command.
func (c *Case) PreviewOpening(doc *view.Options, opening decider.Command, now time.Time) {
	// Skip the check for missing inputs, because the form may be incomplete. Skip the check of roles, because the
	// preview has the same person open the case and accept it.
	const waived = decider.WaiveNeeds | decider.WaiveBy
	try := func(before *casefile.Case, cmd *decider.Command) (*casefile.Case, error) {
		var decision decider.Decision
		err := decider.DecideWaiving(c.Machine, c.Calendar(), c.ConfigLog.Timeline, before, cmd, now, waived, &decision)
		if err != nil {
			return nil, err
		}
		return decision.After(), nil
	}

	// Ignore errors, because an incomplete form may well be refused. There is then no date to show.
	opening.Event = journal.EventOpen
	file, err := try(c.File, &opening)
	if err != nil {
		return
	}
	doc.Options[0].Computed = c.computedValues(file.Data) // only now do they count the timers that the opening starts

	// If the opening issues no receipt, also try the transition that accepts the application and issues one, if there
	// is any.
	transitions := c.Machine.State(file.State).Transitions
	accept := slices.IndexFunc(transitions, (*procedure.Transition).IssuesReceipt)
	if accept >= 0 && !c.Machine.Open.IssuesReceipt() {
		file, err = try(file, &decider.Command{ID: opening.ID, Event: transitions[accept].Event, Actor: opening.Actor})
		if err != nil {
			return
		}
	}

	doc.ResultDue = TimeOrNull(file.Due().Told)
	doc.DueTitle = c.stageOf(file)
}
