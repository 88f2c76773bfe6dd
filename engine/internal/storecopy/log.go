package storecopy

import (
	"context"
	"errors"
	"io"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/decider"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/canonical"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/store"
)

// copyLog copies the entries of a log after a position, with their attachments. It groups the entries into changes, and
// commits those a page at a time. total is the number of entries in all logs, for the progress.
func (c *copier) copyLog(ctx context.Context, log *copiedLog, after, total int64) error {
	var batch []copiedChange
	for rec, err := range c.records(ctx, log, after) {
		if err != nil {
			return err
		}
		if rec.Position > log.Log { // written after the end of the copy was fixed
			break
		}
		log.sum.log.Write(rec.Bytes)

		entry := soundEntry(rec)
		if err := c.copyAttachments(ctx, log, rec, entry); err != nil {
			return err
		}
		if entry == nil {
			log.caseOf(rec.Case).isDamaged = true
		} else if entry.Kind == journal.Erased {
			c.erased = append(c.erased, erasure{key: store.Key{District: log.Name, Case: rec.Case}, entry: *entry})
		}

		if len(batch) > 0 && batch[len(batch)-1].add(rec, entry) {
			continue
		}

		// The entry begins a new change, so those in the batch are complete.
		if len(batch) == copyPage {
			if err := c.commit(ctx, log, batch, total); err != nil {
				return err
			}
			batch = batch[:0]
		}
		change := copiedChange{id: rec.Case, first: rec.Position, at: unknownTime}
		change.add(rec, entry)
		batch = append(batch, change)
	}
	return c.commit(ctx, log, batch, total)
}

// copyAttachments copies the attachments that an entry hands in. An attachment without a file was erased,
// or is stored elsewhere. entry is nil if rec is damaged.
func (c *copier) copyAttachments(ctx context.Context, log *copiedLog, rec store.Record, entry *journal.Entry) error {
	if c.from.Attachments == nil || c.options.Attachments == nil || c.options.ForAudit {
		return nil
	}

	var files []journal.Commitment
	switch {
	case entry == nil: // the private values of its case list the files too
		private, err := store.PrivateOf(ctx, c.from.Store, log.Name, rec.Case)
		if err != nil {
			return err
		}
		files = record.FilesIn(private)
	case entry.Kind != journal.Erased: // the documents of an erasure name what was erased
		files = record.FilesOf(entry.Documents)
	}

	for _, file := range files {
		if err := c.copyAttachment(ctx, file); err != nil {
			return err
		}
	}
	return nil
}

// copyAttachment copies an attachment unless the receiving side has all of it already, as from an earlier backup. One
// that is in neither place is added to c.missing.
func (c *copier) copyAttachment(ctx context.Context, commitment journal.Commitment) error {
	name := txn.AttachmentName(commitment)
	copiedSize, err := c.copiedSize(ctx, name)
	if err != nil {
		return err
	}

	original, err := c.from.Attachments.Open(ctx, name)
	if errors.Is(err, store.ErrNotFound) {
		if copiedSize < 0 {
			c.missing[commitment] = true
		}
		return nil
	}
	if err != nil {
		return err
	}
	defer original.Close()

	// A shorter copy is incomplete. A longer one is kept, because then the original is the truncated one.
	if copiedSize >= original.Size {
		return nil
	}

	err = c.options.Attachments.Put(ctx, func(w io.Writer) (string, error) {
		_, err := io.Copy(w, original)
		return name, err
	})
	if err != nil {
		return err
	}
	c.result.Attachments++
	// An engine removes files that stay unattached.
	return c.options.Attachments.Attach(ctx, name)
}

// copiedSize returns the size of an attachment in the copy, or -1 if the copy lacks it.
func (c *copier) copiedSize(ctx context.Context, name string) (int64, error) {
	existing, err := c.options.Attachments.Open(ctx, name)
	if errors.Is(err, store.ErrNotFound) {
		return -1, nil
	}
	if err != nil {
		return -1, err
	}

	size := existing.Size
	if err := existing.Close(); err != nil && !errors.Is(err, store.ErrNotFound) {
		return size, err
	}
	return size, nil
}

// copiedChange is a run of consecutive entries of one case with at most one command.
type copiedChange struct {
	id         uuid.UUID
	first      int64 // log position
	entries    []store.Record
	at         time.Time
	hasCommand bool
	hasPrivate bool // an entry may have private values, including search values
	expected   []expectedValue
}

// add appends the next entry of the log if it belongs to this change, and reports whether it did. entry is nil if rec
// is damaged.
func (s *copiedChange) add(rec store.Record, entry *journal.Entry) bool {
	// A store accepts at most one command in a change.
	hasCommand := rec.Command != uuid.Nil
	isSecondCommand := s.hasCommand && hasCommand
	if rec.Case != s.id || isSecondCommand {
		return false
	}

	s.hasCommand = s.hasCommand || hasCommand
	if entry == nil {
		s.hasPrivate = true
	} else {
		s.expected = append(s.expected, expectedValues(entry)...)
		s.hasPrivate = s.hasPrivate || len(record.Commitments(entry)) > 0 || record.MayHaveFieldSearchValues(entry)
		s.at = entry.At
	}

	// The receiving store fills these in.
	rec.Case = uuid.Nil
	rec.Position = 0
	s.entries = append(s.entries, rec)
	return true
}

// seq returns the sequence of the last entry.
func (s *copiedChange) seq() int64 { return s.entries[len(s.entries)-1].Seq }

// commit commits a batch of changes to the copy, and checks that they get the same positions and numbers as in the
// original.
func (c *copier) commit(ctx context.Context, log *copiedLog, batch []copiedChange, total int64) error {
	if len(batch) == 0 { // the log had no entries left to copy
		return nil
	}

	rows, err := c.rowsAfter(ctx, log, batch)
	if err != nil {
		return err
	}
	changes := make([]store.Change, len(batch))
	for i := range batch {
		changes[i], err = c.prepareChange(ctx, log, &batch[i], rows[i])
		if err != nil {
			return err
		}
	}

	outcomes, err := c.to.Store.Commit(ctx, changes)
	if err != nil {
		return err
	}

	for i := range batch {
		copied := &batch[i]
		outcome := &outcomes[i]
		isOpening := changes[i].Expect == 0
		corrupt := func(seq int64, why i18n.Text) error {
			return &store.CorruptError{District: log.Name, Case: copied.id, Seq: seq, Why: why}
		}

		// The original has accepted the same entries in the same order, so another outcome is reported as damage. A
		// case gets its number when it is opened, so that is compared only then.
		switch {
		case outcome.Kind != store.Won:
			return errors.Join(corrupt(copied.seq(), canonical.Differs("copy", outcome.Kind, store.Won)), outcome.Err)
		case outcome.Position != copied.first:
			return corrupt(copied.seq(), canonical.Differs("position", copied.first, outcome.Position))
		case isOpening && outcome.Count != rows[i].Number.Count:
			return corrupt(1, canonical.Differs("number", rows[i].Number.Count, outcome.Count))
		}

		if isOpening && rows[i].Number.Count == 0 { // an earlier copy could not find the number of a lost row
			log.cases[copied.id].isDamaged = true
		}
		if isOpening {
			c.result.Cases++
		}
		c.result.Entries += int64(len(copied.entries))
	}

	if c.options.Progress != nil {
		c.options.Progress(c.result.Entries, total)
	}
	return nil
}

// prepareChange returns what the receiving store is given for a change, after which the case has row. It advances the
// progress of the case, because its next change may be in the same batch.
func (c *copier) prepareChange(
	ctx context.Context, log *copiedLog, copied *copiedChange, row store.Row,
) (store.Change, error) {
	// A child's number derives from its parent's, and is not counted by the store.
	if _, _, isChild := row.Number.Parent(); !isChild {
		row.Number.Count = 0 // the store counts it again
	}

	progress := log.cases[copied.id]
	if row.At.Before(progress.at) && !c.options.ForAudit {
		progress.isDamaged = true
	}
	if progress.isDamaged { // a store refuses a time that goes back, as unknownTime would
		row.At = calendar.Later(row.At, progress.at)
	}
	change := store.Change{
		Expect:    progress.seq,
		Since:     progress.at,
		ConfigLog: log.ConfigLog,
		Epoch:     log.epoch,
		Row:       row,
		Entries:   copied.entries,
	}
	progress.seq = copied.seq()
	progress.at = row.At
	if !copied.hasPrivate || c.options.ForAudit { // an audit copy gets no private values
		return change, nil
	}

	// The store returns the values of the whole case, but a change may only have those of its own entries.
	values, err := store.PrivateOf(ctx, c.from.Store, log.Name, copied.id)
	if err != nil {
		return store.Change{}, err
	}
	progress.noteAbsent(copied.expected, values)
	change.Private = slices.DeleteFunc(values, func(value store.PrivateValue) bool {
		return value.Seq <= change.Expect || value.Seq > copied.seq()
	})
	return change, nil
}

// rowsAfter returns the case row after each change. If the case was already further when the copy began, a later change
// will overwrite the row, so it is left almost empty.
func (c *copier) rowsAfter(ctx context.Context, log *copiedLog, batch []copiedChange) ([]store.Row, error) {
	// The original row is needed for the number of a new case, and for any change that may be the last of its case.
	rows := make([]store.Row, len(batch))
	var keys []store.Key
	var indexInBatch []int // of each key
	for i := range batch {
		change := &batch[i]
		rows[i] = store.Row{District: log.Name, Case: change.id, Seq: change.seq(), At: change.at}

		progress := log.caseOf(change.id)
		if progress.seq == 0 || change.seq() >= progress.seqAtStart {
			keys = append(keys, store.Key{District: log.Name, Case: change.id})
			indexInBatch = append(indexInBatch, i)
		}
	}

	originals, err := c.from.Store.Rows(ctx, keys)
	if err != nil {
		return nil, err
	}

	for k, i := range indexInBatch {
		change := &batch[i]
		original := &originals[k]
		switch {
		case change.seq() < log.cases[change.id].seqAtStart: // a new case, whose row a later change will overwrite
			rows[i].Number = original.Number
		case original.Seq == change.seq():
			rows[i] = *original
		default: // the case has changed since, or its row is damaged
			rows[i], err = c.rebuildRow(ctx, log, change, original)
			if err != nil {
				return nil, err
			}
		}
	}
	return rows, nil
}

// rebuildRow returns the row after a change for which the original has none.
func (c *copier) rebuildRow(
	ctx context.Context, log *copiedLog, change *copiedChange, original *store.Row,
) (store.Row, error) {
	isLost := original.Seq == 0
	if isLost && c.options.ForAudit { // an audit copy must not repair anything
		why := i18n.T("the case has a journal, but its row in the table of cases is missing")
		return store.Row{}, &store.CorruptError{District: log.Name, Case: change.id, Why: why}
	}
	if original.Seq < change.seq() {
		log.caseOf(change.id).isDamaged = true
	}

	row, err := c.rowAfter(ctx, log.Name, change)
	if err != nil {
		return store.Row{}, err
	}
	row.Number = original.Number
	if isLost {
		row.Number, err = c.numberOfLostRow(ctx, log.Name, change.id)
	}
	return row, err
}

// rowAfter computes the row that a case had after a change, from its journal. The row lacks the case's number.
func (c *copier) rowAfter(ctx context.Context, district string, change *copiedChange) (store.Row, error) {
	key := store.Key{District: district, Case: change.id}
	folded := record.EmptyCase(key)
	apply := func(entry *journal.Entry) error { return casefile.Apply(folded, entry) }
	if _, err := txn.WalkJournal(ctx, c.from.Store, key, change.seq(), apply); err != nil {
		return store.Row{}, err
	}
	machine, err := c.from.Machines.Of(ctx, folded)
	if err != nil {
		return store.Row{}, err
	}
	state, err := c.from.ConfigLogs.Refresh(ctx, district)
	if err != nil {
		return store.Row{}, err
	}

	// Deciding without a command, at the time of the last entry, gives the time of the next timer.
	var next decider.Decision
	cal := state.Calendar(folded.Calendar)
	if err := decider.Decide(machine, cal, state.Timeline, folded, nil, folded.At, &next); err != nil {
		return store.Row{}, err
	}

	row, err := record.RowOf(folded)
	if err != nil {
		return store.Row{}, err
	}
	row.Wake = next.Wake
	return row, nil
}
