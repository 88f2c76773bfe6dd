package scheduler

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/internal/lib/concurrent"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// Correct applies a district's latest configuration changes to its cases, and returns what changed. For example, it
// moves due dates after a new holiday, and reassigns cases after a reorganisation.
//
// The background loop would eventually do the same work, and write the same journal entries. Call Correct to have the
// work done at once. An interrupted call can safely be repeated.
//
// Correct also stores the district's metadata, if that is missing or incomplete.
func (s *Scheduler) Correct(ctx context.Context, district string, now time.Time) ([]Adjustment, error) {
	w := s.workers.get(district)
	w.working.Lock()
	defer w.working.Unlock()

	adjustments, err := s.correct(ctx, w, now)
	if err != nil {
		return adjustments, err
	}
	if state := s.ConfigLogs.Cached(district); state != nil {
		s.Districts.SaveMetadata(ctx, state)
	}
	return adjustments, nil
}

// correct applies a district's new configuration changes to its cases. For example, it moves due dates after a new
// holiday. It then stores the district's metadata.
//
// A stored cursor marks how much of the configuration log has been applied. After a failure the cursor is unchanged, so
// the next call tries again. The caller must hold w.working.
func (s *Scheduler) correct(
	ctx context.Context, w *districtWorker, now time.Time,
) (adjustments []Adjustment, err error) {
	state, err := s.ConfigLogs.Refresh(ctx, w.district)
	if err != nil {
		return nil, err
	}
	reader := w.correction
	reader.Unload() // another process may have moved the cursor, by loading a configuration file
	if err := reader.Load(ctx); err != nil {
		return nil, err
	}

	// The newest configuration change may have been made after the caller read the clock. If it is not in effect yet,
	// leave the work to a later call, so that the cursor does not pass the change without applying it.
	now = directory.AfterLastRecord(state, now)
	if !state.ChangedAt.Before(now) {
		return nil, nil
	}

	// The field state.Changed is the position of the last record that can affect cases.
	if reader.Value() < state.Changed {
		adjustments, err = s.applyConfigLogChanges(ctx, w, state, now)
		if err != nil {
			return adjustments, err
		}
	}

	// Advance the cursor past all records. Any new record makes the stored metadata outdated, so store it again.
	if reader.Value() < state.Position {
		s.Districts.SaveMetadata(ctx, state)
		if err := reader.MoveTo(ctx, state.Position); err != nil {
			return adjustments, err
		}
	}
	reader.Progress.AdvanceTo(state.Position)
	return adjustments, nil
}

// applyConfigLogChanges updates a district's cases after its configuration has changed, and returns what changed. It
// then opens any child cases that were waiting for the change, for example for the district to adopt their procedure.
func (s *Scheduler) applyConfigLogChanges(
	ctx context.Context, w *districtWorker, state *configlog.State, now time.Time,
) ([]Adjustment, error) {
	adjustments, err := s.correctCases(ctx, w, state, now)
	if err == nil {
		err = s.relay.openDeferredChildren(ctx, w.district)
	}

	// If this district has joined a province or been merged, other districts may now be willing to accept its child
	// cases. Make every district retry the child cases that are waiting to be opened.
	if org := state.Timeline.Latest(); org.Province() != "" || org.ContinuedBy() != "" {
		for _, other := range s.workers.all() {
			if other.knownHead().HasDeferredChildren {
				other.expectChildren(now)
			}
		}
	}
	return adjustments, err
}

// CasesToCorrect yields, a page at a time, the cases that may be affected by a district's configuration changes after
// the given log position. It first yields all open cases. It then yields the ended cases whose deadlines a calendar
// correction may move; see [Scheduler.CasesToRecount]. The sequence ends at the first error.
func (s *Scheduler) CasesToCorrect(
	ctx context.Context, state *configlog.State, after int64,
) iter.Seq2[[]store.Row, error] {
	return func(yield func([]store.Row, error) bool) {
		query := store.Query{District: state.District, Status: store.Open, Limit: txn.PageSize}
		for {
			rows, err := s.Store.List(ctx, query)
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

// EachRow flattens a sequence of pages of cases, as from [Scheduler.CasesToCorrect], into a sequence of rows. A row is
// the store's short record of one case. The sequence stops at the first error.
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

// CasesToRecount yields, a page at a time, the ended cases that a calendar correction may affect. For example, if a
// past day is declared a holiday, a case that ended late may turn out to have been on time.
//
// It considers the corrections after the given position in the configuration log. It yields the ended cases that have
// an entry on or after the earliest corrected day, or nothing if no past day has changed. The sequence ends at the
// first error.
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

		// endedSince may return too many cases, so drop those that are open or last changed before the corrected day.
		isUnaffected := func(row store.Row) bool { return row.Outcome == "" || row.At.Before(since) }
		for page := range slices.Chunk(candidates, txn.PageSize) {
			rows, err := s.Store.Rows(ctx, page)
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

// endedSince returns the cases of a district that may have ended at or after the given time, sorted by id. It searches
// the stored case summaries. A summary can lag behind its case, so every case with an outdated summary is included too.
// Some of the results may therefore not match, and the caller must check each one.
func (s *Scheduler) endedSince(ctx context.Context, district string, since time.Time) ([]store.Key, error) {
	// Read the unsummarised cases before the summaries, so that a case which is summarised in between is not missed.
	// Such a case may be found twice.
	ids, err := s.Summaries.Unsummarised(ctx, district)
	if err != nil {
		return nil, err
	}

	query := store.SummaryQuery{
		District: district,
		Status:   store.Ended,
		Changed:  store.TimeRange{From: since},
		Order:    store.ByChange,
	}
	for row, err := range store.AllSummaries(ctx, s.Store, query) {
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

// correctCases applies a district's new configuration records to all affected cases, several at a time, and returns
// what changed. A failure in one case does not stop the others. The returned error names up to [concurrent.MaxErrors]
// failed cases.
func (s *Scheduler) correctCases(
	ctx context.Context, w *districtWorker, state *configlog.State, now time.Time,
) (all []Adjustment, err error) {
	var caseErrs concurrent.Errors
	for rows, err := range s.CasesToCorrect(ctx, state, w.correction.Value()) {
		if err != nil {
			return all, errors.Join(caseErrs.Join(), err)
		}
		// A district may have many cases, so renew this node's lease on it for each page. If the lease is lost, leave
		// the remaining cases to a later call.
		if err := s.keepLease(ctx, w); err != nil {
			return all, errors.Join(caseErrs.Join(), err)
		}

		page, err := s.Cases.ReadCases(ctx, record.KeysOf(rows))
		if err != nil {
			return all, errors.Join(caseErrs.Join(), err)
		}

		byRow := make([][]Adjustment, len(rows))
		concurrent.Each(len(rows), s.Clock.Parallelism(maxParallelCases), func(i int) {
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

// correctCase applies to one case any configuration changes that the case has not recorded yet, and returns their
// effects. The fence parameter is the fencing token of the district's lease, or 0 if no lease is held.
func (s *Scheduler) correctCase(
	ctx context.Context, read *txn.Read, state *configlog.State, now time.Time, fence int64,
) ([]Adjustment, error) {
	// Skip a damaged case without an error. An error would leave the configuration change pending for the whole
	// district, which forces queries to check all open cases. The damage raises its own alert, and the case is updated
	// after its repair.
	if read.Err != nil {
		return nil, nil
	}
	if !decider.IsBehindConfigLog(state, state.Timeline, read.Case, now) {
		return nil, nil
	}

	// Without a command, Execute writes only what is due, which includes configuration changes.
	target := txn.Target{Key: record.KeyOf(&read.Row), At: now, Fence: fence}
	result, err := s.Cases.Execute(ctx, target, nil, nil)
	return Adjustments(read.Machine, &read.Row, read.Case, result.Entries, time.Time{}), err
}
