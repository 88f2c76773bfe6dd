package decider

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// decideCommand decides the command, once the due timers have fired. An accepted command writes its entries, except a
// delivery between parent and child that changes nothing, such as a repeated one. A refusal writes none, except that
// the loop policy may journal one.
func (d *decider) decideCommand(now time.Time) error {
	if d.cmd.Migration != nil {
		return d.migrate(now)
	}

	isDelivery, err := d.decideDelivery(now)
	if err != nil {
		return err
	}
	if isDelivery {
		return nil
	}

	d.setView(now)
	trans, err := d.resolveEvent(now)
	if err != nil {
		return err
	}
	if trans == nil {
		return d.decideBuiltin(now)
	}
	return d.decideTransition(trans, now)
}

// resolveEvent makes the first checks. For a move of an opened case they include that the case can move, the caller is
// not stale, and the move exists and is not automatic. A built-in command has checks of its own, and may apply to an
// ended or suspended case. resolveEvent returns the declared move, or nil for a built-in command.
func (d *env) resolveEvent(now time.Time) (*procedure.Transition, error) {
	// This comes first, because the other refusals would describe the case.
	if err := d.checkConfidential(); err != nil {
		return nil, err
	}
	if !d.c.Started() {
		return d.resolveOpening()
	}

	// Only built-in events can be disabled, and a declared move may have the name of one.
	event := d.cmd.Event
	if slices.Contains(d.cmd.Disabled, event) && d.m.State(d.c.State).Transition(event) == nil {
		return nil, d.refuse(casefile.CodeDisabled, textDisabled(event))
	}
	// A caller can have seen more entries than the case has if some were lost, as in a restore from a backup. Even a
	// command that tolerates later entries must not rest on those.
	if d.cmd.Expect > d.c.Seq {
		return nil, d.refuse(casefile.CodeStale, textStale(d.c))
	}

	if b := d.builtin(); b != nil {
		return nil, d.checkBuiltin(b, now)
	}

	// A reissue replaces a wrong result, and a case that is done must be reopened for it. The usual refusal of an ended
	// case advises a new one, which would leave the wrong result standing.
	if event == procedure.ReissueEvent && d.c.Outcome == procedure.Done {
		return nil, d.refuse(casefile.CodeClosed, textReopenToReissue)
	}

	trans := d.m.State(d.c.State).Transition(event)
	if err := d.checkMovable(trans, now); err != nil {
		return nil, err
	}
	if trans == nil {
		return nil, d.refuseEvent()
	}
	if trans.Automatic() {
		return nil, d.refuse(casefile.CodeAutomatic, textAutomatic(trans))
	}
	return trans, nil
}

// checkMovable is checkActive for a move, which may be nil. A suspension does not prevent a withdrawal.
func (d *env) checkMovable(trans *procedure.Transition, now time.Time) error {
	if trans != nil && d.m.Withdraws(trans) && !d.isEdition4() {
		return d.checkOpen(now)
	}
	return d.checkActive(now)
}

// resolveOpening is resolveEvent for a case that has not been opened, whose only move is the opening.
func (d *env) resolveOpening() (*procedure.Transition, error) {
	if d.cmd.Event != journal.EventOpen {
		return nil, d.refuse(casefile.CodeClosed, textNotOpened)
	}

	// A district that another continues opens no more cases. A child is the exception, because it
	// belongs to its parent.
	successor := d.view.ContinuedBy()
	if successor != "" && d.cmd.Actor != journal.Parent {
		reason := ContinuedReason(i18n.Verbatim(d.c.District), i18n.Verbatim(successor))
		return nil, d.refuse(casefile.CodeContinued, reason, successor)
	}

	// The case is another office's request for some steps, and this district needs a unit for each of them.
	if d.m.IsSteps() {
		if err := d.checkUnitsForSteps(); err != nil {
			return nil, err
		}
	}
	return d.m.Open, nil
}

// checkExpect refuses a command whose sender has not seen what people did to the case since.
func (d *env) checkExpect() error {
	if seen := d.cmd.Expect; seen != 0 && seen < d.c.Fold.MinExpect {
		return d.refuse(casefile.CodeStale, textStale(d.c))
	}
	return nil
}

// stampCommand copies into the draft what the command is, who sent it and how. whom is as in Entry.For.
func (d *env) stampCommand(e *journal.Entry, whom string) {
	e.Event = d.cmd.Event
	e.Actor = d.cmd.Actor
	e.For = whom
	e.Command = d.cmd.ID
	e.Digest = d.cmd.Digest
	e.Channel = d.cmd.Channel
	e.Service = d.cmd.Service
}

// flag writes a Flagged entry, unless the case has changed since the sender read it. The newer entry then carries the
// finding, so several nodes that notice it write only one.
func (d *decider) flag(now time.Time) error {
	hasChanged := d.cmd.Expect != 0 && d.cmd.Expect != d.c.Seq
	isOpen := d.c.Started() && !d.c.Ended()
	if hasChanged || !isOpen || d.isEdition4() {
		return nil
	}
	return d.emit(d.draft(now, journal.Flagged))
}
