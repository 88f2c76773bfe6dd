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

// Commit implements [store.Committer].
func (s *Store) Commit(ctx context.Context, changes []store.Change) ([]store.Outcome, error) {
	if len(changes) == 0 {
		return nil, translate(ctx.Err())
	}
	outcomes := make([]store.Outcome, len(changes))
	err := s.write(ctx, func(t *tx) error {
		b := batch{tx: t, districts: map[string]*districtRow{}}
		for i := range changes {
			var err error
			if outcomes[i], err = b.decide(&changes[i]); err != nil {
				return err
			}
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
	latest    time.Time
}

// decide returns the outcome of one change and writes it if it wins. Replays are checked before
// conflicts, because a replayed change expects an outdated seq. An error fails the whole batch.
func (b *batch) decide(c *store.Change) (store.Outcome, error) {
	if err := c.Check(); err != nil {
		return store.Outcome{Kind: store.Failed, Err: err}, nil
	}
	d, err := b.cachedDistrict(c.Row.District)
	if err != nil {
		return store.Outcome{}, err
	}
	if d == nil {
		return store.Outcome{Kind: store.Failed, Err: fmt.Errorf("district %q: %w", c.Row.District, store.ErrNotFound)}, nil
	}
	first, err := b.replay(c, d)
	if err != nil {
		return store.Outcome{}, err
	}
	if first != nil {
		return store.Outcome{Kind: store.Replayed, First: *first}, nil
	}
	if c.Fence != 0 && c.Fence != d.Fence {
		return store.Outcome{Kind: store.Failed, Err: fmt.Errorf("district %q, fence %d: %w", d.Name, c.Fence, store.ErrFenced)}, nil
	}
	known, err := b.knewRegister(c, d)
	if err != nil {
		return store.Outcome{}, err
	}
	var n store.Number // set if the change opens the case
	written := false
	if known {
		if written, err = b.putCase(c, d, &n); errors.Is(err, store.ErrFull) {
			return store.Outcome{Kind: store.Failed, Err: err}, nil
		}
		if err != nil {
			return store.Outcome{}, err
		}
	}
	if !written {
		var seq int64
		_, err := b.get(&seq, sqlSeq, d.ID, c.Row.Case[:])
		return store.Outcome{Kind: store.Conflict, Seq: seq, Register: d.RegisterSize}, err
	}
	won := store.Outcome{Kind: store.Won, Seq: c.Row.Seq, Count: n.Count, Position: d.LogSize + 1}
	return won, b.appendEntries(c, d)
}

// cachedDistrict returns the district as this batch has left it, or nil if it is unknown.
func (b *batch) cachedDistrict(name string) (*districtRow, error) {
	if d, ok := b.districts[name]; ok {
		return d, nil
	}
	var d districtRow
	found, err := b.get(&d, sqlDistrict, name)
	if err != nil || !found {
		return nil, err
	}
	b.districts[name] = &d
	return &d, nil
}

// replay returns the entry that the change's command created earlier, or nil.
func (b *batch) replay(c *store.Change, d *districtRow) (*store.Record, error) {
	id := c.Command()
	if id == uuid.Nil {
		return nil, nil
	}
	var r sqlstore.JournalRow
	found, err := b.get(&r, sqlstore.SQLCommand, d.ID, id[:])
	if err != nil || !found {
		return nil, err
	}
	first, err := r.Record(d.Name)
	return &first, err
}

// knewRegister reports whether the decision saw the district's epoch, and every register record made
// before its last entry. Most decisions know the whole register, which needs no query.
func (b *batch) knewRegister(c *store.Change, d *districtRow) (bool, error) {
	if !c.Epoch.Equal(d.EpochAt.Time) {
		return false, nil
	}
	if c.Register >= d.RegisterSize {
		return c.Register == d.RegisterSize, nil
	}
	var next int64
	_, err := b.get(&next, sqlRegisterAfter, d.ID, c.Register)
	return next >= c.Row.At.UnixMicro(), err
}

// putCase writes the case row if the case is unchanged since the decision, and reports whether it
// did. For an opening it assigns the case number and sets n.
func (b *batch) putCase(c *store.Change, d *districtRow, n *store.Number) (bool, error) {
	r := &c.Row
	sweep := micros(r.Wake)
	if sweep.Valid {
		sweep.Int64 = max(sweep.Int64, r.At.UnixMicro())
	}
	args := []any{
		d.ID, r.Case[:], r.Seq, r.At.UnixMicro(), r.Outcome,
		r.Unit, r.Officer, nullableID(r.Follows), micros(r.Wake), sweep, notNull(r.Doc),
	}
	if c.Expect > 0 {
		rows, err := b.exec(sqlUpdateCase, append(args, c.Expect, c.Since.UnixMicro())...)
		return rows == 1, err
	}
	*n = r.Number
	counted := n.Series != "" && n.Count == 0
	if counted {
		if _, err := b.get(&n.Count, sqlLastNumber, d.ID, n.Series); err != nil {
			return false, err
		}
		if n.Count++; n.Count > store.MaxPerSeries {
			var seq int64
			if exists, err := b.get(&seq, sqlSeq, d.ID, r.Case[:]); exists || err != nil {
				return false, err
			}
			return false, fmt.Errorf("series %q: %w", n.Series, store.ErrFull)
		}
	}
	rows, err := b.exec(sqlNewCase, append(args, n.Series, n.Count)...)
	if err != nil || rows == 0 || !counted {
		return rows == 1, err
	}
	_, err = b.exec(sqlNewNumber, d.ID, n.Series, n.Count, r.Case[:])
	return true, err
}

// appendEntries writes the entries and private values of a change that won.
func (b *batch) appendEntries(c *store.Change, d *districtRow) error {
	if !slices.Contains(b.grown, d) {
		b.grown = append(b.grown, d)
	}
	for i := range c.Entries {
		e := &c.Entries[i]
		d.LogSize++
		if _, err := b.exec(sqlNewEntry, d.ID, c.Row.Case[:], e.Seq, d.LogSize, nullableID(e.Command), e.Hash[:], e.Bytes); err != nil {
			return err
		}
	}
	for _, p := range c.Private {
		if _, err := b.exec(sqlNewPrivate, d.ID, c.Row.Case[:], p.Seq, p.Name, notNull(p.Salt), notNull(p.Value)); err != nil {
			return err
		}
	}
	if c.Row.At.After(d.LastAt.Time) {
		d.LastAt.Time = c.Row.At
	}
	if c.Row.At.After(b.latest) {
		b.latest = c.Row.At
	}
	return nil
}

// finish writes the districts back.
func (b *batch) finish() error {
	for _, d := range b.grown {
		if _, err := b.exec(sqlGrowLog, d.ID, d.LogSize, micros(d.LastAt.Time)); err != nil {
			return err
		}
	}
	return b.advanceClock(b.latest)
}
