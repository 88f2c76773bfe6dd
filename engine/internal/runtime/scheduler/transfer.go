package scheduler

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// DeliverTransfer completes the transfer of a case to another district. The message holds the entry that ended the
// original case. DeliverTransfer opens a new case in the receiving district or, if that district declines, reopens the
// original case. It is safe to call more than once for the same message.
func (co *Relay) DeliverTransfer(ctx context.Context, msg *Message) error {
	if co.InstantDelivery { // a read-only query cannot assign a case number, so it shows the case as in transit
		return nil
	}

	to := msg.Entry.TransferredTo
	key, err := record.RelativeKey(msg.From, to.District, to.Case)
	if err != nil {
		return err
	}
	err = co.inDistrict(ctx, msg, to.District, func(ctx context.Context) error {
		return co.openSuccessor(ctx, msg, key)
	})
	if !errors.Is(err, errDeclined) {
		return err
	}

	return co.Cases.Send(ctx, msg.From, decider.ReturnTransfer(msg.sender()), msg.Entry.At, nil)
}

// openSuccessor opens a new case, with the given key, to continue a transferred case in the receiving district. It does
// nothing if the new case already exists, or if the transfer has since been undone. It returns errDeclined if the
// receiving district does not accept the case.
func (co *Relay) openSuccessor(ctx context.Context, msg *Message, key store.Key) error {
	// The receiving district can be missing if one of the two districts has been moved to another database. Transfers
	// are delivered before such a move, so there is nothing left to do.
	if _, err := co.ConfigLogs.Refresh(ctx, key.District); errors.Is(err, directory.ErrNoDistrict) {
		return nil
	}
	exists, err := co.caseExists(ctx, key)
	if err != nil {
		return err
	}
	earlier, err := co.Cases.ReadCase(ctx, msg.From)
	if err != nil {
		return err
	}
	if isUndone := earlier.Case.EndingSeq() != msg.Entry.Seq; exists || isUndone {
		return nil
	}

	next, err := co.successorOf(ctx, msg, earlier, key)
	if err != nil {
		return err
	}
	next.target.At, err = co.arrivalOfSuccessor(ctx, msg, next)
	if err != nil {
		return err
	}
	result, err := co.Cases.Execute(ctx, next.target, &next.cmd, next.private)
	if err != nil {
		return err
	}
	if result.Refusal != nil { // another delivery was faster, or the configuration changed and a retry is needed
		return co.unlessOpened(ctx, key, result.Refusal)
	}
	co.catchUp(ctx, next.target)
	return nil
}

// unlessOpened handles the error from a failed attempt to open a case. It returns nil if the case exists anyway, for
// example because another node opened it first. Otherwise it returns the given error.
func (co *Relay) unlessOpened(ctx context.Context, key store.Key, failure error) error {
	if _, err := co.Cases.CaseRow(ctx, key); err != nil {
		return failure
	}
	return nil
}

// successor holds everything that is needed to open the new case that continues a transferred case in the receiving
// district.
type successor struct {
	machine *procedure.Machine
	target  txn.Target
	cmd     decider.Command
	private []store.PrivateValue
}

// arrivalOfSuccessor chooses the opening time for the new case that continues a transferred case in the receiving
// district. If the transfer is delivered promptly, that is the time of the transfer. After a long delay, as in an
// outage, it is the current time, provided that the receiving district would still accept the case now.
//
// It returns errDeclined only if the receiving district would have refused the case at the time of the transfer. That
// time is fixed, so all nodes get the same answer whenever they try. Otherwise one node could treat the transfer as
// declined and reopen the original case, while another opened the new case.
func (co *Relay) arrivalOfSuccessor(ctx context.Context, msg *Message, next *successor) (time.Time, error) {
	if err := co.trySuccessor(ctx, next, msg.Entry.At); err != nil {
		return time.Time{}, err
	}
	arrived, err := co.arrivalOf(ctx, msg)
	if err != nil {
		return time.Time{}, err
	}

	err = co.trySuccessor(ctx, next, arrived)
	if errors.Is(err, errDeclined) {
		return msg.Entry.At, nil
	}
	return arrived, err
}

// trySuccessor checks whether the receiving district would accept a transferred case at the given time, and returns
// errDeclined if not. It is a dry run, and writes nothing.
func (co *Relay) trySuccessor(ctx context.Context, next *successor, at time.Time) error {
	state, err := co.ConfigLogs.Refresh(ctx, next.target.District)
	if err != nil {
		return err
	}
	// Open the new case after the district's latest break in history, such as a restore from backup. Case numbers
	// contain the opening date, so an earlier date could repeat the number of a case that the restore lost.
	at = directory.AfterLastRecord(state, calendar.Later(at, state.Epoch().At.Add(calendar.Tick)))
	if state.HasLeft() || state.Timeline.At(at).Version(next.target.Procedure) == 0 {
		return errDeclined
	}

	err = decider.DecideIn(next.machine, state, state.Timeline, next.target.Open, &next.cmd, at, new(decider.Decision))
	if _, isRefused := errors.AsType[*casefile.Refusal](err); isRefused {
		return errDeclined
	}
	return err
}

// successorOf prepares the command that opens a transferred case in the receiving district, under the given key. It
// copies the field values, documents and personal data of the original case. It writes nothing, and the caller must set
// the time of the opening.
func (co *Relay) successorOf(
	ctx context.Context, msg *Message, earlier *txn.LoadedCase, key store.Key,
) (*successor, error) {
	file := earlier.Case
	predecessor, err := co.Cases.Predecessor(ctx, msg.From, file.Procedure, msg.Entry.At)
	if err != nil {
		return nil, err
	}
	private, err := store.PrivateOf(ctx, co.Store, msg.From.District, msg.From.Case)
	if err != nil {
		return nil, err
	}

	empty := &casefile.Case{ID: key.Case.String(), District: key.District, Predecessor: predecessor.ForOtherDistrict()}
	next := &successor{
		machine: earlier.Machine,
		target:  txn.Target{Key: key, Open: empty, Procedure: file.Procedure, Version: file.Version},
		cmd:     decider.Command{Event: journal.EventOpen, Actor: journal.Engine, Classes: file.Classes},
		private: slices.DeleteFunc(private, func(p store.PrivateValue) bool { return p.Name == store.HandleName }),
	}
	next.copyInput(file)
	empty.Origin = file.Application(earlier.Number.String())
	next.copyReason(msg)

	// A district finds an applicant's cases by a handle, which is a hash keyed with the district's own secret. So
	// compute a new handle for the receiving district.
	if applicant := record.Find(next.private, file.Applicant); applicant != nil {
		secret, err := co.Store.Secret(ctx, key.District)
		if err != nil {
			return nil, err
		}
		empty.Applicant = file.Applicant
		handle := store.PrivateValue{Name: store.HandleName, Value: record.Handle(secret, string(applicant))}
		next.private = append(next.private, handle)
	}
	return next, nil
}

// copyReason adds the officer's reason for a transfer to the command that opens the new case in the receiving district.
// It skips a reason that has been erased.
func (s *successor) copyReason(transfer *Message) {
	reason := transfer.Entry.Reason
	if record.Find(s.private, reason) != nil {
		s.cmd.Inputs = []journal.Input{{Name: procedure.NeedReason, Commitment: reason}}
	}
}

// copyInput copies the field values and documents of a transferred case into the command that opens the new case in the
// receiving district.
//
// Personal data may have been erased from the original case, and such values and documents are left out. Otherwise the
// new journal would refer to missing data, with no record of the erasure to explain that to an auditor.
func (s *successor) copyInput(file *casefile.Case) {
	for _, fieldValue := range file.Data {
		if fieldValue.Commitment.IsZero() || record.Find(s.private, fieldValue.Commitment) != nil {
			s.cmd.Data = append(s.cmd.Data, fieldValue)
		}
	}

	if file.Predecessor.Paid > 0 { // the case's own field may lack what was paid in the voided case that it replaces
		s.cmd.Data = casefile.Upsert(s.cmd.Data, procedure.FeePaid, file.TotalPaidValue(0), casefile.NameOfFieldValue)
	}

	latest := map[string]store.PrivateValue{}
	for _, value := range s.private {
		latest[value.Name] = value
	}
	for _, document := range file.Documents {
		if record.Find(s.private, document.Commitment) == nil {
			continue
		}

		// An extra document is one that an officer asked for in free text. Copy that text too, and renumber the
		// document for the new case.
		if _, isExtra := journal.ExtraDocumentTitle(document.Name); isExtra {
			extra := journal.Document{Name: journal.ExtraDocumentName(len(s.cmd.ExtraDocuments) + 1)}
			if words, ok := latest[record.ExtraDocumentWords(document.Name)]; ok {
				extra.Commitment = record.Commitment(words.Salt, words.Value)
			}
			s.cmd.ExtraDocuments = append(s.cmd.ExtraDocuments, extra)
			document.Name = extra.Name
		}
		s.cmd.Documents = append(s.cmd.Documents, document)
	}
}
