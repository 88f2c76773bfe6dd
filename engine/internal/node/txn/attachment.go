package txn

import (
	"context"
	"encoding/hex"
	"errors"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/internal/node/health"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/store"
)

const (
	// AttachmentLifetime is how long an upload waits for the command that hands it in.
	AttachmentLifetime = 24 * time.Hour
	// uploadCleanupInterval is how often unattached uploads are removed. It is also their grace
	// period after AttachmentLifetime: a command decided in time is durable by then.
	uploadCleanupInterval = time.Hour
)

// AttachmentName returns the name under which the attachment with a commitment is stored.
func AttachmentName(commitment journal.Commitment) string { return hex.EncodeToString(commitment[:]) }

// KeepAttachments marks the attachments that an entry hands in as belonging to a case. If it is
// interrupted, RemoveUnusedUploads attaches them later.
func (cs *Cases) KeepAttachments(ctx context.Context, e *journal.Entry) {
	if cs.attachments == nil || e.Kind == journal.Erased {
		return
	}

	ctx = context.WithoutCancel(ctx) // the entry is durable even if the caller has given up
	for _, file := range record.FilesOf(e.Documents) {
		if err := cs.attachments.Attach(ctx, AttachmentName(file)); err != nil {
			health.LogError(ctx, cs.log, "cannot store a submitted attachment", "", err)
		}
	}
}

// RemoveAttachments removes the [Cases.ErasedFiles] of an entry.
func (cs *Cases) RemoveAttachments(
	ctx context.Context, from store.Attachments, key store.Key, e *journal.Entry,
) error {
	if from == nil {
		return nil
	}
	files, err := cs.ErasedFiles(ctx, key, e)
	if err != nil {
		return err
	}

	for _, file := range files {
		if err := from.Remove(ctx, AttachmentName(file)); err != nil {
			return err
		}
	}
	return nil
}

// ErasedFiles returns the files that go with an Erased entry of a case. A file stays if it was handed in to another
// case too, or if an ancestor uses it. A sibling can have it only through an ancestor.
func (cs *Cases) ErasedFiles(ctx context.Context, key store.Key, e *journal.Entry) ([]journal.Commitment, error) {
	named := record.FilesOf(e.Documents)
	if len(named) == 0 {
		return nil, nil
	}
	inUse, err := cs.filesOfAncestors(ctx, key)
	if err != nil {
		return nil, err
	}

	var erased []journal.Commitment
	for _, file := range named {
		isShared, err := cs.isAttached(ctx, file, key.Case)
		if err != nil {
			return nil, err
		}
		if !isShared && !slices.Contains(inUse, file) {
			erased = append(erased, file)
		}
	}
	return erased, nil
}

// filesOfAncestors returns the files that the ancestors of a case have not erased. Those include the files that came
// with an answer, which no search finds there.
func (cs *Cases) filesOfAncestors(ctx context.Context, key store.Key) (files []journal.Commitment, err error) {
	for {
		journal, err := cs.ReadJournal(ctx, key)
		if errors.Is(err, store.ErrNotFound) { // its district is in another database, with files of its own
			return files, nil
		}
		if err != nil {
			return nil, err
		}
		parent := journal.Case.Parent
		if parent.Case == "" {
			return files, nil
		}

		key = record.CaseKey(parent.District, parent.Case)
		private, err := store.PrivateOf(ctx, cs.store, key.District, key.Case)
		if err != nil {
			return nil, err
		}
		files = append(files, record.FilesIn(private)...)
	}
}

// isAttached reports whether an attachment was handed in to a case other than except, in any district.
func (cs *Cases) isAttached(ctx context.Context, attachment journal.Commitment, except uuid.UUID) (bool, error) {
	districts, err := cs.store.Districts(ctx)
	if err != nil {
		return false, err
	}

	isOther := func(id uuid.UUID) bool { return id != except }
	for _, district := range districts {
		// Two results are enough, because at most one of them is except.
		cases, err := cs.store.Search(ctx, district.Name, record.FileSearchText(attachment), 2)
		if err != nil {
			return false, err
		}
		if slices.ContainsFunc(cases, isOther) {
			return true, nil
		}
	}
	return false, nil
}

// RemoveUnusedUploads is the job that removes uploads that no command handed in, at most once in
// uploadCleanupInterval. It reports a failure instead of returning it: no case depends on the cleanup, so
// an unreachable attachment store must not make RunOnce fail.
func (cs *Cases) RemoveUnusedUploads(ctx context.Context) (again bool, err error) {
	now := cs.localNow()
	last := cs.uploadsCleanedAt.Load()
	ranLately := last != nil && now.Sub(*last) < uploadCleanupInterval
	if cs.attachments == nil || ranLately {
		return false, nil
	}
	if _, err := cs.clock.Now(ctx); err != nil { // a clock that has jumped would expire every upload
		return false, nil
	}
	cs.uploadsCleanedAt.Store(&now)

	ctx, done := cs.epochs.UntilRolledBack(ctx)
	defer done()
	failure := cs.removeUnattached(ctx, now)
	cs.health.ReportFailure(ctx, new(health.FailureLog), "", failure,
		"cannot delete attachments that were never submitted")
	return false, nil
}

// removeUnattached removes expired uploads, but attaches those that a case turns out to have.
func (cs *Cases) removeUnattached(ctx context.Context, now time.Time) error {
	expired, err := cs.attachments.Unattached(ctx, now.Add(-AttachmentLifetime-uploadCleanupInterval))
	if err != nil {
		return err
	}

	for _, name := range expired {
		// Unattached lists only well-formed names, so each decodes to a whole commitment.
		commitment, err := hex.DecodeString(name)
		if err != nil {
			return err
		}
		isHandedIn, err := cs.isAttached(ctx, journal.Commitment(commitment), uuid.Nil)
		if err != nil {
			return err
		}

		if isHandedIn { // KeepAttachments failed or was interrupted
			err = cs.attachments.Attach(ctx, name)
		} else {
			err = cs.attachments.Remove(ctx, name)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
