package sqlite

import (
	"context"
	"strings"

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
			err = t.moveCursor(d, reader, from, to)
		}
		if err != nil {
			return err
		}
		changes := map[store.Group]store.Count{}
		for i := range rows {
			r := &rows[i]
			var old store.Count
			if _, err := t.get(&old, sqlSummaryCount, d.ID, r.Case[:]); err != nil {
				return err
			}
			n, err := t.exec(sqlSummarise, d.ID, r.Case[:], r.Seq, r.Edition, sqlstore.OrNever(r.RefreshAt).UnixMicro(),
				r.Procedure, r.State, r.Outcome, r.Unit, r.Officer, r.Month,
				sqlstore.OrNever(r.Due).UnixMicro(), micros(r.Late), micros(r.Settled), r.SettledLate, r.Found,
				r.Opened.UnixMicro(), r.Changed.UnixMicro(), r.AwaitsAnswerFrom)
			if err != nil {
				return err
			}
			if n > 0 { // the stored row was not newer
				addCount(changes, r.Group(), r.Count(), 1)
				addCount(changes, old.Group, old, -1)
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

// addCount adds n times c to the count of group g.
func addCount(to map[store.Group]store.Count, g store.Group, c store.Count, n int64) {
	sum := to[g]
	to[g] = store.Count{Cases: sum.Cases + n*c.Cases, Settled: sum.Settled + n*c.Settled, SettledLate: sum.SettledLate + n*c.SettledLate}
}

// tally adds changes, keyed by the finest grouping, to the counts of every stored grouping.
func (t *tx) tally(district int64, changes map[store.Group]store.Count) error {
	for id, by := range store.StoredGroupings {
		sums := map[store.Group]store.Count{}
		for g, c := range changes {
			addCount(sums, by.Reduce(g), c, 1)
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
