package command

import (
	"context"

	"github.com/motcua/motcua/engine/decider"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
)

// answer turns the outcome of a transaction into a result or a refusal.
func (x executor) answer(ctx context.Context, sub *submission, cmd *decider.Command, tx *txn.Txn) (Result, error) {
	switch outcome := &tx.Result; {
	case outcome.First != nil: // a command with this id was accepted before
		return x.replay(ctx, sub, *outcome.First)
	case outcome.Refusal != nil:
		nameWhoMayRule(cmd, outcome.Refusal)
		refused := x.refusalError(ctx, sub, tx.Loaded.Machine, outcome.Refusal)
		return Result{}, x.withUnseen(ctx, sub, cmd.Expect, refused)
	default:
		// This marks the entry's uploads as used, so that a later command that names them is refused.
		x.Node.Cases.KeepAttachments(ctx, outcome.Entry)
		return x.acceptedResult(ctx, sub, cmd, tx), nil
	}
}

// acceptedResult builds the result of a command that tx has just committed, without reading the case again.
func (x executor) acceptedResult(ctx context.Context, sub *submission, cmd *decider.Command, tx *txn.Txn) Result {
	committed := &tx.Result

	// The result names these limits too, but a worker of Engine.Work sees no result.
	beyondCalendar := committed.After.BeyondCalendar()
	if len(beyondCalendar) > 0 {
		x.Config.Log.WarnContext(ctx, "a time limit has no due date, because it ends after the calendar; load a longer calendar",
			"district", sub.key.District, "case", sub.key.Case.String(), "limits", beyondCalendar)
	}

	// Correcting the time of receipt can migrate the case to another version of its procedure. The entry of
	// Client.Migrate changes the rules too, but is no correction. Its command has no Versions to take the machine from,
	// and Migrate does not use the result's machine.
	machine := tx.Loaded.Machine
	if committed.Entry.Correction != nil && committed.After.RulesHash != machine.RulesHash {
		machine = cmd.Versions.For(committed.Entry.Kind)
	}

	return Result{
		Command:        cmd.ID,
		District:       sub.key.District,
		Case:           sub.key.Case.String(),
		Number:         committed.Number.String(),
		RawEntry:       *committed.Entry,
		BeyondCalendar: beyondCalendar,
		Committed:      Committed{After: committed.After, Head: committed.Head, Machine: machine},
	}
}

// FoldAfter folds the case of a replayed result, up to the last entry that its command caused. It checks no right.
func FoldAfter(ctx context.Context, call *core.Call, result *Result) (txn.StoredCase, error) {
	key := record.CaseKey(result.District, result.Case)
	last := result.RawEntry.Seq
	for entry, err := range call.Journal(ctx, key, last) {
		if err != nil {
			return txn.StoredCase{}, err
		}
		// The engine appends the consequences of a command at the command's own time, and under no command id.
		isConsequence := entry.Actor == journal.Engine && entry.Command == "" && entry.At.Equal(result.RawEntry.At)
		if !isConsequence {
			break
		}
		last = entry.Seq
	}

	// The fields of a Result are exported, so they may name a case or an entry that does not exist.
	folded, err := call.Node.Cases.Fold(ctx, key, last)
	if err != nil {
		return txn.StoredCase{}, errmap.NotFound(err, errmap.NoCase(result.Case))
	}
	after := folded.Stored()
	after.Number = result.Number
	return after, nil
}
