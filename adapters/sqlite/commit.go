package sqlite

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

// MixesDistricts implements [store.Committer]. All districts share one lock, so none is slower than
// another.
func (s *Store) MixesDistricts() bool { return true }

// Commit implements [store.Committer]. It decides the changes in order and in one transaction, so each sees what the
// earlier ones wrote.
func (s *Store) Commit(ctx context.Context, changes []store.Change) ([]store.Outcome, error) {
	if len(changes) == 0 { // not worth the write lock, but an ended context is reported as for any other batch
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

// batch is a commit in progress. It reads each district's row once, assigns positions from it, and
// writes it back once.
type batch struct {
	*tx
	districts map[string]*districtRow
	grown     []*districtRow // districts whose log grew, in order of their first change
	latest    time.Time      // of any entry written, for the virtual clock
}

// decide returns the outcome of one change and writes it if it wins. Replays are checked before
// conflicts, because a replayed change expects an outdated seq. An error fails the whole batch.
func (b *batch) decide(change *store.Change) (store.Outcome, error) {
	// A fault of the change itself is an outcome and not an error, so that it does not fail the others in the batch.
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

	// A caller who got no answer sends the change again. It must learn that the change has won, even if the lease or the
	// register has moved on since, so this comes before both of those checks.
	first, err := b.replay(change, district)
	if err != nil {
		return store.Outcome{}, err
	}
	if first != nil {
		return store.Outcome{Kind: store.Replayed, First: *first}, nil
	}

	// Background work carries the fence of its lease, which changes when another owner takes over.
	// Fence 0 needs no lease.
	if lostLease := change.Fence != 0 && change.Fence != district.Fence; lostLease {
		reason := fmt.Errorf("district %q, fence %d: %w", district.Name, change.Fence, store.ErrFenced)
		return store.Outcome{Kind: store.Failed, Err: reason}, nil
	}

	// A decision that missed an earlier register change may rest on old posts or calendars, and must be made again.
	knewConfigLog, err := b.knewConfigLog(change, district)
	if err != nil {
		return store.Outcome{}, err
	}
	if !knewConfigLog {
		return b.conflict(change, district)
	}
	return b.compareAndWrite(change, district)
}

// compareAndWrite writes a change if the case is unchanged since the decision. Its results are those of decide.
func (b *batch) compareAndWrite(change *store.Change, district *districtRow) (store.Outcome, error) {
	// The row is written first, because its statement is the comparison. A change that loses has then written nothing.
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

	// A full series fails only this change, and not the batch.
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

// conflict returns the outcome of a change that was decided on an outdated case or register.
func (b *batch) conflict(change *store.Change, district *districtRow) (store.Outcome, error) {
	var seq int64 // stays 0 if the case does not exist
	_, err := b.get(&seq, sqlSeq, district.ID, change.Row.Case[:])
	return store.Outcome{Kind: store.Conflict, Seq: seq, ConfigLog: district.ConfigLogSize}, err
}

// cachedDistrict returns the district as this batch has left it, or nil if it is unknown.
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

// replay returns the entry that the change's command created earlier, or nil.
func (b *batch) replay(change *store.Change, district *districtRow) (*store.Record, error) {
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

// knewConfigLog reports whether the decision saw the district's epoch, and every register record made
// before its last entry. Most decisions know the whole register, which needs no query.
func (b *batch) knewConfigLog(change *store.Change, district *districtRow) (bool, error) {
	if !change.Epoch.Equal(district.EpochAt.Time) {
		return false, nil
	}
	if change.ConfigLog >= district.ConfigLogSize {
		return change.ConfigLog == district.ConfigLogSize, nil
	}

	// Records are in order of time, so only the first one that the decision missed needs a look.
	var firstMissedAt int64
	if _, err := b.get(&firstMissedAt, sqlConfigLogAfter, district.ID, change.ConfigLog); err != nil {
		return false, err
	}
	return firstMissedAt >= change.Row.At.UnixMicro(), nil
}

// updateCase replaces the case row if the case is unchanged since the decision, and reports whether it did.
func (b *batch) updateCase(change *store.Change, district *districtRow) (bool, error) {
	args := append(caseArgs(&change.Row, district), change.Expect, change.Since.UnixMicro())
	updated, err := b.exec(sqlUpdateCase, args...)
	return updated == 1, err
}

// insertCase writes the row of a new case, and returns the count in its number. It reports false if the case exists.
// Otherwise it returns ErrFull, and writes nothing, if it needs a number and the series has none left.
func (b *batch) insertCase(row *store.Row, district *districtRow) (count int64, written bool, err error) {
	series := row.Number.Series
	count = row.Number.Count

	// A child case brings its own count. The store also accepts a case without a series, which gets no number, although
	// the engine gives a series to the cases that it opens.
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
	if inserted == 0 { // the statement does nothing if the case exists, as when another opening was first
		return 0, false, nil
	}

	// Only an opening that has won uses up its count, so a series has no gaps.
	if needsCount {
		if _, err := b.exec(sqlNewNumber, district.ID, series, count, row.Case[:]); err != nil {
			return 0, false, err
		}
	}
	return count, true, nil
}

// fullUnlessExists returns the ErrFull for an opening in a full series. It returns nil if the case exists, because
// that opening is a conflict like any other.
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

// caseArgs returns the parameters with which both sqlNewCase and sqlUpdateCase begin.
func caseArgs(row *store.Row, district *districtRow) []any {
	// A commit never sets the sweep bound before its own last entry; see [store.Timers].
	sweepBound := micros(row.Wake)
	if sweepBound.Valid {
		sweepBound.Int64 = max(sweepBound.Int64, row.At.UnixMicro())
	}

	return []any{
		district.ID, row.Case[:], row.Seq, row.At.UnixMicro(), row.Outcome,
		nullableID(row.Follows), micros(row.Wake), sweepBound,
	}
}

// appendEntries writes the entries and private values of a change that won.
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

	// finish stores these two times: the first with the district, and the second as a virtual clock. Changes need not
	// arrive in order of time, and neither value may move back.
	at := change.Row.At
	if at.After(district.LastAt.Time) {
		district.LastAt.Time = at
	}
	if at.After(b.latest) {
		b.latest = at
	}
	return nil
}

// finish writes the districts back, and moves a virtual clock to the latest entry.
func (b *batch) finish() error {
	for _, district := range b.grown {
		if _, err := b.exec(sqlGrowLog, district.ID, district.LogSize, micros(district.LastAt.Time)); err != nil {
			return err
		}
	}
	return b.advanceClock(b.latest)
}
