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

// Check returns an ErrInvalid if the change is malformed. Every implementation of [Committer.Commit] must call Check
// first, so that all stores reject the same input.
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

	// Since is the time of the previous entry, so it must be zero exactly when the change opens a case.
	isOpening := c.Expect == 0
	if c.Since.IsZero() != isOpening || row.At.IsZero() || row.At.Before(c.Since) {
		return invalid("a change at sequence %d has an invalid time range, %v to %v", c.Expect, c.Since, row.At)
	}

	if c.Claim.Name != "" && c.Command() == uuid.Nil {
		return invalid("a change with a claim needs a command id")
	}

	if err := checkText(row.District, row.Outcome, c.Claim.Name); err != nil {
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

// checkEntries returns an ErrInvalid unless c.Entries are non-empty records numbered consecutively from c.Expect+1, and
// at most one of them has a command id.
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

// checkPrivate validates c.Private, the personal data that is stored beside the new entries. It returns an ErrInvalid
// unless each value belongs to one of c.Entries, and has a valid name that is unique within that entry.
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

// CheckConfigLog returns an ErrInvalid if the arguments of [ConfigLogs.Append] are malformed. Stores call it before
// they append to a district's configuration log.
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

// CheckDefinitions validates the argument of [Definitions.PutDefinitions]. It returns an ErrInvalid if a definition is
// malformed, or if two definitions give different rules for the same version of a procedure.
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

// CheckItems returns an ErrInvalid if the arguments of [Items.PutItems] are malformed. Stores call it before they write
// the items.
func CheckItems(district string, items []Item) error {
	if district == "" {
		return invalid("items need a district")
	}

	// Reject duplicates, because PostgreSQL writes the items with one upsert, which cannot change a row twice.
	type key struct{ kind, name string }
	seen := make(map[key]bool, len(items))
	for _, item := range items {
		k := key{item.Kind, item.Name}
		// item.District may be empty, because the district parameter already names the district.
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

// CheckSecret validates the argument of [PrivateValues.SetSecret]. It returns an ErrInvalid unless secret has 32 bytes.
func CheckSecret(secret []byte) error {
	if len(secret) != 32 {
		return invalid("the secret has %d bytes, not 32", len(secret))
	}
	return nil
}

// CheckAttachmentName validates the name of an uploaded file in [Attachments]. It returns an ErrInvalid unless name is
// 64 lower-case hex digits.
func CheckAttachmentName(name string) error {
	if !isDigest(name) {
		return invalid("an attachment's name must be 64 lower-case hex digits")
	}
	return nil
}

// CheckLimit validates the page size of a query. It returns an ErrInvalid if limit is less than 1.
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

// CheckSummaries returns an ErrInvalid if the arguments of [Summaries.Summarise] are malformed. Stores call it before
// they write the rows.
//
// Summarise can also advance a reader's cursor in the district's log. If from != to, that move must pass [CheckCursor].
func CheckSummaries(district, reader string, from, to int64, rows []Summary) error {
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

		// An ended case must have neither an assignee nor a due date, because the SQL stores search only open cases
		// when a query filters by those fields.
		hasAssignee := row.Unit != "" || row.Officer != ""
		hasDueDate := !row.Due.IsZero() || !row.Late.IsZero()
		if row.Outcome != "" && (hasAssignee || hasDueDate) {
			return invalid("the summary of an ended case still has an assignee or a due date")
		}

		err := checkText(
			row.Procedure, row.State, row.Outcome, row.Unit, row.Officer, row.Month, row.Found, row.WorklistRow,
		)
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

// checkFigures validates the statistics in a summary before it is stored. They must be encoded exactly as [FiguresOf]
// does, because a database parses that JSON to update its totals. The summary must name a reporting period (CountsIn)
// if and only if it has statistics.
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

// checkText returns an ErrInvalid if a string is not valid UTF-8 or contains NUL, because not every database can store
// such a string as text.
func checkText(texts ...string) error {
	for _, text := range texts {
		if !utf8.ValidString(text) || strings.IndexByte(text, 0) >= 0 {
			return invalid("text %q is not valid UTF-8 or contains NUL", text)
		}
	}
	return nil
}

// checkTime returns an ErrInvalid for a time that a store could not read back unchanged. Each time must be zero, or be
// in UTC, truncated to microseconds and within the years 1 to 9999.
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
