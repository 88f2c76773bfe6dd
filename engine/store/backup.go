package store

import (
	"context"
	"crypto/sha256"
)

// BackupOptions configures a backup or a restore.
type BackupOptions struct {
	// District, if set, limits the copy to one district and any former districts that were merged into it. Only the
	// procedures that those districts have run are copied.
	District string
	// Leave, if true, moves District to another database. The district becomes read-only in the original before it is
	// copied, so that it is never written in two places. District must be set. A restore ignores this option.
	Leave bool
	// ForAudit makes a copy for auditors, without personal values, attachments or secrets. A restore ignores it.
	ForAudit bool
	// Attachments is the storage for the backup's uploaded files: a backup writes to it, and a restore reads from it.
	// Every file is compared with its digest. Files of which the destination has no intact copy are copied. Files that
	// a journal records as erased are deleted from the destination, unless their district awaits approval. If
	// Attachments is nil, no files are copied.
	Attachments Attachments
	// Progress, if set, is called periodically with the number of entries copied so far and the total number.
	Progress func(done, all int64)
}

// BackupResult describes a finished backup or restore.
type BackupResult struct {
	Copy
	Districts, Cases, Entries int64
	// Attachments is the number of uploaded files copied. It excludes files that the destination already had.
	Attachments int64
	// Missing is the number of files that cases refer to, but that are intact in neither the original nor the copy.
	Missing int64
	// BadFiles lists the files that are damaged or missing in the original, by case number. A restore lists only those
	// of which the destination has no intact copy either.
	BadFiles []BadFile
	// FreeText names the text fields that are not marked as personal, and of which an audit copy therefore holds
	// values. It maps the name of a procedure to the sorted names of its fields. It is nil for a full backup.
	FreeText map[string][]string
	// Sum is a digest of the copied journal entries and configuration logs. It is used to verify the copy.
	Sum [sha256.Size]byte
	// IsRepeat reports that a restore changed nothing, because the same backup had already been restored.
	IsRepeat bool
}

// BadFile describes an uploaded file that a backup or a restore could not copy.
type BadFile struct {
	District string `json:"district"`
	Number   string `json:"case"`     // the number of a case that refers to the file
	Document string `json:"document"` // the name of the document in that case
	Name     string `json:"file"`     // the name of the file in [Attachments]
	// IsDamaged is true if the file is there, but cannot be read or does not match its digest. Otherwise it is missing.
	IsDamaged bool `json:"damaged"`
	// IsInCopy reports that the destination already had an intact copy, from which the file can be repaired.
	IsInCopy bool `json:"in_copy"`
}

// Atomic is an optional interface for a [Store] that can make any number of writes in one transaction. Restoring a
// backup requires it.
type Atomic interface {
	// Atomically runs a function in one transaction. The function receives a Store that is bound to the transaction,
	// and its writes are hidden from other callers until the commit. If the function returns nil, the transaction
	// commits. Otherwise it is rolled back, and Atomically returns the error.
	//
	// The function must give up after any failed call, and must not write to the original store. The Store that it
	// receives is safe for concurrent use, and is valid only until the function returns.
	Atomically(ctx context.Context, do func(Store) error) error
}
