package sqlstore

import (
	"context"
	"maps"
	"slices"

	"github.com/motcua/motcua/engine/store"
)

// Totals implements [store.Summaries]. It returns the precomputed sums of case statistics for the given range of
// reporting periods, keyed by district. Every requested district has a key, even if it has no statistics.
func (r *Reader) Totals(
	ctx context.Context, districts []string, months store.MonthRange,
) (map[string]store.Totals, error) {
	ids, nameByID := r.districtIDs(districts)
	var rows []struct {
		District int64 `db:"district_id"`
		store.TotalKey
		store.Amounts
	}
	if err := r.db.Select(ctx, &rows, sqlTotals, ids, months.First, months.Last); err != nil {
		return nil, err
	}

	all := map[string]store.Totals{}
	for _, name := range districts {
		all[name] = store.Totals{}
	}
	for i := range rows {
		row := &rows[i]
		all[nameByID[row.District]].Add(row.TotalKey, 1, row.Amounts)
	}
	return all, nil
}

// Revisions implements [store.Summaries]. It returns a change counter for each district and reporting period that has
// had statistics. Callers use the counters to tell whether a cached result of [Reader.Totals] is still current.
func (r *Reader) Revisions(ctx context.Context, districts []string, months store.MonthRange) ([]store.Revision, error) {
	ids, nameByID := r.districtIDs(districts)
	var rows []struct {
		District int64  `db:"district_id"`
		Month    string `db:"month"`
		Number   int64  `db:"number"`
	}
	if err := r.db.Select(ctx, &rows, sqlRevisions, ids, months.First, months.Last); err != nil {
		return nil, err
	}

	revisions := make([]store.Revision, len(rows))
	for i, row := range rows {
		revisions[i] = store.Revision{District: nameByID[row.District], Month: row.Month, Number: row.Number}
	}
	return revisions, nil
}

// districtIDs converts district names to a single SQL parameter that lists their ids. It also returns a map for
// converting the ids in the query's result back to names.
func (r *Reader) districtIDs(districts []string) (ids any, nameByID map[int64]string) {
	nameByID = map[int64]string{}
	for _, name := range districts {
		nameByID[DistrictID(name)] = name
	}
	return r.db.IDs(slices.Collect(maps.Keys(nameByID))), nameByID
}

// checkTotals verifies the precomputed totals that a district's reports use. It returns a *store.CorruptError unless
// both of these hold:
//
//   - Each total equals the sum of the statistics (Figures) of the individual cases.
//   - Each reporting period with a non-zero total has a row in the table "revision". Reports use that table to find the
//     periods that have totals.
func (r *Reader) checkTotals(ctx context.Context, district string) error {
	var rows []struct {
		store.TotalKey
		store.Amounts
		Figures     store.Figures `db:"figures"`
		HasRevision bool          `db:"has_revision"`
	}
	if err := r.db.Select(ctx, &rows, sqlTotalsAndFigures, DistrictID(district)); err != nil {
		return err
	}

	damage := &store.CorruptError{District: district, Why: wrongTotals()}
	surplus := store.Totals{}
	for i := range rows {
		row := &rows[i]
		// A total of zero adds nothing to a report, so it needs no revision row.
		if !row.HasRevision && row.Amounts != (store.Amounts{}) {
			return damage
		}

		// Each row is either a stored total, which is added, or a case's statistics, which are subtracted.
		surplus.Add(row.TotalKey, 1, row.Amounts)
		summary := store.Summary{CountsIn: row.Month, Procedure: row.Procedure, Figures: row.Figures}
		if err := surplus.AddSummary(-1, &summary); err != nil {
			return damage // malformed stored figures are corruption, so do not return ErrInvalid
		}
	}

	// store.Totals drops a key whose sum is zero, so any remaining key is a mismatch.
	if len(surplus) > 0 {
		return damage
	}
	return nil
}
