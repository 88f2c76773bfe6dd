package store

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/i18n"
)

// The errors of every store. Each adapter translates its driver's errors into these; test for them
// with errors.Is.
var (
	// ErrNotFound means that a case, command, item, attachment or district does not exist.
	ErrNotFound = errors.New("not found")
	// ErrConflict means that a compare-and-set found another value.
	ErrConflict = errors.New("conflict")
	// ErrInvalid means that an argument can never be stored. Nothing was written.
	ErrInvalid = errors.New("invalid")
	// ErrPast means that a register record would take effect before it was recorded.
	ErrPast = errors.New("in the past")
	// ErrFenced means that another owner holds the district's lease.
	ErrFenced = errors.New("lease lost")
	// ErrFull means that a series has no number left.
	ErrFull = errors.New("no number left")
	// ErrNotVirtual means that the database has no virtual clock.
	ErrNotVirtual = errors.New("no virtual clock")
	// ErrReadOnly means that a write was sent to a read-only store.
	ErrReadOnly = errors.New("opened read-only")
	// ErrUnavailable means that the store or its machine failed, or that the context ended. The
	// outcome of a write is unknown.
	ErrUnavailable = errors.New("store unavailable")
	// ErrNoSpace is the ErrUnavailable of a write for which the database's disk is full.
	ErrNoSpace = fmt.Errorf("%w: the disk is full", ErrUnavailable)
	// ErrLocked is the ErrUnavailable of a call that gave up waiting for a lock of another session or process.
	ErrLocked = fmt.Errorf("%w: locked", ErrUnavailable)
	// ErrCorrupt means that stored data cannot be read.
	ErrCorrupt = errors.New("corrupt")
	// ErrMissing means that the database does not exist.
	ErrMissing = errors.New("no database")
	// ErrForeign means that the database belongs to another program.
	ErrForeign = errors.New("not a database of this program")
	// ErrEdition is the ErrForeign for a motcua database of another schema edition, which no migration
	// can convert. Nothing was written.
	ErrEdition = fmt.Errorf("%w: written by an incompatible release", ErrForeign)
	// ErrNewer means that a newer motcua has migrated the database, so this one may not write to it.
	ErrNewer = errors.New("the database is from a newer motcua")
	// ErrOlder means that the database needs a migration, which this role or a read-only store
	// cannot apply.
	ErrOlder = errors.New("the database is from an older motcua")
)

// IsStoreError reports whether err wraps one of the errors of this package.
func IsStoreError(err error) bool {
	return slices.ContainsFunc([]error{
		ErrNotFound, ErrConflict, ErrInvalid, ErrPast, ErrFenced, ErrFull, ErrNotVirtual, ErrReadOnly,
		ErrUnavailable, ErrCorrupt, ErrMissing, ErrForeign, ErrNewer, ErrOlder,
	}, func(known error) bool { return errors.Is(err, known) })
}

// LastIncompatibleRelease is the last release from before the stored format changed. It reads the databases, backups
// and proofs of all releases up to it, which this program refuses.
const LastIncompatibleRelease = "0.3.0"

// EditionError is the ErrEdition that opening a SQL store returns.
type EditionError struct {
	// Found is the schema edition of the database, or 0 if it states none. Wanted is that of this program.
	Found, Wanted int64
	// Release is a release of motcua that opens the database, or "" if none is known.
	Release string
}

func (e *EditionError) Error() string {
	release := "the release that wrote it"
	if e.Release != "" {
		release = "motcua " + e.Release
	}
	return fmt.Sprintf("the database is from an incompatible release (schema edition %d, not %d); use %s, or create a new database",
		e.Found, e.Wanted, release)
}

// Unwrap makes an EditionError an ErrEdition, and so an ErrForeign.
func (e *EditionError) Unwrap() error { return ErrEdition }

// PastError is the ErrPast that [Registers.Append] returns.
type PastError struct {
	District string
	// NotBefore is the earliest time that a new record may have.
	NotBefore time.Time
}

func (e *PastError) Error() string {
	notBefore := e.NotBefore.Format(time.RFC3339Nano)
	return fmt.Sprintf("configuration log of %q: a record cannot be dated before %s", e.District, notBefore)
}

// Is makes a PastError an ErrPast.
func (e *PastError) Is(target error) bool { return target == ErrPast }

// CorruptError is an ErrCorrupt that identifies the damaged row.
type CorruptError struct {
	District string
	Case     uuid.UUID
	// Seq is the seq of the entry, or 0 for the case row.
	Seq int64
	Why i18n.Text
}

func (e *CorruptError) Error() string {
	return fmt.Sprintf("district %q, case %s, entry %d: %s", e.District, e.Case, e.Seq, e.Why.EN)
}

// Is makes a CorruptError an ErrCorrupt.
func (e *CorruptError) Is(target error) bool { return target == ErrCorrupt }

// Unreadable returns the CorruptError for an item whose value cannot be decoded.
func (item *Item) Unreadable(err error) error {
	why := i18n.T("item %q cannot be read: %v", item.Kind+" "+item.Name, err)
	return &CorruptError{District: item.District, Why: why}
}
