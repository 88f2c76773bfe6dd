package command

import (
	"context"
	"slices"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/store"
)

// replay answers a command whose id was accepted before with the outcome that it had then, provided
// that checkIsRetry takes it for a retry.
func (x executor) replay(ctx context.Context, sub *submission, first store.Record) (Result, error) {
	entry, private, err := x.readCommand(ctx, sub.key.District, first)
	if err != nil {
		return Result{}, err
	}
	if err := x.checkIsRetry(ctx, sub, first.Case, &entry, private); err != nil {
		return Result{}, err
	}

	// A refusal by the loop policy is journalled under the command's id, so its retry is refused again.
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

	// The first answer named the limits that had no due date then, so the case is rebuilt as the command left it.
	after, err := FoldAfter(ctx, x.Call, &result)
	if err != nil {
		return Result{}, err
	}
	result.BeyondCalendar = after.BeyondCalendar()
	return result, nil
}

// checkIsRetry returns an ErrConflict unless a submission passes as a repeat of the command that was accepted under its
// id. caseID, first and private are the case, the entry and the private values of that command.
func (x executor) checkIsRetry(
	ctx context.Context, sub *submission, caseID uuid.UUID, first *journal.Entry, private []store.PrivateValue,
) error {
	// Without a key, an applicant's command ids are their own. With one, the id derives from the key, so the first
	// command may be anybody's. The digest tells officers apart by the actor, but applicants only by Opening.Applicant,
	// and two services may use the same one for different people.
	hasKey := sub.newCase != nil && sub.newCase.Key != ""
	if hasKey && sub.cmd.Actor == journal.Applicant && sub.service != nil && first.Service != sub.service.name {
		return errKeyInUse(sub, sub.newCase.Key)
	}

	digest, salted := sub.digest(private)
	if digest == first.Digest {
		return nil
	}

	// The digests differ, so either the content does, or a value has been erased with its salt. An opening with a key
	// is a conflict in both cases, because the first command may have been another person's.
	if hasKey {
		return errKeyInUse(sub, sub.newCase.Key)
	}
	// After an erasure the two commands cannot be compared. An id that a caller chooses is normally theirs alone (see
	// journalledID), so the submission passes as a retry.
	if isPartlyErased := salted != len(record.Commitments(first)); isPartlyErased {
		return nil
	}

	x.Config.Log.WarnContext(ctx, "a command id was reused with different content",
		"district", sub.key.District, "case", caseID.String(), "command", sub.id.String())
	return errs.New(errs.ErrConflict, "this command id was already used for a different command").
		WithHint("use a new id for a new command")
}

// readCommand returns the entry of an accepted command, and the private values that were stored with it.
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
