package engine

import (
	"context"

	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/store"
)

// BackupOptions says how a store is copied, and Copied what the copy holds.
type (
	BackupOptions = node.BackupOptions
	BackupResult  = node.BackupResult
)

// Backup copies the whole store into an empty one of any kind, as it stands at one
// instant: journals, registers, procedures, and, unless the copy is for an audit,
// personal values and secrets. Others may write meanwhile, and are not held up.
//
// The copy is a store like any other. As long as it is only read it shows how things
// stood at that instant; who writes to it goes on from there. So restoring is to put it
// in the place of what was lost. Of one that was broken off nothing is of use: see
// sqlite.WriteAtomically for a file that is whole or not there. A copy of a copy for an audit is
// for an audit, too.
func (e *Engine) Backup(ctx context.Context, to store.Store, how BackupOptions) (BackupResult, error) {
	is, err := e.BackupInfo(ctx)
	if err != nil {
		return BackupResult{}, err
	}
	how.ForAudit = how.ForAudit || is.ForAudit
	c, err := e.node.Backup(ctx, to, how)
	return c, wrap(err)
}

// BackupInfo says what the store is a copy of, to which nobody has written since; the zero
// value if it is none.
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

// VerifyBackup reads a copy back. An ErrCorrupt says that it does not hold what was copied.
func VerifyBackup(ctx context.Context, s store.Store, c BackupResult) error {
	sum, err := node.Sum(ctx, s)
	if err == nil && sum != c.Sum {
		return newError(ErrCorrupt, "bản sao đọc lại không giống bản gốc", "read back, the copy is not what was copied").
			withHint("kiểm tra ổ đĩa rồi làm lại", "check the disk, then copy again")
	}
	return wrap(err)
}
