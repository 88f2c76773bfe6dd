package engine

import (
	"context"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/view"
)

// Describe returns the response for a result: its entry, and the case as it was after that entry and those that the
// engine appended with it. It is separate from [Client.Do], so that a program which displays nothing avoids its cost.
// The Warning of an opening names likely duplicates.
func (c *Client) Describe(ctx context.Context, result Result) (view.Answer, error) {
	// Services and the desks of other districts send commands too, so they are admitted.
	ctx, call, err := c.admitOutsiders().admitDesks().begin(ctx, core.Present)
	if err != nil {
		return view.Answer{}, err
	}

	// The operator sees confidential cases as the command's actor does.
	call.Rights.ActAs(result.Entry.Actor)
	after, err := call.caseAfter(ctx, &result)
	if err != nil {
		return view.Answer{}, err
	}

	// The command is durable, and must not seem to have failed because a display name cannot be read.
	call.NamesAreOptional = true
	call.At = after.At // so that a replay, however late, judges what is overdue as the first answer did
	described, err := call.Read.DescribeFully(ctx, after)
	if err != nil {
		return view.Answer{}, err
	}

	doc := view.Answer{Case: described.Summary(), Command: result.Command, Replayed: result.Replayed}
	doc.Entry = described.Entry(&result.Entry)
	if !result.Replayed { // later rulings may have changed what this one does
		doc.Effects = call.rulingEffects(ctx, described, &result.Entry)
	}
	doc.Warning = described.Notice(&result.Entry)
	if result.opening != nil {
		doc.Warning = call.applicants().duplicateNotice(ctx, described, result.opening, doc.Warning)
	}
	doc.Warning = described.WithCalendarNotice(doc.Warning)
	call.addChangesSince(ctx, described, &doc)
	return doc, nil
}

// addChangesSince keeps a replayed answer from misleading its reader: it says what is in doubt now, and that the case
// has been voided since. The answer stays as it is if the case cannot be read.
func (c call) addChangesSince(ctx context.Context, then *presenter.Case, doc *view.Answer) {
	if !doc.Replayed {
		return
	}
	key := record.CaseKey(then.File.District, then.File.ID)
	// The command was accepted, so a failure to read the case must not make its retry seem to have failed.
	current, err := c.LoadCase(ctx, key)
	if err != nil {
		return
	}

	present := *then
	present.File = current.Case
	present.Machine = current.Machine
	present.Now = current.At
	doc.Doubt = present.Doubt()

	if current.Voided && !then.File.Voided {
		// The notice advises entering the case again unless another follows it. If that cannot be read, it still warns.
		isFollowed, _ := c.IsFollowed(ctx, key)
		doc.Warning = present.WithVoidedNotice(doc.Warning, isFollowed)
	}
}

// caseAfter returns the case as the command of a result left it, if the caller has the right to see cases there. A case
// that the result carries is not read again, so only one that is rebuilt is checked for being hidden.
func (c call) caseAfter(ctx context.Context, result *Result) (txn.StoredCase, error) {
	if after := result.after; after != nil {
		if err := c.Rights.CheckCase(ctx, auth.OpCaseShow, record.CaseKey(after.District, after.ID)); err != nil {
			return txn.StoredCase{}, err
		}

		stored := txn.StoredCase{Case: after, Machine: result.machine, Number: result.Number, Head: result.head}
		stored.Base = record.NewBase(after.Seq, result.head)
		return stored, nil
	}

	// A replayed result carries no case, so the case is rebuilt from its journal. The fields that name it are exported,
	// so unlike result.after they do not prove that a command on that case was accepted.
	key := record.CaseKey(result.District, result.Case)
	if err := c.Rights.CheckCase(ctx, auth.OpCaseShow, key); err != nil {
		return txn.StoredCase{}, err
	}
	isHidden, err := c.Rights.Hides(ctx, key)
	if err != nil {
		return txn.StoredCase{}, err
	}
	if isHidden {
		return txn.StoredCase{}, errmap.NoCase(result.Case)
	}
	return c.commands().foldAfter(ctx, result)
}

// foldAfter folds the case of a replayed result, up to the last entry that its command caused. It checks no right.
func (x executor) foldAfter(ctx context.Context, result *Result) (txn.StoredCase, error) {
	key := record.CaseKey(result.District, result.Case)
	last := result.Entry.Seq
	for entry, err := range x.Journal(ctx, key, last) {
		if err != nil {
			return txn.StoredCase{}, err
		}
		// The engine appends the consequences of a command at the command's own time, and under no command id.
		isConsequence := entry.Actor == casefile.Engine && entry.Command == "" && entry.At.Equal(result.Entry.At)
		if !isConsequence {
			break
		}
		last = entry.Seq
	}

	// The fields of a Result are exported, so they may name a case or an entry that does not exist.
	folded, err := x.Node.Cases.Fold(ctx, key, last)
	if err != nil {
		return txn.StoredCase{}, errmap.NotFound(err, errmap.NoCase(result.Case))
	}
	after := folded.Stored()
	after.Number = result.Number
	return after, nil
}
