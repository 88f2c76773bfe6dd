package command

import (
	"context"
	"errors"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/view"
)

// DraftSlip returns the slip that cmd would issue, as [presenter.Case.DraftSlip] does. It writes nothing.
func DraftSlip(
	ctx context.Context, call *apicall.Call, subject *presenter.Case, kind view.SlipKind, cmd Command,
) (slip view.Slip, ok bool, err error) {
	if subject.Machine.State(subject.File.State).Transition(cmd.Event) == nil { // no built-in command issues a slip
		return slip, false, nil
	}

	exec := executor{call}
	sub, err := exec.trialSubmission(ctx, cmd)
	if err != nil {
		return slip, false, err
	}
	sub.key = record.CaseKey(subject.File.District, subject.File.ID)
	prepared, err := sub.prepare(subject.File, subject.Machine, subject.Calendar())
	if err != nil {
		return slip, false, errmap.Wrap(err)
	}

	machine := subject.Machine
	slip, ok, err = subject.DraftSlip(kind, *prepared, sub.private)
	if refusal, isRefusal := errors.AsType[*casefile.Refusal](err); isRefusal {
		return slip, false, exec.refusalError(ctx, sub, machine, refusal)
	}
	return slip, ok, errmap.Wrap(err)
}
