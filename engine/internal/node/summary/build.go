package summary

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/internal/journal"
	"github.com/motcua/motcua/engine/internal/node/cursor"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
)

// Build builds the summaries of cases, sorted by id. It also returns those of ids for which it has none. It adds their
// errors to errs, and those of the cases that get a provisional summary. It tries the voided cases that these cases
// replace too, and skips in silence those that fail.
func (s *Summariser) Build(
	ctx context.Context, state *register.State, ids []uuid.UUID, now time.Time, errs *concurrent.Errors,
) (rows []store.Summary, failed []uuid.UUID) {
	rows = make([]store.Summary, 0, len(ids))
	handleFailure := func(id uuid.UUID, failure error) {
		errs.Add(fmt.Errorf("summary of case %s: %w", id, failure))
		// A corrupt journal stays corrupt, so its case gets a provisional summary instead of holding back the cursor.
		if !errors.Is(failure, store.ErrCorrupt) {
			failed = append(failed, id)
			return
		}
		row, err := s.provisionalSummary(ctx, state, id, now)
		if err != nil {
			failed = append(failed, id)
			return
		}
		rows = append(rows, row)
	}

	var replaced []uuid.UUID
	for page := range slices.Chunk(ids, cursor.PageSize) {
		journals, pageErr := s.store.Journals(ctx, state.District, page)

		// One corrupt journal fails the whole page. Read each alone, so that only that case suffers. A page of one has
		// found that case, and ends the recursion.
		if errors.Is(pageErr, store.ErrCorrupt) && len(page) > 1 {
			for i := range page {
				caseRows, caseFailed := s.Build(ctx, state, page[i:i+1], now, errs)
				rows = append(rows, caseRows...)
				failed = append(failed, caseFailed...)
			}
			continue
		}

		for i, id := range page {
			if pageErr != nil {
				handleFailure(id, pageErr)
				continue
			}
			row, c, err := s.summaryOf(ctx, state, id, journals[i], now)
			if err != nil {
				handleFailure(id, err)
				continue
			}

			rows = append(rows, row)
			// c counts from the receipt of the voided case that it follows, so that case's summary depends on c.
			if finding.ReplacementBy(c) != finding.NotReplaced {
				replaced = append(replaced, record.CaseKey(c.District, c.Follows).Case)
			}
		}
	}

	// A replaced case may be among ids too.
	rows = append(rows, s.summariesOfReplaced(ctx, state, replaced, now)...)
	slices.SortStableFunc(rows, func(a, b store.Summary) int { return record.CompareIDs(a.Case, b.Case) })
	return slices.CompactFunc(rows, func(a, b store.Summary) bool { return a.Case == b.Case }), failed
}

// summariesOfReplaced builds the summaries of voided cases that other cases replace. A replacement changes such a
// summary without adding an entry to its journal.
//
// It skips a case that fails, as one of another district does. That summary is renewed at its RefreshAt.
func (s *Summariser) summariesOfReplaced(
	ctx context.Context, state *register.State, ids []uuid.UUID, now time.Time,
) (rows []store.Summary) {
	for _, id := range ids {
		journals, err := s.store.Journals(ctx, state.District, []uuid.UUID{id})
		if err != nil {
			continue
		}
		row, _, err := s.summaryOf(ctx, state, id, journals[0], now)
		if err != nil {
			continue
		}
		rows = append(rows, row)
	}
	return rows
}

// provisionalSummary builds the summary of a case with a corrupt journal from its row, so that
// the cursor can pass it. The summary lacks findings, and every renewal tries the journal again.
func (s *Summariser) provisionalSummary(
	ctx context.Context, state *register.State, id uuid.UUID, now time.Time,
) (store.Summary, error) {
	loaded, err := s.cases.ReadCase(ctx, store.Key{District: state.District, Case: id})
	if err != nil {
		return store.Summary{}, err
	}
	row, err := record.Summary(loaded.Machine, loaded.Case)
	if err != nil {
		return store.Summary{}, err
	}

	row.Edition = record.SummaryEdition(state)
	row.RefreshAt = now.Add(RenewalInterval)
	return row, nil
}

// summaryOf builds the summary of a case from its journal, as of an instant. It also returns the case.
func (s *Summariser) summaryOf(
	ctx context.Context, state *register.State, id uuid.UUID, records []store.Record, now time.Time,
) (store.Summary, *casefile.Case, error) {
	file, entries, err := foldJournal(store.Key{District: state.District, Case: id}, records)
	if err != nil {
		return store.Summary{}, nil, err
	}
	machine, err := s.machines.Get(ctx, file.RulesHash)
	if err != nil {
		return store.Summary{}, nil, err
	}
	former, err := s.machines.Former(ctx, file)
	if err != nil {
		return store.Summary{}, nil, err
	}

	now = calendar.Later(now, file.At) // the case may have got entries since the caller read the clock
	hist, err := history.Of(state, machine, entries, now, former...)
	if err != nil {
		return store.Summary{}, nil, err
	}
	findings, nextFinding := finding.FindWithNext(state, hist)
	replacement, err := s.cases.ReplacementOf(ctx, state, file)
	if err != nil {
		return store.Summary{}, nil, err
	}

	row, err := record.FullSummary(state, machine, file, hist, findings, replacement)
	if err != nil {
		return store.Summary{}, nil, err
	}
	row.Edition = record.SummaryEdition(state)

	// A case that was already late when it was voided still counts in reports, so that voiding cannot hide lateness,
	// until another case counts in its place. A replacement in the district that continues this one changes the summary
	// without an entry in this log. Only a renewal can notice it, so renewals are frequent while one may still come.
	isLateVoid := file.Voided && finding.RowOf(hist, finding.NotReplaced, time.Time{}, now).IsCounted()
	endsWithReplacement := func(f finding.Finding) bool { return f.UntilReplaced }
	dependsOnReplacement := isLateVoid || slices.ContainsFunc(findings, endsWithReplacement)
	isReplaced := replacement != finding.NotReplaced
	switch {
	case dependsOnReplacement && file.MayBeReplaced(state.LatestCalendar(), now):
		row.RefreshAt = now.Add(RenewalInterval)
	case !file.Ended(), isLateVoid && isReplaced:
		// These are renewed at least once in summaryLife. Whether a late voided case counts can still change, because it
		// depends on whether the replacing case is answered or becomes late. Findings with UntilReplaced need no such
		// renewal, because any replacement drops them.
		row.RefreshAt = calendar.Sooner(now.Add(summaryLife), nextFinding)
	default: // the case has ended, so time changes its summary only if a finding is still to come
		row.RefreshAt = nextFinding
	}
	return row, file, nil
}

// foldJournal decodes the records of a case's journal and applies them. It returns the case and its entries, or
// [store.ErrNotFound] if there are none, which is what the store gives for a case that the district does not have.
func foldJournal(key store.Key, records []store.Record) (*casefile.Case, []casefile.Entry, error) {
	if len(records) == 0 {
		return nil, nil, store.ErrNotFound
	}

	c := record.EmptyCase(key)
	entries := make([]casefile.Entry, len(records))
	for i, rec := range records {
		var err error
		entries[i], err = record.DecodeEntry(rec)
		if err != nil {
			return nil, nil, err
		}
		if err := casefile.Apply(c, &entries[i]); err != nil {
			why := journal.Unreadable(err)
			return nil, nil, &store.CorruptError{District: key.District, Case: key.Case, Seq: rec.Seq, Why: why}
		}
	}
	return c, entries, nil
}
