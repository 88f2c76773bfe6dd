package epoch

import (
	"context"
	"errors"
	"time"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/store"
)

// separateCopy makes a database file that was copied beside its original await approval, by marking it like a backup.
// It does nothing for any other store. If it is interrupted, the file is still a copy when it is next opened.
func separateCopy(ctx context.Context, db store.Store) error {
	file, isFile := db.(store.File)
	if !isFile || !file.IsCopy() {
		return nil
	}

	// Keep an epoch that is already pending, because it may be a relocation that keeps its districts closed.
	_, err := ReadRestoreItem(ctx, db, time.Minute)
	if errors.Is(err, store.ErrNotFound) {
		err = WriteRestoreItem(ctx, db, configlog.Epoch{Cause: configlog.Copied})
	}
	if err != nil {
		return err
	}

	// Forget the original's markers in the attachment storage, so that each database sees the other's as foreign.
	marks, err := kv.AttachmentMark.Items(ctx, db, kv.WholeStore)
	if err != nil {
		return err
	}
	forgotten := []store.Item{kv.Restore.Deletion(kv.AncestryItem)}
	for _, mark := range marks {
		forgotten = append(forgotten, kv.AttachmentMark.Deletion(mark.Name))
	}
	if err := kv.Write(ctx, db, kv.WholeStore, forgotten...); err != nil {
		return err
	}
	return file.Separate(ctx)
}
