package command

import (
	"context"

	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/journal"
)

// catchUp fires the timers of a case's descendants if the command moves a virtual clock, because no background work
// runs in between.
func (x executor) catchUp(ctx context.Context, sub *submission) error {
	if sub.cmd.At.IsZero() {
		return nil
	}
	return errmap.Wrap(x.Node.Scheduler.FireDescendants(ctx, sub.key, sub.now))
}

// isInsider reports whether the sender is neither an outside service nor another district's desk. Only for an insider
// may the case be read before prepareFor has checked the sender, because an error could describe the case. The command
// of anybody else goes on without those reads. Their Erase, for example, selects no value, and is refused.
func (x executor) isInsider(sub *submission) bool {
	return !x.Who.IsOutsider() && !sub.isFromOtherDesk()
}

// prepareBuiltin adds to a submission what the decision of its event needs from the store, besides the case.
func (x executor) prepareBuiltin(ctx context.Context, sub *submission) error {
	if !x.isInsider(sub) {
		return nil
	}

	switch sub.cmd.Event {
	case eventExtend:
		return x.prepareExtension(ctx, sub)
	case journal.EventReopen, journal.EventReceivedEarlier, journal.EventConfirm, journal.EventDecline:
		return x.prepareCorrection(ctx, sub)
	case journal.EventVoid:
		return x.findOriginal(ctx, sub)
	case journal.EventAnswer:
		return x.prepareAnswer(ctx, sub)
	}
	return nil
}

// prepareCorrection reads the relatives and the versions that a correction may concern.
func (x executor) prepareCorrection(ctx context.Context, sub *submission) error {
	current, err := x.LoadCase(ctx, sub.key)
	if err != nil {
		return err
	}
	return x.loadCorrectionInputs(ctx, sub, current.Case)
}

// prepareAnswer finds the findings that the actor is answering.
func (x executor) prepareAnswer(ctx context.Context, sub *submission) error {
	described, err := x.Read.Case(ctx, sub.key)
	if err != nil {
		return err
	}
	sub.questions = sub.questionsIn(described, x.Read.OpenQuestions(described))
	return nil
}
