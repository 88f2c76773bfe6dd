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

// batch is a commit under way. It reads each district's row once, numbers the
// entries from there, and writes the row back once.
type batch struct {
	*tx
	districts map[string]*districtRow
	grown     []*districtRow // those whose log grew, in order of their first change
	latest    time.Time
}

// decide answers one change and writes it if it wins. Replays come before
// conflicts: the change of a command that won before expects a sequence long
// gone. An error is the store's and fails the batch.
func (b *batch) decide(c *store.Change) (store.Outcome, error) {
	if err := c.Check(); err != nil {
		return store.Outcome{Kind: store.Failed, Err: err}, nil
	}
	d, err := b.row(c.Row.District)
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
	registered, err := b.registered(c, d)
	if err != nil {
		return store.Outcome{}, err
	}
	var n store.Number // that of a case it opens
	stands := false
	if registered {
		if stands, err = b.put(c, d, &n); errors.Is(err, store.ErrFull) {
			return store.Outcome{Kind: store.Failed, Err: err}, nil
		}
		if err != nil {
			return store.Outcome{}, err
		}
	}
	if !stands {
		var seq int64
		_, err := b.get(&seq, sqlSeq, d.ID, c.Row.Case[:])
		return store.Outcome{Kind: store.Conflict, Seq: seq, Register: d.RegisterSize}, err
	}
	won := store.Outcome{Kind: store.Won, Seq: c.Row.Seq, Count: n.Count, Position: d.LogSize + 1}
	return won, b.append(c, d)
}

// row returns the district as this batch has left it; nil when unknown.
func (b *batch) row(name string) (*districtRow, error) {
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

// replay returns the entry that the change's command made before, or nil.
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

// registered reports whether all records before the last entry were known. Most
// changes know them all.
func (b *batch) registered(c *store.Change, d *districtRow) (bool, error) {
	if c.Register >= d.RegisterSize {
		return c.Register == d.RegisterSize, nil
	}
	var next int64
	_, err := b.get(&next, sqlRegisterAfter, d.ID, c.Register)
	return next >= c.Row.At.UnixMicro(), err
}

// put writes the case row if the case is the one that was decided on, and
// reports whether it was. A case that it opens gets its number, which n becomes.
func (b *batch) put(c *store.Change, d *districtRow, n *store.Number) (bool, error) {
	r := &c.Row
	sweep := micros(r.Wake)
	if sweep.Valid {
		sweep.Int64 = max(sweep.Int64, r.At.UnixMicro())
	}
	args := []any{
		d.ID, r.Case[:], r.Seq, r.At.UnixMicro(), r.Outcome,
		r.Unit, r.Officer, blob(r.Follows), micros(r.Wake), sweep, bytesOf(r.Doc),
	}
	if c.Expect > 0 {
		done, err := b.exec(sqlUpdateCase, append(args, c.Expect, c.Since.UnixMicro())...)
		return done == 1, err
	}
	*n = r.Number
	counted := n.Series != "" && n.Count == 0
	if counted {
		if _, err := b.get(&n.Count, sqlLastNumber, d.ID, n.Series); err != nil {
			return false, err
		}
		if n.Count++; n.Count > store.MaxPerSeries {
			var seq int64
			if there, err := b.get(&seq, sqlSeq, d.ID, r.Case[:]); there || err != nil {
				return false, err
			}
			return false, fmt.Errorf("series %q: %w", n.Series, store.ErrFull)
		}
	}
	done, err := b.exec(sqlNewCase, append(args, n.Series, n.Count)...)
	if err != nil || done == 0 || !counted {
		return done == 1, err
	}
	_, err = b.exec(sqlNewNumber, d.ID, n.Series, n.Count, r.Case[:])
	return true, err
}

// append writes the entries of a change that won, and what lies beside them.
func (b *batch) append(c *store.Change, d *districtRow) error {
	if !slices.Contains(b.grown, d) {
		b.grown = append(b.grown, d)
	}
	for i := range c.Entries {
		e := &c.Entries[i]
		d.LogSize++
		if _, err := b.exec(sqlNewEntry, d.ID, c.Row.Case[:], e.Seq, d.LogSize, blob(e.Command), e.Hash[:], e.Bytes); err != nil {
			return err
		}
	}
	for _, p := range c.Private {
		if _, err := b.exec(sqlNewPrivate, d.ID, c.Row.Case[:], p.Seq, p.Name, bytesOf(p.Salt), bytesOf(p.Value)); err != nil {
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
	return b.lift(b.latest)
}

var _ store.Checker = (*Store)(nil)

// strayRow is a row that no read meets.
type strayRow struct {
	CaseID []byte `db:"case_id"`
	Seq    int64  `db:"seq"`
}

// Check implements [store.Checker]: rows of a district that has no row, what
// lies beside an entry that is not there, and the numbers of definitions, which
// leave no gap.
func (s *Store) Check(ctx context.Context) error {
	for _, c := range []struct{ statement, column string }{
		{sqlStrayRegister, "register.district_id"},
		{sqlStrayCases, "cases.district_id"},
		{sqlStrayJournal, "journal.district_id"},
		{sqlStrayPrivate, "private.seq"},
		{sqlStrayNumber, "numbers.number"},
		{sqlStrayDefinition, "definition.number"},
	} {
		var rows []strayRow
		if err := s.all(ctx, &rows, c.statement); err != nil {
			return err
		}
		for _, r := range rows {
			id, _ := uuid.FromBytes(r.CaseID) // one of another length names no case
			return &store.CorruptError{Case: id, Seq: r.Seq, Why: sqlstore.InvalidColumn(c.column)}
		}
	}
	return nil
}
