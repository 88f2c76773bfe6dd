package engine

import (
	"cmp"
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
// It reads no case unless the result is a replay, is overdue, or is an opening, whose Notice names likely duplicates.
func (c *Client) Describe(ctx context.Context, r Result) (doc view.Answer, err error) {
	ctx, q, err := c.admitOutsiders().admitDesks().begin(ctx, core.Present)
	if err != nil {
		return doc, err
	}
	if r.isExternal {
		return q.describeExternal(ctx, &r)
	}
	q.Rights.ActAs(r.Entry.Actor)
	after := txn.StoredCase{Case: r.after, Machine: r.machine, Number: r.Number, Head: r.head}
	if r.after == nil {
		after, err = q.caseAfter(ctx, &r)
	} else {
		err = q.Rights.CheckCase(ctx, auth.OpCaseShow, record.CaseKey(r.after.District, r.after.ID))
	}
	if err != nil {
		return doc, err
	}
	q.At, q.NamesAreOptional = after.At, true // the command is durable, and must not seem to have failed
	d, err := q.Read.DescribeFully(ctx, after)
	if err != nil {
		return doc, err
	}
	if q.Who.IsApplicant() {
		doc = view.Answer{Case: d.Summary(), Command: r.Command, Replayed: r.Replayed, Entry: d.ApplicantEntry(&r.Entry)}
		q.addNewsSince(ctx, d, &doc)
		doc.Case = presenter.WithoutOfficers(doc.Case)
		return doc, nil
	}
	doc = view.Answer{Case: d.Summary(), Command: r.Command, Replayed: r.Replayed, Entry: d.Entry(&r.Entry), Warning: d.Notice(&r.Entry)}
	if r.opening != nil {
		doc.Warning = q.applicants().duplicateNotice(ctx, d, r.opening, doc.Warning)
	}
	doc.Warning = d.WithCalendarNotice(doc.Warning)
	q.addNewsSince(ctx, d, &doc)
	if doc.Overdue {
		doc.Inherited, _ = q.Read.Inherited(ctx, d) // optional, like the names
	}
	return doc, nil
}

// addNewsSince keeps a replayed answer from misleading its reader: it says what is in doubt now, and that the case
// has been voided since. The answer stays as it is if the case cannot be read.
func (c call) addNewsSince(ctx context.Context, then *presenter.Case, doc *view.Answer) {
	if !doc.Replayed {
		return
	}
	k := record.CaseKey(then.File.District, then.File.ID)
	current, err := c.LoadCase(ctx, k)
	if err != nil {
		return
	}
	d := *then
	d.File = current.Case
	d.Machine = current.Machine
	d.Now = current.At
	if doc.Doubt = d.Doubt(); current.Voided && !then.File.Voided {
		isFollowed, _ := c.IsFollowed(ctx, k)
		doc.Warning = d.WithVoidedNotice(doc.Warning, isFollowed)
	}
}

// caseAfter folds the case of a replayed result, up to the last entry that its command caused.
func (c call) caseAfter(ctx context.Context, r *Result) (txn.StoredCase, error) {
	k := record.CaseKey(r.District, r.Case)
	if err := c.Rights.CheckCase(ctx, auth.OpCaseShow, k); err != nil {
		return txn.StoredCase{}, err
	}
	if isHidden, err := c.Rights.Hides(ctx, k); err != nil || isHidden {
		return txn.StoredCase{}, cmp.Or[error](err, errmap.NoCase(r.Case))
	}
	return c.commands().foldAfter(ctx, r)
}

// foldAfter is caseAfter without its checks of rights.
func (x executor) foldAfter(ctx context.Context, r *Result) (txn.StoredCase, error) {
	k := record.CaseKey(r.District, r.Case)
	last := r.Entry.Seq
	for entry, err := range x.Journal(ctx, k, last) {
		if err != nil {
			return txn.StoredCase{}, err
		}
		if entry.Actor != casefile.Engine || entry.Command != "" || !entry.At.Equal(r.Entry.At) {
			break
		}
		last = entry.Seq
	}
	folded, err := x.Node.Cases.Fold(ctx, k, last)
	if err != nil {
		return txn.StoredCase{}, errmap.NotFound(err, errmap.NoCase(r.Case))
	}
	after := folded.Stored()
	after.Number = r.Number
	return after, nil
}
