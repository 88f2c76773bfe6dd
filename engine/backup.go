package engine

import (
	"context"
	"crypto/sha256"

	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/store"
)

// BackupOptions says how a store is copied.
type BackupOptions struct {
	// ForAudit leaves out personal values, papers and secrets.
	ForAudit bool
	// Papers receives the papers that it does not have yet, and loses those that the log
	// says were erased. If it is nil, no papers are copied.
	Papers store.Papers
	// Progress, if set, is called from time to time with the number of entries copied and the total.
	Progress func(done, all int64)
}

// BackupResult describes a finished copy.
type BackupResult struct {
	store.Copy
	Districts, Cases, Entries int64
	// Papers is how many papers were copied, not counting those that were there already.
	Papers int64
	// Missing is how many papers of cases have no file in either the original or the copy.
	Missing int64
	// Sum is the digest by which [VerifyBackup] knows the copy.
	Sum [sha256.Size]byte
}

// Backup copies the whole store as of one instant into an empty store of any kind:
// journals, registers, procedures and, unless the copy is for an audit, personal values
// and secrets. Others may write meanwhile and are not blocked.
//
// The copy is an ordinary store. While it is only read, it answers as of that instant; a
// writer continues from there. So to restore it, put it in the place of the lost store. An
// interrupted copy is useless; see sqlite.WriteAtomically for a file that is complete or
// absent. A copy of an audit copy is an audit copy, too.
func (e *Engine) Backup(ctx context.Context, to store.Store, opts BackupOptions) (BackupResult, error) {
	source, err := copyInfo(ctx, e.store)
	if err != nil {
		return BackupResult{}, wrap(err)
	}
	opts.ForAudit = opts.ForAudit || source.ForAudit
	c, err := e.node.Backup(ctx, to, node.BackupOptions(opts))
	return BackupResult(c), wrap(err)
}

// copyInfo describes a store if it is a backup that nobody has written to since.
func copyInfo(ctx context.Context, s store.Store) (store.Copy, error) {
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
