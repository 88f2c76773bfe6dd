package scheduler

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/decider"
	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/record"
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

	adjustments, err := s.correct(ctx, w, now)
	if err != nil {
		return adjustments, err
	}
	if state := s.configLogs.Cached(district); state != nil {
		s.districts.SaveMetadata(ctx, state)
	}
	return adjustments, nil
}

// correct runs the correction reader of a district. One pass over the cases handles all new records of the register.
// It then stores the register's metadata and moves the cursor. After a failed pass the cursor stays, so that the next
// call repeats it.
func (s *Scheduler) correct(
	ctx context.Context, w *districtWorker, now time.Time,
) (adjustments []Adjustment, err error) {
	state, err := s.configLogs.Refresh(ctx, w.district)
	if err != nil {
		return nil, err
	}
	reader := w.correction
	reader.Unload() // a process that loads a district file moves this cursor without the lease
	if err := reader.Load(ctx); err != nil {
		return nil, err
	}

	// A record counts only after its instant, and the last one may be newer than now, which was read before the
	// register. A pass before then would move the cursor without applying it.
	now = directory.AfterLastRecord(state, now)
	if !state.ChangedAt.Before(now) {
		return nil, nil
	}

	// The records after state.Changed concern no case.
	if reader.Value() < state.Changed {
		adjustments, err = s.applyConfigLogChanges(ctx, w, state, now)
		if err != nil {
			return adjustments, err
		}
	}

	// The cursor passes those records too, and the metadata is stored anew, because it is valid for one position only.
	if reader.Value() < state.Position {
		s.districts.SaveMetadata(ctx, state)
		if err := reader.MoveTo(ctx, state.Position); err != nil {
			return adjustments, err
		}
	}
	reader.Progress.AdvanceTo(state.Position)
	return adjustments, nil
}

// applyConfigLogChanges corrects the cases of a district whose register has changed, and then opens the deferred
// children that the district can take now.
func (s *Scheduler) applyConfigLogChanges(
	ctx context.Context, w *districtWorker, state *configlog.State, now time.Time,
) ([]Adjustment, error) {
	adjustments, err := s.correctCases(ctx, w, state, now)
	if err == nil {
		err = s.relay.openDeferredChildren(ctx, w.district)
	}

	// This district may have joined a province or been merged. Another may consent to it now, and can then open the
	// children that it has deferred.
	if org := state.Timeline.Latest(); org.Province() != "" || org.ContinuedBy() != "" {
		for _, other := range s.workers.all() {
			if other.knownHead().HasDeferredChildren {
				other.expectChildren(now)
			}
		}
	}
	return adjustments, err
}

// CasesToCorrect yields pages of the cases that the register's records after a position may concern: first the open
// cases, then those of [Scheduler.CasesToRecount]. The sequence ends at the first error.
func (s *Scheduler) CasesToCorrect(
	ctx context.Context, state *configlog.State, after int64,
) iter.Seq2[[]store.Row, error] {
	return func(yield func([]store.Row, error) bool) {
		query := store.Query{District: state.District, Status: store.Open, Limit: txn.PageSize}
		for {
			rows, err := s.store.List(ctx, query)
			if err != nil {
				yield(rows, err)
				return
			}
			if !yield(rows, nil) {
				return
			}
			if len(rows) < txn.PageSize {
				break
			}
			query.After = rows[len(rows)-1].Case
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
// the cases that have an entry on or after the first corrected day, so a closure that is announced in advance yields
// none. The sequence ends at the first error.
func (s *Scheduler) CasesToRecount(
	ctx context.Context, state *configlog.State, after int64,
) iter.Seq2[[]store.Row, error] {
	return func(yield func([]store.Row, error) bool) {
		since := state.FirstCorrectedDay(after)
		if since.IsZero() {
			return
		}
		candidates, err := s.endedSince(ctx, state.District, since)
		if err != nil {
			yield(nil, err)
			return
		}

		// The candidates include every case without a current summary, so their rows decide.
		isUnaffected := func(row store.Row) bool { return row.Outcome == "" || row.At.Before(since) }
		for page := range slices.Chunk(candidates, txn.PageSize) {
			rows, err := s.store.Rows(ctx, page)
			if err != nil {
				yield(nil, err)
				return
			}
			if !yield(slices.DeleteFunc(rows, isUnaffected), nil) {
				return
			}
		}
	}
}

// endedSince returns the cases of a district that may have ended at or after an instant, sorted by id.
func (s *Scheduler) endedSince(ctx context.Context, district string, since time.Time) ([]store.Key, error) {
	// A case without a current summary may have ended at any time, so it is a candidate. The summaries are read second,
	// so that a case which is summarised in between is among them. A case may thus be found twice.
	ids, err := s.summaries.Unsummarised(ctx, district)
	if err != nil {
		return nil, err
	}

	query := store.SummaryQuery{
		District: district,
		Status:   store.Ended,
		Changed:  store.TimeRange{From: since},
		Order:    store.ByChange,
	}
	for row, err := range store.AllSummaries(ctx, s.store, query) {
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

// correctCases brings the cases of a district up to date with its register. A case that fails does not hold back the
// others, and the error names the first [concurrent.MaxErrors] of them.
func (s *Scheduler) correctCases(
	ctx context.Context, w *districtWorker, state *configlog.State, now time.Time,
) (all []Adjustment, err error) {
	var caseErrs concurrent.Errors
	for rows, err := range s.CasesToCorrect(ctx, state, w.correction.Value()) {
		if err != nil {
			return all, errors.Join(caseErrs.Join(), err)
		}
		// A pass over many pages can outlast the lease. If that is lost, the rest is left to the next pass.
		if err := s.keepLease(ctx, w); err != nil {
			return all, errors.Join(caseErrs.Join(), err)
		}

		page, err := s.cases.ReadCases(ctx, record.KeysOf(rows))
		if err != nil {
			return all, errors.Join(caseErrs.Join(), err)
		}

		byRow := make([][]Adjustment, len(rows))
		concurrent.Each(len(rows), s.clock.Parallelism(maxParallelCases), func(i int) {
			adjustments, err := s.correctCase(ctx, &page[i], state, now, w.fence)
			if err != nil {
				caseErrs.Add(fmt.Errorf("case %s: %w", rows[i].Case, err))
			}
			byRow[i] = adjustments
		})
		all = append(all, slices.Concat(byRow...)...)

		if err := ctx.Err(); err != nil {
			return all, errors.Join(caseErrs.Join(), err)
		}
	}
	return all, caseErrs.Join()
}

// correctCase brings a case up to date if the register has changed for it.
func (s *Scheduler) correctCase(
	ctx context.Context, read *txn.Read, state *configlog.State, now time.Time, fence int64,
) ([]Adjustment, error) {
	// A damaged case must not hold back the cursor, or every query would go through all open cases. It raises an alert
	// instead, and follows the register with its first decision after the repair.
	if read.Err != nil {
		return nil, nil
	}
	if !decider.IsBehindConfigLog(state, state.Timeline, read.Case, now) {
		return nil, nil
	}

	// A request without a command writes only what is due, which includes the changes of the register.
	target := txn.Target{Key: record.KeyOf(&read.Row), At: now, Fence: fence}
	result, err := s.cases.Execute(ctx, target, nil, nil)
	return Adjustments(read.Machine, &read.Row, read.Case, result.Entries, time.Time{}), err
}
