package sqlite

import (
	"context"
	"strings"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

// Summarise implements [store.Summaries]. It stores summaries of the named district's cases, which are the rows used
// for lists and reports.
//
// A background task (the reader) derives the summaries from the district's log. In the same transaction, Summarise
// records that task's progress from one log position to another, as [Store.SetCursor] does. If the two positions are
// equal, it stores only the summaries.
func (s *Store) Summarise(ctx context.Context, name, reader string, from, to int64, rows []store.Summary) error {
	if err := store.CheckSummaries(name, reader, from, to, rows); err != nil {
		return err
	}

	return s.write(ctx, func(t *tx) error {
		district, err := t.district(name)
		if err != nil {
			return err
		}
		if movesCursor := from != to; movesCursor {
			if err := t.moveCursor(district, reader, from, to); err != nil {
				return err
			}
		}
		return t.putSummaries(district.ID, rows)
	})
}

// putSummaries stores case summaries, and updates the district's precomputed counts and totals to match. It skips a
// summary if the stored summary already covers a later entry of the case.
func (t *tx) putSummaries(districtID int64, rows []store.Summary) error {
	changes := map[store.Group]store.Count{}
	totals := store.Totals{}
	for i := range rows {
		row := &rows[i]
		var old struct { // stays zero if the case has no summary yet
			store.Count
			Figures  store.Figures `db:"figures"`
			CountsIn string        `db:"counts_in"`
		}
		if _, err := t.get(&old, sqlSummaryCount, districtID, row.Case[:]); err != nil {
			return err
		}

		written, err := t.exec(sqlSummarise,
			districtID, row.Case[:], row.Seq, row.Edition, sqlstore.OrNever(row.RefreshAt).UnixMicro(),
			row.Procedure, row.State, row.Outcome, row.Unit, row.Officer, row.Month,
			sqlstore.OrNever(row.Due).UnixMicro(), micros(row.Late), micros(row.Resolved), row.ResolvedLate, row.Found,
			row.Opened.UnixMicro(), row.Changed.UnixMicro(), row.AwaitsAnswerFrom,
			row.Received.UnixMicro(), string(row.Figures), row.CountsIn, micros(row.CountedAt), row.WorklistRow)
		if err != nil {
			return err
		}
		if written == 0 { // the stored summary is newer, so keep it and its counts
			continue
		}

		addCount(changes, row.Group(), row.Count(), 1)
		addCount(changes, old.Group, old.Count, -1)

		// Most transitions leave the figures as they were, and parsing them is slow.
		if old.Figures == row.Figures && old.CountsIn == row.CountsIn && old.Procedure == row.Procedure {
			continue
		}
		if err := totals.AddSummary(1, row); err != nil {
			return err
		}
		// Ignore the error, so that one malformed stored summary does not block all of the district's summaries.
		// Nothing is then subtracted, and CheckDistrict reports that the totals do not add up.
		_ = totals.AddSummary(-1, &store.Summary{Procedure: old.Procedure, Figures: old.Figures, CountsIn: old.CountsIn})
	}

	if err := t.tally(districtID, changes); err != nil {
		return err
	}
	return t.addTotals(districtID, totals)
}

// addTotals adds changes to a district's precomputed report totals, which are kept for each reporting period. It also
// increments the revision counter of each affected period, so that readers know that their cached totals are stale.
// Although the code says "month", a period is a week or part of a week.
func (t *tx) addTotals(districtID int64, changes store.Totals) error {
	for key, change := range changes {
		_, err := t.exec(sqlAddTotal, districtID, key.Month, key.Procedure, key.Step, key.Party,
			change.Count, change.Over, change.Excused, change.Refused, change.Overrun)
		if err != nil {
			return err
		}
	}

	for _, month := range changes.Months() {
		if _, err := t.exec(sqlRevise, districtID, month); err != nil {
			return err
		}
	}
	return nil
}

// addCount adds one set of case counts to a group's running total, sums[group]. Pass a sign of 1 to add the counts, or
// -1 to subtract them.
func addCount(sums map[store.Group]store.Count, group store.Group, count store.Count, sign int64) {
	sum := sums[group]
	sum.Cases += sign * count.Cases
	sum.Resolved += sign * count.Resolved
	sum.ResolvedLate += sign * count.ResolvedLate
	sums[group] = sum
}

// tally updates a district's precomputed case counts after some cases have changed. The database keeps these counts at
// several levels of detail, which [store.StoredGroupings] lists. The changes map holds the differences at the most
// detailed level, and tally adds them to every level.
func (t *tx) tally(districtID int64, changes map[store.Group]store.Count) error {
	for groupingID, grouping := range store.StoredGroupings {
		sums := map[store.Group]store.Count{}
		for group, change := range changes {
			addCount(sums, grouping.Reduce(group), change, 1)
		}

		for group, sum := range sums {
			// Skip the write if the differences cancel out, as when a case stays in its group.
			if sum == (store.Count{}) {
				continue
			}
			_, err := t.exec(sqlTally, districtID, groupingID,
				group.Procedure, group.Month, group.Unit, group.Outcome, group.Found,
				sum.Cases, sum.Resolved, sum.ResolvedLate)
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// bulkLimit is the page size from which a caller is taken to read all matching summaries.
const bulkLimit = 256

// summariesStatement returns the SQL for listing case summaries, with an "indexed by" clause that suits the query's
// filters and order. It chooses the index itself, because SQLite's planner has no statistics. It implements
// [sqlstore.Dialect.Summaries].
func summariesStatement(query *store.SummaryQuery) string {
	onlyOpen := sqlstore.OnlyOpen(query)
	isOldestFirst := query.Order == store.ByOpening && !query.Descending
	startsAtFirstCase := isOldestFirst && query.After == nil && query.Opened.From.IsZero()

	// summary_due and summary_late are partial indexes that hold only the open cases. Use summary_due to sort open
	// cases by due date. For any other order, summary_late at least skips the ended cases. SQLite uses a partial index
	// only if the statement repeats the index's condition, so add that condition too.
	var index string
	switch {
	case onlyOpen && query.Order == store.ByDue:
		index = "summary_due where outcome = '' and"
	case onlyOpen && isOldestFirst && query.After != nil && query.Limit >= bulkLimit:
		// The caller is reading a backlog, which summary_late would sort again for each page. This index passes over the
		// ended cases once, and the first page has already skipped the old ones.
		index = "summary_opened where"
	case onlyOpen:
		index = "summary_late where outcome = '' and"
	case startsAtFirstCase && !query.Changed.From.IsZero():
		// This is the first page of recently changed cases, sorted by opening time. A scan in that order would read the
		// whole history before reaching them, so find them by time of change and then sort them.
		index = "summary_changed where"
	case query.Procedure != "":
		index = "summary_procedure where"
	case query.Order == store.ByDue:
		// No index orders ended cases by due date, so the primary key at least narrows the scan to the district.
		index = "sqlite_autoindex_summary_1 where"
	case query.Order == store.ByChange:
		index = "summary_changed where"
	default:
		index = "summary_opened where"
	}
	return strings.Replace(sqlstore.SQLSummaries, "summary where", "summary indexed by "+index, 1)
}
