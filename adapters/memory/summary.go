package memory

import (
	"context"
	"fmt"
	"maps"
	"slices"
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

// SetCursor implements [store.Cursors].
func (s *Store) SetCursor(ctx context.Context, name, reader string, from, to int64) error {
	if err := store.CheckCursor(name, reader, from, to); err != nil {
		return err
	}
	return s.Summarise(ctx, name, reader, from, to, nil)
}

// Summarise implements [store.Summaries].
func (s *Store) Summarise(ctx context.Context, name, reader string, from, to int64, rows []store.Summary) error {
	if err := store.CheckSummaries(name, reader, from, to, rows); err != nil {
		return err
	}
	return s.writeDistrict(ctx, name, func(d *district) error {
		if from != to {
			if d.cursors[reader] != from {
				return fmt.Errorf("cursor %q of district %q is not at %d: %w", reader, name, from, store.ErrConflict)
			}
			d.cursors[reader] = to
		}
		for _, r := range rows {
			if old, ok := d.summaries[r.Case]; !ok || old.Seq <= r.Seq {
				d.summaries[r.Case] = r
			}
		}
		return nil
	})
}

// Summaries implements [store.Summaries].
func (s *Store) Summaries(ctx context.Context, q store.SummaryQuery) ([]store.Summary, error) {
	if err := store.CheckLimit(q.Limit); err != nil {
		return nil, err
	}
	compare := store.PageKey.Compare
	if q.Descending {
		compare = func(a, b store.PageKey) int { return b.Compare(a) }
	}
	return readDistrict(ctx, s, q.District, func(d *district) (rows []store.Summary, _ error) {
		for _, r := range d.summaries {
			if (q.After == nil || compare(*q.After, r.PageKey(q.Order)) < 0) && d.matchesQuery(&q, &r) {
				rows = append(rows, r)
			}
		}
		slices.SortFunc(rows, func(a, b store.Summary) int { return compare(a.PageKey(q.Order), b.PageKey(q.Order)) })
		return truncate(rows, q.Limit), nil
	})
}

func (d *district) matchesQuery(q *store.SummaryQuery, r *store.Summary) bool {
	if q.Search != (store.SearchTerms{}) {
		c := d.cases[r.Case]
		if c == nil || !c.row.Number.EndsWith(q.Search.NumberEnd) && !slices.ContainsFunc(c.private, q.Search.Matches) {
			return false
		}
	}
	return matches(q.Procedure, r.Procedure) && matches(q.State, r.State) && matches(q.Outcome, r.Outcome) &&
		matches(q.Unit, r.Unit) && matches(q.Officer, r.Officer) && hasStatus(q.Status, r.Outcome) &&
		store.TimeRange{Until: q.Late}.Contains(r.Late) && q.Due.Contains(r.Due) && q.Opened.Contains(r.Opened) && q.Changed.Contains(r.Changed)
}

// AwaitingAnswer implements [store.Summaries].
func (s *Store) AwaitingAnswer(ctx context.Context, name string, since time.Time) (map[uuid.UUID]string, error) {
	return readDistrict(ctx, s, name, func(d *district) (map[uuid.UUID]string, error) {
		awaiting := map[uuid.UUID]string{}
		for id, r := range d.summaries {
			if r.AwaitsAnswerFrom != "" && (r.Outcome == "" || !r.Changed.Before(since)) {
				awaiting[id] = r.AwaitsAnswerFrom
			}
		}
		return awaiting, nil
	})
}

// Outdated implements [store.Summaries].
func (s *Store) Outdated(ctx context.Context, name string, edition int64, now time.Time, limit int) ([]uuid.UUID, error) {
	return readDistrict(ctx, s, name, func(d *district) (ids []uuid.UUID, _ error) {
		for id, r := range d.summaries {
			if r.Edition < edition || r.Edition == edition && !r.RefreshAt.IsZero() && !r.RefreshAt.After(now) {
				ids = append(ids, id)
			}
		}
		slices.SortFunc(ids, compareIDs)
		return truncate(ids, limit), nil
	})
}

// Count implements [store.Summaries].
func (s *Store) Count(ctx context.Context, districts []string, now time.Time, by store.Grouping) (map[string][]store.Count, error) {
	return read(ctx, s, func() (map[string][]store.Count, error) {
		all := map[string][]store.Count{}
		for _, name := range districts {
			all[name] = s.districtOrEmpty(name).count(now, by)
		}
		return all, nil
	})
}

func (d *district) count(now time.Time, by store.Grouping) []store.Count {
	counts := map[store.Group]store.Count{}
	for _, r := range d.summaries {
		group, one := by.Reduce(r.Group()), r.Count()
		c := counts[group]
		c.Group = group
		c.Cases++
		c.Settled += one.Settled
		c.SettledLate += one.SettledLate
		if r.Outcome == "" && !r.Late.IsZero() && r.Late.Before(now) {
			c.Late++
			if c.LateSince.IsZero() || r.Late.Before(c.LateSince) {
				c.LateSince = r.Late
			}
		}
		counts[group] = c
	}
	return slices.Collect(maps.Values(counts))
}
