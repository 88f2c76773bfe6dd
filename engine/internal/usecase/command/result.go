package command

import (
	"context"

	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/record"
)

// answer builds the response to a command after tx has finished. It returns the original result if the command is a
// retry, an error if the command was refused, and otherwise the newly committed result.
func (x executor) answer(ctx context.Context, sub *submission, cmd *decider.Command, tx *txn.Txn) (Result, error) {
	switch outcome := &tx.Result; {
	case outcome.First != nil: // a command with this ID was accepted before
		return x.replay(ctx, sub, *outcome.First)
	case outcome.Refusal != nil:
		nameWhoMayRule(cmd, outcome.Refusal)
		refused := x.refusalError(ctx, sub, tx.Loaded.Machine, outcome.Refusal)
		return Result{}, x.withUnseen(ctx, sub, cmd.Expect, refused)
	default:
		// Mark the entry's uploads as used, so that no later command can attach them again.
		x.Node.Cases.KeepAttachments(ctx, outcome.Entry)
		return x.acceptedResult(ctx, sub, cmd, tx), nil
	}
}

// acceptedResult builds the result of a command that tx has just committed, without reading the case again.
func (x executor) acceptedResult(ctx context.Context, sub *submission, cmd *decider.Command, tx *txn.Txn) Result {
	committed := &tx.Result

	// A time limit has no due date if it ends after the last day of the calendar. The result lists such limits. Log
	// them too, because nobody reads the result of a command sent by a background worker (Engine.Work).
	beyondCalendar := committed.After.BeyondCalendar()
	if len(beyondCalendar) > 0 {
		x.Config.Log.WarnContext(ctx, "a time limit has no due date, because it ends after the calendar; load a longer calendar",
			"district", sub.key.District, "case", sub.key.Case.String(), "limits", beyondCalendar)
	}

	return Result{
		Command:        cmd.ID,
		District:       sub.key.District,
		Case:           sub.key.Case.String(),
		Number:         committed.Number.String(),
		RawEntry:       *committed.Entry,
		BeyondCalendar: beyondCalendar,
		Committed:      Committed{After: committed.After, Head: committed.Head, Machine: tx.MachineAfter()},
	}
}

// FoldAfter rebuilds a case from its journal, as it was just after the command that produced the given result. The case
// includes any automatic entries that the command triggered. FoldAfter is needed when the result does not carry the
// case, as after a retry. It does not check access rights.
func FoldAfter(ctx context.Context, call *apicall.Call, result *Result) (txn.StoredCase, error) {
	key := record.CaseKey(result.District, result.Case)
	last := result.RawEntry.Seq
	for entry, err := range call.Journal(ctx, key, last) {
		if err != nil {
			return txn.StoredCase{}, err
		}
		// An entry that the command triggered has the command's timestamp, the engine as its actor, and no command ID.
		isConsequence := entry.Actor == journal.Engine && entry.Command == "" && entry.At.Equal(result.RawEntry.At)
		if !isConsequence {
			break
		}
		last = entry.Seq
	}

	// The Result may have been built by the API's caller rather than the engine, so the case or the entry may not
	// exist.
	folded, err := call.Node.Cases.Fold(ctx, key, last)
	if err != nil {
		return txn.StoredCase{}, errmap.NotFound(err, errmap.NoCase(result.Case))
	}
	after := folded.Stored()
	after.Number = result.Number
	return after, nil
}
