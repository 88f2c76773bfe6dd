package memory

import (
	"bytes"
	"context"
	"fmt"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// MixesDistricts implements [store.Committer]. It returns true, so the engine may combine several districts in one call
// of Commit. All districts share one lock, so there is nothing to gain from separate calls.
func (s *Store) MixesDistricts() bool { return true }

// Commit implements [store.Committer]. It checks and applies the changes in order while holding the store's lock, and
// returns one outcome for each change.
func (s *Store) Commit(ctx context.Context, changes []store.Change) (outcomes []store.Outcome, err error) {
	err = s.write(ctx, func() error {
		outcomes = make([]store.Outcome, len(changes))
		for i := range changes {
			outcomes[i] = s.decide(&changes[i])
		}
		return nil
	})
	return outcomes, err
}

// decide commits one change to a case if possible, and returns the outcome. Nothing is written if the change is
// invalid, repeats an earlier command, or is based on outdated state. The caller must hold the write lock.
//
// Repeated commands must be detected first. A retry of a committed command can also look outdated, because the first
// attempt changed the case, and it must not be reported as a conflict.
func (s *Store) decide(change *store.Change) store.Outcome {
	if err := change.Check(); err != nil {
		return store.Outcome{Kind: store.Failed, Err: err}
	}

	name := change.Row.District
	d := s.districts[name]
	if d == nil {
		return store.Outcome{Kind: store.Failed, Err: unknownDistrict(name)}
	}

	if first := d.replay(change); first != nil {
		return store.Outcome{Kind: store.Replayed, First: copyRecord(*first)}
	}
	// Some background work, such as firing timers, runs under a lease on the district. Its changes carry the lease's
	// fencing token (Fence), and all other changes carry 0. Reject an old token, because the engine has lost its lease.
	if lostLease := change.Fence != 0 && change.Fence != d.lease.fence; lostLease {
		err := fmt.Errorf("district %q, fence %d: %w", name, change.Fence, store.ErrFenced)
		return store.Outcome{Kind: store.Failed, Err: err}
	}
	if !d.isCurrent(change) || !d.knewConfigLog(change) || s.hasLostClaim(change) {
		return store.Outcome{Kind: store.Conflict, Seq: d.seq(change.Row.Case), ConfigLog: int64(len(d.configLog))}
	}

	return s.apply(d, change)
}

// hasLostClaim reports whether the item that change claims has been replaced since the engine read it.
func (s *Store) hasLostClaim(change *store.Change) bool {
	claim := change.Claim
	current := s.items[change.Row.District][itemKey{store.ClaimKind, claim.Name}]
	return claim.Name != "" && !bytes.Equal(current, claim.Seen)
}

// apply writes a change that [Store.decide] has validated, and returns store.Won, the outcome for success. It fails
// only if the change opens a case and the case numbers have run out. The caller must hold the write lock.
func (s *Store) apply(d *district, change *store.Change) store.Outcome {
	number, err := d.assignNumber(change)
	if err != nil {
		return store.Outcome{Kind: store.Failed, Err: err}
	}

	s.advanceClock(change.Row.At)
	position := d.write(change, number)
	if name := change.Claim.Name; name != "" {
		command := change.Command()
		s.putItems(change.Row.District, []store.Item{{Kind: store.ClaimKind, Name: name, Value: command[:]}})
	}

	won := store.Outcome{Kind: store.Won, Seq: change.Row.Seq, Position: position}
	if isOpening := change.Expect == 0; isOpening {
		won.Count = number.Count
	}
	return won
}

// replay detects a retried command. It returns the journal entry that was committed earlier with the same command id as
// c, or nil if there is no such entry.
func (d *district) replay(c *store.Change) *store.Record { return d.commands[c.Command()] }

// seq returns the sequence number of a case's last entry, or 0 if the case does not exist.
func (d *district) seq(id uuid.UUID) int64 {
	if stored := d.cases[id]; stored != nil {
		return stored.row.Seq
	}
	return 0
}

// isCurrent is the optimistic concurrency check for a commit. It reports whether the case's last entry still has the
// sequence number and time that the engine saw when it built the change.
func (d *district) isCurrent(change *store.Change) bool {
	var row store.Row // a change that opens a case expects the zero row
	if stored := d.cases[change.Row.Case]; stored != nil {
		row = stored.row
	}
	return row.Seq == change.Expect && row.At.Equal(change.Since)
}

// knewConfigLog reports whether the engine built a change to a case from up-to-date district configuration. If not, the
// commit is a conflict. Two conditions must hold:
//
//   - The engine had read every configuration record that is dated before the change. change.ConfigLog is the number of
//     records that it had read.
//   - The database has not been restored from a backup, or otherwise begun a new epoch, since the change was built.
//     change.Epoch is the start of the epoch that the engine knew.
func (d *district) knewConfigLog(change *store.Change) bool {
	if !change.Epoch.Equal(d.epoch) {
		return false
	}
	if size := int64(len(d.configLog)); change.ConfigLog >= size {
		return change.ConfigLog == size
	}

	// Records are in time order, so it is enough to check the first record that the engine had not read.
	firstMissed := &d.configLog[change.ConfigLog]
	return !firstMissed.At.Before(change.Row.At)
}

// assignNumber returns the public number of the case that is being committed, such as "H29.12-261201-0002". A number
// consists of a prefix, called its series, and a count within that series.
//
// An existing case (change.Expect > 0) keeps its number. A new case that has a series but no count gets the next count,
// and is added to d.numbers. assignNumber returns store.ErrFull if the series has no count left.
func (d *district) assignNumber(change *store.Change) (store.Number, error) {
	if change.Expect > 0 {
		return d.cases[change.Row.Case].row.Number, nil
	}

	number := change.Row.Number
	// A child case already has a complete number, derived from its parent's, so it needs no count.
	needsCount := number.Series != "" && number.Count == 0
	if !needsCount {
		return number, nil
	}

	number.Count = int64(len(d.numbers[number.Series])) + 1
	if number.Count > store.MaxPerSeries {
		return number, fmt.Errorf("series %q: %w", number.Series, store.ErrFull)
	}
	d.numbers[number.Series] = append(d.numbers[number.Series], change.Row.Case)
	return number, nil
}

// write stores a validated change in the district. It appends the entries to the case's journal and to the district's
// log, replaces the case's row, and stores the personal values. The number parameter is the case's public number. It
// returns the position of the first new entry in the district's log.
func (d *district) write(change *store.Change, number store.Number) int64 {
	id := change.Row.Case
	stored := d.cases[id]
	if stored == nil { // the change opens the case
		stored = &storedCase{}
		d.cases[id] = stored
	}
	stored.row = change.Row
	stored.row.Number = number

	firstPosition := int64(len(d.log)) + 1
	for i := range change.Entries {
		entry := copyRecord(change.Entries[i])
		entry.Case = id
		entry.Position = firstPosition + int64(i)

		stored.entries = append(stored.entries, &entry)
		d.log = append(d.log, &entry)
		// Index the entry by its command id, so that a retry can be detected. At most one entry of a change has a
		// command id.
		if entry.Command != uuid.Nil {
			d.commands[entry.Command] = &entry
		}
	}

	for _, private := range change.Private {
		stored.private = append(stored.private, copyPrivate(private))
		d.addToIndex(id, private)
		if private.Name == store.HandleName { // a handle identifies an applicant across cases; see CasesByHandle
			handle := string(private.Value)
			d.handles[handle] = append(d.handles[handle], id)
		}
	}

	// Keep the latest time, because changes to different cases may be committed out of time order. Append rejects
	// configuration records that are dated before d.last.
	if change.Row.At.After(d.last) {
		d.last = change.Row.At
	}
	return firstPosition
}
