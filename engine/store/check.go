package store

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/i18n"
)

// Check says why a change can never be stored: an ErrInvalid, or nil. Every
// store asks it first, so that all of them refuse the same.
func (c *Change) Check() error {
	r := &c.Row
	if r.District == "" || r.Case == uuid.Nil || c.Expect < 0 || c.Fence < 0 || c.Register < 0 || len(c.Entries) == 0 {
		return invalid("a change needs a district, a case, an entry, and an expected sequence, register position and fence of at least 0")
	}
	if r.Seq != c.Expect+int64(len(c.Entries)) {
		return invalid("row at sequence %d after %d and %d entries", r.Seq, c.Expect, len(c.Entries))
	}
	if c.Since.IsZero() != (c.Expect == 0) || r.At.IsZero() || r.At.Before(c.Since) {
		return invalid("a change of a case at sequence %d, from %v to %v", c.Expect, c.Since, r.At)
	}
	if err := checkText(r.District, r.Outcome, r.Unit, r.Officer); err != nil {
		return err
	}
	if err := checkInstant(r.At, r.Wake, c.Since); err != nil {
		return err
	}
	if c.Expect == 0 {
		if err := r.Number.check(); err != nil {
			return err
		}
	}
	commands := 0
	for i := range c.Entries {
		e := &c.Entries[i]
		if e.Seq != c.Expect+int64(i)+1 || len(e.Bytes) == 0 {
			return invalid("entry %d bears sequence %d after %d, or no bytes", i, e.Seq, c.Expect)
		}
		if e.Command != uuid.Nil {
			commands++
		}
	}
	if commands > 1 {
		return invalid("%d command ids in one change", commands)
	}
	return c.checkPrivate()
}

func (c *Change) checkPrivate() error {
	type key struct {
		seq  int64
		name string
	}
	seen := make(map[key]bool, len(c.Private))
	for _, p := range c.Private {
		k := key{p.Seq, p.Name}
		if p.Seq <= c.Expect || p.Seq > c.Row.Seq || p.Name == "" || seen[k] {
			return invalid("private value %q under entry %d: no such entry, no name, or twice", p.Name, p.Seq)
		}
		if err := checkText(p.Name); err != nil {
			return err
		}
		seen[k] = true
	}
	return nil
}

// CheckRegister says why records can never follow position expect of a
// register: an ErrInvalid, or nil.
func CheckRegister(district string, expect int64, records []RegisterRecord) error {
	if district == "" || expect < 0 || len(records) == 0 {
		return invalid("an append needs a district, a record and a position of at least 0")
	}
	if err := checkText(district); err != nil {
		return err
	}
	for i := range records {
		r := &records[i]
		if r.Position != expect+int64(i)+1 || r.Kind == "" || len(r.Bytes) == 0 || r.At.IsZero() {
			return invalid("record %d needs the next position, an instant, a kind and bytes", i)
		}
		if err := checkText(r.Kind); err != nil {
			return err
		}
		if err := checkInstant(r.At); err != nil {
			return err
		}
	}
	return nil
}

// CheckDefinitions says why definitions can never be kept together: an ErrInvalid, or
// nil.
func CheckDefinitions(ds []Definition) error {
	for i, d := range ds {
		if d.Procedure == "" || len(d.Source) == 0 || !isDigest(d.Identity) || !isDigest(d.Wording) {
			return invalid("a definition needs a procedure, a source, and an identity and wording of 64 hex digits")
		}
		if slices.ContainsFunc(ds[:i], d.Contradicts) {
			return invalid("two definitions of one procedure and version")
		}
		if err := checkText(d.Procedure, d.Version); err != nil {
			return err
		}
	}
	return nil
}

// CheckNotes says why notes can never be kept beside a district's register.
func CheckNotes(district string, notes []Note) error {
	if district == "" {
		return invalid("notes of no district")
	}
	type key struct{ kind, name string }
	seen := make(map[key]bool, len(notes))
	for _, n := range notes {
		k := key{n.Kind, n.Name}
		if n.District != "" && n.District != district || n.Kind == "" || seen[k] {
			return invalid("note %q of kind %q beside %q: another district's, of no kind, or twice", n.Name, n.Kind, district)
		}
		if err := checkText(district, n.Kind, n.Name); err != nil {
			return err
		}
		seen[k] = true
	}
	return checkText(district)
}

// CheckSecret says why a text can never be a district's secret.
func CheckSecret(secret []byte) error {
	if len(secret) != 32 {
		return invalid("a secret of %d bytes instead of 32", len(secret))
	}
	return nil
}

// CheckPaperName says why a text can never be the name of a paper: 64 hex digits in small
// letters.
func CheckPaperName(name string) error {
	if !isDigest(name) {
		return invalid("no name of a paper")
	}
	return nil
}

// CheckLimit returns an ErrInvalid unless a page size is at least 1.
func CheckLimit(limit int) error {
	if limit < 1 {
		return invalid("limit %d", limit)
	}
	return nil
}

// CheckLease returns an ErrInvalid if the arguments of [Leases.Lease] are malformed.
func CheckLease(owner uuid.UUID, life time.Duration) error {
	if owner == uuid.Nil || life < 0 {
		return invalid("a lease needs an owner and a life of at least 0")
	}
	return nil
}

// CheckCursor says why a reader of a district's log can never be moved so.
func CheckCursor(district, reader string, from, to int64) error {
	if district == "" || reader == "" || from < 0 || to <= from {
		return invalid("a cursor needs a district and a reader, and moves forward only")
	}
	return checkText(district, reader)
}

// CheckSummaries says why rows can never be kept, or a cursor never be moved so.
func CheckSummaries(district, reader string, from, to int64, rows []Summary) error {
	if from != to {
		if err := CheckCursor(district, reader, from, to); err != nil {
			return err
		}
	}
	for i := range rows {
		r := &rows[i]
		if r.Case == uuid.Nil || r.Opened.IsZero() || r.Changed.IsZero() || i > 0 && bytes.Compare(rows[i-1].Case[:], r.Case[:]) >= 0 {
			return invalid("summaries of no case, without its instants, or not in the order of cases, each once")
		}
		if r.Outcome != "" && (r.Unit != "" || r.Officer != "" || !r.Due.IsZero() || !r.Late.IsZero()) {
			return invalid("a case has ended, and somebody still has it or owes work by a date")
		}
		if err := checkText(r.Procedure, r.State, r.Outcome, r.Unit, r.Officer, r.Month, r.Found); err != nil {
			return err
		}
		if err := checkInstant(r.RefreshAt, r.Due, r.Late, r.Settled, r.Opened, r.Changed); err != nil {
			return err
		}
	}
	return nil
}

func checkText(texts ...string) error {
	for _, s := range texts {
		if !utf8.ValidString(s) || strings.IndexByte(s, 0) >= 0 {
			return invalid("text %q is not UTF-8 without NUL", s)
		}
	}
	return nil
}

// checkInstant refuses what would not come back equal.
func checkInstant(instants ...time.Time) error {
	for _, t := range instants {
		if t.IsZero() {
			continue
		}
		if y := t.Year(); t.Location() != time.UTC || !t.Equal(t.Truncate(time.Microsecond)) || y < 1 || y > 9999 {
			return invalid("instant %v is not UTC, cut to microseconds, in the years 1 to 9999", t)
		}
	}
	return nil
}

// isDigest reports whether s is 64 lower-case hex digits.
func isDigest(s string) bool { return len(s) == 64 && strings.Trim(s, "0123456789abcdef") == "" }

func invalid(format string, args ...any) error {
	return fmt.Errorf("%w: "+format, append([]any{ErrInvalid}, args...)...)
}

// The errors of every store. Adapters translate their driver's errors into
// these once; callers ask with errors.Is.
var (
	// ErrNotFound: no such case, command, definition or district.
	ErrNotFound = errors.New("not found")
	// ErrConflict: a compare-and-set found another value.
	ErrConflict = errors.New("conflict")
	// ErrInvalid: the argument can never be stored; nothing was written.
	ErrInvalid = errors.New("invalid")
	// ErrPast: a register record would take effect before it was recorded.
	ErrPast = errors.New("in the past")
	// ErrFenced: the lease of the district is somebody else's.
	ErrFenced = errors.New("lease lost")
	// ErrFull: a series has no number left.
	ErrFull = errors.New("no number left")
	// ErrNotVirtual: the database has no virtual clock.
	ErrNotVirtual = errors.New("no virtual clock")
	// ErrReadOnly: a write to a store opened for reading.
	ErrReadOnly = errors.New("opened for reading only")
	// ErrUnavailable: the store or its machine failed, or the context ended;
	// after a write the outcome is unknown.
	ErrUnavailable = errors.New("store unavailable")
	// ErrCorrupt: what the store holds cannot be read.
	ErrCorrupt = errors.New("corrupt")
	// ErrMissing: there is no database where one must exist.
	ErrMissing = errors.New("no database")
	// ErrForeign: a database of another program.
	ErrForeign = errors.New("not a database of this program")
	// ErrEdition: an ErrForeign that motcua made before its first release, and from which
	// nothing leads to the tables of this one.
	ErrEdition = fmt.Errorf("%w: made by another edition, make it anew", ErrForeign)
	// ErrNewer: a database of a newer motcua, which this one does not understand.
	ErrNewer = errors.New("a database of a newer motcua")
	// ErrOlder: a database of an older motcua, which must be brought up to date first, and
	// may not be by who opens it, or for reading.
	ErrOlder = errors.New("a database of an older motcua")
)

// IsStoreError reports whether an error is one of the above.
func IsStoreError(err error) bool {
	return slices.ContainsFunc([]error{
		ErrNotFound, ErrConflict, ErrInvalid, ErrPast, ErrFenced, ErrFull, ErrNotVirtual, ErrReadOnly, ErrUnavailable, ErrCorrupt, ErrMissing, ErrForeign, ErrNewer, ErrOlder,
	}, func(known error) bool { return errors.Is(err, known) })
}

// PastError is the ErrPast of Append: it names the instant before which
// nothing can be recorded any more.
type PastError struct {
	District string
	// NotBefore is the earliest instant a record can bear.
	NotBefore time.Time
}

func (e *PastError) Error() string {
	return fmt.Sprintf("register of %q: a record cannot bear an instant before %s", e.District, e.NotBefore.Format(time.RFC3339Nano))
}

// Is makes a PastError an ErrPast.
func (e *PastError) Is(target error) bool { return target == ErrPast }

// CorruptError is an ErrCorrupt that knows the row it met.
type CorruptError struct {
	District string
	Case     uuid.UUID
	// Seq is that of the entry, 0 when it is the case row.
	Seq int64
	Why i18n.Text
}

func (e *CorruptError) Error() string {
	return fmt.Sprintf("district %q, case %s, entry %d: %s", e.District, e.Case, e.Seq, e.Why.EN)
}

// Unreadable is the CorruptError of a note whose value cannot be read.
func (n *Note) Unreadable(err error) error {
	return &CorruptError{District: n.District, Why: i18n.Textf("ghi chú %q không đọc được: %v", "note %q cannot be read: %v", n.Kind+" "+n.Name, err)}
}

// Is makes a CorruptError an ErrCorrupt.
func (e *CorruptError) Is(target error) bool { return target == ErrCorrupt }
