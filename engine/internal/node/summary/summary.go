// Package summary builds and counts summaries. A summary is a stored row with what lists and reports need of a case,
// including its findings, so that they need not read its journal. It can always be built again from the journal.
//
// The package writes nothing. Package scheduler decides when summaries are renewed, and stores them.
package summary

import (
	"context"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/node/catalogue"
	"github.com/motcua/motcua/engine/internal/node/cursor"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
)

const (
	// RenewalInterval is how often a district is asked for summaries that time alone, or a
	// change of its register, has made out of date.
	RenewalInterval = 15 * time.Minute
	// summaryLife is how long the summary of an open case is kept at most. It bounds the harm of
	// a detector that fails to say when it could fire.
	summaryLife = 24 * time.Hour
)

// EditionUpTo returns the highest edition that is possible with a register of that length,
// without reading the register.
func EditionUpTo(register int64) int64 { return record.LowestSummaryEdition | register }

// Summariser builds and counts the summaries of one store. It is safe for concurrent use.
type Summariser struct {
	store    store.Store
	machines *catalogue.Machines
	cases    *txn.Cases
}

// New returns the summariser of a store.
func New(s store.Store, machines *catalogue.Machines, cases *txn.Cases) *Summariser {
	return &Summariser{store: s, machines: machines, cases: cases}
}

// Unsummarised returns the cases of a district that have entries after the summary cursor, or a summary that an older
// program wrote, sorted by id. A query must read these cases themselves.
func (s *Summariser) Unsummarised(ctx context.Context, district string) ([]uuid.UUID, error) {
	summarised, err := s.store.Cursor(ctx, district, cursor.Summary)
	if err != nil {
		return nil, err
	}

	cases := map[uuid.UUID]bool{}
	for rec, err := range s.store.Log(ctx, district, summarised) {
		if err != nil {
			return nil, err
		}
		cases[rec.Case] = true
	}

	// Summaries of an older program count as missing until a writer has renewed them. The zero time leaves out those
	// that are merely due for renewal.
	outdated, err := s.store.Outdated(ctx, district, EditionUpTo(0), time.Time{}, math.MaxInt32)
	for _, id := range outdated {
		cases[id] = true
	}
	return slices.SortedFunc(maps.Keys(cases), record.CompareIDs), err
}

// Cursors returns the positions of a district's log and register up to which queries trust the summaries.
// The second is 0 as long as summaries of an older program may remain.
func Cursors(ctx context.Context, s store.Cursors, district string) (log, register int64, err error) {
	all, err := s.Cursors(ctx, district)
	return all[district][cursor.Summary], RenewedUpTo(all[district]), err
}

// RenewedUpTo returns the position of the register that all of a district's summaries reflect, by its cursors.
func RenewedUpTo(cursors map[string]int64) int64 {
	return max(0, cursors[cursor.RenewalEdition]-EditionUpTo(0))
}

// HasObsolete reports whether a log has summaries that an older program wrote. No audit can check those, so
// their counts must not be shown.
func (s *Summariser) HasObsolete(ctx context.Context, log cursor.Log) (bool, error) {
	if log.Renewed > 0 {
		return false, nil
	}
	ids, err := s.store.Outdated(ctx, log.District, EditionUpTo(0), time.Time{}, 1)
	return len(ids) > 0, err
}

// Count is [store.Summaries.Count] without the [store.Uncounted] cases, and without the confidential ones, whose
// existence could otherwise be inferred from the totals.
//
// Confidential cases are marked in Found, so Count may group by Found as well, and a group may then occur more than
// once. Uncounted cases are told by their Outcome.
func (s *Summariser) Count(
	ctx context.Context, districts []string, now time.Time, by store.Grouping,
) (all map[string][]store.Count, err error) {
	// Adding Found to a count by procedure alone would take the largest of the stored groupings. There the
	// procedures' names are used instead, unless a procedure has both confidential and ordinary versions.
	needsFound := true
	var confidential []string
	if by == (store.Grouping{Procedure: true}) {
		confidential, needsFound, err = s.machines.Confidential(ctx)
		if err != nil {
			return nil, err
		}
	}
	by.Found = needsFound

	all, err = s.store.Count(ctx, districts, now, by)
	for district, counts := range all {
		all[district] = slices.DeleteFunc(counts, func(c store.Count) bool {
			isConfidentialByName := !by.Found && slices.Contains(confidential, c.Procedure)
			return !c.IsShared() || isConfidentialByName
		})
	}
	return all, err
}

// Fresh builds the summaries of the cases of a district that Count counts, from their
// journals. It stores nothing.
func (s *Summariser) Fresh(ctx context.Context, state *register.State, now time.Time) ([]store.Summary, error) {
	var ids []uuid.UUID
	for row, err := range store.All(ctx, s.store, store.Query{District: state.District}) {
		if err != nil {
			return nil, err
		}
		ids = append(ids, row.Case)
	}

	var errs concurrent.Errors
	rows, failed := s.Build(ctx, state, ids, now, &errs)
	if len(failed) > 0 {
		return nil, errs.Join()
	}
	return slices.DeleteFunc(rows, func(row store.Summary) bool { return !row.Group().IsShared() }), nil
}
