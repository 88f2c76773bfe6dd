package store

import (
	"context"
	"crypto/sha256"
)

// BackupOptions says what is copied into a backup, or out of one.
type BackupOptions struct {
	// District, if set, limits the copy to one lineage: that district, those that it continues, and the procedures
	// that they have run.
	District string
	// Leave closes the lineage in the original before it is copied, so that it is never written in two places. It
	// needs District, and a restore ignores it.
	Leave bool
	// ForAudit leaves out personal values, attachments and secrets. A restore ignores it.
	ForAudit bool
	// Attachments holds the attachments of the backup. The receiving side gets the attachments that it does not have
	// yet, and loses those that the log says were erased. If it is nil, no attachments are copied.
	Attachments Attachments
	// Progress, if set, is called from time to time with the number of entries copied and the total.
	Progress func(done, all int64)
}

// BackupResult describes a finished copy.
type BackupResult struct {
	Copy
	Districts, Cases, Entries int64
	// Attachments is how many attachments were copied, not counting those that were there already.
	Attachments int64
	// Missing is how many attachments of cases have no file in either the original or the copy.
	Missing int64
	// Sum is a digest of the registers and logs, by which the copy is verified.
	Sum [sha256.Size]byte
	// IsRepeat reports that a restore changed nothing, because it had been done before.
	IsRepeat bool
}

// Atomic is a store that can make any number of writes in one transaction.
type Atomic interface {
	// Atomically calls do with a view of the store that is valid until do returns. What do writes
	// there is hidden from others, and becomes durable all at once if do returns nil. Otherwise none
	// of it does, and that error is returned. do must give up after any failed call, and must not write
	// to the store itself. Like any store, the view is safe for concurrent use.
	Atomically(ctx context.Context, do func(Store) error) error
}
