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

// Damaged returns those of some distinct cases of a district that exist, but fail [IsIntact].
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

// AllDamaged is [Damaged] for all cases of a district. It reads every journal.
func AllDamaged(ctx context.Context, s store.Store, district string) ([]uuid.UUID, error) {
	// The head is read first, so that entries which are written meanwhile cannot seem to lack a row.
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

	// A row's Seq is the number of its entries. If the rows do not account for the whole log, one of them may be lost,
	// and the log must tell its case. heads is empty if the district does not exist.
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

// Vanished returns an error for each of some cases of a district that has a summary, but no row. Call it for cases that
// were not found. If s is a projection of the store to an earlier time, none of the cases may have been opened after
// that time, because the projection hides their rows.
func Vanished(ctx context.Context, s store.Store, district string, ids []uuid.UUID) ([]*store.CorruptError, error) {
	// The summaries are read first, so that a case which is opened meanwhile cannot seem to have lost its row.
	dependents, err := s.Dependents(ctx, district, ids)
	if err != nil {
		return nil, err
	}

	var summarised []store.Key
	for i, id := range ids {
		if dependents[i].Summary.Case != uuid.Nil { // without a summary, nothing here shows that the case ever existed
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
		if rows[i].Seq == 0 { // Rows returns a zero Row for a case that has none
			vanished = append(vanished, &store.CorruptError{District: district, Case: key.Case, Why: why})
		}
	}
	return vanished, nil
}

// PublicNumber returns the number by which a damaged case may be named. It is "" if the case is confidential, or has
// lost its row, which alone has the number.
func PublicNumber(row *store.Row) string {
	if row.Seq == 0 || row.Number.IsConfidential() {
		return ""
	}
	return row.Number.String()
}
