package sqlite

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

// MixesDistricts implements [store.Committer]. It always returns true: the engine should commit several districts'
// changes in one batch. All districts share one write lock anyway, so no district can be slower than the others.
func (s *Store) MixesDistricts() bool { return true }

// Commit implements [store.Committer]. It writes a batch of changes to cases in one transaction, and returns one
// outcome for each change. The changes are checked in order, so each change sees what the earlier changes wrote.
func (s *Store) Commit(ctx context.Context, changes []store.Change) ([]store.Outcome, error) {
	if len(changes) == 0 { // skip the write lock, but still report a cancelled context
		return nil, translate(ctx.Err())
	}

	outcomes := make([]store.Outcome, len(changes))
	err := s.write(ctx, func(t *tx) error {
		b := batch{tx: t, districts: map[string]*districtRow{}}
		for i := range changes {
			outcome, err := b.decide(&changes[i])
			if err != nil {
				return err
			}
			outcomes[i] = outcome
		}
		return b.finish()
	})
	if err != nil {
		return nil, err
	}
	return outcomes, nil
}

// batch holds the state of a transaction that commits changes to cases. It caches each district's row, so that the row
// is read once and written back once, however many entries are added. Call [batch.decide] for each change, and
// [batch.finish] at the end.
type batch struct {
	*tx
	districts map[string]*districtRow
	grown     []*districtRow // the districts that got new entries, in the order of their first change
	latest    time.Time      // the time of the latest entry written; a virtual clock advances to it
}

// decide checks one change to a case, and writes the change if it is valid and not based on outdated data. The outcome
// says whether the change was written (Won), had been written before (Replayed), was outdated (Conflict) or was
// rejected (Failed). An error fails the whole batch.
func (b *batch) decide(change *store.Change) (store.Outcome, error) {
	// Report an invalid change as an outcome, because an error would also fail the other changes in the batch.
	if err := change.Check(); err != nil {
		return store.Outcome{Kind: store.Failed, Err: err}, nil
	}

	district, err := b.cachedDistrict(change.Row.District)
	if err != nil {
		return store.Outcome{}, err
	}
	if district == nil {
		reason := fmt.Errorf("district %q: %w", change.Row.District, store.ErrNotFound)
		return store.Outcome{Kind: store.Failed, Err: reason}, nil
	}

	// Check for a retry before checking for conflicts. A caller that got no response sends the change again, and must
	// learn that it was committed. The case, the lease and the configuration log may all have changed since then.
	first, err := b.findEarlierCommit(change, district)
	if err != nil {
		return store.Outcome{}, err
	}
	if first != nil {
		return store.Outcome{Kind: store.Replayed, First: *first}, nil
	}

	// Only the engine instance that holds the district's lease may do background work, and such work carries the
	// lease's fencing token. The token changes when another instance takes the lease, so reject an outdated token. A
	// change with Fence 0 needs no lease.
	if lostLease := change.Fence != 0 && change.Fence != district.Fence; lostLease {
		reason := fmt.Errorf("district %q, fence %d: %w", district.Name, change.Fence, store.ErrFenced)
		return store.Outcome{Kind: store.Failed, Err: reason}, nil
	}

	// If the engine missed an earlier configuration change, it may have used outdated staff or calendars. It must then
	// decide again.
	knewConfigLog, err := b.sawCurrentConfig(change, district)
	if err != nil {
		return store.Outcome{}, err
	}
	if !knewConfigLog {
		return b.conflict(change, district)
	}
	if change.Claim.Name != "" {
		return b.claimAndWrite(change, district)
	}
	return b.compareAndWrite(change, district)
}

// claimAndWrite is [batch.compareAndWrite] for a change that has a [store.Claim].
func (b *batch) claimAndWrite(change *store.Change, district *districtRow) (store.Outcome, error) {
	claim := change.Claim
	var current []byte // stays nil if nobody has claimed the name
	if _, err := b.get(&current, sqlItemValue, district.ID, store.ClaimKind, claim.Name); err != nil {
		return store.Outcome{}, err
	}
	if !bytes.Equal(current, claim.Seen) {
		return b.conflict(change, district)
	}

	outcome, err := b.compareAndWrite(change, district)
	if err != nil || outcome.Kind != store.Won {
		return outcome, err
	}
	command := change.Command()
	_, err = b.exec(sqlSetItem, district.ID, district.Name, store.ClaimKind, claim.Name, command[:])
	return outcome, err
}

// compareAndWrite stores a change to a case, provided that the case is still as the engine read it. The outcome is
// [store.Won] if the change was stored, and [store.Conflict] if the case has changed in the meantime. It is
// [store.Failed] if the change opens a case and no case number is left.
func (b *batch) compareAndWrite(change *store.Change, district *districtRow) (store.Outcome, error) {
	// Write the case's row before its entries, because that statement also detects a conflict. A conflicting change
	// then writes nothing.
	var (
		count   int64
		written bool
		err     error
	)
	if isOpening := change.Expect == 0; isOpening {
		count, written, err = b.insertCase(&change.Row, district)
	} else {
		written, err = b.updateCase(change, district)
	}

	// Running out of case numbers fails only this change, not the whole batch.
	if errors.Is(err, store.ErrFull) {
		return store.Outcome{Kind: store.Failed, Err: err}, nil
	}
	if err != nil {
		return store.Outcome{}, err
	}
	if !written {
		return b.conflict(change, district)
	}

	won := store.Outcome{Kind: store.Won, Seq: change.Row.Seq, Count: count, Position: district.LogSize + 1}
	return won, b.appendEntries(change, district)
}

// conflict builds the outcome for a change that was based on outdated data. The outcome tells the caller the current
// length of the case's journal and of the district's configuration log.
func (b *batch) conflict(change *store.Change, district *districtRow) (store.Outcome, error) {
	var seq int64 // stays 0 if the case does not exist
	_, err := b.get(&seq, sqlSeq, district.ID, change.Row.Case[:])
	return store.Outcome{Kind: store.Conflict, Seq: seq, ConfigLog: district.ConfigLogSize}, err
}

// cachedDistrict returns the row of the named district, or nil if there is no such district. The row is read once per
// batch, and includes the batch's updates so far.
func (b *batch) cachedDistrict(name string) (*districtRow, error) {
	if district, ok := b.districts[name]; ok {
		return district, nil
	}

	var district districtRow
	found, err := b.get(&district, sqlDistrict, name)
	if err != nil {
		return nil, err
	}
	if !found {
		return nil, nil
	}

	b.districts[name] = &district
	return &district, nil
}

// findEarlierCommit detects a change that has already been committed, as when a caller retries a command. It returns
// the journal entry that the first attempt wrote, which has the same command ID. It returns nil if the ID is new, or if
// the change has no command ID.
func (b *batch) findEarlierCommit(change *store.Change, district *districtRow) (*store.Record, error) {
	command := change.Command()
	if command == uuid.Nil {
		return nil, nil
	}

	var row sqlstore.JournalRow
	found, err := b.get(&row, sqlstore.SQLCommand, district.ID, command[:])
	if err != nil {
		return nil, err
	}
	if !found {
		return nil, nil
	}

	first, err := row.Record(district.Name)
	return &first, err
}

// sawCurrentConfig reports whether a change to a case was based on the district's up-to-date configuration, such as its
// staff and calendars. The configuration is a log of dated records, and change.ConfigLog says how many the engine had
// read. The result is false if the engine missed a record that is older than the change's last entry.
//
// The result is also false if the district has since begun a new epoch. That happens at a break in its history, such as
// a restore from a backup.
func (b *batch) sawCurrentConfig(change *store.Change, district *districtRow) (bool, error) {
	if !change.Epoch.Equal(district.EpochAt.Time) {
		return false, nil
	}
	if change.ConfigLog >= district.ConfigLogSize {
		return change.ConfigLog == district.ConfigLogSize, nil
	}

	// Records are in time order, so it is enough to check the first record that the engine had not read.
	var firstMissedAt int64
	if _, err := b.get(&firstMissedAt, sqlConfigLogAfter, district.ID, change.ConfigLog); err != nil {
		return false, err
	}
	return firstMissedAt >= change.Row.At.UnixMicro(), nil
}

// updateCase updates the row of an existing case, and reports whether it did. It returns false if the case has changed
// since the engine read it. To detect this, it compares the sequence number and time of the case's last entry with
// change.Expect and change.Since.
func (b *batch) updateCase(change *store.Change, district *districtRow) (bool, error) {
	args := append(caseArgs(&change.Row, district), change.Expect, change.Since.UnixMicro())
	updated, err := b.exec(sqlUpdateCase, args...)
	return updated == 1, err
}

// insertCase inserts the row of a new case, and assigns its case number if necessary. A number consists of a prefix
// (the series) and a count, such as "H29.12-261201-" and 7.
//
// It returns the count, and whether it inserted the row. It inserts nothing if the case already exists. The error wraps
// [store.ErrFull] if the series has no number left.
func (b *batch) insertCase(row *store.Row, district *districtRow) (count int64, written bool, err error) {
	series := row.Number.Series
	count = row.Number.Count

	// Take the next count in the series, unless the case already has a count, as a child case does. A case without a
	// series gets no number.
	needsCount := series != "" && count == 0
	if needsCount {
		var last int64
		if _, err := b.get(&last, sqlLastNumber, district.ID, series); err != nil {
			return 0, false, err
		}
		count = last + 1
		if count > store.MaxPerSeries {
			return 0, false, b.fullUnlessExists(row, district)
		}
	}

	args := append(caseArgs(row, district), series, count)
	inserted, err := b.exec(sqlNewCase, args...)
	if err != nil {
		return 0, false, err
	}
	if inserted == 0 { // the case already exists, perhaps because another request opened it first
		return 0, false, nil
	}

	// Use up the number only after the insert has succeeded, so that a series has no gaps.
	if needsCount {
		if _, err := b.exec(sqlNewNumber, district.ID, series, count, row.Case[:]); err != nil {
			return 0, false, err
		}
	}
	return count, true, nil
}

// fullUnlessExists returns the error for opening a case when no case number is left. The error wraps [store.ErrFull].
// If the case already exists, it needs no new number, so the result is nil and the caller reports an ordinary conflict.
func (b *batch) fullUnlessExists(row *store.Row, district *districtRow) error {
	var seq int64
	exists, err := b.get(&seq, sqlSeq, district.ID, row.Case[:])
	if err != nil {
		return err
	}
	if exists {
		return nil
	}
	return fmt.Errorf("series %q: %w", row.Number.Series, store.ErrFull)
}

// caseArgs returns the first eight SQL parameters for writing a case's row. The statements sqlNewCase and sqlUpdateCase
// share these parameters.
func caseArgs(row *store.Row, district *districtRow) []any {
	// sweepBound is when a background task will next check the case's timers; see [store.Timers]. Use the time at which
	// the next timer fires (row.Wake), or the time of the case's last entry (row.At) if that is later.
	sweepBound := micros(row.Wake)
	if sweepBound.Valid {
		sweepBound.Int64 = max(sweepBound.Int64, row.At.UnixMicro())
	}

	return []any{
		district.ID, row.Case[:], row.Seq, row.At.UnixMicro(), row.Outcome,
		nullableID(row.Follows), micros(row.Wake), sweepBound,
	}
}

// appendEntries inserts the journal entries and personal values of a change to a case, once the change has passed all
// checks. Each entry also gets the next position in the district's log, which lists the entries of all cases. The log's
// new length is kept in memory, and [batch.finish] stores it once for the whole batch.
func (b *batch) appendEntries(change *store.Change, district *districtRow) error {
	if !slices.Contains(b.grown, district) {
		b.grown = append(b.grown, district)
	}

	caseID := change.Row.Case[:]
	for i := range change.Entries {
		entry := &change.Entries[i]
		district.LogSize++
		_, err := b.exec(sqlNewEntry,
			district.ID, caseID, entry.Seq, district.LogSize, nullableID(entry.Command), entry.Hash[:], entry.Bytes)
		if err != nil {
			return err
		}
	}

	for _, private := range change.Private {
		_, err := b.exec(sqlNewPrivate,
			district.ID, caseID, private.Seq, private.Name, notNull(private.Salt), notNull(private.Value))
		if err != nil {
			return err
		}
	}

	// Remember the latest entry time for [batch.finish] to store. Keep the maximum, because changes may arrive out of
	// time order.
	at := change.Row.At
	if at.After(district.LastAt.Time) {
		district.LastAt.Time = at
	}
	if at.After(b.latest) {
		b.latest = at
	}
	return nil
}

// finish ends a batch by storing the updated row of each district that got new entries. If the database has a virtual
// clock, finish also advances the clock to the time of the latest entry.
func (b *batch) finish() error {
	for _, district := range b.grown {
		if _, err := b.exec(sqlGrowLog, district.ID, district.LogSize, micros(district.LastAt.Time)); err != nil {
			return err
		}
	}
	return b.advanceClock(b.latest)
}
