package query

import (
	"context"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/internal/usecase/command"
	"github.com/motcua/motcua/engine/view"
)

// Describe converts the result of an accepted command into a response for display. The response has the case as the
// command left it, the new journal entry, and any warnings for the user. If the command was a ruling, the response also
// lists the effects.
func Describe(ctx context.Context, scope snapshot.Scope, result command.Result) (view.CommandResult, error) {
	// Allow external programs and the front desks of other districts, because they send commands too.
	ctx, call, err := begin(ctx, scope.WithOutsiders().WithDesks(), apicall.Present)
	if err != nil {
		return view.CommandResult{}, err
	}

	// The server's operator can send a command on behalf of an officer. Show only the confidential cases that this
	// officer may see.
	call.Rights.ActAs(result.RawEntry.Actor)
	after, err := call.caseAfter(ctx, &result)
	if err != nil {
		return view.CommandResult{}, err
	}

	// The command is committed, so it must not appear to have failed just because a display name cannot be read.
	call.NamesAreOptional = true
	call.At = after.At // so that a retried command shows the same overdue status as the first response
	described, err := call.Read.DescribeFully(ctx, after)
	if err != nil {
		return view.CommandResult{}, err
	}
	_ = call.Read.AddLooping(ctx, described) // nor because the journal cannot be read again

	doc := view.CommandResult{Case: described.Summary(), Command: result.Command, Replayed: result.Replayed}
	doc.Entry = call.withPayments(ctx, described, &result.RawEntry).Entry(&result.RawEntry)
	if !result.Replayed { // omit on a retry, because the effects may have changed since
		doc.Effects = call.rulingEffects(ctx, described, &result.RawEntry)
	}
	doc.Warning = described.Notice(&result.RawEntry)
	if entry := &result.RawEntry; entry.Kind == journal.Erased {
		doc.Warning = new(described.ErasureNotice(entry, call.remainsOf(ctx, described, entry)))
	}
	if result.RawEntry.Kind == journal.Transferred {
		doc.Warning = new(described.TransferWarning(call.linkToSuccessor(ctx, described.File)))
	}
	doc.Warning = command.SimilarNotice(ctx, call.Call, &result, doc.Warning)
	doc.Warning = described.WithAccessNotice(doc.Warning, &result.RawEntry)
	doc.Warning = described.WithCalendarNotice(doc.Warning)
	call.addChangesSince(ctx, described, &doc)
	doc.Caveat = call.withEarlierPayment(ctx, doc.Caveat, described)
	return doc, nil
}

// withPayments returns the case from which to describe entry. If entry is a correction that may affect a payment, that
// is a copy of after with its history, so that the response names the amount.
func (c reader) withPayments(ctx context.Context, after *presenter.Case, entry *journal.Entry) *presenter.Case {
	correction := entry.Correction
	if correction == nil || len(entry.Data) > 0 || after.File.NumPayments() == 0 {
		return after
	}

	current := *after
	if err := c.Read.AddHistory(ctx, &current); err != nil { // the command must not appear to have failed
		return after
	}
	return &current
}

// addChangesSince adds up-to-date warnings to the response for a retried command. It does nothing if the command is not
// a retry.
//
// The response and original both show the case as the first command left it, which may now be misleading. So
// addChangesSince loads the current case, and warns if it has since been voided. It also refreshes doc.Caveat, the
// warning that the displayed state may be unreliable.
func (c reader) addChangesSince(ctx context.Context, original *presenter.Case, doc *view.CommandResult) {
	if !doc.Replayed {
		return
	}
	key := record.CaseKey(original.File.District, original.File.ID)
	// Ignore errors, because the command was accepted and its retry must not appear to have failed.
	current, err := c.LoadCase(ctx, key)
	if err != nil {
		return
	}

	present := *original
	present.File = current.Case
	present.Machine = current.Machine
	present.Now = current.At
	doc.Caveat = present.Caveat()

	if current.Voided && !original.File.Voided {
		// The warning advises entering the case again, unless a follow-up case already exists. If that lookup fails,
		// warn anyway.
		isFollowed, _ := c.IsFollowed(ctx, key)
		doc.Warning = present.WithVoidedNotice(doc.Warning, isFollowed)
	}
}

// caseAfter returns a case as it was just after an accepted command. It returns an error if the caller lacks the
// permission to view cases in the case's district.
//
// A fresh result already contains the case. The result of a retried command does not, so the case is rebuilt from its
// journal. A rebuilt case is also refused if it is confidential and hidden from the caller.
func (c reader) caseAfter(ctx context.Context, result *command.Result) (txn.StoredCase, error) {
	if after := result.After; after != nil {
		if err := c.Rights.CheckCase(ctx, auth.OpCaseShow, record.CaseKey(after.District, after.ID)); err != nil {
			return txn.StoredCase{}, err
		}

		stored := txn.StoredCase{Case: after, Machine: result.Machine, Number: result.Number, Head: result.Head}
		stored.ETag = record.NewETag(after.Seq, result.Head)
		return stored, nil
	}

	// Check confidentiality too, because a caller can put any case into result.District and result.Case. The branch
	// above needs no such check, because only the engine can set result.After.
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
	return command.FoldAfter(ctx, c.Call, result)
}
