package sqlstore

import (
	"context"
	"maps"
	"slices"

	"github.com/motcua/motcua/engine/store"
)

// Totals implements [store.Summaries].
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

// Revisions implements [store.Summaries].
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

// districtIDs returns the ids of districts as one parameter, and the way back to their names.
func (r *Reader) districtIDs(districts []string) (ids any, nameByID map[int64]string) {
	nameByID = map[int64]string{}
	for _, name := range districts {
		nameByID[DistrictID(name)] = name
	}
	return r.db.IDs(slices.Collect(maps.Keys(nameByID))), nameByID
}

// checkTotals returns a *store.CorruptError unless a district's totals are the sums of its summaries' figures, and the
// month of each nonzero total has a revision. Overviews find the months to read through [Reader.Revisions].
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
		// A total whose amounts are all zero adds nothing to an overview, so it needs no revision.
		if !row.HasRevision && row.Amounts != (store.Amounts{}) {
			return damage
		}

		// A row has either the amounts of a total or the figures of a summary.
		surplus.Add(row.TotalKey, 1, row.Amounts)
		summary := store.Summary{CountsIn: row.Month, Procedure: row.Procedure, Figures: row.Figures}
		if err := surplus.AddSummary(-1, &summary); err != nil {
			return damage // the stored figures are malformed, which is damage and not the caller's ErrInvalid
		}
	}

	// Add deletes a total that comes to zero, so any that remains differs from the sum of its summaries.
	if len(surplus) > 0 {
		return damage
	}
	return nil
}
