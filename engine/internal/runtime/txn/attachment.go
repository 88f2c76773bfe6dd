package txn

import (
	"context"
	"encoding/hex"
	"errors"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/runtime/health"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

const (
	// AttachmentLifetime is how long after its upload a file can be submitted with a command.
	AttachmentLifetime = 24 * time.Hour
	// uploadCleanupInterval is how often unused uploads are removed. It is also a grace period after
	// AttachmentLifetime, which lets a command that was accepted just in time finish its commit.
	uploadCleanupInterval = time.Hour
)

// AttachmentName returns the name under which an uploaded file is stored, given the file's commitment.
func AttachmentName(commitment journal.Commitment) string { return hex.EncodeToString(commitment[:]) }

// KeepAttachments marks the files of journal entry e as being in use, so that they are not deleted as unused uploads.
// Call it after the entry is committed. Failures are only logged, because [Cases.RemoveUnusedUploads] marks any missed
// files later.
func (cs *Cases) KeepAttachments(ctx context.Context, e *journal.Entry) {
	if cs.Attachments == nil || e.Kind == journal.Erased {
		return
	}

	ctx = context.WithoutCancel(ctx) // the entry is committed, so continue even if the caller has given up
	for _, file := range record.FilesOf(e.Documents) {
		if err := cs.Attachments.Attach(ctx, AttachmentName(file)); err != nil {
			health.LogError(ctx, cs.Log, "cannot store a submitted attachment", "", err)
		}
	}
}

// RemoveAttachments deletes uploaded files when personal data is erased from a case. The given entry records the
// erasure, and lists the files. A file is kept if another case still uses it; see [Cases.ErasedFiles]. A copied
// database also keeps the files of its original.
//
// If the given file storage is nil, RemoveAttachments does nothing. For the database's own storage, use
// [Cases.ReleaseAttachments] instead.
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
		if _, err := cs.removeOwn(ctx, from, AttachmentName(file)); err != nil {
			return err
		}
	}
	return nil
}

// ErasedFiles returns the uploaded files that must be deleted because of an Erased entry, which records the erasure of
// personal data from a case. It omits files that were also submitted to another case, or that the case's parent or a
// higher ancestor still uses. Siblings need no check, because they can share a file only through an ancestor.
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

// filesOfAncestors returns the uploaded files that are still used by a case's parent, its grandparent and so on. An
// erasure of personal data in the child case must keep those files.
//
// The search in [Cases.isAttached] is not enough for this. A child can pass files to its parent with its answer, and
// the search does not find those files in the parent.
func (cs *Cases) filesOfAncestors(ctx context.Context, key store.Key) (files []journal.Commitment, err error) {
	for {
		journal, err := cs.ReadJournal(ctx, key)
		if errors.Is(err, store.ErrNotFound) { // the case's district is in another database, which has its own files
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
		private, err := store.PrivateOf(ctx, cs.Store, key.District, key.Case)
		if err != nil {
			return nil, err
		}
		files = append(files, record.FilesIn(private)...)
	}
}

// isAttached reports whether an uploaded file has been submitted to a case in any district. ignored is the id of one
// case to skip, or uuid.Nil to skip none.
func (cs *Cases) isAttached(ctx context.Context, attachment journal.Commitment, ignored uuid.UUID) (bool, error) {
	districts, err := cs.Store.Districts(ctx)
	if err != nil {
		return false, err
	}

	isOther := func(id uuid.UUID) bool { return id != ignored }
	for _, district := range districts {
		// Two results are enough, because at most one of them is the ignored case.
		cases, err := cs.Store.Search(ctx, district.Name, record.FileSearchText(attachment), 2)
		if err != nil {
			return false, err
		}
		if slices.ContainsFunc(cases, isOther) {
			return true, nil
		}
	}
	return false, nil
}

// RemoveUnusedUploads is a background job that deletes uploaded files that have expired without being submitted to a
// case, and retries [Cases.RemoveHeldFiles]. It does the work at most once per uploadCleanupInterval.
//
// Its results are those that the scheduler expects of a job, but they are always false and nil. Failures go to the
// health monitor instead. No case depends on the cleanup, so unreachable file storage must not make the engine's
// background work return an error.
func (cs *Cases) RemoveUnusedUploads(ctx context.Context) (again bool, err error) {
	now := cs.LocalNow()
	last := cs.uploadsCleanedAt.Load()
	ranLately := last != nil && now.Sub(*last) < uploadCleanupInterval
	if cs.Attachments == nil || ranLately {
		return false, nil
	}
	if _, err := cs.Clock.Now(ctx); err != nil { // a clock that has jumped ahead would make every upload seem expired
		return false, nil
	}
	cs.uploadsCleanedAt.Store(&now)

	ctx, done := cs.Epochs.UntilRolledBack(ctx)
	defer done()
	failure := cs.removeUnattached(ctx, now)
	cs.Health.ReportFailure(ctx, new(health.FailureLog), "", failure,
		"cannot delete attachments that were never submitted")
	cs.RemoveHeldFiles(ctx)
	return false, nil
}

// removeUnattached deletes the expired uploads that no case uses. If an expired upload was submitted to a case but
// never marked as in use, removeUnattached marks it instead of deleting it.
func (cs *Cases) removeUnattached(ctx context.Context, now time.Time) error {
	expired, err := cs.Attachments.Unattached(ctx, now.Add(-AttachmentLifetime-uploadCleanupInterval))
	if err != nil || len(expired) == 0 {
		return err
	}
	// The original of a restored database may have submitted such an upload, in a case that the copy lacks.
	unapproved, err := cs.Districts.Unapproved(ctx)
	if err != nil {
		return err
	}

	for _, name := range expired {
		// A file's name is its commitment in hexadecimal. Unattached returns only well-formed names, so the length
		// needs no check.
		commitment, err := hex.DecodeString(name)
		if err != nil {
			return err
		}
		isHandedIn, err := cs.isAttached(ctx, journal.Commitment(commitment), uuid.Nil)
		if err != nil {
			return err
		}

		if isHandedIn { // KeepAttachments failed or was interrupted
			err = cs.Attachments.Attach(ctx, name)
		} else if len(unapproved) == 0 {
			_, err = cs.removeOwn(ctx, cs.Attachments, name)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
