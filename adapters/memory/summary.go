package memory

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// Cursor implements [store.Cursors].
func (s *Store) Cursor(ctx context.Context, name, reader string) (int64, error) {
	return readDistrict(ctx, s, name, func(d *district) (int64, error) { return d.cursors[reader], nil })
}

// Cursors implements [store.Cursors].
func (s *Store) Cursors(ctx context.Context, districts ...string) (map[string]map[string]int64, error) {
	return read(ctx, s, func() (map[string]map[string]int64, error) {
		all := map[string]map[string]int64{}
		for _, name := range s.existing(districts) {
			if d := s.districts[name]; len(d.cursors) > 0 {
				all[name] = maps.Clone(d.cursors)
			}
		}
		return all, nil
	})
}

// SetCursor implements [store.Cursors]. It records how far the background task named reader has processed the named
// district's log, by moving its cursor from oldPosition to newPosition.
func (s *Store) SetCursor(ctx context.Context, name, reader string, oldPosition, newPosition int64) error {
	if err := store.CheckCursor(name, reader, oldPosition, newPosition); err != nil {
		return err
	}
	return s.Summarise(ctx, name, reader, oldPosition, newPosition, nil)
}

// Summarise implements [store.Summaries]. It stores case summaries that a background task has computed from the named
// district's log. In the same step it records how far the task has read that log, as [Store.SetCursor] does.
func (s *Store) Summarise(ctx context.Context, name, reader string, from, to int64, rows []store.Summary) error {
	if err := store.CheckSummaries(name, reader, from, to, rows); err != nil {
		return err
	}

	return s.writeDistrict(ctx, name, func(d *district) error {
		// Equal positions mean that the caller has read nothing new from the log, so its cursor stays where it is.
		if movesCursor := from != to; movesCursor {
			if d.cursors[reader] != from { // the cursor has moved since the caller read it
				return fmt.Errorf("cursor %q of district %q is not at %d: %w", reader, name, from, store.ErrConflict)
			}
			d.cursors[reader] = to
		}

		change := store.Totals{}
		for _, row := range rows {
			// Never replace a summary with one that covers fewer journal entries. Do replace it with one that covers
			// the same entries, because the engine also recomputes summaries as time passes.
			if stored, exists := d.summaries[row.Case]; !exists || stored.Seq <= row.Seq {
				d.summaries[row.Case] = row
				addFigures(change, 1, &row)
				addFigures(change, -1, &stored) // does nothing if no summary was stored before
			}
		}

		// Record which months' report totals have changed. A month is not listed if its old and new figures cancel out.
		for _, month := range change.Months() {
			d.revisions[month]++
		}
		return nil
	})
}

// Summaries implements [store.Summaries].
func (s *Store) Summaries(ctx context.Context, query store.SummaryQuery) ([]store.Summary, error) {
	if err := store.CheckLimit(query.Limit); err != nil {
		return nil, err
	}

	compare := store.PageKey.Compare
	if query.Descending {
		compare = func(a, b store.PageKey) int { return b.Compare(a) }
	}

	return readDistrict(ctx, s, query.District, func(d *district) (rows []store.Summary, _ error) {
		for _, row := range d.summaries {
			isOnEarlierPage := query.After != nil && compare(*query.After, row.PageKey(query.Order)) >= 0
			if !isOnEarlierPage && d.matchesQuery(&query, &row) {
				rows = append(rows, row)
			}
		}

		slices.SortFunc(rows, func(a, b store.Summary) int {
			return compare(a.PageKey(query.Order), b.PageKey(query.Order))
		})
		return truncate(rows, query.Limit), nil
	})
}

// matchesQuery reports whether a case's summary passes every filter of the query. Filters that are not set are ignored.
func (d *district) matchesQuery(query *store.SummaryQuery, row *store.Summary) bool {
	if !d.matchesSearch(&query.Search, row.Case) {
		return false
	}

	if !matches(query.Procedure, row.Procedure) || !matches(query.State, row.State) {
		return false
	}
	if !matches(query.Outcome, row.Outcome) || !hasStatus(query.Status, row.Outcome) {
		return false
	}
	if !matches(query.Unit, row.Unit) || !matches(query.Officer, row.Officer) {
		return false
	}

	if query.Reader != "" && !mayHaveReader(row, query.Reader) {
		return false
	}

	late := store.TimeRange{Until: query.Late}
	return late.Contains(row.Late) &&
		query.Due.Contains(row.Due) &&
		query.Opened.Contains(row.Opened) &&
		query.Changed.Contains(row.Changed) &&
		query.Received.Contains(row.Received)
}

func mayHaveReader(row *store.Summary, officer string) bool {
	readers := strings.Fields(row.WorklistRow)
	return row.Group().IsConfidential() && (len(readers) == 0 || slices.Contains(readers, officer))
}

// matchesSearch reports whether the case with the given id matches a search. The terms can match the end of the case's
// number, or the start of a searchable personal value such as the applicant's name. Empty terms match every case.
func (d *district) matchesSearch(terms *store.SearchTerms, id uuid.UUID) bool {
	if *terms == (store.SearchTerms{}) {
		return true
	}

	stored := d.cases[id]
	if stored == nil {
		return false
	}
	return stored.row.Number.EndsWith(terms.NumberEnd) || slices.ContainsFunc(stored.private, terms.Matches)
}

// AwaitingAnswer implements [store.Summaries]. It finds the named district's cases in which somebody has yet to respond
// to a detected problem, such as a delay. The result says who must respond, keyed by case id. An ended case is left out
// if it has not changed since the given time.
func (s *Store) AwaitingAnswer(ctx context.Context, name string, since time.Time) (map[uuid.UUID]string, error) {
	return readDistrict(ctx, s, name, func(d *district) (map[uuid.UUID]string, error) {
		awaiting := map[uuid.UUID]string{}
		for id, row := range d.summaries {
			endedLongAgo := row.Outcome != "" && row.Changed.Before(since)
			if row.AwaitsAnswerFrom != "" && !endedLongAgo {
				awaiting[id] = row.AwaitsAnswerFrom
			}
		}
		return awaiting, nil
	})
}

// Outdated implements [store.Summaries]. It returns the ids of cases whose stored summaries must be recomputed, up to
// the given limit. An edition is a version of the code and calendar that produce summaries. A summary is outdated if it
// is from an earlier edition, or if it is from the given edition and its RefreshAt time has come.
func (s *Store) Outdated(
	ctx context.Context, name string, edition int64, now time.Time, limit int,
) ([]uuid.UUID, error) {
	return readDistrict(ctx, s, name, func(d *district) (ids []uuid.UUID, _ error) {
		for id, row := range d.summaries {
			needsRefresh := row.Edition == edition && !row.RefreshAt.IsZero() && !row.RefreshAt.After(now)
			if row.Edition < edition || needsRefresh {
				ids = append(ids, id)
			}
		}

		slices.SortFunc(ids, compareIDs)
		return truncate(ids, limit), nil
	})
}

// Count implements [store.Summaries].
func (s *Store) Count(
	ctx context.Context, districts []string, now time.Time, by store.Grouping,
) (map[string][]store.Count, error) {
	return read(ctx, s, func() (map[string][]store.Count, error) {
		all := map[string][]store.Count{}
		for _, name := range districts {
			all[name] = s.districtOrEmpty(name).count(now, by)
		}
		return all, nil
	})
}

// count counts the district's cases for [Store.Count], and returns one element per group, in no particular order. The
// by parameter selects the fields to group by, like GROUP BY in SQL. The now parameter determines which open cases are
// late.
func (d *district) count(now time.Time, by store.Grouping) []store.Count {
	totals := map[store.Group]store.Count{}
	for _, row := range d.summaries {
		group := by.Reduce(row.Group())
		contribution := row.Count()

		total := totals[group]
		total.Group = group
		total.Cases++
		total.Resolved += contribution.Resolved
		total.ResolvedLate += contribution.ResolvedLate

		// row.Late is a deadline, and may still be in the future. Only an open case counts as late.
		isLate := row.Outcome == "" && !row.Late.IsZero() && row.Late.Before(now)
		if isLate {
			total.Late++
			if total.LateSince.IsZero() || row.Late.Before(total.LateSince) {
				total.LateSince = row.Late
			}
		}
		totals[group] = total
	}
	return slices.Collect(maps.Values(totals))
}

// Totals implements [store.Summaries].
func (s *Store) Totals(
	ctx context.Context, districts []string, months store.MonthRange,
) (map[string]store.Totals, error) {
	return read(ctx, s, func() (map[string]store.Totals, error) {
		all := map[string]store.Totals{}
		for _, name := range districts {
			all[name] = store.Totals{}
			for _, row := range s.districtOrEmpty(name).summaries {
				if months.Contains(row.CountsIn) {
					addFigures(all[name], 1, &row)
				}
			}
		}
		return all, nil
	})
}

// addFigures adds the report statistics in a case's summary to totals. A sign of 1 adds the statistics, and -1
// subtracts them.
func addFigures(totals store.Totals, sign int64, row *store.Summary) {
	_ = totals.AddSummary(sign, row) // cannot fail, because Summarise rejects malformed figures
}

// Revisions implements [store.Summaries]. It returns a change counter for each of the districts and months whose report
// totals have ever changed. Callers use the counters to tell whether cached totals are still current.
func (s *Store) Revisions(ctx context.Context, districts []string, months store.MonthRange) ([]store.Revision, error) {
	return read(ctx, s, func() (all []store.Revision, _ error) {
		for _, name := range slices.Compact(slices.Sorted(slices.Values(districts))) {
			for month, number := range s.districtOrEmpty(name).revisions {
				if months.Contains(month) {
					all = append(all, store.Revision{District: name, Month: month, Number: number})
				}
			}
		}
		return all, nil
	})
}
