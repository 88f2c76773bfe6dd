package scheduler

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/node/cursor"
	"github.com/motcua/motcua/engine/internal/node/summary"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
)

// summaryPause is how long a running node lets entries accumulate, so that several
// changes of a case are summarised once.
const summaryPause = 20 * time.Second

// summarise runs the summary reader of a district, and then renews outdated summaries.
func (s *Scheduler) summarise(ctx context.Context, w *districtWorker, now time.Time) error {
	state, err := s.registers.Refresh(ctx, w.district)
	if err != nil {
		return err
	}
	r := w.summary
	var errs concurrent.Errors
	err = r.CatchUp(ctx, w.end(), func(page []store.Record) error {
		positions := map[uuid.UUID]int64{} // of each case's first record
		for _, rec := range slices.Backward(page) {
			positions[rec.Case] = rec.Position
		}
		rows, failed := s.summaries.Build(ctx, state, slices.SortedFunc(maps.Keys(positions), record.CompareIDs), now, &errs)
		for _, id := range failed {
			r.Fail(positions[id], id)
		}
		to := max(r.Value(), r.Reached())
		return r.Moved(to, s.store.Summarise(ctx, w.district, r.Name(), r.Value(), to, rows))
	})
	if err != nil || !r.IsLoaded() {
		return errors.Join(errs.Join(), err)
	}
	if err = s.renewSummaries(ctx, state, now, &errs); err == nil {
		err = s.renewOpenCases(ctx, w, state, now, &errs)
	}
	if err != nil {
		w.setRenewed(time.Time{}) // so that the next round tries again
		return errors.Join(errs.Join(), err)
	}
	w.setRenewed(now)
	if err := errs.Join(); err != nil || ctx.Err() != nil {
		return err
	}
	return errors.Join(w.saveRenewal(ctx, state.Position, now), w.tree.Extend(ctx, w.end()))
}

// renewSummaries rebuilds the summaries that are of an older edition or due for renewal.
func (s *Scheduler) renewSummaries(ctx context.Context, state *register.State, now time.Time, errs *concurrent.Errors) error {
	for ctx.Err() == nil {
		ids, err := s.store.Outdated(ctx, state.District, record.SummaryEdition(state), now, cursor.PageSize)
		if err != nil {
			return err
		}
		slices.SortFunc(ids, record.CompareIDs)
		rows, _ := s.summaries.Build(ctx, state, ids, now, errs) // failed cases stay outdated
		if len(rows) == 0 {
			break
		}
		if err := s.store.Summarise(ctx, state.District, cursor.Summary, 0, 0, rows); err != nil || len(ids) < cursor.PageSize {
			return err
		}
	}
	return nil
}

// renewOpenCases rebuilds the summaries of all open cases if the register has changed since the last
// renewal, because a finding may depend on who serves now. It writes only those that differ.
func (s *Scheduler) renewOpenCases(ctx context.Context, w *districtWorker, state *register.State, now time.Time, errs *concurrent.Errors) error {
	if err := w.renewalEdition.Load(ctx); err != nil || w.renewalEdition.Value() >= summary.EditionUpTo(state.Changed) {
		return err
	}
	q := store.SummaryQuery{District: w.district, Status: store.Open, Limit: cursor.PageSize}
	for isComplete := true; ; {
		page, err := s.store.Summaries(ctx, q)
		if err != nil {
			return err
		}
		stored := map[uuid.UUID]store.Summary{}
		for _, row := range page {
			stored[row.Case] = row
		}
		rows, failed := s.summaries.Build(ctx, state, slices.SortedFunc(maps.Keys(stored), record.CompareIDs), now, errs)
		isComplete = isComplete && len(failed) == 0
		rows = slices.DeleteFunc(rows, func(fresh store.Summary) bool {
			old := stored[fresh.Case]
			return old.Found == fresh.Found && old.AwaitsAnswerFrom == fresh.AwaitsAnswerFrom && !fresh.RefreshAt.Before(old.RefreshAt)
		})
		if len(rows) > 0 {
			err = s.store.Summarise(ctx, w.district, cursor.Summary, 0, 0, rows)
		}
		switch {
		case err == nil && len(page) == cursor.PageSize:
			q.After = new(page[len(page)-1].PageKey(q.Order))
		case err == nil && isComplete:
			return w.renewalEdition.MoveTo(ctx, summary.EditionUpTo(state.Changed))
		default:
			return err
		}
	}
}

// saveRenewal stores when (in microseconds since 1970) and under which edition all
// summaries of the district were up to date. The stored time may lag by summary.RenewalInterval;
// then the next process renews sooner than it must.
func (w *districtWorker) saveRenewal(ctx context.Context, registerEnd int64, now time.Time) error {
	save := func(c *cursor.Cursor, to, minStep int64) error {
		if err := c.Load(ctx); err != nil || to-c.Value() < minStep {
			return err
		}
		return c.MoveTo(ctx, to)
	}
	return errors.Join(
		save(w.renewalTime, now.UnixMicro(), summary.RenewalInterval.Microseconds()),
		save(w.renewalEdition, summary.EditionUpTo(registerEnd), 1),
	)
}
