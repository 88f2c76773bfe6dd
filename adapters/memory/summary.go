package memory

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// Summarise implements [store.Summaries].
func (s *Store) Summarise(ctx context.Context, name, reader string, from, to int64, rows []store.Summary) error {
	if err := store.CheckSummaries(name, reader, from, to, rows); err != nil {
		return err
	}
	unlock, err := s.write(ctx)
	if err != nil {
		return err
	}
	defer unlock()
	d := s.districts[name]
	if d == nil {
		return fmt.Errorf("district %q: %w", name, store.ErrNotFound)
	}
	if from != to && d.cursors[reader] != from {
		return fmt.Errorf("cursor %q of district %q is not at %d: %w", reader, name, from, store.ErrConflict)
	}
	if from != to {
		d.cursors[reader] = to
	}
	for _, r := range rows {
		if old, there := d.summaries[r.Case]; !there || old.Seq <= r.Seq {
			d.summaries[r.Case] = r
		}
	}
	return nil
}

// Summaries implements [store.Summaries].
func (s *Store) Summaries(ctx context.Context, q store.SummaryQuery) ([]store.Summary, error) {
	if q.Limit < 1 {
		return nil, fmt.Errorf("%w: limit %d", store.ErrInvalid, q.Limit)
	}
	found, err := s.summaries(ctx, q.District, func(r *store.Summary) bool {
		is := func(want, got string) bool { return want == "" || want == got }
		return (q.Search == store.SearchTerms{} || s.districts[q.District].cases[r.Case].isFound(&q.Search)) && (q.After == nil || follows(&q, *q.After, r.PageKey(q.Order))) && is(q.Procedure, r.Procedure) && is(q.State, r.State) && is(q.Outcome, r.Outcome) &&
			is(q.Unit, r.Unit) && is(q.Officer, r.Officer) && (q.Status == store.AnyStatus || (r.Outcome != "") == (q.Status == store.Ended)) &&
			(store.Span{Until: q.Late}).Contains(r.Late) && q.Due.Contains(r.Due) && q.Opened.Contains(r.Opened) && q.Changed.Contains(r.Changed)
	})
	slices.SortFunc(found, func(a, b store.Summary) int {
		if follows(&q, a.PageKey(q.Order), b.PageKey(q.Order)) {
			return -1
		}
		return 1
	})
	return found[:min(len(found), q.Limit)], err
}

// isFound reports whether a case is found by any of what is sought; f may be nil.
func (f *file) isFound(by *store.SearchTerms) bool {
	return f != nil && (f.row.Number.EndsWith(by.NumberEnd) || slices.ContainsFunc(f.private, by.Matches))
}

// follows reports whether, of two places, b comes later in the order of a query.
func follows(q *store.SummaryQuery, a, b store.PageKey) bool {
	if q.Descending {
		a, b = b, a
	}
	return a.Compare(b) < 0
}

// summaries are copies of those rows of a district that pass, by case id.
func (s *Store) summaries(ctx context.Context, name string, pass func(*store.Summary) bool) (found []store.Summary, err error) {
	unlock, err := s.read(ctx)
	if err != nil {
		return nil, err
	}
	defer unlock()
	if d := s.districts[name]; d != nil {
		for _, r := range d.summaries {
			if pass(&r) {
				found = append(found, r)
			}
		}
	}
	slices.SortFunc(found, func(a, b store.Summary) int { return bytes.Compare(a.Case[:], b.Case[:]) })
	return found, nil
}

// AwaitingAnswer implements [store.Summaries].
func (s *Store) AwaitingAnswer(ctx context.Context, name string) (map[uuid.UUID]string, error) {
	found, err := s.summaries(ctx, name, func(r *store.Summary) bool { return r.AwaitsAnswerFrom != "" })
	asked := map[uuid.UUID]string{}
	for i := range found {
		asked[found[i].Case] = found[i].AwaitsAnswerFrom
	}
	return asked, err
}

// Outdated implements [store.Summaries].
func (s *Store) Outdated(ctx context.Context, name string, edition int64, now time.Time, limit int) (ids []uuid.UUID, err error) {
	found, err := s.summaries(ctx, name, func(r *store.Summary) bool {
		return r.Edition < edition || r.Edition == edition && !r.RefreshAt.IsZero() && !r.RefreshAt.After(now)
	})
	for _, r := range found[:min(len(found), limit)] {
		ids = append(ids, r.Case)
	}
	return ids, err
}

// Count implements [store.Summaries].
func (s *Store) Count(ctx context.Context, districts []string, now time.Time, by store.Grouping) (map[string][]store.Count, error) {
	all := map[string][]store.Count{}
	for _, name := range districts {
		found, err := s.summaries(ctx, name, func(*store.Summary) bool { return true })
		if err != nil {
			return nil, err
		}
		all[name] = count(found, now, by)
	}
	return all, nil
}

func count(found []store.Summary, now time.Time, by store.Grouping) []store.Count {
	counts := map[store.Group]store.Count{}
	for i := range found {
		r := &found[i]
		group, one := by.Reduce(r.Group()), r.Count()
		c := counts[group]
		if r.Outcome == "" && !r.Late.IsZero() && r.Late.Before(now) {
			if c.Late++; c.LateSince.IsZero() || r.Late.Before(c.LateSince) {
				c.LateSince = r.Late
			}
		}
		counts[group] = store.Count{Group: group, Cases: c.Cases + 1, Late: c.Late, LateSince: c.LateSince, Settled: c.Settled + one.Settled, SettledLate: c.SettledLate + one.SettledLate}
	}
	return slices.Collect(maps.Values(counts))
}
