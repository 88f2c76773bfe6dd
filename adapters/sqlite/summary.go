package sqlite

import (
	"context"
	"errors"
	"math"
	"strings"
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

// summariesStatement implements [sqlstore.Dialect.Summaries]. It names the index to use, because
// the planner has no statistics.
func summariesStatement(q *store.SummaryQuery) string {
	var index string
	switch open := sqlstore.OnlyOpen(q); {
	case open && q.Order == store.ByDue:
		index = "summary_due where outcome = '' and"
	case open:
		index = "summary_late where outcome = '' and"
	case q.Procedure != "":
		index = "summary_procedure where"
	case q.Order == store.ByDue:
		index = "sqlite_autoindex_summary_1 where" // the primary key
	case q.Order == store.ByChange:
		index = "summary_changed where"
	default:
		index = "summary_opened where"
	}
	return strings.Replace(sqlstore.SQLSummaries, "summary where", "summary indexed by "+index, 1)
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

// moveSweeps implements [sqlstore.Dialect.MoveSweeps] in one short transaction.
func (s *Store) moveSweeps(ctx context.Context, name string, cases []sqlstore.SweptRow) error {
	if s.conn == nil {
		return nil
	}
	return s.write(ctx, func(t *tx) error {
		for i := range cases {
			if _, err := t.exec(sqlMoveSweep, sqlstore.DistrictID(name), cases[i].CaseID.UUID[:], cases[i].Seq); err != nil {
				return err
			}
		}
		return nil
	})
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
