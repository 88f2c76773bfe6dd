package command

import (
	"context"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
)

// catchUp fires any due timers in the case's child cases and their descendants, before a command runs. It is needed
// only under a virtual clock, as in tests and simulations. There Command.At can make the clock jump forward, and no
// background work fires the timers in between.
func (x executor) catchUp(ctx context.Context, sub *submission) error {
	if sub.cmd.At.IsZero() {
		return nil
	}
	return errmap.Wrap(x.Node.Scheduler.FireDescendants(ctx, sub.key, sub.now))
}

// isInsider reports whether the sender of sub is trusted enough for the engine to read the case early, before
// [executor.prepareFor] checks access. Some commands, such as an erasure, need an early read, but its errors could
// reveal details of the case.
//
// The result is false for another district's front desk, and for an external program that acts for no officer. If
// either sends an erase command, the values to erase are never looked up, and the command is refused.
func (x executor) isInsider(sub *submission) bool {
	return !x.Who.IsOutsider() && !sub.isFromOtherDesk()
}

// prepareBuiltin loads the extra facts that the decider needs for certain built-in events, and stores them in sub. For
// example, voiding a case as a duplicate requires a lookup of the original case.
//
// It loads nothing for another district's front desk or for an external program that acts on its own, because errors
// from the lookups could reveal details of the case.
func (x executor) prepareBuiltin(ctx context.Context, sub *submission) error {
	if !x.isInsider(sub) {
		return nil
	}

	switch event := sub.cmd.Event; {
	case event == eventExtend:
		return x.prepareExtension(ctx, sub)
	case journal.IsAnswerToRequest(event), event == journal.EventPayOut,
		journal.HasEffect(event, journal.OpensAgain|journal.MovesReceipt|journal.MovesResult|journal.ApprovesRefund):
		return x.prepareCorrection(ctx, sub)
	case journal.HasEffect(event, journal.CancelsCase):
		if err := x.findOriginal(ctx, sub); err != nil {
			return err
		}
		return x.prepareCorrection(ctx, sub)
	case event == journal.EventAnswer, event == journal.EventExplain:
		return x.prepareExplanation(ctx, sub)
	case event == journal.EventRemind:
		return x.prepareReminder(ctx, sub)
	}
	return nil
}

// prepareCorrection loads the facts that the decider needs for a command that corrects a case, as by reopening or
// backdating it. It stores them in sub; see [executor.loadCorrectionInputs].
func (x executor) prepareCorrection(ctx context.Context, sub *submission) error {
	current, err := x.LoadCase(ctx, sub.key)
	if err != nil {
		return err
	}
	return x.loadCorrectionInputs(ctx, sub, current.Case)
}

// prepareReminder finds out who can end the case's loop, which the decider cannot do because it knows no findings.
func (x executor) prepareReminder(ctx context.Context, sub *submission) error {
	described, err := x.Read.Case(ctx, sub.key)
	if err != nil {
		return err
	}
	sub.heads = described.HeadsOfLoop()
	return nil
}
