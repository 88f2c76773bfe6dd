// Package summary builds and counts case summaries. A summary is a stored row with the facts that lists and reports
// need about one case, including its findings, so that they need not read its journal. A summary can always be rebuilt
// from the journal.
//
// The scheduler calls this package to build summaries, and stores the results; the package itself writes nothing. Lists
// and reports call it to count cases, and to find the summaries that are out of date.
//
// To renew a summary is to rebuild it although its case has no new entry, for example because time has passed. A
// summary's edition is a number that identifies the program logic and the district calendar with which it was built.
package summary

import (
	"context"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/internal/lib/concurrent"
	"github.com/motcua/motcua/engine/internal/runtime/catalogue"
	"github.com/motcua/motcua/engine/internal/runtime/cursor"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// RenewalInterval is the minimum time between two refreshes of a district's summaries when the district has no new
// entries.
const RenewalInterval = 15 * time.Minute

// EditionUpTo returns the highest edition (version number) that this release can give a district's case summaries. An
// edition combines the version of the summary format with a position in the district's configuration log; see
// [record.SummaryEdition]. logLength is the length of that log.
func EditionUpTo(logLength int64) int64 { return record.LowestSummaryEdition | logLength }

// Summariser builds and counts case summaries, the stored rows that lists and reports read instead of journals. It is
// safe for concurrent use.
type Summariser struct {
	store    store.Store
	machines *catalogue.Machines
	cases    *txn.Cases
}

// New returns a Summariser for the cases in a store.
func New(s store.Store, machines *catalogue.Machines, cases *txn.Cases) *Summariser {
	return &Summariser{store: s, machines: machines, cases: cases}
}

// Unsummarised returns the cases in a district whose stored summaries are missing or unreliable, sorted by id. Lists
// and reports must read the journals of these cases instead.
//
// The result includes the cases with entries that have not been summarised yet, the cases known to be damaged, and the
// cases whose summaries were written by an older release.
func (s *Summariser) Unsummarised(ctx context.Context, district string) ([]uuid.UUID, error) {
	heads, err := s.store.Districts(ctx, district)
	if err != nil {
		return nil, err
	}
	var summarised, end int64
	if len(heads) > 0 { // an unknown district is treated as having an empty log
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
		// Do not count entries written since the log's length was read, because they could hide a missing entry.
		if rec.Position <= end {
			unseen--
		}
	}

	// A gap in the log means that an entry was lost, but does not show from which case. So check all journals.
	if unseen > 0 {
		damaged, err := record.AllDamaged(ctx, s.store, district)
		if err != nil {
			return nil, err
		}
		for _, id := range damaged {
			cases[id] = true
		}
	}

	// Also include the placeholder summaries of damaged cases, and the summaries from an older release. Both have a
	// version below EditionUpTo(0), the lowest that this release writes. The zero time excludes summaries that are
	// merely due for a refresh.
	outdated, err := s.store.Outdated(ctx, district, EditionUpTo(0), time.Time{}, math.MaxInt32)
	for _, id := range outdated {
		cases[id] = true
	}
	return slices.SortedFunc(maps.Keys(cases), record.CompareIDs), err
}

// RenewedUpTo returns the position in a district's configuration log up to which all its case summaries are up to date.
// It returns 0 if some summaries may still be from an older release.
func RenewedUpTo(head *store.District) int64 { return max(0, head.Renewed-EditionUpTo(0)) }

// NeedsRenewal reports whether any of a district's case summaries may be outdated for a reason other than a new entry.
// The possible reasons are the passage of time, a configuration change, a program upgrade, and a damaged journal that
// may since have been repaired.
//
// It does not read the store. The head parameter holds the district's log positions and the state of its summaries, as
// the caller last read them.
func NeedsRenewal(head *store.District, now time.Time) bool {
	// Each summary stores a version number (edition), and head.Edition is the lowest in the district. An edition below
	// LowestSummaryEdition marks a damaged case or an older release, and is always outdated. Higher editions become
	// outdated only through a configuration change, which the comparison with head.ConfigLog detects.
	edition := max(head.Edition, record.LowestSummaryEdition)
	return RenewedUpTo(head) < head.ConfigLog || head.HasOutdated(edition, now)
}

// HasObsolete reports whether a district still has case summaries that were written by an older release. An audit
// cannot verify such summaries, so reports must not show counts that are based on them.
//
// A positive log.Renewed means that this release has already rebuilt all the summaries. HasObsolete then returns false
// without reading the store.
func (s *Summariser) HasObsolete(ctx context.Context, log cursor.Log) (bool, error) {
	if log.Renewed > 0 {
		return false, nil
	}
	ids, err := s.store.Outdated(ctx, log.District, EditionUpTo(0), time.Time{}, 1)
	return len(ids) > 0, err
}

// Count counts the cases in the given districts from their stored summaries, and returns the counts keyed by district.
// The counts are grouped by outcome and by detected problems, such as stalls; see [store.Summaries.Count].
//
// It omits confidential cases, whose existence could otherwise be inferred from the totals. It also omits cases that
// were cancelled as entered by mistake, if statistics exclude them; see [store.Uncounted].
func (s *Summariser) Count(ctx context.Context, districts []string, now time.Time) (map[string][]store.Count, error) {
	all, err := s.store.Count(ctx, districts, now, store.Grouping{Found: true})
	for district, counts := range all {
		all[district] = slices.DeleteFunc(counts, func(c store.Count) bool { return !c.IsShared() })
	}
	return all, err
}

// Fresh computes up-to-date case summaries directly from the journals, without storing them. Reports use it when the
// stored summaries are out of date. The ids must be distinct. If none are given, Fresh covers all the district's cases.
//
// The result is sorted by case id. It omits the cases that statistics exclude, such as confidential cases; see
// [store.Group.IsShared].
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

	fresh := builder{Summariser: s, load: s.store.Load, state: state, now: now, errs: new(concurrent.Errors)}
	fresh.addAll(ctx, ids)
	if len(fresh.failed) > 0 {
		return nil, fresh.errs.Join()
	}
	slices.SortFunc(fresh.rows, func(a, b store.Summary) int { return record.CompareIDs(a.Case, b.Case) })
	return slices.DeleteFunc(fresh.rows, func(row store.Summary) bool { return !row.Group().IsShared() }), nil
}
