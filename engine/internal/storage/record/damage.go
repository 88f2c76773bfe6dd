package record

import (
	"context"
	"maps"
	"slices"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
)

// journalsPerCheck is how many journals [Damaged] keeps in memory at a time.
const journalsPerCheck = 256

// Damaged checks the journals of the given cases in a district, and returns the ids of the cases that have missing or
// altered entries; see [IsIntact]. Cases that do not exist are ignored. The ids must be distinct.
func Damaged(ctx context.Context, s store.Store, district string, ids []uuid.UUID) (damaged []uuid.UUID, err error) {
	for page := range slices.Chunk(ids, journalsPerCheck) {
		stored, err := s.Load(ctx, store.Keys(district, page))
		if err != nil {
			return nil, err
		}

		for i, id := range page {
			exists := stored[i].Seq != 0 || stored[i].Damage != nil
			if exists && !IsIntact(&stored[i]) {
				damaged = append(damaged, id)
			}
		}
	}
	return damaged, nil
}

// AllDamaged returns the ids of all the cases in a district that have missing or altered journal entries. It is
// expensive, because it reads every journal.
func AllDamaged(ctx context.Context, s store.Store, district string) ([]uuid.UUID, error) {
	// Each case has one database row, and the rows are compared with the log's length below. Read the length first.
	// Otherwise entries written in between would suggest that a row is missing.
	heads, err := s.Districts(ctx, district)
	if err != nil {
		return nil, err
	}

	cases := map[uuid.UUID]bool{}
	var entries int64
	for row, err := range store.All(ctx, s, store.Query{District: district}) {
		if err != nil {
			return nil, err
		}
		cases[row.Case] = true
		entries += row.Seq
	}

	// A row's Seq is the number of its case's entries. If the sum is less than the log's length, a row may be lost, so
	// collect case ids from the log too. heads is empty if the district does not exist.
	if len(heads) > 0 && entries < heads[0].Log {
		for rec, err := range s.Log(ctx, district, 0) {
			if err != nil {
				return nil, err
			}
			cases[rec.Case] = true
		}
	}
	return Damaged(ctx, s, district, slices.SortedFunc(maps.Keys(cases), CompareIDs))
}

// Vanished distinguishes lost cases from cases that never existed. Call it with the ids of cases that were not found in
// a district. It returns an error for each case that has lost its database row but still has a summary.
//
// If s is a view of the store at an earlier time, ids must not include cases that were opened later. The view hides
// their rows, so they would be reported as lost.
func Vanished(ctx context.Context, s store.Store, district string, ids []uuid.UUID) ([]*store.CorruptError, error) {
	// Read the summaries before the rows. Otherwise, a case opened in between would seem to have lost its row.
	dependents, err := s.Dependents(ctx, district, ids)
	if err != nil {
		return nil, err
	}

	var summarised []store.Key
	for i, id := range ids {
		if dependents[i].Summary.Case != uuid.Nil { // without a summary, there is no sign that the case ever existed
			summarised = append(summarised, store.Key{District: district, Case: id})
		}
	}
	if len(summarised) == 0 {
		return nil, nil
	}

	rows, err := s.Rows(ctx, summarised)
	if err != nil {
		return nil, err
	}

	var vanished []*store.CorruptError
	why := i18n.T("the case appears in case lists, but has no journal")
	for i, key := range summarised {
		if rows[i].Seq == 0 { // Rows returns a zero Row for a missing case
			vanished = append(vanished, &store.CorruptError{District: district, Case: key.Case, Why: why})
		}
	}
	return vanished, nil
}

// PublicNumber returns the case number to show in a message about a damaged case. It returns "" if the case is
// confidential. It also returns "" if the case's database row is missing (the zero Row), because only the row has the
// number.
func PublicNumber(row *store.Row) string {
	if row.Seq == 0 || row.Number.IsConfidential() {
		return ""
	}
	return row.Number.String()
}
