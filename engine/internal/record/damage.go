package record

import (
	"context"
	"slices"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// journalsPerCheck is how many journals [Damaged] keeps in memory at a time.
const journalsPerCheck = 256

// Damaged returns those of some distinct cases of a district that fail [IsIntact].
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
	var ids []uuid.UUID
	for row, err := range store.All(ctx, s, store.Query{District: district}) {
		if err != nil {
			return nil, err
		}
		ids = append(ids, row.Case)
	}
	return Damaged(ctx, s, district, ids)
}
