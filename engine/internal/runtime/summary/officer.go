package summary

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/store"
)

// Officers returns the officer who is assigned to each open case in a district, keyed by case id. It is used to give a
// case to the officer with the least work. Unassigned and confidential cases are omitted.
//
// It reads the stored case summaries where they are current. For cases with newer entries or due timers, it reads the
// journals.
func (s *Summariser) Officers(
	ctx context.Context, state *configlog.State, now time.Time,
) (map[uuid.UUID]string, error) {
	// Find the cases with stale summaries before reading any summary. Otherwise a summary could be updated between the
	// two reads, and the result would show the case's former officer.
	behind, err := s.unsummarisedOrDue(ctx, state.District, now)
	if err != nil {
		return nil, err
	}

	officers := map[uuid.UUID]string{}
	open := store.SummaryQuery{District: state.District, Status: store.Open}
	for row, err := range store.AllSummaries(ctx, s.store, open) {
		if err != nil {
			return nil, err
		}
		if row.Group().IsShared() {
			officers[row.Case] = row.Officer
		}
	}

	for page := range slices.Chunk(behind, txn.PageSize) {
		cases, err := s.cases.ReadCases(ctx, store.Keys(state.District, page))
		if err != nil {
			return nil, err
		}
		for i, read := range cases {
			// If a case is damaged or missing, keep the officer from its summary. For an ended case, officerAt returns
			// "", which overrides the summary and is deleted below.
			if read.Err == nil && !read.Machine.Confidential {
				officers[page[i]] = officerAt(state, read.LoadedCase, now)
			}
		}
	}

	maps.DeleteFunc(officers, func(_ uuid.UUID, officer string) bool { return officer == "" })
	return officers, nil
}

// unsummarisedOrDue returns the cases in a district whose stored summaries may not show their current state. These are
// the cases from [Summariser.Unsummarised], and the cases with a timer that is due but has not fired yet. The result
// has no duplicates.
func (s *Summariser) unsummarisedOrDue(ctx context.Context, district string, now time.Time) ([]uuid.UUID, error) {
	// Read the due cases first. Firing a timer turns a due case into an unsummarised one, so the other order could miss
	// the case.
	var ids []uuid.UUID
	var after store.PageKey
	for more := true; more; {
		due, next, hasNext, err := s.store.Due(ctx, district, after, now, txn.PageSize)
		if err != nil {
			return nil, err
		}
		for _, row := range due {
			ids = append(ids, row.Case)
		}
		after = next
		more = hasNext
	}

	unsummarised, err := s.Unsummarised(ctx, district)
	if err != nil {
		return nil, err
	}
	ids = append(ids, unsummarised...)
	return store.Distinct(ids, len(ids)), nil
}

// officerAt returns the officer who is assigned to a case at the given time, or "" if there is none. It fires any due
// timers in memory first, because a timer can reassign or end the case. If that fails, it returns the officer as of the
// last stored entry.
func officerAt(state *configlog.State, loaded *txn.LoadedCase, now time.Time) string {
	var due decider.Decision
	if err := decider.DecideIn(loaded.Machine, state, state.Timeline, loaded.Case, nil, now, &due); err != nil {
		return loaded.Case.Assignee.Officer
	}
	return due.After().Assignee.Officer
}
