package summary

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/decider"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/store"
)

// Officers returns who holds each open case of a district at now. It leaves out the cases without an officer, and the
// confidential ones. It takes the officers from the summaries, and from the journals for the cases of
// unsummarisedOrDue.
func (s *Summariser) Officers(ctx context.Context, state *configlog.State, now time.Time) (map[uuid.UUID]string, error) {
	// These come first. Otherwise a case could be summarised between the two reads, and keep its former officer.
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
			// A damaged or missing case must not hold up the others, so its summary stands. For a case that has ended,
			// officerAt returns "", which overrides the summary and is deleted below.
			if read.Err == nil && !read.Machine.Confidential {
				officers[page[i]] = officerAt(state, read.LoadedCase, now)
			}
		}
	}

	maps.DeleteFunc(officers, func(_ uuid.UUID, officer string) bool { return officer == "" })
	return officers, nil
}

// unsummarisedOrDue returns the cases of [Summariser.Unsummarised] and those with a timer that is due, each once.
func (s *Summariser) unsummarisedOrDue(ctx context.Context, district string, now time.Time) ([]uuid.UUID, error) {
	// The due cases come first, because a sweep turns one that is due into one that is unsummarised.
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

// officerAt returns the officer of a case once its due timers have fired, or "". If they cannot be decided, it returns
// the officer of the last entry.
func officerAt(state *configlog.State, loaded *txn.LoadedCase, now time.Time) string {
	var due decider.Decision
	if err := decider.DecideIn(loaded.Machine, state, state.Timeline, loaded.Case, nil, now, &due); err != nil {
		return loaded.Case.Assignee.Officer
	}
	return due.After().Assignee.Officer
}
