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

// Check returns an ErrInvalid if the change is malformed. Every store calls it before it decides on the change, so
// that all stores reject the same input.
func (c *Change) Check() error {
	row := &c.Row
	namesCase := row.District != "" && row.Case != uuid.Nil
	hasNegativeCounter := c.Expect < 0 || c.Fence < 0 || c.ConfigLog < 0
	if !namesCase || hasNegativeCounter || len(c.Entries) == 0 {
		return invalid("a change needs a district, a case, an entry, and an expected sequence, configuration log position and fence of at least 0")
	}
	if row.Seq != c.Expect+int64(len(c.Entries)) {
		return invalid("the row's sequence %d does not equal the expected sequence %d plus %d entries",
			row.Seq, c.Expect, len(c.Entries))
	}

	// Since is the time of the previous entry, which every change has except an opening.
	isOpening := c.Expect == 0
	if c.Since.IsZero() != isOpening || row.At.IsZero() || row.At.Before(c.Since) {
		return invalid("a change at sequence %d has an invalid time range, %v to %v", c.Expect, c.Since, row.At)
	}

	if err := checkText(row.District, row.Outcome); err != nil {
		return err
	}
	if err := checkTime(row.At, row.Wake, c.Since); err != nil {
		return err
	}
	if isOpening { // a store ignores the number in later changes
		if err := row.Number.check(); err != nil {
			return err
		}
	}

	if err := c.checkEntries(); err != nil {
		return err
	}
	return c.checkPrivate()
}

// checkEntries requires entries that continue the journal without a gap, and at most one command id among them.
func (c *Change) checkEntries() error {
	commands := 0
	for i := range c.Entries {
		entry := &c.Entries[i]
		if entry.Seq != c.Expect+int64(i)+1 || len(entry.Bytes) == 0 {
			return invalid("entry %d is empty, or its sequence %d is out of order after %d", i, entry.Seq, c.Expect)
		}
		if entry.Command != uuid.Nil {
			commands++
		}
	}

	if commands > 1 {
		return invalid("%d command ids in one change", commands)
	}
	return nil
}

// checkPrivate requires each private value to belong to an entry of the change, under a name that is unique there.
func (c *Change) checkPrivate() error {
	type key struct {
		seq  int64
		name string
	}

	seen := make(map[key]bool, len(c.Private))
	for _, value := range c.Private {
		k := key{value.Seq, value.Name}
		hasEntry := c.Expect < value.Seq && value.Seq <= c.Row.Seq
		if !hasEntry || value.Name == "" || seen[k] {
			return invalid("private value %q of entry %d has no such entry, has no name, or appears twice",
				value.Name, value.Seq)
		}
		if err := checkText(value.Name); err != nil {
			return err
		}
		seen[k] = true
	}
	return nil
}

// CheckConfigLog returns an ErrInvalid if the arguments of [Registers.Append] are malformed.
func CheckConfigLog(district string, expect int64, records []ConfigLogRecord) error {
	if district == "" || expect < 0 || len(records) == 0 {
		return invalid("an append needs a district, a record and a position of at least 0")
	}
	if err := checkText(district); err != nil {
		return err
	}

	for i := range records {
		record := &records[i]
		isNext := record.Position == expect+int64(i)+1
		isComplete := record.Kind != "" && len(record.Bytes) > 0 && !record.At.IsZero()
		if !isNext || !isComplete {
			return invalid("record %d needs the next position, a time, a kind and bytes", i)
		}

		if err := checkText(record.Kind); err != nil {
			return err
		}
		if err := checkTime(record.At); err != nil {
			return err
		}
	}
	return nil
}

// CheckDefinitions returns an ErrInvalid if the definitions are malformed or contradict each other.
func CheckDefinitions(definitions []Definition) error {
	for i, def := range definitions {
		hasHashes := isDigest(def.RulesHash) && isDigest(def.TextsHash)
		if def.Procedure == "" || len(def.Source) == 0 || !hasHashes {
			return invalid("a definition needs a procedure, a source, and a rules hash and a texts hash of 64 hex digits")
		}
		if slices.ContainsFunc(definitions[:i], def.Contradicts) {
			return invalid("two definitions of one procedure and version")
		}
		if err := checkText(def.Procedure, def.Version); err != nil {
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

	// PostgreSQL writes the items with one upsert, which cannot change a row twice, so duplicates are refused.
	type key struct{ kind, name string }
	seen := make(map[key]bool, len(items))
	for _, item := range items {
		k := key{item.Kind, item.Name}
		// An item may leave its district empty, because the argument names it.
		namesOtherDistrict := item.District != "" && item.District != district
		if namesOtherDistrict || item.Kind == "" || seen[k] {
			return invalid("item %q of kind %q for district %q belongs to another district, has no kind, or appears twice",
				item.Name, item.Kind, district)
		}
		if err := checkText(district, item.Kind, item.Name); err != nil {
			return err
		}
		seen[k] = true
	}

	return checkText(district) // in case there are no items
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
func CheckLease(owner uuid.UUID, lifetime time.Duration) error {
	if owner == uuid.Nil || lifetime < 0 {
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

// CheckSummaries returns an ErrInvalid if the rows for [Summaries.Summarise] are malformed or, if the cursor is to
// move, its other arguments.
func CheckSummaries(district, reader string, from, to int64, rows []Summary) error {
	// With from equal to to, Summarise writes only the rows.
	if movesCursor := from != to; movesCursor {
		if err := CheckCursor(district, reader, from, to); err != nil {
			return err
		}
	}

	for i := range rows {
		row := &rows[i]
		isComplete := row.Case != uuid.Nil && !row.Opened.IsZero() && !row.Changed.IsZero() && !row.Received.IsZero()
		// PostgreSQL writes the rows with one upsert, which cannot change a row twice. Because the rows must be sorted,
		// comparing neighbours is enough to rule out duplicates.
		isInOrder := i == 0 || bytes.Compare(rows[i-1].Case[:], row.Case[:]) < 0
		if !isComplete || !isInOrder {
			return invalid("summaries need a case and its times, and must be sorted by case without duplicates")
		}

		// The SQL stores search only the open cases when a query asks for a holder or a due date.
		hasAssignee := row.Unit != "" || row.Officer != ""
		hasDueDate := !row.Due.IsZero() || !row.Late.IsZero()
		if row.Outcome != "" && (hasAssignee || hasDueDate) {
			return invalid("the summary of an ended case still has an assignee or a due date")
		}

		err := checkText(row.Procedure, row.State, row.Outcome, row.Unit, row.Officer, row.Month, row.Found, row.WorklistRow)
		if err != nil {
			return err
		}
		err = checkTime(row.RefreshAt, row.Due, row.Late, row.Resolved, row.Opened, row.Changed, row.Received)
		if err != nil {
			return err
		}
		if err := row.checkFigures(); err != nil {
			return err
		}
	}
	return nil
}

// checkFigures requires figures in the canonical form, on which a database relies when it takes them apart.
func (s *Summary) checkFigures() error {
	figures, err := s.Figures.List()
	if err != nil {
		return err
	}
	if FiguresOf(figures) != s.Figures || (s.Figures == "") != (s.CountsIn == "") {
		return invalid("figures must be in the canonical form, and a summary must have a month for them or neither")
	}

	for _, figure := range figures {
		if err := checkText(s.CountsIn, figure.Step, figure.Party); err != nil {
			return err
		}
	}
	return checkTime(s.CountedAt)
}

// checkText rejects strings that not every database can store as text.
func checkText(texts ...string) error {
	for _, text := range texts {
		if !utf8.ValidString(text) || strings.IndexByte(text, 0) >= 0 {
			return invalid("text %q is not valid UTF-8 or contains NUL", text)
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

		year := t.Year()
		isTruncated := t.Equal(t.Truncate(time.Microsecond))
		if t.Location() != time.UTC || !isTruncated || year < 1 || year > 9999 {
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
