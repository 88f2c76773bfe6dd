package memory

import (
	"context"
	"fmt"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// MixesDistricts implements [store.Committer]. All districts share one lock, so none is slower than
// another.
func (s *Store) MixesDistricts() bool { return true }

// Commit implements [store.Committer].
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

// decide returns the outcome of one change and applies it if it wins. Replays are checked before
// conflicts, because a replayed change expects an outdated seq.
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
	// Only background work has a fence. A change with fence 0 needs no lease.
	if lostLease := change.Fence != 0 && change.Fence != d.lease.fence; lostLease {
		err := fmt.Errorf("district %q, fence %d: %w", name, change.Fence, store.ErrFenced)
		return store.Outcome{Kind: store.Failed, Err: err}
	}
	if !d.isCurrent(change) || !d.knewConfigLog(change) {
		return store.Outcome{Kind: store.Conflict, Seq: d.seq(change.Row.Case), ConfigLog: int64(len(d.configLog))}
	}

	return s.apply(d, change)
}

// apply writes a change that has passed the checks of decide. An opening still fails if its series is full.
func (s *Store) apply(d *district, change *store.Change) store.Outcome {
	number, err := d.assignNumber(change)
	if err != nil {
		return store.Outcome{Kind: store.Failed, Err: err}
	}

	s.advanceClock(change.Row.At)
	position := d.write(change, number)

	won := store.Outcome{Kind: store.Won, Seq: change.Row.Seq, Position: position}
	if isOpening := change.Expect == 0; isOpening {
		won.Count = number.Count
	}
	return won
}

// replay returns the entry that the change's command created earlier, or nil.
func (d *district) replay(c *store.Change) *store.Record { return d.commands[c.Command()] }

// seq returns the seq of a case, or 0 if the case does not exist.
func (d *district) seq(id uuid.UUID) int64 {
	if stored := d.cases[id]; stored != nil {
		return stored.row.Seq
	}
	return 0
}

// isCurrent reports whether the case is unchanged since the decision.
func (d *district) isCurrent(change *store.Change) bool {
	var row store.Row // an opening expects the zero row
	if stored := d.cases[change.Row.Case]; stored != nil {
		row = stored.row
	}
	return row.Seq == change.Expect && row.At.Equal(change.Since)
}

// knewConfigLog reports whether the decision saw the district's epoch, and every register record made
// before its last entry.
func (d *district) knewConfigLog(change *store.Change) bool {
	if !change.Epoch.Equal(d.epoch) {
		return false
	}
	if size := int64(len(d.configLog)); change.ConfigLog >= size {
		return change.ConfigLog == size
	}

	// Records are in order of time, so only the first one that the decision missed needs a look.
	firstMissed := &d.configLog[change.ConfigLog]
	return !firstMissed.At.Before(change.Row.At)
}

// assignNumber returns the number of the case, and counts it in its series if the change opens it.
func (d *district) assignNumber(change *store.Change) (store.Number, error) {
	if change.Expect > 0 {
		return d.cases[change.Row.Case].row.Number, nil
	}

	number := change.Row.Number
	needsCount := number.Series != "" && number.Count == 0 // a child case brings its own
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

// write appends the entries and replaces the row. It returns the position of the first entry.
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
		// replay finds the entry by its command id. At most one entry of a change has one.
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

	// Changes of different cases may arrive out of the order of their times. Append refuses a record before d.last.
	if change.Row.At.After(d.last) {
		d.last = change.Row.At
	}
	return firstPosition
}
