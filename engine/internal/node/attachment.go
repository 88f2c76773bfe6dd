package node

import (
	"context"
	"encoding/hex"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

const (
	// AttachmentLife is how long an upload waits for the command that hands it in.
	AttachmentLife = 24 * time.Hour
	// attachmentSweepInterval is how often unattached uploads are removed. It is also their grace
	// period after AttachmentLife: a command decided in time is durable by then.
	attachmentSweepInterval = time.Hour
)

// AttachmentName returns the name under which the attachment with a commitment is stored.
func AttachmentName(commitment casefile.Commitment) string { return hex.EncodeToString(commitment[:]) }

// KeepAttachments marks the attachments that an entry hands in as belonging to a case. If it is
// interrupted, sweepAttachments attaches them later.
func (n *Node) KeepAttachments(ctx context.Context, e *casefile.Entry) {
	if n.Attachments == nil || e.Kind == casefile.Erased {
		return
	}
	ctx = context.WithoutCancel(ctx) // the entry is durable even if the caller has given up
	for _, file := range record.FilesOf(e.Documents) {
		if err := n.Attachments.Attach(ctx, AttachmentName(file)); err != nil {
			n.logError(ctx, "cannot store a submitted attachment", "", err)
		}
	}
}

// removeAttachments removes the attachments that an Erased entry of the case id names. It spares an
// attachment that another case has, too, which two simultaneous commands can cause.
func (n *Node) removeAttachments(ctx context.Context, from store.Attachments, id uuid.UUID, e *casefile.Entry) error {
	if from == nil {
		return nil
	}
	for _, file := range record.FilesOf(e.Documents) {
		attached, err := n.isAttached(ctx, file, id)
		if err != nil {
			return err
		}
		if !attached {
			if err := from.Remove(ctx, AttachmentName(file)); err != nil {
				return err
			}
		}
	}
	return nil
}

// isAttached reports whether an attachment was handed in to a case other than except, in any district.
func (n *Node) isAttached(ctx context.Context, attachment casefile.Commitment, except uuid.UUID) (bool, error) {
	districts, err := n.Store.Districts(ctx)
	for _, d := range districts {
		cases, err := n.Store.Search(ctx, d.Name, record.FileSearchText(attachment), 2)
		if err != nil || slices.ContainsFunc(cases, func(id uuid.UUID) bool { return id != except }) {
			return err == nil, err
		}
	}
	return false, err
}

// sweepAttachments is the job that removes uploads that no command handed in, at most once in
// attachmentSweepInterval. It reports a failure instead of returning it: no case depends on the sweep, so
// an unreachable attachment store must not make RunOnce fail.
func (n *Node) sweepAttachments(ctx context.Context) (again bool, err error) {
	now := n.LocalNow()
	if last := n.attachmentsSweptAt.Load(); n.Attachments == nil || last != nil && now.Sub(*last) < attachmentSweepInterval {
		return false, nil
	}
	if _, err := n.Now(ctx); err != nil { // a clock that has leapt would expire every upload
		return false, nil
	}
	n.attachmentsSweptAt.Store(&now)
	ctx, done := n.untilForgotten(ctx)
	defer done()
	n.reportFailure(ctx, new(failureLog), "", n.removeUnattached(ctx, now), "cannot delete attachments that were never submitted")
	return false, nil
}

// removeUnattached removes expired uploads, but attaches those that a case turns out to have.
func (n *Node) removeUnattached(ctx context.Context, now time.Time) error {
	old, err := n.Attachments.Unattached(ctx, now.Add(-AttachmentLife-attachmentSweepInterval))
	if err != nil {
		return err
	}
	for _, name := range old {
		commitment, err := hex.DecodeString(name)
		if err != nil {
			return err
		}
		attached, err := n.isAttached(ctx, casefile.Commitment(commitment), uuid.Nil)
		if err != nil {
			return err
		}
		resolve := n.Attachments.Remove
		if attached {
			resolve = n.Attachments.Attach
		}
		if err := resolve(ctx, name); err != nil {
			return err
		}
	}
	return nil
}
