package scheduler

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/node/cursor"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
)

// Correct applies new register records to the cases that they concern, and returns
// what they did to these cases. Whether and when it is called changes
// no journal. An interrupted call can be repeated: it skips the cases that are done. It also
// stores metadata that is missing, or that another node made before the names were stored.
func (s *Scheduler) Correct(ctx context.Context, district string, now time.Time) ([]Adjustment, error) {
	w := s.workers.get(district)
	w.working.Lock()
	defer w.working.Unlock()
	moved, err := s.correct(ctx, w, now)
	if state := s.registers.Cached(district); state != nil && err == nil {
		s.districts.SaveMetadata(ctx, state)
	}
	return moved, err
}

// correct runs the correction reader of a district. One pass over the cases handles
// all new records of the register. It also stores the register's metadata.
func (s *Scheduler) correct(ctx context.Context, w *districtWorker, now time.Time) (moved []Adjustment, err error) {
	state, err := s.registers.Refresh(ctx, w.district)
	if err != nil {
		return nil, err
	}
	now = directory.AfterLastRecord(state, now)
	r := w.correction
	r.Unload() // a process that loads a district file moves this cursor without the lease
	if err := r.Load(ctx); err != nil || !state.ChangedAt.Before(now) {
		return nil, err
	}
	if r.Value() < state.Changed {
		if moved, err = s.correctCases(ctx, w, state, now); err == nil {
			err = s.courier.openDeferredChildren(ctx, w.district)
		}
		if state.Timeline.Latest().ContinuedBy() != "" { // another district may have consented to the successor
			for _, other := range s.workers.all() {
				other.expectChildren(now)
			}
		}
	}
	if err != nil {
		return moved, err
	}
	if r.Value() < state.Position {
		s.districts.SaveMetadata(ctx, state)
		err = r.MoveTo(ctx, state.Position)
	}
	if err != nil {
		return moved, err
	}
	r.Progress.AdvanceTo(state.Position)
	return moved, nil
}

// CorrectedUpTo returns the position of a district's register that has reached all its cases.
func CorrectedUpTo(ctx context.Context, s store.Cursors, district string) (int64, error) {
	return s.Cursor(ctx, district, cursor.Correction)
}

// CasesToCorrect yields pages of the cases that the register's records after a position may concern: first the open
// cases, then those of [Scheduler.CasesToRecount]. The sequence ends at the first error.
func (s *Scheduler) CasesToCorrect(ctx context.Context, state *register.State, after int64) iter.Seq2[[]store.Row, error] {
	return func(yield func([]store.Row, error) bool) {
		q := store.Query{District: state.District, Status: store.Open, Limit: CasePage}
		for {
			rows, err := s.store.List(ctx, q)
			if !yield(rows, err) || err != nil {
				return
			}
			if len(rows) < CasePage {
				break
			}
			q.After = rows[len(rows)-1].Case
		}
		s.CasesToRecount(ctx, state, after)(yield)
	}
}

// EachRow yields the rows of pages one by one.
func EachRow(pages iter.Seq2[[]store.Row, error]) iter.Seq2[store.Row, error] {
	return func(yield func(store.Row, error) bool) {
		for rows, err := range pages {
			if err != nil {
				yield(store.Row{}, err)
				return
			}
			for _, row := range rows {
				if !yield(row, nil) {
					return
				}
			}
		}
	}
}

// CasesToRecount yields pages of the ended cases that the calendar records after a position may recount. Those are
// the cases that have an entry on or after the first corrected day, so a closure that is announced in advance reads
// none. The sequence ends at the first error.
func (s *Scheduler) CasesToRecount(ctx context.Context, state *register.State, after int64) iter.Seq2[[]store.Row, error] {
	return func(yield func([]store.Row, error) bool) {
		since := state.FirstCorrectedDay(after)
		if since.IsZero() {
			return
		}
		keys, err := s.endedSince(ctx, state.District, since)
		if err != nil {
			yield(nil, err)
			return
		}
		for page := range slices.Chunk(keys, CasePage) {
			rows, err := s.store.Rows(ctx, page)
			rows = slices.DeleteFunc(rows, func(row store.Row) bool { return row.Outcome == "" || row.At.Before(since) })
			if !yield(rows, err) || err != nil {
				return
			}
		}
	}
}

// endedSince returns the cases of a district that may have ended at or after an instant, sorted by id.
func (s *Scheduler) endedSince(ctx context.Context, district string, since time.Time) ([]store.Key, error) {
	// The summaries are read second, so that a case which is summarised in between is among them.
	ids, err := s.summaries.Unsummarised(ctx, district)
	if err != nil {
		return nil, err
	}
	q := store.SummaryQuery{District: district, Status: store.Ended, Changed: store.TimeRange{From: since}, Order: store.ByChange}
	for row, err := range store.AllSummaries(ctx, s.store, q) {
		if err != nil {
			return nil, err
		}
		ids = append(ids, row.Case)
	}
	slices.SortFunc(ids, record.CompareIDs)
	var keys []store.Key
	for _, id := range slices.Compact(ids) {
		keys = append(keys, store.Key{District: district, Case: id})
	}
	return keys, nil
}

// correctCases brings the cases of a district up to date.
func (s *Scheduler) correctCases(ctx context.Context, w *districtWorker, state *register.State, now time.Time) (all []Adjustment, err error) {
	var errs concurrent.Errors
	for rows, err := range s.CasesToCorrect(ctx, state, w.correction.Value()) {
		if err != nil {
			return all, errors.Join(errs.Join(), err)
		}
		if w.fence != 0 {
			if err := s.lease(ctx, w); err != nil {
				return all, errors.Join(errs.Join(), err)
			}
		}
		moved := make([][]Adjustment, len(rows))
		concurrent.Each(len(rows), s.clock.Parallelism(maxParallelCases), func(i int) {
			var err error
			if moved[i], err = s.correctCase(ctx, &rows[i], state, now, w.fence); err != nil {
				errs.Add(fmt.Errorf("case %s: %w", rows[i].Case, err))
			}
		})
		all = append(all, slices.Concat(moved...)...)
		if err := ctx.Err(); err != nil {
			return all, errors.Join(errs.Join(), err)
		}
	}
	return all, errs.Join()
}

// correctCase brings a case up to date if the register has changed for it.
func (s *Scheduler) correctCase(ctx context.Context, row *store.Row, state *register.State, now time.Time, fence int64) ([]Adjustment, error) {
	c, m, err := s.cases.Read(ctx, row)
	if err != nil || !casefile.IsBehindRegister(state, state.Timeline, c, now) {
		return nil, err
	}
	from := c.Holder
	res, err := s.cases.Execute(ctx, txn.Request{Key: record.KeyOf(row), Row: row, At: now, Fence: fence}, nil, nil)
	return Adjustments(m, row, from, res.Entries, time.Time{}), err
}
