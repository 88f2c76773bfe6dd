package command

import (
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// findRecipient looks up how the applicant wants to get the result, such as by post, and whether an address is known.
// It stores the answer in sub.recipient for package decider, which validates commands but cannot read personal data.
// That package can then require an address for delivery by post, or a file for a download.
//
// To save a read, sub.recipient stays nil if the command can neither choose the delivery method nor issue a result.
func (x executor) findRecipient(
	ctx context.Context, sub *submission, machine *procedure.Machine, file *casefile.Case,
) error {
	sub.recipient = nil // an earlier attempt to commit may have set it
	mayChoose := journal.HasEffect(sub.cmd.Event, journal.ReplacesValues) || sub.input.Text(procedure.ResultBy) != "" ||
		slices.Contains(sub.cmd.Clear, procedure.Address)
	if !mayChoose && !asksForDelivery(machine, file) && !file.MayIssueDecision(machine) {
		return nil
	}

	// If this child case is one part of a larger application, use the delivery method of its parent.
	if ref := file.Parent; ref.District == file.District && file.Value(procedure.IsPart).Int == 1 {
		parent, err := x.LoadCase(ctx, record.CaseKey(ref.District, ref.Case))
		if errors.Is(err, store.ErrCorrupt) { // a damaged parent must not block the child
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

// asksForDelivery reports whether any transition from the case's current state asks how the result should be delivered.
// The form for such a transition must say whether delivery by post still needs an address.
func asksForDelivery(machine *procedure.Machine, file *casefile.Case) bool {
	isDelivery := func(need procedure.Need) bool { return need.Name == procedure.ResultBy }
	return file.Started() &&
		slices.ContainsFunc(machine.State(file.State).Transitions, func(transition *procedure.Transition) bool {
			return slices.ContainsFunc(transition.Needs, isDelivery) ||
				slices.ContainsFunc(transition.Contact, isDelivery)
		})
}

// findRecipientForForm calls [executor.findRecipient] to look up the applicant's delivery details for a form. It does
// nothing if the caller may not read the case's personal data, because the form could reveal that data.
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
