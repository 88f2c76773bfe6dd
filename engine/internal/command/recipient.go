package command

import (
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/decider"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// findRecipient sets sub.recipient, if the submission may choose how the result is sent, or may issue it.
func (x executor) findRecipient(
	ctx context.Context, sub *submission, machine *procedure.Machine, file *casefile.Case,
) error {
	sub.recipient = nil // an earlier attempt to commit may have set it
	mayChoose := sub.cmd.Event == journal.EventCorrect || sub.input.Text(procedure.ResultBy) != ""
	if !mayChoose && !asksForDelivery(machine, file) && !file.MayIssueDecision(machine) {
		return nil
	}

	// The result of a part goes the way that was chosen for the whole.
	if ref := file.Parent; ref.District == file.District && file.Value(procedure.IsPart).Int == 1 {
		parent, err := x.LoadCase(ctx, record.CaseKey(ref.District, ref.Case))
		if errors.Is(err, store.ErrCorrupt) { // the part can be finished without it
			return nil
		}
		if err != nil {
			return err
		}
		file = parent.Case
	}

	subject := presenter.Case{File: file}
	isRead := func(d journal.FieldValue) bool { return d.Name == procedure.ResultBy || d.Name == procedure.Address }
	if slices.ContainsFunc(file.Data, isRead) {
		key := record.CaseKey(file.District, file.ID)
		private, err := store.PrivateOf(ctx, x.Store, key.District, key.Case)
		if err != nil {
			return errmap.Wrap(err)
		}
		subject.Private = private
	}

	values := subject.Values()
	sub.recipient = &decider.Recipient{
		ResultBy:    values[procedure.ResultBy],
		HasAddress:  values[procedure.Address] != "",
		MayDownload: x.Config.Attachments != nil && !machine.Confidential,
	}
	return nil
}

// asksForDelivery reports whether a move of the case's state asks how the result is sent. Its form says whether the
// post needs an address before anything is chosen.
func asksForDelivery(machine *procedure.Machine, file *casefile.Case) bool {
	isDelivery := func(need procedure.Need) bool { return need.Name == procedure.ResultBy }
	return file.Started() && slices.ContainsFunc(machine.State(file.State).Transitions, func(transition *procedure.Transition) bool {
		return slices.ContainsFunc(transition.Needs, isDelivery) || slices.ContainsFunc(transition.Contact, isDelivery)
	})
}

// findRecipientForForm is findRecipient for a form, which must not betray values that the caller may not read.
func (x executor) findRecipientForForm(ctx context.Context, sub *submission, subject *presenter.Case) error {
	if subject.File.Started() {
		mayRead, err := x.Rights.MayRead(ctx, subject.Machine, subject.File)
		if err != nil {
			return err
		}
		if !mayRead {
			return nil
		}
	}
	return x.findRecipient(ctx, sub, subject.Machine, subject.File)
}
