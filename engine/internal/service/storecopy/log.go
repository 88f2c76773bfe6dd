package storecopy

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/canonical"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// copyLog copies a district's journal entries, with their uploaded files. It starts after the given log position, and
// stops after position log.Log. It groups consecutive entries of a case into one write, and commits up to copyPage
// writes at a time. total is the number of entries in all districts, and is used only to report progress.
func (c *copier) copyLog(ctx context.Context, log *copiedLog, after, total int64) error {
	clear(c.private.cases) // values that were read in an earlier round lack those of the newer entries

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
		if entry == nil {
			log.caseOf(rec.Case).isDamaged = true
		} else if entry.Kind == journal.Erased {
			c.erased = append(c.erased, erasure{key: store.Key{District: log.Name, Case: rec.Case}, entry: *entry})
		}
		if entry != nil && c.options.ForAudit {
			c.noteFreeText(log.caseOf(rec.Case), entry)
		}

		if len(batch) > 0 && batch[len(batch)-1].add(rec, entry) {
			continue
		}

		// This entry begins a new write, so those already in the batch are complete and can be committed.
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

// copiedChange collects journal entries that are written to the destination as one [store.Change]. The entries belong
// to one case, are consecutive in the district's log, and include at most one command.
type copiedChange struct {
	id         uuid.UUID
	first      int64 // the log position of the first entry
	entries    []store.Record
	at         time.Time
	hasCommand bool
	// hasPrivate is true if the entries may have personal values or search values, which are stored outside the
	// journal.
	hasPrivate bool
	expected   []expectedValue
	documents  []journal.Document // those that were submitted with the entries
	isDamaged  bool               // one of the entries is damaged
}

// add tries to append the next journal entry of the district's log to this change, and reports whether it did. A change
// holds entries of only one case, and at most one command.
//
// The entry is given in both stored and decoded form. The decoded form is nil if the entry is damaged.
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
		s.isDamaged = true
	} else {
		s.expected = append(s.expected, expectedValues(entry)...)
		s.hasPrivate = s.hasPrivate || len(record.Commitments(entry)) > 0 || record.MayHaveFieldSearchValues(entry)
		s.at = entry.At
		if entry.Kind != journal.Erased { // in an erasure, Documents lists the files that were erased
			s.documents = append(s.documents, entry.Documents...)
		}
	}

	// The destination fills in these fields.
	rec.Case = uuid.Nil
	rec.Position = 0
	s.entries = append(s.entries, rec)
	return true
}

// seq returns the sequence number of the change's last entry.
func (s *copiedChange) seq() int64 { return s.entries[len(s.entries)-1].Seq }

// commit writes a batch of case changes and their files to the destination, updates the counts in c.result, and reports
// progress. total is the number of entries in the whole copy.
//
// The destination assigns log positions and case numbers itself. If they differ from those in the source, commit
// returns a [*store.CorruptError].
func (c *copier) commit(ctx context.Context, log *copiedLog, batch []copiedChange, total int64) error {
	if len(batch) == 0 { // the log had no entries left to copy
		return nil
	}

	rows, err := c.rowsAfter(ctx, log, batch)
	if err != nil {
		return err
	}
	if err := c.readPrivate(ctx, log, batch); err != nil {
		return err
	}
	changes := make([]store.Change, len(batch))
	for i := range batch {
		if err := c.copyAttachments(ctx, store.Key{District: log.Name, Case: batch[i].id}, &batch[i]); err != nil {
			return err
		}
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

		// The source accepted the same entries in the same order, so a different outcome is reported as damage. A case
		// gets its number when it is opened, so compare the number only then.
		switch {
		case outcome.Kind != store.Won:
			return errors.Join(corrupt(copied.seq(), canonical.Differs("copy", outcome.Kind, store.Won)), outcome.Err)
		case outcome.Position != copied.first:
			return corrupt(copied.seq(), canonical.Differs("position", copied.first, outcome.Position))
		case isOpening && outcome.Count != rows[i].Number.Count:
			return corrupt(1, canonical.Differs("number", rows[i].Number.Count, outcome.Count))
		}

		// A count of 0 means that the case's row was once lost, and that its number could not be recovered.
		if isOpening && rows[i].Number.Count == 0 {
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

// prepareChange builds the [store.Change] that writes a group of one case's journal entries, and their personal values,
// to the destination. The row is the case's database row after those entries.
//
// It updates the case's progress in log.cases at once, before the commit, because the same batch may hold the case's
// next change.
func (c *copier) prepareChange(
	ctx context.Context, log *copiedLog, copied *copiedChange, row store.Row,
) (store.Change, error) {
	// Clear the serial part of the case number, because the destination assigns it by counting the cases. Keep a
	// child's number, which derives from its parent's and is not assigned by the store.
	if _, _, isChild := row.Number.Parent(); !isChild {
		row.Number.Count = 0 // the destination assigns the count again
	}

	progress := log.cases[copied.id]
	progress.isConfidential = progress.isConfidential || row.Number.IsConfidential()
	if row.At.Before(progress.at) && !c.options.ForAudit {
		progress.isDamaged = true
	}
	if progress.isDamaged { // a damaged entry is dated unknownTime, but a store refuses a time that goes backwards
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
	if !copied.hasPrivate || c.options.ForAudit { // an audit copy gets no personal values
		return change, nil
	}

	private, err := c.private.of(ctx, store.Key{District: log.Name, Case: copied.id})
	if err != nil {
		return store.Change{}, err
	}
	progress.noteAbsent(copied.expected, private)
	change.Private = private.between(change.Expect, copied.seq())
	if progress.isConfidential { // a backup from before release 0.9.0 has the case in its search index
		change.Private = slices.DeleteFunc(change.Private, record.RevealsValue)
	}
	return change, nil
}

// rowsAfter returns the case rows to store with a batch of changes, one for each change. Each row describes its case
// just after that change. If the case has more entries to be copied, the row will soon be overwritten, so only its
// essential fields are set.
func (c *copier) rowsAfter(ctx context.Context, log *copiedLog, batch []copiedChange) ([]store.Row, error) {
	// Read a case's row from the source store only when necessary: for its first change, which needs the case number,
	// and for a change that may be its last.
	rows := make([]store.Row, len(batch))
	var keys []store.Key
	var indexInBatch []int // for each key, the index of its change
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
		// This is a new case. Only its number is needed now, because a later change will overwrite the row.
		case change.seq() < log.cases[change.id].seqAtStart:
			rows[i].Number = original.Number
		case original.Seq == change.seq():
			rows[i] = *original
		default: // the case has gained entries since, or its row is damaged
			rows[i], err = c.rebuildRow(ctx, log, change, original)
			if err != nil {
				return nil, err
			}
		}
	}
	return rows, nil
}

// rebuildRow recomputes the database row that a case had just after the given change. It is needed while a store is
// being copied, if the case's row in the source store does not match the copied journal entries. original is that row.
//
// Usually the case has simply gained entries during the copy. If the source's row is instead outdated or lost,
// rebuildRow also marks the case as damaged.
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

// rowAfter computes the database row that a case had just after change, by replaying its journal in the source. The
// row's Number is not set.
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

	// Call Decide without a command, at the time of the last entry, to find out when the next timer fires.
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
