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

// Build builds the summaries of cases and of the voided cases that they replace, sorted by id. It also returns
// the cases for which it has none. Every failure is added to errs.
func (s *Summariser) Build(
	ctx context.Context, state *register.State, ids []uuid.UUID, now time.Time, errs *concurrent.Errors,
) (rows []store.Summary, failed []uuid.UUID) {
	rows = make([]store.Summary, 0, len(ids))
	var replaced []uuid.UUID
	for page := range slices.Chunk(ids, cursor.PageSize) {
		journals, pageErr := s.store.Journals(ctx, state.District, page)
		if errors.Is(pageErr, store.ErrCorrupt) && len(page) > 1 { // each is read alone, so that only the corrupt one suffers
			for i := range page {
				row, bad := s.Build(ctx, state, page[i:i+1], now, errs)
				rows, failed = append(rows, row...), append(failed, bad...)
			}
			continue
		}
		for i, id := range page {
			var c *casefile.Case
			row, err := store.Summary{}, pageErr
			if err == nil {
				row, c, err = s.summaryOf(ctx, state, id, journals[i], now)
			}
			if err == nil && finding.ReplacementBy(c) != finding.NotReplaced {
				replaced = append(replaced, record.CaseKey(c.District, c.Follows).Case)
			}
			if err != nil {
				errs.Add(fmt.Errorf("summary of case %s: %w", id, err))
			}
			if errors.Is(err, store.ErrCorrupt) {
				row, err = s.provisionalSummary(ctx, state, id, now)
			}
			if err != nil {
				failed = append(failed, id)
				continue
			}
			rows = append(rows, row)
		}
	}
	for _, id := range replaced {
		// If this fails, as it does for a case of another district, the summary is renewed at its RefreshAt.
		journals, err := s.store.Journals(ctx, state.District, []uuid.UUID{id})
		if err != nil {
			continue
		}
		if row, _, err := s.summaryOf(ctx, state, id, journals[0], now); err == nil {
			rows = append(rows, row)
		}
	}
	slices.SortStableFunc(rows, func(a, b store.Summary) int { return record.CompareIDs(a.Case, b.Case) })
	return slices.CompactFunc(rows, func(a, b store.Summary) bool { return a.Case == b.Case }), failed
}

// provisionalSummary builds the summary of a case with a corrupt journal from its row, so that
// the cursor can pass it. The summary lacks findings, and every renewal tries the journal again.
func (s *Summariser) provisionalSummary(ctx context.Context, state *register.State, id uuid.UUID, now time.Time) (store.Summary, error) {
	c, err := s.cases.ReadCase(ctx, store.Key{District: state.District, Case: id})
	if err != nil {
		return store.Summary{}, err
	}
	row, err := record.Summary(c.Machine, c.Case)
	row.Edition = record.SummaryEdition(state)
	row.RefreshAt = now.Add(RenewalInterval)
	return row, err
}

// summaryOf builds the summary of a case from its journal, as of an instant. It also returns the case.
func (s *Summariser) summaryOf(ctx context.Context, state *register.State, id uuid.UUID, records []store.Record, now time.Time) (_ store.Summary, _ *casefile.Case, err error) {
	if len(records) == 0 {
		return store.Summary{}, nil, store.ErrNotFound
	}
	c := record.EmptyCase(store.Key{District: state.District, Case: id})
	entries := make([]casefile.Entry, len(records))
	for i, rec := range records {
		if entries[i], err = record.DecodeEntry(rec); err != nil {
			return store.Summary{}, nil, err
		}
		if err := casefile.Apply(c, &entries[i]); err != nil {
			return store.Summary{}, nil, &store.CorruptError{District: state.District, Case: id, Seq: rec.Seq, Why: journal.Unreadable(err)}
		}
	}
	m, err := s.machines.Get(ctx, c.RulesHash)
	if err != nil {
		return store.Summary{}, nil, err
	}
	former, err := s.machines.Former(ctx, c)
	if err != nil {
		return store.Summary{}, nil, err
	}
	now = calendar.Later(now, c.At)
	h, err := history.Of(state, m, entries, now, former...)
	if err != nil {
		return store.Summary{}, nil, err
	}
	found, next := finding.FindWithNext(state, h)
	replacement, err := s.cases.ReplacementOf(ctx, state, c)
	if err != nil {
		return store.Summary{}, nil, err
	}
	row, err := record.FullSummary(state, m, c, h, found, replacement)
	row.Edition, row.RefreshAt = record.SummaryEdition(state), next
	// A replacement in the district that continues this one changes the summary without an entry in this log.
	isLateVoid := c.Voided && finding.RowOf(h, finding.NotReplaced, time.Time{}, now).IsCounted()
	isProvisional := isLateVoid || slices.ContainsFunc(found, func(f finding.Finding) bool { return f.UntilReplaced })
	switch {
	case isProvisional && c.MayBeReplaced(state.LatestCalendar(), now):
		row.RefreshAt = now.Add(RenewalInterval)
	case !c.Ended(), isLateVoid && replacement != finding.NotReplaced:
		row.RefreshAt = calendar.Sooner(now.Add(summaryLife), next)
	}
	return row, c, err
}
