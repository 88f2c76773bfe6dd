package store

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/i18n"
)

// Errors that stores return. Each adapter translates its database driver's errors into these errors. Test for them with
// [errors.Is].
var (
	// ErrNotFound means that a case, command, item, attachment or district does not exist.
	ErrNotFound = errors.New("not found")
	// ErrConflict means that a write was refused, because the stored value is not the one that the caller expected.
	ErrConflict = errors.New("conflict")
	// ErrInvalid means that an argument is malformed, so retrying cannot help. Nothing was written.
	ErrInvalid = errors.New("invalid")
	// ErrPast means that a configuration log record is dated before an earlier record or a journal entry of its
	// district. See [PastError].
	ErrPast = errors.New("in the past")
	// ErrFenced means that another owner holds the lease on the district's background work. See [Leases].
	ErrFenced = errors.New("lease lost")
	// ErrFull means that a series of case numbers has reached [MaxPerSeries].
	ErrFull = errors.New("no number left")
	// ErrNotVirtual means that [Clock.Advance] was called on a store that uses the real time.
	ErrNotVirtual = errors.New("no virtual clock")
	// ErrReadOnly means that a write was sent to a read-only store.
	ErrReadOnly = errors.New("opened read-only")
	// ErrUnavailable means that the store or its machine failed, or that the context ended. The
	// outcome of a write is unknown.
	ErrUnavailable = errors.New("store unavailable")
	// ErrNoSpace means that a write failed because the database's disk is full. It wraps ErrUnavailable.
	ErrNoSpace = fmt.Errorf("%w: the disk is full", ErrUnavailable)
	// ErrLocked means that a call gave up waiting for a lock that another session or process holds. It wraps
	// ErrUnavailable.
	ErrLocked = fmt.Errorf("%w: locked", ErrUnavailable)
	// ErrCorrupt means that stored data cannot be read.
	ErrCorrupt = errors.New("corrupt")
	// ErrMissing means that the database does not exist.
	ErrMissing = errors.New("no database")
	// ErrForeign means that the database belongs to another program.
	ErrForeign = errors.New("not a database of this program")
	// ErrEdition means that a motcua database has a schema or data from before release 0.7.0, which no migration can
	// convert. Nothing was written. It wraps ErrForeign.
	ErrEdition = fmt.Errorf("%w: written by an incompatible release; use that release, or create a new database", ErrForeign)
	// ErrNewer means that a newer release of motcua has migrated the database, so this release may not write to it.
	ErrNewer = errors.New("the database is from a newer motcua")
	// ErrOlder means that the database needs a schema migration that could not be applied, for example because the
	// store is read-only or the database role lacks the privileges.
	ErrOlder = errors.New("the database is from an older motcua")
)

// IsStoreError reports whether err wraps one of the errors of this package.
func IsStoreError(err error) bool {
	return slices.ContainsFunc([]error{
		ErrNotFound, ErrConflict, ErrInvalid, ErrPast, ErrFenced, ErrFull, ErrNotVirtual, ErrReadOnly,
		ErrUnavailable, ErrCorrupt, ErrMissing, ErrForeign, ErrNewer, ErrOlder,
	}, func(known error) bool { return errors.Is(err, known) })
}

// PastError is returned by [ConfigLogs.Append] for a record that is dated before an earlier record or a journal entry
// of the district. Such a record could change decisions that have already been made. PastError matches [ErrPast].
type PastError struct {
	District string
	// NotBefore is the earliest time that a new record may have.
	NotBefore time.Time
}

func (e *PastError) Error() string {
	notBefore := e.NotBefore.Format(time.RFC3339Nano)
	return fmt.Sprintf("configuration log of %q: a record cannot be dated before %s", e.District, notBefore)
}

// Is reports whether target is [ErrPast].
func (e *PastError) Is(target error) bool { return target == ErrPast }

// CorruptError reports that stored data is damaged, and says where. It matches [ErrCorrupt].
type CorruptError struct {
	District string
	Case     uuid.UUID
	// Seq is the sequence number of the damaged entry, or 0 if the damage is elsewhere, such as in the case's row.
	Seq int64
	Why i18n.Text
}

func (e *CorruptError) Error() string {
	return fmt.Sprintf("district %q, case %s, entry %d: %s", e.District, e.Case, e.Seq, e.Why.EN)
}

// Is reports whether target is [ErrCorrupt].
func (e *CorruptError) Is(target error) bool { return target == ErrCorrupt }

// Unreadable returns a *CorruptError that names the item. Call it with the error from a failed attempt to decode
// item.Value.
func (item *Item) Unreadable(err error) error {
	why := i18n.T("item %q cannot be read: %v", item.Kind+" "+item.Name, err)
	return &CorruptError{District: item.District, Why: why}
}
