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

// summarise writes the summaries of the cases that have new entries, and then renews outdated summaries. If all of
// that succeeds, it calls saveRenewal and extends the Merkle tree over the log. A case that fails is named in the
// error, and as a rule does not hold back the others; see renewSummaries for the exception.
func (s *Scheduler) summarise(ctx context.Context, worker *districtWorker, now time.Time) error {
	state, err := s.registers.Refresh(ctx, worker.district)
	if err != nil {
		return err
	}

	var caseErrs concurrent.Errors
	if err := s.summariseNewEntries(ctx, worker, state, now, &caseErrs); err != nil {
		return errors.Join(caseErrs.Join(), err)
	}
	// A conflict over the cursor unloads the reader. Another node is then writing the summaries, and this one cannot
	// tell whether they are up to date.
	if !worker.summary.IsLoaded() {
		return caseErrs.Join()
	}

	err = s.renewSummaries(ctx, state, now, &caseErrs)
	if err == nil {
		err = s.renewOpenCases(ctx, worker, state, now, &caseErrs)
	}
	if err != nil {
		worker.setRenewed(time.Time{}) // so that the next round tries again
		return errors.Join(caseErrs.Join(), err)
	}
	// This is set even if single cases have failed, or one broken case would cause a renewal in every round.
	worker.setRenewed(now)

	// A stored renewal says that every summary is up to date, so an incomplete one is not stored.
	if err := caseErrs.Join(); err != nil {
		return err
	}
	if ctx.Err() != nil { // renewSummaries may have stopped early without an error
		return nil
	}

	saveErr := worker.saveRenewal(ctx, state.Position, now)
	// The tree can wait for a pass that succeeds, because a seal computes the blocks that are not stored from the log.
	treeErr := worker.tree.Extend(ctx, worker.knownLogEnd())
	return errors.Join(saveErr, treeErr)
}

// summariseNewEntries runs the summary reader of a district. The failures of single cases are added to errs.
func (s *Scheduler) summariseNewEntries(
	ctx context.Context, w *districtWorker, state *register.State, now time.Time, errs *concurrent.Errors,
) error {
	reader := w.summary
	return reader.CatchUp(ctx, w.knownLogEnd(), func(page []store.Record) error {
		// The page is walked backwards, so that the earliest position of each case is the one that remains.
		firstPositions := map[uuid.UUID]int64{}
		for _, rec := range slices.Backward(page) {
			firstPositions[rec.Case] = rec.Position
		}

		ids := slices.SortedFunc(maps.Keys(firstPositions), record.CompareIDs)
		rows, failed := s.summaries.Build(ctx, state, ids, now, errs)
		for _, id := range failed {
			reader.Fail(firstPositions[id], id)
		}

		// The rows and the cursor are written atomically. The cursor stops before the first case that failed.
		from := reader.Value()
		to := reader.Reached()
		err := s.store.Summarise(ctx, w.district, reader.Name(), from, to, rows)
		return reader.Moved(to, err)
	})
}

// renewSummaries rebuilds the summaries that are due for renewal, or of an older edition: made by an older program, or
// before a correction of the calendar. The failures of single cases are added to errs.
func (s *Scheduler) renewSummaries(
	ctx context.Context, state *register.State, now time.Time, errs *concurrent.Errors,
) error {
	for ctx.Err() == nil {
		ids, err := s.store.Outdated(ctx, state.District, record.SummaryEdition(state), now, cursor.PageSize)
		if err != nil {
			return err
		}

		slices.SortFunc(ids, record.CompareIDs)
		rows, _ := s.summaries.Build(ctx, state, ids, now, errs)
		// Failed cases stay outdated, so a page of nothing else would be read for ever. The renewal ends there, even if
		// other cases are outdated too.
		if len(rows) == 0 {
			return nil
		}

		if err := s.replaceSummaries(ctx, state.District, rows); err != nil {
			return err
		}
		if len(ids) < cursor.PageSize {
			return nil
		}
	}
	return nil
}

// replaceSummaries writes summaries without moving the summary cursor.
func (s *Scheduler) replaceSummaries(ctx context.Context, district string, rows []store.Summary) error {
	return s.store.Summarise(ctx, district, cursor.Summary, 0, 0, rows)
}

// renewOpenCases rebuilds the summaries of all open cases if the register or the program's edition has changed since
// the last renewal, because a finding may depend on who serves now. It writes only those of changedSummaries.
func (s *Scheduler) renewOpenCases(
	ctx context.Context, worker *districtWorker, state *register.State, now time.Time, errs *concurrent.Errors,
) error {
	if err := worker.renewalEdition.Load(ctx); err != nil {
		return err
	}
	edition := summary.EditionUpTo(state.Changed)
	if worker.renewalEdition.Value() >= edition {
		return nil
	}

	query := store.SummaryQuery{District: worker.district, Status: store.Open, Limit: cursor.PageSize}
	isComplete := true
	for {
		page, err := s.store.Summaries(ctx, query)
		if err != nil {
			return err
		}

		changed, failed := s.changedSummaries(ctx, state, page, now, errs)
		isComplete = isComplete && len(failed) == 0
		// Most changes of the register affect few cases, so a page often has nothing to write.
		if len(changed) > 0 {
			if err := s.replaceSummaries(ctx, worker.district, changed); err != nil {
				return err
			}
		}

		if len(page) != cursor.PageSize {
			break
		}
		query.After = new(page[len(page)-1].PageKey(query.Order))
	}

	if !isComplete { // the edition stays, so that the next renewal tries the failed cases again
		return nil
	}
	return worker.renewalEdition.MoveTo(ctx, edition)
}

// changedSummaries rebuilds a page of stored summaries. It returns those that have other findings now, wait for
// somebody else's answer or must be renewed sooner. It also returns the cases that failed.
func (s *Scheduler) changedSummaries(
	ctx context.Context, state *register.State, page []store.Summary, now time.Time, errs *concurrent.Errors,
) (changed []store.Summary, failed []uuid.UUID) {
	stored := map[uuid.UUID]store.Summary{}
	for _, row := range page {
		stored[row.Case] = row
	}

	ids := slices.SortedFunc(maps.Keys(stored), record.CompareIDs)
	rebuilt, failed := s.summaries.Build(ctx, state, ids, now, errs)
	changed = slices.DeleteFunc(rebuilt, func(fresh store.Summary) bool {
		old := stored[fresh.Case]
		isSame := old.Found == fresh.Found && old.AwaitsAnswerFrom == fresh.AwaitsAnswerFrom
		return isSame && !fresh.RefreshAt.Before(old.RefreshAt)
	})
	return changed, failed
}

// saveRenewal stores when (in microseconds since 1970) and under which edition all
// summaries of the district were up to date. The stored time may lag by summary.RenewalInterval;
// then the next process renews sooner than it must.
func (w *districtWorker) saveRenewal(ctx context.Context, registerEnd int64, now time.Time) error {
	save := func(c *cursor.Cursor, to, minStep int64) error {
		if err := c.Load(ctx); err != nil {
			return err
		}
		if to-c.Value() < minStep {
			return nil
		}
		return c.MoveTo(ctx, to)
	}

	timeErr := save(w.renewalTime, now.UnixMicro(), summary.RenewalInterval.Microseconds())
	editionErr := save(w.renewalEdition, summary.EditionUpTo(registerEnd), 1)
	return errors.Join(timeErr, editionErr)
}
