package store

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/google/uuid"
)

// Check returns an ErrInvalid if the change can never be stored. Every store calls it first, like
// the other Check functions here, so that all stores reject the same input.
func (c *Change) Check() error {
	r := &c.Row
	if r.District == "" || r.Case == uuid.Nil || c.Expect < 0 || c.Fence < 0 || c.Register < 0 || len(c.Entries) == 0 {
		return invalid("a change needs a district, a case, an entry, and an expected sequence, register position and fence of at least 0")
	}
	if r.Seq != c.Expect+int64(len(c.Entries)) {
		return invalid("the row's sequence %d does not equal the expected sequence %d plus %d entries", r.Seq, c.Expect, len(c.Entries))
	}
	if c.Since.IsZero() != (c.Expect == 0) || r.At.IsZero() || r.At.Before(c.Since) {
		return invalid("a change at sequence %d has an invalid time range, %v to %v", c.Expect, c.Since, r.At)
	}
	if err := checkText(r.District, r.Outcome, r.Unit, r.Officer); err != nil {
		return err
	}
	if err := checkTime(r.At, r.Wake, c.Since); err != nil {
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
			return invalid("entry %d is empty, or its sequence %d is out of order after %d", i, e.Seq, c.Expect)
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
			return invalid("private value %q of entry %d has no such entry, has no name, or appears twice", p.Name, p.Seq)
		}
		if err := checkText(p.Name); err != nil {
			return err
		}
		seen[k] = true
	}
	return nil
}

// CheckRegister returns an ErrInvalid if the arguments of [Registers.Append] are malformed.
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
			return invalid("record %d needs the next position, a time, a kind and bytes", i)
		}
		if err := checkText(r.Kind); err != nil {
			return err
		}
		if err := checkTime(r.At); err != nil {
			return err
		}
	}
	return nil
}

// CheckDefinitions returns an ErrInvalid if the definitions are malformed or contradict each other.
func CheckDefinitions(ds []Definition) error {
	for i, d := range ds {
		if d.Procedure == "" || len(d.Source) == 0 || !isDigest(d.RulesHash) || !isDigest(d.TextsHash) {
			return invalid("a definition needs a procedure, a source, and a rules hash and a texts hash of 64 hex digits")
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

// CheckItems returns an ErrInvalid if the arguments of [Items.PutItems] are malformed.
func CheckItems(district string, items []Item) error {
	if district == "" {
		return invalid("items need a district")
	}
	type key struct{ kind, name string }
	seen := make(map[key]bool, len(items))
	for _, n := range items {
		k := key{n.Kind, n.Name}
		if n.District != "" && n.District != district || n.Kind == "" || seen[k] {
			return invalid("item %q of kind %q for district %q belongs to another district, has no kind, or appears twice", n.Name, n.Kind, district)
		}
		if err := checkText(district, n.Kind, n.Name); err != nil {
			return err
		}
		seen[k] = true
	}
	return checkText(district)
}

// CheckSecret returns an ErrInvalid unless secret has 32 bytes.
func CheckSecret(secret []byte) error {
	if len(secret) != 32 {
		return invalid("the secret has %d bytes, not 32", len(secret))
	}
	return nil
}

// CheckAttachmentName returns an ErrInvalid unless name is 64 lower-case hex digits.
func CheckAttachmentName(name string) error {
	if !isDigest(name) {
		return invalid("an attachment's name must be 64 lower-case hex digits")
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
		return invalid("a lease needs an owner and a lifetime of at least 0")
	}
	return nil
}

// CheckCursor returns an ErrInvalid if the arguments of [Cursors.SetCursor] are malformed.
func CheckCursor(district, reader string, from, to int64) error {
	if district == "" || reader == "" || from < 0 || to <= from {
		return invalid("a cursor needs a district and a reader, and can only move forward")
	}
	return checkText(district, reader)
}

// CheckSummaries returns an ErrInvalid if the arguments of [Summaries.Summarise] are malformed.
func CheckSummaries(district, reader string, from, to int64, rows []Summary) error {
	if from != to {
		if err := CheckCursor(district, reader, from, to); err != nil {
			return err
		}
	}
	for i := range rows {
		r := &rows[i]
		if r.Case == uuid.Nil || r.Opened.IsZero() || r.Changed.IsZero() || i > 0 && bytes.Compare(rows[i-1].Case[:], r.Case[:]) >= 0 {
			return invalid("summaries need a case and its times, and must be sorted by case without duplicates")
		}
		if r.Outcome != "" && (r.Unit != "" || r.Officer != "" || !r.Due.IsZero() || !r.Late.IsZero()) {
			return invalid("the summary of an ended case still has a holder or a due date")
		}
		if err := checkText(r.Procedure, r.State, r.Outcome, r.Unit, r.Officer, r.Month, r.Found); err != nil {
			return err
		}
		if err := checkTime(r.RefreshAt, r.Due, r.Late, r.Settled, r.Opened, r.Changed); err != nil {
			return err
		}
	}
	return nil
}

func checkText(texts ...string) error {
	for _, s := range texts {
		if !utf8.ValidString(s) || strings.IndexByte(s, 0) >= 0 {
			return invalid("text %q is not valid UTF-8 or contains NUL", s)
		}
	}
	return nil
}

// checkTime rejects times that would not be read back unchanged.
func checkTime(instants ...time.Time) error {
	for _, t := range instants {
		if t.IsZero() {
			continue
		}
		if y := t.Year(); t.Location() != time.UTC || !t.Equal(t.Truncate(time.Microsecond)) || y < 1 || y > 9999 {
			return invalid("time %v must be in UTC, truncated to microseconds, and in the years 1 to 9999", t)
		}
	}
	return nil
}

// isDigest reports whether s is 64 lower-case hex digits.
func isDigest(s string) bool { return len(s) == 64 && strings.Trim(s, "0123456789abcdef") == "" }

func invalid(format string, args ...any) error {
	return fmt.Errorf("%w: "+format, append([]any{ErrInvalid}, args...)...)
}
