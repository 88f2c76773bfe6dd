package txn

import (
	"context"
	"errors"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/runtime/health"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// Until a restored database is approved, it may be a test copy that shares its attachment storage with the original.
// It must not delete the original's files. An erasure there makes the files unreachable, and lists them in
// [kv.HeldFile]. They are deleted once the approval has confirmed that this database is the one in use.

// ReleaseAttachments is like [Cases.RemoveAttachments] for the database's own storage. If another database may need the
// files, it holds them for [Cases.RemoveHeldFiles] instead of deleting them.
func (cs *Cases) ReleaseAttachments(
	ctx context.Context, from store.Attachments, key store.Key, e *journal.Entry,
) error {
	if from == nil || len(record.FilesOf(e.Documents)) == 0 {
		return nil
	}
	mayShare, err := cs.mayShareFiles(ctx, key.District)
	if err != nil {
		return err
	}
	files, err := cs.ErasedFiles(ctx, key, e)
	if err != nil {
		return err
	}

	var held []store.Item
	for _, file := range files {
		name, isRemoved := AttachmentName(file), false
		if !mayShare {
			if isRemoved, err = cs.removeOwn(ctx, from, name); err != nil {
				return err
			}
		}
		if !isRemoved {
			held = append(held, kv.HeldFile.JSON(name, true))
		}
	}
	if len(held) == 0 {
		return nil
	}
	return kv.Write(ctx, cs.Store, key.District, held...)
}

// mayShareFiles reports whether another database may need the files of a district.
func (cs *Cases) mayShareFiles(ctx context.Context, district string) (bool, error) {
	state, err := cs.ConfigLogs.Refresh(ctx, district)
	if err != nil || !state.AwaitsApproval() {
		return false, err
	}
	isOwn, err := kv.Restore.Has(ctx, cs.Store, kv.WholeStore, ownAttachmentsItem(state))
	return !isOwn, err
}

// NoteOwnAttachments records that a restore has itself written all the files of the district that state describes. No
// other database needs them, so erasures delete them without waiting for the approval.
func NoteOwnAttachments(ctx context.Context, s store.Items, state *configlog.State) error {
	return kv.Restore.Put(ctx, s, kv.WholeStore, ownAttachmentsItem(state), true)
}

// ownAttachmentsItem returns the name of the item that [NoteOwnAttachments] writes. The name includes the epoch, so
// that it does not apply to a later copy of the database, such as a dump.
func ownAttachmentsItem(state *configlog.State) string {
	return "own-attachments " + state.LastSignOut().ID
}

// RemoveHeldFiles deletes the files that [Cases.ReleaseAttachments] has held in districts that are now approved. It
// reports a failure to the health monitor, and the next call tries again.
func (cs *Cases) RemoveHeldFiles(ctx context.Context) {
	if cs.Attachments == nil {
		return
	}
	held, err := kv.HeldFile.Items(ctx, cs.Store, "")
	for _, item := range held {
		if failure := cs.removeHeld(ctx, item); failure != nil {
			err = errors.Join(err, failure)
			break
		}
	}
	if err != nil {
		cs.Health.ReportFailure(ctx, new(health.FailureLog), "", err, "cannot delete attachments that were erased")
	}
}

func (cs *Cases) removeHeld(ctx context.Context, held store.Item) error {
	mayShare, err := cs.mayShareFiles(ctx, held.District)
	if err != nil || mayShare {
		return err
	}
	if isRemoved, err := cs.removeOwn(ctx, cs.Attachments, held.Name); err != nil || !isRemoved {
		return err
	}
	return kv.HeldFile.Delete(ctx, cs.Store, held.District, held.Name)
}
