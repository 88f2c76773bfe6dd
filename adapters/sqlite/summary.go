package sqlite

import (
	"context"
	"errors"
	"math"
	"time"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

// Summarise implements [store.Summaries].
func (s *Store) Summarise(ctx context.Context, name, reader string, from, to int64, rows []store.Summary) error {
	if err := store.CheckSummaries(name, reader, from, to, rows); err != nil {
		return err
	}
	return s.write(ctx, func(t *tx) error {
		d, err := t.district(name)
		if err == nil && from != to {
			err = t.move(d, reader, from, to)
		}
		if err != nil {
			return err
		}
		changes := map[store.Group]store.Count{}
		for i := range rows {
			r := &rows[i]
			var old store.Count
			if _, err := t.get(&old, sqlCounted, d.ID, r.Case[:]); err != nil {
				return err
			}
			n, err := t.exec(sqlSummarise, d.ID, r.Case[:], r.Seq, r.Edition, sqlstore.OrNever(r.RefreshAt).UnixMicro(), r.Procedure, r.State, r.Outcome,
				r.Unit, r.Officer, r.Month, sqlstore.OrNever(r.Due).UnixMicro(), micros(r.Late), micros(r.Settled), r.SettledLate, r.Found,
				r.Opened.UnixMicro(), r.Changed.UnixMicro(), r.AwaitsAnswerFrom)
			if err != nil {
				return err
			}
			if n > 0 { // the one there was is not of a later entry
				add(changes, r.Group(), r.Count(), 1)
				add(changes, old.Group, old, -1)
			}
		}
		return t.tally(d.ID, changes)
	})
}

// add adds n times a count to that of a group.
func add(to map[store.Group]store.Count, g store.Group, c store.Count, n int64) {
	sum := to[g]
	to[g] = store.Count{Cases: sum.Cases + n*c.Cases, Settled: sum.Settled + n*c.Settled, SettledLate: sum.SettledLate + n*c.SettledLate}
}

// tally adds changes, told by all there is to group by, to the counts of each
// grouping.
func (t *tx) tally(district int64, changes map[store.Group]store.Count) error {
	for id, by := range store.StoredGroupings {
		sums := map[store.Group]store.Count{}
		for g, c := range changes {
			add(sums, by.Reduce(g), c, 1)
		}
		for g, c := range sums {
			if c == (store.Count{}) {
				continue
			}
			if _, err := t.exec(sqlTally, district, id, g.Procedure, g.Month, g.Unit, g.Outcome, g.Found, c.Cases, c.Settled, c.SettledLate); err != nil {
				return err
			}
		}
	}
	return nil
}

// Due implements [store.Timers]. What the sweep passes without anything being
// due gets its bound moved, in one short transaction of the writer.
func (s *Store) Due(ctx context.Context, name string, after store.PageKey, now time.Time, limit int) ([]store.Row, store.PageKey, bool, error) {
	due, passed, next, more, err := s.Reader.Due(ctx, name, after, now, limit)
	if err != nil || len(passed) == 0 || s.conn == nil {
		return due, next, more, err
	}
	err = s.write(ctx, func(t *tx) error {
		for i := range passed { // unless the row has changed
			if _, err := t.exec(sqlMoveSweep, sqlstore.DistrictID(name), passed[i].CaseID.UUID[:], passed[i].Seq); err != nil {
				return err
			}
		}
		return nil
	})
	return due, next, more, err
}

// NextSweeps implements [store.Timers].
func (s *Store) NextSweeps(ctx context.Context, sweeps []store.Sweep) ([]time.Time, error) {
	next := make([]time.Time, len(sweeps))
	for i, w := range sweeps {
		var at int64
		err := s.get(ctx, &at, sqlNextSweep, sqlstore.DistrictID(w.District), instantOf(w.After.At), w.After.Case[:])
		if errors.Is(err, store.ErrNotFound) {
			continue
		}
		if err != nil {
			return nil, err
		}
		next[i] = time.UnixMicro(at).UTC()
	}
	return next, nil
}

// instantOf writes an instant; the zero time lies before all others.
func instantOf(t time.Time) any {
	if t.IsZero() {
		return int64(math.MinInt64)
	}
	return t.UnixMicro()
}
