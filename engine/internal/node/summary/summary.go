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
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/node/catalogue"
	"github.com/motcua/motcua/engine/internal/node/cursor"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// RenewalInterval is the least time between two renewals of a district's summaries that no new entry has caused.
const RenewalInterval = 15 * time.Minute

// EditionUpTo returns the highest edition that is possible with a register of that length,
// without reading the register.
func EditionUpTo(configLog int64) int64 { return record.LowestSummaryEdition | configLog }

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

// Unsummarised returns the cases of a district that have entries after the summary cursor, or a summary that is
// provisional or that an older program wrote, sorted by id. If the log has a gap after that cursor, it adds the damaged
// cases. A query must read all these cases themselves.
func (s *Summariser) Unsummarised(ctx context.Context, district string) ([]uuid.UUID, error) {
	heads, err := s.store.Districts(ctx, district)
	if err != nil {
		return nil, err
	}
	var summarised, end int64
	if len(heads) > 0 { // a district that does not exist has no head, and counts as having an empty log
		summarised = heads[0].Summarised
		end = heads[0].Log
	}

	cases := map[uuid.UUID]bool{}
	unseen := end - summarised
	for rec, err := range s.store.Log(ctx, district, summarised) {
		if err != nil {
			return nil, err
		}
		cases[rec.Case] = true
		// An entry that was written after the head was read must not make up for one that is missing.
		if rec.Position <= end {
			unseen--
		}
	}

	// An entry that is lost leaves a gap in the log, which does not say whose it was, so all journals are checked.
	if unseen > 0 {
		damaged, err := record.AllDamaged(ctx, s.store, district)
		if err != nil {
			return nil, err
		}
		for _, id := range damaged {
			cases[id] = true
		}
	}

	// Summaries of an older program count as missing until a writer has renewed them. The zero time leaves out those
	// that are merely due for renewal.
	outdated, err := s.store.Outdated(ctx, district, EditionUpTo(0), time.Time{}, math.MaxInt32)
	for _, id := range outdated {
		cases[id] = true
	}
	return slices.SortedFunc(maps.Keys(cases), record.CompareIDs), err
}

// RenewedUpTo returns the position of the register that all of a district's summaries reflect. It is 0 as long as
// summaries of an older program may remain.
func RenewedUpTo(head *store.District) int64 { return max(0, head.Renewed-EditionUpTo(0)) }

// NeedsRenewal reports whether the head of a district shows summaries that may be out of date although their cases have
// no new entry: because of the time, the register, the program's edition, or damage that may have been repaired.
func NeedsRenewal(head *store.District, now time.Time) bool {
	// A renewal leaves no summary below the register's edition. So once it has reached the end of the register, the
	// lowest edition is the current one, unless it is below all of this program's.
	edition := max(head.Edition, record.LowestSummaryEdition)
	return RenewedUpTo(head) < head.ConfigLog || head.HasOutdated(edition, now)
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
// existence could otherwise be inferred from the totals. It groups by Found, which has the marks.
func (s *Summariser) Count(ctx context.Context, districts []string, now time.Time) (map[string][]store.Count, error) {
	all, err := s.store.Count(ctx, districts, now, store.Grouping{Found: true})
	for district, counts := range all {
		all[district] = slices.DeleteFunc(counts, func(c store.Count) bool { return !c.IsShared() })
	}
	return all, err
}

// Fresh builds the summaries of some distinct cases of a district from their journals, or of all if none is named. It
// returns those that Count counts, and stores nothing.
func (s *Summariser) Fresh(
	ctx context.Context, state *configlog.State, now time.Time, ids ...uuid.UUID,
) ([]store.Summary, error) {
	if len(ids) == 0 {
		for row, err := range store.All(ctx, s.store, store.Query{District: state.District}) {
			if err != nil {
				return nil, err
			}
			ids = append(ids, row.Case)
		}
	}

	fresh := builder{Summariser: s, state: state, now: now, errs: new(concurrent.Errors)}
	fresh.addAll(ctx, ids)
	if len(fresh.failed) > 0 {
		return nil, fresh.errs.Join()
	}
	return slices.DeleteFunc(fresh.rows, func(row store.Summary) bool { return !row.Group().IsShared() }), nil
}
