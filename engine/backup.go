package engine

import (
	"context"

	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/store"
)

// BackupOptions says how a store is copied, and BackupResult describes the copy.
type (
	BackupOptions = node.BackupOptions
	BackupResult  = node.BackupResult
)

// Backup copies the whole store as of one instant into an empty store of any kind:
// journals, registers, procedures and, unless the copy is for an audit, personal values
// and secrets. Others may write meanwhile and are not blocked.
//
// The copy is an ordinary store. While it is only read, it answers as of that instant; a
// writer continues from there. So to restore it, put it in the place of the lost store. An
// interrupted copy is useless; see sqlite.WriteAtomically for a file that is complete or
// absent. A copy of an audit copy is an audit copy, too.
func (e *Engine) Backup(ctx context.Context, to store.Store, opts BackupOptions) (BackupResult, error) {
	source, err := e.BackupInfo(ctx)
	if err != nil {
		return BackupResult{}, err
	}
	opts.ForAudit = opts.ForAudit || source.ForAudit
	c, err := e.node.Backup(ctx, to, opts)
	return c, wrap(err)
}

// BackupInfo describes the store if it is a backup that nobody has written to since.
// Otherwise it returns the zero value.
func (e *Engine) BackupInfo(ctx context.Context) (store.Copy, error) {
	c, err := backupInfo(ctx, e.config.Store)
	return c, wrap(err)
}

func backupInfo(ctx context.Context, s store.Store) (store.Copy, error) {
	if d, ok := s.(store.CopyMarker); ok {
		return d.CopyInfo(ctx)
	}
	return store.Copy{}, nil
}

// VerifyBackup reads a copy back, and returns ErrCorrupt if it differs from what was copied.
func VerifyBackup(ctx context.Context, s store.Store, c BackupResult) error {
	sum, err := node.Sum(ctx, s)
	if err == nil && sum != c.Sum {
		return newError(ErrCorrupt, "bản sao đọc lại không giống bản gốc", "the copy differs from the original when read back").
			withHint("kiểm tra ổ đĩa rồi làm lại", "check the disk, then copy again")
	}
	return wrap(err)
}
