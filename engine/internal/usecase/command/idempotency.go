package command

import (
	"context"
	"slices"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// replay returns the original outcome of a command that is sent again with the same id, without executing it twice. It
// takes the new command and the stored record of the original command. If the new command turns out to be a different
// command that reuses the id, replay returns an ErrConflict.
func (x executor) replay(ctx context.Context, sub *submission, first store.Record) (Result, error) {
	entry, private, err := x.readCommand(ctx, sub.key.District, first)
	if err != nil {
		return Result{}, err
	}
	if err := x.checkIsRetry(ctx, sub, first.Case, &entry, private); err != nil {
		return Result{}, err
	}

	// The original command may have been refused because two units had sent the case back and forth too often. Unlike
	// other refusals, that one is recorded in the journal, and a retry must get it too.
	if entry.Kind == journal.RefusedByPolicy {
		return Result{}, x.loopPolicyError(ctx, sub, &entry)
	}

	row, err := x.Node.Cases.CaseRow(ctx, store.Key{District: sub.key.District, Case: first.Case})
	if err != nil {
		return Result{}, errmap.Wrap(err)
	}
	result := Result{
		Command:  sub.id.String(),
		District: sub.key.District,
		Case:     first.Case.String(),
		Number:   row.Number.String(),
		RawEntry: entry,
		Replayed: true,
	}

	// BeyondCalendar lists the time limits that had no due date because the calendar ended too soon. To repeat the
	// original list, rebuild the case as the command left it.
	after, err := FoldAfter(ctx, x.Call, &result)
	if err != nil {
		return Result{}, err
	}
	result.BeyondCalendar = after.BeyondCalendar()
	return result, nil
}

// checkIsRetry is called when sub has the id of a command that was already accepted. It returns nil if sub is a retry
// of that command, and an ErrConflict if sub is a different command. It compares the digests (salted hashes) of their
// content.
//
// caseID, first and private describe the accepted command: its case, its journal entry and its personal values.
func (x executor) checkIsRetry(
	ctx context.Context, sub *submission, caseID uuid.UUID, first *journal.Entry, private []store.PrivateValue,
) error {
	// A caller may open a case under a key of its own choice, from which the command's id is derived. Two external
	// services could happen to send the same key and content for different people, so a retry must also come from the
	// same service.
	hasKey := sub.newCase != nil && sub.newCase.Key != ""
	if hasKey && sub.cmd.Actor == journal.Applicant && sub.service != nil && first.Service != sub.service.name {
		return errKeyInUse(sub, sub.newCase.Key)
	}

	digest, salted := sub.digest(private)
	if digest == first.Digest {
		return nil
	}

	// The digests differ, either because the content differs or because personal values have been erased. If the caller
	// chose a key, report a conflict either way, because the first command may be somebody else's.
	if hasKey {
		return errKeyInUse(sub, sub.newCase.Key)
	}
	// The digest cannot be recomputed once any of the original command's personal values has been erased, because the
	// value's salt is erased too. Assume a retry. That is safe because only the server's operator can use another
	// caller's command id; see journalledID.
	if isPartlyErased := salted != len(record.Commitments(first)); isPartlyErased {
		return nil
	}

	x.Config.Log.WarnContext(ctx, "a command id was reused with different content",
		"district", sub.key.District, "case", caseID.String(), "command", sub.id.String())
	return errs.New(errs.ErrConflict, "this command id was already used for a different command").
		WithHint("use a new id for a new command")
}

// readCommand decodes the journal entry in rec, and loads the personal values that were stored with that entry.
func (x executor) readCommand(
	ctx context.Context, district string, rec store.Record,
) (journal.Entry, []store.PrivateValue, error) {
	entry, err := record.DecodeEntry(rec)
	if err != nil {
		return entry, nil, errmap.Wrap(err)
	}
	private, err := store.PrivateOf(ctx, x.Store, district, rec.Case)
	if err != nil {
		return entry, nil, errmap.Wrap(err)
	}

	isOfOtherEntry := func(value store.PrivateValue) bool { return value.Seq != rec.Seq }
	return entry, slices.DeleteFunc(private, isOfOtherEntry), nil
}
