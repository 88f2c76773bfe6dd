package scheduler

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/lib/concurrent"
	"github.com/motcua/motcua/engine/internal/runtime/cursor"
	"github.com/motcua/motcua/engine/internal/runtime/summary"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// summaryPause returns how long the background loop lets new entries accumulate before it updates a district's case
// summaries. Several changes to one case then need only one update. A virtual clock gets no pause, because it may stand
// still, as in a paused demo.
func (s *Scheduler) summaryPause() time.Duration {
	if s.Clock.IsVirtual() {
		return 0
	}
	return 20 * time.Second
}

// summarise updates a district's case summaries, the stored rows that lists and reports read instead of journals. It
// first rebuilds the summaries of cases with new entries, and then the summaries that are outdated for other reasons. A
// failing case does not stop the others, but its error is returned.
//
// If everything succeeds, summarise records that the summaries are up to date. It also extends the Merkle tree that
// audits use to verify the district's log.
func (s *Scheduler) summarise(ctx context.Context, worker *districtWorker, now time.Time) error {
	state, err := s.ConfigLogs.Refresh(ctx, worker.district)
	if err != nil {
		return err
	}

	// After an upgrade, the district's stored metadata may be incomplete too.
	if worker.knownHead().Renewed < summary.EditionUpTo(0) {
		s.Districts.SaveMetadata(ctx, state)
	}

	var caseErrs concurrent.Errors
	if err := s.summariseNewEntries(ctx, worker, state, now, &caseErrs); err != nil {
		return errors.Join(caseErrs.Join(), err)
	}
	// Stop if another node has moved the cursor that marks how much of the log has been summarised (IsLoaded is then
	// false). That node is writing the summaries, so this node cannot tell whether they are up to date.
	if !worker.summary.IsLoaded() {
		return caseErrs.Join()
	}

	edition := record.SummaryEdition(state)
	if err := s.renew(ctx, worker, state, now, &caseErrs); err != nil {
		worker.setRenewed(time.Time{}, edition) // the zero time lets the next attempt start without a pause
		return errors.Join(caseErrs.Join(), err)
	}
	// Record the time even if some cases failed, because otherwise one broken case would cause a rebuild in every
	// round.
	worker.setRenewed(now, edition)

	// Stop here if any case failed, because saveRenewal declares that every summary is up to date.
	if err := caseErrs.Join(); err != nil {
		return err
	}
	if ctx.Err() != nil { // s.renew may have stopped early without an error
		return nil
	}

	saveErr := worker.saveRenewal(ctx, state.Position)
	// Extend the tree only here, after a successful update. Falling behind is harmless, because an audit checkpoint
	// computes any missing part of the tree from the log.
	treeErr := worker.tree.Extend(ctx, worker.knownHead().Log)
	return errors.Join(saveErr, treeErr)
}

// summariseNewEntries rebuilds and stores the summaries of the cases that have new entries in a district's log. It
// advances the stored cursor that marks how much of the log has been summarised. If a single case fails, its error is
// added to errs, and a later call retries that case.
func (s *Scheduler) summariseNewEntries(
	ctx context.Context, worker *districtWorker, state *configlog.State, now time.Time, errs *concurrent.Errors,
) error {
	reader := worker.summary
	head := worker.knownHead()
	covered := coverage{end: head.Log, seqs: map[uuid.UUID]int64{}}

	// While the district has a damaged case, read every journal. Another node may have found the damage, and a summary
	// from this node's memory would replace the placeholder that raises the alert.
	build := s.Summaries.BuildWritten
	if head.Edition == record.ProvisionalEdition {
		build = s.Summaries.Build
	}

	return reader.CatchUp(ctx, covered.end, func(page []store.Record) error {
		firstPositions := covered.firstUncovered(page)

		// A gap in the log means that an entry was lost, but does not show from which case. So check all journals.
		// [Scheduler.renew] later rebuilds the summaries of the damaged cases.
		if reader.TakeGap() {
			damaged, err := record.AllDamaged(ctx, s.Store, worker.district)
			if err != nil {
				return err
			}
			for _, id := range damaged {
				worker.noteDamage(id)
			}
		}

		ids := slices.SortedFunc(maps.Keys(firstPositions), record.CompareIDs)
		rows, failed := build(ctx, state, ids, now, errs, s.flag)
		for _, id := range failed {
			reader.Fail(firstPositions[id], id)
		}

		// The rows and the cursor are written atomically. The cursor stops before the first case that failed.
		from := reader.Value()
		to := reader.Reached()
		err := s.Store.Summarise(ctx, worker.district, reader.Name(), from, to, rows)
		if err == nil {
			covered.add(rows, failed)
		}
		return reader.Moved(to, err)
	})
}

// coverage tracks the case summaries that were written during one pass over a district's log, so that the pass does not
// rebuild them needlessly. The log is read in pages. A summary is built from the case's whole journal, so it also
// covers that case's entries on later pages.
type coverage struct {
	end  int64               // the log's last position when the pass began
	seqs map[uuid.UUID]int64 // by case id, the last entry that the written summary includes
}

// add records that the given case summaries have been stored, so that the current pass over the log need not build them
// again for the same entries. It leaves out the cases that must be retried: those with a damaged journal, and those in
// failed.
func (c *coverage) add(rows []store.Summary, failed []uuid.UUID) {
	for _, row := range rows {
		if row.Edition != record.ProvisionalEdition {
			c.seqs[row.Case] = row.Seq
		}
	}
	for _, id := range failed { // a case can be in both lists, if only a dependent summary failed
		delete(c.seqs, id)
	}
}

// firstUncovered finds the cases in a page of the district's log whose summaries still need rebuilding. It skips
// entries that are already included in a summary that was written for an earlier page. The result maps each case to the
// log position of its first remaining entry.
func (c *coverage) firstUncovered(page []store.Record) map[uuid.UUID]int64 {
	// Go backwards, so that each case's earliest position is assigned last.
	positions := map[uuid.UUID]int64{}
	for _, rec := range slices.Backward(page) {
		// An entry needs a rebuild in three situations:
		//
		//   - No summary was written for its case on an earlier page.
		//   - The entry is newer than the written summary, as can happen after a restore.
		//   - The entry was added after this pass began (beyond c.end). It may also affect the summary of a parent
		//     case, which may have been built too early to include it.
		seq, isWritten := c.seqs[rec.Case]
		if !isWritten || rec.Seq > seq || rec.Position > c.end {
			positions[rec.Case] = rec.Position
		}
	}
	return positions
}

// renew rebuilds the case summaries that have become outdated although their cases have no new entries. That happens
// when time passes, the district's configuration changes, the program is upgraded, or a journal is found to be damaged.
// If a single case fails, its error is added to errs and the other cases continue.
func (s *Scheduler) renew(
	ctx context.Context, worker *districtWorker, state *configlog.State, now time.Time, errs *concurrent.Errors,
) error {
	// Give each newly damaged case a placeholder summary, which raises an alert. Mark the case as done even if that
	// fails, because otherwise the scheduler would retry it without a pause. The failure is reported through errs.
	if damaged := worker.pendingDamage(); len(damaged) > 0 {
		rows, _ := s.Summaries.Build(ctx, state, damaged, now, errs, s.flag)
		if err := s.replaceSummaries(ctx, state.District, rows); err != nil {
			return err
		}
		worker.markDamageSummarised(damaged)
	}

	head := worker.knownHead()
	isComplete := true // false if an outdated summary could not be rebuilt
	if head.HasOutdated(record.SummaryEdition(state), now) {
		var err error
		isComplete, err = s.renewSummaries(ctx, state, now, errs)
		if err != nil {
			return err
		}
	}
	return s.renewOpenCases(ctx, worker, state, now, errs, isComplete)
}

// renewSummaries rebuilds the case summaries that the store lists as outdated. A summary is outdated if its refresh
// time has come, or if it predates a program upgrade or a calendar change. A case with a damaged journal has only a
// placeholder summary, which always counts as outdated so that the journal is tried again.
//
// If a single case fails, its error is added to errs. The result isComplete is true if every outdated case got a new
// summary or a placeholder.
func (s *Scheduler) renewSummaries(
	ctx context.Context, state *configlog.State, now time.Time, errs *concurrent.Errors,
) (isComplete bool, err error) {
	// A failed or damaged case stays outdated, so the store may return it in every page. Enlarge each page by the
	// number of such cases, so that they cannot crowd out the others.
	staysOutdated := map[uuid.UUID]bool{}
	isComplete = true
	for ctx.Err() == nil {
		limit := len(staysOutdated) + cursor.PageSize
		ids, err := s.Store.Outdated(ctx, state.District, record.SummaryEdition(state), now, limit)
		if err != nil {
			return false, err
		}
		isLastPage := len(ids) < limit
		ids = slices.DeleteFunc(ids, func(id uuid.UUID) bool { return staysOutdated[id] })
		if len(ids) == 0 {
			return isComplete, nil
		}

		rows, failed := s.Summaries.Build(ctx, state, ids, now, errs, s.flag)
		if err := s.replaceSummaries(ctx, state.District, rows); err != nil {
			return false, err
		}
		isComplete = isComplete && len(failed) == 0
		if isLastPage {
			return isComplete, nil
		}

		for _, row := range rows {
			if row.Edition == record.ProvisionalEdition {
				failed = append(failed, row.Case)
			}
		}
		for _, id := range failed {
			staysOutdated[id] = true
		}
	}
	return false, nil // ctx has ended, and outdated summaries may be left
}

// flag appends a Flagged entry to a case's journal, so that event handlers and webhooks learn of a newly detected
// problem, such as a stall. Such a problem can arise merely because time passes, and handlers would otherwise get no
// entry about it. No flag is written if the case has changed since the caller read it.
func (s *Scheduler) flag(ctx context.Context, file *casefile.Case) error {
	// Read the clock afresh, because the caller's reading may be old. If a timer has fallen due since, queries already
	// show its entry, so the flag must come after that entry.
	now, err := s.Clock.Now(ctx)
	if err != nil {
		return err
	}

	target := txn.Target{Key: record.CaseKey(file.District, file.ID), At: now}
	result, err := s.Cases.Execute(ctx, target, &decider.Command{Event: journal.EventFlag, Expect: file.Seq}, nil)
	if len(result.Entries) > 0 {
		s.workers.get(file.District).hasFlagged.Store(true)
	}
	return err
}

// replaceSummaries stores case summaries that were rebuilt for a reason other than a new entry, such as a configuration
// change. It therefore leaves unchanged the cursor that marks how much of the district's log has been summarised.
func (s *Scheduler) replaceSummaries(ctx context.Context, district string, rows []store.Summary) error {
	if len(rows) == 0 {
		return nil
	}
	return s.Store.Summarise(ctx, district, store.SummaryCursor, 0, 0, rows)
}

// renewOpenCases rebuilds the summaries of a district's open cases after a configuration change or a program upgrade. A
// summary includes statistics and detected problems, and both can depend on the current staff. Only summaries that have
// changed are stored. If a single case fails, its error is added to errs.
//
// If isComplete is true and no case fails, renewOpenCases records in the store that all summaries are up to date. Pass
// false if an earlier rebuild has failed.
func (s *Scheduler) renewOpenCases(
	ctx context.Context, worker *districtWorker, state *configlog.State, now time.Time, errs *concurrent.Errors,
	isComplete bool,
) error {
	if err := worker.renewal.Load(ctx); err != nil {
		return err
	}
	// Skip the work if the last complete rebuild is still current. An edition is a number that grows with each new
	// version of the summary code, and with each configuration change that can affect cases.
	edition := summary.EditionUpTo(state.Changed)
	if worker.renewal.Value() >= edition {
		return nil
	}

	query := store.SummaryQuery{District: worker.district, Status: store.Open, Limit: cursor.PageSize}
	for {
		page, err := s.Store.Summaries(ctx, query)
		if err != nil {
			return err
		}

		changed, failed := s.changedSummaries(ctx, state, page, now, errs)
		isComplete = isComplete && len(failed) == 0
		if err := s.replaceSummaries(ctx, worker.district, changed); err != nil {
			return err
		}

		if len(page) != cursor.PageSize {
			break
		}
		query.After = new(page[len(page)-1].PageKey(query.Order))
	}

	if !isComplete { // leave the cursor, so that the next renewal retries the failed cases
		return nil
	}
	return worker.renewal.MoveTo(ctx, edition)
}

// changedSummaries rebuilds a page of stored case summaries, and returns the new versions that need to be written. A
// summary needs writing if:
//
//   - its findings have changed;
//   - different people must now respond to those findings;
//   - its statistics have changed;
//   - it must be refreshed sooner than was planned; or
//   - the case's journal is damaged.
//
// The second result lists the cases that must be tried again. Their errors are added to errs.
func (s *Scheduler) changedSummaries(
	ctx context.Context, state *configlog.State, page []store.Summary, now time.Time, errs *concurrent.Errors,
) (changed []store.Summary, failed []uuid.UUID) {
	stored := map[uuid.UUID]store.Summary{}
	for _, row := range page {
		stored[row.Case] = row
	}

	ids := slices.SortedFunc(maps.Keys(stored), record.CompareIDs)
	rebuilt, failed := s.Summaries.Build(ctx, state, ids, now, errs, s.flag)
	changed = slices.DeleteFunc(rebuilt, func(fresh store.Summary) bool {
		old := stored[fresh.Case]
		hasSameFindings := old.Found == fresh.Found && old.AwaitsAnswerFrom == fresh.AwaitsAnswerFrom
		hasSameFigures := old.Figures == fresh.Figures && old.CountsIn == fresh.CountsIn
		isDamaged := fresh.Edition == record.ProvisionalEdition
		return hasSameFindings && hasSameFigures && !isDamaged && !fresh.RefreshAt.Before(old.RefreshAt)
	})
	return changed, failed
}

// saveRenewal records in the store that all the district's case summaries are up to date with this release of the
// program, and with the configuration log up to position configLogEnd.
func (w *districtWorker) saveRenewal(ctx context.Context, configLogEnd int64) error {
	if err := w.renewal.Load(ctx); err != nil {
		return err
	}
	return w.renewal.MoveTo(ctx, summary.EditionUpTo(configLogEnd))
}
